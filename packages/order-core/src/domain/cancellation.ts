import type { EventOf, LineQuantity } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { basicsOf, type Lines, type Order, type OrderEvent, type Origin } from './order.js';
import {
  awaitsSending,
  expectChangeable,
  expectItems,
  expectNotPartlySent,
  isPartlySent,
  type Supply,
  take,
  unsentGoodsOf,
  unsentPieces,
  wasSent,
} from './pieces.js';
import { expectRefundable, leavesNoGoods, type MoneyState, outcomeOf, type Refund } from './refunds.js';
import { cancelReturn } from './returns.js';
import type { ShopRules } from './rules.js';
import { delivered } from './shipping.js';

// An order is cancelled as a whole, or loses pieces that have not left.

export interface Cause {
  readonly reason: string;
  readonly detail?: string | undefined;
}

export const cancel = ({ at: time, actor, reason, detail }: Origin & Cause, order: Order): readonly OrderEvent[] => {
  const { status, discount, voucherCode, returns = [] } = order;
  if (status === 'delivered')
    throw new DomainError('conflict', 'order_not_cancellable', 'The order has been delivered and can no longer be cancelled.');
  if (status === 'cancelled') return [];
  expectNotPartlySent(order, 'The shop can cancel the items that are left, and take back the others.');
  // The cancellation refunds everything, so an open return has nothing left to do.
  const closed = returns.flatMap((each) =>
    each.status === 'open' ? cancelReturn({ at: time, actor, number: each.number }, order) : [],
  );
  return [
    ...closed,
    { type: 'order.cancelled', time, actor, data: { ...basicsOf(order), discount, voucherCode, reason, detail: detail ?? null } },
  ];
};

/** Once a warehouse has sent the whole order, only an admin may cancel it. */
export const expectCustomerMayCancel = (order: Order, { fulfilment }: ShopRules): void => {
  if (fulfilment === 'manual' && order.status === 'sent' && !isPartlySent(order))
    throw new DomainError('conflict', 'order_not_cancellable', 'The order has been sent. Ask the shop to cancel it.');
};

/** Cancels the whole order, or, if it is partly sent, cancels and refunds the goods that have not left. */
export const cancelByShop = (command: Origin & Cause & MoneyState, order: Order): readonly OrderEvent[] => {
  if (isPartlySent(order)) return cancelItems({ ...command, lines: unsentGoodsOf(order) }, order);
  // A repeated call must not go on to refund the parcels that have left.
  return wasRestCancelled(order) ? [] : cancel(command, order);
};

/** For an order whose money has gone back already: cancels whatever has not left, without a further refund. */
export const cancelUnsent = (command: Origin & Cause, order: Order): readonly OrderEvent[] => {
  if (isPartlySent(order)) return remove({ ...command, refund: 0, isPaid: true, isCovered: true }, unsentGoodsOf(order), order);
  return awaitsSending(order) ? cancel(command, order) : [];
};

/** Whether the last goods of a partly sent order were cancelled, so that only its parcels remain. */
const wasRestCancelled = (order: Order): boolean => {
  const lastParcel = order.parcels?.at(-1);
  const lastCancellation = order.cancellations?.at(-1);
  if (!lastParcel || !lastCancellation || isPartlySent(order)) return false;
  return lastCancellation.createdAt >= lastParcel.sentAt;
};

export interface ItemsToCancel extends Refund {
  readonly lines: Lines;
}

const toCancel: Supply = { kinds: ['goods', 'shipping', 'fee'], countOf: unsentPieces, purpose: 'left to cancel' };

export const cancelItems = (command: Origin & ItemsToCancel, order: Order): readonly OrderEvent[] => {
  expectItems(order);
  if (order.status === 'created')
    throw new DomainError(
      'conflict',
      'order_not_changeable',
      'The order waits for its payment, so it can only be cancelled as a whole.',
    );
  expectChangeable(order);
  const lines = take(command.lines, order, toCancel);
  if (wasSent(order) || !leavesNoGoods(lines, order)) return remove(command, lines, order);
  expectRefundable(command.refund, order);
  if ((command.refund ?? null) !== null)
    throw new DomainError(
      'unprocessable',
      'refund_not_allowed',
      'No goods would remain, so the whole order is cancelled and refunded in full. Leave out refund.',
    );
  return cancel({ ...command, reason: command.actor === order.userId ? 'cancelled_by_user' : 'cancelled_by_admin' }, order);
};

const remove = (command: Origin & Refund, lines: LineQuantity[], order: Order): readonly OrderEvent[] => {
  const number = (order.cancellations?.length ?? 0) + 1;
  const data = { ...basicsOf(order), number, lines, ...outcomeOf(lines, command, order) };
  const event = { type: 'order.items-cancelled', time: command.at, actor: command.actor, data } as const;
  const hasArrived = order.parcels?.every(({ deliveredAt }) => deliveredAt !== null) ?? false;
  // If every parcel has arrived and these were the last unsent goods, the order is now delivered.
  const isDone = hasArrived && !isPartlySent({ ...order, ...afterItemsCancelled(event, order) });
  return isDone ? [event, delivered(command, order)] : [event];
};

export const afterItemsCancelled = (
  { time, data: { number, lines, refund } }: EventOf<'order.items-cancelled'>,
  { cancellations = [] }: Order,
): Partial<Order> => ({ cancellations: [...cancellations, { number, lines, refund, createdAt: time }] });
