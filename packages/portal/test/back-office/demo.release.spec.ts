import { fail } from 'node:assert';
import { readFile } from 'node:fs/promises';
import type { LedgerEntry, OrderResponse, Page as ListPage, VoucherResponse } from '@ordermill/contracts';
import { eventually } from '@ordermill/testbed';
import type { Locator, Page } from 'playwright-core';
import { orderName } from '../../src/format/words.js';
import { asShown, desktop, expect, goTo, phone, signIn, skipWithoutBrowser, type Visit, visit } from '../support/browser.js';
import { apiOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { openDemo } from '../support/shop.js';
import {
  confirm,
  openOrder,
  openTab,
  orderRow,
  panel,
  press,
  showFilters,
  startAction,
  timeZoneAtNoon as timeZone,
} from '../support/staff.js';

const guideFile = new URL('../../../../../docs/guides/shop/run-the-shop.md', import.meta.url);

const readmeFile = new URL('../../../../../README.md', import.meta.url);

/** A slow browser may miss the retries, which take 11 seconds. */
const afterFirstFailure = /the event waits for a retry|The event is a dead letter/;

const workPanels = ['To send', 'On hold', 'Open returns', 'Open refunds', 'Open disputes'];

describe('The demo', () => {
  let url = '';
  let guide = '';
  let seen: Visit;
  let page: Page;

  before(async function () {
    skipWithoutBrowser(this);
    guide = await readFile(guideFile, 'utf8');
    ({ url } = await openDemo());
  });
  beforeEach(async () => {
    // A test that failed may have left a handler broken.
    for (const path of ['vouchers', 'payments']) await admin().call(`/api/${path}/demo/handler`, { isBroken: false });
    seen = await visit(url, desktop, timeZone);
    page = seen.page;
    await signIn(page, 'admin', '/shop');
  });
  afterEach(() => expect(seen.complaints).toEqual([]));

  const admin = () => apiOf(url, 'thisisanadmintoken');
  const reaching = (id: string, isWanted: (order: OrderResponse) => boolean): Promise<OrderResponse> =>
    admin().waitForItem(`/api/orders?all=true&search=${id}`, isWanted);
  const vouchersOf = async (orderId: string): Promise<readonly VoucherResponse[]> => {
    const { data } = await admin().call<ListPage<VoucherResponse>>('/api/vouchers?userId=admin');
    return data.filter((voucher) => voucher.orderId === orderId);
  };
  const openSample = async (description: string): Promise<OrderResponse> => {
    const { data } = await admin().call<ListPage<OrderResponse>>('/api/orders?all=true&limit=100');
    const order = data.find((each) => each.description === description) ?? fail(`no sample "${description}"`);
    await openOrder(page, order);
    return order;
  };

  /** Presses a button that the guide names in bold or in its table of buttons. */
  const follow = async (label: string, start = press): Promise<void> => {
    expect(guide).toMatch(new RegExp(`\\*\\*${label}\\*\\*|^\\| ${label} +\\|`, 'm'));
    await start(page, `${label}…`);
  };

  /** Opens each order in a panel of Today, does the work, and waits until the order has left the panel. */
  const clear = async (title: string, work: (entry: string) => Promise<void>): Promise<void> => {
    const entries = panel(page, title).getByRole('listitem');
    await entries.first().waitFor();
    // oxlint-disable-next-line no-restricted-properties -- chooses the steps
    for (let left = await entries.count(); left > 0; left -= 1) {
      // oxlint-disable-next-line no-restricted-properties -- chooses the steps
      const entry = await entries.first().innerText();
      await entries.first().getByRole('link').click();
      await work(entry);
      await page.getByRole('link', { name: 'Back to Today' }).click();
      await countIn(page, title)
        .getByText(String(left - 1), { exact: true })
        .waitFor();
    }
  };

  it('follows the README from a broken handler to the redriven voucher', async () => {
    const steps = (await readFile(readmeFile, 'utf8')).match(/^\d\. .*/gm)?.join('\n') ?? '';
    const labels = [...steps.matchAll(/\*\*(.+?)\*\*/g)].map(([, label = '']) => label);
    const takeNextStep = (role: 'link' | 'button' = 'button') =>
      page.getByRole(role, { name: labels.shift() ?? fail('the README has no more steps'), exact: true }).click();

    await takeNextStep('link');
    await takeNextStep();
    await page.getByText('Broken', { exact: true }).waitFor();
    await takeNextStep();
    await takeNextStep();
    await page.getByText(afterFirstFailure).waitFor();
    await page.getByText('The event is a dead letter after 9 attempts').waitFor();
    await page.getByText('When all 9 have failed').waitFor();
    await judge(page, 'demo-failure');
    const orderId = page.url().slice(-36);
    expect(await vouchersOf(orderId)).toEqual([]);

    await takeNextStep();
    await page.getByText('The voucher handler works now').waitFor();
    await takeNextStep();
    await page.getByText('The order has 1 payment and 1 voucher').waitFor();
    expect(await vouchersOf(orderId)).toHaveLength(1);
    expect(labels).toEqual([]);
  });

  it('shows a failing payment, which a later retry takes once', async () => {
    await goTo(page, '/ops/failure', 'Try a failure');
    await press(page, 'Break the payment handler');
    await page.getByText('Broken', { exact: true }).waitFor();
    let placed = 0;
    page.on('request', (request) => {
      if (request.method() === 'POST' && request.url().endsWith('/api/orders')) placed += 1;
    });
    await page.getByRole('button', { name: 'Place an order' }).dblclick();
    await page.getByText(afterFirstFailure).waitFor();
    expect(placed).toBe(1);
    await press(page, 'Repair the payment handler');
    // On a slow machine, the retries may be used up before the repair.
    const [send, redrive] = [page.getByRole('button', { name: 'Send the order' }), page.getByRole('button', { name: 'Redrive' })];
    await page.getByRole('button', { name: 'Break the payment handler' }).waitFor();
    await send.or(redrive).waitFor();
    // oxlint-disable-next-line no-restricted-properties -- chooses the steps
    if (await redrive.isVisible()) await redrive.click();
    await send.click();
    await page.getByText('The order has 1 payment and 1 voucher').waitFor();
  });

  it('has work in every panel of Today, which the guide clears', async () => {
    for (const title of workPanels)
      await countIn(page, title)
        .getByText(/^[1-9]$/)
        .waitFor();
    const titles = [...workPanels, 'Money by day'];
    await expect(page.getByRole('main').getByRole('heading', { level: 2 })).toHaveText(titles);
    for (const title of titles) expect(guide).toMatch(new RegExp(`^\\| ${title} +\\|`, 'm'));
    await panel(page, 'Money by day').getByRole('img').waitFor();
    await page.getByText('Show the days as a table').click();
    await judge(page, 'demo-today');

    await clear('On hold', async () => {
      await follow('Release');
      await confirm(page, 'Release order');
    });
    await clear('Open returns', async () => {
      await follow('Receive');
      await confirm(page, 'Receive return');
      await panel(page, 'What happened').getByText('Payment refunded').waitFor();
    });
    await clear('Open refunds', async (entry) => {
      if (entry.includes('Return it yourself')) {
        await follow('Record as paid');
        await page.getByLabel('Reference').fill('Transfer 2026-0201');
        await confirm(page, 'Record as paid');
      } else {
        await follow('Repeat refund');
        await confirm(page, 'Repeat refund');
      }
    });
    await clear('Open disputes', async (entry) => {
      const action = entry.includes('Inquiry') ? 'Refund' : 'Close case';
      await follow(action, action === 'Refund' ? startAction : press);
      await confirm(page, action);
    });
    await page.getByRole('link', { name: 'Pack and send' }).click();
    await page.getByRole('checkbox', { name: 'Choose all' }).check();
    await page.getByRole('checkbox', { name: 'Choose every partly sent order' }).check();
    await page.getByRole('button', { name: /^Mark \d+ as sent…$/ }).click();
    await confirm(page, 'Mark as sent');

    await openTab(page, 'Today');
    for (const title of workPanels) await countIn(page, title).getByText('0', { exact: true }).waitFor();

    const today = new Intl.DateTimeFormat('sv', { timeZone }).format();
    const query = new URLSearchParams({ from: today, to: today, timeZone, limit: '500' }).toString();
    // The last refunds may still be on their way into the ledger.
    await eventually(async () => {
      const { data: ledger } = await admin().call<ListPage<LedgerEntry>>(`/api/payments/ledger?${query}`);
      const sumOf = (kind: string): number =>
        ledger.filter((entry) => entry.kind.startsWith(kind)).reduce((sum, { amount }) => sum + readCents(amount), 0);
      // oxlint-disable-next-line no-restricted-properties -- the whole comparison is repeated
      const figures = (await page.getByRole('group', { name: 'Today' }).innerText()).match(/-?€[\d,.]+/g) ?? [];
      expect(figures.map(readCents)).toEqual(['payment', 'refund', 'chargeback', ''].map(sumOf));
      expect(sumOf('chargeback')).toBeLessThan(0);
    });
  });

  it('takes an order for a known customer, and the money that they send twice', async () => {
    await openTab(page, 'Orders');
    await page.getByRole('link', { name: 'Enter an order' }).click();
    await press(page, 'Place order');
    await panel(page, 'Customer').getByText('Fill this in').waitFor();
    await page.getByLabel('Email').fill(' Ben@example.org');
    await press(page, 'Use their id and address');
    await page.getByLabel('Country').selectOption('');
    const lines = [
      ['Mug <b>large</b>', '1.030,50 €', '2', 'Goods'],
      ['Postage', '4,9', '1', 'Postage'],
      ['Free postage', '-4.90', '1', 'Postage discount'],
    ] as const;
    for (const [index, [name, price, quantity, kind]] of lines.entries()) {
      if (index > 0) await press(page, 'Add line');
      const line = page.getByRole('group', { name: `Line ${index + 1}` });
      await line.getByLabel('Item').fill(name);
      await line.getByLabel('Price in EUR').fill(price);
      await line.getByLabel('Quantity').fill(quantity);
      await line.getByLabel('Kind').selectOption(kind);
    }
    await page.getByLabel('Total').getByText('€2,061.00').waitFor();
    await press(page, 'Place order');
    await panel(page, 'Address').getByText('Fill this in').waitFor();
    await page.getByLabel('Country').selectOption('Germany');
    await press(page, 'Place order');

    await follow('Record bank transfer');
    await page.getByLabel('Reference').fill('Mugs');
    await confirm(page, 'Record €2,061.00 as received');
    const order = await reaching(page.url().slice(-36), ({ status }) => status === 'confirmed');
    expect([order.userId, order.shippingAddress?.city]).toEqual(['storefront:2', 'Leipzig']);
    expect(order.items.map(({ netAmount }) => netAmount)).toEqual(['2061.00', '0.00', '0.00']);

    await follow('Record money not due', startAction);
    await page.getByLabel('Amount in EUR').fill('2.061,00');
    await page.getByLabel('Reference').fill('Mugs');
    await press(page, 'Record and open refund');
    await page.getByRole('alert').getByText('This transfer is recorded already.').waitFor();
    await judge(page, 'demo-not-due');
    await page.getByLabel('Reference').fill('Mugs, 2 March');
    await confirm(page, 'Record and open refund');
    await panel(page, 'Payment').getByText('Refund open').waitFor();
    await openTab(page, 'Orders');
    const row = orderRow(page, order);
    await row.getByText('Refund open').waitFor();
    await judge(page, 'demo-orders');
    await row.getByRole('link').click();
    await follow('Withdraw');
    await confirm(page, 'Withdraw €2,061.00');
    await panel(page, 'Payment').getByText('Refund open').waitFor({ state: 'hidden' });
    await openTab(page, 'Ledger');
    await page.getByRole('row', { name: /Payment withdrawn.*-€2,061\.00/ }).waitFor();
    await judge(page, 'demo-ledger');
  });

  it('corrects the number of one parcel, sends it again, and finds its return', async () => {
    const original = await openSample('On its way in two parcels');
    await press(page, 'Edit tracking of parcel 2…');
    await page.getByLabel('Tracking number').fill('PX777');
    await confirm(page, 'Save');
    const { parcels = [] } = await reaching(original.id, ({ version }) => version > original.version);
    expect(parcels.map(({ carrier, trackingNumber }) => [carrier, trackingNumber])).toEqual([
      ['Post', original.parcels?.[0]?.trackingNumber],
      ['Post', 'PX777'],
    ]);
    const timeline = panel(page, 'What happened').getByRole('listitem');
    await timeline.filter({ hasText: /Parcel 2 sent.*By packer/ }).waitFor();
    await timeline.filter({ hasText: /Parcel 2 tracking updated.*By admin/ }).waitFor();

    await page.getByRole('link', { name: 'Send parcel 2 again…' }).click();
    await page.getByText('There is nothing to pay.').waitFor();
    await judge(page, 'demo-send-again');
    await press(page, 'Place order');
    await page.getByRole('status', { name: 'Status' }).getByText('Confirmed').waitFor();
    const replacement = await reaching(page.url().slice(-36), () => true);
    expect(replacement).toMatchObject({ amount: '0.00', userId: original.userId, shippingAddress: original.shippingAddress });
    expect(replacement.items.map(({ sku, quantity }) => [sku, quantity])).toEqual([['POT-1', 1]]);
    await page
      .getByRole('note')
      .getByRole('link', { name: orderName(original) })
      .click();
    await page
      .getByRole('note')
      .getByRole('link', { name: orderName(replacement) })
      .waitFor();

    await admin().call(`/api/orders/${original.id}/returns`, { lines: [{ line: 1, quantity: 1 }] });
    await openTab(page, 'Orders');
    // A row is also hidden while the list is loading, so only a row that was visible shows that the filter removed it.
    await orderRow(page, replacement).waitFor();
    await showFilters(page);
    await page.getByRole('combobox', { name: 'Status' }).selectOption('Open return');
    await orderRow(page, replacement).waitFor({ state: 'hidden' });
    await orderRow(page, original).waitFor();
  });

  it('refuses a refund of 3000 for a mug, and tells customer and packer the truth after one of the whole payment', async () => {
    const items = [
      { name: 'Mug', price: '30.00' },
      { name: 'Teapot', price: '70.00' },
    ];
    const customer = apiOf(url, 'thisisajwttoken');
    const { id } = await customer.call<OrderResponse>('/api/orders', { items, description: 'test' });
    await reaching(id, ({ status }) => status === 'confirmed');
    const cancelMug = (refund: string) =>
      admin().call(`/api/orders/${id}/cancellations`, { lines: [{ line: 0, quantity: 1 }], refund });
    await expect(cancelMug('3000')).rejects.toThrow('refund_exceeds_captured');
    await cancelMug('100');

    const buyer = await visit(url, phone);
    await signIn(buyer.page, 'demo', `/orders/${id}`);
    for (const title of ['Cancelled items', 'What happened'])
      await panel(buyer.page, title).getByText('Refund of €100.00').waitFor();
    await expect(buyer.page.getByRole('main')).not.toContainText(/3,000|By admin/, asShown);
    await signIn(page, 'packer');
    const row = orderRow(page, { id });
    await row.getByText('Nothing is paid').waitFor();
    await row.getByRole('link').click();
    await page.getByText('Nothing is paid for this order').waitFor();
    expect(buyer.complaints).toEqual([]);
  });
});

/** The number next to the title of a panel. */
const countIn = (page: Page, title: string): Locator => panel(page, title).locator('h2 + p');

const readCents = (amount: string): number => Math.round(Number(amount.replaceAll(/[€,]/g, '')) * 100);
