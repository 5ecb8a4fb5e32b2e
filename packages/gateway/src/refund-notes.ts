import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { duplexPair } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type HistoryEntry, type OrderHistory, type PaymentResponse, withNotes } from '@ordermill/contracts';
import type { AppMiddleware } from '@ordermill/service-kit';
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
    const headers = only(ctx.req.headers, ['authorization', 'host', 'traceparent', 'tracestate', 'x-request-id']);
    const ask = (name: keyof typeof timeoutsMs, path: string) => get(upstreams[name], path, headers, timeoutsMs[name]);
    const answer = await ask('order', ctx.url);
    // The ordinary way has further attempts, and the right error.
    if (!answer) return void (await next());
    ctx.status = answer.status;
    ctx.set(only(answer.headers, ['content-type', 'cache-control', 'retry-after', 'www-authenticate']));
    ctx.body = answer.body;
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

const only = (headers: IncomingHttpHeaders, names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.flatMap((name) => (headers[name] === undefined ? [] : [[name, String(headers[name])]])));

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Sends a GET through a connection in memory, so it works for a service in this process and for a remote one. Undefined without a whole answer. */
const get = async (
  upstream: Upstream,
  path: string,
  headers: Record<string, string>,
  timeoutMs: number,
): Promise<Answer | undefined> => {
  const [near, far] = duplexPair();
  createServer(upstream.listener).emit('connection', far);
  far.once('close', () => near.push(null));
  const timer = setTimeout(() => near.destroy(), timeoutMs);
  try {
    const outgoing = request({ path, headers, createConnection: () => near }).end();
    const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
    return { status: incoming.statusCode ?? 502, headers: incoming.headers, body: await text(incoming) };
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
    near.destroy();
    far.destroy();
  }
};
