// Counts the pieces of an order. A replica of 0.2.0 answers without kinds and counts, so each of them has a default.
import type { LineQuantity, OrderResponse } from '@ordermill/contracts';
import { isDiscount } from './money.js';

type Item = OrderResponse['items'][number];
type WithItems = Pick<OrderResponse, 'items'>;

const isGoods = (item: Item): boolean => (item.kind ?? 'goods') === 'goods' && !isDiscount(item);

const linesBy = ({ items }: WithItems, count: (item: Item, line: number) => number): readonly LineQuantity[] =>
  items.map((item, line) => ({ line, quantity: count(item, line) })).filter(({ quantity }) => quantity > 0);

const unsentOf = ({ quantity, sent = 0, cancelled = 0 }: Item): number => quantity - sent - cancelled;

/** The goods that are neither sent nor cancelled. */
export const piecesLeft = (order: WithItems): readonly LineQuantity[] =>
  linesBy(order, (item) => (isGoods(item) ? unsentOf(item) : 0));

/** Postage and fees can be cancelled too. */
export const piecesToCancel = (order: WithItems): readonly LineQuantity[] =>
  linesBy(order, (item) => (isDiscount(item) ? 0 : unsentOf(item)));

/** Whether cancelling these pieces cancels the whole order. An order without goods ends with its last line. */
export const isWholeOrder = (order: Pick<OrderResponse, 'items' | 'fulfilment'>, lines: readonly LineQuantity[]): boolean => {
  const chosen = new Map(lines.map(({ line, quantity }) => [line, quantity]));
  const deciding = order.items.some(isGoods) ? piecesLeft(order) : piecesToCancel(order);
  return order.fulfilment !== 'partial' && deciding.every(({ line, quantity }) => chosen.get(line) === quantity);
};

/** The goods that were sent, have not come back, and are in no open return. */
export const piecesToReturn = (order: Pick<OrderResponse, 'items' | 'returns'>): readonly LineQuantity[] => {
  const announced = (order.returns ?? []).flatMap(({ status, lines }) => (status === 'open' ? lines : []));
  return linesBy(
    order,
    ({ sent = 0, returned = 0 }, line) => sent - returned - countOf(announced.filter((each) => each.line === line)),
  );
};

/** Whether the customer has given up any part of the order, or all of it. */
export const hasLostGoods = ({ status, items }: Pick<OrderResponse, 'status' | 'items'>): boolean =>
  status === 'cancelled' || items.some(({ cancelled = 0, returned = 0 }) => cancelled + returned > 0);

export const countOf = (lines: readonly LineQuantity[]): number => lines.reduce((total, { quantity }) => total + quantity, 0);

/** `2 × Mug · 1 × Teapot`. */
export const piecesText = ({ items }: WithItems, lines: readonly LineQuantity[]): string =>
  lines.map(({ line, quantity }) => `${quantity} × ${items[line]?.name ?? `line ${line}`}`).join(' · ');

/** Whether parcels need a list of their own. An order that left in one parcel has only its shipment. */
export const isInParcels = ({ fulfilment, parcels = [] }: Pick<OrderResponse, 'fulfilment' | 'parcels'>): boolean =>
  fulfilment === 'partial' || parcels.length > 1;

/** False while all pieces share the fate of the order, so that its status says it all. */
export const hasParts = (order: OrderResponse): boolean =>
  isInParcels(order) || Boolean(order.cancellations?.length) || Boolean(order.returns?.length);

/** `2 sent · 1 cancelled`. */
export const progressText = (order: OrderResponse, item: Item): string => {
  if (!hasParts(order)) return '';
  const { sent = 0, cancelled = 0, returned = 0 } = item;
  const counts = { sent, 'to send': isGoods(item) ? unsentOf(item) : 0, cancelled, returned };
  return Object.entries(counts)
    .flatMap(([word, count]) => (count > 0 ? `${count} ${word}` : []))
    .join(' · ');
};
