// How the events of a dispute change a payment. `reconcile` decides which of these events happen.
import type { PaymentEventOf } from '../events.js';
import { noteEarlierLoss } from './unrecorded-cancellations.js';
import { inMinorUnits, leftOf, netRepaymentOf, onlyProvider, type StoredDispute, type StoredPayment } from '../payment.js';
import { findRefund, removeRefund } from '../refunds/stored-refunds.js';
import { regainAll, regainPart } from './late-wins.js';
import { changeDispute, findDispute, mayHavePaidTwice } from './stored-disputes.js';

/** A dispute opens, its terms change, or a lost one is appealed. */
export const openDispute = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.disputed'>): StoredPayment => {
  const { disputeId: id, amount, reason, refundable = false, dueBy = null, withdrawn, answered, returned, gatewayId } = data;
  const known = findDispute(payment, id);
  const dispute: StoredDispute = {
    ...(known && withoutProgress(known)),
    id,
    status: 'open',
    amount,
    reason,
    refundable,
    dueBy,
    ...(withdrawn !== undefined && { withdrawn }),
    ...(gatewayId !== undefined && { gatewayId }),
    ...onlyProvider(data),
    // A dispute that opens again after a win counts as new.
    createdAt: known && known.status !== 'won' ? known.createdAt : time,
    ...(answered && { answered }),
    ...(returned !== undefined && { returnedWhileOpen: returned }),
  };
  const others = (payment.disputes ?? []).filter((each) => each !== known);
  const opened = { ...payment, disputes: [...others, dispute] };
  return data.surplus && !known ? { ...opened, surplusDisputes: [...(payment.surplusDisputes ?? []), id] } : opened;
};

/** These two properties hold only as long as each event repeats them. */
const withoutProgress = ({ answered: _answered, returnedWhileOpen: _returned, ...rest }: StoredDispute): StoredDispute => rest;

/** The bank keeps the money, except for what it has `returned`. The events before this one have booked the loss. */
export const loseDispute = (payment: StoredPayment, { data }: PaymentEventOf<'payment.dispute-closed'>): StoredPayment => {
  const { disputeId, amount, returned, refundedBefore, surplus, opensCase } = data;
  const known = findDispute(payment, disputeId);
  const lost = changeDispute(noteEarlierLoss(payment, known), disputeId, ({ returned: _earlier, isRepaid, ...dispute }) => ({
    ...dispute,
    status: 'lost',
    amount,
    ...(returned !== undefined && { returned }),
    ...(refundedBefore !== undefined && { refundedBefore }),
    ...(isRepaid && Number(amount) <= Number(dispute.amount) && { isRepaid }),
    ...(opensCase && { isNewLoss: true }),
  }));
  if (surplus) return lost;
  const newlyReturned = inMinorUnits(payment, returned) - inMinorUnits(payment, known?.returned);
  // The bank also returns money that it took although we had refunded it. That money was never part of the loss.
  const regained = Math.min(newlyReturned, leftOf(lost).minor);
  return regained > 0 ? regainPart(lost, disputeId, regained) : lost;
};

/** The merchant keeps the money, or regains it if the dispute had been lost. */
export const winDispute = (payment: StoredPayment, { data }: PaymentEventOf<'payment.dispute-closed'>): StoredPayment => {
  const { disputeId } = data;
  const loss = findRefund(payment, disputeId);
  // The bank also returns what it took beyond the loss, for which the customer may have paid again.
  const repaidExcess = Math.max(0, netRepaymentOf(markWon(payment, disputeId)) - netRepaymentOf(payment));
  const regained = (loss && !loss.isOfSurplus ? inMinorUnits(payment, loss.amount) : 0) + repaidExcess;
  if (regained === 0) return markWon(payment, disputeId);

  const won = markWon(regainAll(payment, disputeId, regained), disputeId);
  // The order and its vouchers have followed this status and do not change back, so the payment does not either.
  return payment.status === 'refunded' ? { ...won, staysRefunded: true } : won;
};

const markWon = (payment: StoredPayment, disputeId: string): StoredPayment => {
  const withoutLoss = removeRefund(payment, disputeId); // The loss has the id of its dispute.
  return changeDispute(withoutLoss, disputeId, ({ returned: _part, isNewLoss: _loss, isRepaid: _isRepaid, ...dispute }) => ({
    ...dispute,
    status: 'won',
  }));
};

/** An admin has dealt with what the dispute left, without a refund. */
export const endCase = (payment: StoredPayment, { data }: PaymentEventOf<'payment.case-closed'>): StoredPayment =>
  changeDispute(payment, data.disputeId, ({ owed: _owed, isNewLoss, ...dispute }) => {
    // An admin who has only learnt of the loss must still be told if a refund is paid on top of it later.
    const wasOnlyLoss = isNewLoss && !mayHavePaidTwice(payment, dispute);
    return wasOnlyLoss ? dispute : { ...dispute, caseClosedAs: dispute.status };
  });
