import { randomUUID } from 'node:crypto';
import { startTestShop, type TestShop } from '@ordermill/standalone/testing';
import { voucherModule } from '@ordermill/voucher-core';
import { expect } from 'chai';
import { rewards, withRewards } from '../../src/rewards/index.js';

describe('The reward', () => {
  let shop: TestShop;
  before(async () => {
    shop = await startTestShop({ services: [rewards, withRewards(voucherModule)] });
  });
  after(() => shop.stop());

  const deliver = (userId: string, orderId: string = randomUUID()): Promise<void> =>
    shop.given('order.delivered', orderId, { userId, amount: '20.00', currency: 'EUR' });
  const vouchersOf = (userId: string) => shop.events('voucher.issued').filter(({ data }) => data.userId === userId);

  it('is a voucher for the third delivered order, however often an event is repeated', async () => {
    const orderId = randomUUID();
    await deliver('ada');
    await deliver('ada', orderId);
    await deliver('ada', orderId);
    expect(vouchersOf('ada')).to.have.lengthOf(0);
    await deliver('ada');
    expect(vouchersOf('ada').map(({ data }) => data.amount)).to.deep.equal(['10.00']);
  });

  it('is given once if many orders are delivered at the same time', async () => {
    await Promise.all(Array.from({ length: 6 }, () => deliver('bob')));
    expect(vouchersOf('bob')).to.have.lengthOf(1);
  });
});
