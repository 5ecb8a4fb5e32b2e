import { startTestShop, type TestShop } from '@ordermill/standalone/testing';
import { expect } from 'chai';
import { services } from '../src/services.js';

describe('The shop', () => {
  let shop: TestShop;
  before(async () => {
    shop = await startTestShop({ services, env: { PAYMENT_POLICY: 'always' } });
  });
  after(() => shop.stop());

  it('gives ten euros back for an order of 60 euros, and nothing for one of 40', async () => {
    await shop.fetch('/api/orders', { user: 'ada', json: { amount: '60.00' } });
    await shop.fetch('/api/orders', { user: 'bob', json: { amount: '40.00' } });
    await shop.advance(60_000);
    expect(shop.events('order.sent')).to.have.lengthOf(2);
    expect(shop.events('voucher.issued').map(({ data }) => [data.userId, data.amount])).to.deep.equal([['ada', '10.00']]);
  });
});
