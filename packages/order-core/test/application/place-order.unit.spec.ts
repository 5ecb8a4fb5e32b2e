import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import type { Order } from '../../src/domain/order.js';
import { createPlaceOrder, failure, InMemoryOrders, placeFirstOrder } from '../support/orders.js';

describe('PlaceOrder', () => {
  let order: Order;
  let orders: InMemoryOrders;
  beforeEach(async () => {
    orders = new InMemoryOrders();
    order = await placeFirstOrder(orders);
  });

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
    await createPlaceOrder(orders, 'o2').execute({ userId: 'ada', amount: '20' });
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
    const place = createPlaceOrder(orders, 'o2');
    const faults = { userId: 7, amount: '-1', currency: 'EURO', description: 'a\0', orderId: 'o3', vouchercode: 'X' };
    for (const [field, value] of Object.entries(faults)) {
      const error = await failure(place.execute({ userId: 'ada', amount: '20.00', [field]: value }));
      expect(error, field).to.be.instanceOf(DomainError).and.to.have.nested.property('errors[0].path', field);
    }
  });

  it('places an order with a given id once, and refuses that id for another order', async () => {
    const place = createPlaceOrder(orders, 'o2');
    const input = { orderId: '01a1fcaa-8b52-7417-a60b-52b7150fb667', userId: 'ada', amount: '20.00' };
    expect(await place.execute(input)).to.deep.equal(await place.execute(input));
    expect(orders.streams.events(input.orderId)).to.have.length(1);
    expect(await failure(place.execute({ ...input, userId: 'eve' }))).to.have.nested.property('errors[0].path', 'orderId');
  });
});
