import type { Page } from 'playwright-core';
import { customerOf } from '../support/customer.js';
import { asShown, expect, signIn, visitEachTime } from '../support/browser.js';

describe('Paying and cancelling in the portal', () => {
  const seen = visitEachTime();

  const openUnpaid = async (page: Page): Promise<string> => {
    const order = { amount: '310.00', description: 'Barista course for two', paymentMode: 'manual' };
    const { id } = await customerOf(seen.url).place(order);
    await signIn(page, 'demo', `/orders/${id}`);
    return id;
  };
  const status = (page: Page, text: string) => page.getByRole('status', { name: 'Status' }).getByText(text).waitFor();
  const number = (page: Page) => page.getByRole('textbox', { name: 'Card number' });

  const enterCard = async (page: Page, digits: string): Promise<void> => {
    await number(page).fill(digits);
    await page.getByRole('textbox', { name: 'Expiry' }).fill('1234');
    await page.getByRole('textbox', { name: 'Security code' }).fill('123');
  };

  it('explains why a card was declined, and accepts another one', async () => {
    const { page } = seen;
    await openUnpaid(page);
    await page.getByRole('button', { name: 'Pay by card' }).click();
    await enterCard(page, '4000000000000002');
    await expect(number(page)).toHaveValue('4000 0000 0000 0002');
    await expect(number(page)).toHaveAttribute('autocomplete', 'cc-number');
    await page.getByRole('button', { name: 'Pay €310.00' }).click();
    await page.getByRole('alert').getByText('Your bank declined the card.').waitFor();
    await enterCard(page, '4242424242424242');
    await page.getByRole('button', { name: 'Try again: pay €310.00' }).click();
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await status(page, 'Delivered');
    const attempts = page.getByRole('region', { name: 'Payment' }).getByRole('listitem');
    await expect(attempts).toHaveCount(2);
  });

  it('uses a new idempotency key for another card, and forgets the card when the dialog closes', async () => {
    const { page } = seen;
    const keys: (string | undefined)[] = [];
    page.on('request', (request) => {
      if (request.url().includes('/api/payments/pay/')) keys.push(request.headers()['idempotency-key']);
    });
    await openUnpaid(page);
    for (const card of ['4000000000000002', '4000000000009995']) {
      await page.getByRole('button', { name: 'Pay by card' }).click();
      await expect(number(page)).toHaveValue('');
      await enterCard(page, card);
      await page.getByRole('button', { name: 'Pay €310.00' }).click();
      await page.getByRole('alert').waitFor();
      await page.keyboard.press('Escape');
      await page.getByRole('dialog').waitFor({ state: 'hidden' });
      await expect.poll(() => page.content()).not.toContain(card.slice(-8, -4));
    }
    expect(new Set(keys).size).toBe(2);
  });

  it('cancels an order only after a confirmation, and only once', async () => {
    const { page } = seen;
    await openUnpaid(page);
    await page.getByRole('button', { name: 'Cancel order' }).click();
    await page.getByRole('button', { name: 'Keep order' }).click();
    await status(page, 'Awaiting payment');
    await page.getByRole('button', { name: 'Cancel order' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Cancel order' }).click();
    await status(page, 'Cancelled');
    await page.getByText('You cancelled it.').waitFor();
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    const cancel = page.getByRole('button', { name: 'Cancel order' });
    await expect(cancel).toHaveAttribute('aria-disabled', 'true');
    await expect(page.getByRole('button', { name: 'Pay by card' })).toHaveCount(0);
  });

  it('promises no refund when the shop cancels an unpaid order while the dialog is open', async () => {
    const { page, url } = seen;
    const id = await openUnpaid(page);
    await page.getByRole('button', { name: 'Cancel order' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('Nothing will be charged.').waitFor();
    await fetch(`${url}/api/orders/${id}`, { method: 'DELETE', headers: { Authorization: 'Bearer thisisanadmintoken' } });
    await dialog.getByText('This order is already cancelled.').waitFor();
    await expect(dialog.getByRole('button', { name: 'Cancel order' })).toBeDisabled();
  });

  it('charges the card less the voucher', async () => {
    const { page, url } = seen;
    const earning = await customerOf(url).place({ amount: '150.00', description: 'test earning' });
    const { code } = await customerOf(url).voucherOf(earning.id);
    await signIn(page);
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByRole('textbox', { name: 'Amount' }).fill('20');
    await page.getByRole('textbox', { name: 'Description' }).fill('Redeeming');
    await page.getByRole('combobox', { name: 'Voucher' }).click();
    await page.getByRole('option', { name: code }).click();
    await expect(page.getByRole('status', { name: 'Total' })).toContainText(/€5\.00 voucher\s+€15\.00/, asShown);
    await page.getByText('Pay in the next step').click();
    await page.getByRole('button', { name: 'Place order' }).click();
    await enterCard(page, '4242424242424242');
    await page.getByRole('button', { name: 'Pay €15.00' }).click();
    await status(page, 'Delivered');
    const money = page.getByRole('region', { name: 'Money' });
    await money.getByText('€15.00').waitFor();
    await money.getByText(code).waitFor();
    await page.getByRole('region', { name: 'What happened' }).getByText('Voucher redeemed').waitFor();
  });
});
