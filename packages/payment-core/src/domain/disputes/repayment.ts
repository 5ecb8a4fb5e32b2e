// After a lost dispute, such as a direct debit that has come back, a customer may pay again, and an admin records that money as a
// repayment. The loss stays among the refunds, and the repayment adds to what was received. Numbers are in minor units.
//
//   loss        What the bank took in the lost dispute, and gave to the customer.
//   covered     The part of the loss that the customer may keep: refunds that they were due anyway, and what they have paid again.
//   repayable   The rest of the loss, which the customer still has to pay.
//
// For example, a customer has paid 100.00 for a mug of 30.00 and a teapot of 70.00:
//
//   what happens                      function            loss   covered   repayable
//   A dispute over 100.00 is lost                       100.00                100.00
//   The mug comes back                coverByLoss       100.00     30.00       70.00
//   The customer transfers 70.00      addRepayment      100.00    100.00
//   An admin withdraws the transfer   removeRepayment   100.00     30.00       70.00
//
// If the dispute is won on appeal, the shop owes the customer whatever was covered; see `late-wins.ts`.
import { formatMoney } from '@ordermill/kernel';
import { balanceOf, orderAccountOf } from '../balance/balance.js';
import { addDecidedAttempt, withdrawLastAttempt } from '../collecting/evolve-collecting.js';
import type { PaymentEventOf } from '../events.js';
import { inMinorUnits, leftOf, lostAmountOf, lostDisputesOf, type StoredPayment } from '../payment.js';
import { updateStatus } from '../refunds/evolve-refunds.js';
import { mayHaveNoGoods, reduceOwed } from './late-wins.js';
import { coveredOf, owedPartOf, withCovered } from './stored-disputes.js';

/**
 * The amount that an admin can record as a repayment, if any. A payment has at most one, and a customer whose order was cancelled has no
 * goods to pay for. An order that a full refund has cancelled is the exception: after a chargeback, its customer has the money twice and owes it.
 */
export const repayableOf = (payment: StoredPayment): string | undefined => {
  if (payment.repayment || mayHaveNoGoods(payment)) return undefined;
  const minor = lostAmountOf(payment) - coveredOf(payment);
  return minor > 0 ? formatMoney({ minor, currency: payment.currency }) : undefined;
};

export const addRepayment = (payment: StoredPayment, event: PaymentEventOf<'payment.confirmed'>): StoredPayment => {
  const { amount, reference, decision } = event.data;
  const wasReversed = payment.owesAll ?? false;
  const lost = lostDisputesOf(payment);
  const repaid: StoredPayment = {
    ...withCovered(payment, coveredOf(payment) + inMinorUnits(payment, amount)),
    reason: decision.reason,
    repayment: { reference: reference ?? '', amount, intentsInLoss: intentsInLossOf(payment), wasReversed },
    attempts: addDecidedAttempt(payment, event),
    disputes: (payment.disputes ?? []).map((dispute) => (lost.includes(dispute) ? { ...dispute, isRepaid: true } : dispute)),
  };
  // If the loss had taken all the money, the payment counted as reversed. That ends once the shop holds some of the money again.
  const staysReversed = wasReversed && leftOf(repaid).minor === 0;
  return updateStatus({ ...repaid, owesAll: staysReversed, staysRefunded: false });
};

/**
 * How much of the refunds that were decided on (the intents of `balance/intents.ts`) the loss has paid. The balance needs it, or it would
 * count that money twice. In the example, the mug and the loss make 130.00 due of a payment of 100.00, so the result is 30.00.
 */
const intentsInLossOf = (payment: StoredPayment): number => {
  const account = orderAccountOf(payment);
  const dueBeyondPayment = Math.max(0, account.due - account.received);
  // A second loss can also cover an amount that the balance still shows as due. The customer repays that much less.
  // Say the mug comes back during a first loss, that dispute is won, and a second one takes 60.00, which covers the mug's 30.00.
  // Only 90.00 are due, so `dueBeyondPayment` is 0. But just 60.00 have gone back, so the balance is 30.00, and so is the result.
  const includingStillDue = Math.min(coveredOf(payment), dueBeyondPayment + balanceOf(account));
  return Math.max(dueBeyondPayment, includingStillDue);
};

/** An admin withdraws a repayment that was recorded by mistake, so the loss counts as it did before. */
export const removeRepayment = (
  { repayment, ...payment }: StoredPayment,
  event: PaymentEventOf<'payment.confirmation-withdrawn'>,
): StoredPayment => {
  const { amount } = event.data;
  const unpaid: StoredPayment = {
    ...withCovered(payment, Math.max(0, coveredOf(payment) - inMinorUnits(payment, amount))),
    ...withdrawLastAttempt(payment, event),
    ...(repayment?.wasReversed && { owesAll: true }),
    reason: payment.attempts.find(({ status }) => status === 'succeeded')?.reason ?? null,
    disputes: (payment.disputes ?? []).map(({ isRepaid: _isRepaid, ...dispute }) => dispute),
  };
  // If the dispute has been won since, the shop owed the repayment back. It does not owe money that never came.
  const noLongerOwed = owedPartOf(payment, amount);
  return updateStatus(reduceOwed(unpaid, noLongerOwed), 'dispute_lost');
};
