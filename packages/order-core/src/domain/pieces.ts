import type { FulfilmentState, ItemProgress, LineQuantity, OrderItem } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import type { Lines, Order, Parcel } from './order.js';

// Where the pieces of an order are. A line is one entry of `items`, and a line of three mugs has three pieces. Everything here is derived from
// the order's parcels, cancellations and returns, so no flag can go stale.

/** The part of an order that the counts need. */
export type Counted = Pick<Order, 'status' | 'items' | 'parcels' | 'cancellations' | 'returns' | 'sentAt'>;

export interface Line extends Readonly<Omit<ItemProgress, 'netAmount'>> {
  readonly item: OrderItem;
  readonly quantity: number;
  /** Pieces in open returns. */
  readonly returning: number;
}

export const linesOf = (order: Counted): readonly Line[] => {
  const { items, parcels, cancellations, returns } = order;
  const inParcels = tally(parcels?.flatMap(({ lines }) => lines));
  const removed = tally(cancellations?.flatMap(({ lines }) => lines));
  const returned = tally(returns?.flatMap(({ received }) => received));
  const returning = tally(returns?.flatMap(({ status, lines }) => (status === 'open' ? lines : [])));
  const isSentWhole = wasSent(order) && !parcels;
  const isAllCancelled = order.status === 'cancelled' && !wasSent(order);
  return items.map((item, index) => {
    const { quantity } = item;
    const kind = item.isDiscount ? 'discount' : (item.kind ?? 'goods');
    const cancelled = isAllCancelled && kind !== 'discount' ? quantity : removed(index);
    const sent = isSentWhole && kind === 'goods' ? quantity - cancelled : inParcels(index);
    return { item, kind, quantity, sent, cancelled, returned: returned(index), returning: returning(index) };
  });
};

/** Returns the number of pieces that these entries have of a line. */
export const tally = (entries: Lines = []): ((line: number) => number) => {
  const counts = new Map<number, number>();
  for (const { line, quantity } of entries) counts.set(line, (counts.get(line) ?? 0) + quantity);
  return (line) => counts.get(line) ?? 0;
};

/** Whether anything has left. An order can be cancelled after that. */
export const wasSent = ({ status, sentAt }: Counted): boolean =>
  status === 'sent' || status === 'delivered' || sentAt !== undefined;

export const unsentPieces = ({ quantity, sent, cancelled }: Line): number => quantity - sent - cancelled;

/** The goods that are still to be sent. */
export const unsentGoodsOf = (order: Counted): LineQuantity[] => goodsOf(order, unsentPieces);

/** The items of every kind, less the pieces that were cancelled or have left. */
export const unsentItemsOf = (order: Counted): OrderItem[] =>
  linesOf(order).flatMap((line) => (unsentPieces(line) > 0 ? [{ ...line.item, quantity: unsentPieces(line) }] : []));

/** An order without items is sent as a whole. */
export const hasUnsentGoods = (order: Counted): boolean =>
  order.items.length === 0 ? !wasSent(order) : unsentGoodsOf(order).length > 0;

const goodsOf = (order: Counted, countOf: (line: Line) => number): LineQuantity[] =>
  linesOf(order).flatMap((line, index) =>
    line.kind === 'goods' && countOf(line) > 0 ? [{ line: index, quantity: countOf(line) }] : [],
  );

export const isPartlySent = (order: Counted): boolean =>
  order.status === 'sent' && Boolean(order.parcels) && unsentGoodsOf(order).length > 0;

export const fulfilmentOf = (order: Counted): FulfilmentState => {
  if (!wasSent(order)) return 'none';
  return isPartlySent(order) ? 'partial' : 'complete';
};

/** True until the last piece has left or the order is cancelled. */
export const awaitsSending = (order: Counted): boolean =>
  order.status === 'created' || order.status === 'confirmed' || isPartlySent(order);

/** An order that was sent as a whole has one parcel. The first parcel always has the order's `shipment`, which can be replaced. */
export const parcelsOf = (order: Order): readonly Parcel[] => {
  const { parcels, shipment = null, status, updatedAt } = order;
  if (parcels) return parcels.map((parcel) => (parcel.number === 1 ? { ...parcel, shipment } : parcel));
  if (!wasSent(order)) return [];
  const deliveredAt = status === 'delivered' ? (order.deliveredAt ?? updatedAt) : null;
  return [{ number: 1, lines: goodsOf(order, ({ sent }) => sent), shipment, sentAt: order.sentAt ?? updatedAt, deliveredAt }];
};

export const expectChangeable = (order: Order): void => {
  if (!awaitsSending(order))
    throw new DomainError('conflict', 'order_not_changeable', `The order is ${order.status} and can no longer be changed.`);
};

export const expectNotPartlySent = (order: Order, advice: string): void => {
  if (isPartlySent(order)) throw new DomainError('conflict', 'partly_sent', `A part of the order has been sent. ${advice}`);
};

export const expectItems = ({ items }: Order): void => {
  if (items.length === 0)
    throw new DomainError('unprocessable', 'no_items', 'The order has only an amount, so it has no items to choose from.');
};

/** What a step can take from each line. */
export interface Supply {
  readonly kinds: readonly Line['kind'][];
  readonly countOf: (line: Line, index: number) => number;
  /** Ends the sentence "line 0 has only 2 pieces …". */
  readonly purpose: string;
}

/** Returns the wanted pieces in the order of their lines. Throws `quantity_exceeded`, which names the lines that have too few. */
export const take = (wanted: Lines, order: Order, { kinds, countOf, purpose }: Supply): LineQuantity[] => {
  const lines = linesOf(order);
  const wantedOf = tally(wanted);
  const errors = wanted.flatMap(({ line: index }, position) => {
    const line = lines[index];
    const fault = (field: string, message: string) => [{ path: `lines.${position}.${field}`, message }];
    if (!line) return fault('line', `the order has no line ${index}; its lines are 0 to ${lines.length - 1}`);
    if (!kinds.includes(line.kind))
      return fault('line', `line ${index} is of the kind ${line.kind}, so it has no pieces ${purpose}`);
    const count = countOf(line, index);
    return wantedOf(index) > count ? fault('quantity', `line ${index} has ${piecesInWords(count)} ${purpose}`) : [];
  });
  if (errors.length === 0) return lines.flatMap((_, line) => (wantedOf(line) > 0 ? [{ line, quantity: wantedOf(line) }] : []));
  const shown = errors.slice(0, 20);
  throw new DomainError('unprocessable', 'quantity_exceeded', shown.map(({ message }) => message).join('; '), { errors: shown });
};

const piecesInWords = (count: number): string => {
  if (count === 0) return 'no pieces';
  return count === 1 ? 'only 1 piece' : `only ${count} pieces`;
};
