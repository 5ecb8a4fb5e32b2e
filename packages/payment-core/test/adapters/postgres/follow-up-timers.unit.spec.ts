import { expect } from 'chai';
import { timersAfter } from '../../../src/adapters/postgres/follow-up-timers.js';
import { evolve } from '../../../src/domain/evolve.js';
import type { PaymentEvent, PaymentState } from '../../../src/domain/payment.js';

const stated = { time: '2026-01-02T03:04:05.678Z', actor: 'payment' };
const charge = { userId: 'ada', amount: '20.00', currency: 'EUR' };
const requested = (expiresAt: string | null): PaymentEvent => ({
  type: 'payment.requested',
  ...stated,
  data: { ...charge, paymentMode: 'manual', expiresAt },
});
const confirmed = (policy: string, attemptId: string | null, reference: string | null): PaymentEvent => ({
  type: 'payment.confirmed',
  ...stated,
  data: { ...charge, decision: { policy, reason: 'it is right', seed: null }, attemptId, reference },
});

describe('Timers of a payment', () => {
  it('are not needed when a policy decides', () => {
    const declined: PaymentEvent = {
      type: 'payment.declined',
      ...stated,
      data: { ...charge, decision: { policy: 'parity', reason: 'the total is odd', seed: null } },
    };
    for (const event of [confirmed('always', null, null), declined])
      expect(timersAfter(event, 'o1', undefined)).to.deep.equal([]);
  });

  it('are cancelled when the order is paid', () => {
    const manual = evolve(undefined, requested(stated.time), 'o1');
    const [attempt, expiry] = [{ cancel: 'attempt-a1' }, { cancel: 'expiry-o1' }];
    expect(timersAfter(confirmed('card', 'a1', 'ref'), 'o1', manual)).to.deep.equal([attempt, expiry]);
    expect(timersAfter(confirmed('elsewhere', null, null), 'o1', manual)).to.deep.equal([expiry]);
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
      const [timer] = timersAfter(disputed, 'o1', payment);
      return timer && 'set' in timer ? timer.set.due.getTime() - Date.parse(stated.time) : Infinity;
    };
    expect(pauseAfter(disputed)).to.equal(3_600_000);
    expect(pauseAfter(refund, disputed)).to.equal(0);
    expect(pauseAfter(refund, ...Array.from({ length: 100 }, () => disputed))).to.equal(600_000);
  });

  it('expire the payment after a declined card, because it does not expire during a charge', () => {
    const manual = evolve(undefined, requested(stated.time), 'o1');
    const failed: PaymentEvent = { type: 'payment.attempt-failed', ...stated, data: { attemptId: 'a1', code: 'card_declined' } };
    const expiry = { key: 'expiry-o1', type: 'payment.expiry-due', subject: 'o1', due: new Date(stated.time) };
    expect(timersAfter(failed, 'o1', manual)).to.deep.equal([{ cancel: 'attempt-a1' }, { set: expiry }]);
    expect(timersAfter(failed, 'o1', undefined)).to.deep.equal([{ cancel: 'attempt-a1' }]);
  });
});
