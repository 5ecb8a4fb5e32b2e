import type { OrderResponse, PaymentResponse } from '@ordermill/contracts';
import { orderName } from '../../src/format/words.js';
import { asShown, expect, phone, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { apiOf } from '../support/customer.js';
import { expectNoOverflow, judge } from '../support/judge.js';
import { openShop } from '../support/shop.js';
import {
  confirm,
  openOrder,
  openTab,
  orderRow,
  panel,
  press,
  showFilters,
  startAction,
  timeZoneAtNoon,
} from '../support/staff.js';
import { startStripe, type Stripe } from '../support/stripe.js';

const creditCardDetails = { number: '4242424242424242', cvt: '123', expiry: '12/34' };

describe('The books in the back office', () => {
  let stripe: Stripe | undefined;
  after(() => stripe?.close());
  before(function () {
    skipWithoutBrowser(this);
  });

  it('show an answered dispute, a late win, a late transfer, the ledger of the day, a pending refund, a forgotten dispute, wrong money and a new payment', async () => {
    stripe = await startStripe();
    const { url } = await openShop({ FULFILMENT: 'manual', ...stripe.settings });
    const api = apiOf(url, 'thisisanadmintoken');
    const place = (amount: string) => api.call<OrderResponse>('/api/orders', { amount, paymentMode: 'manual' });
    const [byCard, byTransfer] = [await place('100.00'), await place('40.00')];
    await api.call(`/api/payments/pay/${byCard.id}`, { creditCardDetails });
    await stripe.dispute(url, byCard.id, { status: 'needs_response', amount: 10_000 });

    const { page, complaints } = await visit(url, phone, timeZoneAtNoon);
    await signIn(page, 'admin');
    await panel(page, 'Open disputes').getByText('Answer by').waitFor();
    await stripe.dispute(url, byCard.id, { status: 'under_review', amount: 10_000 });
    await panel(page, 'Open disputes').getByText('Answered').waitFor();
    await panel(page, 'Open disputes').getByRole('link').click();
    await panel(page, 'Payment').getByText('The bank is reviewing your answer.').waitFor();
    await expect(page.getByRole('main')).not.toContainText(/Answer (it|by)/, asShown);
    await expectNoOverflow(page, 'shop-answered');
    await openTab(page, 'Orders');
    await orderRow(page, byCard).getByText('Disputed').waitFor();
    await showFilters(page);
    await page.getByLabel('To', { exact: true }).fill('2026-11-20');
    await page.getByLabel('From', { exact: true }).fill('2026-11-21');
    await page.getByText('The last day is before the first').waitFor();
    await expect(page.getByRole('link', { name: 'Export' })).toHaveCount(0);

    await openOrder(page, byTransfer);
    await startAction(page, 'Cancel order…');
    await confirm(page, 'Cancel order');
    await startAction(page, 'Record late transfer…');
    await page.getByLabel('Reference').fill('transfer 2026-0147');
    await confirm(page, 'Record €40.00 as received');
    await page.getByText('A refund is open').waitFor();

    // The refund of the cancelled order waits for the dispute, and the loss takes its place.
    await fetch(`${url}/api/orders/${byCard.id}`, { method: 'DELETE', headers: { Authorization: 'thisisanadmintoken' } });
    await api.waitForItem<PaymentResponse>(
      '/api/payments',
      ({ orderId, refunds }) => orderId === byCard.id && refunds.length > 0,
    );
    for (const status of ['lost', 'won'] as const) await stripe.dispute(url, byCard.id, { status, amount: 10_000 });
    await openTab(page, 'Today');
    await panel(page, 'Open disputes').getByText('A lost dispute was won later').waitFor();
    await panel(page, 'Open disputes').getByRole('link').click();
    await page.getByText('may be owed up to €100.00').waitFor();
    for (const hasText of [/^Dispute lost/, /^Dispute won/])
      await panel(page, 'What happened').getByRole('listitem').filter({ hasText }).waitFor();
    await judge(page, 'shop-late-win');
    await startAction(page, 'Refund…');
    await confirm(page, 'Cancel');
    await press(page, 'Close case…');
    await confirm(page, 'Close case');
    await page.getByText('may be owed').waitFor({ state: 'hidden' });

    await openTab(page, 'Today');
    await page.getByText('Show the days as a table').click();
    await page.getByRole('table', { name: 'Money by day' }).getByRole('link').click();
    await page.getByRole('group', { name: 'Net' }).getByText('€140.00').waitFor();
    await expect(page.getByRole('table').locator('td:last-child')).toHaveText(['€100.00', '€40.00', '-€100.00', '€100.00']);
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Export as xlsx' }).click(),
    ]);
    expect(download.suggestedFilename()).toMatch(/^ledger-\d{4}-\d\d-\d\d\.xlsx$/);

    await api.call(`/api/payments/${byCard.id}/refunds`, { amount: '25.00' });
    await openTab(page, 'Today');
    await panel(page, 'Open refunds').getByText('Pending: insufficient funds').waitFor();
    await panel(page, 'Open refunds')
      .getByRole('link', { name: orderName(byCard) })
      .click();
    await panel(page, 'Payment').getByText('Your balance at the payment gateway is too low.').waitFor();
    await expectNoOverflow(page, 'shop-pending-refund');

    // An admin can end a dispute only after its provider has stopped reporting it.
    const abandoned = await place('60.00');
    await api.call(`/api/payments/pay/${abandoned.id}`, { creditCardDetails });
    await stripe.dispute(url, abandoned.id, { status: 'needs_response', amount: 6_000 });
    await openOrder(page, abandoned);
    await press(page, 'Record outcome…');
    await page.getByRole('radio', { name: 'Lost' }).check();
    await press(page, 'Record outcome');
    await page.getByRole('dialog').getByText('The outcome was not recorded').waitFor();
    await judge(page, 'shop-dispute-outcome');
    stripe.forgetDispute(abandoned.id);
    await confirm(page, 'Record outcome');
    await panel(page, 'Payment').getByRole('listitem').getByText('Charged back').waitFor();

    const overpaid = await place('50.00');
    await api.call(`/api/payments/pay/${overpaid.id}`, { creditCardDetails });
    await api.call(`/api/payments/${overpaid.id}/refunds`, { amount: '15.00' });
    await openTab(page, 'Today');
    await panel(page, 'Open refunds')
      .getByRole('link', { name: orderName(overpaid) })
      .waitFor();
    stripe.payRefundsTwice(overpaid.id);
    await stripe.dispute(url, overpaid.id, { status: 'won', amount: 5_000 });
    await panel(page, 'Payments to check').getByText('You hold too little for this order').waitFor();
    await panel(page, 'Payments to check').getByRole('link').click();
    await page.getByText('€15.00 more has gone back').waitFor();
    await press(page, 'Close case…');
    await confirm(page, 'Close case');
    await page.getByText('more has gone back').waitFor({ state: 'hidden' });

    // The customer of a delivered order pays again after a chargeback.
    const repaid = await place('70.00');
    await api.call(`/api/payments/pay/${repaid.id}`, { creditCardDetails });
    await api.waitForItem<OrderResponse>('/api/orders', ({ id, status }) => id === repaid.id && status === 'confirmed');
    for (const step of ['send', 'deliver']) await api.call(`/api/orders/${repaid.id}/${step}`, {});
    await stripe.dispute(url, repaid.id, { status: 'lost', amount: 7_000 });
    await openOrder(page, repaid);
    await press(page, 'Record new payment…');
    await page.getByLabel('Reference').fill('transfer 2026-0149');
    await judge(page, 'shop-repayment');
    await confirm(page, 'Record €70.00 as received');
    const net = panel(page, 'Money').getByRole('row', { name: 'Net' });
    await expect(net).toContainText('€70.00');
    await page.getByText('A chargeback was lost').waitFor({ state: 'hidden' });
    await panel(page, 'What happened').getByText('Paid again').waitFor();
    await expectNoOverflow(page, 'shop-repaid');
    await openTab(page, 'Orders');
    await orderRow(page, repaid).getByText('Paid again').waitFor();
    await orderRow(page, repaid).getByRole('link').click();
    await startAction(page, 'Refund…');
    await expect(page.getByRole('dialog')).toContainText('Transfer money yourself only if a refund then asks you to');
    await expect(page.getByLabel('Amount in EUR')).toHaveValue('');
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await startAction(page, 'Withdraw payment…');
    await confirm(page, 'Withdraw €70.00');
    await expect(net).toContainText('€0.00');
    await page.getByText('A chargeback was lost').waitFor();
    expect(complaints).toEqual([]);
  });

  it('point to the demo while they are empty, and record the smaller amount of an invoice whose order has lost items', async () => {
    const { url } = await openShop({ FULFILMENT: 'manual', PAYMENT_POLICY: 'credit-limit' });
    const { page, complaints } = await visit(url, phone, timeZoneAtNoon);
    await signIn(page, 'admin');
    await page.getByRole('note').getByText('npm start -- --demo').waitFor();
    await expectNoOverflow(page, 'shop-empty');

    const api = apiOf(url, 'thisisanadmintoken');
    const { id } = await api.call<OrderResponse>('/api/orders', { items: [{ name: 'Mug', price: '10.00', quantity: 3 }] });
    await api.waitForItem<OrderResponse>('/api/orders', (order) => order.id === id && order.status === 'confirmed');
    await page.getByRole('note').waitFor({ state: 'hidden' });

    await openOrder(page, { id });
    await startAction(page, 'Cancel items…');
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Mug').fill('1');
    await dialog.getByRole('row', { name: /Value of these pieces.*€10\.00/ }).waitFor();
    await dialog.getByText('Nothing is paid, so this must be 0.').waitFor();
    await confirm(page, 'Cancel items');
    await page.reload();
    await startAction(page, 'Record bank transfer…');
    await page.getByLabel('Amount received in EUR').fill('2');
    await page.getByLabel('Reference').fill('transfer 2026-0148');
    await confirm(page, 'Record as received');
    const shortfall = page.getByText('You have €18.00 less than the kept goods cost');
    await shortfall.waitFor();
    await expectNoOverflow(page, 'shop-short-payment');
    await press(page, 'Withdraw payment…');
    await confirm(page, 'Withdraw €2.00');
    await shortfall.waitFor({ state: 'hidden' });
    await startAction(page, 'Record bank transfer…');
    await expect(page.getByLabel('Amount received in EUR')).toHaveValue('20.00');
    await page.getByLabel('Reference').fill('transfer 2026-0148');
    await confirm(page, 'Record as received');
    await panel(page, 'What happened').getByText('€20.00').waitFor();
    expect(await api.call<PaymentResponse>(`/api/payments/${id}`)).toMatchObject({ waived: '10.00' });
    expect(complaints).toEqual([]);
  });
});
