import { expect } from 'chai';
import { decide } from '../../../src/domain/decide.js';
import { after } from '../../../src/domain/evolve.js';
import { at, cancel, confirmed, items, refundAmounts, type Step, take } from '../steps.js';

describe('An invoice whose order has lost items', () => {
  const receive =
    (amount: string): Step =>
    (payment) =>
      decide({ type: 'receive', reference: 'transfer 7', amount, actor: 'ann', at }, payment);
  const reduced = take(confirmed('credit-limit'), items(1, '0'));

  it('is settled with less, and only that money goes back after a cancellation', () => {
    const paid = take(reduced, receive('70'), receive('70'));
    expect(paid).to.include({ status: 'confirmed', policy: 'elsewhere', waived: '30' });
    expect(refundAmounts(take(paid, cancel(false)))).to.deep.equal(['70']);
  });

  it('takes a transfer as a repeat if 0.11.0 stored its reference as "erased"', () => {
    const paid = take(reduced, (payment) =>
      decide({ type: 'receive', reference: 'erased', amount: '70', actor: 'ann', at }, payment),
    );
    expect(take(paid, receive('70'))).to.deep.equal(paid);
  });

  it('is fully refunded when the smaller amount has gone back', () => {
    const paid = take(reduced, receive('70'));
    const events = decide({ type: 'refund', request: { refundId: 'r9', reason: 'requested' }, actor: 'ann', at }, paid);
    expect(events.map(({ type }) => type)).to.deep.equal(['payment.refunded', 'payment.reversed']);
    expect(after(paid, events)).to.include({ status: 'refunded' });
  });

  it('is settled with nothing if all goods came back', () => {
    expect(take(reduced, receive('0'))).to.include({ status: 'confirmed', policy: 'elsewhere', waived: '100' });
  });

  it('takes no more than is due, and another invoice takes no instalment', () => {
    expect(() => take(reduced, receive('101'))).to.throw('at most the 100 JPY');
    expect(() => take(confirmed('credit-limit'), receive('70'))).to.throw('must be 100 JPY');
    expect(take(confirmed('credit-limit'), receive('100'))).to.not.have.property('waived');
  });
});
