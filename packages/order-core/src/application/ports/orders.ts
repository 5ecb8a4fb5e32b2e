import type { HistoryEntry, OrderListQuery, OrderNote, Page } from '@ordermill/contracts';
import type { Order, OrderEvent, OrderState } from '../../domain/order.js';
import type { PaymentSummary } from '../../domain/payment-summary.js';
import type { Approvers, ShopRules } from '../../domain/rules.js';
import type { OrderPolicy } from './order-policy.js';

/** Stores the events of a decision together with the view and the timers, atomically. */
export abstract class OrderRepository {
  /**
   * A repository that has these adds the approvals to every new order itself, and the use cases take from here what their constructors were
   * not given. So a subclass of a use case cannot turn a setting off by leaving out an optional argument.
   */
  declare readonly safeguards?: Safeguards | undefined;
  /** `decide` is pure: it runs again after a conflict with another change of the order. */
  abstract change(orderId: string, decide: (order: OrderState) => readonly OrderEvent[]): Promise<Order>;
  /** As `change`, for a new order: an adapter need not read it first. */
  start(orderId: string, decide: (order: OrderState) => readonly OrderEvent[]): Promise<Order> {
    return this.change(orderId, decide);
  }
}

export interface Safeguards {
  readonly approvers?: Approvers | undefined;
  readonly rules?: ShopRules | undefined;
  readonly payments?: PaymentSummaries | undefined;
  readonly policy?: OrderPolicy | undefined;
}

export abstract class OrderQueries {
  abstract find(orderId: string): Promise<Order | undefined>;
  /** The orders of all customers if `userId` is undefined. */
  abstract list(userId: string | undefined, query: OrderListQuery): Promise<Page<Order>>;
}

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
