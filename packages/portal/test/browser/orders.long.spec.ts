import { asShown, expect, visitEachTime } from '../support/browser.js';

describe('An order in the portal', () => {
  const seen = visitEachTime();

  it('is placed, also after closing the dialog, and shown up to its delivery without a reload', async () => {
    const { page } = seen;
    await page.goto('/');
    await page.getByRole('button', { name: 'Continue as demo' }).click();
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByText('“test…” as the description is paid').waitFor();
    await page.getByRole('textbox', { name: 'Amount' }).fill('207.00');
    await page.getByRole('textbox', { name: 'Description' }).fill('test top up e wallet');
    await page.mouse.click(5, 5);
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByRole('heading', { name: 'test top up e wallet' }).waitFor();
    await page.getByRole('status', { name: 'Status' }).getByText('Delivered').waitFor();
    await page.getByRole('region', { name: 'Payment' }).getByText('Paid', { exact: true }).first().waitFor();
    await expect(page.getByRole('region', { name: 'Money' })).toContainText(/Charged\s+€207\.00/, asShown);
    await page.getByRole('link', { name: 'Vouchers' }).click();
    await page.getByText('€5.00').first().waitFor();
  });
});
