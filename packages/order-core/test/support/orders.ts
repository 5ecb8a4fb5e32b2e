import { InMemoryStreams } from '@ordermill/testbed/eventing';
import { CancelOrder } from '../../src/application/cancel-order.js';
import { PlaceOrder } from '../../src/application/place-order.js';
import { OrderRepository } from '../../src/application/ports/repositories.js';
import { evolve } from '../../src/domain/evolve.js';
import { type Order, type OrderEvent, orderNotFound, type OrderState } from '../../src/domain/order.js';

export class InMemoryOrders extends OrderRepository {
  readonly streams = new InMemoryStreams<OrderState, OrderEvent>(undefined, evolve);

  override read(id: string): Promise<OrderState> {
    return this.streams.read(id);
  }

  override start(id: string, decide: (order: OrderState) => readonly OrderEvent[]): Promise<Order> {
    return this.change(id, decide);
  }

  override async change(id: string, decide: (order: OrderState) => readonly OrderEvent[]): Promise<Order> {
    const order = await this.streams.change(id, decide);
    if (!order) throw orderNotFound();
    return order;
  }
}

export const clock = { now: () => new Date('2026-01-02T03:04:05.678Z') };

const acceptsAll = { askAboutOrder: () => Promise.resolve(), askAboutAddress: () => Promise.resolve() };

export const createPlaceOrder = (orders: OrderRepository, nextId: string): PlaceOrder =>
  new PlaceOrder(orders, { next: () => nextId }, clock, { names: [] }, acceptsAll);

export const createCancelOrder = (orders: OrderRepository): CancelOrder =>
  new CancelOrder(orders, clock, { placement: 'customer', fulfilment: 'timer' }, { of: () => Promise.resolve(new Map()) });

/** Places Ada's order `o1`. */
export const placeFirstOrder = (orders: OrderRepository): Promise<Order> =>
  createPlaceOrder(orders, 'o1').execute({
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
