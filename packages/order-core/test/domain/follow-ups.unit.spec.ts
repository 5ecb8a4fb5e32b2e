import { expect } from 'chai';
import { followUpsOf } from '../../src/domain/follow-ups.js';
import type { OrderEvent } from '../../src/domain/order.js';
import type { ShopRules } from '../../src/domain/rules.js';

const after = (type: OrderEvent['type'], fulfilment: ShopRules['fulfilment'] = 'timer', actor = 'order') =>
  followUpsOf({ type, time: new Date(100).toISOString(), actor } as OrderEvent, fulfilment, { dispatch: 1, delivery: 2 });

const noDispatch = { type: 'call-off', step: 'dispatch' };
const noDelivery = { type: 'call-off', step: 'delivery' };

describe('The follow-ups of an order', () => {
  it('plan the dispatch after the payment, and again after each hold', () => {
    expect(after('order.created')).to.deep.equal([]);
    expect(after('order.confirmed')).to.deep.equal([{ type: 'dispatch', at: new Date(101) }]);
    expect(after('order.released')).to.deep.equal([{ type: 'dispatch', at: new Date(101) }]);
  });

  it('plan the delivery of a sent order', () => {
    expect(after('order.sent')).to.deep.equal([noDispatch, { type: 'delivery', at: new Date(102) }]);
  });

  it('call off the steps that are no longer needed', () => {
    expect(after('order.cancelled')).to.deep.equal([noDispatch, noDelivery]);
    expect(after('order.delivered', 'timer', 'depot')).to.deep.equal([noDelivery]);
    expect(after('order.delivered')).to.deep.equal([]);
  });

  it('plan nothing with manual fulfilment, but still call off what was planned before', () => {
    expect(after('order.confirmed', 'manual')).to.deep.equal([]);
    expect(after('order.sent', 'manual')).to.deep.equal([noDispatch]);
  });
});
