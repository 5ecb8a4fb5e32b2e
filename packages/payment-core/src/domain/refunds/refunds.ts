import { type EventData, isPseudonym, manualRefund, type Refund } from '@ordermill/contracts';
import { compareMoney, DomainError, formatMoney, type Money, parseMoney } from '@ordermill/kernel';
import { isCancellationKnown, lossOf, wasWonAfterLoss } from '../disputes/disputes.js';
import type { EventMetadata, PaymentEvent, PaymentEventOf } from '../events.js';
import { hasSettledEarlierLoss } from '../legacy/unrecorded-cancellations.js';
import { after } from '../evolve.js';
import {
  type Charge,
  chargeOf,
  conflict,
  failures,
  hasChargeback,
  isAllWaived,
  isDisputed,
  isForItems,
  isOfManualSurplus,
  isOnCredit,
  leftOf,
  onlyProvider,
  refundsOfCharge,
  requestIdOf,
  type StoredCapture,
  type StoredPayment,
  sumOf,
} from '../payment.js';

export interface RefundRequest {
  readonly refundId: string;
  /** In the currency of the payment; by default all that is left. */
  readonly amount?: string | undefined;
  readonly reason: string;
}

/** Throws DomainError if nothing was captured, or less than `amount` is left. */
export const refundPart = (payment: StoredPayment, request: RefundRequest, metadata: EventMetadata): readonly PaymentEvent[] => {
  const { status, currency } = payment;
  if (isOnCredit(payment))
    throw new DomainError(
      'conflict',
      'payment_not_captured',
      'The order is on credit and not paid yet. Only received money can be refunded.',
    );
  if (status !== 'confirmed' && status !== 'refunded')
    throw new DomainError('conflict', 'payment_not_captured', `The payment is ${status}. Only captured money can be refunded.`);
  const left = leftOf(payment);
  const amount = request.amount === undefined ? left : parseMoney(request.amount, currency);
  if (left.minor === 0 || compareMoney(amount, left) > 0) {
    const message = `Only ${formatMoney(left)} ${currency} of the payment can still be refunded.`;
    throw new DomainError('unprocessable', 'refund_exceeds_captured', message);
  }
  const events = startRefund(payment, request, amount, metadata);
  return request.reason === 'order_cancelled' ? events : withReversal(payment, events, request.reason, metadata);
};

/** The refund that an order asks for when some of its items are cancelled, or when a return has arrived. */
export interface ItemRefund {
  readonly refundId: string;
  readonly reason: 'items_cancelled' | 'items_returned';
  /** Which cancellation or return of the order it is. */
  readonly number: number;
  readonly amount: string;
  /** What the pieces are worth beyond `amount`, if other money has gone back for them. */
  readonly covered?: string | undefined;
  /** The gateway refunds only multiples of this many minor units. */
  readonly gatewayStep: number;
}

/** Refunds each cancellation and return once, with at most the money that remains. It never throws, and never counts as a full refund. */
export const refundItems = (payment: StoredPayment, request: ItemRefund, metadata: EventMetadata): readonly PaymentEvent[] => {
  const { status, currency, claims = [] } = payment;
  const { reason, number, amount, covered } = request;
  if (claims.some((claim) => claim.reason === reason && claim.number === number)) return [];
  const data = { reason, number, amount, ...(covered !== undefined && { covered }) };
  const claimed: PaymentEvent = { type: 'payment.refund-claimed', ...metadata, data };
  const hasMoney = (status === 'confirmed' || status === 'refunded') && payment.policy !== 'credit-limit';
  const minor = hasMoney ? Math.min(roundedRefund(payment, request), leftOf(payment).minor) : 0;
  return minor > 0 ? [claimed, ...startRefund(payment, request, { minor, currency }, metadata)] : [claimed];
};

/**
 * Rounds the sum of all refunds for items up to what the gateway can pay, and returns this refund's part of it. So the customer never gets too
 * little, and the rounding of several refunds does not add up.
 */
const roundedRefund = ({ claims = [], currency, reference }: StoredPayment, { amount, gatewayStep }: ItemRefund): number => {
  const step = reference === null ? 1 : gatewayStep;
  const roundUp = (minor: number): number => Math.ceil(minor / step) * step;
  const earlier = sumOf(claims, currency).minor;
  return roundUp(earlier + parseMoney(amount, currency).minor) - roundUp(earlier);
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
  const { status, currency } = payment;
  // A lost dispute takes the place of the refund. The refund is requested and removed at once, because it is owed after a late win.
  const replacedRefund = (amount: string): readonly PaymentEvent[] => [
    { type: 'payment.refund-requested', ...metadata, data: { ...request, amount } },
    { type: 'payment.refund-resized', ...metadata, data: { refundId, amount: formatMoney({ minor: 0, currency }) } },
  ];
  const left = leftOf(payment);
  if (left.minor === 0) {
    const loss = lossOf(payment);
    return [
      ...(status === 'confirmed' ? refundRest(payment, request, metadata) : []),
      ...(loss && !isCancellationKnown(payment) ? replacedRefund(loss.amount) : []),
    ];
  }
  if (!wasWonAfterLoss(payment)) return refundRest(payment, request, metadata);
  // A late win has brought money back. If the order was cancelled before it, an admin decides, even if that event arrives only now.
  if (isCancellationKnown(payment)) return [];
  const wasCancelledBeforeWin = followsRefund || hasSettledEarlierLoss(payment);
  return wasCancelledBeforeWin ? replacedRefund(formatMoney(left)) : refundRest(payment, request, metadata);
};

/** Refunds what is left of a captured payment, if anything is. */
export const refundRest = (payment: StoredPayment, request: RefundRequest, metadata: EventMetadata): readonly PaymentEvent[] => {
  const left = leftOf(payment);
  if (left.minor > 0) return startRefund(payment, request, left, metadata);
  // If stopped refunds are all that is left, the customer is owed them from now on.
  return isReversed(payment) ? [] : [reversed(payment, request.reason, metadata)];
};

/**
 * Requests a refund from the gateway that captured the money. Money that was received elsewhere goes back by hand: an admin's own refund says that it
 * has, and a cancellation or a return asks for it.
 */
export const startRefund = (
  { userId, currency, reference, receipt }: StoredPayment,
  { refundId, reason, number }: RefundRequest & { readonly number?: number },
  money: Money,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const refund = { refundId, amount: formatMoney(money), reason, ...(number !== undefined && { number }) };
  if (reference !== null) return [{ type: 'payment.refund-requested', ...metadata, data: refund }];
  return receipt !== null && (reason === 'order_cancelled' || isForItems({ reason }))
    ? [{ type: 'payment.refund-requested', ...metadata, data: { ...refund, manual: true } }]
    : [{ type: 'payment.refunded', ...metadata, data: { userId, currency, ...refund } }];
};

/** Records why the gateway holds a pending refund, or with null that it no longer does. Undefined means that the gateway does not say. */
export const notePendingReason = (
  { refunds }: StoredPayment,
  refundId: string,
  pendingReason: string | null | undefined,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const refund = refunds.find(({ id, status }) => id === refundId && status === 'pending');
  if (!refund || pendingReason === undefined || pendingReason === (refund.pendingReason ?? null)) return [];
  return [{ type: 'payment.refund-pending', ...metadata, data: { refundId, pendingReason } }];
};

/** Sends a stopped refund to the gateway again. Throws DomainError if the gateway never had the money. */
export const retryRefund = (payment: StoredPayment, refundId: string, metadata: EventMetadata): readonly PaymentEvent[] => {
  const refund = refundOf(payment, refundId);
  const { id, status, reason, failureReason } = refund;
  if (status !== 'failed') return [];
  if (failureReason === manualRefund)
    throw conflict(
      'refund_manual',
      'The payment gateway never had this money. Return it yourself, and record the refund as paid.',
    );
  // A refund that was made at the gateway becomes a request of our own, which needs an id that the gateway has never seen.
  const needsRequestId = requestIdOf(payment, refund) === undefined;
  const data = { refundId: id, ...(needsRequestId && { requestId: `${payment.orderId}-${payment.version}` }) };
  return withReversal(payment, [{ type: 'payment.refund-pending', ...metadata, data }], reason, metadata);
};

/** The pending refunds that Ordermill has asked for, unless a chargeback makes them wait. Only these are ever sent to the gateway. */
export const refundsToSend = (payment: StoredPayment): readonly Refund[] =>
  hasChargeback(payment)
    ? []
    : payment.refunds.filter((refund) => refund.status === 'pending' && requestIdOf(payment, refund) !== undefined);

/** For a charge without reports: stops the pending refunds that only a report could end. */
export const stopUnreportedRefunds = (
  payment: StoredPayment,
  capture: StoredCapture,
  metadata: EventMetadata,
): readonly PaymentEvent[] =>
  refundsOfCharge(payment, capture)
    .filter((refund) => refund.status === 'pending' && requestIdOf(payment, refund) === undefined)
    .map(({ id }) => stopped(payment, id, failures.notReported, metadata));

/** Records that a stopped refund was paid outside the gateway. Throws DomainError if the gateway or a dispute may return the money too. */
export const confirmRefund = (
  payment: StoredPayment,
  { refundId, reference }: { readonly refundId: string; readonly reference: string },
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const refund = refundOf(payment, refundId);
  if (!goesThroughGateway(payment, refund)) return [];
  expectStopped(refund);
  if (isDisputed(payment) && !isOfManualSurplus(payment, refund.id))
    throw conflict(
      'payment_disputed',
      'The payment is disputed, so the bank may return this money. Wait until the dispute ends.',
    );
  // The step cannot go without a reference, and an erased order takes none.
  const kept = isPseudonym(payment.userId) ? 'erased' : reference;
  const events: readonly PaymentEvent[] = [
    { type: 'payment.refund-paid-elsewhere', ...metadata, data: { refundId: refund.id, reference: kept } },
    refunded(payment, refund, metadata),
  ];
  return withReversal(payment, events, refund.reason, metadata);
};

/** Removes a stopped partial refund. Throws DomainError for any other refund. */
export const discardRefund = (payment: StoredPayment, refundId: string, metadata: EventMetadata): readonly PaymentEvent[] => {
  const refund = refundOf(payment, refundId);
  expectStopped(refund);
  if (isOfManualSurplus(payment, refund.id))
    throw conflict(
      'refund_owed',
      'The customer is owed this surplus. Return it yourself, and record the refund as paid. If it never arrived, withdraw the surplus.',
    );
  if (isOwed(payment, refund)) {
    const remedy =
      refund.failureReason === manualRefund
        ? 'Return it yourself, and record the refund as paid.'
        : 'Repeat the refund, or record it as paid.';
    throw conflict(
      'refund_owed',
      `After a cancellation, a full refund or a surplus payment, the customer is owed this money. ${remedy}`,
    );
  }
  const amount = formatMoney({ minor: 0, currency: payment.currency });
  const removed: PaymentEvent = { type: 'payment.refund-resized', ...metadata, data: { refundId: refund.id, amount } };
  if (!isForItems(refund)) return [removed];
  // The order shows the refund of each cancellation and return, so it must learn of this.
  const failure = stopped(payment, refund.id, refund.failureReason ?? 'refund_failed', metadata);
  return [{ ...failure, data: { ...failure.data, discarded: true } }, removed];
};

export const expectStopped = ({ status }: Refund): void => {
  if (status === 'pending') throw conflict('refund_not_stopped', 'The refund is in progress at the payment gateway.');
  if (status === 'succeeded') throw conflict('refund_not_stopped', 'This refund has been paid already.');
};

/** Whether a refund belongs to a charge that must go back completely. */
export const isOwed = ({ owesAll = false }: StoredPayment, { surplus }: Refund): boolean => owesAll || Boolean(surplus);

/**
 * Whether a full refund has taken the order's money. A stopped partial refund does not count, because an admin may discard it. A refund for items
 * counts even then, because its pieces are gone, unless a chargeback may have paid for them. But it never completes a full refund: the customer may
 * still be waiting for the other pieces.
 */
export const isReversed = (payment: StoredPayment): boolean => {
  const counts = (refund: Refund): boolean =>
    refund.status !== 'failed' || (isForItems(refund) && refund.failureReason !== failures.chargedBack);
  const refunds = payment.refunds.filter((refund) => !refund.surplus && counts(refund));
  const newest = refunds.at(-1);
  return (
    payment.owesAll ?? (!isAllWaived(payment) && !(newest && isForItems(newest)) && leftOf({ ...payment, refunds }).minor === 0)
  );
};

const withReversal = (
  payment: StoredPayment,
  events: readonly PaymentEvent[],
  reason: string,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  if (isReversed(payment) || !isReversed(after(payment, events))) return events;
  // A refund for items gets here only if a lost dispute had stopped it, and has taken the rest.
  return [...events, reversed(payment, isForItems({ reason }) ? 'dispute_lost' : reason, metadata)];
};

/** Throws DomainError if there is none. Our own ids are UUIDs, which may be typed in any letter case. */
export const refundOf = ({ refunds }: StoredPayment, refundId: string): Refund => {
  const refund = refunds.find(({ id }) => id === refundId || id === refundId.toLowerCase());
  if (!refund) throw new DomainError('not-found', 'refund_not_found', 'The payment has no refund with this id.');
  return refund;
};

export const unfinishedRefund = ({ refunds }: StoredPayment, refundId: string): Refund | undefined =>
  refunds.find(({ id, status }) => id === refundId && status !== 'succeeded');

export const goesThroughGateway = ({ refusals }: StoredPayment, { id }: Refund): boolean => Object.hasOwn(refusals, id);

export const refunded = (payment: StoredPayment, refund: Refund, metadata: EventMetadata): PaymentEvent => ({
  type: 'payment.refunded',
  ...metadata,
  data: describeRefund(payment, refund),
});

export const stopped = (
  payment: StoredPayment,
  refundId: string,
  code: string,
  metadata: EventMetadata,
): PaymentEventOf<'payment.refund-failed'> => ({
  type: 'payment.refund-failed',
  ...metadata,
  data: { ...describeRefund(payment, refundOf(payment, refundId)), code },
});

const describeRefund = (payment: StoredPayment, refund: Refund): EventData<'payment.refunded'> => {
  const { id, amount, reason, surplus, number } = refund;
  const charge = chargeOf(payment, refund);
  return {
    userId: payment.userId,
    currency: charge.currency,
    refundId: id,
    amount,
    reason,
    ...(surplus && { surplus: true }),
    ...(number !== undefined && { number }),
    ...onlyProvider(charge),
  };
};

export const reversed = ({ userId, amount, currency }: Charge, reason: string, metadata: EventMetadata): PaymentEvent => ({
  type: 'payment.reversed',
  ...metadata,
  data: { userId, amount, currency, reason },
});
