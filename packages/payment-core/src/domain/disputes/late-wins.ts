// What the customer is owed if a lost dispute is won later, wholly or in part. Numbers are in minor units.
//
//   loss       What the bank took in a lost dispute, and gave to the customer.
//   covered    Refunds that the customer was due, but did not get because a loss had paid them, and what they paid again.
//   regained   What the merchant gets back of a loss. The customer loses it, so it covers nothing any more.
//   owed       The regained money that belongs to the customer. While something is owed, the dispute is a case for an admin.
//   kept       The rest of the regained money, which belongs to the merchant as far as we know.
//
// For example, a customer has paid 100.00 for a mug of 30.00 and a teapot of 70.00:
//
//   what happens                    function        loss   covered    owed    kept
//   A dispute over 100.00 is lost                 100.00
//   The mug comes back              coverByLoss   100.00     30.00
//   The dispute is won on appeal    regainAll                        30.00   70.00
//   An admin refunds 30.00          reduceOwed                               70.00
//
// If the order had been cancelled, all 100.00 would be owed after the win. The win neither restores a refund that the
// loss removed nor resumes one that it stopped: an admin decides.
import { mayBeCancelledByEarlierLoss } from '../legacy/unrecorded-cancellations.js';
import { leftOf, lostAmountOf, lostDisputesOf, type StoredPayment } from '../payment.js';
import { coveredOf, findDispute, lateWinOf, lossOf, owedOf, withCovered, withLateWin, withOwed } from './stored-disputes.js';

/** The customer gets `unpaid` less than they are due. That is remembered only if a loss is the cause. */
export const coverByLoss = (payment: StoredPayment, unpaid: number): StoredPayment => {
  if (unpaid <= 0) return payment;
  if (lossOf(payment)) return withCovered(payment, coveredOf(payment) + unpaid);
  const lateWin = lateWinOf(payment);
  if (!lateWin) return payment;

  // The order counted on a loss that was regained before its event arrived, so the amount is owed at once.
  const { disputeId, kept } = lateWin;
  const newlyOwed = Math.min(unpaid, kept);
  const left = leftOf(payment).minor;
  const owed = payment.isCancelled ? left : Math.min(left, owedOf(payment, disputeId) + newlyOwed);
  return withLateWin(withOwed(payment, disputeId, owed), disputeId, kept - newlyOwed);
};

/** A part of a loss comes back, while the dispute stays lost. */
export const regainPart = (payment: StoredPayment, disputeId: string, regained: number): StoredPayment => {
  const owed = owedOf(payment, disputeId) + customersShareOf(payment, disputeId, regained);
  return withOwed(uncover(payment, disputeId, regained), disputeId, owed);
};

/** A lost dispute is won. `payment` still has the loss among its refunds. */
export const regainAll = (payment: StoredPayment, disputeId: string, regained: number): StoredPayment => {
  const newlyOwed = customersShareOf(payment, disputeId, regained);
  const owedForRegainedPart = findDispute(payment, disputeId)?.returned ? owedOf(payment, disputeId) : 0;
  const owed = newlyOwed + (mayHaveNoGoods(payment) ? leftOf(payment).minor : owedForRegainedPart);
  const won = withLateWin(uncover(payment, disputeId, regained), disputeId, regained - newlyOwed);
  return owed > 0 ? withOwed(won, disputeId, owed) : won;
};

/** A new refund pays `paid` of what the customer is owed. The customer is never owed more than is left of the payment. */
export const reduceOwed = (payment: StoredPayment, paid: number): StoredPayment => {
  let reduced = payment;
  for (const { id, owed } of payment.disputes ?? [])
    if (owed) reduced = withOwed(reduced, id, Math.min(owedOf(payment, id) - paid, leftOf(payment).minor));
  return reduced;
};

const customersShareOf = (payment: StoredPayment, disputeId: string, regained: number): number =>
  mayHaveNoGoods(payment) ? regained : Math.min(coveredBy(payment, disputeId), regained);

const uncover = (payment: StoredPayment, disputeId: string, regained: number): StoredPayment =>
  withCovered(payment, coveredOf(payment) - Math.min(coveredBy(payment, disputeId), regained));

/** The most that this dispute's loss has covered. What the customer has repaid of other losses stays with those. */
const coveredBy = (payment: StoredPayment, disputeId: string): number => {
  const otherRepaid = lostDisputesOf(payment).filter(({ id, isRepaid }) => isRepaid && id !== disputeId);
  return Math.max(0, coveredOf(payment) - lostAmountOf(payment, otherRepaid));
};

export const mayHaveNoGoods = (payment: StoredPayment): boolean =>
  payment.isCancelled === true || mayBeCancelledByEarlierLoss(payment);
