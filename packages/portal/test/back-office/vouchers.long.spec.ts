import type { GrantedVoucherResponse } from '@ordermill/contracts';
import { orderName } from '../../src/format/words.js';
import { expect, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { openShop } from '../support/shop.js';
import { confirm, openTab, press } from '../support/staff.js';

describe('The tab Vouchers', () => {
  let url = '';
  before(async function () {
    skipWithoutBrowser(this);
    ({ url } = await openShop({ AUTH_STATIC_TOKENS: 'thisisajwttoken=demo,thisisanadmintoken=admin:admin' }));
  });

  it('sums up, lists, finds, gives and revokes the vouchers of all customers', async () => {
    const admin = apiOf(url, 'thisisanadmintoken');
    const grant = (userId: string) => admin.call<GrantedVoucherResponse>('/api/vouchers', { userId, amount: '1.00' });
    for (let number = 1; number <= 20; number += 1) await grant(`customer-${number}`);
    const customer = customerOf(url);
    const earning = await customer.place({ amount: '207.00', description: 'test' });
    const { code } = await customer.voucherOf(earning.id);
    const using = await customer.place({ amount: '20.00', description: 'test', voucherCode: code });
    await customer.reaching(using.id, 'delivered');
    await admin.call('/api/orders', { amount: '9.00', customer: { id: 'customer-7', name: 'Grace Hopper' } });
    await admin.waitForItem('/api/orders?all=true&search=grace', () => true);

    const { page, complaints } = await visit(url);
    const rows = page.locator('tbody').getByRole('row');
    const status = page.getByRole('combobox', { name: 'Status' });
    const outstanding = (currency: string) => page.getByRole('group', { name: `Outstanding in ${currency}` });
    const search = async (text: string): Promise<void> => {
      await page.getByRole('searchbox').fill(text);
      await page.keyboard.press('Enter');
    };
    await signIn(page, 'admin', '/shop');
    await openTab(page, 'Vouchers');
    await expect(outstanding('EUR')).toContainText(/^20 outstanding in EUR.*20\.00/);
    await expect(rows).toHaveCount(20);
    await judge(page, 'shop-vouchers');
    await press(page, 'Older');
    await expect(rows).toHaveText([/customer-1The shop/]);

    await status.selectOption('Used');
    await expect(rows.getByRole('link')).toHaveText(['demo', orderName(earning), orderName(using)]);
    await expect(rows.getByRole('button')).toHaveCount(0);
    await rows.getByRole('link', { name: orderName(using) }).click();
    await page.getByRole('link', { name: 'Back to Vouchers' }).click();
    await status.selectOption('Any');
    await search(code.toLowerCase().replaceAll('-', ' '));
    await expect(rows).toHaveText([new RegExp(code)]);

    await search('grace');
    await page.getByText('No voucher matches').waitFor();
    await press(page, 'Give voucher…');
    await expect(page.getByLabel('Customer id')).toHaveValue('');
    await press(page, 'Cancel');
    await page.getByRole('link', { name: 'Grace Hopper (customer-7)' }).click();
    await expect(rows).toHaveText([/customer-7/]);
    await press(page, 'Give voucher…');
    await expect(page.getByLabel('Customer id')).toHaveValue('customer-7');
    await page.getByLabel('Currency').selectOption('JPY');
    await page.getByRole('textbox', { name: 'Value' }).fill('7,50');
    await press(page, 'Give voucher');
    await page.getByText('JPY has no decimals').waitFor();
    await judge(page, 'shop-voucher-grant');
    await page.getByRole('textbox', { name: 'Value' }).fill('1500');
    await confirm(page, 'Give voucher');
    await expect(outstanding('JPY')).toContainText(/^1 outstanding in JPY.*1,500/);

    await rows.filter({ hasText: '1,500' }).getByRole('button', { name: 'Revoke…' }).click();
    await confirm(page, 'Revoke voucher');
    await expect(rows).toHaveText([/Revoked/, /Ready/]);
    await expect(outstanding('JPY')).toBeHidden();

    // A team's extension that had one of these routes first still answers it.
    await page.route('**/api/vouchers/totals', (route) => route.fulfill({ json: { data: [{ total: 7 }] } }));
    await page.reload();
    await page.getByText('An extension of this shop answers in place of Ordermill').waitFor();
    await expect(rows).toHaveCount(2);
    expect(complaints).toEqual([]);
  });
});
