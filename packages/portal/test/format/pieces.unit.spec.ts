import type { OrderResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { piecesLeft, piecesText } from '../../src/format/pieces.js';
import { hasLostGoods, isWholeOrder, piecesToReturn } from '../../src/pages/shop/changeable-pieces.js';

const items: OrderResponse['items'] = [
  { name: 'Shipping', price: '4.90', quantity: 1, kind: 'shipping' },
  { name: 'Mug', price: '9.00', quantity: 10, kind: 'goods', sent: 5, cancelled: 3, returned: 1 },
  { name: 'Tea', price: '5.00', quantity: 1, kind: 'goods', sent: 1 },
  { name: 'Gift wrap', price: '2.00', quantity: 1, kind: 'fee' },
];

describe('The pieces of an order', () => {
  it('are left to send if they are goods, and neither sent nor cancelled', () => {
    expect(piecesLeft({ items })).to.deep.equal([{ line: 1, quantity: 2 }]);
  });

  it('are named with their details if they share a name, without empty values and keys for staff', () => {
    const pen = { name: 'Pen', price: '20.00', quantity: 1, kind: 'goods' } as const;
    const engraved = { ...pen, sku: 'PEN', metadata: { engraving: 'Good\nluck', note: '', _bin: 'A4' } };
    const order = { items: [pen, engraved, { ...engraved, name: 'Cup' }] };
    expect(piecesText(order, piecesLeft(order))).to.equal('1 × Pen · 1 × Pen (PEN, engraving: Good, luck) · 1 × Cup');
  });

  it('were given up if some were cancelled or returned, or if the order is cancelled', () => {
    const tea = items.slice(2, 3);
    expect(hasLostGoods({ status: 'delivered', items })).to.equal(true);
    expect(hasLostGoods({ status: 'cancelled', items: [] })).to.equal(true);
    expect(hasLostGoods({ status: 'delivered', items: tea })).to.equal(false);
  });

  it('are the whole order if no goods would remain and none were sent, whatever happens to the postage', () => {
    const [shipping, mugs] = [
      { line: 0, quantity: 1 },
      { line: 1, quantity: 2 },
    ];
    const unsent = {
      items: [items[0], { name: 'Mug', price: '9.00', quantity: 3, kind: 'goods', cancelled: 1 }],
    } as OrderResponse;
    expect(isWholeOrder(unsent, [mugs])).to.equal(true);
    expect(isWholeOrder(unsent, [shipping, { ...mugs, quantity: 1 }])).to.equal(false);
    expect(isWholeOrder({ items, fulfilment: 'partial' }, [mugs])).to.equal(false);
    expect([[], [shipping]].map((lines) => isWholeOrder({ items: items.slice(0, 1) }, lines))).to.deep.equal([false, true]);
  });

  it('can be returned if they were sent, and are neither back nor in an open return', () => {
    const returns = ['open', 'cancelled', 'received'].map((status) => ({ status, lines: [{ line: 1, quantity: 2 }] }));
    expect(piecesToReturn({ items, returns } as OrderResponse)).to.deep.equal([
      { line: 1, quantity: 2 },
      { line: 2, quantity: 1 },
    ]);
  });
});
