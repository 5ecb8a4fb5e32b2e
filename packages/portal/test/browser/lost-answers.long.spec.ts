import type { OrderResponse, Page as ListPage, PaymentResponse, VoucherResponse } from '@ordermill/contracts';
import type { Page } from 'playwright-core';
import { expect, loseAnswers, signIn, visitEachTime } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';
import { openOrder, panel, press, startAction } from '../support/staff.js';

describe('An action whose answer is lost', () => {
  const seen = visitEachTime();
  const admin = () => apiOf(seen.url, 'thisisanadmintoken');
  const count = async (path: string): Promise<number> => (await admin().call<ListPage<unknown>>(path)).data.length;

  const unknown = (page: Page) => page.getByRole('alert').filter({ hasText: 'It is not known whether this went through' });

  /** Checks that no input can be changed, tries again, and waits for the text that reports the success. */
  const findOut = async (page: Page, success: string | RegExp, form = page.getByRole('dialog')): Promise<void> => {
    await unknown(page).waitFor();
    await expect(form.getByRole('textbox')).toHaveCount(0);
    await unknown(page).getByRole('button', { name: 'Try again' }).click();
    await page.getByText(success).waitFor();
    await unknown(page).waitFor({ state: 'hidden' });
    await page.getByLabel('Dismiss').evaluateAll((buttons: HTMLElement[]) => buttons.forEach((button) => button.click()));
  };

  it('places one order with its voucher, and charges the card once', async () => {
    const { page } = seen;
    await signIn(page);
    await press(page, 'New order');
    await page.getByRole('textbox', { name: 'Amount' }).fill('3');
    await page.getByRole('textbox', { name: 'Description' }).fill('Unanswered');
    // The voucher becomes usable while the form is open.
    const { code } = await admin().call<VoucherResponse>('/api/vouchers', { userId: 'demo', amount: '5.00', currency: 'EUR' });
    await page.getByRole('combobox', { name: 'Voucher' }).click();
    await page.getByRole('option', { name: code }).click();
    await page.getByText('The other €2.00 of the voucher will be lost.').waitFor();
    await page.getByRole('textbox', { name: 'Amount' }).fill('20');
    await page.getByText('Pay in the next step').click();
    await loseAnswers(page, '**/api/orders');
    await press(page, 'Place order');
    await unknown(page).waitFor();
    await press(page, 'Close');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    const leave = page.getByRole('link', { name: 'Vouchers' });
    await Promise.all([page.waitForEvent('dialog').then((question) => question.dismiss()), leave.click()]);
    await press(page, 'New order');
    await findOut(page, 'was placed.');

    await page.getByRole('textbox', { name: 'Card number' }).fill('4242424242424242');
    await page.getByRole('textbox', { name: 'Expiry' }).fill('1234');
    await page.getByRole('textbox', { name: 'Security code' }).fill('123');
    await loseAnswers(page, '**/api/payments/pay/*', { status: 504 });
    await press(page, 'Pay €15.00');
    await findOut(page, 'is paid.');
    const { data } = await admin().call<ListPage<OrderResponse>>('/api/orders?userId=demo');
    expect(data.filter(({ description }) => description === 'Unanswered')).toHaveLength(1);
  });

  it('enters and cancels an order, gives a voucher, adds a note and refunds, each once', async () => {
    const { page, url } = seen;
    const { place, reaching } = customerOf(url, 'thisisanadmintoken');
    const paid = await place({ amount: '30.00', description: 'test lost answers', customer: { id: 'eve' } });
    await reaching(paid.id, 'delivered');
    await signIn(page, 'admin', '/shop/orders/new');
    await page.getByLabel('Customer id').fill('eve');
    await page.getByRole('textbox', { name: 'Item' }).fill('Mug');
    await page.getByLabel(/^Price in/).fill('9');
    await loseAnswers(page, '**/api/orders', { status: 502 });
    await press(page, 'Place order');
    await findOut(page, 'is placed for', page.getByRole('main'));
    expect(await count('/api/orders?userId=eve')).toBe(2);

    await loseAnswers(page, `**/api/orders/${page.url().slice(-36)}`);
    await startAction(page, 'Cancel order…');
    await press(page, 'Cancel order');
    await findOut(page, /Order #\w+ was cancelled/);

    await openOrder(page, paid);
    await loseAnswers(page, '**/api/vouchers', { status: 503 });
    await press(page, 'Give voucher…');
    await page.getByLabel('Value in EUR').fill('7');
    await press(page, 'Give voucher');
    await unknown(page).waitFor();
    await press(page, 'Close');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await press(page, 'Give voucher…');
    await findOut(page, 'can be used until');
    expect(await count('/api/vouchers?userId=eve')).toBe(1);

    await loseAnswers(page, '**/notes');
    await panel(page, 'Notes').getByRole('textbox').fill('Called back');
    await press(page, 'Add note');
    await findOut(page, 'Add note', panel(page, 'Notes'));
    await expect(panel(page, 'Notes').getByRole('listitem')).toHaveCount(1);

    await loseAnswers(page, '**/refunds');
    await startAction(page, 'Refund…');
    await page.getByLabel('Amount in EUR').fill('4');
    await press(page, 'Refund');
    await findOut(page, 'The refund of €4.00');
    expect((await admin().call<PaymentResponse>(`/api/payments/${paid.id}`)).refunds).toHaveLength(1);

    // The sign-in page takes the place of the dialog when the session ends.
    await loseAnswers(page, '**/notes');
    await panel(page, 'Notes').getByRole('textbox').fill('Called again');
    await press(page, 'Add note');
    await unknown(page).waitFor();
    await page.context().clearCookies();
    await page.getByText('may have gone through. Check that before you repeat it.').waitFor();
  });
});
