import { expect } from 'chai';
import { orderListQuery, placeOrderBody } from '../../src/index.js';

const faultsOf = (body: unknown): readonly string[] => {
  const { error } = placeOrderBody.safeParse(body);
  return (error?.issues ?? []).flatMap((issue) => (issue.code === 'unrecognized_keys' ? issue.keys : [issue.path.join('.')]));
};

describe('the body of POST /api/orders', () => {
  it('adds defaults', () => {
    expect(placeOrderBody.parse({ amount: 207 })).to.deep.equal({
      amount: 207,
      currency: 'EUR',
      description: '',
      paymentMode: 'auto',
      voucherCode: null,
    });
    expect(placeOrderBody.parse({ items: [{ name: ' tea ', price: '1' }] }).items).to.deep.equal([
      { name: 'tea', price: '1', quantity: 1 },
    ]);
  });

  it('reads codes as people type them', () => {
    for (const voucherCode of ['7gkqm2xw94tb', ' 7GKQ M2XW\u00A094TB\r\n', '7GKQ–M2XW − 94TB\u200B'])
      expect(placeOrderBody.parse({ amount: ' 5 ', currency: 'eur ', paymentMode: 'Manual', voucherCode })).to.include({
        amount: '5',
        currency: 'EUR',
        paymentMode: 'manual',
        voucherCode: '7GKQ-M2XW-94TB',
      });
  });

  it('refuses too many items without checking each', () => {
    expect(faultsOf({ items: Array.from({ length: 1_001 }, () => ({})) })).to.deep.equal(['items']);
  });

  it('counts characters, not UTF-16 units', () => {
    expect(faultsOf({ amount: 1, description: '🫖'.repeat(500) })).to.deep.equal([]);
    expect(faultsOf({ amount: 1, description: '🫖'.repeat(501) })).to.deep.equal(['description']);
  });

  const bad: readonly (readonly [unknown, string])[] = [
    [{ amount: null }, 'amount'],
    [{ amount: true }, 'amount'],
    ...[-5, '1e2', 'NaN', '1,00', '', Infinity].map((amount) => [{ amount }, 'amount'] as const),
    [{ amount: 1, extra: 1 }, 'extra'],
    [{ amount: 1, paymentMode: 'later' }, 'paymentMode'],
    [{ items: [] }, 'items'],
    ...['key:shop', 'storefront:', ' ', 'a\nb'].map((id) => [{ customer: { id } }, 'customer.id'] as const),
    [{ customer: { id: 'ada', email: 'ada' } }, 'customer.email'],
    ...['UK', 'DEU', 'ß'].map((country) => [{ shippingAddress: { country } }, 'shippingAddress.country'] as const),
    [{ billingAddress: { country: 'UK' } }, 'billingAddress.country'],
    [{ items: [{ name: 'tea', price: 1, metadata: { taxRate: 7 } }] }, 'items.0.metadata.taxRate'],
    [{ metadata: { gift: true } }, 'metadata.gift'],
    [{ metadata: Object.fromEntries(Array.from({ length: 21 }, (_, index) => [index, ''])) }, 'metadata'],
    [JSON.parse('{"metadata": {"__proto__": "x"}}'), 'metadata'],
    [{ items: Array.from({ length: 1_001 }, () => ({ name: 'tea', price: 1 })) }, 'items'],
    [{ items: [{ name: 'x'.repeat(201), price: 1 }] }, 'items.0.name'],
    [{ items: [{ name: ' ', price: 1 }] }, 'items.0.name'],
    [{ items: [{ name: 'tea' }] }, 'items.0.price'],
    [{ items: [{ name: 'tea', price: 1, quantity: 1.5 }] }, 'items.0.quantity'],
    [{ items: [{ name: 'tea', price: 1, quantity: 0 }] }, 'items.0.quantity'],
    [{ items: [{ name: 'tea', price: 1, size: 'L' }] }, 'size'],
    [{ amount: 1, description: 'x'.repeat(501) }, 'description'],
  ];
  for (const [body, path] of bad)
    it(`names ${path} in ${JSON.stringify(body).slice(0, 80)}`, () => {
      expect(faultsOf(body)).to.include(path);
    });
});

describe('the query of GET /api/orders', () => {
  it('takes limits from 1 to 100 and times in ISO 8601', () => {
    expect(orderListQuery.parse({})).to.deep.equal({ limit: 20 });
    expect(
      orderListQuery.parse({ limit: '100', status: 'sent', createdFrom: '2026-01-01', createdTo: '2026-01-01T10:00:00Z' }).limit,
    ).to.equal(100);
  });

  it('says how to write the + of an offset, which a URL turns into a space', () => {
    const faultOf = (search: string): string | undefined =>
      orderListQuery.safeParse(Object.fromEntries(new URLSearchParams(search))).error?.issues[0]?.message;
    expect(faultOf('createdFrom=2026-01-01T00:00:00+09:00')).to.include('write + as %2B');
    expect(faultOf('createdFrom=2026-01-01T00:00:00%2B09:00')).to.equal(undefined);
    expect(faultOf('createdFrom=2026-01-01T00:00:00')).to.include('a time with its offset');
  });

  for (const query of [
    { limit: '0' },
    { limit: '101' },
    { limit: '1.5' },
    { status: 'lost' },
    { createdFrom: 'today' },
    { page: '2' },
    { limit: ['1', '2'] },
  ])
    it(`refuses ${JSON.stringify(query)}`, () => {
      expect(orderListQuery.safeParse(query).success).to.equal(false);
    });

  it('names all invalid parameters', () => {
    const body = {
      amount: '-1',
      items: [{ name: '', price: '--1' }, { price: 'x' }],
      currency: 7,
      description: null,
      colour: 'red',
    };
    expect(faultsOf(body)).to.have.members([
      'amount',
      'items.0.name',
      'items.0.price',
      'items.1.name',
      'items.1.price',
      'currency',
      'description',
      'colour',
    ]);
  });
});
