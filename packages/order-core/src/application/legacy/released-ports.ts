// These functions would be methods of `OrderRepository`, but teams implement that port, so it cannot gain any. They read through a change
// that decides nothing. Unlike `OrderQueries`, they see the changes of the current transaction.
import { DomainError } from '@ordermill/kernel';
import type { Order } from '../../domain/order.js';
import type { OrderRepository } from '../ports/repositories.js';

/** Rejects if there is no such order. */
export const readOrder = (orders: OrderRepository, orderId: string): Promise<Order> => orders.change(orderId, () => []);

/** A repository rejects for a missing order with an error of its own choice, so the answer comes from the decision. */
export const orderExists = async (orders: OrderRepository, orderId: string): Promise<boolean> => {
  const seen = { isMissing: false };
  try {
    await orders.change(orderId, (order) => {
      seen.isMissing = order === undefined;
      return [];
    });
    return !seen.isMissing;
  } catch (error) {
    if (seen.isMissing || (error instanceof DomainError && error.kind === 'not-found')) return false;
    throw error;
  }
};
