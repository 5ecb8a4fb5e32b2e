// How disputes move the money of a payment.
//
// A lost dispute counts as a refund, called the loss, which has the id of the dispute. Refunds never exceed the payment, so the loss can replace
// refunds that the customer was due. If the dispute is won later, the merchant has the money again, and owes the customer those refunds.
//
// For example, a customer has paid 100.00 for a mug of 30.00 and a teapot of 70.00:
//
//   what happens                    step                  refunds       left    replaced   owed
//   A dispute over 100.00 is lost   loseDispute           loss 100.00     0.00      0.00    0.00
//   The mug comes back              replaceByChargeback   loss 100.00     0.00     30.00    0.00
//   The dispute is won on appeal    winDispute            none          100.00      0.00   30.00
//   An admin refunds 30.00          payWhatIsOwed         30.00          70.00      0.00    0.00
//
// While something is owed, the dispute is a case for an admin. If the order had been cancelled, all 100.00 would be owed after the win.
import type { Refund } from '@ordermill/contracts';
import { decimalsOf, formatMoney } from '@ordermill/kernel';
import type { PaymentEventOf } from '../events.js';
import { mayBeCancelledByEarlierLoss, noteEarlierLoss } from '../legacy/unrecorded-cancellations.js';
import { inMinorUnits, leftOf, onlyProvider, type Payment, type StoredDispute, type StoredPayment } from '../payment.js';

/** A dispute opens, its terms change, or a lost one is appealed. */
export const openDispute = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.disputed'>): StoredPayment => {
  const { disputeId: id, amount, reason, refundable = false, dueBy = null, withdrawn, answered, returned } = data;
  const known = findDispute(payment, id);
  const createdAt = known && known.status !== 'won' ? known.createdAt : time;
  const terms = { amount, reason, refundable, dueBy, ...(withdrawn !== undefined && { withdrawn }) };
  const others = (payment.disputes ?? []).filter((dispute) => dispute !== known);
  const {
    answered: _answered,
    returnedWhileOpen: _returned,
    ...dispute
  }: StoredDispute = { ...known, id, status: 'open', ...terms, ...onlyProvider(data), createdAt };
  const progress = { ...(answered && { answered }), ...(returned !== undefined && { returnedWhileOpen: returned }) };
  const opened = { ...payment, disputes: [...others, { ...dispute, ...progress }] };
  return data.surplus && !known ? { ...opened, surplusDisputes: [...(payment.surplusDisputes ?? []), id] } : opened;
};

/** The bank keeps the money, except for what it has `returned`. The events before this one have put the loss among the refunds. */
export const loseDispute = (payment: StoredPayment, { data }: PaymentEventOf<'payment.dispute-closed'>): StoredPayment => {
  const { disputeId, returned, refundedBefore, surplus } = data;
  const known = findDispute(payment, disputeId);
  const lost = changeDispute(noteEarlierLoss(payment, known), disputeId, ({ returned: _earlier, ...dispute }) => ({
    ...dispute,
    status: 'lost',
    ...(returned !== undefined && { returned }),
    ...(refundedBefore !== undefined && { refundedBefore }),
  }));
  if (surplus) return lost;
  // Money that comes back for what had been refunded does not make the loss smaller, so nothing more is left.
  const regained = Math.min(inMinorUnits(payment, returned) - inMinorUnits(payment, known?.returned), leftOf(payment).minor);
  return regained > 0 ? regainPart(lost, disputeId, regained) : lost;
};

/** A part of a loss comes back, while the dispute stays lost. The refunds that this part replaced are now owed. */
const regainPart = (payment: StoredPayment, disputeId: string, regained: number): StoredPayment => {
  const replaced = payment.displaced ?? 0;
  const owedBefore = inMinorUnits(payment, findDispute(payment, disputeId)?.owed);
  const owed = owedBefore + (mayHaveNoGoods(payment) ? regained : Math.min(replaced, regained));
  return { ...setOwed(payment, disputeId, owed), displaced: Math.max(0, replaced - regained) };
};

/** The merchant keeps the money, or gets it back if the dispute had been lost. */
export const winDispute = (payment: StoredPayment, { data }: PaymentEventOf<'payment.dispute-closed'>): StoredPayment => {
  const { disputeId } = data;
  const loss = payment.refunds.find(({ id }) => id === disputeId);
  const refunds = payment.refunds.filter((refund) => refund !== loss);
  const won = changeDispute({ ...payment, refunds }, disputeId, ({ returned: _part, ...dispute }) => ({
    ...dispute,
    status: 'won',
  }));
  if (!loss || loss.surplus) return won;
  const known = findDispute(payment, disputeId);
  const owedForPart = known?.returned ? inMinorUnits(payment, known.owed) : 0;
  return regainLoss(won, disputeId, inMinorUnits(payment, loss.amount), leftOf(payment).minor, owedForPart);
};

/** A late win brings `regained` minor units back, on top of the `left` that the merchant still had. The refunds that they replaced are now owed. */
const regainLoss = (
  payment: StoredPayment,
  disputeId: string,
  regained: number,
  left: number,
  owedForPart: number,
): StoredPayment => {
  const replaced = payment.displaced ?? 0;
  const claimed = Math.min(replaced, regained);
  const owed = mayHaveNoGoods(payment) ? left + regained : owedForPart + claimed;
  return {
    ...(owed > 0 ? setOwed(payment, disputeId, owed) : payment),
    displaced: Math.max(0, replaced - regained),
    lateWin: { disputeId, unclaimed: mayHaveNoGoods(payment) ? 0 : regained - claimed },
    ...(payment.status === 'refunded' && { staysRefunded: true }),
  };
};

/**
 * The customer gets `minor` units less than they are due. That is remembered only if a lost dispute is the cause. The order's event may arrive after
 * the late win, and the amount is then owed at once.
 */
export const replaceByChargeback = (payment: StoredPayment, minor: number): StoredPayment => {
  const { displaced: replaced = 0, lateWin } = payment;
  if (minor <= 0) return payment;
  if (lossOf(payment)) return { ...payment, displaced: replaced + minor };
  if (!lateWin) return payment;
  const { disputeId, unclaimed } = lateWin;
  const claimed = Math.min(minor, unclaimed);
  const left = leftOf(payment).minor;
  const owedBefore = inMinorUnits(payment, findDispute(payment, disputeId)?.owed);
  const owed = isCancellationKnown(payment) ? left : Math.min(left, owedBefore + claimed);
  return { ...setOwed(payment, disputeId, owed), lateWin: { disputeId, unclaimed: unclaimed - claimed } };
};

/** A new refund pays `minor` units of what the customer is owed. The customer is never owed more than is left of the payment. */
export const payWhatIsOwed = (payment: StoredPayment, minor: number): StoredPayment => {
  let paid = payment;
  for (const { id, owed } of payment.disputes ?? [])
    if (owed) paid = setOwed(paid, id, Math.min(inMinorUnits(payment, owed) - minor, leftOf(payment).minor));
  return paid;
};

/** An admin has settled what the dispute left, without a refund. */
export const endCase = (payment: StoredPayment, { data }: PaymentEventOf<'payment.case-closed'>): StoredPayment =>
  changeDispute(payment, data.disputeId, ({ owed: _owed, ...dispute }) => ({ ...dispute, caseClosedAs: dispute.status }));

export const noteCancellation = (payment: StoredPayment): StoredPayment => ({ ...payment, isCancelled: true });

const findDispute = ({ disputes }: StoredPayment, disputeId: string): StoredDispute | undefined =>
  disputes?.find(({ id }) => id === disputeId);

/** The refund that stands for a lost dispute over the order's own money. */
export const lossOf = ({ refunds }: StoredPayment): Refund | undefined =>
  refunds.find(({ reason, surplus }) => reason === 'dispute_lost' && !surplus);

/** What the bank has taken because of a dispute and not given back, in minor units. A loss still counts during its appeal. */
export const chargedBackBy = ({ refunds, currency }: Payment, dispute: StoredDispute): number => {
  const { id, amount, status, withdrawn, returned, returnedWhileOpen, refundedBefore } = dispute;
  const wasLost = status === 'lost' || refundedBefore !== undefined || refunds.some((refund) => refund.id === id);
  const hasLeft = status !== 'won' && (wasLost || withdrawn === true || returnedWhileOpen !== undefined);
  const back = status === 'open' ? (returnedWhileOpen ?? returned) : returned;
  // A dispute over a surplus may be in another currency, whose decimals `parseMoney` would refuse.
  return hasLeft ? Math.round((Number(amount) - Number(back ?? 0)) * 10 ** decimalsOf(currency)) : 0;
};

export const isCancellationKnown = ({ isCancelled = false }: StoredPayment): boolean => isCancelled;

export const wasWonAfterLoss = ({ lateWin }: StoredPayment): boolean => lateWin !== undefined;

/** The order and its vouchers have followed the status `refunded` and do not change back, so a late win does not change the status either. */
export const keepsRefundedStatus = ({ staysRefunded = false }: StoredPayment): boolean => staysRefunded;

const mayHaveNoGoods = (payment: StoredPayment): boolean => isCancellationKnown(payment) || mayBeCancelledByEarlierLoss(payment);

/** Owing nothing ends the case. */
const setOwed = (payment: StoredPayment, disputeId: string, minor: number): StoredPayment =>
  changeDispute(payment, disputeId, ({ owed: _owed, ...dispute }) =>
    minor > 0 ? { ...dispute, owed: formatMoney({ minor, currency: payment.currency }) } : dispute,
  );

const changeDispute = (
  payment: StoredPayment,
  disputeId: string,
  change: (dispute: StoredDispute) => StoredDispute,
): StoredPayment => ({
  ...payment,
  disputes: (payment.disputes ?? []).map((dispute) => (dispute.id === disputeId ? change(dispute) : dispute)),
});
