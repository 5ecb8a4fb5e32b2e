// A slow payment, such as a direct debit, fails. The failure is a field of the event that ends the wait, because instances of 0.6.0
// could not read a payment with a new type of event. It becomes a declined attempt.
import type { EventOf, PaymentAttempt } from '@ordermill/contracts';
import { isPseudonym } from '@ordermill/contracts/internal';
import type { EventMetadata, Failure, PaymentEvent } from '../events.js';
import type { StoredPayment } from '../payment.js';

/** The first failure gives the customer `expiryMs` to pay in another way. Later ones do not, or an unpaid order could stay open for months. */
export const describeFailure = (
  { attempts, expiresAt, userId }: StoredPayment,
  reason: string | undefined,
  { time }: EventMetadata,
  expiryMs: number,
): Failure => {
  // An erased order may get no new text.
  const providerReason = isPseudonym(userId) ? null : (reason ?? null);
  const hasFailedBefore = attempts.some(({ failure }) => failure);
  if (expiresAt === null || hasFailedBefore) return { providerReason, expiresAt };
  const extended = Math.max(Date.parse(expiresAt), Date.parse(time) + expiryMs);
  return { providerReason, expiresAt: new Date(extended).toISOString() };
};

export const addFailure = (payment: StoredPayment, event: PaymentEvent): StoredPayment => {
  const failure = failureOf(event);
  if (!failure) return payment;
  const attempt: PaymentAttempt = {
    id: null,
    number: payment.attempts.length + 1,
    status: 'declined',
    reason: 'processing_failed',
    card: null,
    createdAt: event.time,
    failure,
  };
  return { ...payment, attempts: [...payment.attempts, attempt], expiresAt: failure.expiresAt };
};

type FailureAnnouncement = EventOf<'payment.processing-failed'>;

/** What storefronts are told about the failures among these events. */
export const announceFailures = (
  { userId, amount, currency }: StoredPayment,
  events: readonly PaymentEvent[],
): readonly FailureAnnouncement[] =>
  events.flatMap((event) => {
    const failure = failureOf(event);
    if (!failure) return [];
    const { time, actor } = event;
    return [{ type: 'payment.processing-failed', time, actor, data: { userId, amount, currency, ...failure } }];
  });

const failureOf = ({ data }: PaymentEvent): Failure | undefined => ('failure' in data ? data.failure : undefined);
