// A customer pays again after a lost dispute, as when a debit has come back, and an admin records that money. The loss stays among
// the refunds, and the repayment adds to what was received. It counts as covered (see `late-wins.ts`), so a late win makes it owed.
// Numbers are in minor units.
import { formatMoney } from '@ordermill/kernel';
import { balanceOf, orderAccountOf } from '../balance/balance.js';
import { addDecidedAttempt, withdrawLastAttempt } from '../collecting/evolve-collecting.js';
import type { PaymentEventOf } from '../events.js';
import { inMinorUnits, leftOf, lostAmountOf, lostDisputesOf, type StoredPayment } from '../payment.js';
import { updateStatus } from '../refunds/evolve-refunds.js';
import { mayHaveNoGoods, reduceOwed } from './late-wins.js';
import { coveredOf, owedPartOf, withCovered } from './stored-disputes.js';

/**
 * The amount that an admin can record, if any: what was lost, less the refunds that the loss has covered. An order that a full refund
 * has cancelled is not excluded: after a chargeback, its customer has the money twice and owes it.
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
  return updateStatus({ ...repaid, owesAll: wasReversed && leftOf(repaid).minor === 0, staysRefunded: false });
};

const intentsInLossOf = (payment: StoredPayment): number => {
  const account = orderAccountOf(payment);
  const beyondPayment = Math.max(0, account.due - account.received);
  // A second loss can also cover an amount that the balance still shows as due. The customer repays that much less.
  return Math.max(beyondPayment, Math.min(coveredOf(payment), beyondPayment + balanceOf(account)));
};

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
  return updateStatus(reduceOwed(unpaid, owedPartOf(payment, amount)), 'dispute_lost');
};
