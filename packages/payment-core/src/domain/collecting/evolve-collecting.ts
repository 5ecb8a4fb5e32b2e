// How the events of payment pages, attempts and received money change a payment.
import type { PaymentAttempt } from '@ordermill/contracts';
import { formatMoney } from '@ordermill/kernel';
import type { PaymentEventOf } from '../events.js';
import { leftOf, onlyProvider, type StoredPayment } from '../payment.js';
import { removeRefund } from '../refunds/stored-refunds.js';

export const addCheckout = (payment: StoredPayment, event: PaymentEventOf<'payment.checkout-requested'>): StoredPayment => ({
  ...payment,
  checkout: { ...event.data, startedAt: event.time, page: null },
  checkouts: (payment.checkouts ?? 0) + 1,
  pageProviders: { ...payment.pageProviders, [event.data.checkoutId]: onlyProvider(event.data) },
});

export const setPage = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.checkout-opened'>): StoredPayment => {
  if (!payment.checkout) return payment;
  const { instructionsUrl, failure: _failure, ...page } = data;
  const opened = { ...withoutWait(payment), checkout: { ...payment.checkout, page } };
  if (!page.processingUntil) return opened;
  return { ...opened, processingSince: payment.processingSince ?? time, ...(instructionsUrl && { instructionsUrl }) };
};

export const closeCheckout = (
  payment: StoredPayment,
  { time, data }: PaymentEventOf<'payment.checkout-closed'>,
): StoredPayment => {
  const { checkout, leftPages = [] } = payment;
  const isCurrent = checkout?.checkoutId === data.checkoutId;
  const closed = isCurrent ? checkout : leftPages.find(({ checkoutId }) => checkoutId === data.checkoutId);
  const others = leftPages.filter((each) => each !== closed);
  const ended = isCurrent ? { ...withoutWait(payment), checkout: null } : { ...payment, leftPages: others };
  const mayStillBePaid = data.reason === 'left' || data.reason === 'undecided';
  if (!closed?.page || !mayStillBePaid) return ended;
  const left = { ...closed, page: closed.page, ...(data.reason === 'undecided' && { undecidedSince: time }) };
  return { ...ended, leftPages: [...others, left] };
};

const withoutWait = ({ processingSince: _since, instructionsUrl: _url, ...payment }: StoredPayment): StoredPayment => payment;

export const addAttempt = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.attempted'>): StoredPayment => {
  const attempt: PaymentAttempt = {
    id: data.attemptId,
    number: payment.attempts.length + 1,
    status: 'processing',
    reason: null,
    card: data.card,
    createdAt: time,
  };
  return { ...payment, attempts: [...payment.attempts, attempt], attemptLabel: data.label, attemptProvider: data.provider };
};

export const declineAttempt = (payment: StoredPayment, { data }: PaymentEventOf<'payment.attempt-failed'>): StoredPayment => ({
  ...payment,
  attempts: withOutcome(payment, data.attemptId, 'declined', data.code),
  reason: payment.status === 'pending' ? data.code : payment.reason,
});

/** The order is paid: through the gateway or by a waiver if the event has an attempt, and otherwise by a receipt or a policy. */
export const receivePayment = (payment: StoredPayment, event: PaymentEventOf<'payment.confirmed'>): StoredPayment => {
  const { decision, attemptId, reference, waived } = event.data;
  const { policy, reason } = decision;
  const confirmed: StoredPayment = {
    ...payment,
    status: 'confirmed',
    policy,
    reason,
    ...(waived !== undefined && { waived }),
    ...(payment.withdrawal && { withdrawal: null }),
  };
  if (attemptId === null)
    return {
      ...confirmed,
      receipt: reference,
      ...(reference !== null && { receiptAmount: formatMoney(leftOf(confirmed)) }),
      attempts: addDecidedAttempt(payment, event),
    };
  const isCardAttempt = payment.attempts.some(({ id }) => id === attemptId);
  const attempts = isCardAttempt ? withOutcome(payment, attemptId, 'succeeded', reason) : addDecidedAttempt(payment, event);
  const provider = onlyProvider(event.data);
  return {
    ...confirmed,
    reference,
    ...provider,
    attempts: attempts.map((attempt) => (attempt.id === attemptId ? { ...attempt, ...provider } : attempt)),
  };
};

export const declinePayment = (payment: StoredPayment, event: PaymentEventOf<'payment.declined'>): StoredPayment => {
  const { policy, reason } = event.data.decision;
  return { ...payment, status: 'declined', policy, reason, attempts: addDecidedAttempt(payment, event) };
};

/** Money arrives that does not pay the order. */
export const receiveSurplus = (payment: StoredPayment, { data }: PaymentEventOf<'payment.surplus-received'>): StoredPayment => {
  const { attemptId, manual, ...capture } = data;
  if (manual) return { ...payment, manualSurpluses: { ...payment.manualSurpluses, [attemptId]: 'recorded' } };
  return {
    ...payment,
    surpluses: [...(payment.surpluses ?? []), capture],
    attempts: withOutcome(payment, attemptId, 'succeeded', 'the card was charged'),
  };
};

export const removeSurplus = (payment: StoredPayment, { data }: PaymentEventOf<'payment.surplus-withdrawn'>): StoredPayment => ({
  ...removeRefund(payment, data.refundId),
  manualSurpluses: { ...payment.manualSurpluses, [data.refundId]: 'withdrawn' },
});

/** Adds an attempt without a card: a policy decided, an admin received the money, or the customer used a payment page. */
export const addDecidedAttempt = (
  { attempts }: StoredPayment,
  { type, time, data }: PaymentEventOf<'payment.confirmed' | 'payment.declined'>,
): readonly PaymentAttempt[] => [
  ...attempts,
  {
    id: type === 'payment.confirmed' ? (data.attemptId ?? null) : null,
    number: attempts.length + 1,
    status: type === 'payment.confirmed' ? 'succeeded' : 'declined',
    reason: data.decision.reason,
    card: null,
    createdAt: time,
    ...(type === 'payment.confirmed' && data.repayment && { repaid: data.amount }),
  },
];

const withOutcome = (
  { attempts }: StoredPayment,
  attemptId: string,
  status: PaymentAttempt['status'],
  reason: string,
): readonly PaymentAttempt[] => attempts.map((attempt) => (attempt.id === attemptId ? { ...attempt, status, reason } : attempt));

/** The payment is as it was before the receipt, except that it does not expire. */
export const removeReceipt = (
  { receiptAmount: _amount, ...payment }: StoredPayment,
  event: PaymentEventOf<'payment.confirmation-withdrawn'>,
): StoredPayment => {
  const withdrawal = { amount: event.data.amount, createdAt: event.time };
  const unpaid = { ...payment, ...withdrawLastAttempt(payment, event), withdrawal, receipt: null, waived: null, expiresAt: null };
  if (event.data.onCredit) return { ...unpaid, policy: 'credit-limit', reason: payment.attempts[0]?.reason ?? null };
  return { ...unpaid, status: 'pending', policy: null, reason: null };
};

/** The money that an admin has recorded is always the last attempt, because no attempt can follow it. */
export const withdrawLastAttempt = (
  { attempts, withdrawnReceipts = [] }: StoredPayment,
  { time, data }: PaymentEventOf<'payment.confirmation-withdrawn'>,
): Pick<StoredPayment, 'attempts' | 'withdrawnReceipts'> => ({
  attempts: attempts.map((attempt) =>
    attempt.number === attempts.length ? { ...attempt, status: 'declined', withdrawnAt: time } : attempt,
  ),
  withdrawnReceipts: [...withdrawnReceipts, data.reference],
});

export const setUnpaidCase = (payment: StoredPayment, state: 'open' | 'closed'): StoredPayment =>
  payment.withdrawal ? { ...payment, withdrawal: { ...payment.withdrawal, case: state } } : payment;
