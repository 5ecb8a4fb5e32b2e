import { InMemoryStreams } from '@ordermill/eventing/testing';
import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import { AdvanceOrder } from '../../src/application/advance-order.js';
import { CancelOrder, PlaceOrder } from '../../src/application/legacy/use-cases.js';
import { OrderRepository } from '../../src/application/ports/repositories.js';
import { evolve } from '../../src/domain/evolve.js';
import { type Order, type OrderEvent, orderNotFound, type OrderState } from '../../src/domain/order.js';

class InMemoryOrders extends OrderRepository {
  readonly streams = new InMemoryStreams<OrderState, OrderEvent>(undefined, evolve);

  override async change(id: string, decide: (order: OrderState) => readonly OrderEvent[]): Promise<Order> {
    const order = await this.streams.change(id, decide);
    if (!order) throw orderNotFound();
    return order;
  }
}

describe('order use cases', () => {
  const clock = { now: () => new Date('2026-01-02T03:04:05.678Z') };
  const payments = { of: () => Promise.resolve(new Map()) };
  const rules = { placement: 'customer', fulfilment: 'timer' } as const;
  let orders: InMemoryOrders;
  let order: Order;
  beforeEach(async () => {
    orders = new InMemoryOrders();
    const place = new PlaceOrder(orders, { next: () => 'o1' }, clock);
    order = await place.execute({
      userId: 'ada',
      amount: 207,
      currency: 'EUR',
      description: 'test',
      paymentMode: 'auto',
      voucherCode: null,
    });
  });

  const failure = (work: Promise<unknown>): Promise<unknown> =>
    work.then(
      () => undefined,
      (error: unknown) => error,
    );

  it('places an order', () => {
    expect(order).to.deep.include({
      id: 'o1',
      userId: 'ada',
      amount: '207.00',
      status: 'created',
      createdAt: '2026-01-02T03:04:05.678Z',
      version: 1,
    });
    expect(orders.streams.events('o1')[0]).to.include({ actor: 'ada' });
  });

  it('applies the defaults of the route, and stores nothing but order.created', async () => {
    await new PlaceOrder(orders, { next: () => 'o2' }, clock).execute({ userId: 'ada', amount: '20' });
    const data = { userId: 'ada', amount: '20.00', currency: 'EUR', description: '', items: [] };
    expect(orders.streams.events('o2')).to.deep.equal([
      {
        type: 'order.created',
        time: '2026-01-02T03:04:05.678Z',
        actor: 'ada',
        data: { ...data, paymentMode: 'auto', voucherCode: null, discount: '0.00' },
      },
    ]);
  });

  it('rejects what the route refuses, and names the field', async () => {
    const place = new PlaceOrder(orders, { next: () => 'o2' }, clock);
    const faults = { userId: '', amount: '-1', currency: 'EURO', description: 'a\0', orderId: 'o3', vouchercode: 'X' };
    for (const [field, value] of Object.entries(faults)) {
      const error = await failure(place.execute({ userId: 'ada', amount: '20.00', [field]: value }));
      expect(error, field).to.be.instanceOf(DomainError).and.to.have.nested.property('errors[0].path', field);
    }
  });

  it('places an order with a given id once, and refuses that id for another order', async () => {
    const place = new PlaceOrder(orders, { next: () => 'o2' }, clock);
    const input = { orderId: '01a1fcaa-8b52-7417-a60b-52b7150fb667', userId: 'ada', amount: '20.00' };
    expect(await place.execute(input)).to.deep.equal(await place.execute(input));
    expect(orders.streams.events(input.orderId)).to.have.length(1);
    expect(await failure(place.execute({ ...input, userId: 'eve' }))).to.have.nested.property('errors[0].path', 'orderId');
  });

  it('lets only the owner cancel, at a version in If-Match', async () => {
    const cancel = new CancelOrder(orders, clock);
    const input = { orderId: 'o1' };
    expect(await failure(cancel.execute({ ...input, requestedBy: 'eve' }))).to.include({ kind: 'not-found' });
    expect(await failure(cancel.execute({ ...input, requestedBy: 'ada', ifVersions: [] }))).to.include({
      kind: 'precondition-failed',
    });
    expect(await cancel.execute({ ...input, requestedBy: 'ada', ifVersions: [7, 1] })).to.include({
      status: 'cancelled',
      cancelReason: 'cancelled_by_user',
    });
    expect(orders.streams.events('o1').at(-1)).to.include({ actor: 'ada' });
  });

  it('lets an admin cancel any order', async () => {
    const cancel = new CancelOrder(orders, clock);
    const cancelled = await cancel.execute({ orderId: 'o1', requestedBy: 'root', isAdmin: true });
    expect(cancelled).to.include({ status: 'cancelled', cancelReason: 'cancelled_by_admin' });
    expect(orders.streams.events('o1').at(-1)).to.include({ actor: 'root' });
  });

  it('refuses to send an order while its payment is disputed', async () => {
    const advance = new AdvanceOrder(orders, clock, payments, rules);
    await advance.confirm('o1', { amount: '207.00', currency: 'EUR' });
    await advance.hold('o1', 'du_1', 3);
    expect(await failure(advance.send('o1', 'root'))).to.include({ code: 'order_not_sendable' });
    await advance.release('o1', 'du_1', 4);
    expect(await advance.send('o1', 'root')).to.include({ status: 'sent' });
  });

  it('lets an admin send confirmed orders only', async () => {
    const advance = new AdvanceOrder(orders, clock, payments, rules);
    expect(await failure(advance.send('o1', 'root'))).to.include({
      code: 'order_not_sendable',
      message: 'The order waits for its payment. Only a confirmed order can be sent.',
    });
    await advance.confirm('o1', { amount: '207.00', currency: 'EUR' });
    expect(await advance.send('o1', 'root')).to.include({ status: 'sent' });
    expect(await advance.send('o1', 'root')).to.include({ status: 'sent', version: 3 });
  });
});
