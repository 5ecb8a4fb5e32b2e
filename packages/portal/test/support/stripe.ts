import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

const webhookSecret = 'whsec_portal';

interface Intent {
  readonly id: string;
  readonly status: 'succeeded';
  readonly metadata: { readonly orderId: string | null; readonly attemptId: string | null };
}

interface Dispute {
  readonly status: 'needs_response' | 'under_review' | 'lost' | 'won';
  /** In cents of a euro. */
  readonly amount: number;
}

/** The little of Stripe's API that a disputed payment needs: the simulated gateway has no disputes. Every card pays, and every refund stays pending. */
export const startStripe = async () => {
  const intents = new Map<string, Intent>();
  const disputes = new Map<string, object>();
  const refunds: { readonly id: string; readonly payment_intent: string | null; status: string }[] = [];
  const holdRefund = (form: URLSearchParams): object => {
    const refund = {
      id: `re_${randomUUID().slice(-12)}`,
      payment_intent: form.get('payment_intent'),
      amount: Number(form.get('amount')),
      status: 'pending',
      pending_reason: 'insufficient_funds',
      metadata: { refundId: form.get('metadata[refundId]'), refusals: form.get('metadata[refusals]') },
    };
    refunds.push(refund);
    return refund;
  };
  const answer = ({ pathname, searchParams }: URL, form: URLSearchParams): object | undefined => {
    const [, , resource, id] = pathname.split('/');
    if (resource === 'payment_methods') return { id: 'pm_1' };
    if (resource === 'refunds') {
      const data = refunds.filter(({ payment_intent: intent }) => intent === searchParams.get('payment_intent'));
      return form.has('amount') ? holdRefund(form) : { object: 'list', data, has_more: false };
    }
    if (resource !== 'payment_intents') {
      const dispute = resource === 'disputes' ? disputes.get(searchParams.get('payment_intent') ?? '') : undefined;
      return { object: 'list', data: dispute ? [dispute] : [], has_more: false };
    }
    if (id !== undefined) return intents.get(id);
    const metadata = { orderId: form.get('metadata[orderId]'), attemptId: form.get('metadata[attemptId]') };
    const intent = { id: `pi_${randomUUID().slice(-12)}`, status: 'succeeded', metadata } as const;
    intents.set(intent.id, intent);
    return intent;
  };
  const server = createServer((request, response) => {
    void text(request).then((form) =>
      response.end(JSON.stringify(answer(new URL(request.url ?? '', 'http://stripe'), new URLSearchParams(form)))),
    );
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');

  const intentOf = (orderId: string): string =>
    [...intents.values()].find(({ metadata }) => metadata.orderId === orderId)?.id ?? '';
  return {
    settings: {
      PAYMENT_GATEWAY: 'stripe',
      STRIPE_API_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      STRIPE_SECRET_KEY: 'sk_test_portal',
      STRIPE_WEBHOOK_SECRET: webhookSecret,
    },
    intentOf,
    /** Opens or changes the dispute of an order, and tells the shop. The answer is due in a week. */
    dispute: async (shopUrl: string, orderId: string, change: Dispute): Promise<void> => {
      const now = Math.floor(Date.now() / 1_000);
      const object = {
        id: `du_${orderId.slice(-12)}`,
        payment_intent: intentOf(orderId),
        currency: 'eur',
        reason: 'fraudulent',
        is_charge_refundable: false,
        evidence_details: { due_by: now + 7 * 86_400 },
        balance_transactions: [],
        ...change,
      };
      disputes.set(object.payment_intent, object);
      const body = JSON.stringify({ id: `evt_${randomUUID()}`, type: 'charge.dispute.updated', data: { object } });
      const signature = createHmac('sha256', webhookSecret).update(`${now}.${body}`).digest('hex');
      const headers = { 'Content-Type': 'application/json', 'Stripe-Signature': `t=${now},v1=${signature}` };
      const response = await fetch(`${shopUrl}/api/payments/stripe/webhook`, { method: 'POST', headers, body });
      if (!response.ok) throw new Error(`The webhook answered ${await response.text()}`);
    },
    /** Pays each refund of an order twice. The shop learns of it with the next webhook. */
    payRefundsTwice: (orderId: string): void => {
      for (const refund of refunds.filter(({ payment_intent: intent }) => intent === intentOf(orderId))) {
        refund.status = 'succeeded';
        refunds.unshift({ ...refund, id: `${refund.id}_again` });
      }
    },
    /** No longer lists the dispute of an order, as another account would not. */
    forgetDispute: (orderId: string): void => void disputes.delete(intentOf(orderId)),
    close: (): void => void server.close(),
  };
};

export type Stripe = Awaited<ReturnType<typeof startStripe>>;
