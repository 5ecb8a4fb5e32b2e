import type { OrderResponse } from '@ordermill/contracts';
import { isPseudonym, userIdPrefixes } from '@ordermill/contracts/internal';
import { invalidField } from '@ordermill/kernel';
import { isAdmin, type OperationRequest } from '@ordermill/service-kit';
import { hasRole } from '@ordermill/service-kit/internal';
import type { Notes, PaymentSummaries } from '../../application/ports/history.js';
import { toResponse } from '../../application/response.js';
import type { Order } from '../../domain/order.js';
import type { PaymentSummary } from '../../domain/payment-summary.js';

type Context = OperationRequest['ctx'];

/** Shows orders as the caller may see them, with their payments and whether they have notes. */
export const orderResponses = (payments: PaymentSummaries, notes: Notes) => {
  const notedAmong = async (ctx: Context, orders: readonly Order[]): Promise<ReadonlySet<string> | undefined> =>
    seesNotes(ctx) ? notes.notedAmong(orders.map(({ id }) => id)) : undefined;
  return {
    /** With an Idempotency-Key, the `newNote` of this request is stored only after the answer has been made. */
    answer: async (ctx: Context, order: Order, newNote?: string | null): Promise<OrderResponse> => {
      const [summaries, noted] = await Promise.all([payments.of([order]), notedAmong(ctx, [order])]);
      return respondWith(ctx, order, summaries.get(order.id), noted ? Boolean(newNote) || noted.has(order.id) : null);
    },
    /** A new order has no payment and no note, so nothing is read. */
    answerNew: (ctx: Context, order: Order): OrderResponse => respondWith(ctx, order, undefined, seesNotes(ctx) ? false : null),
    answerList: async (ctx: Context, orders: readonly Order[]): Promise<OrderResponse[]> => {
      const [summaries, noted] = await Promise.all([payments.of(orders), notedAmong(ctx, orders)]);
      return orders.map((order) => toResponse(order, summaries.get(order.id), noted?.has(order.id)));
    },
  };
};

/** People who pack learn that an order has a note, so that they can ask an admin. The API key of a warehouse does not. */
const seesNotes = (ctx: Context): boolean =>
  isAdmin(ctx) || (hasRole(ctx, 'warehouse') && !ctx.state.principal.userId.startsWith(userIdPrefixes.key));

/** Sets the headers for caching, and returns the body. */
const respondWith = (ctx: Context, order: Order, payment: PaymentSummary | undefined, hasNote: boolean | null): OrderResponse => {
  // The ETag is the order's version, so that it can be used in If-Match. A refund or a note does not change that version, so a client's copy
  // may be outdated although its tag matches. Removing If-None-Match from the request prevents a 304.
  if (hasNote === true || payment?.hasOwnChanges) delete ctx.req.headers['if-none-match'];
  // An erasure does not change the version either. With the same tag, clients would keep their copy of the personal data.
  ctx.set('ETag', isPseudonym(order.userId) ? `"${order.version}-${order.userId}"` : `"${order.version}"`);
  return toResponse(order, payment, hasNote);
};

const entityTags = /(W\/)?"([!#-~\u{80}-\u{ff}]*)"/gu;
/** A tag as `respondWith` writes it: the version, followed by the pseudonym if the customer was erased. */
const version = /^[1-9]\d{0,8}(?:$|-erased-)/;

/**
 * The versions that an If-Match header allows; undefined allows any. Weak tags never match (RFC 9110, 13.1.1). Throws `invalid_request` for
 * a malformed header.
 */
export const versionsIn = (ifMatch: string | undefined): readonly number[] | undefined => {
  if (ifMatch === undefined || ifMatch === '*') return undefined;
  if (!/^[\s,]*$/.test(ifMatch.replaceAll(entityTags, '')))
    throw invalidField('If-Match', 'must be the ETag of the order, such as "1", quotes included');
  const tags = [...ifMatch.matchAll(entityTags)];
  return tags.flatMap(([, weak, tag = '']) => (weak === undefined && version.test(tag) ? [Number.parseInt(tag, 10)] : []));
};
