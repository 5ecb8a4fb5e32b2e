import type { Page, PaymentListQuery } from '@ordermill/contracts';
import type { Credit, CreditEvent } from '../../domain/credit.js';
import type { PaymentEvent } from '../../domain/events.js';
import type { Payment, PaymentState } from '../../domain/payment.js';

/**
 * Stores the events of a decision together with the view and the timers, atomically. An order has one payment.
 *
 * No decision returns `payment.processing-failed`, so an adapter of your own must publish it: once for each event whose data has
 * `failure`, with the fields of that failure and the payment's `userId`, `amount` and `currency`. Keep it out of the payment's
 * stream, because `evolve` does not take it.
 */
export abstract class PaymentRepository {
  abstract read(orderId: string): Promise<PaymentState>;
  /** `decide` is pure: it runs again after a conflict with another change of the payment. */
  abstract change(orderId: string, decide: (payment: PaymentState) => readonly PaymentEvent[]): Promise<PaymentState>;
  /** As `change`, for a new payment: an adapter need not read it first. */
  abstract start(orderId: string, decide: (payment: PaymentState) => readonly PaymentEvent[]): Promise<PaymentState>;
  /**
   * As `change`, in a transaction of its own: committed when it resolves. Use it before a call to the gateway. Changes that `also` makes belong to
   * this transaction.
   */
  abstract commit(
    orderId: string,
    decide: (payment: PaymentState) => readonly PaymentEvent[],
    also?: (payment: PaymentState) => Promise<unknown>,
  ): Promise<PaymentState>;
  /** Commits the changes of `work` at once, so that they stay even if the caller's transaction fails. */
  abstract inOwnTransaction<Result>(work: () => Promise<Result>): Promise<Result>;
  /** Whether the caller is a handler of the payment service, which holds up the service's other events. */
  abstract isInHandler(): boolean;
}

/** Stores what each user owes. */
export abstract class CreditRepository {
  /** `decide` is pure: it runs again after a conflict with another change of the same user. */
  abstract change(userId: string, decide: (credit: Credit) => readonly CreditEvent[]): Promise<Credit>;
}

export abstract class PaymentQueries {
  abstract find(orderId: string): Promise<Payment | undefined>;
  /** Newest first. */
  abstract list(userId: string, query: PaymentListQuery): Promise<Page<Payment>>;
}

/** Commits all changes of `work` together, or joins the current transaction of this service. After a conflict, `work` runs again. */
export abstract class UnitOfWork {
  abstract run<Result>(work: () => Promise<Result>): Promise<Result>;
}
