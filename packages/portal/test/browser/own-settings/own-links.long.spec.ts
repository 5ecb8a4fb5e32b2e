import { desktop, expect, phone, signIn, skipWithoutBrowser, visit } from '../../support/browser.js';
import { customerOf } from '../../support/customer.js';
import { expectNoOverflow } from '../../support/judge.js';
import { openShop, type Shop } from '../../support/shop.js';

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

  for (const [account, look, menu] of [
    ['demo', phone, ['Help']],
    ['admin', desktop, ['Help', 'All invoices']],
  ] as const)
    it(`shows them to ${account}, who reaches an added service without signing in again`, async () => {
      const { page, complaints } = await visit(shop.url, look);
      await signIn(page, account, `/orders/${orderId}`);
      const invoice = page.getByRole('link', { name: '<b>Invoice</b>' });
      await invoice.waitFor();
      await page.getByRole('banner').getByRole('link', { name: SHOP_NAME }).waitFor();
      await page.waitForFunction((name) => document.title.endsWith(` · ${name}`), SHOP_NAME);
      await expectNoOverflow(page, `own-links-${account}`);

      await page.getByRole('button', { name: `Account of ${account}` }).click();
      await page.getByRole('menuitem', { name: 'Help' }).waitFor();
      await expect(page.getByRole('menuitem')).toHaveText([...menu, 'Profile and colours', 'Sign out']);
      await page.keyboard.press('Escape');
      expect(complaints).toEqual([]);

      await invoice.click();
      await page.getByText(`Invoice ${orderId} for ${account}`).waitFor();
    });
});
