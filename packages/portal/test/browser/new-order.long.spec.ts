import { customerOf } from '../support/customer.js';
import { asShown, expect, signIn, visitEachTime } from '../support/browser.js';

describe('A new order in the portal', () => {
  const seen = visitEachTime();

  it('shows the exact total of its items while they are entered', async () => {
    const { page } = seen;
    await signIn(page);
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByText('Line items').click();
    await page.getByRole('textbox', { name: 'Name' }).fill('Cup');
    await page.getByRole('textbox', { name: 'Price' }).fill('0.10');
    await page.getByRole('textbox', { name: 'Quantity' }).fill('3');
    await page.getByRole('button', { name: 'Add item' }).click();
    const second = page.getByRole('group', { name: 'Item 2' });
    await second.getByRole('textbox', { name: 'Name' }).fill('Saucer');
    await second.getByRole('textbox', { name: 'Price' }).fill('0.20');
    await expect(page.getByRole('status', { name: 'Total' })).toContainText(/€0\.50/, asShown);
    await page.getByRole('textbox', { name: 'Description' }).fill('test tableware');
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByRole('region', { name: 'Items' }).getByText('Saucer').waitFor();
  });

  it('describes the payment policy in use, and can be placed while the policies are unknown', async () => {
    const { page } = seen;
    await signIn(page);
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByText('“xxx…” is declined').waitFor();

    await page.route('**/api/*/policy', (route) => route.fulfill({ status: 400 }));
    await page.reload();
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByText('At once, if the shop allows it').waitFor();
    await page.getByRole('textbox', { name: 'Amount' }).fill('5.00');
    await page.getByRole('textbox', { name: 'Description' }).fill('test spoon');
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByRole('heading', { name: 'test spoon' }).waitFor();
  });

  it('has the numbers and the currency that were typed, or is not placed', async () => {
    const { page } = seen;
    await signIn(page);
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByText('Line items').click();
    const type = async (label: string, text: string, lastKey = 'Tab'): Promise<void> => {
      await page.getByLabel(label).and(page.locator('input')).first().clear();
      await page.keyboard.type(text);
      await page.keyboard.press(lastKey);
    };
    await type('Name', 'Grinder');
    await type('Currency', 'dollar');
    await type('Quantity', '1,5');
    await page.getByRole('textbox', { name: 'Price' }).fill('1.234,56');
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByText('Enter a whole number').waitFor();
    await page.getByText('Choose a currency from the list').waitFor();
    await type('Quantity', '2.0');
    await type('Currency', 'rub', 'Enter');
    await page.getByRole('status', { name: 'Total' }).getByText('RUB').waitFor();
    await type('Currency', 'chf');
    await page.getByRole('button', { name: 'Place order' }).click();
    await expect(page.getByRole('region', { name: 'Items' })).toContainText(/2 × CHF\s1,234\.56/, asShown);
  });

  it('earns a voucher with a code to copy', async () => {
    const { page, url } = seen;
    const { id } = await customerOf(url).place({ amount: '150.00', description: 'test earning' });
    const { code } = await customerOf(url).voucherOf(id);
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await signIn(page, 'demo', '/vouchers');
    const copy = page.getByRole('button', { name: `voucher code ${code}` });
    await copy.click();
    await copy.getByText('Copied').waitFor();
    await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toBe(code);
  });

  it('is shown without its payment while the payment service is unavailable', async () => {
    const { page, url } = seen;
    const { id } = await customerOf(url).place({ amount: '31.00', description: 'Patience', paymentMode: 'manual' });
    const detail = 'The payment service cannot be reached. Try again in a moment.';
    const json = { type: 'about:blank', title: 'Service Unavailable', status: 503, code: 'service_unavailable', detail };
    await page.route('**/api/payments/*', (route) => route.fulfill({ status: 503, json }));
    await signIn(page, 'demo', `/orders/${id}`);
    await page.getByRole('heading', { name: 'Patience' }).waitFor();
    const payment = page.getByRole('region', { name: 'Payment' });
    await payment.getByText(detail).waitFor();
    await page.unroute('**/api/payments/*');
    await payment.getByRole('button', { name: 'Try again' }).click();
    await payment.getByText('Waiting for the payment. The order expires').waitFor();
  });

  it('has errors next to its fields, from the page and from the server', async () => {
    const { page } = seen;
    await signIn(page);
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByText('Enter an amount like 207.00').waitFor();
    const amount = page.getByRole('textbox', { name: 'Amount' });
    await expect(amount).toBeFocused();
    await amount.fill('100000000');
    await page.getByRole('button', { name: 'Place order' }).click();
    const refusal = page.getByRole('alert').getByText('The order was not placed');
    await refusal.waitFor();
    await expect(amount).toHaveAttribute('aria-invalid', 'true');
    await expect(page.getByText('99999999.99').first()).toBeVisible();
    await amount.fill('');
    await page.getByRole('button', { name: 'Place order' }).click();
    await refusal.waitFor({ state: 'hidden' });
  });
});
