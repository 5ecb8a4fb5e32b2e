// The one line of the balance (see `dueLinesOf` in `balance.ts`) that only rare histories need: the shop has lost a dispute, and the customer
// has then paid again. The dispute may be won afterwards, or be followed by a second one. Numbers are in minor units.
import { owedPartOf } from '../disputes/stored-disputes.js';
import { firstPaymentOf, inMinorUnits, lostAmountOf, netRepaymentOf, type StoredPayment, sumOf } from '../payment.js';

/**
 * How a repayment changes what is due because of lost disputes. `dueWithoutDisputes` is the sum of the lines for intents and removed items.
 *
 * If a dispute over 100 is lost and the customer pays 100 again, the loss already explains the 100 that are due, so the result is 0. If that
 * dispute is then won, there is no loss any more, but the second payment must still go back, so the result is 100.
 */
export const correctionForRepayment = (payment: StoredPayment, dueWithoutDisputes: number): number => {
  const { repayment } = payment;
  if (!repayment) return 0;
  const lost = lostAmountOf(payment);

  // The customer has paid this much twice, so it is always due. The chargeback has returned it, but after a late win the shop must refund it.
  const netRepayment = netRepaymentOf(payment);

  // Two parts of the losses must not count. They overlap, so only the larger one is taken off.
  // - Refunds that a loss has replaced, because the line `intents` has them. If a mug of 30 comes back after a loss of 100, only 70 count.
  // - What banks took beyond the payment, because `receivedOf` leaves it out. If 30 of 100 were refunded and the bank takes 100, that is 30.
  const takenBeyondPayment = inMinorUnits(payment, repayment.amount) - netRepayment;
  const countedLosses = lost - Math.max(repayment.intentsInLoss, takenBeyondPayment);
  // The part of the repayment that no loss stands against any more, because its dispute was won.
  const owedAfterWin = owedPartOf(payment, repayment.amount);

  // Losses and the gateway's refunds share one charge. If they do not fit into it, a loss has paid the rest of those refunds. So if 30 of a
  // charge of 100 are due through the gateway, the losses count for at most 70. Refunds of the repayment are paid by hand, not from the charge.
  const refundsByHand = payment.refunds.filter(({ ofRepayment }) => ofRepayment);
  const dueAtGateway = dueWithoutDisputes - sumOf(refundsByHand, payment.currency).minor;
  const restOfCharge = firstPaymentOf(payment).minor - dueAtGateway;

  const dueForDisputes = Math.max(netRepayment, Math.min(countedLosses + owedAfterWin, restOfCharge));
  // The line `lostDisputes` has counted `lost` already, so this line is only the difference.
  return dueForDisputes - lost;
};
