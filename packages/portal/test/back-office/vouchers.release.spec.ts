import type { GrantedVoucherResponse } from '@ordermill/contracts';
import { orderName } from '../../src/format/words.js';
import { expect, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { openShop } from '../support/shop.js';
import { confirm, openTab, press } from '../support/staff.js';

describe('The tab Vouchers', () => {
  let url = '';
  let admin: ReturnType<typeof apiOf>;
  before(async function () {
    skipWithoutBrowser(this);
    const tokens = 'thisisajwttoken=demo,thisisanadmintoken=admin:admin,token-of-storefront=shop:storefront';
    ({ url } = await openShop({ AUTH_STATIC_TOKENS: tokens }));
    admin = apiOf(url, 'thisisanadmintoken');
  });

  const grant = (userId: string) => admin.call<GrantedVoucherResponse>('/api/vouchers', { userId, amount: '1.00' });

  it('sums up, lists, finds, gives and revokes the vouchers of all customers', async () => {
    for (let number = 1; number <= 20; number += 1) await grant(`customer-${number}`);
    const customer = customerOf(url);
    const earning = await customer.place({ amount: '207.00', description: 'test' });
    const { code } = await customer.voucherOf(earning.id);
    const using = await customer.place({ amount: '20.00', description: 'test', voucherCode: code });
    await customer.reaching(using.id, 'delivered');
    const grace = { id: 'customer-7', name: 'Grace <b>Hopper</b>', email: 'grace@example.org' };
    await admin.call('/api/orders', { amount: '9.00', currency: 'GBP', customer: grace });
    await admin.call('/api/orders', { amount: '9.00', currency: 'USD', customer: { id: 'customer-8', name: 'Alan Turing' } });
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
    await expect(rows.filter({ hasText: 'customer-7' }).getByRole('link')).toHaveText(grace.name);
    await judge(page, 'shop-vouchers');
    await press(page, 'Older');
    await expect(rows).toHaveText([/customer-1No ordersThe shopGiven by admin, /]);

    await status.selectOption('Used');
    await expect(rows.getByRole('link')).toHaveText(['demo', orderName(earning), orderName(using)]);
    await expect(rows.getByRole('button')).toHaveCount(0);
    await rows.getByRole('link', { name: orderName(using) }).click();
    await page.getByRole('link', { name: 'Back to Vouchers' }).click();
    await status.selectOption('Any');
    await search(code.toLowerCase().replaceAll('-', ' '));
    await expect(rows).toHaveText([new RegExp(code)]);

    await search('grace');
    const graceButton = { name: `${grace.name} ${grace.email} · customer-7 · orders in GBP` };
    await page.getByRole('button', graceButton).waitFor();
    await expect(page.getByText('No voucher matches')).toBeHidden();
    await page.getByRole('button', graceButton).click();
    await expect(rows).toHaveText([/customer-7/]);

    // The form takes the text of the search even without Enter, and a name is not enough to give a voucher.
    const dialog = page.getByRole('dialog');
    const who = dialog.getByLabel('Customer id, name or email');
    const give = dialog.getByRole('button', { name: 'Give voucher' });
    await page.getByRole('searchbox').fill('alan');
    await press(page, 'Give voucher…');
    await expect(who).toHaveValue('alan');
    await dialog.getByRole('button', { name: /Alan Turing/, pressed: false }).waitFor();
    await expect(give).toBeDisabled();
    await dialog.getByText('Choose the customer who gets the voucher').waitFor();
    await expect(dialog.getByRole('checkbox')).toHaveCount(0);
    await judge(page, 'shop-voucher-choice');
    await press(page, 'Use an id that has not ordered yet');
    await dialog.getByRole('checkbox', { name: 'No customer with the id “alan”' }).check();
    await expect(give).toBeEnabled();
    await who.fill('newcomer');
    await expect(dialog.getByRole('checkbox', { name: '“newcomer”' })).not.toBeChecked();
    await expect(give).toBeDisabled();

    await who.fill('Grace@example.org');
    await dialog.getByRole('button', { ...graceButton, pressed: true }).waitFor();
    await expect(page.getByLabel('Currency')).toHaveValue('GBP');
    await page.getByLabel('Currency').selectOption('JPY');
    await page.getByRole('textbox', { name: 'Value' }).fill('7,50');
    await press(page, 'Give voucher');
    await page.getByText('JPY has no decimals').waitFor();
    await judge(page, 'shop-voucher-grant');
    await page.getByRole('textbox', { name: 'Value' }).fill('1500');
    await page.getByLabel('Valid until').pressSequentially('12');
    await press(page, 'Give voucher');
    await expect(page.getByLabel('Valid until')).toBeFocused();
    await page.getByLabel('Valid until').fill('2099-12-31');
    await confirm(page, 'Give voucher');
    await search('customer-7');
    await expect(rows).toHaveText([/expires .*31.*2099.*1,500/, /Ready/]);
    await expect(outstanding('JPY')).toContainText(/^1 outstanding in JPY.*1,500/);

    await rows.filter({ hasText: '1,500' }).getByRole('button', { name: 'Revoke…' }).click();
    await confirm(page, 'Revoke voucher');
    await expect(rows).toHaveText([/Given by admin, .*Revoked by admin, /, /Ready/]);
    await expect(outstanding('JPY')).toBeHidden();

    // A team's extension that had one of these routes first still answers it.
    await page.route('**/api/vouchers/totals', (route) => route.fulfill({ json: { data: [{ total: 7 }] } }));
    await page.reload();
    await page.getByText('An extension of this shop answers in place of Ordermill').waitFor();
    await expect(rows).toHaveCount(2);
    expect(complaints).toEqual([]);
  });

  it('keeps a dialog open when a new voucher pushes its row to the next page', async () => {
    const codes: string[] = [];
    for (let number = 1; number <= 20; number += 1) codes.push((await grant('regular')).code);
    const { page } = await visit(url);
    await signIn(page, 'admin', '/shop/vouchers?search=regular');
    const oldest = page.getByRole('row').filter({ hasText: codes[0] ?? '' });
    await oldest.getByRole('button', { name: 'Revoke…' }).click();
    const { code } = await grant('regular');
    // The page asks again only after it has received the previous answer, so it has the new list before the second one arrives.
    const refreshed = () =>
      page.waitForResponse(
        async (response) => response.url().includes('/vouchers/all') && (await response.text().catch(() => '')).includes(code),
      );
    await refreshed();
    await refreshed();
    await confirm(page, 'Revoke voucher');
    await expect(oldest).toHaveCount(0);
    expect(await admin.call(`/api/vouchers/${codes[0]}`)).toMatchObject({ status: 'revoked' });
  });

  it('tells only admins who gave and revoked a voucher', async () => {
    const { code } = await grant('demo');
    const { updatedAt } = await admin.call<GrantedVoucherResponse>(`/api/vouchers/${code}/revoke`, {});
    const actions = { grantedBy: 'admin', revokedBy: 'admin', revokedAt: updatedAt };
    expect(await admin.call(`/api/vouchers/${code}`)).toMatchObject(actions);
    expect(await admin.call('/api/vouchers?userId=demo&limit=1')).toMatchObject({ data: [actions] });
    for (const token of ['thisisajwttoken', 'token-of-storefront']) {
      const list = token === 'thisisajwttoken' ? '/api/vouchers' : '/api/vouchers?userId=demo';
      for (const path of [list, `/api/vouchers/${code}`]) {
        const answer = JSON.stringify(await apiOf(url, token).call(path));
        expect(answer).toContain(code);
        expect(answer).not.toMatch(/admin|revokedAt/);
      }
    }
  });

  it('does not take a failed lookup for an unknown customer, or for a healthy system', async () => {
    const { page } = await visit(url);
    await page.route(/\/api\/(orders\?.*userId=|ops\/status)/, (route) => route.fulfill({ status: 400, body: '' }));
    await signIn(page, 'admin', '/shop');
    await page.getByText('The system needs attention').waitFor();
    await openTab(page, 'Vouchers');
    await page.getByText('The name could not be loaded').first().waitFor();
    await press(page, 'Give voucher…');
    await page.getByLabel('Customer id').fill('customer-7');
    await page.getByText('The customers could not be loaded').waitFor();
    await expect(page.getByRole('checkbox')).toHaveCount(0);
    await expect(page.getByRole('dialog').getByRole('button', { name: 'Give voucher' })).toBeDisabled();
  });
});
