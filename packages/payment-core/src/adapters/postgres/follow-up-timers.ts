import type { TimerChange } from '@ordermill/eventing/event-sourcing';
import { isForeign, type PaymentEvent, type PaymentState } from '../../domain/payment.js';
import { nextLeftPageRead, nextPageRead, type NextRead, nextReportRead } from '../../domain/polls.js';
import { refundsToSend } from '../../domain/refunds/refunds.js';
import { pollKey } from './gateway-polls.js';

const openAttemptMs = 15_000;

/** A payment with more events than this probably has a gateway whose report differs each time. */
const maxEventsForPromptReads = 100;

/** Timers expire unpaid payments, resolve attempts without an outcome, follow payment pages, and send refunds. */
export const timersAfter = (event: PaymentEvent, orderId: string, payment: PaymentState): readonly TimerChange[] => {
  const subject = orderId;
  const expiry = `expiry-${orderId}`;
  const refundDue = (key: string, due: Date): TimerChange => ({ set: { key, type: 'payment.refund-due', subject, due } });
  // The key contains the time, because this transaction may delete the timer that fires now.
  const readNow = (): TimerChange => refundDue(`refund-${orderId}-${event.time}`, new Date(event.time));
  const poll = (type: string, nextRead: NextRead): readonly TimerChange[] => {
    const due = payment && nextRead(payment, new Date(event.time));
    return due ? [{ set: { key: pollKey(type, orderId), type, subject, due } }] : [];
  };
  // If every change in a report caused the next read at once, a report that keeps changing would be read without a pause.
  const afterChange = (): readonly TimerChange[] => {
    const hasRefundToSend = payment !== undefined && refundsToSend(payment).length > 0;
    const isRestless = event.actor === 'payment' && (payment?.version ?? 0) > maxEventsForPromptReads;
    return hasRefundToSend && !isRestless ? [readNow()] : poll('payment.refund-due', nextReportRead);
  };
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
      return [...expiryAgain(), ...(event.data.reason === 'left' ? poll('payment.left-page-due', nextLeftPageRead) : [])];
    case 'payment.confirmed': {
      const { attemptId } = event.data;
      return [
        ...(attemptId === null ? [] : [{ cancel: attemptKey(attemptId) }]),
        ...(payment?.paymentMode === 'manual' ? [{ cancel: expiry }, ...checkoutDue(`close-${orderId}`)] : []),
      ];
    }
    case 'payment.voided':
      return [{ cancel: expiry }, ...checkoutDue(`close-${orderId}`)];
    case 'payment.refund-claimed':
      // A page that was opened after a withdrawal still asks for the price of these items.
      return payment?.withdrawal ? checkoutDue(`close-${orderId}`) : [];
    case 'payment.refund-requested':
      if (isForeign(event.data)) return poll('payment.refund-due', nextReportRead);
      return event.data.manual ? [] : [refundDue(`refund-${event.data.refundId}`, new Date(event.time))];
    case 'payment.refund-pending':
      // A refund that the gateway holds needs no further request, and is polled already.
      return event.data.pendingReason === undefined ? afterChange() : [];
    case 'payment.refund-resized':
    case 'payment.disputed':
    case 'payment.dispute-closed':
      return afterChange();
    case 'payment.case-closed':
    case 'payment.case-opened':
    case 'payment.checkout-opened':
    case 'payment.confirmation-withdrawn':
    case 'payment.declined':
    case 'payment.email-changed':
    case 'payment.reconfirmed':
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
