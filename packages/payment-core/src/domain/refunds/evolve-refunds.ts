// What the events of a refund mean for the rest of the payment: for its status, and for what a dispute leaves owed.
import { balanceOf, orderAccountOf } from '../balance/balance.js';
import { coverByLoss, reduceOwed } from '../disputes/late-wins.js';
import { coveredOf, hasFurtherLoss, lossOf, totalOwedOf, withCovered } from '../disputes/stored-disputes.js';
import type { PaymentEventOf } from '../events.js';
import { isDiscard } from './refund-events.js';
import { inMinorUnits, isAllWaived, leftOf, receivedOf, type StoredPayment, sumOf } from '../payment.js';
import { failures, hasRequest, isPaid, type Refund } from './refund.js';
import {
  findRefund,
  kindOf,
  refundsOfOrder,
  storeAmount,
  storeNew,
  storePaid,
  storeRefusal,
  storeStopped,
} from './stored-refunds.js';

/** The order asks for the refund of some items. A lost dispute may have covered the part for which no money is left. */
export const claimRefund = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-claimed'>): StoredPayment => {
  const { covered, ...claim } = data;
  const beyondPayment = Math.max(0, inMinorUnits(payment, claim.amount) - leftOf(payment).minor);
  const stored = { ...claim, ...(payment.withdrawal && { awaitsMoney: true }) };
  const claimed = { ...payment, claims: [...(payment.claims ?? []), stored] };
  return coverByLoss(claimed, beyondPayment + inMinorUnits(payment, covered));
};

/** Money is set aside for the customer. */
export const openRefund = (payment: StoredPayment, event: PaymentEventOf<'payment.refund-requested'>): StoredPayment => {
  const kind = kindOf(event.data);
  let opened = storeNew(payment, event);
  if (kind === 'order-cancelled') opened = { ...opened, owesAll: true, isCancelled: true };
  // A refund for items pays for those items, and a surplus is not the order's money. Any other refund first pays what a late win has made owed.
  if (event.data.surplus) return opened;
  const paid = kind === 'items' ? 0 : inMinorUnits(payment, event.data.amount);
  const reduced = reduceOwed(opened, paid);
  const paidOfOwed = totalOwedOf(opened) - totalOwedOf(reduced);
  // If a further loss pays what was owed, winning that dispute makes it owed again.
  if (kind === 'dispute-loss') return coverByLoss(reduced, paidOfOwed);
  if (hasFurtherLoss(payment)) return uncoverRefunded(payment, reduced, paid - paidOfOwed);
  return reduced;
};

/** The balance may still show as due an amount that a further loss covers. Once an admin has refunded that amount, the loss no longer covers it. */
const uncoverRefunded = (before: StoredPayment, after: StoredPayment, refunded: number): StoredPayment => {
  const covered = coveredOf(before);
  const refundedOfCovered = Math.min(refunded, covered, balanceOf(orderAccountOf(before)));
  return refundedOfCovered > 0 ? withCovered(after, covered - refundedOfCovered) : after;
};

/** The money stays set aside for the customer. */
export const stopRefund = (payment: StoredPayment, { data }: PaymentEventOf<'payment.refund-failed'>): StoredPayment => {
  const { refundId, code } = data;
  const refund = findRefund(payment, refundId);
  const stopped = updateStatus(storeStopped(payment, refundId, code));
  // After these failures the provider may have our request after all, so a repeat needs the same idempotency key.
  const keepsKey = refund && hasRequest(refund) && (code === failures.providerGone || code === failures.notReported);
  return keepsKey ? stopped : storeRefusal(stopped, refundId);
};

export const payRefund = (payment: StoredPayment, event: PaymentEventOf<'payment.refunded'>): StoredPayment =>
  updateStatus(storePaid(payment, event), event.data.reason);

export const resizeRefund = (payment: StoredPayment, event: PaymentEventOf<'payment.refund-resized'>): StoredPayment => {
  const { refundId, amount } = event.data;
  const before = findRefund(payment, refundId);
  const resized = updateStatus(storeAmount(payment, refundId, amount));
  if (!before || !staysDue(payment, before, isDiscard(event))) return resized;
  return coverByLoss(resized, inMinorUnits(payment, before.amount) - inMinorUnits(payment, amount));
};

/** Whether the customer is still due what is taken off a refund. */
const staysDue = (payment: StoredPayment, refund: Refund, isDiscarded: boolean): boolean => {
  if (refund.isOfSurplus || refund.kind === 'dispute-loss') return false;
  // The service itself reduces a refund only because of what the gateway reports.
  if (!isDiscarded) return true;
  // An admin who discards a refund no longer wants to pay it, unless they discard it because a lost dispute has paid it.
  return refund.state === 'stopped-by-loss' && lossOf(payment) !== undefined;
};

/** A payment is `refunded` while all received money has been paid back, and stays so after a late win. */
export const updateStatus = (payment: StoredPayment, reason = payment.reason): StoredPayment => {
  if (payment.staysRefunded) return payment;
  if (isAllPaidBack(payment)) return payment.status === 'refunded' ? payment : { ...payment, status: 'refunded', reason };
  return payment.status === 'refunded' ? { ...payment, status: 'confirmed' } : payment;
};

const isAllPaidBack = (payment: StoredPayment): boolean => {
  const paid = refundsOfOrder(payment).filter(isPaid);
  // A free payment has nothing to pay back, and the refund of a surplus says nothing about it.
  return paid.length > 0 && !isAllWaived(payment) && sumOf(paid, payment.currency).minor >= receivedOf(payment).minor;
};
