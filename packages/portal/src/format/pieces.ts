import type { LineQuantity, OrderResponse } from '@ordermill/contracts';
import { type Item, nameItem } from './items.js';

type WithItems = Pick<OrderResponse, 'items'>;

export const isGoods = (item: Item): boolean => item.kind === 'goods';

export const linesBy = ({ items }: WithItems, count: (item: Item, line: number) => number): readonly LineQuantity[] =>
  items.map((item, line) => ({ line, quantity: count(item, line) })).filter(({ quantity }) => quantity > 0);

export const unsentOf = ({ quantity, sent = 0, cancelled = 0 }: Item): number => quantity - sent - cancelled;

/** The goods that are neither sent nor cancelled. */
export const piecesLeft = (order: WithItems): readonly LineQuantity[] =>
  linesBy(order, (item) => (isGoods(item) ? unsentOf(item) : 0));

export const countOf = (lines: readonly LineQuantity[]): number => lines.reduce((total, { quantity }) => total + quantity, 0);

/** `2 × Mug · 1 × Teapot`. */
export const piecesText = ({ items }: WithItems, lines: readonly LineQuantity[]): string =>
  lines.map(({ line, quantity }) => `${quantity} × ${nameItem(items, line)}`).join(' · ');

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
