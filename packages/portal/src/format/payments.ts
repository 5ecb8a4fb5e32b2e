// Words for payments. None of them says that money has moved before it has.
import type {
  Dispute,
  HistoryEntry,
  OrderResponse,
  PaymentAttempt,
  PaymentResponse,
  PaymentStatus,
  Refund,
} from '@ordermill/contracts';
import { dateAndTime } from './dates.js';
import { findRepayment, isOnCredit, isZero, refundableOf, showMoney } from './money.js';
import { type Badge, isUnderWay, sentence } from './words.js';

/** The `failureReason` of a refund that an admin must pay, because the payment gateway never had the money. */
export const manualRefund = 'manual_refund';

export const isManual = ({ failureReason }: Pick<Refund, 'failureReason'>): boolean => failureReason === manualRefund;

/** Whether an admin recorded the payment, such as a bank transfer. */
export const isPaidElsewhere = (payment: Pick<PaymentResponse, 'policy'> | undefined): boolean => payment?.policy === 'elsewhere';

/** Whether the order can be paid now. After a withdrawn payment, it may be confirmed, sent or delivered already. */
export const awaitsMoney = (
  order: Pick<OrderResponse, 'status'>,
  payment: Pick<PaymentResponse, 'status' | 'processingSince'> | null | undefined,
): boolean => payment?.status === 'pending' && !payment.processingSince && order.status !== 'cancelled';

/** A payment provider takes the whole amount, which is too much if the order has lost items since its payment was withdrawn. */
export const wouldOvercharge = ({ payment, items }: Pick<OrderResponse, 'payment' | 'items'>): boolean =>
  payment?.withdrawn === true && items.some(({ cancelled = 0, returned = 0 }) => cancelled + returned > 0);

/** Whether an open dispute keeps refunds from being sent. An inquiry does not. */
export const hasChargeback = (payment: Pick<PaymentResponse, 'disputes'> | undefined): boolean =>
  payment?.disputes?.some(({ status, refundable }) => status === 'open' && !refundable) ?? false;

export const paymentStatuses: Readonly<Record<PaymentStatus, Badge>> = {
  pending: { text: 'Unpaid', tone: 'waiting' },
  confirmed: { text: 'Paid', tone: 'good' },
  declined: { text: 'Declined', tone: 'bad' },
  refunded: { text: 'Refunded', tone: 'neutral' },
  voided: { text: 'Not charged', tone: 'neutral' },
};

const processing: Badge = { text: 'Processing', tone: 'active' };
const failed: Badge = { text: 'Failed', tone: 'bad' };
export const paidAgain: Badge = { text: 'Paid again', tone: 'good' };
export const onCredit: Badge = { text: 'On credit', tone: 'waiting' };
export const refundOpen: Badge = { text: 'Refund open', tone: 'waiting' };
export const disputed: Badge = { text: 'Disputed', tone: 'bad' };
export const chargedBack: Badge = { text: 'Charged back', tone: 'bad' };
export const partlyChargedBack: Badge = { text: 'Partly charged back', tone: 'bad' };
export const partlyRefunded: Badge = { text: 'Partly refunded', tone: 'neutral' };

/** The values of `open` in the list of payments. */
export const openPaymentFilters = { refund: refundOpen, dispute: disputed } as const;

export const paymentBadge = (payment: PaymentResponse): Badge => {
  const { status, disputes = [] } = payment;
  const refunds = payment.refunds.filter(({ surplus }) => !surplus);
  if (isUnderWay(payment)) return processing;
  if (payment.failure && !payment.withdrawal && payment.refunds.length === 0) return failed;
  if (isOnCredit(payment)) return status === 'confirmed' ? onCredit : paymentStatuses.voided;
  if (disputes.some((dispute) => dispute.status === 'open')) return disputed;
  if (status !== 'pending' && payment.refunds.some((refund) => refund.status !== 'succeeded')) return refundOpen;
  if (findRepayment(payment.attempts)) return isZero(refundableOf(payment)) ? paymentStatuses.refunded : paidAgain;
  if (refunds.some(({ reason }) => reason === 'dispute_lost')) return status === 'refunded' ? chargedBack : partlyChargedBack;
  // The status stays `refunded` when a lost dispute is won later, although the money is back.
  if (status === 'refunded' && !isZero(refundableOf(payment)))
    return refunds.length > 0 ? partlyRefunded : paymentStatuses.confirmed;
  return status === 'confirmed' && refunds.length > 0 ? partlyRefunded : paymentStatuses[status];
};

/** An order on credit keeps this attempt when its invoice is paid, and its policy changes. */
export const isCreditApproval = (attempt: PaymentAttempt, policy: string | null | undefined): boolean =>
  attempt.status === 'succeeded' && (policy === 'credit-limit' || (policy === 'elsewhere' && attempt.receipt === null));

export const attemptTitle = (attempt: PaymentAttempt, policy: string | null | undefined): string => {
  const { id, card, status, receipt } = attempt;
  if (policy === 'waived' && status === 'succeeded') return 'Waived: the rest is too small to charge';
  if (card) return `${sentence(card.brand)} •••• ${card.lastFour}`;
  if (receipt) return `Received directly: ${receipt}`;
  return id === null && !attempt.failure ? 'Payment without a card' : 'On the payment page';
};

const attemptStatuses: Readonly<Record<PaymentAttempt['status'], Badge>> = {
  processing,
  succeeded: { text: 'Paid', tone: 'good' },
  declined: { text: 'Declined', tone: 'bad' },
};

/** `isContested`: a dispute has taken the money, or may take it, so the charge does not read as paid. */
export const attemptBadge = (attempt: PaymentAttempt, policy: string | null | undefined, isContested = false): Badge => {
  if (attempt.withdrawnAt) return { text: 'Withdrawn', tone: 'neutral' };
  if (attempt.failure) return failed;
  if (attempt.repaid) return paidAgain;
  if (attempt.id === null && isCreditApproval(attempt, policy)) return { ...onCredit, tone: 'neutral' };
  return isContested && attempt.status === 'succeeded' ? { text: 'Charged', tone: 'neutral' } : attemptStatuses[attempt.status];
};

/** Why an attempt brought no money. Null if there is nothing to explain. */
export const attemptReason = ({ status, reason, failure, withdrawnAt }: PaymentAttempt): string | null => {
  if (failure) return failure.providerReason;
  return status === 'declined' && !withdrawnAt ? reason : null;
};

/** A provider's reason may be a code or a whole sentence. */
export const failureText = ({ createdAt, providerReason }: NonNullable<PaymentResponse['failure']>): string => {
  const when = `The payment failed on ${dateAndTime(createdAt)}`;
  return providerReason ? `${when}: ${sentence(providerReason).replace(/[.!?]$/, '')}.` : `${when}.`;
};

/** Why a refund was made. The code `requested` would read like the status of a refund that has not been paid. */
export const reasonText = (code: string): string => (code === 'requested' ? 'By the shop' : sentence(code));

const disputeStatuses: Readonly<Record<Dispute['status'], Badge>> = {
  open: { text: 'Open', tone: 'waiting' },
  won: { text: 'Payment upheld', tone: 'neutral' },
  lost: chargedBack,
};

export const disputeBadge = ({ status, answered, returned }: Dispute): Badge => {
  if (status === 'open' && answered) return { text: 'Answered', tone: 'active' };
  return status === 'lost' && returned ? partlyChargedBack : disputeStatuses[status];
};

export const refundBadge = (refund: Refund): Badge => {
  if (refund.status === 'succeeded') return { text: 'Refunded', tone: 'neutral' };
  if (refund.status === 'pending') return { text: refund.waitsForDispute ? 'Waiting' : 'In progress', tone: 'waiting' };
  return isManual(refund) ? { text: 'Open', tone: 'waiting' } : { text: 'Stopped', tone: 'bad' };
};

/** The label of a main provider that takes only cards. It tells a customer how to pay, but does not tell staff who has the money. */
const byCard = 'Card';

export const payButtonText = (label: string): string => (label === byCard ? 'Pay by card' : `Pay with ${label}`);

/** For staff. Undefined if the shop's only provider took the money, or none did. A provider that is no longer offered has only its name. */
export const providerLabel = (
  provider: string | null | undefined,
  offered: readonly { readonly name: string; readonly label: string }[] = [],
): string | undefined => {
  if (!provider || offered.length === 0) return undefined;
  const known = offered.find(({ name }) => name === provider);
  if (known && offered.length === 1) return undefined;
  return known && known.label !== byCard ? known.label : sentence(provider);
};

export const refundMoney = (refund: Refund, order: Pick<OrderResponse, 'currency'>): string =>
  showMoney(refund.amount, (refund.surplus ?? order).currency);

/** For a payment that is pending or has no attempts. Null: the payment service does not know the order. Its `history` has the deadline. */
export const waitingText = (
  { paymentMode, status, amount }: Pick<OrderResponse, 'paymentMode' | 'status' | 'amount'>,
  payment: PaymentResponse | null,
  history: readonly Pick<HistoryEntry, 'type' | 'data'>[] = [],
): string => {
  if (isZero(amount)) return 'There is nothing to pay.';
  if (status === 'cancelled') return 'Nothing was charged. If a payment still arrives, it is refunded.';
  if (payment?.instructionsUrl)
    return 'Waiting for the payment. After its instructions have been followed, it can take several days to arrive.';
  if (payment?.processingSince)
    return `The payment of ${dateAndTime(payment.processingSince)} is being processed, which can take several days. There is no need to pay again.`;
  if (!payment && paymentMode !== 'manual') return 'Waiting for the payment service.';
  if (payment?.withdrawal) return 'Waiting for the payment. An earlier payment was recorded by mistake, and has been withdrawn.';
  const requested = history.find(({ type }) => type === 'payment.requested');
  const expiresAt = payment?.failure ? payment.failure.expiresAt : requested?.data['expiresAt'];
  if (typeof expiresAt !== 'string') return 'Waiting for the payment.';
  return `Waiting for the payment. The order expires if it is not paid by ${dateAndTime(expiresAt)}.`;
};

export const repaymentRefundAdvice =
  'The payment gateway refunds what it still holds. Transfer money yourself only if a refund then asks you to.';
