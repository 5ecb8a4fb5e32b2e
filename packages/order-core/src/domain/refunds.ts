import { type EventData, orderNumberOf, type OrderProgress } from '@ordermill/contracts';
import { maximumAmount, orderIdParam } from '@ordermill/contracts/internal';
import { defaultRefundOf, DomainError, formatMoney, invalidField, parseMoney } from '@ordermill/kernel';
import type { Lines, Order } from './order.js';
import type { ItemRefund, PaymentSummary } from './payment-summary.js';
import { type Line, linesOf, tally } from './pieces.js';
import { type GrossLine, netAmountsOf, sumOf } from './shares.js';

// The money for pieces that are cancelled or returned.
//
//   charge    What the customer pays: the order's amount less its voucher.
//   worth     The part of the charge that falls on these pieces. It is their refund, unless an admin names another amount.
//   covered   The part of the worth that is not refunded, because a lost dispute or a full refund has returned that money already.
//   kept      What is left of the charge afterwards.
//
// For example, a mug of 30.00 comes back from an order of 100.00. By default, the refund is 30.00 and 70.00 are kept. If an admin refunds only
// 20.00, then 80.00 are kept. After a lost dispute, the same refund of 20.00 leaves 10.00 covered, and 70.00 are kept.

export interface PricedLine extends Line {
  /** What the customer pays for the whole line. It depends only on the order as it was placed, and on its voucher. */
  readonly netMinor: number;
}

export const pricedLinesOf = (order: Order): readonly PricedLine[] => {
  const lines = linesOf(order);
  if (lines.length === 0) return [];
  const gross = lines.map(({ item: { price, quantity, kind, isDiscount } }): GrossLine => ({
    gross: parseMoney(price, order.currency).minor * (isDiscount ? -quantity : quantity),
    kind: kind ?? 'goods',
  }));
  const net = netAmountsOf(gross, chargeOf(order));
  return lines.map((line, index) => ({ ...line, netMinor: net[index] ?? 0 }));
};

const chargeOf = ({ amount, discount, currency }: Order): number =>
  Math.max(0, parseMoney(amount, currency).minor - parseMoney(discount, currency).minor);

export interface Refund {
  /** The amount that an admin names. Without it, the customer gets back what they paid for the pieces. */
  readonly refund?: string | number | null | undefined;
  /** False for an order on credit whose invoice is open, and after a withdrawn payment: there is no money to give back. */
  readonly isPaid: boolean;
  /** True while a lost dispute or a full refund has returned money, so that a small refund does not mean that the customer is due little. */
  readonly isCovered?: boolean;
  /** Limits `refund`. Without it, the whole charge counts as received. */
  readonly payment?: PaymentSummary | undefined;
}

export type MoneyState = Omit<Refund, 'refund'>;

/** A payment may be withdrawn before a later decision uses `isPaid`. The payment service then makes the refund only when the order is paid. */
export const moneyStateOf = ({ status }: Order, payment: PaymentSummary | undefined): MoneyState => ({
  isPaid: status !== 'created' && !payment?.onCredit && !payment?.withdrawn,
  isCovered: payment?.hasLoss ?? false,
  payment,
});

type Outcome = Pick<EventData<'order.items-cancelled'>, 'refund' | 'refundNamed' | 'covered' | 'kept' | 'noGoodsLeft'>;

/** What follows when the customer gives up these pieces. */
export const outcomeOf = (
  pieces: Lines,
  { refund = null, isPaid, isCovered = false, payment }: Refund,
  order: Order,
): Outcome => {
  const { currency } = order;
  expectRefundable(refund, order);
  const piecesOf = tally(pieces);
  const worth = sumOf(pricedLinesOf(order).map((line, index) => defaultRefundOf(line, piecesOf(index))));
  const minor = refund === null ? worth : parseRefund(refund, currency);
  if (minor > 0 && !isPaid)
    throw new DomainError(
      'conflict',
      'payment_not_captured',
      'The order is not paid, so nothing can be refunded. Give a refund of 0, and correct your invoice. When it is paid, record the transfer with the smaller amount.',
    );
  if (refund !== null) expectAvailable(minor, order, payment);
  // If the money never came or has gone back already, a smaller refund does not mean that the shop keeps the difference.
  const givenUp = isPaid && !isCovered ? minor : Math.max(minor, worth);
  return {
    refund: formatMoney({ minor, currency }),
    ...(refund !== null && minor > 0 && { refundNamed: true }),
    ...(isCovered && worth > minor && { covered: formatMoney({ minor: worth - minor, currency }) }),
    kept: formatMoney({ minor: Math.max(0, keptOf(order) - givenUp), currency }),
    noGoodsLeft: leavesNoGoods(pieces, order),
  };
};

/** A larger amount is probably a typo, such as 1450 for 14.50, so reducing it would refund the whole payment. */
const expectAvailable = (minor: number, order: Order, payment: PaymentSummary | undefined): void => {
  const { currency } = order;
  const { available } = allocateRefunds(order, payment);
  if (minor <= available) return;
  const message = `Only ${formatMoney({ minor: available, currency })} ${currency} of the payment can still be refunded.`;
  throw new DomainError('unprocessable', 'refund_exceeds_captured', message);
};

/** What an order stores as `kept` after an event. It stores nothing as long as the charge less all refunds gives the same amount. */
export const keptAfter = ({ kept, refund }: Outcome, order: Order): Pick<Order, 'kept'> => {
  const { currency } = order;
  const afterRefund = Math.max(0, keptOf(order) - parseMoney(refund, currency).minor);
  if (parseMoney(kept, currency).minor < afterRefund) return { kept };
  // An event of 0.5.0 may state more, because it counts only refunds.
  return order.kept === undefined ? {} : { kept: formatMoney({ minor: afterRefund, currency }) };
};

const keptOf = (order: Order): number => {
  const { currency, cancellations = [], returns = [], kept } = order;
  if (kept !== undefined) return parseMoney(kept, currency).minor;
  const refunds = sumOf([...cancellations, ...returns].map((each) => parseMoney(each.refund ?? 0, currency).minor));
  return chargeOf(order) - refunds;
};

interface Allocation extends Pick<OrderProgress, 'cancellations' | 'returns'> {
  /** In minor units: the part of these refunds that has not been paid yet. */
  readonly owed: number;
  /** In minor units: what is left of the payment for further refunds. */
  readonly available: number;
}

/**
 * The cancellations and returns of an order, each with the refund that the customer really gets. That is what the payment service has paid, or until
 * then as much of the requested amount as the payment can still cover.
 */
export const allocateRefunds = (order: Order, payment: PaymentSummary | undefined): Allocation => {
  const { currency, cancellations = [], returns = [] } = order;
  const settled = payment?.itemRefunds ?? [];
  const minorOf = (amount: string | null | undefined): number => parseMoney(amount ?? 0, currency).minor;
  const isDecided = payment?.status === 'confirmed' || payment?.status === 'refunded' || payment?.withdrawn;
  const received = isDecided ? minorOf(payment.moved.received) : chargeOf(order);
  const unrefunded = Math.max(0, received - minorOf(payment?.moved.refunded));
  let available = unrefunded + sumUnassignedRefunds(settled);

  const requests = [
    ...cancellations.map((part) => ({ part, reason: 'items_cancelled', time: part.createdAt })),
    ...returns.map((part) => ({ part, reason: 'items_returned', time: part.closedAt ?? '' })),
  ];
  const amounts = new Map<object, string>();
  for (const { part, reason, time } of requests.toSorted((a, b) => a.time.localeCompare(b.time))) {
    if (part.refund === null) continue;
    const known = settled.filter((refund) => refund.reason === reason && refund.number === part.number);
    const paid = sumOf(known.map(({ minor }) => minor));
    const expected = expectedRestOf({ requested: minorOf(part.refund), time, known }, available, payment, currency);
    available -= expected;
    amounts.set(part, formatMoney({ minor: paid + expected, currency }));
  }
  return {
    cancellations: cancellations.map((part) => ({ ...part, refund: amounts.get(part) ?? part.refund })),
    returns: returns.map((part) => ({ ...part, refund: amounts.get(part) ?? null })),
    owed: Math.max(0, unrefunded - available),
    available: Math.min(available, unrefunded),
  };
};

interface RequestedRefund {
  /** In minor units. */
  readonly requested: number;
  readonly time: string;
  /** What the payment service has said about it. */
  readonly known: readonly ItemRefund[];
}

/** In minor units: how much of a requested refund is still to come, out of the money that is `available`. */
const expectedRestOf = (
  { requested, time, known }: RequestedRefund,
  available: number,
  payment: PaymentSummary | undefined,
  currency: string,
): number => {
  const paid = sumOf(known.map(({ minor }) => minor));
  // After a lost dispute, the customer may pay again. That money pays only for later refunds, which may then have two parts: one from the
  // provider, and one by hand.
  const followsRepayment = payment?.repaidAt !== undefined && Date.parse(time) >= Date.parse(payment.repaidAt);
  const usable = followsRepayment ? available : available - parseMoney(payment?.repaid ?? 0, currency).minor;
  const mayGetSecondPart = followsRepayment && known.length === 1 && paid > 0;
  if (known.length > 0 && !mayGetSecondPart) return 0;
  return Math.max(0, Math.min(requested - paid, usable));
};

/** Refuses a refund for an order that cost nothing. It would be reduced to zero, while the admin believes that the customer gets money. */
export const expectRefundable = (refund: Refund['refund'], order: Order): void => {
  if (chargeOf(order) > 0 || parseRefund(refund ?? 0, order.currency) === 0) return;
  // The portal links a replacement to its original in this way. Customers can send metadata too, so only an id is accepted.
  const originalId = orderIdParam.safeParse(order.metadata?.['replaces']).data;
  const advice = originalId
    ? ` To give money back, refund the original order #${orderNumberOf(originalId)} (${originalId}).`
    : '';
  const cause = Number(order.amount) === 0 ? 'The order was free' : 'A voucher paid the whole order';
  throw new DomainError(
    'unprocessable',
    'refund_not_allowed',
    `${cause}, so nothing can be refunded. Leave out refund.${advice}`,
  );
};

const parseRefund = (refund: string | number, currency: string): number => {
  if (Number(refund) > Number(maximumAmount)) throw invalidField('refund', `must be at most ${maximumAmount}`);
  return parseMoney(refund, currency, 'refund').minor;
};

/** An order that never had goods, such as one for two services, lasts as long as any of its lines does. */
export const leavesNoGoods = (pieces: Lines, order: Order): boolean => {
  const lines = linesOf(order);
  const piecesOf = tally(pieces);
  const hasGoods = lines.some(({ kind }) => kind === 'goods');
  const isIgnored = (kind: Line['kind']): boolean => (hasGoods ? kind !== 'goods' : kind === 'discount');
  return lines.every(
    ({ kind, quantity, cancelled, returned }, index) => isIgnored(kind) || cancelled + returned + piecesOf(index) === quantity,
  );
};

/**
 * In minor units: the refunds whose stored events do not say which cancellation or return they were for. Their money is shared out
 * together with what is left of the payment.
 */
const sumUnassignedRefunds = (refunds: readonly ItemRefund[]): number =>
  sumOf(refunds.filter(({ number }) => number === undefined).map(({ minor }) => minor));
