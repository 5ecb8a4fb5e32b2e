import type { SentOrder, VoucherRule } from '@ordermill/voucher-core';
import { expect } from 'chai';
import { ShopVoucherPolicy } from '../../src/vouchers/shop-voucher-policy.js';

describe('ShopVoucherPolicy', () => {
  const standardRule: VoucherRule = { threshold: '100.00', value: '5.00', currency: 'EUR', timeToLive: 86_400_000 };
  const policy = new ShopVoucherPolicy(standardRule);
  const ruleFor = (order: Partial<SentOrder>) =>
    policy.ruleFor({ orderId: 'order-1', userId: 'demo', amount: '300.00', discount: '0.00', currency: 'EUR', ...order });

  it('gives 20 euros for an order above 250 euros', async () => {
    expect(await ruleFor({ amount: '250.01' })).to.include({ threshold: '250.00', value: '20.00' });
  });

  it('leaves smaller orders and other currencies to the standard rule', async () => {
    expect(await ruleFor({ amount: '250.00' })).to.equal(standardRule);
    expect(await ruleFor({ amount: '30000', discount: '0', currency: 'JPY' })).to.equal(standardRule);
  });

  it('gives nothing for an order that has used a voucher', async () => {
    expect(await ruleFor({ discount: '5.00' })).to.equal(undefined);
  });
});
