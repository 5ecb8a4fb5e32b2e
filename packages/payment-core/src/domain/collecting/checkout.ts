import type { EventMetadata, Failure, PaymentEvent } from '../events.js';
import {
  type AtProvider,
  type Capture,
  type Checkout,
  conflict,
  labelOf,
  type LeftPage,
  onlyProvider,
  type StoredPage,
  type StoredPayment,
} from '../payment.js';
import { expectChargeable, hasShrunkUnpaid, maxAttempts, recordCapture } from './attempts.js';
import { describeFailure } from './failures.js';
import { pageClosed, waitEndOf, waitForMoney, waitOnLeftPage } from './processing.js';
import { isWaivable, waive, type WaiverLimits } from './waiver.js';

/** What the gateway says about a payment page. */
export type PageState =
  /** The customer can pay at `url`. */
  | { readonly status: 'open'; readonly pageId: string; readonly url: string }
  /**
   * The customer has finished paying, and the money may take days, as with a direct debit. The order waits for up to
   * `PAYMENT_PROCESSING_MS`, and gets no other page meanwhile. From `open`, give the `pageId` that `read` takes. Without it, the
   * order does not wait and `open` is repeated, which charges again once the provider has forgotten the idempotency key.
   *
   * Give `instructionsUrl`, an http or https address, as long as the customer must still pay a slip or verify their account.
   */
  | { readonly status: 'processing'; readonly pageId?: string | undefined; readonly instructionsUrl?: string | undefined }
  /** `capture` has the `amount` and `currency` that the provider took, and the `reference` that refunds need. */
  | { readonly status: 'paid'; readonly capture: Capture }
  /**
   * The page can never be paid, or its `processing` payment failed, and the customer may open another. The provider's own error
   * for an unknown id means this too, but a bare status 404 does not. Give a `reason` only if a payment failed. The customer sees it.
   */
  | { readonly status: 'expired'; readonly reason?: string | undefined }
  /** Only from `open`: the provider will not open this page. Below its minimum amount, use the code `amount_too_small`. */
  | { readonly status: 'refused'; readonly code: string };

// Stripe accepts a page's lifetime of 30 minutes to 24 hours. The margins are for repeated calls, and for clocks that differ.
const lifetimeMs = { shortest: 35 * 60_000, longest: (24 * 60 - 5) * 60_000 };

/** Requests a payment page, unless the payment has one. Throws DomainError if the order cannot be paid now. */
export const startCheckout = (
  payment: StoredPayment,
  request: Pick<Checkout, 'checkoutId' | 'returnUrl' | 'provider'>,
  metadata: EventMetadata,
): readonly PaymentEvent[] => {
  const now = Date.parse(metadata.time);
  expectPayableOnPage(payment, now);
  if (payment.checkout) return [];
  const end = now + Math.min(Math.max(payableForMs(payment, now), lifetimeMs.shortest), lifetimeMs.longest);
  const expiresAt = new Date(end - (end % 1_000)).toISOString();
  return [{ type: 'payment.checkout-requested', ...metadata, data: { ...request, expiresAt, label: labelOf(payment) } }];
};

/** Throws DomainError unless the order can be paid, and has a payment page or may get another. */
export const expectPayableOnPage = (payment: StoredPayment, now: number): void => {
  expectChargeable(payment);
  if (payment.checkout) return;
  if (payableForMs(payment, now) === 0) throw conflict('payment_not_payable', 'The time to pay this order has passed.');
  if ((payment.checkouts ?? 0) >= maxAttempts)
    throw conflict('payment_not_payable', `${maxAttempts} payment pages were tried. Place a new order.`);
};

/** The page of a checkout, if the order still waits for money on it. */
export const findPayablePage = ({ status, checkout }: StoredPayment, { checkoutId }: Checkout): Checkout['page'] =>
  status === 'pending' && checkout?.checkoutId === checkoutId ? checkout.page : null;

/** A page is closed early when its payment expires. */
export const pageClosesAt = ({ expiresAt }: StoredPayment, checkout: Checkout): string =>
  expiresAt !== null && expiresAt < checkout.expiresAt ? expiresAt : checkout.expiresAt;

/** How much longer the customer can pay. At zero, an open payment page must be closed. */
export const payableForMs = (payment: StoredPayment, now: number): number => {
  const { status, expiresAt } = payment;
  if (status !== 'pending' || hasShrunkUnpaid(payment)) return 0;
  return expiresAt === null ? Infinity : Math.max(0, Date.parse(expiresAt) - now);
};

/**
 * As `PageState`, with two states for a page that could not be closed at the provider: `left` if the customer is moving to another provider, or
 * else `unclosed`. The status `left` closes the checkout with the reason `left`, which moves its page to `leftPages`, as it may still be paid.
 */
export type PageChange = PageState | { readonly status: 'left' } | { readonly status: 'unclosed' };

export interface PageReading extends AtProvider {
  readonly checkoutId: string;
  /** The page that a webhook has named. A provider that has forgotten an idempotency key has several for one checkout. */
  readonly pageId?: string;
  /** Our id for the money on the page, in case another charge has the id of the checkout. */
  readonly chargeId?: string;
}

export interface PageRules {
  readonly waiverLimits?: WaiverLimits | undefined;
  readonly processingMs?: number | undefined;
  /** The milliseconds that a customer gets to pay in another way after a slow payment has failed. */
  readonly expiry?: number | undefined;
}

/** Records the state of a payment page, once. Money counts even if its page is not the current one. */
export const recordPage = (
  payment: StoredPayment,
  reading: PageReading,
  state: PageChange,
  metadata: EventMetadata,
  { waiverLimits, processingMs, expiry = 0 }: PageRules = {},
): readonly PaymentEvent[] => {
  const { checkoutId } = reading;
  // The reading is about the current checkout, about an earlier page that may still be paid, or about neither.
  const current = payment.checkout && isAbout(reading, payment.checkout) ? payment.checkout : undefined;
  const leftPage = payment.leftPages?.find((each) => isAbout(reading, each));
  const providerReason = state.status === 'expired' ? state.reason : undefined;
  const isFailure = payment.status === 'pending' && hasFailed(state, current, leftPage);
  const failure = isFailure ? describeFailure(payment, providerReason, metadata, expiry) : undefined;
  // If a slow payment has failed, the closing event also carries that `failure`.
  const closeWithAnyFailure = (reason: string): readonly PaymentEvent[] =>
    current || leftPage ? [pageClosed(checkoutId, reason, metadata, failure)] : [];
  // Gives up on a page once the time to pay has passed. If money still comes, an event of the gateway announces it, and it goes back.
  const closeIfTimeIsUp = (): readonly PaymentEvent[] => {
    const now = Date.parse(metadata.time);
    const isOver = leftPage ? Date.parse(leftPage.expiresAt) <= now : payableForMs(payment, now) === 0;
    return isOver ? closeWithAnyFailure('unpaid') : [];
  };
  switch (state.status) {
    case 'open':
      return current ? recordOpenPage(current, state, metadata, failure) : [];
    case 'processing': {
      const wait = { processingMs, instructionsUrl: state.instructionsUrl };
      if (leftPage) return waitOnLeftPage(payment, leftPage, metadata, wait);
      const pageId = current?.page?.pageId ?? reading.pageId ?? state.pageId;
      if (!current || pageId === undefined) return closeIfTimeIsUp();
      return waitForMoney(payment, checkoutId, current.page ?? { pageId, url: '' }, metadata, wait);
    }
    case 'unclosed':
      // A failure may extend the time to pay, and the customer could then still use this page, so the reason `left` keeps it in `leftPages`.
      return failure ? closeWithAnyFailure('left') : closeIfTimeIsUp();
    case 'left':
      // A page that is in `leftPages` already needs no second event.
      return leftPage ? [] : closeWithAnyFailure('left');
    case 'paid': {
      const capture = { ...state.capture, ...onlyProvider(reading) };
      return [...closeWithAnyFailure('paid'), ...recordCapture(payment, chooseChargeId(payment, reading), capture, metadata)];
    }
    case 'expired':
      return closeWithAnyFailure('expired');
    case 'refused': {
      // A refusal counts only for the current checkout, and only while the provider has not opened its page.
      const isCurrentAndUnopened = current?.page === null;
      if (!isCurrentAndUnopened) return [];
      return [
        ...closeWithAnyFailure(state.code),
        ...(isWaivable(payment, state.code, waiverLimits) ? waive(payment, checkoutId, metadata) : []),
      ];
    }
  }
};

const isAbout = ({ checkoutId, pageId }: PageReading, checkout: Checkout): boolean =>
  checkout.checkoutId === checkoutId && (pageId === undefined || checkout.page === null || checkout.page.pageId === pageId);

/** Whether money that was on its way will not come. A `reason` also tells of a payment that began and failed between two readings. */
const hasFailed = (state: PageChange, current: Checkout | undefined, leftPage: LeftPage | undefined): boolean => {
  if (state.status === 'processing' || state.status === 'paid') return false;
  if (waitEndOf(current)) return true;
  return state.status === 'expired' && (state.reason !== undefined || leftPage?.undecidedSince !== undefined);
};

const recordOpenPage = (
  { checkoutId, page }: Checkout,
  { pageId, url }: StoredPage,
  metadata: EventMetadata,
  failure: Failure | undefined,
): readonly PaymentEvent[] => {
  if (!page) return [{ type: 'payment.checkout-opened', ...metadata, data: { pageId, url } }];
  if (!page.processingUntil) return [];
  // The payment failed, and the provider lets the customer try again. If we never got the page's address, they need a new page.
  if (page.url === '') return [pageClosed(checkoutId, 'left', metadata, failure)];
  return [
    { type: 'payment.checkout-opened', ...metadata, data: { ...page, processingUntil: null, ...(failure && { failure }) } },
  ];
};

/** A charge normally gets the id of its checkout. Its refund gets that id too, so no two charges may share it. */
const chooseChargeId = (
  { attempts, surpluses = [] }: StoredPayment,
  { checkoutId, chargeId = checkoutId }: PageReading,
): string => {
  // A stored surplus does not say which id it took, so any surplus may have this one.
  const mayCheckoutIdBeTaken = surpluses.length > 0 || attempts.some(({ id }) => id === checkoutId);
  return mayCheckoutIdBeTaken ? chargeId : checkoutId;
};
