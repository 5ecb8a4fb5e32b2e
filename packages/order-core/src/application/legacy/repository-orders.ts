import { DomainError } from '@ordermill/kernel';
import type { Decision, Order } from '../../domain/state.js';
import type { OrderRepository, Orders } from '../ports/orders.js';

/** Teams implement `OrderRepository`, which was released without a method to read. So this reads through a change that decides nothing. */
export class RepositoryOrders implements Orders {
  constructor(private readonly repository: OrderRepository) {}

  change(orderId: string, decide: Decision): Promise<Order> {
    return this.repository.change(orderId, decide);
  }

  start(orderId: string, decide: Decision): Promise<Order> {
    return this.repository.start(orderId, decide);
  }

  read(orderId: string): Promise<Order> {
    return this.change(orderId, () => []);
  }

  /** A repository rejects for a missing order with an error of its own choice, so the answer comes from the decision. */
  async exists(orderId: string): Promise<boolean> {
    const seen = { isMissing: false };
    try {
      await this.change(orderId, (order) => {
        seen.isMissing = order === undefined;
        return [];
      });
      return !seen.isMissing;
    } catch (error) {
      if (seen.isMissing || (error instanceof DomainError && error.kind === 'not-found')) return false;
      throw error;
    }
  }
}
