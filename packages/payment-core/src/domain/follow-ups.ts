import type { PaymentEvent } from './events.js';
import type { PaymentState } from './payment.js';
import { nextLeftPageRead, nextPageRead, type NextRead, nextReportRead } from './polls.js';
import { beginsAtGateway } from './refunds/refund.js';
import { kindOf, refundsOf } from './refunds/stored-refunds.js';

/** Work that an event makes due, or no longer necessary. */
export type FollowUp =
  | { readonly type: 'expire'; readonly at: Date }
  | { readonly type: 'cancel-expiry' }
  /** Asks the provider for the outcome of a card attempt, in case its answer is lost. */
  | { readonly type: 'resolve-attempt'; readonly attemptId: string; readonly at: Date }
  | { readonly type: 'cancel-resolution'; readonly attemptId: string }
  | { readonly type: 'poll-page'; readonly checkoutId: string; readonly at: Date }
  | { readonly type: 'close-page' | 'poll-left-pages'; readonly at: Date }
  /** These three all run `CarryOutRefunds`, which reads the reports and then sends the refunds in the state `requested`. */
  | { readonly type: 'carry-out-refund'; readonly refundId: string; readonly at: Date }
  | { readonly type: 'resume-refunds' | 'poll-reports'; readonly at: Date };

const resolveAttemptAfterMs = 15_000;

/** A payment with more events than this probably has a gateway whose report differs each time. */
const maxEventsForPromptReads = 100;

/** `payment` is the state after all events of the decision. */
export const followUpsOf = (event: PaymentEvent, payment: PaymentState): readonly FollowUp[] => {
  const now = new Date(event.time);
  switch (event.type) {
    case 'payment.requested':
      return expireAt(event.data.expiresAt);
    case 'payment.attempted':
      return [{ type: 'resolve-attempt', attemptId: event.data.attemptId, at: new Date(now.getTime() + resolveAttemptAfterMs) }];
    case 'payment.attempt-failed':
    case 'payment.surplus-received':
      return [...cancelResolution(event.data.attemptId), ...resumeExpiry(payment)];
    case 'payment.checkout-requested': {
      const at = payment && nextPageRead(payment, now);
      return at ? [{ type: 'poll-page', checkoutId: event.data.checkoutId, at }] : [];
    }
    case 'payment.checkout-opened':
      // The start and the end of a wait change when the page must be closed.
      return event.data.processingUntil === undefined ? [] : closePage(payment, now);
    case 'payment.checkout-closed': {
      const mayStillBePaid = event.data.reason === 'left' || event.data.reason === 'undecided';
      return mayStillBePaid ? [...resumeExpiry(payment), ...pollLeftPages(payment, now)] : resumeExpiry(payment);
    }
    case 'payment.confirmed':
      // A payment that a policy decides has neither an expiry nor a page.
      if (payment?.paymentMode !== 'manual') return cancelResolution(event.data.attemptId);
      return [...cancelResolution(event.data.attemptId), { type: 'cancel-expiry' }, ...closePage(payment, now)];
    case 'payment.voided':
      return [{ type: 'cancel-expiry' }, ...closePage(payment, now)];
    case 'payment.refund-claimed':
      // A page that was opened after a withdrawal still asks for the price of these items.
      return payment?.withdrawal ? closePage(payment, now) : [];
    case 'payment.refund-requested':
      if (beginsAtGateway(kindOf(event.data))) return pollReports(payment, now);
      return event.data.manual ? [] : [{ type: 'carry-out-refund', refundId: event.data.refundId, at: now }];
    case 'payment.refund-pending':
      // A refund that the gateway holds needs no further request, and is polled already.
      return event.data.pendingReason === undefined ? resumeRefunds(payment, event.actor, now) : [];
    case 'payment.refund-resized':
    case 'payment.disputed':
    case 'payment.dispute-closed':
      return resumeRefunds(payment, event.actor, now);
    case 'payment.case-closed':
    case 'payment.case-opened':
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

const expireAt = (time: string | null): readonly FollowUp[] => (time === null ? [] : [{ type: 'expire', at: new Date(time) }]);

/** A payment does not expire while a card is being charged or a page is open, so its expiry is due again afterwards. */
const resumeExpiry = (payment: PaymentState): readonly FollowUp[] =>
  payment?.status === 'pending' ? expireAt(payment.expiresAt) : [];

const cancelResolution = (attemptId: string | null): readonly FollowUp[] =>
  attemptId === null ? [] : [{ type: 'cancel-resolution', attemptId }];

const planRead =
  (type: 'close-page' | 'poll-left-pages' | 'poll-reports', nextRead: NextRead) =>
  (payment: PaymentState, now: Date): readonly FollowUp[] => {
    const at = payment && nextRead(payment, now);
    return at ? [{ type, at }] : [];
  };

const closePage = planRead('close-page', nextPageRead);
const pollLeftPages = planRead('poll-left-pages', nextLeftPageRead);
const pollReports = planRead('poll-reports', nextReportRead);

/** Refunds that can be sent go out at once. But sending reads the report, so a report that keeps changing is only polled. */
const resumeRefunds = (payment: PaymentState, actor: string, now: Date): readonly FollowUp[] => {
  if (!payment || !refundsOf(payment).some(({ state }) => state === 'requested')) return pollReports(payment, now);
  const keepsChanging = actor === 'payment' && payment.version > maxEventsForPromptReads;
  return keepsChanging ? pollReports(payment, now) : [{ type: 'resume-refunds', at: now }];
};
