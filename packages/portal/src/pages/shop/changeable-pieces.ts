// The pieces that staff can cancel or take back. Customers' pages load `format/pieces.ts`, and have no use for these rules.
import type { LineQuantity, OrderResponse } from '@ordermill/contracts';
import { isDiscount } from '../../format/money.js';
import { countOf, isGoods, linesBy, piecesLeft, unsentOf } from '../../format/pieces.js';

/** Postage and fees can be cancelled too. */
export const piecesToCancel = (order: Pick<OrderResponse, 'items'>): readonly LineQuantity[] =>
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
