import { expect } from 'chai';
import { signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { closeShops, openShop, type Shop } from '../support/shop.js';

const SHOP_NAME = 'Mill Lane <Tea> and Coffee Merchants of Leeds, Bradford and the West Riding';
const PORTAL_LINKS = JSON.stringify([
  { on: 'order', label: '<b>Invoice</b>', href: '/api/invoices/{orderId}' },
  { on: 'menu', label: 'Help', href: '/docs' },
  { on: 'menu', label: 'All invoices', href: '/api/invoices/all', roles: ['admin'] },
]);

describe('A shop with its own name and links', () => {
  let shop: Shop;
  let orderId: string;

  before(async function () {
    skipWithoutBrowser(this);
    shop = await openShop({ SHOP_NAME, PORTAL_LINKS }, 'test/support/invoicing-shop-program.js');
    orderId = (await customerOf(shop.url).place({ amount: '50.00', description: 'test' })).id;
  });
  after(closeShops);

  for (const [account, screen, menu] of [
    ['demo', 'phone', ['Help']],
    ['admin', 'desktop', ['Help', 'All invoices']],
  ] as const)
    it(`shows them to ${account}, who reaches an added service without signing in again`, async () => {
      const look = { screen, scheme: 'light' } as const;
      const { page, complaints, leave } = await visit(shop.url, look);
      await signIn(page, account, `/orders/${orderId}`);
      const invoice = page.getByRole('link', { name: '<b>Invoice</b>' });
      await invoice.waitFor();
      await page.getByRole('banner').getByRole('link', { name: SHOP_NAME }).waitFor();
      await page.waitForFunction((name) => document.title.endsWith(` · ${name}`), SHOP_NAME);
      await judge(page, `own-links-${account}`, look);

      await page.getByRole('button', { name: `Account of ${account}` }).click();
      await page.getByRole('menuitem', { name: 'Help' }).waitFor();
      expect(await page.getByRole('menuitem').allTextContents()).to.deep.equal([...menu, 'Profile and colours', 'Sign out']);
      await page.keyboard.press('Escape');
      expect(complaints).to.deep.equal([]);

      await invoice.click();
      await page.getByText(`Invoice ${orderId} for ${account}`).waitFor();
      await leave();
    });
});
