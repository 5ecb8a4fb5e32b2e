import { startTestShop, type TestShop } from '@ordermill/standalone/testing';
import { expect } from 'chai';
import { inventory } from '../../src/inventory/index.js';

const dayMs = 24 * 60 * 60 * 1000;

describe('The route for adjustments', () => {
  let shop: TestShop;
  before(async () => {
    shop = await startTestShop({ services: [inventory] });
  });
  after(() => shop.stop());

  const deliver = async (): Promise<unknown> => {
    const request = { user: 'ada', roles: ['warehouse'], json: { quantity: 5 }, headers: { 'Idempotency-Key': 'delivery-1' } };
    return (await shop.fetch('/api/inventory/stock/SPOON/adjustments', request)).json();
  };

  it('recognises a repetition for 30 days', async () => {
    expect(await deliver()).to.deep.equal({ sku: 'SPOON', available: 5 });
    await shop.advance(29 * dayMs);
    expect(await deliver()).to.deep.equal({ sku: 'SPOON', available: 5 });
    await shop.advance(2 * dayMs);
    expect(await deliver()).to.deep.equal({ sku: 'SPOON', available: 10 });
  });
});
