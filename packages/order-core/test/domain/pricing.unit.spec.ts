import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import { priceOrder } from '../../src/domain/pricing.js';

const refusal = (price: () => unknown): DomainError => {
  try {
    price();
  } catch (error) {
    if (error instanceof DomainError) return error;
  }
  throw new Error('the price was accepted');
};

describe('priceOrder', () => {
  const tea = { name: 'tea', price: '3.33', quantity: 3 };

  it('returns the amount or the sum of the items; both must agree', () => {
    expect(priceOrder({ currency: 'EUR', amount: 207 })).to.deep.equal({ amount: '207.00', items: [] });
    expect(priceOrder({ currency: 'EUR', items: [tea] })).to.deep.equal({ amount: '9.99', items: [tea] });
    expect(priceOrder({ currency: 'EUR', amount: '9.99', items: [tea] }).amount).to.equal('9.99');
    expect(priceOrder({ currency: 'JPY', items: [{ name: 'tea', price: 120, quantity: 2 }] }).amount).to.equal('240');
    expect(priceOrder({ currency: 'EUR', amount: '99999999.99' }).amount).to.equal('99999999.99');
    expect(priceOrder({ currency: 'KWD', amount: '99999999.990' }).amount).to.equal('99999999.990');
  });

  it('rejects an amount that is not the sum of the items', () => {
    expect(refusal(() => priceOrder({ currency: 'EUR', amount: '10', items: [tea] }))).to.include({
      kind: 'unprocessable',
      code: 'total_mismatch',
    });
  });

  it('takes discounts down to a total of zero, where they are allowed', () => {
    const priced = (price: string | number, quantity = 1) =>
      priceOrder({ currency: 'EUR', mayDiscount: true, items: [tea, { name: 'off', price, quantity }] });
    expect(priced(-1.5, 2)).to.deep.equal({
      amount: '6.99',
      items: [tea, { name: 'off', price: '1.50', quantity: 2, isDiscount: true }],
    });
    expect(priced('-9.99').amount).to.equal('0.00');
    expect(priced('-0.00').items[1]).to.not.have.property('isDiscount');
    expect(refusal(() => priced(-10)).errors[0]?.path).to.equal('items');
    expect(refusal(() => priced('-1.001')).errors[0]?.path).to.equal('items.1.price');
  });

  const faults = {
    amount: [
      {},
      { amount: 0 },
      { amount: '0.00' },
      { amount: -1 },
      { amount: '1.001' },
      { amount: '100000000' },
      { amount: 'ten' },
    ],
    'items.0.price': [{ items: [{ ...tea, price: -1 }] }, { items: [{ ...tea, price: '1.234' }] }],
    items: [
      { items: [{ ...tea, price: 0 }] },
      { items: [{ ...tea, price: '99999999.99', quantity: 2 }] },
      { items: [{ ...tea, price: '99999999.99', quantity: 1_000_000 }] },
    ],
  };
  for (const [path, inputs] of Object.entries(faults))
    for (const input of inputs)
      it(`names ${path} in ${JSON.stringify(input)}`, () => {
        expect(refusal(() => priceOrder({ currency: 'EUR', ...input })).errors[0]).to.have.property('path', path);
      });

  it('names an invalid currency, and an amount above the maximum of any currency', () => {
    expect(refusal(() => priceOrder({ currency: 'ABC', amount: 1 })).errors[0]?.path).to.equal('currency');
    expect(refusal(() => priceOrder({ currency: 'JPY', amount: '100000000' })).errors[0]?.path).to.equal('amount');
    expect(refusal(() => priceOrder({ currency: 'KWD', amount: '99999999.991' })).errors[0]?.path).to.equal('amount');
  });
});
