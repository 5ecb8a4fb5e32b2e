import { expect, signIn, visit, visitEachTime } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { confirm, openTab, panel, press } from '../support/staff.js';

describe('A voucher from the shop', () => {
  const seen = visitEachTime();

  it("is given and revoked on an order's page, and links to no order", async () => {
    const { page, url } = seen;
    const { id } = await customerOf(url, 'token-of-dan').place({ amount: '50.00', description: 'test' });
    await signIn(page, 'admin', `/shop/orders/${id}`);
    await press(page, 'Give voucher…');
    await page.getByLabel('Value in EUR').fill('7,50');
    await judge(page, 'voucher-grant');
    await confirm(page, 'Give voucher');
    const vouchers = panel(page, 'Customer’s vouchers');
    await vouchers.getByText(/7\.50.* from the shop, until/).waitFor();
    await expect(vouchers.getByRole('link')).toHaveCount(0);

    const customer = await visit(url);
    await signIn(customer.page, 'dan', '/vouchers');
    const card = customer.page.getByRole('listitem').filter({ hasText: /Expires.* from the shop/ });
    await card.waitFor();
    await expect(card.getByRole('link')).toHaveCount(0);

    await press(page, 'Revoke…');
    await confirm(page, 'Revoke voucher');
    await vouchers.getByRole('listitem').first().getByText('Revoked by admin').waitFor();
    expect(customer.complaints).toEqual([]);
  });

  it('is found by its code, with its customer and the order that uses it', async () => {
    const { page, url } = seen;
    const dan = customerOf(url, 'token-of-dan');
    const first = await dan.place({ amount: '50.00', description: 'test' });
    await signIn(page, 'admin', `/shop/orders/${first.id}`);
    await press(page, 'Give voucher…');
    await page.getByLabel('Value in EUR').fill('3');
    const granting = page.waitForResponse((response) => response.url().endsWith('/api/vouchers') && response.status() === 201);
    await confirm(page, 'Give voucher');
    const { code } = (await (await granting).json()) as { code: string };
    const { id } = await dan.place({ amount: '20.00', description: 'test', voucherCode: code });
    const number = `#${id.slice(-8).toUpperCase()}`;
    await expect(panel(page, 'Customer’s vouchers').getByRole('link', { name: number })).toBeVisible();

    await page.getByRole('link', { name: 'My vouchers' }).click();
    await page.getByRole('heading', { name: 'My vouchers' }).waitFor();
    await page.getByRole('link', { name: 'the shop’s list' }).click();
    await page.getByRole('heading', { name: 'Vouchers', exact: true }).waitFor();
    await openTab(page, 'Orders');
    await page.getByRole('heading', { name: 'Orders', exact: true }).waitFor();
    await page.getByRole('searchbox').fill(`“${code.toLowerCase().replace('-', ' ').replace('-', '')}”`);
    await page.keyboard.press('Enter');
    const voucher = panel(page, 'Voucher');
    await expect(voucher).toContainText(`used for ${number}`);
    await expect(page.getByRole('table').getByRole('link')).toHaveText([number]);
    await judge(page, 'voucher-found');
    await voucher.getByRole('link', { name: 'All their orders' }).click();
    await expect(page.getByRole('searchbox')).toHaveValue(first.userId);
    await expect(voucher).toBeHidden();
  });
});
