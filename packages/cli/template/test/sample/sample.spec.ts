import { randomUUID } from 'node:crypto';
import { findSchemaChanges, startTestShop, type TestShop } from '@ordermill/standalone/testing';
import { expect } from 'chai';
import { sampleService } from '../../src/sample/index.js';

describe('The sample service', () => {
  let shop: TestShop;
  before(async () => {
    shop = await startTestShop({ services: [sampleService] });
  });
  after(() => shop.stop());

  it("counts a customer's delivered orders", async () => {
    for (const userId of ['ada', 'ada', 'bob'])
      await shop.given('order.delivered', randomUUID(), { userId, amount: '20.00', currency: 'EUR' });
    const response = await shop.fetch('/api/sample/deliveries', { user: 'ada' });
    expect(await response.json()).to.deep.equal({ count: 2 });
  });

  it('has migrations that match its entities', async () => {
    expect((await findSchemaChanges(sampleService)).up).to.deep.equal([]);
  });
});
