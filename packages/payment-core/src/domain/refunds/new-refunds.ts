// How a refund begins: an admin asks for it, or the order is cancelled.
import { compareMoney, DomainError, formatMoney, type Money, parseMoney, subtractMoney } from '@ordermill/kernel';
import { orderAccountOf } from '../balance/balance.js';
import { lateWinOf, lossOf } from '../disputes/stored-disputes.js';
import type { EventMetadata, PaymentEvent, PaymentEventOf } from '../events.js';
import { hasSettledEarlierLoss } from '../disputes/unrecorded-cancellations.js';
import { conflict, firstPaymentOf, isOnCredit, leftOf, type StoredPayment, sumOf } from '../payment.js';
import { refundResized } from './refund-events.js';
import { isReversed, reversed, withReversal } from './reversal.js';
import { kindOf } from './stored-refunds.js';

export interface RefundRequest {
  readonly refundId: string;
  /** In the currency of the payment; by default all that is left. */
  readonly amount?: string | undefined;
  readonly reason: string;
}

/** Throws DomainError if nothing was captured, or less than `amount` is left. */
export const refundOnRequest = (
  payment: StoredPayment,
  request: RefundRequest,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const { status, currency } = payment;
  if (isOnCredit(payment))
    throw conflict('payment_not_captured', 'The order is on credit and not paid yet. Only received money can be refunded.');
  if (status !== 'confirmed' && status !== 'refunded')
    throw conflict('payment_not_captured', `The payment is ${status}. Only captured money can be refunded.`);
  const left = leftOf(payment);
  const amount = request.amount === undefined ? left : parseMoney(request.amount, currency);
  if (left.minor === 0 || compareMoney(amount, left) > 0) {
    const message = `Only ${formatMoney(left)} ${currency} of the payment can still be refunded.`;
    throw new DomainError('unprocessable', 'refund_exceeds_captured', message);
  }
  const events = startRefund(payment, request, amount, metadata);
  // An order that is cancelled already needs no news of a reversal.
  return kindOf(request) === 'order-cancelled' ? events : withReversal(payment, events, request.reason, metadata);
};

export interface Cancellation {
  readonly refundId: string;
  /** Whether the order was cancelled because all its money had gone back. */
  readonly followsRefund?: boolean;
}

/** Refunds a captured payment because its order was cancelled. */
export const refundCancelled = (
  payment: StoredPayment,
  { refundId, followsRefund = false }: Cancellation,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const request = { refundId, reason: 'order_cancelled' };
  // A refund that a lost dispute has covered is requested and removed at once, so that a late win makes it owed.
  const coveredRefund = (amount: string): readonly PaymentEvent[] => [
    { type: 'payment.refund-requested', ...metadata, data: { ...request, amount } },
    refundResized(refundId, { minor: 0, currency: payment.currency }, metadata),
  ];

  const left = leftOf(payment);
  if (left.minor === 0) {
    const reversal = payment.status === 'confirmed' && !isReversed(payment) ? [reversed(payment, request.reason, metadata)] : [];
    const loss = lossOf(payment);
    if (loss && !payment.isCancelled) return [...reversal, ...coveredRefund(loss.amount)];
    return [...reversal, ...claimAll(payment, metadata)];
  }
  if (lateWinOf(payment)) {
    // If the order was cancelled before the win, an admin decides about the money, even if the order's event arrives only now.
    if (payment.isCancelled) return [];
    if (followsRefund || hasSettledEarlierLoss(payment)) return coveredRefund(formatMoney(left));
  }
  return startRefund(payment, request, left, metadata);
};

/** If a refund was paid twice, the customer may have all the money before it is due. This claim makes all of it due, so the payment balances. */
const claimAll = (payment: StoredPayment, metadata: EventMetadata): readonly PaymentEvent[] => {
  const { due, received } = orderAccountOf(payment);
  // A team's own repository may not store the intents.
  if (!payment.intents || due >= received) return [];
  return [
    { type: 'payment.refund-claimed', ...metadata, data: { reason: 'order_cancelled', number: 0, amount: payment.amount } },
  ];
};

/** Refunds what is left of a captured payment. If stopped refunds hold all of it, a reversal makes them mandatory. */
export const refundRest = (payment: StoredPayment, request: RefundRequest, metadata: EventMetadata): readonly PaymentEvent[] => {
  const left = leftOf(payment);
  if (left.minor > 0) return startRefund(payment, request, left, metadata);
  return isReversed(payment) ? [] : [reversed(payment, request.reason, metadata)];
};

/** Money goes back the way it came. */
export const startRefund = (
  payment: StoredPayment,
  { refundId, reason, number }: RefundRequest & { readonly number?: number },
  money: Money,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const { userId, currency, reference, receipt } = payment;
  const data = { refundId, amount: formatMoney(money), reason, ...(number !== undefined && { number }) };
  if (payment.repayment) return splitRefund(payment, { type: 'payment.refund-requested', ...metadata, data }, money);

  const cameThroughGateway = reference !== null;
  if (cameThroughGateway) return [{ type: 'payment.refund-requested', ...metadata, data }];

  const kind = kindOf(data);
  const isToPayByHand = receipt !== null && (kind === 'order-cancelled' || kind === 'items');
  if (isToPayByHand) return [{ type: 'payment.refund-requested', ...metadata, data: { ...data, manual: true } }];

  // Either an admin records a transfer that they have returned, or a policy approved the order and no money has moved.
  return [{ type: 'payment.refunded', ...metadata, data: { userId, currency, ...data } }];
};

/** The id of the second part of a refund that was split. */
export const idOfPartByHand = (refundId: string): string => `${refundId}-by-hand`;

/** After a repayment, the gateway refunds what it still has, and an admin pays the rest by hand. */
const splitRefund = (
  payment: StoredPayment,
  whole: PaymentEventOf<'payment.refund-requested'>,
  money: Money,
): readonly PaymentEvent[] => {
  const ofCharge = payment.refunds.filter(({ surplus, ofRepayment }) => !surplus && !ofRepayment);
  const atGateway = subtractMoney(firstPaymentOf(payment), sumOf(ofCharge, payment.currency));
  if (compareMoney(money, atGateway) <= 0) return [whole];

  const rest = subtractMoney(money, atGateway);
  const byHand = { ...whole.data, amount: formatMoney(rest), manual: true, ofRepayment: true } as const;
  if (atGateway.minor === 0) return [{ ...whole, data: byHand }];
  return [
    { ...whole, data: { ...whole.data, amount: formatMoney(atGateway) } },
    { ...whole, data: { ...byHand, refundId: idOfPartByHand(byHand.refundId) } },
  ];
};
