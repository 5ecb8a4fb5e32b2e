import { expect } from 'chai';
import { openRefundWarning, otherRefundsOf, reducedInvoiceOf, suggestRefund } from '../../src/pages/shop/refund-suggestion.js';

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
  it('leave out what was rounded up for the payment gateway', () => {
    const cancellations = [{ number: 1, lines: [], refund: '3.333', createdAt: '' }];
    const other = (refunded: string) =>
      otherRefundsOf({ currency: 'KWD', cancellations, payment: { status: 'confirmed', refunded } });
    expect(['0.000', '3.340', '4.333'].map(other)).to.deep.equal(['0.000', '0.000', '1.000']);
  });

  it('are not hidden by an open refund for pieces, and the admin is warned of that one', () => {
    const cancellations = [{ number: 1, lines: [], refund: '1000', createdAt: '' }];
    const open = { amount: '1000', status: 'failed', reason: 'items_cancelled' } as const;
    const paid = { amount: '1000', status: 'succeeded', reason: 'requested' } as const;
    const order = { currency: 'JPY', cancellations, payment: { status: 'confirmed', refunded: '1000' } } as const;
    expect(otherRefundsOf(order, [open, paid])).to.equal('1000');
    expect(openRefundWarning([open, paid], 'JPY')).to.match(/an open refund of \D*1,000\. A new refund comes in addition/);
    expect(openRefundWarning([paid], 'JPY')).to.equal(undefined);
  });
});

describe('The suggested refund', () => {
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
