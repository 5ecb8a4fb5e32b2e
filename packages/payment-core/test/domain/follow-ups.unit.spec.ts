import { expect } from 'chai';
import type { PaymentEvent } from '../../src/domain/events.js';
import { evolve } from '../../src/domain/evolve.js';
import { followUpsOf } from '../../src/domain/follow-ups.js';
import type { PaymentState } from '../../src/domain/payment.js';
import { charge, confirmed, requested, stated } from '../support/events.js';

describe('The follow-ups of a payment', () => {
  it('are not needed when a policy decides', () => {
    const declined: PaymentEvent = {
      type: 'payment.declined',
      ...stated,
      data: { ...charge, decision: { policy: 'parity', reason: 'the total is odd', seed: null } },
    };
    for (const event of [confirmed('always', null, null), declined]) expect(followUpsOf(event, undefined)).to.deep.equal([]);
  });

  it('carry out a refund at once, unless an admin must pay it', () => {
    const data = { refundId: 'r1', amount: '5.00', reason: 'order_cancelled' };
    const refund = { type: 'payment.refund-requested', ...stated, data } as const;
    expect(followUpsOf(refund, undefined)).to.deep.equal([
      { type: 'carry-out-refund', refundId: 'r1', at: new Date(stated.time) },
    ]);
    expect(followUpsOf({ ...refund, data: { ...data, manual: true } }, undefined)).to.deep.equal([]);
  });

  it('read a changed report again at once only while a refund waits to be sent, and not for ever', () => {
    const data = { ...charge, disputeId: 'd1', reason: 'general', refundable: true };
    const disputed: PaymentEvent = { type: 'payment.disputed', ...stated, data };
    const refund: PaymentEvent = {
      type: 'payment.refund-requested',
      ...stated,
      data: { refundId: 'r1', amount: '5.00', reason: 'requested' },
    };
    const pauseAfter = (...events: PaymentEvent[]): number => {
      const history = [requested(null), confirmed('card', 'a1', 'ref'), ...events];
      const payment = history.reduce<PaymentState>((state, event) => evolve(state, event, 'o1'), undefined);
      const [next] = followUpsOf(disputed, payment);
      return next && 'at' in next ? next.at.getTime() - Date.parse(stated.time) : Infinity;
    };
    expect(pauseAfter(disputed)).to.equal(3_600_000);
    expect(pauseAfter(refund, disputed)).to.equal(0);
    expect(pauseAfter(refund, ...Array.from({ length: 100 }, () => disputed))).to.equal(600_000);
  });
});
