import {
  type Capture,
  type GatewayRefund,
  type GatewayReport,
  gatewayUnavailable,
  type PageState,
  PaymentGateway,
  type PaymentPages,
  type RefundOutcome,
} from '@ordermill/payment-core';
import type { z } from 'zod';
import { paywellActivity, paywellPayment, type PaywellPayment, paywellRefund, paywellRefusal } from './paywell-api.js';

const timeoutMs = 10_000;

interface PaywellRequest<Answer> {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly body?: object;
  readonly idempotencyKey?: string;
  readonly answer: z.ZodType<Answer>;
  /** The refusals that the caller can act on. */
  readonly refusals: readonly string[];
}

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
      const payment = await this.request({
        method: 'POST',
        path: '/payments',
        body: { amount, currency, returnUrl, expiresAt, metadata: { orderId, checkoutId } },
        idempotencyKey: checkoutId,
        answer: paywellPayment,
        refusals: ['amount_too_small'],
      });
      return 'paywellError' in payment ? { status: 'refused', code: payment.paywellError } : toPageState(payment);
    },
    read: (pageId) => this.requestPage('GET', pathOf(pageId)),
    // Paywell answers with the payment as it is afterwards, which is `paid` if the customer was faster.
    close: (pageId) => this.requestPage('POST', `${pathOf(pageId)}/expire`),
  };

  override async refund({ reference, amount, refundId, refusals }: GatewayRefund): Promise<RefundOutcome> {
    const refund = await this.request({
      method: 'POST',
      path: `${pathOf(reference)}/refunds`,
      body: { amount, metadata: { refundId, refusals } },
      // Paywell keeps its keys for good. With a provider that forgets them, look for the refund before you create it.
      // An admin can repeat a refused refund. That needs a new key, or Paywell would repeat its refusal.
      idempotencyKey: `${refundId}-${refusals}`,
      answer: paywellRefund,
      refusals: ['unknown_payment'],
    });
    if ('paywellError' in refund) return { status: 'failed', code: refund.paywellError };
    return refund.status === 'refunded' ? { status: 'succeeded' } : { status: 'failed', code: refund.reason ?? 'refund_failed' };
  }

  /** Without this method, Ordermill would see neither chargebacks nor the refunds that are made in Paywell's dashboard. */
  override async report({ reference }: Capture): Promise<GatewayReport> {
    const path = `${pathOf(reference)}/activity`;
    const activity = await this.request({ method: 'GET', path, answer: paywellActivity, refusals: ['unknown_payment'] });
    if ('paywellError' in activity) return { refunds: [], disputes: [] };
    const refunds = activity.refunds.map(({ id, amount, status, reason = '', metadata }) => ({
      id,
      amount,
      status: status === 'refunded' ? ('succeeded' as const) : ('failed' as const),
      code: reason,
      request: metadata,
    }));
    return { refunds, disputes: activity.disputes };
  }

  private async requestPage(method: 'GET' | 'POST', path: string): Promise<PageState> {
    const payment = await this.request({ method, path, answer: paywellPayment, refusals: ['unknown_payment'] });
    return 'paywellError' in payment ? { status: 'expired' } : toPageState(payment);
  }

  /**
   * Resolves only with an answer or an expected refusal in Paywell's own words. A status alone proves nothing, because a proxy or a wrong URL
   * answers 404 too, and a paid page would then count as expired. After anything else the outcome is unknown, so Ordermill asks again.
   */
  private async request<Answer>(request: PaywellRequest<Answer>): Promise<Answer | z.infer<typeof paywellRefusal>> {
    const { method, path, body, idempotencyKey, answer, refusals } = request;
    const headers = new Headers({ Authorization: `Bearer ${this.apiKey}`, 'Content-Type': 'application/json' });
    if (idempotencyKey) headers.set('Idempotency-Key', idempotencyKey);
    try {
      const response = await fetch(this.url.replace(/\/$/, '') + path, {
        method,
        headers,
        body: JSON.stringify(body),
        // Following a redirect could turn a POST into a GET.
        redirect: 'error',
        signal: AbortSignal.timeout(timeoutMs),
      });
      if (response.ok) return answer.parse(await response.json());
      const refusal = paywellRefusal.safeParse(await response.json().catch(() => undefined)).data;
      if (refusal && response.status < 500 && refusals.includes(refusal.paywellError)) return refusal;
      throw new Error(
        `Paywell answered ${method} ${path} with the status ${response.status} ${refusal?.paywellError ?? ''}`.trim(),
      );
    } catch (error) {
      throw gatewayUnavailable(error);
    }
  }
}

const pathOf = (paymentId: string): string => `/payments/${encodeURIComponent(paymentId)}`;

const toPageState = ({ id, status, url, amount, currency }: PaywellPayment): PageState => {
  switch (status) {
    case 'open':
      return { status: 'open', pageId: id, url };
    case 'paid':
      return { status: 'paid', capture: { reference: id, amount, currency } };
    case 'expired':
      return { status: 'expired' };
  }
};
