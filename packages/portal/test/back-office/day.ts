import { fail } from 'node:assert';
import { text } from 'node:stream/consumers';
import type { OrderResponse, Page as ListPage, PaymentResponse, PaymentTotal } from '@ordermill/contracts';
import type { Page } from 'playwright-core';
import { orderName } from '../../src/format/words.js';
import { asShown, expect, type Look, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { apiOf } from '../support/customer.js';
import { expectNoOverflow, judge } from '../support/judge.js';
import { openShop } from '../support/shop.js';
import {
  confirm,
  isOnFirstScreen,
  openTab,
  panel,
  press,
  showFilters,
  startAction,
  timeZoneAtNoon as timeZone,
} from '../support/staff.js';
import { startStripe, type Stripe } from '../support/stripe.js';

const markup = '<img src=x onerror=alert(1)> & Sons';
const correctedAddress = /<img src=x onerror=alert\(1\)> & Sons\nMühlweg 11\n[^]*\+49 221 123456/;

interface Day {
  readonly page: Page;
  readonly url: string;
  readonly stripe: Stripe;
}

/** Defines the test of a whole day, in a shop with empty books. `withLabels` scans a tracking label after each packing slip. */
export const itIsDoneOn = (look: Look, { withLabels }: { readonly withLabels: boolean }): void => {
  let stripe: Stripe | undefined;
  after(() => stripe?.close());

  it(`is done on a ${look.screen}`, async function () {
    skipWithoutBrowser(this);
    stripe = await startStripe();
    const { url } = await openShop({ FULFILMENT: 'manual', PAYMENT_POLICY: 'always', ...stripe.settings });
    const { page, complaints } = await visit(url, look, timeZone);
    const day = { page, url, stripe };
    const { parcels, transfer, disputed } = await takeOrders(day);
    await signIn(page, 'admin');
    await page.waitForURL('**/shop');
    await correctAddress(day, parcels[0] ?? fail('no parcel'));
    await cancelTransfer(day, transfer);
    await readToday(day, disputed);
    await sendParcels(day, parcels, disputed, withLabels);
    await returnTransfer(day, transfer);
    await decideLostDispute(day, disputed);
    await exportDay(day);
    expect(complaints).toEqual([]);
  });
};

const adminOf = (url: string) => apiOf(url, 'thisisanadmintoken');

const reaching = (url: string, id: string, isWanted: (order: OrderResponse) => boolean): Promise<OrderResponse> =>
  adminOf(url).waitForItem<OrderResponse>(`/api/orders?all=true&search=${id}`, isWanted);

/** Five paid orders, one that waits for a bank transfer, and one whose card payment is disputed. */
const takeOrders = async ({ url, stripe }: Day) => {
  const place = (name: string, order: object): Promise<OrderResponse> =>
    adminOf(url).call('/api/orders', {
      customer: { id: `storefront:${name}`, name, email: `${name.split(' ')[0]?.toLowerCase()}@example.org` },
      shippingAddress: { name, line1: 'Mühlweg 1', postalCode: '50667', city: 'Köln', country: 'DE' },
      ...order,
    });
  const parcels: OrderResponse[] = [];
  for (const [index, name] of ['Jana Müller', 'Ada Example', 'Ben Sample', 'Cem Muster', 'Dora Beispiel'].entries()) {
    const items = [
      { name: 'Espresso grinder', sku: 'GR-40', price: '149.00' },
      { name: 'Green tea, 100 g', sku: 'TEA-100', price: '12.50', quantity: index + 1 },
      { name: 'Spring offer', price: '-10.00' },
    ];
    parcels.push(await place(name, { items, reference: `WEB-M10${index}` }));
  }
  const transfer = await place('Emil Test', { amount: '80.00', description: 'Tasting box', paymentMode: 'manual' });
  const customer = { id: 'demo', name: 'Flo Demo' };
  const disputed = await place('Flo Demo', { amount: '100.00', description: 'Tea set', paymentMode: 'manual', customer });
  const demo = apiOf(url, 'thisisajwttoken');
  await demo.waitForItem<PaymentResponse>('/api/payments', ({ orderId }) => orderId === disputed.id);
  await demo.call(`/api/payments/pay/${disputed.id}`, {
    creditCardDetails: { number: '4242424242424242', cvt: '123', expiry: '12/44' },
  });
  for (const { id } of [...parcels, disputed]) await reaching(url, id, ({ status }) => status === 'confirmed');
  await stripe.dispute(url, disputed.id, { status: 'needs_response', amount: 9_920 });
  await reaching(url, disputed.id, ({ onHold }) => onHold === true);
  return { parcels, transfer, disputed };
};

const search = async (page: Page, words: string): Promise<void> => {
  await openTab(page, 'Orders');
  await page.getByRole('searchbox', { name: 'Search' }).fill(words);
  await page.keyboard.press('Enter');
};

const correctAddress = async ({ page }: Day, order: OrderResponse): Promise<void> => {
  await search(page, 'müller');
  await showFilters(page);
  await page.getByLabel('Payment').selectOption('Paid');
  await page.waitForURL('**/shop/orders?search=*&payment=confirmed');
  // The URL changes before React has rendered it, and until then the links lead back to the earlier list.
  await page.getByLabel('Payment').locator('option[value=confirmed]:checked').waitFor({ state: 'attached' });
  await page.locator('[aria-busy=false] tbody:not(:has(tr + tr))').waitFor();
  const list = page.url();
  await page.getByRole('link', { name: orderName(order) }).click();
  await expect(panel(page, 'Items')).toContainText(/Spring offer\s+1 × -€10\.00\s+-€10\.00/, asShown);
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await press(page, 'Copy order number');
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toBe(orderName(order));

  await press(page, 'Correct address…');
  await page.getByLabel('Company').fill(markup);
  await page.getByLabel('Street and number').fill('Mühlweg 11');
  await page.getByLabel('Phone').fill('+49 221 123456');
  await page.getByLabel('Country').selectOption('');
  await page.getByLabel('Country').pressSequentially('Germ');
  await expect(page.getByRole('combobox', { name: 'Country', exact: true }).and(page.locator(':required'))).toHaveValue('DE');
  await expect(page.getByLabel('Postal code')).toHaveValue('50667');
  await page.getByLabel('Postal code').fill('1'.repeat(33));
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText('Postal code must have').waitFor();
  await judge(page, 'shop-address');
  await page.getByLabel('Postal code').fill('50667');
  await confirm(page, 'Save address');
  await expect(panel(page, 'Delivery')).toContainText(correctedAddress, asShown);
  await press(page, 'Correct customer…');
  await page.getByRole('dialog').getByLabel('Email').fill('corrected@example.org');
  await confirm(page, 'Save customer');
  for (const title of ['Customer', 'What happened']) await panel(page, title).getByText('corrected@example.org').waitFor();
  await page.getByLabel('New note').fill('Called: the house number is <b>11</b>.');
  await press(page, 'Add note');
  await panel(page, 'Notes').getByRole('listitem').getByText('Called: the house number is <b>11</b>.').waitFor();
  await expectNoOverflow(page, 'shop-order');
  await page.getByRole('link', { name: 'Back to Orders' }).click();
  await page.waitForURL(list);
};

const cancelTransfer = async ({ page }: Day, order: OrderResponse): Promise<void> => {
  await search(page, orderName(order));
  await page.getByRole('link', { name: orderName(order) }).click();
  await startAction(page, 'Record bank transfer…');
  await page.getByLabel('Reference').fill('statement 52, line 3');
  await confirm(page, 'Record €80.00 as received');
  await page.getByRole('status', { name: 'Status' }).getByText('Confirmed').waitFor();
  await startAction(page, 'Cancel order…');
  await page.getByRole('dialog').getByText('Return the money yourself').waitFor();
  await confirm(page, 'Cancel order');
  await panel(page, 'Payment').getByText('Refund open').waitFor();
  await panel(page, 'What happened').getByText('Order cancelled').waitFor();
  await expect(page.getByRole('main')).not.toContainText(/refunded/i, asShown);
};

const readToday = async ({ page }: Day, disputed: OrderResponse): Promise<void> => {
  await openTab(page, 'Today');
  await panel(page, 'To send').getByText('5', { exact: true }).waitFor();
  await panel(page, 'On hold').getByText('A dispute is open').waitFor();
  await panel(page, 'Open refunds').getByText('€80.00').waitFor();
  await panel(page, 'Open disputes')
    .getByText(/Answer by .*in 7 days/)
    .waitFor();
  await panel(page, 'Money by day').getByRole('img').waitFor();
  await expectNoOverflow(page, 'shop-today');
  await panel(page, 'Open disputes')
    .getByRole('link', { name: orderName(disputed) })
    .click();
  await startAction(page, 'Refund…');
  await page.getByRole('dialog').getByText('The refund waits until it ends').waitFor();
  await press(page, 'Cancel');
  await press(page, 'More actions');
  await page.getByRole('menu').waitFor();
  await expect(page.getByRole('main').locator('header')).not.toContainText(/Release|Mark as sent/, asShown);
  await page.keyboard.press('Escape');
};

const sendParcels = async (
  { page, url }: Day,
  parcels: readonly OrderResponse[],
  held: OrderResponse,
  withLabels: boolean,
): Promise<void> => {
  await openTab(page, 'To send');
  if (withLabels) await page.getByText('Slip, then label').click();
  await page.getByRole('checkbox', { name: 'Choose all' }).check();
  await page.evaluate(() => void (window.print = () => document.body.setAttribute('data-printed', '')));
  await press(page, 'Print 5 slips');
  await page.locator('body[data-printed]').waitFor();
  await page.emulateMedia({ media: 'print' });
  const numbers = parcels.map(orderName);
  await expect(page.locator('figcaption'), 'oldest first').toHaveText(
    numbers.map((number) => new RegExp(`^${number}(-V\\d+)?$`)),
  );
  await expect(page.locator('body')).toContainText(correctedAddress, asShown);
  await expect(page.locator('body')).not.toContainText(/Spring offer|€|To send/, asShown);
  // oxlint-disable-next-line no-restricted-properties -- the codes are scanned, not compared
  const codes = await page.locator('figcaption').allInnerTexts();
  await page.emulateMedia({ media: null });
  const pdf = (await page.pdf({ format: 'A4' })).toString('latin1');
  expect(pdf.match(/\/Type \/Page\b/g), 'sheets').toHaveLength(5);

  // A scanner types wherever the focus is, and does not wait for answers.
  if (withLabels) await page.getByLabel('Carrier').pressSequentially('Post');
  else await page.getByRole('button', { name: 'Mark 5 as sent…' }).focus();
  const scan = async (code: string): Promise<void> => {
    await page.keyboard.type(code.replaceAll(/[#-]/g, ''));
    await page.keyboard.press('Enter');
  };
  const labelOf = (code: string): string => `PX${code.slice(1, 9)}DE`;
  await scan(orderName(held));
  for (const [index, code] of codes.entries()) {
    await scan(code);
    if (withLabels) await scan(labelOf(code));
    if (index > 0) continue;
    await page.getByRole('button', { name: 'Print 4 slips' }).waitFor();
    await expectNoOverflow(page, 'shop-to-send');
  }
  await page.getByText('Nothing to send').waitFor();
  await page.getByRole('log').getByText('is on hold. Do not send it.').waitFor();
  const { data } = await adminOf(url).call<ListPage<OrderResponse>>('/api/orders?all=true&status=sent&limit=5');
  expect(data.toReversed().map((order) => [orderName(order), order.shipment?.carrier, order.shipment?.trackingNumber])).toEqual(
    numbers.map((code) => (withLabels ? [code, 'Post', labelOf(code)] : [code, undefined, undefined])),
  );
};

const returnTransfer = async ({ page }: Day, order: OrderResponse): Promise<void> => {
  await openTab(page, 'Today');
  await panel(page, 'Open refunds')
    .getByRole('link', { name: orderName(order) })
    .click();
  await page.getByRole('button', { name: 'Record as paid…' }).waitFor();
  await expect(page.getByRole('button', { name: 'Repeat refund…' })).toHaveCount(0);
  await expectNoOverflow(page, 'shop-open-refund');
  await press(page, 'Record as paid…');
  await page.getByLabel('Reference').fill('transfer 2026-0201');
  await confirm(page, 'Record as paid');
  await panel(page, 'Money')
    .getByRole('row', { name: /Refunded.*€80\.00/ })
    .waitFor();
  await page.getByRole('link', { name: 'Back to Today' }).click();
  await page.getByText('No refund waits for you.').waitFor();
};

const decideLostDispute = async ({ page, url, stripe }: Day, order: OrderResponse): Promise<void> => {
  await stripe.dispute(url, order.id, { status: 'lost', amount: 9_920 });
  await reaching(url, order.id, ({ holdReason }) => holdReason === 'dispute_lost');
  await panel(page, 'On hold')
    .getByRole('link', { name: orderName(order) })
    .click();
  await page.getByText('You still have €0.80 of €100.00.').waitFor();
  await panel(page, 'Payment').getByText(stripe.intentOf(order.id)).waitFor();
  await expectNoOverflow(page, 'shop-lost-dispute');
  await startAction(page, 'Release…');
  await page.getByRole('dialog').getByLabel('Note').fill('Paid again in cash.');
  await confirm(page, 'Release order');
  await panel(page, 'Notes').getByText('Paid again in cash.').waitFor();
  await openTab(page, 'To send');
  await page.getByRole('checkbox', { name: orderName(order) }).check();
  await press(page, 'Mark 1 as sent…');
  await confirm(page, 'Mark as sent');
  await page.getByText('Nothing to send').waitFor();
};

const cents = (amount = ''): number => Math.round(Number(amount) * 100);

const exportDay = async ({ page, url }: Day): Promise<void> => {
  await openTab(page, 'Orders');
  await page.getByRole('row', { name: /Flo Demo.*Sent.*Partly charged back.*€99\.20 back/ }).waitFor();
  await page.getByRole('row', { name: /Emil Test.*Cancelled.*Refunded/ }).waitFor();
  await expect.poll(() => isOnFirstScreen(page.locator('tbody tr').nth(3)), 'the fourth order').toBe(true);
  await expectNoOverflow(page, 'shop-orders');
  await page.getByRole('row', { name: 'Dora Beispiel' }).getByRole('link').click();
  await panel(page, 'Customer’s vouchers').getByText('Not yet usable').first().waitFor();
  await openTab(page, 'Today');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('link', { name: 'Export today’s orders' }).click(),
  ]);
  const [head = [], ...rows] = (await text(await download.createReadStream()))
    .trim()
    .split('\r\n')
    .map((line) => line.split(/,(?=(?:[^"]*"[^"]*")*[^"]*$)/));
  const sumOf = (column: string): number => rows.reduce((sum, row) => sum + cents(row[head.indexOf(column)]), 0);

  const today = new Intl.DateTimeFormat('sv', { timeZone }).format();
  const query = new URLSearchParams({ from: today, to: today, timeZone }).toString();
  const [total] = (await adminOf(url).call<{ readonly data: readonly PaymentTotal[] }>(`/api/payments/totals?${query}`)).data;
  expect(total).toMatchObject({ count: rows.length });
  const exported = { received: sumOf('received'), refunded: sumOf('refunded') };
  expect(exported).toEqual({ received: cents(total?.received), refunded: cents(total?.refunded) });
  expect(exported).toEqual({ received: 106_250, refunded: 17_920 });
  const figures = page.getByRole('group', { name: 'Today' });
  for (const amount of ['€1,062.50', '-€80.00', '-€99.20', '€883.30']) await figures.getByText(amount, { exact: true }).waitFor();
};
