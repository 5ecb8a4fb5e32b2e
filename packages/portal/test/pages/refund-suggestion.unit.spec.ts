import type { OrderResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { openRefundWarning, otherRefundsOf, reducedInvoiceOf, suggestRefund } from '../../src/pages/shop/refund-suggestion.js';
import { packingBadges } from '../../src/pages/shop/words.js';
import { useLanguage } from '../support/language.js';

const mugs = { name: 'Mug', price: '12.00', quantity: 3, netAmount: '32.00' };
const suggest = (item: object, quantity: number, currency = 'EUR') =>
  suggestRefund({ currency, items: [{ ...mugs, ...item }] }, [{ line: 0, quantity }]);

describe('A corrected invoice', () => {
  it('leaves out what the cancelled and returned pieces cost', () => {
    const reduced = (item: object) => reducedInvoiceOf({ currency: 'EUR', items: [{ ...mugs, ...item }] }, '36.90');
    expect([{}, { cancelled: 1 }, { cancelled: 1, returned: 2 }].map(reduced)).to.deep.equal([undefined, '26.24', '4.90']);
  });
});

describe('The refunds apart from those for pieces', () => {
  useLanguage('en-GB');

  it('leave out what was rounded up for the payment gateway', () => {
    const cancellations = [{ number: 1, lines: [], refund: '3.333', createdAt: '' }];
    const other = (refunded: string) =>
      otherRefundsOf({ currency: 'KWD', cancellations, payment: { status: 'confirmed', refunded } });
    expect(['0.000', '3.340', '4.333'].map(other)).to.deep.equal(['0.000', '0.000', '1.000']);
  });

  it('leave out a chargeback that the customer has paid again', () => {
    const order = { currency: 'EUR', payment: { status: 'confirmed', refunded: '70.00', repaid: '70.00' } } as const;
    expect(otherRefundsOf(order)).to.equal('0.00');
  });

  it('are not hidden by an open refund for pieces, and the admin is warned of that one', () => {
    const cancellations = [{ number: 1, lines: [], refund: '1000', createdAt: '' }];
    const open = { amount: '1000', status: 'failed', reason: 'items_cancelled' } as const;
    const paid = { amount: '1000', status: 'succeeded', reason: 'requested' } as const;
    const order = {
      currency: 'JPY',
      cancellations,
      payment: { status: 'confirmed', refunded: '1000', owedForItems: '1000' },
    } as const;
    expect(otherRefundsOf(order)).to.equal('1000');
    expect(openRefundWarning([open, paid], 'JPY')).to.match(/an open refund of \D*1,000\. A new refund comes in addition/);
    expect(openRefundWarning([paid], 'JPY')).to.equal(undefined);
  });
});

describe('The warning for a packer after the mug was cancelled', () => {
  const items = [
    { name: 'Mug', price: '30.00', quantity: 1, netAmount: '30.00', kind: 'goods', cancelled: 1 },
    { name: 'Teapot', price: '70.00', quantity: 1, netAmount: '70.00', kind: 'goods' },
    { name: 'Postage', price: '4.90', quantity: 1, netAmount: '4.90', kind: 'shipping' },
  ];
  const warningOf = (refund: string, refunded: string, more: object = {}): string | undefined => {
    const cancellations = [{ number: 1, lines: [{ line: 0, quantity: 1 }], refund, createdAt: '' }];
    const order = { amount: '104.90', discount: '0.00', currency: 'EUR', items, cancellations, payment: { refunded }, ...more };
    return packingBadges(order as unknown as OrderResponse).find(({ tone }) => tone === 'bad')?.text;
  };

  for (const [name, refund, refunded, warning] of [
    ['the mug', '30.00', '30.00', undefined],
    ['the mug and the postage', '34.90', '34.90', undefined],
    ['a part of the teapot too', '34.91', '34.91', 'Has a refund'],
    ['everything', '104.90', '104.90', 'Nothing is paid'],
    ['everything, while the money has not left', '104.90', '0.00', 'Nothing is paid'],
    ['more than was paid', '3000.00', '104.90', 'Nothing is paid'],
  ] as const)
    it(`is ${warning ?? 'absent'} for a refund of ${name}`, () => {
      expect(warningOf(refund, refunded)).to.equal(warning);
    });

  it('tells an unpaid refund for the mug from a paid refund for something else', () => {
    const whileUnpaid = (refunded: string) => warningOf('30.00', refunded, { payment: { refunded, owedForItems: '30.00' } });
    expect(['0.00', '10.00', '74.90'].map(whileUnpaid)).to.deep.equal([undefined, 'Has a refund', 'Nothing is paid']);
  });

  it('is absent if a voucher paid the order', () => {
    expect(warningOf('0.00', '0.00', { discount: '104.90' })).to.equal(undefined);
  });
});

describe('The suggested refund', () => {
  useLanguage('en-GB');

  it('is what the customer paid for the pieces after discounts, rounded down', () => {
    const { total, lines } = suggest({}, 2);
    expect(total).to.equal('21.32');
    expect(lines[0]?.explanation).to.match(/paid \D*32.00.*36.00.* less \D*4.00.* for 3, so \D*10.66\D* each\.$/);
  });

  it('gives the rest of the division to the piece that empties its line, and says so', () => {
    const { total, lines } = suggest({ cancelled: 1, returned: 1 }, 1);
    expect(total).to.equal('10.68');
    expect(lines[0]?.explanation).to.match(/The last piece gets the \D*0.02/);
  });

  it('has the decimals of the currency', () => {
    expect(suggest({ price: '400', netAmount: '1000' }, 1, 'JPY').total).to.equal('333');
  });
});
