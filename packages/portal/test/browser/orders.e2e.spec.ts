import { expect } from 'chai';
import { customerOf } from '../support/customer.js';
import { signIn, visitEachTime } from '../support/browser.js';

describe('An order in the portal', () => {
  const seen = visitEachTime();

  it('is placed, also after closing the dialog, and shown up to its delivery without a reload', async () => {
    const { page } = seen;
    await signIn(page);
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByText('“test…” is paid').waitFor();
    await page.getByRole('textbox', { name: 'Amount' }).fill('207.00');
    await page.getByRole('textbox', { name: 'Description' }).fill('test top up e wallet');
    await page.mouse.click(5, 5);
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByRole('heading', { name: 'test top up e wallet' }).waitFor();
    await page.getByRole('status', { name: 'Status' }).getByText('Delivered').waitFor();
    await page.getByRole('region', { name: 'Payment' }).getByText('Paid').first().waitFor();
    expect(await page.getByRole('region', { name: 'Money' }).innerText()).to.match(/Charged\s+€207\.00/);
    await page.getByRole('link', { name: 'Vouchers' }).click();
    await page.getByText('€5.00').first().waitFor();
  });

  it('shows the exact total of its items while they are entered @long', async () => {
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
    expect(await page.getByRole('status', { name: 'Total' }).innerText()).to.match(/€0\.50/);
    await page.getByRole('textbox', { name: 'Description' }).fill('test tableware');
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByRole('region', { name: 'Items' }).getByText('Saucer').waitFor();
  });

  it('has the numbers and the currency that were typed, or is not placed @long', async () => {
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
    expect(await page.getByRole('region', { name: 'Items' }).innerText()).to.match(/2 × CHF\s1,234\.56/);
  });

  it('earns a voucher with a code to copy @long', async () => {
    const { page, url } = seen;
    const { id } = await customerOf(url).place({ amount: '150.00', description: 'test earning' });
    const { code } = await customerOf(url).voucherOf(id);
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await signIn(page, 'demo', '/vouchers');
    const copy = page.getByRole('button', { name: `voucher code ${code}` });
    await copy.click();
    await copy.getByText('Copied').waitFor();
    expect(await page.evaluate(() => navigator.clipboard.readText())).to.equal(code);
  });

  it('is shown without its payment while the payment service is unavailable @long', async () => {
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

  it('has errors next to its fields, from the page and from the server @long', async () => {
    const { page } = seen;
    await signIn(page);
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByText('Enter an amount like 207.00').waitFor();
    const amount = page.getByRole('textbox', { name: 'Amount' });
    expect(await amount.evaluate((field) => field.matches(':focus'))).to.equal(true);
    await amount.fill('100000000');
    await page.getByRole('button', { name: 'Place order' }).click();
    const refusal = page.getByRole('alert').getByText('The order was not placed');
    await refusal.waitFor();
    expect(await amount.getAttribute('aria-invalid')).to.equal('true');
    expect(await page.getByText('99999999.99').count()).to.be.greaterThan(0);
    await amount.fill('');
    await page.getByRole('button', { name: 'Place order' }).click();
    await refusal.waitFor({ state: 'hidden' });
  });
});
