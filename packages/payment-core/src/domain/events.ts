import type { DomainEvent, EventOf, EventType, PaymentAttempt, Refund } from '@ordermill/contracts';
import type { Money } from '@ordermill/kernel';
import type { CardSummary } from './collecting/card.js';

/**
 * Lets a merchant find an order at the payment gateway. It is stored with each attempt and page, because a repeated call must be identical,
 * also if the first call had no label.
 */
export interface OrderLabel {
  /** Without `#`. */
  readonly orderNumber: string;
  readonly email?: string;
}

/** Why a slow payment failed, and the deadline of the payment from then on. */
export type Failure = NonNullable<PaymentAttempt['failure']>;

/** The data of the events that stay in the log of the payment service. */
interface InternalData {
  /** Stored before the gateway is called. */
  'payment.attempted': { attemptId: string; card: CardSummary; label?: OrderLabel; provider?: string };
  'payment.attempt-failed': { attemptId: string; code: string };
  /** Stored before the gateway is called. */
  'payment.checkout-requested': {
    checkoutId: string;
    returnUrl: string;
    expiresAt: string;
    label?: OrderLabel;
    provider?: string;
  };
  /** Repeated with `processingUntil` when the wait for the page's money starts or its instructions change, and with null if the page is then open again. */
  'payment.checkout-opened': {
    pageId: string;
    url: string;
    processingUntil?: string | null;
    instructionsUrl?: string;
    failure?: Failure;
  };
  /** With the reason `left` or `undecided`, the page may still be paid, and a second event follows when it has ended. */
  'payment.checkout-closed': { checkoutId: string; reason: string; failure?: Failure };
  /** Money arrived that does not pay the order. `attemptId` is also the id of its refund. `manual`: an admin recorded it, and the gateway does not know it. */
  'payment.surplus-received': {
    attemptId: string;
    reference: string;
    amount: string;
    currency: string;
    manual?: true;
    provider?: string;
  };
  /** The surplus that an admin recorded with this refund never arrived. */
  'payment.surplus-withdrawn': { refundId: string; reference: string; amount: string; currency: string };
  /** `manual`: the gateway never had the money, so the refund waits for an admin. `provider` took the surplus. */
  'payment.refund-requested': {
    refundId: string;
    amount: string;
    reason: string;
    surplus?: NonNullable<Refund['surplus']>;
    manual?: true;
    ofRepayment?: true;
    number?: number;
    provider?: string;
  };
  /**
   * A refund resumes. `refusals` replaces the count that is part of its idempotency key. With `pendingReason`, the gateway has the refund already.
   * `requestId` lets us request a refund that was made at the gateway, and null ends that.
   */
  'payment.refund-pending': { refundId: string; refusals?: number; pendingReason?: string | null; requestId?: string | null };
  /**
   * An amount of zero removes the refund: its money went back in another way, or an admin `discarded` it. With `repeats`, the amount stays, and the
   * refund has turned out to be a further answer to that request. This is no event of its own, because 0.5.0 could not read one.
   */
  'payment.refund-resized': { refundId: string; amount: string; repeats?: string; discarded?: true };
  'payment.refund-paid-elsewhere': { refundId: string; reference: string };
  /** The order asks for `amount`, for its cancellation or return with this `number`. The refund that follows may be smaller, or missing. `covered` and `kept` are copied from the order's event. */
  'payment.refund-claimed': { reason: string; number: number; amount: string; covered?: string; kept?: string };
  /** The email address of the order was corrected, or removed. Corrections can arrive in any order, so the highest `orderVersion` counts. */
  'payment.email-changed': { email: string | null; orderVersion: number };
  'payment.case-opened': { caseId: string };
  /** `disputeId` is the id of the case, also if that is not about a dispute. `accepted` has the differences of the case `unbalanced`. */
  'payment.case-closed': { disputeId: string; accepted?: readonly Money[] };
}

export type PaymentEvent =
  | EventOf<Exclude<Extract<EventType, `payment.${string}`>, 'payment.processing-failed'>>
  | { [Type in keyof InternalData]: DomainEvent<Type, Readonly<InternalData[Type]>> }[keyof InternalData];

export type PaymentEventOf<Type extends PaymentEvent['type']> = Extract<PaymentEvent, { readonly type: Type }>;

/** When an event happened, and the user or service that caused it. */
export type EventMetadata = Pick<PaymentEvent, 'time' | 'actor'>;
