import { type Clock, DomainError } from '@ordermill/kernel';
import type { PaymentEvent } from '../../domain/events.js';
import { paymentNotFound, type PaymentState, type StoredPayment } from '../../domain/payment.js';
import type { PaymentRepository } from '../ports/repositories.js';

interface CommitOptions {
  /** Its changes belong to the same transaction. */
  readonly also?: (payment: PaymentState) => Promise<void>;
  readonly untilKnownMs?: number;
}

const maxAttemptMs = 10_000;
const retryPauseMs = 50;

/**
 * Commits the events that `decideOn` returns for a payment. Retries for up to 10 s while a card is being charged, because the
 * charge may be declined, and for up to `untilKnownMs` while the payment service does not know the order yet.
 */
export const commitWhenPayable = async (
  payments: PaymentRepository,
  clock: Clock,
  orderId: string,
  decideOn: (payment: StoredPayment, at: string) => readonly PaymentEvent[],
  { also, untilKnownMs = 1_000 }: CommitOptions = {},
): Promise<StoredPayment> => {
  const since = clock.now().getTime();
  // The event that creates the payment may be queued behind a handler, so a handler fails at once and is retried.
  const maxUnknownMs = payments.isInHandler() ? 0 : untilKnownMs;
  for (;;) {
    const now = clock.now();
    let seen: PaymentState;
    try {
      const decideNow = (payment: PaymentState): readonly PaymentEvent[] => {
        seen = payment;
        if (!payment) throw paymentNotFound();
        return decideOn(payment, now.toISOString());
      };
      const committed = await payments.commit(orderId, decideNow, also);
      if (committed) return committed;
      throw paymentNotFound();
    } catch (error) {
      if (now.getTime() - since >= maxWaitMs(error, seen, maxUnknownMs)) throw error;
      await new Promise((resolve) => setTimeout(resolve, retryPauseMs));
    }
  }
};

/** How long to retry after this error. A slow payment, such as a direct debit, takes days, so waiting for it would not help. */
const maxWaitMs = (error: unknown, payment: PaymentState, untilKnownMs: number): number => {
  if (!(error instanceof DomainError)) return 0;
  if (error.code === 'payment_in_progress') return payment?.processingSince ? 0 : maxAttemptMs;
  return error.code === 'payment_not_found' && !payment ? untilKnownMs : 0;
};
