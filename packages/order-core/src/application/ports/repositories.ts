import type { OrderListQuery, Page } from '@ordermill/contracts';
import type { Decision, Order } from '../../domain/order.js';
import type { Safeguards } from '../legacy/safeguards.js';

/** Stores the events of a decision together with the view and the timers, atomically. */
export abstract class OrderRepository {
  declare readonly safeguards?: Safeguards | undefined;
  abstract change(orderId: string, decide: Decision): Promise<Order>;
  /** As `change`, for a new order: an adapter need not read it first. */
  start(orderId: string, decide: Decision): Promise<Order> {
    return this.change(orderId, decide);
  }
}

export abstract class OrderQueries {
  abstract find(orderId: string): Promise<Order | undefined>;
  /** The orders of all customers if `userId` is undefined. */
  abstract list(userId: string | undefined, query: OrderListQuery): Promise<Page<Order>>;
}
