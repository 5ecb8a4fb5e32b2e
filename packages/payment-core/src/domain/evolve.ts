// Builds a payment from its events. Each event is one named step: those of refunds are in `refund-steps.ts`, and those of disputes in `disputes.ts`.
import { type PaymentAttempt, sentUnpaidCase } from '@ordermill/contracts';
import { formatMoney } from '@ordermill/kernel';
import { endCase, loseDispute, openDispute, winDispute } from './disputes/disputes.js';
import type { PaymentEvent, PaymentEventOf } from './events.js';
import { leftOf, onlyProvider, type PaymentState, type StoredPayment } from './payment.js';
import {
  claimRefund,
  leaveGateway,
  openRefund,
  payRefund,
  resizeRefund,
  resumeRefund,
  stopRefund,
} from './refunds/refund-steps.js';

/** `id` is the id of the order. */
export const evolve = (payment: PaymentState, event: PaymentEvent, id: string): PaymentState => {
  const before = payment ?? newPayment(event, id);
  return before && { ...apply(before, event), updatedAt: event.time, version: before.version + 1 };
};

/** The payment after events that are not stored yet. */
export const after = (payment: StoredPayment, events: readonly PaymentEvent[]): StoredPayment =>
  events.reduce((state, event) => evolve(state, event, state.orderId) ?? state, payment);

/** The first event is `payment.requested`, or `payment.voided` if the order was cancelled before it arrived. */
const newPayment = (event: PaymentEvent, orderId: string): PaymentState => {
  if (event.type !== 'payment.requested' && event.type !== 'payment.voided') return undefined;
  const { userId, amount, currency } = event.data;
  return {
    orderId,
    userId,
    amount,
    currency,
    status: 'pending',
    reason: null,
    policy: null,
    attempts: [],
    refunds: [],
    disputes: [],
    ...(event.type === 'payment.requested'
      ? { paymentMode: event.data.paymentMode, expiresAt: event.data.expiresAt }
      : { paymentMode: 'auto', expiresAt: null }),
    reference: null,
    receipt: null,
    refusals: {},
    createdAt: event.time,
    updatedAt: event.time,
    version: 0,
  };
};

const apply = (payment: StoredPayment, event: PaymentEvent): StoredPayment => {
  switch (event.type) {
    case 'payment.requested': {
      const { discount, email } = event.data;
      return { ...payment, ...(discount !== undefined && { isDiscounted: true }), ...(email !== undefined && { email }) };
    }
    case 'payment.email-changed':
      return { ...payment, email: event.data.email ?? undefined, emailVersion: event.data.orderVersion };
    case 'payment.checkout-requested':
      return {
        ...payment,
        checkout: { ...event.data, startedAt: event.time, page: null },
        checkouts: (payment.checkouts ?? 0) + 1,
        pageProviders: { ...payment.pageProviders, [event.data.checkoutId]: onlyProvider(event.data) },
      };
    case 'payment.checkout-opened':
      return payment.checkout ? { ...payment, checkout: { ...payment.checkout, page: event.data } } : payment;
    case 'payment.checkout-closed':
      return closeCheckout(payment, event);
    case 'payment.attempted':
      return addAttempt(payment, event);
    case 'payment.attempt-failed':
      return declineAttempt(payment, event);
    case 'payment.confirmed':
      return receivePayment(payment, event);
    case 'payment.confirmation-withdrawn':
      return removeReceipt(payment, event);
    case 'payment.reconfirmed':
      return payment;
    case 'payment.surplus-received':
      return receiveSurplus(payment, event);
    case 'payment.surplus-withdrawn':
      return removeSurplus(payment, event);
    case 'payment.declined': {
      const { policy, reason } = event.data.decision;
      return { ...payment, status: 'declined', policy, reason, attempts: addDecidedAttempt(payment, event) };
    }
    case 'payment.voided':
      return { ...payment, status: 'voided', reason: event.data.reason };
    case 'payment.refund-claimed':
      return claimRefund(payment, event);
    case 'payment.refund-requested':
      return openRefund(payment, event);
    case 'payment.refund-pending':
      return resumeRefund(payment, event);
    case 'payment.refund-failed':
      return stopRefund(payment, event);
    case 'payment.refund-resized':
      return resizeRefund(payment, event);
    case 'payment.refund-paid-elsewhere':
      return leaveGateway(payment, event);
    case 'payment.refunded':
      return payRefund(payment, event);
    case 'payment.reversed':
      return { ...payment, owesAll: true };
    case 'payment.disputed':
      return openDispute(payment, event);
    case 'payment.dispute-closed':
      return event.data.outcome === 'lost' ? loseDispute(payment, event) : winDispute(payment, event);
    case 'payment.case-opened':
      return setUnpaidCase(payment, 'open');
    case 'payment.case-closed':
      return event.data.disputeId === sentUnpaidCase ? setUnpaidCase(payment, 'closed') : endCase(payment, event);
  }
};

const closeCheckout = (payment: StoredPayment, { data }: PaymentEventOf<'payment.checkout-closed'>): StoredPayment => {
  const { checkout, leftPages = [] } = payment;
  if (checkout?.checkoutId !== data.checkoutId)
    return { ...payment, leftPages: leftPages.filter(({ checkoutId }) => checkoutId !== data.checkoutId) };
  if (data.reason !== 'left' || !checkout.page) return { ...payment, checkout: null };
  return { ...payment, checkout: null, leftPages: [...leftPages, { ...checkout, page: checkout.page }] };
};

const addAttempt = (payment: StoredPayment, { time, data }: PaymentEventOf<'payment.attempted'>): StoredPayment => {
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

const declineAttempt = (payment: StoredPayment, { data }: PaymentEventOf<'payment.attempt-failed'>): StoredPayment => ({
  ...payment,
  attempts: settleAttempt(payment, data.attemptId, 'declined', data.code),
  reason: payment.status === 'pending' ? data.code : payment.reason,
});

/** The order is paid: through the gateway if the event has an attempt, and otherwise outside it or by a policy. */
const receivePayment = (payment: StoredPayment, event: PaymentEventOf<'payment.confirmed'>): StoredPayment => {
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
  const attempts = isCardAttempt ? settleAttempt(payment, attemptId, 'succeeded', reason) : addDecidedAttempt(payment, event);
  const provider = onlyProvider(event.data);
  return {
    ...confirmed,
    reference,
    ...provider,
    attempts: attempts.map((attempt) => (attempt.id === attemptId ? { ...attempt, ...provider } : attempt)),
  };
};

/** Money arrives that does not pay the order. */
const receiveSurplus = (payment: StoredPayment, { data }: PaymentEventOf<'payment.surplus-received'>): StoredPayment => {
  const { attemptId, manual, ...capture } = data;
  if (manual) return { ...payment, manualSurpluses: { ...payment.manualSurpluses, [attemptId]: 'recorded' } };
  return {
    ...payment,
    surpluses: [...(payment.surpluses ?? []), capture],
    attempts: settleAttempt(payment, attemptId, 'succeeded', 'the card was charged'),
  };
};

const removeSurplus = (payment: StoredPayment, { data }: PaymentEventOf<'payment.surplus-withdrawn'>): StoredPayment => ({
  ...payment,
  manualSurpluses: { ...payment.manualSurpluses, [data.refundId]: 'withdrawn' },
  refunds: payment.refunds.filter(({ id }) => id !== data.refundId),
});

/** Adds an attempt without a card: a policy decided, an admin received the money, or the customer used a payment page. */
const addDecidedAttempt = (
  { attempts }: StoredPayment,
  { type, time, data }: PaymentEventOf<'payment.confirmed' | 'payment.declined'>,
): readonly PaymentAttempt[] => [
  ...attempts,
  {
    id: 'attemptId' in data ? data.attemptId : null,
    number: attempts.length + 1,
    status: type === 'payment.confirmed' ? 'succeeded' : 'declined',
    reason: data.decision.reason,
    card: null,
    createdAt: time,
  },
];

const settleAttempt = (
  { attempts }: StoredPayment,
  attemptId: string,
  status: PaymentAttempt['status'],
  reason: string,
): readonly PaymentAttempt[] => attempts.map((attempt) => (attempt.id === attemptId ? { ...attempt, status, reason } : attempt));

/** The payment is as it was before the receipt, except that it does not expire. */
const removeReceipt = (
  { receiptAmount: _amount, ...payment }: StoredPayment,
  { time, data }: PaymentEventOf<'payment.confirmation-withdrawn'>,
): StoredPayment => {
  // No attempt can follow the one that paid the order.
  const attempts = payment.attempts.map((attempt) =>
    attempt.number === payment.attempts.length ? { ...attempt, status: 'declined' as const, withdrawnAt: time } : attempt,
  );
  const withdrawal = { amount: data.amount, createdAt: time };
  const withdrawnReceipts = [...(payment.withdrawnReceipts ?? []), data.reference];
  const unpaid = { ...payment, attempts, withdrawal, withdrawnReceipts, receipt: null, waived: null, expiresAt: null };
  if (data.onCredit) return { ...unpaid, policy: 'credit-limit', reason: attempts[0]?.reason ?? null };
  return { ...unpaid, status: 'pending', policy: null, reason: null };
};

const setUnpaidCase = (payment: StoredPayment, state: 'open' | 'closed'): StoredPayment =>
  payment.withdrawal ? { ...payment, withdrawal: { ...payment.withdrawal, case: state } } : payment;
