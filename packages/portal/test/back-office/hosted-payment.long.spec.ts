import type { PaymentResponse } from '@ordermill/contracts';
import { desktop, expect, phone, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';
import { expectNoOverflow, judge } from '../support/judge.js';
import { openShop } from '../support/shop.js';
import { confirm, orderRow, press, startAction } from '../support/staff.js';

const refundsStopOnce = '4000 0000 0000 5126';

describe('Hosted payment, stopped refunds and disputes in the portal', () => {
  let url: string;

  before(async function () {
    skipWithoutBrowser(this);
    ({ url } = await openShop({ CARD_ENTRY: 'hosted', FULFILMENT: 'manual' }));
  });

  const place = async (): Promise<PaymentResponse> => {
    const { id } = await customerOf(url).place({ amount: '310.00', description: 'Barista course', paymentMode: 'manual' });
    return customerOf(url).paymentOf(id);
  };

  it('sends the customer to the payment page, and confirms only after a payment', async () => {
    const { orderId } = await place();
    const { page, complaints } = await visit(url, phone);
    await signIn(page, 'demo', `/orders/${orderId}`);
    await page.getByRole('button', { name: 'Pay by card' }).click();
    await page.getByLabel('Card number').fill('4000 0000 0000 0002');
    await page.getByRole('button', { name: 'Pay 310.00 EUR' }).click();
    await page.getByRole('alert').getByText('card declined').waitFor();
    await judge(page, 'simulated-page');
    await page.getByRole('link', { name: 'Back to the shop' }).click();
    await page.getByRole('button', { name: 'Pay by card' }).click();
    await page.getByRole('button', { name: 'Pay 310.00 EUR' }).click();
    await page.getByRole('status', { name: 'Status' }).getByText('Confirmed').waitFor();
    expect(complaints).toEqual([]);
  });

  it('lets an admin withdraw a transfer, and copy a link at which the customer pays instead', async () => {
    const { orderId } = await place();
    const { page, complaints } = await visit(url, desktop);
    const status = page.getByRole('status', { name: 'Status' });
    await signIn(page, 'admin', `/shop/orders/${orderId}`);
    await press(page, 'Record bank transfer…');
    await page.getByRole('dialog').getByLabel('Reference').fill('meant for another order');
    await confirm(page, 'Record €310.00 as received');
    await status.getByText('Confirmed').waitFor();
    await startAction(page, 'Withdraw payment…');
    await confirm(page, 'Withdraw €310.00');
    await page.getByText('The order is not sent until it is paid.').waitFor();
    await status.getByText('On hold').waitFor();

    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await startAction(page, 'Get payment link…');
    await page.getByRole('button', { name: 'Copy payment link' }).click();
    await judge(page, 'payment-link');
    const customer = await visit(url, phone);
    await customer.page.goto(await page.evaluate(() => navigator.clipboard.readText()));
    await customer.page.getByRole('button', { name: 'Pay 310.00 EUR' }).click();
    await customer.page.getByRole('heading', { name: 'You can close this page' }).waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Mark as sent…' }).waitFor();
    expect(complaints).toEqual([]);
  });

  it('offers a button for each provider, and one without a provider if the service cannot list them', async () => {
    const { orderId } = await place();
    const { page } = await visit(url, phone);
    const data = ['Card', 'Paywell'].map((label) => ({ name: label.toLowerCase(), label }));
    await page.route('/api/payments/providers', (route) => route.fulfill({ json: { data } }));
    await signIn(page, 'demo', `/orders/${orderId}`);
    await page.getByRole('button', { name: 'Pay with Paywell' }).waitFor();
    await expectNoOverflow(page, 'providers');

    await page.route('/api/payments/providers', (route) => route.fulfill({ status: 400 }));
    await page.reload();
    const [checkout] = await Promise.all([
      page.waitForRequest(/checkout$/),
      page.getByRole('button', { name: 'Pay now' }).click(),
    ]);
    expect(checkout.postDataJSON()).toEqual({});
  });

  it('lets an admin repeat one stopped refund, and record another as paid', async () => {
    const { orderId } = await place();
    const checkout = await apiOf(url, 'thisisajwttoken').call<{ url: string }>(`/api/payments/${orderId}/checkout`, {});
    await fetch(checkout.url, {
      method: 'POST',
      body: new URLSearchParams({ number: refundsStopOnce, expiry: '12/99', cvt: '123' }),
    });
    await apiOf(url, 'thisisanadmintoken').call(`/api/payments/${orderId}/refunds`, { amount: '100.00' });
    const { page, complaints } = await visit(url, desktop);
    const dialog = page.getByRole('dialog');
    const refundOf = (money: string) => page.getByRole('listitem').filter({ hasText: `Refund of ${money}` });
    await signIn(page, 'admin', `/orders/${orderId}`);
    await startAction(page, 'Refund…');
    await dialog.getByLabel('Amount in EUR').fill('12,50');
    await dialog.getByRole('button', { name: 'Refund' }).click();
    await refundOf('€12.50').getByText('Stopped').waitFor();
    await dialog.waitFor({ state: 'hidden' });
    await page.getByRole('link', { name: 'Back to Orders' }).click();
    await page.getByRole('combobox', { name: 'Payment' }).selectOption('Refund open');
    await page.locator('[aria-busy=false] tbody:not(:has(tr + tr))').waitFor();
    await orderRow(page, { id: orderId }).getByRole('link').click();
    await refundOf('€12.50').getByRole('button', { name: 'Repeat refund…' }).click();
    await dialog.getByRole('button', { name: 'Repeat refund' }).click();
    await refundOf('€100.00').getByRole('button', { name: 'Record as paid…' }).click();
    await dialog.getByLabel('Reference').fill('transfer 7');
    await dialog.getByRole('button', { name: 'Record as paid' }).click();
    await page.getByRole('region', { name: 'Money' }).getByText('€112.50').waitFor();
    expect(complaints).toEqual([]);
  });

  it('shows a dispute and a stopped refund to the customer, without the buttons of an admin', async () => {
    const payment = await place();
    const { orderId, amount, createdAt } = payment;
    // The simulated gateway has no disputes.
    const json: PaymentResponse = {
      ...payment,
      status: 'confirmed',
      disputes: [{ id: 'du_1', amount, status: 'open', reason: 'product_not_received', createdAt }],
      refunds: [{ id: 'r1', amount, status: 'failed', reason: 'requested', createdAt }],
    };
    const { page } = await visit(url, phone);
    await page.route(`/api/payments/${orderId}`, (route) => route.fulfill({ json }));
    await signIn(page, 'demo', `/orders/${orderId}`);
    const panel = page.getByRole('region', { name: 'Payment' });
    await panel.getByText('Dispute over €310.00').waitFor();
    await expect(panel.getByRole('button', { name: /Repeat|Record/ })).toHaveCount(0);
    await expectNoOverflow(page, 'dispute');
  });
});
