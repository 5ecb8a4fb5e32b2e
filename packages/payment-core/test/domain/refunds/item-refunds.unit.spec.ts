import { formatMoney } from '@ordermill/kernel';
import { expect } from 'chai';
import fc from 'fast-check';
import { type StoredPayment, sumOf } from '../../../src/domain/payment.js';
import { confirmed, items, refundAmounts, take, yen } from '../steps.js';

describe('Refunds for items at a gateway that pays only multiples of 10', () => {
  const dinars = { ...yen, amount: '10.000', currency: 'KWD' };
  const refund = (payment: StoredPayment, amounts: readonly string[]): StoredPayment =>
    take(payment, ...amounts.map((amount, index) => items(index, amount, { gatewayStep: 10, isNamed: true })));

  it('add up to the payment if all pieces go', () => {
    expect(refundAmounts(refund(confirmed('card', dinars), ['3.333', '3.333', '3.334']))).to.deep.equal([
      '3.340',
      '3.330',
      '3.330',
    ]);
  });

  it('stop only if a named amount exceeds what is left', () => {
    const statuses = (last: string) =>
      refund(confirmed('card', dinars), ['3.333', '3.333', last]).refunds.map(({ status }) => status);
    expect(statuses('3.334')).to.deep.equal(['pending', 'pending', 'pending']);
    expect(statuses('3.335')).to.deep.equal(['pending', 'pending', 'failed']);
  });

  it('are never too little, and too much by less than one step in all', () => {
    const property = fc.property(fc.array(fc.nat(1_000), { maxLength: 10 }), (minors) => {
      const amounts = minors.map((minor) => formatMoney({ minor, currency: 'KWD' }));
      const { refunds } = refund(confirmed('card', dinars), amounts);
      expect(refunds.filter(({ amount }) => !amount.endsWith('0'))).to.deep.equal([]);
      expect(refunds.filter(({ status }) => status !== 'pending')).to.deep.equal([]);
      expect(sumOf(refunds, 'KWD').minor - minors.reduce((sum, minor) => sum + minor, 0)).to.be.within(0, 9);
    });
    fc.assert(property, { seed: 44 });
  });

  it('stay exact if the money goes back by hand', () => {
    expect(refundAmounts(refund(confirmed('elsewhere', dinars), ['3.333']))).to.deep.equal(['3.333']);
  });
});
