// A customer has finished paying, but the money takes days, as with a direct debit. The page stays the payment's current one
// meanwhile, so the order neither expires nor gets another page. The wait has no event type of its own, because instances of 0.5.0
// could not read a payment that has one.
import { isPseudonym } from '@ordermill/contracts/internal';
import type { EventMetadata, Failure, PaymentEvent } from '../events.js';
import type { Checkout, LeftPage, StoredPage, StoredPayment } from '../payment.js';

export const defaultProcessingMs = 21 * 86_400_000;

/** Some providers sign a new address for each answer, which must not make a payment's stream grow without limit. */
const maxEventsForNewInstructions = 200;

interface Wait {
  readonly processingMs?: number | undefined;
  readonly instructionsUrl?: string | undefined;
}

/** When the wait for the money on a page ends. Undefined if there is no such wait. */
export const waitEndOf = (checkout: Checkout | null | undefined): string | undefined =>
  checkout?.page?.processingUntil ?? undefined;

/** The provider says that the current page is processing. It is followed even if the order no longer needs the money. */
export const waitForMoney = (
  payment: StoredPayment,
  checkoutId: string,
  page: StoredPage,
  metadata: EventMetadata,
  wait: Wait,
): readonly PaymentEvent[] => {
  if (!page.processingUntil) return [waitStarted(payment, page, metadata, wait)];
  if (page.processingUntil <= metadata.time) return [pageClosed(checkoutId, 'undecided', metadata)];

  const instructions = instructionsToStore(payment, wait);
  if (instructions.instructionsUrl === payment.instructionsUrl) return [];
  if (instructions.instructionsUrl && payment.version > maxEventsForNewInstructions) return [];
  return [{ type: 'payment.checkout-opened', ...metadata, data: { ...page, ...instructions } }];
};

/**
 * The provider says that a page which the customer had left is processing. If the order waits for no other money, that page
 * becomes the current one again, and the newer page is closed, so that the customer does not pay twice.
 */
export const waitOnLeftPage = (
  payment: StoredPayment,
  { page, undecidedSince, startedAt: _startedAt, ...request }: LeftPage,
  metadata: EventMetadata,
  wait: Wait,
): readonly PaymentEvent[] => {
  // The wait on this page has already ended and opened a case, so another `processing` changes nothing.
  if (undecidedSince !== undefined) return [];
  const { status, checkout } = payment;
  // The order needs no money any more, or waits for the money on its current page. So this page stays a left one, and nothing is
  // recorded until `processingMs` after its expiry, when it becomes a case.
  if (status !== 'pending' || waitEndOf(checkout)) {
    const { processingMs = defaultProcessingMs } = wait;
    const isOver = Date.parse(request.expiresAt) + processingMs <= Date.parse(metadata.time);
    return isOver ? [pageClosed(request.checkoutId, 'undecided', metadata)] : [];
  }
  return [
    pageClosed(request.checkoutId, 'resumed', metadata),
    ...(checkout ? [pageClosed(checkout.checkoutId, 'left', metadata)] : []),
    { type: 'payment.checkout-requested', ...metadata, data: request },
    waitStarted(payment, page, metadata, wait),
  ];
};

/** Money that has neither arrived nor failed at the end of its wait is a case, which opened at this time. */
export const undecidedSinceOf = (payment: StoredPayment): string | undefined => undecidedPagesOf(payment)[0]?.undecidedSince;

/** Ends the polls too. If the money still arrives, only a webhook finds it. */
export const closeUndecidedCase = (payment: StoredPayment, metadata: EventMetadata): readonly PaymentEvent[] =>
  undecidedPagesOf(payment).map(({ checkoutId }) => pageClosed(checkoutId, 'unpaid', metadata));

export const pageClosed = (checkoutId: string, reason: string, metadata: EventMetadata, failure?: Failure): PaymentEvent => ({
  type: 'payment.checkout-closed',
  ...metadata,
  data: { checkoutId, reason, ...(failure && { failure }) },
});

const undecidedPagesOf = ({ leftPages = [] }: StoredPayment): readonly LeftPage[] =>
  leftPages.filter(({ undecidedSince }) => undecidedSince !== undefined);

/** The wait never ends before the time to pay does, because the customer would then be asked to pay again. */
const waitStarted = (payment: StoredPayment, page: StoredPage, metadata: EventMetadata, wait: Wait): PaymentEvent => {
  const { processingMs = defaultProcessingMs } = wait;
  const end = Math.max(Date.parse(metadata.time) + processingMs, Date.parse(payment.expiresAt ?? metadata.time));
  const data = { ...page, processingUntil: new Date(end).toISOString(), ...instructionsToStore(payment, wait) };
  return { type: 'payment.checkout-opened', ...metadata, data };
};

/** Nobody should pay a slip for an order that no longer needs the money, and an erased order may get no new text. */
const instructionsToStore = ({ status, userId }: StoredPayment, { instructionsUrl }: Wait): { instructionsUrl?: string } =>
  instructionsUrl && status === 'pending' && !isPseudonym(userId) ? { instructionsUrl } : {};
