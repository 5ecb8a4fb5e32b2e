import { expect } from 'chai';
import { signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { closeShops, openShop, type Shop } from '../support/shop.js';
import { confirm, panel, press } from '../support/staff.js';

describe('A voucher from the shop', () => {
  let shop: Shop;
  let orderId: string;

  before(async function () {
    skipWithoutBrowser(this);
    shop = await openShop({ FULFILMENT: 'manual' });
    ({ id: orderId } = await customerOf(shop.url).place({ amount: '50.00', description: 'test' }));
  });
  after(closeShops);

  for (const look of [
    { screen: 'desktop', scheme: 'light' },
    { screen: 'phone', scheme: 'dark' },
  ] as const)
    it(`is given and revoked on an order's page, and links to no order, on a ${look.screen}`, async () => {
      const admin = await visit(shop.url, look);
      await signIn(admin.page, 'admin', `/shop/orders/${orderId}`);
      await press(admin.page, 'Give voucher…');
      await admin.page.getByLabel('Value in EUR').fill('7,50');
      await judge(admin.page, 'voucher-grant', look, false);
      await confirm(admin.page, 'Give voucher');
      const vouchers = panel(admin.page, 'Customer’s vouchers');
      await vouchers.getByText(/7\.50.* from the shop, until/).waitFor();
      expect(await vouchers.getByRole('link').count()).to.equal(0);
      await judge(admin.page, 'voucher-granted', look);

      const customer = await visit(shop.url, look);
      await signIn(customer.page, 'demo', '/vouchers');
      const card = customer.page.getByRole('listitem').filter({ hasText: /Expires.* from the shop/ });
      await card.waitFor();
      expect(await card.getByRole('link').count()).to.equal(0);
      await judge(customer.page, 'voucher-granted-customer', look);
      await customer.leave();

      await press(admin.page, 'Revoke…');
      await confirm(admin.page, 'Revoke voucher');
      await vouchers.getByRole('listitem').first().getByText('Revoked').waitFor();
      expect([...admin.complaints, ...customer.complaints]).to.deep.equal([]);
      await admin.leave();
    });
});
