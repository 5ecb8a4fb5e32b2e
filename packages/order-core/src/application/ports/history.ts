import type { HistoryEntry, OrderNote } from '@ordermill/contracts';
import type { Order } from '../../domain/order.js';
import type { PaymentSummary } from '../../domain/payment-summary.js';

/**
 * Reads the events of all services about an order, for its history. The service records those events whichever adapter is bound.
 *
 * @example
 * const withoutHistories = extendService(orderModule, {
 *   wire: ({ value }) => value(Timeline, { read: async () => [] }),
 * });
 */
export abstract class Timeline {
  abstract read(orderId: string): Promise<readonly HistoryEntry[]>;
}

export abstract class PaymentSummaries {
  /** By the id of the order. An order without a payment has no entry. */
  abstract of(orders: readonly Pick<Order, 'id' | 'currency'>[]): Promise<ReadonlyMap<string, PaymentSummary>>;
}

/** What admins note about orders. No event publishes it. */
export abstract class Notes {
  /** Stores the note and the changes of `work` atomically. `work` runs again after a conflict. */
  abstract add<Result>(note: OrderNote, work: () => Promise<Result>): Promise<Result>;
  /** Those of these orders that have a note. */
  abstract notedAmong(orderIds: readonly string[]): Promise<ReadonlySet<string>>;
  /** Oldest first. */
  abstract read(orderId: string): Promise<readonly HistoryEntry[]>;
}
