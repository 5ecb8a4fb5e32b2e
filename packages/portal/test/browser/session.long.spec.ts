import { expect, goTo, signIn, visitEachTime } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';

describe('A session in the portal', () => {
  const seen = visitEachTime();

  it('starts on the page that was asked for', async () => {
    const { page, url } = seen;
    await page.goto('/vouchers?status=issued');
    await page.getByRole('button', { name: 'Continue as admin' }).click();
    await page.getByRole('button', { name: 'Account of admin' }).click();
    await expect(page).toHaveURL(`${url}/vouchers?status=issued`);
    await page.getByRole('menuitem', { name: 'Profile and colours' }).click();
    await page.getByText('Administrator').first().waitFor();
  });

  it('ends with a sign-out', async () => {
    const { page } = seen;
    await signIn(page, 'demo', '/profile');
    await page.getByRole('main').getByRole('button', { name: 'Sign out' }).click();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await page.goto('/orders');
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
  });

  it('that has expired leads to the sign-in and back, and hides the orders of its user from the next one', async () => {
    const { page, url } = seen;
    const { id } = await customerOf(url).place({ amount: '7.00', description: 'xxx a surprise' });
    await customerOf(url).reaching(id, 'cancelled');
    await signIn(page, 'demo', `/orders/${id}`);
    await page.getByText('xxx a surprise').first().waitFor();
    // Until its last event shows, the page still sends requests, and one of them would end the session before the click.
    await page.getByRole('region', { name: 'What happened' }).getByText('Order cancelled').waitFor();
    await page.context().clearCookies();
    await page.getByRole('link', { name: 'Vouchers' }).click();
    await page.getByRole('button', { name: 'Continue as ann' }).click();
    await page.getByRole('heading', { name: 'Vouchers', exact: true }).waitFor();
    await page.goBack();
    await page.getByRole('heading', { name: 'Order not found' }).waitFor();
  });

  it('shows nothing of its user once another user has signed in, in another tab', async () => {
    const { page, url } = seen;
    const grant = { userId: 'demo', amount: '5.00', currency: 'CHF' };
    const { code } = await apiOf(url, 'thisisanadmintoken').call<{ code: string }>('/api/vouchers', grant);
    await signIn(page, 'demo', '/vouchers');
    await page.getByText(code).waitFor();
    await goTo(page, '/orders', 'Orders');
    const other = await page.context().newPage();
    await signIn(other, 'ann');
    await other.close();
    await page.getByRole('button', { name: 'Account of ann' }).waitFor();
    // Without an answer, the page can only show what it has kept.
    await page.route('**/api/vouchers*', () => undefined);
    await goTo(page, '/vouchers', 'Vouchers');
    await page.getByRole('status', { name: 'Loading your vouchers' }).waitFor();
  });

  it('is used by the API reference', async () => {
    const { page, url } = seen;
    // The reference has thousands of elements, so a search of the whole page by role or text takes seconds.
    const notice = page.locator('#needs-token');
    const operation = page.locator('.opblock[id$="-listOrders"]');
    await page.goto('/docs');
    await expect(notice).toContainText('You are not signed in');
    await notice.getByRole('link', { name: 'Sign in' }).click();
    await page.getByRole('button', { name: 'Continue as demo' }).click();
    await operation.waitFor();
    await operation.getByText('List your orders').click();
    // This field is in a schema that the operation only refers to.
    await expect(operation).toContainText('shippingAddress');
    const answer = page.waitForResponse((response) => response.url().includes('/api/orders'));
    await operation.getByRole('button', { name: 'Execute' }).click();
    // No optional parameter is sent.
    expect([(await answer).status(), (await answer).url()]).toEqual([200, `${url}/api/orders`]);
    await expect(notice).toBeHidden();
  });

  it('can be used with the keyboard alone', async () => {
    const { page } = seen;
    await signIn(page, 'demo', '/orders');
    await page.getByRole('button', { name: 'New order' }).waitFor();
    await page.keyboard.press('Tab');
    await expect(page.locator(':focus')).toHaveText('Skip to content');
    await page.getByRole('button', { name: 'New order' }).focus();
    await page.keyboard.press('Enter');
    await expect(page.getByRole('textbox', { name: 'Amount' })).toBeFocused();
    await page.keyboard.type('5');
    await page.keyboard.press('Tab');
    await page.keyboard.type('dollars');
    await page.keyboard.press('Enter');
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.type('usd');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('combobox', { name: 'Currency' })).toHaveValue('USD · US Dollar');
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await expect(page.getByRole('button', { name: 'New order' })).toBeFocused();
  });

  it('keeps the chosen colours', async () => {
    const { page } = seen;
    await signIn(page, 'demo', '/profile');
    await page.getByText('Dark', { exact: true }).click();
    await page.reload();
    await page.locator(':root[data-mantine-color-scheme="dark"]').waitFor();
  });
});
