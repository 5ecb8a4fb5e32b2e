import { expect } from 'chai';
import { FulfilOrder } from '../../src/application/fulfil-order.js';
import { OrderSteps } from '../../src/application/order-steps.js';
import { clock, createPlaceOrder, failure, InMemoryOrders } from '../support/orders.js';

describe('FulfilOrder', () => {
  const rules = { placement: 'customer', fulfilment: 'timer' } as const;
  const orderId = '01a1fcaa-8b52-7417-a60b-52b7150fb667';
  let orders: InMemoryOrders;
  beforeEach(async () => {
    orders = new InMemoryOrders();
    await createPlaceOrder(orders, orderId).execute({ userId: 'ada', amount: '207.00' });
  });

  it('refuses to send an order while its payment is disputed', async () => {
    const fulfil = new FulfilOrder(orders, clock, rules);
    const steps = new OrderSteps(orders, clock);
    await steps.take(orderId, { type: 'confirm', paid: { amount: '207.00', currency: 'EUR' } });
    await steps.take(orderId, { type: 'hold', disputeId: 'du_1', paymentVersion: 3 });
    expect(await failure(fulfil.send({ orderId, requestedBy: 'root' }))).to.include({
      code: 'order_not_sendable',
    });
    await steps.take(orderId, { type: 'release', disputeId: 'du_1', paymentVersion: 4 });
    expect(await fulfil.send({ orderId, requestedBy: 'root' })).to.include({ status: 'sent' });
  });

  it('lets an admin send confirmed orders only', async () => {
    const fulfil = new FulfilOrder(orders, clock, rules);
    const steps = new OrderSteps(orders, clock);
    expect(await failure(fulfil.send({ orderId, requestedBy: 'root' }))).to.include({
      code: 'order_not_sendable',
      message: 'The order waits for its payment. Only a confirmed order can be sent.',
    });
    await steps.take(orderId, { type: 'confirm', paid: { amount: '207.00', currency: 'EUR' } });
    expect(await fulfil.send({ orderId, requestedBy: 'root' })).to.include({ status: 'sent' });
    expect(await fulfil.send({ orderId, requestedBy: 'root' })).to.include({ status: 'sent', version: 3 });
  });
});
