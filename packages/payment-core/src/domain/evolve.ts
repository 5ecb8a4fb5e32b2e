// Builds a payment from its events. A step of more than a few lines lies in the folder of its topic.
import { sentUnpaidCase } from '@ordermill/contracts/internal';
import { evolveIntents } from './balance/intents.js';
import { evolveAcceptance } from './balance/unbalanced-case.js';
import {
  addAttempt,
  addCheckout,
  closeCheckout,
  declineAttempt,
  declinePayment,
  receivePayment,
  receiveSurplus,
  removeReceipt,
  removeSurplus,
  setPage,
  setUnpaidCase,
} from './collecting/evolve-collecting.js';
import { addFailure } from './collecting/failures.js';
import { endCase, loseDispute, openDispute, winDispute } from './disputes/evolve-disputes.js';
import { addRepayment, removeRepayment } from './disputes/repayment.js';
import type { PaymentEvent } from './events.js';
import type { PaymentState, StoredPayment } from './payment.js';
import { claimRefund, openRefund, payRefund, resizeRefund, stopRefund } from './refunds/evolve-refunds.js';
import { storePaidElsewhere, storePending } from './refunds/stored-refunds.js';

/** `id` is the id of the order. */
export const evolve = (payment: PaymentState, event: PaymentEvent, id: string): PaymentState => {
  const before = payment ?? newPayment(event, id);
  if (!before) return undefined;
  return {
    ...apply(before, event),
    ...evolveIntents(before, event),
    ...evolveAcceptance(before, event),
    updatedAt: event.time,
    version: before.version + 1,
  };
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
      return addCheckout(payment, event);
    case 'payment.checkout-opened':
      return setPage(addFailure(payment, event), event);
    case 'payment.checkout-closed':
      return closeCheckout(addFailure(payment, event), event);
    case 'payment.attempted':
      return addAttempt(payment, event);
    case 'payment.attempt-failed':
      return declineAttempt(payment, event);
    case 'payment.confirmed':
      return event.data.repayment ? addRepayment(payment, event) : receivePayment(payment, event);
    case 'payment.confirmation-withdrawn':
      return event.data.repayment ? removeRepayment(payment, event) : removeReceipt(payment, event);
    case 'payment.reconfirmed':
      return payment;
    case 'payment.surplus-received':
      return receiveSurplus(payment, event);
    case 'payment.surplus-withdrawn':
      return removeSurplus(payment, event);
    case 'payment.declined':
      return declinePayment(payment, event);
    case 'payment.voided':
      return { ...payment, status: 'voided', reason: event.data.reason };
    case 'payment.refund-claimed':
      return claimRefund(payment, event);
    case 'payment.refund-requested':
      return openRefund(payment, event);
    case 'payment.refund-pending':
      return storePending(payment, event);
    case 'payment.refund-failed':
      return stopRefund(payment, event);
    case 'payment.refund-resized':
      return resizeRefund(payment, event);
    case 'payment.refund-paid-elsewhere':
      return storePaidElsewhere(payment, event.data.refundId);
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
