import { expect } from 'chai';
import { breakdownOf, isZero, lessVoucher, refundableOf, showMoney } from '../../src/format/money.js';
import { priceProblem, totalOf } from '../../src/format/typed-numbers.js';

describe('Money', () => {
  it('is shown exactly, with all decimals of its currency', () => {
    expect(showMoney('207.00', 'EUR', 'en-GB')).to.equal('€207.00');
    expect(showMoney('100', 'JPY', 'en-GB')).to.equal('JP¥100');
    expect(showMoney('1.500', 'KWD', 'en-GB')).to.equal('KWD\u00a01.500');
    expect(showMoney('99999999999999.99', 'EUR', 'en-GB')).to.equal('€99,999,999,999,999.99');
  });

  it('is summed without rounding errors', () => {
    const lines = [
      { price: '0.10', quantity: 3 },
      { price: '0.20', quantity: 1 },
    ];
    expect(totalOf(lines, 'EUR')).to.equal('0.50');
    expect(totalOf([{ price: '120', quantity: 3 }], 'JPY')).to.equal('360');
  });

  it('is summed without the lines that are not complete', () => {
    const lines = [
      { price: '', quantity: 1 },
      { price: '2.1.', quantity: 1 },
      { price: '4', quantity: Number.NaN },
      { price: ' 5.5 ', quantity: 2 },
    ];
    expect(totalOf(lines, 'EUR')).to.equal('11.00');
  });

  it('has no sum if the sum is too large to be exact', () => {
    expect(totalOf([{ price: '99999999.99', quantity: 1_000_000_000 }], 'EUR')).to.equal(null);
  });

  it('offers neither a stopped refund nor a waived rest for a refund, and leaves out a second payment', () => {
    const stopped = { id: 'r1', amount: '5.00', status: 'failed', reason: 'requested', createdAt: '' } as const;
    const second = { ...stopped, surplus: { reference: 'pi_2', currency: 'EUR' } };
    expect(refundableOf({ amount: '20.00', currency: 'EUR', refunds: [stopped, second] })).to.equal('15.00');
    expect(refundableOf({ amount: '0.30', waived: '0.30', currency: 'EUR', refunds: [] })).to.equal('0.00');
  });

  it('must be typed with the decimals of its currency', () => {
    expect(priceProblem('12.34', 'EUR')).to.equal(null);
    expect(priceProblem('12.3456', 'EUR')).to.equal('EUR has 2 decimals');
    expect(priceProblem('12.3', 'JPY')).to.equal('JPY has no decimals');
    expect(priceProblem('', 'KWD')).to.equal('Enter an amount like 207.000');
    expect(priceProblem('0.00', 'EUR')).to.equal('Enter an amount above zero');
  });

  it('is never negative after a voucher', () => {
    expect(lessVoucher('20.00', '5.00', 'EUR')).to.equal('15.00');
    expect(lessVoucher('3.00', '5.00', 'EUR')).to.equal('0.00');
  });

  it('is zero with any number of decimals', () => {
    expect([isZero('0.00'), isZero('0'), isZero('0.01')]).to.deep.equal([true, true, false]);
  });
});

describe('The money of an order', () => {
  const order = { amount: '100.00', discount: '5.00', currency: 'EUR' };
  const refund = (amount: string, status: 'succeeded' | 'failed') => ({
    id: amount,
    amount,
    status,
    reason: 'requested',
    createdAt: '',
  });

  it('is due less the discount, and not charged, before the payment', () => {
    const breakdown = { amount: '100.00', discount: '5.00', due: '95.00', charged: '0.00', refunded: '0.00' };
    expect(breakdownOf(order, undefined)).to.deep.equal(breakdown);
  });

  it('is charged only by a captured payment', () => {
    expect(breakdownOf(order, { amount: '95.00', status: 'confirmed', refunds: [] }).charged).to.equal('95.00');
    expect(breakdownOf(order, { amount: '95.00', status: 'voided', refunds: [] }).charged).to.equal('0.00');
  });

  it('is refunded by the sum of the successful refunds', () => {
    const refunds = [refund('0.10', 'succeeded'), refund('0.20', 'succeeded'), refund('50.00', 'failed')];
    expect(breakdownOf(order, { amount: '95.00', status: 'confirmed', refunds }).refunded).to.equal('0.30');
  });
});
