import type { OrderListQuery, Page } from '@ordermill/contracts';
import { type Decision, type Order, orderNotFound, type OrderState } from '../../domain/order.js';

/** Stores the events of a decision together with the view and the timers, atomically. */
export abstract class OrderRepository {
  /** Unlike `OrderQueries`, it sees the changes of the current transaction. */
  abstract read(orderId: string): Promise<OrderState>;
  abstract change(orderId: string, decide: Decision): Promise<Order>;
  /** As `change`, for a new order: an adapter need not read it first. */
  abstract start(orderId: string, decide: Decision): Promise<Order>;
}

export abstract class OrderQueries {
  abstract find(orderId: string): Promise<Order | undefined>;
  /** The orders of all customers if `userId` is undefined. */
  abstract list(userId: string | undefined, query: OrderListQuery): Promise<Page<Order>>;
}

/** Rejects with `order_not_found`. */
export const readOrder = async (orders: OrderRepository, orderId: string): Promise<Order> => {
  const order = await orders.read(orderId);
  if (!order) throw orderNotFound();
  return order;
};
