import { expect } from 'chai';
import { timersAfter } from '../../../src/adapters/postgres/follow-up-timers.js';
import type { PaymentEvent } from '../../../src/domain/events.js';
import { evolve } from '../../../src/domain/evolve.js';
import { confirmed, requested, stated } from '../../support/events.js';

describe('Timers of a payment', () => {
  it('are cancelled when the order is paid', () => {
    const manual = evolve(undefined, requested(stated.time), 'o1');
    const [attempt, expiry] = [{ cancel: 'attempt-a1' }, { cancel: 'expiry-o1' }];
    expect(timersAfter(confirmed('card', 'a1', 'ref'), 'o1', manual)).to.deep.equal([attempt, expiry]);
    expect(timersAfter(confirmed('elsewhere', null, null), 'o1', manual)).to.deep.equal([expiry]);
  });

  it('expire the payment after a declined card, because it does not expire during a charge', () => {
    const manual = evolve(undefined, requested(stated.time), 'o1');
    const failed: PaymentEvent = { type: 'payment.attempt-failed', ...stated, data: { attemptId: 'a1', code: 'card_declined' } };
    const expiry = { key: 'expiry-o1', type: 'payment.expiry-due', subject: 'o1', due: new Date(stated.time) };
    expect(timersAfter(failed, 'o1', manual)).to.deep.equal([{ cancel: 'attempt-a1' }, { set: expiry }]);
    expect(timersAfter(failed, 'o1', undefined)).to.deep.equal([{ cancel: 'attempt-a1' }]);
  });
});
