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
import { mayBeCancelledByEarlierLoss } from './unrecorded-cancellations.js';
import { leftOf, lostAmountOf, lostDisputesOf, type StoredPayment } from '../payment.js';
import {
  coveredOf,
  findDispute,
  lateWinOf,
  lossOf,
  owedOf,
  totalOwedOf,
  withCovered,
  withLateWin,
  withOwed,
} from './stored-disputes.js';

/** The customer gets `unpaid` less than they are due. That is remembered only if a loss is the cause. */
export const coverByLoss = (payment: StoredPayment, unpaid: number): StoredPayment => {
  if (unpaid <= 0) return payment;
  if (!lossOf(payment)) return oweAtOnce(payment, unpaid);

  // If one of two losses has been regained, the other may be too small to cover the amount.
  const beyondLoss = Math.max(0, coveredOf(payment) + unpaid - lostAmountOf(payment));
  const ofRegained = Math.min(unpaid, beyondLoss, lateWinOf(payment)?.kept ?? 0);
  return oweAtOnce(withCovered(payment, coveredOf(payment) + unpaid - ofRegained), ofRegained);
};

/** The order expected a loss to cover `unpaid`, but the dispute was won before the order's event arrived, so the amount is owed at once. */
const oweAtOnce = (payment: StoredPayment, unpaid: number): StoredPayment => {
  const lateWin = lateWinOf(payment);
  if (!lateWin || unpaid === 0) return payment;
  const { disputeId, kept } = lateWin;
  const newlyOwed = Math.min(unpaid, kept);
  const left = leftForCase(payment, disputeId);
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
  // An admin who has closed a case may have paid its amount in another way.
  const owedWithoutGoods = Math.max(
    owedOf(payment, disputeId),
    leftForCase(payment, disputeId) - (payment.owedInClosedCases ?? 0),
  );
  const owed = newlyOwed + (mayHaveNoGoods(payment) ? owedWithoutGoods : owedForRegainedPart);
  const earlierWin = lateWinOf(payment);
  const keptOfOtherWins = earlierWin && earlierWin.disputeId !== disputeId ? earlierWin.kept : 0;
  const won = withLateWin(uncover(payment, disputeId, regained), disputeId, keptOfOtherWins + regained - newlyOwed);
  return owed > 0 ? withOwed(won, disputeId, owed) : won;
};

/** A new refund pays `paid` of what the customer is owed, one case after the other. Together, they never owe more than is left of the payment. */
export const reduceOwed = (payment: StoredPayment, paid: number): StoredPayment => {
  const totalOwed = totalOwedOf(payment);
  if (totalOwed === 0) return payment;

  let reduction = Math.max(paid, totalOwed - leftOf(payment).minor);
  let reduced = payment;
  for (const { id } of payment.disputes ?? []) {
    const owed = owedOf(payment, id);
    reduced = withOwed(reduced, id, owed - reduction);
    reduction = Math.max(0, reduction - owed);
  }
  return reduced;
};

/** What is left of the payment, less what the cases of its other disputes owe. */
const leftForCase = (payment: StoredPayment, disputeId: string): number => {
  const owedInOtherCases = totalOwedOf(payment) - owedOf(payment, disputeId);
  return Math.max(0, leftOf(payment).minor - owedInOtherCases);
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
