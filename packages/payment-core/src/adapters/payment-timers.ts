import type { TimerChange } from '@ordermill/eventing/event-sourcing';
import type { PaymentEvent, PaymentState } from '../domain/payment.js';
import { nextPageRead } from './gateway-polls.js';

const openAttemptMs = 15_000;

/** Timers expire unpaid payments, resolve attempts without an outcome, follow payment pages, and send refunds. */
export const timersAfter = (event: PaymentEvent, orderId: string, payment: PaymentState): readonly TimerChange[] => {
  const subject = orderId;
  const expiry = `expiry-${orderId}`;
  const refundDue = (key: string, due: Date): TimerChange => ({ set: { key, type: 'payment.refund-due', subject, due } });
  // The key contains the time, because this transaction may delete the timer that fires now.
  const readNow = (): TimerChange => refundDue(`refund-${orderId}-${event.time}`, new Date(event.time));
  const expiryDue = (due: string): TimerChange => ({
    set: { key: expiry, type: 'payment.expiry-due', subject, due: new Date(due) },
  });
  // The expiry timer does nothing while a card is being charged or a payment page is open.
  const expiryAgain = (): readonly TimerChange[] =>
    payment?.status === 'pending' && payment.expiresAt !== null ? [expiryDue(payment.expiresAt)] : [];
  const checkoutDue = (key: string): readonly TimerChange[] => {
    const due = payment?.checkout && nextPageRead(payment, new Date(event.time));
    return due ? [{ set: { key, type: 'payment.checkout-due', subject, due } }] : [];
  };
  switch (event.type) {
    case 'payment.requested':
      return event.data.expiresAt === null ? [] : [expiryDue(event.data.expiresAt)];
    case 'payment.attempted': {
      const due = later(event.time, openAttemptMs);
      return [{ set: { key: attemptKey(event.data.attemptId), type: 'payment.attempt-due', subject, due } }];
    }
    case 'payment.attempt-failed':
    case 'payment.surplus-received':
      return [{ cancel: attemptKey(event.data.attemptId) }, ...expiryAgain()];
    case 'payment.checkout-requested':
      return checkoutDue(`checkout-${event.data.checkoutId}`);
    case 'payment.checkout-closed':
      return expiryAgain();
    case 'payment.confirmed': {
      const { attemptId } = event.data;
      return [
        ...(attemptId === null ? [] : [{ cancel: attemptKey(attemptId) }]),
        ...(payment?.paymentMode === 'manual' ? [{ cancel: expiry }, ...checkoutDue(`close-${orderId}`)] : []),
      ];
    }
    case 'payment.voided':
      return [{ cancel: expiry }, ...checkoutDue(`close-${orderId}`)];
    case 'payment.refund-requested':
      return event.data.manual ? [] : [refundDue(`refund-${event.data.refundId}`, new Date(event.time))];
    case 'payment.refund-pending':
      // A refund that the gateway holds needs no further request, and is polled already.
      return event.data.pendingReason === undefined ? [readNow()] : [];
    case 'payment.refund-resized':
    case 'payment.disputed':
    case 'payment.dispute-closed':
      return [readNow()];
    case 'payment.case-closed':
    case 'payment.checkout-opened':
    case 'payment.declined':
    case 'payment.refund-claimed':
    case 'payment.refund-failed':
    case 'payment.refund-paid-elsewhere':
    case 'payment.refunded':
    case 'payment.reversed':
    case 'payment.surplus-withdrawn':
      return [];
  }
};

const attemptKey = (attemptId: string): string => `attempt-${attemptId}`;

/** The id of the attempt from the key of its timer. */
export const attemptOf = (key: string): string => key.slice(attemptKey('').length);

const later = (time: string, ms: number): Date => new Date(Date.parse(time) + ms);
