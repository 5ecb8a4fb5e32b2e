import type { Clock } from '@ordermill/kernel';
import { decide, type OrderStep } from '../domain/decide.js';
import type { Order } from '../domain/order.js';
import type { OrderRepository } from './ports/repositories.js';

/** Takes a step in the name of the order service, for its timers and for the use cases that follow the events of other services. */
export class OrderSteps {
  constructor(
    private readonly orders: OrderRepository,
    private readonly clock: Clock,
  ) {}

  take(orderId: string, step: OrderStep): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => decide({ actor: 'order', at, ...step }, order));
  }
}
