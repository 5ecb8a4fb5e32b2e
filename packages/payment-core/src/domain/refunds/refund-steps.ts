// How the events of refunds change a payment. `refunds.ts` and `reconcile.ts` decide which of these events happen.
import { manualRefund, type Refund } from '@ordermill/contracts';
import { keepsRefundedStatus, lossOf, noteCancellation, payWhatIsOwed, replaceByChargeback } from '../disputes/disputes.js';
import type { PaymentEventOf } from '../events.js';
import {
  failures,
  inMinorUnits,
  isAllWaived,
  isForItems,
  isOfManualSurplus,
  leftOf,
  receivedOf,
  requestIdOf,
  type StoredPayment,
  sumOf,
} from '../payment.js';

/** The order asks for the refund of some pieces. A chargeback may have paid for the part that the payment can no longer cover. */
export const claimRefund = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-claimed'>): StoredPayment => {
  const { covered, ...claim } = data;
  const beyondPayment = Math.max(0, inMinorUnits(payment, claim.amount) - leftOf(payment).minor);
  const stored = { ...claim, ...(payment.withdrawal && { awaitsMoney: true }) };
  const claimed = { ...payment, claims: [...(payment.claims ?? []), stored] };
  return replaceByChargeback(claimed, beyondPayment + inMinorUnits(payment, covered));
};

/** Money is set aside for the customer. A refund that the gateway cannot pay starts as stopped, and so waits for an admin. */
export const openRefund = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.refund-requested'>): StoredPayment => {
  const { refundId: id, manual, ...request } = data;
  const state: RefundState = manual ? { status: 'failed', failureReason: manualRefund } : { status: 'pending' };
  const refund: Refund = { id, ...request, ...state, createdAt: time };
  let opened = countRefusals({ ...payment, refunds: [...payment.refunds, refund] }, id, 0);
  if (refund.reason === 'order_cancelled') opened = noteCancellation({ ...opened, owesAll: true });
  if (refund.surplus) return opened;
  // A refund for pieces pays for those pieces, and not for what was owed before.
  return payWhatIsOwed(opened, isForItems(refund) ? 0 : inMinorUnits(payment, refund.amount));
};

export const resumeRefund = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-pending'>): StoredPayment => {
  const { refundId, refusals = payment.refusals[refundId] ?? 0, pendingReason, requestId } = data;
  const state: RefundState = { status: 'pending', ...(pendingReason && { pendingReason }) };
  const resumed = countRefusals(setState(payment, refundId, state), refundId, refusals);
  if (requestId === undefined) return resumed;
  const { [refundId]: _earlier, ...others } = payment.requestIds ?? {};
  return { ...resumed, requestIds: requestId === null ? others : { ...others, [refundId]: requestId } };
};

/** The gateway refuses a refund, or its money comes back from the bank. The customer is still owed it. */
export const stopRefund = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-failed'>): StoredPayment => {
  const { refundId, code } = data;
  const stopped = updateStatus(setState(payment, refundId, { status: 'failed', failureReason: code }));
  // After these failures the provider may have our request after all, so a repeat needs the same idempotency key.
  const isRequested = payment.refunds.some((refund) => refund.id === refundId && requestIdOf(payment, refund) !== undefined);
  if (isRequested && (code === failures.providerGone || code === failures.notReported)) return stopped;
  return countRefusals(stopped, refundId, (payment.refusals[refundId] ?? 0) + 1);
};

/** Money reaches the customer. A refund that needs no gateway has no earlier event. */
export const payRefund = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.refunded'>): StoredPayment => {
  const { refundId: id, amount, reason, number } = data;
  // Such money says nothing about the payment, which may even be free or unpaid.
  if (isOfManualSurplus(payment, id)) return setState(payment, id, { status: 'succeeded' });
  if (payment.refunds.some((refund) => refund.id === id))
    return updateStatus(setState(payment, id, { status: 'succeeded' }), reason);
  const refund: Refund = { id, amount, status: 'succeeded', reason, ...(number !== undefined && { number }), createdAt: time };
  return updateStatus({ ...payment, refunds: [...payment.refunds, refund] }, reason);
};

/** A refund gets another amount, and disappears at zero. */
export const resizeRefund = (
  payment: StoredPayment,
  { actor, data }: PaymentEventOf<'payment.refund-resized'>,
): StoredPayment => {
  const { refundId, amount } = data;
  const before = payment.refunds.find(({ id }) => id === refundId);
  const refunds = payment.refunds
    .map((refund) => (refund.id === refundId ? { ...refund, amount } : refund))
    .filter((refund) => Number(refund.amount) > 0);
  const resized = updateStatus({ ...payment, refunds });
  if (!before || !isStillDue(payment, before, actor)) return resized;
  return replaceByChargeback(resized, inMinorUnits(payment, before.amount) - inMinorUnits(payment, amount));
};

/**
 * Whether the customer keeps their claim to what `actor` takes off a refund. An admin who discards a refund no longer wants to pay it, unless they
 * discard it because a chargeback has paid it.
 */
const isStillDue = (payment: StoredPayment, { surplus, reason, failureReason }: Refund, actor: string): boolean => {
  if (surplus || reason === 'dispute_lost') return false;
  return actor === 'payment' || (failureReason === failures.chargedBack && lossOf(payment) !== undefined);
};

/** An admin has paid the refund in another way, so the gateway has nothing more to do with it. */
export const leaveGateway = (
  payment: StoredPayment,
  { data }: PaymentEventOf<'payment.refund-paid-elsewhere'>,
): StoredPayment => {
  const { [data.refundId]: _paid, ...refusals } = payment.refusals;
  return { ...payment, refusals };
};

/** A payment is `refunded` while refunds of all received money have succeeded. */
const updateStatus = (payment: StoredPayment, reason = payment.reason): StoredPayment => {
  if (keepsRefundedStatus(payment)) return payment;
  if (isAllPaidBack(payment)) return payment.status === 'refunded' ? payment : { ...payment, status: 'refunded', reason };
  return payment.status === 'refunded' ? { ...payment, status: 'confirmed' } : payment;
};

const isAllPaidBack = (payment: StoredPayment): boolean => {
  const paid = payment.refunds.filter(({ status, surplus }) => status === 'succeeded' && !surplus);
  return !isAllWaived(payment) && sumOf(paid, payment.currency).minor >= receivedOf(payment).minor;
};

type RefundState = Pick<Refund, 'status' | 'failureReason' | 'pendingReason'>;

const setState = (payment: StoredPayment, refundId: string, state: RefundState): StoredPayment => ({
  ...payment,
  refunds: payment.refunds.map((refund) => {
    const { failureReason: _failure, pendingReason: _pending, ...rest } = refund;
    return refund.id === refundId ? { ...rest, ...state } : refund;
  }),
});

const countRefusals = (payment: StoredPayment, refundId: string, count: number): StoredPayment => ({
  ...payment,
  refusals: { ...payment.refusals, [refundId]: count },
});
