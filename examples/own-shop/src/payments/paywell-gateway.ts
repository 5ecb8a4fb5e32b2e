import {
  type GatewayRefund,
  gatewayUnavailable,
  type PageState,
  PaymentGateway,
  type PaymentPages,
  type RefundOutcome,
} from '@ordermill/payment-core';
import { paywellPayment, paywellRefund } from './paywell-api.js';

const timeoutMs = 10_000;

/** Ordermill repeats a request whose answer was lost, so every request that creates something has an idempotency key. */
export class PaywellGateway extends PaymentGateway {
  constructor(
    private readonly url: string,
    private readonly apiKey: string,
  ) {
    super();
  }

  override readonly pages: PaymentPages = {
    open: async ({ checkoutId, orderId, amount, currency, returnUrl, expiresAt }) => {
      const payment = { amount, currency, returnUrl, expiresAt, metadata: { orderId, checkoutId } };
      return toPageState(await this.request('POST', '/payments', payment, checkoutId));
    },
    read: async (pageId) => toPageState(await this.request('GET', `/payments/${pageId}`)),
    // Paywell answers with the payment as it is afterwards, which is `paid` if the customer was faster.
    close: async (pageId) => toPageState(await this.request('POST', `/payments/${pageId}/expire`)),
  };

  override async refund({ reference, amount, refundId, refusals }: GatewayRefund): Promise<RefundOutcome> {
    // Paywell keeps its keys for good. With a provider that forgets them, look for the refund before you create it.
    // An admin can repeat a refused refund. That needs a new key, or Paywell would repeat its refusal.
    const answer = await this.request('POST', `/payments/${reference}/refunds`, { amount }, `${refundId}-${refusals}`);
    if (answer === undefined) return { status: 'failed', code: 'unknown_payment' };
    const { status, reason = 'refund_failed' } = paywellRefund.parse(answer);
    return status === 'refunded' ? { status: 'succeeded' } : { status: 'failed', code: reason };
  }

  /** Resolves with undefined if Paywell does not know the payment. After any other error the outcome is unknown, so Ordermill asks again. */
  private async request(method: string, path: string, body?: object, idempotencyKey?: string): Promise<unknown> {
    const headers = new Headers({ Authorization: `Bearer ${this.apiKey}`, 'Content-Type': 'application/json' });
    if (idempotencyKey) headers.set('Idempotency-Key', idempotencyKey);
    try {
      const signal = AbortSignal.timeout(timeoutMs);
      const response = await fetch(new URL(path, this.url), { method, headers, body: JSON.stringify(body), signal });
      if (response.status === 404) return undefined;
      if (!response.ok) throw new Error(`Paywell answered ${method} ${path} with the status ${response.status}`);
      return await response.json();
    } catch (error) {
      throw gatewayUnavailable(error);
    }
  }
}

const toPageState = (answer: unknown): PageState => {
  if (answer === undefined) return { status: 'expired' };
  const { id, status, url, amount, currency } = paywellPayment.parse(answer);
  switch (status) {
    case 'open':
      return { status: 'open', pageId: id, url };
    case 'paid':
      return { status: 'paid', capture: { reference: id, amount, currency } };
    case 'expired':
      return { status: 'expired' };
  }
};
