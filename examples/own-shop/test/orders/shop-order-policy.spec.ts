import { startTestShop, type TestShop } from '@ordermill/standalone/testing';
import { expect } from 'chai';
import { orders } from '../../src/orders/index.js';

const mug = { name: 'Mug', sku: 'MUG', price: '30.00' };
const address = { name: 'Ada', line1: '1 Mill Lane', city: 'Bonn', country: 'DE' };

describe('The order policy', () => {
  let shop: TestShop;
  before(async () => {
    shop = await startTestShop({ services: [orders] });
  });
  after(() => shop.stop());

  it('accepts the prices of the list', async () => {
    const response = await shop.fetch('/api/orders', { user: 'ada', json: { items: [mug], shippingAddress: address } });
    expect(response.status).to.equal(201);
  });

  const refusals = {
    wrong_price: { items: [{ ...mug, price: '0.30' }] },
    wrong_currency: { items: [mug], currency: 'SEK' },
    wrong_kind: { items: [{ ...mug, kind: 'fee' }] },
    unknown_product: { items: [{ name: 'Mug', price: '1.00' }] },
    no_items: { amount: '1.00' },
    country_not_served: { items: [mug], shippingAddress: { ...address, country: 'US' } },
  };
  for (const [code, json] of Object.entries(refusals))
    it(`refuses a customer with ${code}`, async () => {
      const response = await shop.fetch('/api/orders', { user: 'ada', json });
      expect(await response.json()).to.include({ status: 422, code });
    });

  it('tells customers what it sells, before they order and when they order something else', async () => {
    const policy = await shop.fetch('/api/orders/policy', { user: 'ada' });
    expect(await policy.text()).to.contain('TEA for 10.70 EUR');
    const refusal = await shop.fetch('/api/orders', { user: 'ada', json: refusals.unknown_product });
    expect(await refusal.text()).to.contain('TEA for 10.70 EUR');
  });

  it('lets staff choose the price', async () => {
    const response = await shop.fetch('/api/orders', { user: 'staff', roles: ['admin'], json: refusals.wrong_price });
    expect(response.status).to.equal(201);
  });
});
