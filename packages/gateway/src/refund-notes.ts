import type { HistoryEntry, OrderHistory, PaymentResponse } from '@ordermill/contracts';
import { withNotes } from '@ordermill/contracts/internal';
import type { AppMiddleware } from '@ordermill/service-kit';
import { askForClient, sendAnswer } from './own-requests.js';
import type { Upstream } from './upstream.js';

const historyPath = /^\/api\/orders\/([\dA-Fa-f-]{36})\/history\/?$/;

/** The order service has the gateway's own timeout first. Notes are worth only a short wait. */
const timeoutsMs = { order: 60_000, payment: 3_000 };

/**
 * Adds the notes of refunds to the history of an order. No event carries them, so only the payment service has them. For admins, the order
 * service names it as `unavailable`. If it does not answer, the history goes out like this.
 */
export const refundNotes =
  (upstreams: Readonly<Record<keyof typeof timeoutsMs, Upstream>>): AppMiddleware =>
  async (ctx, next) => {
    const orderId = ctx.method === 'GET' ? historyPath.exec(ctx.path)?.[1] : undefined;
    if (orderId === undefined) return void (await next());
    const ask = (name: keyof typeof timeoutsMs, path: string) => askForClient(ctx, upstreams[name], path, timeoutsMs[name]);
    const answer = await ask('order', ctx.url);
    // The ordinary way has further attempts, and the right error.
    if (!answer) return void (await next());
    sendAnswer(ctx, answer);
    if (answer.status !== 200) return;
    const { data, unavailable } = JSON.parse(answer.body) as OrderHistory;
    if (!unavailable?.includes('payment')) return;
    const payment = await ask('payment', `/api/payments/${orderId}`);
    if (payment?.status === 200) ctx.body = { data: withNotes(data, notesOf(JSON.parse(payment.body) as PaymentResponse)) };
  };

const notesOf = ({ refunds, currency }: PaymentResponse): readonly HistoryEntry[] =>
  refunds
    .filter(({ note }) => note)
    .map(({ id, amount, note, notedBy, createdAt }, index) => ({
      id: `${id}-note`,
      type: 'payment.refund-noted',
      source: '/payment',
      time: createdAt,
      version: index + 1,
      actor: notedBy ?? null,
      causationId: null,
      data: { text: note, refundId: id, amount, currency },
    }));
