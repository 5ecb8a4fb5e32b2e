// Translates between the refunds of the rules and the shape in which a payment stores and exports them. That shape has only three
// statuses, and spreads the rest over `reason`, `failureReason`, `refusals`, `requestIds` and `manualSurpluses`.
import type { Refund as StoredRefund } from '@ordermill/contracts';
import { manualRefund } from '@ordermill/contracts/internal';
import { DomainError } from '@ordermill/kernel';
import type { PaymentEventOf } from '../events.js';
import { hasChargeback, isSameCharge, onlyProvider, type StoredCapture, type StoredPayment } from '../payment.js';
import { beginsAtGateway, failures, type Refund, type RefundKind, type RefundState } from './refund.js';

/** Oldest first. */
export const refundsOf = (payment: StoredPayment): readonly Refund[] =>
  payment.refunds.map((stored) => readRefund(payment, stored));

/** The refunds of the money that paid the order. */
export const refundsOfOrder = (payment: StoredPayment): readonly Refund[] =>
  refundsOf(payment).filter(({ isOfSurplus }) => !isOfSurplus);

export const refundsOfCharge = (payment: StoredPayment, capture: StoredCapture): readonly Refund[] =>
  refundsOf(payment).filter(({ kind, charge }) => kind !== 'manual-surplus' && isSameCharge(charge, capture));

export const findRefund = (
  payment: StoredPayment,
  refundId: string,
  isWanted: (refund: Refund) => boolean = () => true,
): Refund | undefined =>
  payment.refunds
    .filter(({ id }) => id === refundId)
    .map((stored) => readRefund(payment, stored))
    .find(isWanted);

/** Throws DomainError if there is none. */
export const getRefund = (payment: StoredPayment, refundId: string): Refund =>
  readRefund(payment, getStoredRefund(payment, refundId));

/** As `getRefund`, in the exported shape. Our own ids are UUIDs, which may be typed in any letter case. */
export const getStoredRefund = ({ refunds }: StoredPayment, refundId: string): StoredRefund => {
  const stored = refunds.find(({ id }) => id === refundId || id === refundId.toLowerCase());
  if (!stored) throw new DomainError('not-found', 'refund_not_found', 'The payment has no refund with this id.');
  return stored;
};

/** Whether the payment had this refund, until it was discarded or other money took its place. */
export const wasRemoved = (payment: StoredPayment, refundId: string): boolean =>
  Object.hasOwn(payment.refusals, refundId) && !findRefund(payment, refundId);

/** Also true after the surplus was withdrawn. */
export const isOfManualSurplus = ({ manualSurpluses = {} }: StoredPayment, refundId: string): boolean =>
  Object.hasOwn(manualSurpluses, refundId);

const readRefund = (payment: StoredPayment, stored: StoredRefund): Refund => {
  const { id, amount, reason, number, createdAt } = stored;
  return {
    id,
    kind: isOfManualSurplus(payment, id) ? 'manual-surplus' : kindOf(stored),
    state: stateOf(payment, stored),
    amount,
    charge: chargeOf(payment, stored),
    isOfSurplus: Boolean(stored.surplus),
    requestId: requestIdOf(payment, stored),
    refusals: payment.refusals[id] ?? 0,
    failureCode: stored.failureReason ?? undefined,
    pendingReason: stored.pendingReason ?? null,
    reason,
    number,
    createdAt,
  };
};

const kindByReason = new Map<string, RefundKind>([
  ['order_cancelled', 'order-cancelled'],
  ['items_cancelled', 'items'],
  ['items_returned', 'items'],
  ['refunded_at_gateway', 'made-at-gateway'],
  ['dispute_lost', 'dispute-loss'],
]);

/** Also takes the data of a command or an event. */
export const kindOf = ({ reason, surplus }: Pick<StoredRefund, 'reason' | 'surplus'>): RefundKind =>
  kindByReason.get(reason) ?? (surplus ? 'surplus' : 'by-admin');

const stateByFailure = new Map<StoredRefund['failureReason'], RefundState>([
  [manualRefund, 'to-pay-by-hand'],
  [failures.disputed, 'refused-for-dispute'],
  [failures.chargedBack, 'stopped-by-loss'],
  [failures.unknown, 'uncertain'],
  [failures.notReported, 'uncertain'],
  [failures.providerGone, 'uncertain'],
]);

const stateOf = (payment: StoredPayment, stored: StoredRefund): RefundState => {
  switch (stored.status) {
    case 'pending':
      if (requestIdOf(payment, stored) === undefined) return 'reported';
      return hasChargeback(payment) ? 'waiting-for-dispute' : 'requested';
    case 'failed':
      return stateByFailure.get(stored.failureReason) ?? 'stopped';
    case 'succeeded':
      // A refund has a key in `refusals` from its request on, and loses that key only when it is paid elsewhere.
      return Object.hasOwn(payment.refusals, stored.id) ? 'paid' : 'paid-elsewhere';
  }
};

const chargeOf = (payment: StoredPayment, stored: StoredRefund): Refund['charge'] => {
  if (stored.surplus) return { ...stored.surplus, ...onlyProvider(stored) };
  if (stored.ofRepayment) return { reference: null, currency: payment.currency };
  return { reference: payment.reference, currency: payment.currency, ...onlyProvider(payment) };
};

const requestIdOf = ({ requestIds = {} }: StoredPayment, stored: StoredRefund): string | undefined => {
  if (!beginsAtGateway(kindOf(stored))) return stored.id;
  return Object.hasOwn(requestIds, stored.id) ? requestIds[stored.id] : undefined;
};

// The other direction: how each step of a refund is stored.

export const storeNew = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.refund-requested'>): StoredPayment => {
  const { refundId: id, manual, ...request } = data;
  const status: StoredStatus = manual ? { status: 'failed', failureReason: manualRefund } : { status: 'pending' };
  const stored: StoredRefund = { id, ...request, ...status, createdAt: time };
  return setRefusals({ ...payment, refunds: [...payment.refunds, stored] }, id, 0);
};

export const storePending = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-pending'>): StoredPayment => {
  const { refundId, refusals = payment.refusals[refundId] ?? 0, pendingReason, requestId } = data;
  const status: StoredStatus = { status: 'pending', ...(pendingReason && { pendingReason }) };
  const resumed = setRefusals(setStatus(payment, refundId, status), refundId, refusals);
  if (requestId === undefined) return resumed;
  const { [refundId]: _earlier, ...others } = payment.requestIds ?? {};
  return { ...resumed, requestIds: requestId === null ? others : { ...others, [refundId]: requestId } };
};

export const storeStopped = (payment: StoredPayment, refundId: string, code: string): StoredPayment =>
  setStatus(payment, refundId, { status: 'failed', failureReason: code });

export const storeRefusal = (payment: StoredPayment, refundId: string): StoredPayment =>
  setRefusals(payment, refundId, (payment.refusals[refundId] ?? 0) + 1);

/** A refund that needs no gateway has no earlier event, and so begins as `paid-elsewhere`. */
export const storePaid = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.refunded'>): StoredPayment => {
  const { refundId: id, amount, reason, number } = data;
  const status = 'succeeded';
  if (findRefund(payment, id)) return setStatus(payment, id, { status });
  const stored: StoredRefund = { id, amount, status, reason, ...(number !== undefined && { number }), createdAt: time };
  return { ...payment, refunds: [...payment.refunds, stored] };
};

/** `storePaid` always follows. */
export const storePaidElsewhere = (payment: StoredPayment, refundId: string): StoredPayment => {
  const { [refundId]: _paid, ...refusals } = payment.refusals;
  return { ...payment, refusals };
};

/** An amount of zero removes the refund. */
export const storeAmount = (payment: StoredPayment, refundId: string, amount: string): StoredPayment => ({
  ...payment,
  refunds: payment.refunds
    .map((stored) => (stored.id === refundId ? { ...stored, amount } : stored))
    .filter((stored) => Number(stored.amount) > 0),
});

export const removeRefund = (payment: StoredPayment, refundId: string): StoredPayment => ({
  ...payment,
  refunds: payment.refunds.filter(({ id }) => id !== refundId),
});

type StoredStatus = Pick<StoredRefund, 'status' | 'failureReason' | 'pendingReason'>;

const setStatus = (payment: StoredPayment, refundId: string, status: StoredStatus): StoredPayment => ({
  ...payment,
  refunds: payment.refunds.map((stored) => {
    if (stored.id !== refundId) return stored;
    const { failureReason: _failure, pendingReason: _pending, ...rest } = stored;
    return { ...rest, ...status };
  }),
});

const setRefusals = (payment: StoredPayment, refundId: string, count: number): StoredPayment => ({
  ...payment,
  refusals: { ...payment.refusals, [refundId]: count },
});
