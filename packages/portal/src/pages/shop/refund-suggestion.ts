import type { LineQuantity, OrderResponse, Refund } from '@ordermill/contracts';
import { decimalsOf, defaultRefundOf, formatMoney, parseMoney } from '@ordermill/kernel';
import { isZero, itemTotal, lessVoucher, showMoney } from '../../format/money.js';
import { piecesLeft } from '../../format/pieces.js';

interface LineRefund {
  readonly line: number;
  readonly title: string;
  readonly amount: string;
  /** How the amount was computed, in whole sentences. */
  readonly explanation: string;
}

export interface RefundSuggestion {
  readonly lines: readonly LineRefund[];
  readonly total: string;
}

/** The refund that the order service gives for these pieces unless an admin names another. */
export const suggestRefund = (
  { items, currency }: Pick<OrderResponse, 'items' | 'currency'>,
  pieces: readonly LineQuantity[],
): RefundSuggestion => {
  const decimal = (minor: number): string => formatMoney({ minor, currency });
  const money = (minor: number): string => showMoney(decimal(minor), currency);
  const lines = pieces.flatMap(({ line, quantity: count }) => {
    const item = items[line];
    if (!item) return [];
    const { name, quantity, cancelled = 0, returned = 0 } = item;
    const gross = parseMoney(itemTotal(item, currency), currency).minor;
    const netMinor = item.netAmount === undefined ? gross : parseMoney(item.netAmount, currency).minor;
    const minor = defaultRefundOf({ netMinor, quantity, cancelled, returned }, count);
    const each = Math.floor(netMinor / quantity);
    const rest = minor - each * count;
    const discount = netMinor < gross ? ` (${money(gross)} less ${money(gross - netMinor)} of the discounts)` : '';
    const division = quantity > 1 ? ` for ${quantity}, so ${money(each)} each` : '';
    const rounding = rest > 0 ? ` The last piece gets the ${money(rest)} that rounding left over.` : '';
    const explanation = `The customer paid ${money(netMinor)}${discount}${division}.${rounding}`;
    return { line, title: `${count} × ${name}`, amount: decimal(minor), explanation, minor };
  });
  return { lines, total: decimal(lines.reduce((total, { minor }) => total + minor, 0)) };
};

/** What is left of an invoice without the pieces that were cancelled or returned. Undefined if there are none. */
export const reducedInvoiceOf = (
  { items, currency }: Pick<OrderResponse, 'items' | 'currency'>,
  due: string,
): string | undefined => {
  const gone = items
    .map(({ cancelled = 0, returned = 0 }, line) => ({ line, quantity: cancelled + returned }))
    .filter(({ quantity }) => quantity > 0);
  if (gone.length === 0) return undefined;
  const { total } = suggestRefund({ currency, items: items.map((item) => ({ ...item, cancelled: 0, returned: 0 })) }, gone);
  return formatMoney({ minor: Math.max(0, parseMoney(due, currency).minor - parseMoney(total, currency).minor), currency });
};

/** What was refunded apart from cancelled items and returns. The pieces that it was meant for are still in the order. */
export const otherRefundsOf = (order: Pick<OrderResponse, 'currency' | 'payment' | 'cancellations' | 'returns'>): string => {
  const { currency, payment } = order;
  const forPieces = sumRefundsForPieces(order) - parseMoney(payment?.owedForItems ?? 0, currency).minor;
  const other = netRefundedOf(order) - forPieces;
  const isRounding = forPieces > 0 && other < refundStepOf(currency);
  return formatMoney({ minor: isRounding ? 0 : other, currency });
};

/** The payment service rounds the refunds for pieces up to a multiple of this many minor units if Stripe pays them. */
const refundStepOf = (currency: string): number => {
  if (currency === 'MGA') return 100;
  return decimalsOf(currency) === 3 ? 10 : 1;
};

/** Warns an admin who may be about to pay a second time what an open refund already stands for. */
export const openRefundWarning = (
  refunds: readonly Pick<Refund, 'amount' | 'status' | 'surplus'>[],
  currency: string,
): string | undefined => {
  const open = refunds.filter(({ status, surplus }) => status !== 'succeeded' && !surplus);
  if (open.length === 0) return undefined;
  const amounts = open.map(({ amount }) => showMoney(amount, currency)).join(' and ');
  return `This order still has ${open.length > 1 ? 'open refunds' : 'an open refund'} of ${amounts}. A new refund comes in addition. To finish an open one, use its buttons under Payment instead.`;
};

/** Whether more money goes back than the pieces that were cancelled or returned explain, so that the slip may list refunded goods. */
export const hasOtherRefund = (order: OrderResponse): boolean => {
  if (!isZero(otherRefundsOf(order))) return true;
  const forPieces = sumRefundsForPieces(order);
  if (forPieces === 0) return false;
  // Postage and fees are often refunded with a piece, and leave the other goods paid.
  const goodsMinor = parseMoney(suggestRefund(order, piecesLeft(order)).total, order.currency).minor;
  return chargeOf(order) - forPieces < goodsMinor;
};

/** Whether refunds, paid or not, take all that the customer was charged. A free order is meant to be free, so it does not count. */
export const isNothingPaid = (order: OrderResponse): boolean => {
  const owed = parseMoney(order.payment?.owedForItems ?? 0, order.currency).minor;
  const refunded = Math.max(sumRefundsForPieces(order), netRefundedOf(order) + owed);
  return refunded > 0 && refunded >= chargeOf(order);
};

/** A chargeback does not count once the customer has paid it again. */
const netRefundedOf = ({ payment, currency }: Pick<OrderResponse, 'payment' | 'currency'>): number =>
  Math.max(0, parseMoney(payment?.refunded ?? 0, currency).minor - parseMoney(payment?.repaid ?? 0, currency).minor);

const chargeOf = ({ amount, discount, currency }: OrderResponse): number =>
  parseMoney(lessVoucher(amount, discount, currency), currency).minor;

const sumRefundsForPieces = (order: Pick<OrderResponse, 'currency' | 'cancellations' | 'returns'>): number => {
  const { currency, cancellations = [], returns = [] } = order;
  return [...cancellations, ...returns].reduce((total, { refund }) => total + parseMoney(refund ?? 0, currency).minor, 0);
};
