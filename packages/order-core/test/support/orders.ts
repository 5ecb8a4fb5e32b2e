import { InMemoryStreams } from '@ordermill/testbed/eventing';
import { PlaceOrder } from '../../src/application/legacy/use-cases.js';
import { OrderRepository } from '../../src/application/ports/repositories.js';
import { evolve } from '../../src/domain/evolve.js';
import { type Order, type OrderEvent, orderNotFound, type OrderState } from '../../src/domain/order.js';

export class InMemoryOrders extends OrderRepository {
  readonly streams = new InMemoryStreams<OrderState, OrderEvent>(undefined, evolve);

  override async change(id: string, decide: (order: OrderState) => readonly OrderEvent[]): Promise<Order> {
    const order = await this.streams.change(id, decide);
    if (!order) throw orderNotFound();
    return order;
  }
}

export const clock = { now: () => new Date('2026-01-02T03:04:05.678Z') };

/** Places Ada's order `o1`. */
export const placeFirstOrder = (orders: OrderRepository): Promise<Order> =>
  new PlaceOrder(orders, { next: () => 'o1' }, clock).execute({
    userId: 'ada',
    amount: 207,
    currency: 'EUR',
    description: 'test',
    paymentMode: 'auto',
    voucherCode: null,
  });

export const failure = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => undefined,
    (error: unknown) => error,
  );
