import { type OrderResponse, placeOrderBody } from '@ordermill/contracts';
import { expect } from 'chai';
import {
  adoptCustomer,
  buildDraft,
  changeEmail,
  checkEntry,
  emptyAddress,
  emptyEntry,
  emptyItem,
  entryTotal,
  type ItemEntry,
  type OrderEntry,
  prefillReplacement,
  readPrice,
} from '../../src/pages/shop/order-entry.js';
import { otherMetadata, replacedOrderId } from '../../src/pages/shop/replacements.js';

const entryWith = (...items: readonly Partial<ItemEntry>[]): OrderEntry => ({
  ...emptyEntry('EUR'),
  customer: { id: '', name: 'Ada Example', email: '' },
  items: items.map((item, key) => ({ ...emptyItem(key), name: 'Mug', ...item })),
});

describe('The customer of an earlier order', () => {
  const shippingAddress = { name: 'Ada', line1: 'Old Street 1', city: 'Leeds', country: 'GB' };
  const earlier = { userId: 'ada', customer: { name: 'Ada', email: 'ada@example.org' }, shippingAddress } as OrderResponse;

  it('leaves the form again when the email changes', () => {
    const adopted = adoptCustomer(emptyEntry('EUR'), earlier);
    expect([adopted.customer.id, adopted.shippingAddress.line1]).to.deep.equal(['ada', 'Old Street 1']);
    expect(changeEmail(adopted, 'ben@example.org')).to.deep.include({
      customer: { id: '', name: '', email: 'ben@example.org' },
      shippingAddress: emptyAddress,
    });
  });

  it('never replaces or removes a typed address', () => {
    const typed = { ...emptyAddress, line1: 'New Street 2' };
    const adopted = adoptCustomer({ ...emptyEntry('EUR'), shippingAddress: typed }, earlier);
    expect(changeEmail(adopted, 'ben@example.org').shippingAddress).to.deep.equal(typed);
  });
});

describe('An order that an admin enters', () => {
  it('becomes a valid request, with signs on discounts and the customer as the recipient', () => {
    const entry = {
      ...entryWith(
        { price: '1.234,50 €', quantity: ' 2' },
        { kind: 'shipping', price: '4,9' },
        { kind: 'shippingDiscount', price: '4.90' },
        { kind: 'discount', price: '−9' },
      ),
      shippingAddress: { ...emptyAddress, line1: 'Mühlweg 1', city: 'Köln', country: 'de' },
    };
    expect(checkEntry(entry)).to.deep.equal({});
    expect(entryTotal(entry)).to.equal('2460.00');
    const { items = [], customer, shippingAddress } = placeOrderBody.parse(buildDraft(entry, 'storefront:new'));
    expect(items.map(({ price, quantity, kind }) => [price, quantity, kind])).to.deep.equal([
      ['1234.50', 2, 'goods'],
      ['4.90', 1, 'shipping'],
      ['-4.90', 1, 'shipping'],
      ['-9.00', 1, null],
    ]);
    expect(customer).to.deep.equal({ id: 'storefront:new', name: 'Ada Example', email: null });
    expect(shippingAddress).to.include({ name: 'Ada Example', country: 'DE', line2: null });
  });

  for (const typed of ['5', '-5', '– 5,00', '-€5', '€-5.00', '5,-'])
    it(`reads "${typed}" as a discount of 5.00`, () => {
      expect(readPrice({ kind: 'discount', price: typed }, 'EUR').value).to.equal('5.00');
    });

  it('never drops the minus of a line that is not a discount', () => {
    expect(readPrice({ kind: 'goods', price: '-5' }, 'EUR').problem).to.contain('choose the kind Discount');
    expect(readPrice({ kind: 'goods', price: '5,-' }, 'EUR').value).to.equal('5.00');
  });

  it('needs no address, but not half of one', () => {
    const entry = entryWith({ price: '5' });
    expect(buildDraft(entry, 'storefront:new').shippingAddress).to.equal(null);
    expect(checkEntry({ ...entry, shippingAddress: { ...emptyAddress, city: 'Köln' } })).to.have.keys(
      'shippingAddress.line1',
      'shippingAddress.country',
    );
  });

  it('checks a billing address as it does the shipping address', () => {
    const entry = { ...entryWith({ price: '5' }), billingAddress: emptyAddress };
    expect(buildDraft(entry, 'storefront:new').billingAddress).to.equal(null);
    const billingAddress = { ...emptyAddress, city: 'Köln' };
    expect(checkEntry({ ...entry, billingAddress })).to.have.keys('billingAddress.line1', 'billingAddress.country');
  });

  it('trims the keys of metadata and ignores empty rows, but refuses a missing or repeated key', () => {
    const metadata = [
      { id: 0, key: ' _bin ', value: 'A4' },
      { id: 1, key: '', value: ' ' },
    ];
    expect(buildDraft(entryWith({ price: '5', metadata }), 'storefront:new').items?.[0]?.metadata).to.deep.equal({ _bin: 'A4' });
    const faulty = [...metadata, { id: 2, key: '_bin', value: 'B1' }, { id: 3, key: ' ', value: 'Good luck' }];
    expect(checkEntry(entryWith({ price: '5', metadata: faulty }))).to.have.keys(
      'items.0.metadataKeys.2',
      'items.0.metadataKeys.3',
    );
  });

  it('is refused with an ambiguous price or a total below zero', () => {
    expect(checkEntry(entryWith({ price: '1.234' }))).to.have.keys('items.0.price');
    expect(checkEntry(entryWith({ price: '5' }, { kind: 'discount', price: '6' }))).to.have.keys('items');
  });
});

describe('A replacement', () => {
  const original = {
    id: '01a1fcaa-8b52-7417-a60b-52b7150fb667',
    userId: 'storefront:1017',
    currency: 'CHF',
    description: 'Tea set',
    shippingAddress: { name: 'Ada Example', line1: 'Flat 2\n14 Mill Lane', city: 'Leeds', country: 'GB' },
    items: [
      { name: 'Mug', sku: 'MUG', price: '30.00', quantity: 3 },
      { name: 'Postage', price: '4.90', quantity: 1, kind: 'shipping' },
      { name: 'Teapot', price: '70.00', quantity: 1 },
    ],
    parcels: [
      { number: 1, lines: [{ line: 0, quantity: 1 }] },
      {
        number: 2,
        lines: [
          { line: 0, quantity: 2 },
          { line: 2, quantity: 1 },
        ],
      },
    ],
  } as unknown as OrderResponse;
  const piecesOf = ({ items }: OrderEntry): readonly string[] => items.map(({ quantity, name }) => `${quantity} ${name}`);

  it('has the pieces of one parcel or of all, or else the description', () => {
    expect(piecesOf(prefillReplacement(original, 1))).to.deep.equal(['1 Mug']);
    expect(piecesOf(prefillReplacement(original))).to.deep.equal(['3 Mug', '1 Teapot']);
    expect(piecesOf(prefillReplacement({ ...original, items: [], parcels: [] }))).to.deep.equal(['1 Tea set']);
  });

  it('is free, goes to the same customer and address, and names its original', () => {
    const entry = prefillReplacement(original, 2);
    const { customer, shippingAddress, reference, metadata = null } = placeOrderBody.parse(buildDraft(entry, 'storefront:new'));
    expect([entryTotal(entry), entry.currency, customer?.id]).to.deep.equal(['0.00', 'CHF', 'storefront:1017']);
    expect(shippingAddress?.line1).to.equal('Flat 2, 14 Mill Lane');
    expect([reference, replacedOrderId({ metadata })]).to.deep.equal(['Replaces #150FB667', original.id]);
    expect(otherMetadata({ metadata })).to.deep.equal([]);
  });

  it('keeps the billing address, and the metadata of items exactly', () => {
    const metadata = { engraving: ' Good\r\nluck ', 'size ': 'L', size: '', _bin: 'A4' };
    const items = [{ name: 'Pen', sku: 'PEN', price: '20.00', quantity: 1, metadata }];
    const billingAddress = {
      ...emptyAddress,
      name: 'Accounts',
      company: 'Mill Ltd',
      line1: '2 Quay',
      city: 'Hull',
      country: 'GB',
    };
    const entry = prefillReplacement({ ...original, items, billingAddress }, 1);
    expect(checkEntry(entry)).to.deep.equal({});
    const draft = buildDraft(entry, 'storefront:new');
    expect(draft.billingAddress).to.deep.equal(billingAddress);
    expect(draft.items?.[0]).to.deep.include({ name: 'Pen', sku: 'PEN', metadata });
  });

  it('is not an order whose storefront uses the same metadata for something else', () => {
    const order = { metadata: { replaces: 'WEB-1042' } };
    expect([replacedOrderId(order), otherMetadata(order)]).to.deep.equal([undefined, [['replaces', 'WEB-1042']]]);
  });
});
