import { text } from 'node:stream/consumers';
import type { OrderResponse } from '@ordermill/contracts';
import type { Page } from 'playwright-core';
import { orderName } from '../../src/format/words.js';
import {
  asShown,
  desktop,
  expect,
  goTo,
  type Look,
  phone,
  signIn,
  skipWithoutBrowser,
  type Visit,
  visit,
} from '../support/browser.js';
import { apiOf } from '../support/customer.js';
import { inBothLooks, judge } from '../support/judge.js';
import { openShop, theShop, warehouseSettings } from '../support/shop.js';
import {
  confirm,
  isOnFirstScreen,
  openOrder,
  openTab,
  orderRow,
  panel,
  press,
  startAction,
  timeZoneAtNoon,
} from '../support/staff.js';

/** The order of the guide "Take and fulfil orders". The offer takes a tenth off each line of goods, and the total is 94.90. */
const basket = {
  customer: { id: 'demo', name: 'Ada Example' },
  shippingAddress: { name: 'Ada Example', line1: 'Flat 2\n14 Mill Lane', city: 'Leeds', postalCode: 'LS1 4AP', country: 'GB' },
  items: [
    { sku: 'MUG-1', name: 'Mug', price: '10.00', quantity: 3 },
    { sku: 'TEA-100', name: 'Green tea', price: '12.50', quantity: 2 },
    { sku: 'POT-1', name: 'Teapot', price: '45.00' },
    { name: 'Shipping', price: '4.90', kind: 'shipping' },
    { name: 'Spring offer', price: '-10.00' },
  ],
};

const note = 'Regular customer, <b>add a sample</b>.';

const manage = ({ url }: { readonly url: string }) => {
  const { call, waitForItem } = apiOf(url, 'thisisanadmintoken');
  const reaching = (id: string, isWanted: (order: OrderResponse) => boolean) =>
    waitForItem(`/api/orders?all=true&search=${id}`, isWanted);
  /** Places a paid order, and takes these steps for it. */
  const place = async (steps: Readonly<Record<string, object>> = {}): Promise<OrderResponse> => {
    const { id } = await call<OrderResponse>('/api/orders', basket);
    const order = await reaching(id, ({ status }) => status === 'confirmed');
    for (const [step, body] of Object.entries(steps)) await call(`/api/orders/${id}/${step}`, body);
    return order;
  };
  return { url, call, reaching, place };
};

type Shop = ReturnType<typeof manage>;

const visitAs = async ({ url }: Shop, account: string, path: string, look: Look = desktop): Promise<Visit> => {
  const seen = await visit(url, look, timeZoneAtNoon);
  await signIn(seen.page, account, path);
  return seen;
};

const dialog = (page: Page) => page.getByRole('dialog');

const scan = async (page: Page, code: string): Promise<void> => {
  await page.getByLabel('Scan a packing slip').fill(code);
  await page.keyboard.press('Enter');
};

/** Prints the slip of an order from a fresh To send, checks the text on the paper, and returns the code. */
const printSlip = async (
  page: Page,
  order: OrderResponse,
  { shows, omits }: { shows: RegExp; omits?: RegExp },
): Promise<string> => {
  await page.goto('/shop/to-send');
  await orderRow(page, order).getByRole('checkbox').check();
  await page.evaluate(() => void (window.print = () => undefined));
  await press(page, 'Print 1 slip');
  await page.emulateMedia({ media: 'print' });
  await expect(page.locator('body')).toContainText(shows, asShown);
  if (omits) await expect(page.locator('body')).not.toContainText(omits, asShown);
  // oxlint-disable-next-line no-restricted-properties -- the code is scanned, not compared
  const code = await page.locator('figcaption').innerText();
  await page.emulateMedia({ media: null });
  return code;
};

describe('A day with a sold-out item, two parcels and a return', function () {
  this.timeout(400_000);

  before(function () {
    skipWithoutBrowser(this);
  });

  it('ends with a ledger export that matches the total of the day', async () => {
    // The day needs empty books.
    const shop = manage(await openShop(warehouseSettings));
    const order = await shop.place({ notes: { text: note } });
    const other = await shop.place();
    const admin = await visitAs(shop, 'admin', `/shop/orders/${other.id}`);
    const packer = await visitAs(shop, 'packer', '/', phone);
    const day = { shop, order, other, admin: admin.page, packer: packer.page };

    await correctAddress(day);
    await cancelMugs(day);
    await sendTwoParcels(day);
    await deliverBothOrders(day);
    await takeTeaBack(day);
    await exportLedger(day);

    const customer = await visitAs(shop, 'demo', `/orders/${order.id}`);
    await readAsCustomer(customer.page);
    for (const { complaints } of [admin, packer, customer]) expect(complaints).toEqual([]);
  });
});

interface Day {
  readonly shop: Shop;
  readonly order: OrderResponse;
  readonly other: OrderResponse;
  readonly admin: Page;
  readonly packer: Page;
}

const correctAddress = async ({ shop, other, admin, packer }: Day): Promise<void> => {
  const oldCode = await printSlip(packer, other, {
    shows: /Mill Lane <Tea>\nUnit 4, Canal Road\nLeeds LS12 2PL[^]*Flat 2, 14 Mill Lane/,
  });

  await press(admin, 'Correct address…');
  await expect(admin.getByLabel('Street and number')).toHaveValue('Flat 2, 14 Mill Lane');
  await admin.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await admin.evaluate(() => navigator.clipboard.writeText('Block 3\r\n7th floor\r\n'));
  await admin.getByLabel('Second line').press('ControlOrMeta+V');
  await confirm(admin, 'Save address');
  const { shippingAddress } = await shop.call<OrderResponse>(`/api/orders/${other.id}`);
  expect(shippingAddress).toMatchObject({ line1: 'Flat 2, 14 Mill Lane', line2: 'Block 3, 7th floor' });

  await scan(packer, oldCode);
  await packer.getByRole('log').getByText('was not sent, because its address was changed after this slip was printed').waitFor();
  await scan(packer, await printSlip(packer, other, { shows: /Block 3, 7th floor/ }));
  await packer.getByRole('log').getByText('for Ada Example is sent.').waitFor();

  await admin.getByRole('status', { name: 'Status' }).getByText('Sent').waitFor();
  await startAction(admin, 'Cancel order…');
  await dialog(admin).getByText('The parcel has left').waitFor();
  await press(admin, 'Keep order');
};

const cancelMugs = async ({ order, admin, packer }: Day): Promise<void> => {
  const oldCode = await printSlip(packer, order, { shows: /3\s+Mug/, omits: /Shipping|Spring offer|€/ });

  await openOrder(admin, order);
  await startAction(admin, 'Cancel items…');
  await dialog(admin).getByText('it must be updated first').waitFor();
  await dialog(admin).getByLabel('Mug').fill('3');
  await dialog(admin).getByText('The customer paid €27.00 (€30.00 less €3.00 of the discounts) for 3, so €9.00 each.').waitFor();
  await expect(dialog(admin).getByLabel('Refund in EUR')).toHaveValue('27.00');
  await confirm(admin, 'Cancel items');
  await panel(admin, 'Money')
    .getByRole('row', { name: /Refunded.*€27\.00/ })
    .waitFor();

  await scan(packer, oldCode);
  await packer.getByRole('log').getByText('was not sent, because pieces were cancelled after this slip was printed').waitFor();
  await scan(packer, orderName(order));
  await packer.getByRole('log').getByText('has cancelled pieces, which this slip may still list').waitFor();
  await printSlip(packer, order, { shows: /2\s+Green tea[^]*1\s+Teapot/, omits: /Mug/ });
};

const sendTwoParcels = async ({ shop, order, packer }: Day): Promise<void> => {
  await orderRow(packer, order).getByText('Has a note').waitFor();
  await orderRow(packer, order).getByRole('link').click();
  await packer.getByText('This order has a note').waitFor();
  await expect(packer.getByRole('main')).not.toContainText(/add a sample|€|Refund|Cancel|Today/, asShown);
  await expect(panel(packer, 'Left to send').getByRole('listitem')).toHaveText(
    ['2 × Green tea TEA-100', '1 × Teapot POT-1'],
    asShown,
  );
  await press(packer, 'Mark as sent…');
  await dialog(packer).getByLabel('Send only a part of the 3 pieces').check();
  const pieces = dialog(packer).getByRole('group').getByRole('textbox');
  await expect(pieces).toHaveCount(2);
  await expect(pieces.first()).toHaveValue('2');
  await expect(pieces.last()).toHaveValue('1');
  await dialog(packer).getByLabel('Teapot').fill('0');
  await dialog(packer).getByLabel('Tracking number').fill('PX1');
  await confirm(packer, 'Mark as sent');
  await packer.getByRole('status', { name: 'Status' }).getByText('Partly sent').waitFor();

  const code = await printSlip(packer, order, { shows: /1\s+Teapot/, omits: /Green tea/ });
  await packer.getByText('Slip, then label').click();
  await scan(packer, code);
  await packer.getByLabel('Scan the tracking label').fill('PX2');
  await packer.keyboard.press('Enter');
  await packer.getByText('Nothing to send').waitFor();
  const { parcels = [] } = await shop.call<OrderResponse>(`/api/orders/${order.id}`);
  expect(parcels.map(({ lines, trackingNumber }) => [trackingNumber, lines])).toEqual([
    ['PX1', [{ line: 1, quantity: 2 }]],
    ['PX2', [{ line: 2, quantity: 1 }]],
  ]);
};

const deliverBothOrders = async ({ shop, order, other, packer }: Day): Promise<void> => {
  for (const path of ['/shop', '/shop/orders', '/orders']) {
    await goTo(packer, '/shop/on-the-way', 'On the way');
    await goTo(packer, path, 'To send');
  }
  await openTab(packer, 'On the way');
  await orderRow(packer, order).getByText('PX2').waitFor();
  await packer.getByRole('checkbox', { name: 'Choose all' }).check();
  await press(packer, 'Mark 2 as delivered…');
  await confirm(packer, 'Mark as delivered');
  await packer.getByText('Nothing is on the way').waitFor();
  for (const { id } of [order, other]) expect(await shop.call(`/api/orders/${id}`)).toMatchObject({ status: 'delivered' });
};

const takeTeaBack = async ({ shop, order, admin }: Day): Promise<void> => {
  await admin.reload();
  const menu = admin.getByRole('button', { name: 'More actions' });
  await menu.press('Enter');
  await admin.getByRole('menuitem').first().and(admin.locator(':focus')).waitFor();
  await admin.getByRole('menuitem', { name: 'Open return…' }).press('Enter');
  await dialog(admin).locator('input:focus').waitFor();
  await dialog(admin).getByLabel('Green tea').fill('2');
  await dialog(admin).getByLabel('Reason').fill('Wrong blend');
  await confirm(admin, 'Open return');
  await menu.and(admin.locator(':focus')).waitFor();
  await press(admin, 'Receive…');
  const refund = dialog(admin).getByLabel('Refund in EUR');
  await expect(refund).toHaveValue('22.50');
  await refund.fill('1760');
  await refund.press('Enter');
  await dialog(admin).getByText('At most €67.90 can be refunded').waitFor();
  await refund.fill('17,60');
  await dialog(admin).getByText('This is €4.90 less than suggested.').waitFor();
  await confirm(admin, 'Receive return');
  // The button is gone, so the focus goes to its return.
  await panel(admin, 'Returns').locator('li:focus').getByText('Received').waitFor();
  await shop.reaching(order.id, ({ payment }) => payment?.refunded === '44.60');
};

const exportLedger = async ({ admin }: Day): Promise<void> => {
  await openTab(admin, 'Today');
  await panel(admin, 'Money by day').getByText('Show the days as a table').click();
  const today = admin.getByRole('table', { name: 'Money by day' }).locator('tbody tr');
  await today.getByText('€145.20').waitFor();
  await today.getByRole('link').click();
  await admin.getByRole('group', { name: 'Net' }).getByText('€145.20').waitFor();
  const [download] = await Promise.all([
    admin.waitForEvent('download'),
    admin.getByRole('link', { name: 'Export as CSV' }).click(),
  ]);
  const [head = [], ...rows] = (await text(await download.createReadStream()))
    .trim()
    .split('\r\n')
    .map((line) => line.split(','));
  const amounts = rows.map((row) => row[head.indexOf('amount')]);
  expect(amounts).toEqual(['94.90', '94.90', '-27.00', '-17.60']);
  expect(amounts.reduce((sum, amount) => sum + Math.round(Number(amount) * 100), 0)).toBe(14_520);
};

const readAsCustomer = async (page: Page): Promise<void> => {
  await expect(panel(page, 'Parcels')).toContainText(
    /Parcel 1\s+Delivered\s+2 × Green tea[^]*PX1[^]*Parcel 2[^]*1 × Teapot[^]*PX2/,
    asShown,
  );
  await expect(panel(page, 'Cancelled items')).toContainText(/3 × Mug[^]*Refund of €27\.00/, asShown);
  await expect(panel(page, 'Returns')).toContainText(/Received\s+2 × Green tea[^]*Wrong blend · Refund of €17\.60/, asShown);
  await panel(page, 'What happened').getByText('Return 1 received').waitFor();
  await expect(panel(page, 'What happened')).toContainText(
    /Items cancelled[^]*3 × Mug[^]*Parcel 1 sent[^]*Parcel 2 sent[^]*Order delivered[^]*Return 1 opened/,
    asShown,
  );
  await expect(panel(page, 'What happened')).not.toContainText('Order sent');
  await expect(page.getByRole('main')).not.toContainText(/note|add a sample/, asShown);
};

describe('The pages for parcels and returns', () => {
  let shop: Shop;
  let partlySent: OrderResponse;
  let unsent: OrderResponse;
  let large: OrderResponse;

  before(async function () {
    skipWithoutBrowser(this);
    shop = manage(await theShop(warehouseSettings));
    const tea = [{ line: 1, quantity: 2 }];
    partlySent = await shop.place({
      notes: { text: note },
      cancellations: { lines: [{ line: 0, quantity: 1 }] },
      parcels: { lines: tea, carrier: 'Post', trackingNumber: 'PX1', trackingUrl: 'https://post.example.org/PX1' },
      returns: { lines: tea, reason: 'Wrong blend' },
    });
    unsent = await shop.place({ notes: { text: note } });
    await shop.call(`/api/payments/${unsent.id}/refunds`, { amount: '9.00' });
    await shop.reaching(unsent.id, ({ payment }) => payment?.refunded === '9.00');
    const name = 'Maximiliane Annabella von Hohenzollern-Sigmaringen und Liechtenstein';
    large = await shop.call<OrderResponse>('/api/orders', {
      customer: { id: 'storefront:large', name },
      reference: 'WEB-'.repeat(40),
      items: Array.from({ length: 30 }, (_, index) => ({
        name: `Hand-thrown stoneware teapot with a bamboo handle, no. ${index}`,
        price: '45.00',
      })),
    });
    await shop.call(`/api/orders/${large.id}/hold`, {});
  });

  const judgeDialog = async (page: Page, name: string): Promise<void> => {
    await dialog(page).waitFor();
    await judge(page, name);
    await page.keyboard.press('Escape');
    await dialog(page).waitFor({ state: 'hidden' });
  };

  it('are accessible for the warehouse', async () => {
    const { page, complaints } = await visitAs(shop, 'packer', '/');
    await orderRow(page, unsent).getByText('Has a refund').waitFor();
    await orderRow(page, partlySent).getByText('2 × Mug · 1 × Teapot').waitFor();
    await judge(page, 'parcels-to-send');
    await openTab(page, 'On the way');
    await orderRow(page, partlySent).getByText('PX1').waitFor();
    await judge(page, 'parcels-on-the-way');
    await orderRow(page, partlySent).getByRole('link').click();
    await panel(page, 'Parcels').waitFor();
    await judge(page, 'parcels-warehouse-order');
    await press(page, 'Mark as sent…');
    await dialog(page).getByLabel('Send only a part').check();
    await dialog(page).getByLabel('Mug').fill('3');
    await dialog(page).getByText('Enter a whole number from 0 to 2').waitFor();
    await judgeDialog(page, 'parcels-send');
    expect(complaints).toEqual([]);
  });

  it('are accessible for admins', async () => {
    const { page, complaints } = await visitAs(shop, 'admin', `/shop/orders/${partlySent.id}`);
    await panel(page, 'What happened').getByText('Return 1 opened').waitFor();
    await judge(page, 'parcels-admin-order');
    await press(page, 'Receive…');
    await judgeDialog(page, 'parcels-receive');
    await openOrder(page, unsent);
    await startAction(page, 'Cancel items…');
    await press(page, 'Choose all');
    await dialog(page).getByRole('button', { name: 'Cancel the whole order' }).waitFor();
    await dialog(page).getByLabel('Teapot').fill('0');
    await dialog(page).getByText('€9.00 went back to the customer earlier').waitFor();
    await judgeDialog(page, 'parcels-cancel-items');

    await openOrder(page, large);
    await page.getByText('An admin holds this order').waitFor();
    const items = panel(page, 'Items');
    await inBothLooks(page, async () => {
      for (const part of [items.getByText('€1,350.00'), items.getByRole('row').first()])
        await expect.poll(() => isOnFirstScreen(part)).toBe(true);
    });
    await press(page, 'Show all 30 items');
    await items.getByText('no. 29').waitFor();
    await press(page, 'More actions');
    await page.getByRole('menu').waitFor();
    await judge(page, 'parcels-large-order');
    expect(complaints).toEqual([]);
  });

  it('are accessible for the customer', async () => {
    const { page, complaints } = await visitAs(shop, 'demo', `/orders/${partlySent.id}`);
    await panel(page, 'Parcels').getByText('Still to send').waitFor();
    await panel(page, 'What happened').getByText('Return 1 opened').waitFor();
    await judge(page, 'parcels-customer-order');
    expect(complaints).toEqual([]);
  });
});
