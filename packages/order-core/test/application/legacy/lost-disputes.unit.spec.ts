import { expect } from 'chai';
import sinon from 'sinon';
import { ShipOrderAfterLostDisputes } from '../../../src/application/legacy/lost-disputes.js';
import { OrderSteps } from '../../../src/application/order-steps.js';
import { holdReasonOf } from '../../../src/domain/holds.js';
import type { PaymentSummary } from '../../../src/domain/payment-summary.js';
import { clock, InMemoryOrders, placeFirstOrder } from '../../support/orders.js';

describe('ShipOrderAfterLostDisputes', () => {
  const prepare = async (wasDisputed: boolean, lostDisputes: PaymentSummary['lostDisputes']) => {
    const orders = new InMemoryOrders();
    const steps = new OrderSteps(orders, clock);
    await placeFirstOrder(orders);
    await steps.take('o1', { type: 'confirm', paid: { amount: '207.00', currency: 'EUR' } });
    if (wasDisputed) {
      await steps.take('o1', { type: 'hold', disputeId: 'du_1', paymentVersion: 3 });
      await steps.take('o1', { type: 'release', disputeId: 'du_1', paymentVersion: 4 });
    }
    const payments = { of: sinon.fake.resolves(new Map([['o1', { lostDisputes } as PaymentSummary]])) };
    const ship = new ShipOrderAfterLostDisputes(orders, clock, { placement: 'customer', fulfilment: 'timer' }, payments);
    return { ship, readPayments: payments.of, change: sinon.spy(orders, 'change') };
  };
  afterEach(() => sinon.restore());

  it('sends an order that was never disputed with one call of the repository', async () => {
    const { ship, readPayments, change } = await prepare(false, []);
    expect(await ship.send('o1')).to.include({ status: 'sent' });
    expect([change.callCount, readPayments.callCount]).to.deep.equal([1, 0]);
  });

  it('sends an order whose dispute was won', async () => {
    const { ship } = await prepare(true, []);
    expect(await ship.send('o1')).to.include({ status: 'sent' });
  });

  it('holds an order again that an earlier release let go after a lost dispute', async () => {
    const { ship } = await prepare(true, [{ disputeId: 'du_1', paymentVersion: 4 }]);
    const order = await ship.send('o1');
    expect([order.status, holdReasonOf(order)]).to.deep.equal(['confirmed', 'dispute_lost']);
  });
});
