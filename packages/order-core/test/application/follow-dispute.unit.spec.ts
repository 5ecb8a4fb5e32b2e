import { expect } from 'chai';
import { FollowDispute } from '../../src/application/follow-dispute.js';
import { OrderSteps } from '../../src/application/order-steps.js';
import { holdReasonOf } from '../../src/domain/holds.js';
import { clock, createCancelOrder, InMemoryOrders, placeFirstOrder } from '../support/orders.js';

describe('FollowDispute', () => {
  for (const [title, end, status, holdReason] of [
    ['releases the order after a win', { outcome: 'won' }, 'confirmed', null],
    ['releases the order if only a surplus was lost', { outcome: 'lost', surplus: true }, 'confirmed', null],
    ['keeps the order on hold after a partial loss', { outcome: 'lost' }, 'confirmed', 'dispute_lost'],
    ['cancels the order if nothing is left of its payment', { outcome: 'lost', reversed: true }, 'cancelled', null],
  ] as const)
    it(title, async () => {
      const orders = new InMemoryOrders();
      const steps = new OrderSteps(orders, clock);
      const dispute = new FollowDispute(steps, createCancelOrder(orders));
      await placeFirstOrder(orders);
      await steps.take('o1', { type: 'confirm', paid: { amount: '207.00', currency: 'EUR' } });
      expect(holdReasonOf(await dispute.opened('o1', 'du_1', 3))).to.equal('dispute');

      const order = await dispute.closed('o1', { disputeId: 'du_1', reversed: false, ...end }, 4);
      expect([order.status, holdReasonOf(order)]).to.deep.equal([status, holdReason]);
    });
});
