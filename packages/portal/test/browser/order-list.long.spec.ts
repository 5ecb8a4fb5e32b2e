import type { Route } from 'playwright-core';
import { expect, signIn, visitEachTime } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { startAction } from '../support/staff.js';

describe('The list of orders', () => {
  const seen = visitEachTime();

  const rows = () => seen.page.getByRole('row').filter({ has: seen.page.getByRole('cell') });
  const titles = () => rows().getByRole('link');

  it('gets sample orders; a retry after a failure places each of them once', async () => {
    const { page } = seen;
    await signIn(page, 'ann');
    let posts = 0;
    await page.route('**/api/orders', async (route) => {
      if (route.request().method() !== 'POST') return route.continue();
      posts += 1;
      if (posts === 4) await route.fetch(); // placed, but the answer is lost
      return posts === 4 ? route.abort() : route.continue();
    });
    await page.getByRole('button', { name: 'Add sample orders' }).click();
    await page.getByText('5 sample orders may be missing').waitFor();
    await page.getByRole('button', { name: 'Place the rest' }).click();
    await page.getByText('8 sample orders were placed.').waitFor();
    await page.getByText('sample orders may be missing').waitFor({ state: 'detached' });
    await page.getByText('Cups and saucers').waitFor();
    await expect(titles()).toHaveCount(8);
    // oxlint-disable-next-line no-restricted-properties -- the read is repeated
    await expect.poll(async () => new Set(await titles().allInnerTexts()).size).toBe(8);
  });

  it('has pages and filters, which survive a reload', async () => {
    const { page, url } = seen;
    const { place, reaching } = customerOf(url, 'token-of-ben');
    const names = Array.from({ length: 45 }, (_, index) => `xxx ${index + 1}`);
    const placed: string[] = [];
    for (const description of names) placed.push((await place({ amount: '1.00', description })).id);
    for (const id of placed) await reaching(id, 'cancelled');
    const newest = names.toReversed();

    await signIn(page, 'ben');
    await expect(titles()).toHaveText(newest.slice(0, 20));
    await page.getByRole('button', { name: 'Older' }).click();
    await expect(titles()).toHaveText(newest.slice(20, 40));
    await page.getByRole('button', { name: 'Older' }).click();
    await expect(titles()).toHaveText(newest.slice(40));
    await expect(page.getByRole('button', { name: 'Older' })).toBeDisabled();

    await page.reload();
    await page.getByRole('link', { name: 'xxx 5', exact: true }).waitFor();
    await page.getByRole('button', { name: 'Newer' }).click();
    await page.getByRole('link', { name: 'xxx 25', exact: true }).waitFor();
    await page.goBack();
    await page.getByRole('link', { name: 'xxx 5', exact: true }).waitFor();

    await page.getByLabel('Status').selectOption('Delivered');
    await page.getByText('No order matches').waitFor();
    await page.getByRole('button', { name: 'Show all orders' }).click();
    await page.getByRole('link', { name: 'xxx 45' }).waitFor();
    await page.getByLabel('Status').selectOption('Cancelled');
    const older = page.getByRole('button', { name: 'Older' });
    const clickAgain = async (route: Route): Promise<void> => {
      await older.click();
      await route.continue();
    };
    await page.route('**/api/orders?*cursor=*', clickAgain, { times: 1 });
    await older.click();
    await page.getByRole('link', { name: 'xxx 25', exact: true }).waitFor();
    await expect(page).toHaveURL(/[?&]status=cancelled(&|$)/);
    await page.getByRole('button', { name: 'Newer' }).click();
    await page.getByRole('link', { name: 'xxx 45' }).waitFor();
  });

  it('shows that it is loading, and why it failed', async () => {
    const { page, url } = seen;
    await customerOf(url).place({ amount: '1.00', description: 'Worth the wait', paymentMode: 'manual' });
    const problem = { code: 'service_unavailable', status: 503, title: 'Service Unavailable', type: 'about:blank' };
    const detail = 'The order service cannot be reached. Try again in a moment.';
    await page.route('**/api/orders', async (route) => {
      await page.getByRole('status', { name: 'Loading your orders' }).waitFor();
      await route.fulfill({ status: 503, contentType: 'application/problem+json', json: { ...problem, detail } });
    });
    await signIn(page);
    const alert = page.getByRole('alert');
    await alert.getByText('Your orders could not be loaded').waitFor();
    await alert.getByText(detail).waitFor();
    await page.unroute('**/api/orders');
    await alert.getByRole('button', { name: 'Try again' }).click();
    await page.getByRole('link', { name: 'Worth the wait' }).waitFor();
  });

  it('shows admins the orders of all customers, to refund or cancel them', async () => {
    const { page, url } = seen;
    const { place, reaching } = customerOf(url, 'token-of-cleo');
    const paid = await place({ amount: '60.00', description: 'test a refund' });
    await reaching(paid.id, 'delivered');
    const unpaid = await place({ amount: '70.00', description: 'Placed by mistake', paymentMode: 'manual' });

    await signIn(page, 'admin', `/shop/orders?number=${paid.id.slice(-8)}`);
    await page.getByRole('link', { name: paid.id.slice(-8) }).click();
    await startAction(page, 'Refund…');
    await page.getByRole('textbox', { name: 'Amount' }).fill('20');
    await page.getByRole('dialog').getByLabel('Note').fill('One cup was broken.');
    await page.getByRole('button', { name: 'Refund', exact: true }).click();
    await page.getByRole('region', { name: 'Money' }).getByText('€20.00').waitFor();
    await page.getByRole('region', { name: 'Notes' }).getByText('One cup was broken.').waitFor();

    await page.getByRole('link', { name: 'Back to Orders' }).click();
    await page.getByRole('searchbox', { name: 'Search' }).fill('cleo');
    await page.keyboard.press('Enter');
    await page.getByLabel('Status').selectOption('Awaiting payment');
    await page.waitForURL('**/shop/orders?search=cleo&status=created');
    await page.locator(`a[href="/shop/orders/${unpaid.id}"]`).click();
    await startAction(page, 'Hold…');
    await page.getByRole('button', { name: 'Hold order' }).click();
    await page.getByText('An admin holds this order').waitFor();
    await startAction(page, 'Cancel order…');
    await page.getByRole('dialog').getByRole('button', { name: 'Cancel order' }).click();
    await page.getByText('An administrator cancelled it.').waitFor();
  });
});
