import { orderName } from '../../src/format/words.js';
import { asShown, desktop, expect, loseAnswers, phone, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';
import { expectNoOverflow, inBothLooks, judge } from '../support/judge.js';
import { theShop, warehouseSettings } from '../support/shop.js';
import { confirm, openOrder, panel, press, startAction } from '../support/staff.js';

describe('The portal of a shop with a storefront and a warehouse', () => {
  before(function () {
    skipWithoutBrowser(this);
  });

  it('lets an admin send and deliver an order, and its customer follow it', async () => {
    const { url } = await theShop(warehouseSettings);
    const { place } = customerOf(url, 'thisisanadmintoken');
    await place({ amount: 9, description: 'test beans', customer: { id: '110169484474386276334'.repeat(3) } });
    const { id } = await place({
      description: 'test espresso machine',
      items: [{ name: 'Espresso machine', sku: 'EM-9', price: '899.00', metadata: { engraving: 'For Özlem', _bin: 'A4' } }],
      customer: { id: 'demo', name: 'Özlem <b>Example</b>', email: 'oezlem@example.org' },
      shippingAddress: { name: 'Özlem <b>Example</b>', line1: 'Mühlweg 1', postalCode: '50667', city: 'Köln', country: 'DE' },
      billingAddress: { name: 'Example GmbH', line1: 'Domplatz 2', city: 'Köln', country: 'DE' },
      reference: 'WEB-1042',
      metadata: { giftWrap: 'yes' },
    });
    await customerOf(url).reaching(id, 'confirmed');

    const admin = await visit(url, desktop);
    await signIn(admin.page, 'admin', '/shop/to-send');
    await admin.page.getByRole('link', { name: id.slice(-8) }).waitFor();
    // Links to the customer's page lead admins to the shop.
    await admin.page.goto(`/orders/${id}`);
    await panel(admin.page, 'Billing').getByText('Domplatz 2').waitFor();
    await admin.page.getByRole('table', { name: 'Items' }).getByText('engraving: For Özlem').waitFor();
    await admin.page.getByRole('button', { name: 'Mark as sent…' }).click();
    const dialog = admin.page.getByRole('dialog');
    await dialog.getByLabel('Tracking number').fill('PX123');
    await dialog.getByLabel('Tracking link').fill('ftp://post.example.org');
    await dialog.getByRole('button', { name: 'Mark as sent' }).click();
    await dialog.locator('[aria-invalid=true]').fill('https://post.example.org/PX123');
    await dialog.getByRole('button', { name: 'Mark as sent' }).click();
    await dialog.waitFor({ state: 'hidden' });
    await startAction(admin.page, 'Edit tracking…');
    await expect(dialog.getByLabel('Tracking number')).toHaveValue('PX123');
    await dialog.getByRole('button', { name: 'Cancel' }).click();

    const { page, complaints } = await visit(url, phone);
    await signIn(page);
    const order = page.getByRole('link', { name: 'test espresso machine' });
    await order.waitFor();
    await expect(page.getByRole('button', { name: 'New order' })).toHaveCount(0);
    await order.click();
    const delivery = page.getByRole('region', { name: 'Delivery' });
    await expect(delivery).toContainText(/Özlem <b>Example<\/b>\nMühlweg 1\n50667 Köln\nGermany/, asShown);
    await expect(delivery).toContainText('PX123');
    await expect(delivery.getByRole('link')).toHaveAttribute('href', 'https://post.example.org/PX123');
    await expect(page.getByRole('button', { name: 'Cancel order' })).toBeDisabled();
    await expect(panel(page, 'Billing')).toContainText('Domplatz 2');
    await expect(panel(page, 'Items')).toContainText('engraving: For Özlem');
    await expect(page.getByRole('main')).not.toContainText('_bin');
    await expectNoOverflow(page, 'sent-order');

    await admin.page.getByRole('button', { name: 'Mark as delivered…' }).click();
    await dialog.getByRole('button', { name: 'Mark as delivered' }).click();
    await page.getByRole('status', { name: 'Status' }).getByText('Delivered').waitFor();
    expect(complaints).toEqual([]);
  });

  it('finds out whether orders were sent when the answers are lost, and keeps the postage of a parcel', async () => {
    const { url } = await theShop(warehouseSettings);
    const { place, reaching } = customerOf(url, 'thisisanadmintoken');
    const items = [
      { name: 'Mug', price: '9.00', quantity: 2 },
      { name: 'Postage', price: '4.90', kind: 'shipping' },
    ];
    const placePaid = async () => reaching((await place({ items, customer: { id: 'ada' } })).id, 'confirmed');
    const [scanned, chosen, partlySent] = await Promise.all([placePaid(), placePaid(), placePaid()]);
    const { page, complaints } = await visit(url, desktop);
    await signIn(page, 'admin', '/shop/to-send');
    const scan = async (): Promise<void> => {
      await page.getByLabel('Scan a packing slip').fill(orderName(scanned));
      await page.keyboard.press('Enter');
    };
    // The scanner asks a second time by itself.
    await loseAnswers(page, `**/${scanned.id}/send`, { count: 2 });
    await scan();
    await page.getByRole('log').getByText('It is not known whether').waitFor();
    await scan();
    await page.getByRole('log').getByText('for ada is sent.').waitFor();

    await loseAnswers(page, `**/${chosen.id}/send`);
    await page.getByLabel(`Choose ${orderName(chosen)}`).check();
    await press(page, 'Mark 1 as sent…');
    await press(page, 'Mark as sent');
    await page.getByText('It is not known whether this').waitFor();
    await page.route(`**/${chosen.id}/send`, (route) => route.fulfill({ status: 429, body: '' }), { times: 1 });
    await press(page, 'Try again');
    await page.getByText('Too Many Requests').waitFor();
    await press(page, 'Try again');
    await page.getByText('1 order is marked as sent.').waitFor();

    await apiOf(url, 'thisisanadmintoken').call(`/api/orders/${partlySent.id}/parcels`, { lines: [{ line: 0, quantity: 1 }] });
    await openOrder(page, partlySent);
    await startAction(page, 'Cancel items…');
    await press(page, 'Choose all');
    await expect(page.getByLabel('Refund in EUR')).toHaveValue('9.00');
    await loseAnswers(page, '**/cancellations');
    await press(page, 'Cancel items');
    await press(page, 'Try again');
    await page.getByText('Cancelled: 1 × Mug.').waitFor();
    expect(complaints).toEqual([]);
  });

  it('carries the metadata and billing address that an admin enters to the dialogs, the slip and a replacement', async () => {
    const { url } = await theShop(warehouseSettings);
    const { reaching } = customerOf(url, 'thisisanadmintoken');
    const { page } = await visit(url, desktop);
    const placeOrder = async () => {
      await press(page, 'Place order');
      await page.waitForURL(/orders\/[\da-f-]{36}$/);
      await page.getByLabel('Dismiss').evaluateAll((buttons: HTMLElement[]) => buttons.forEach((button) => button.click()));
      return reaching(page.url().slice(-36), 'confirmed');
    };
    await page.addInitScript(() => {
      window.print = () => undefined;
    });
    await signIn(page, 'admin', '/shop/orders/new');
    await panel(page, 'Customer').getByLabel('Name').fill('Ada Example');
    await press(page, 'Add billing address');
    await panel(page, 'Billing').getByLabel('Street and number').fill('Domplatz 2');
    await panel(page, 'Billing').getByLabel('City').fill('Köln');
    await panel(page, 'Billing').getByLabel('Country').selectOption('Germany');
    await press(page, 'Add line');
    const kept = { engraving: '<b>Good</b>\nluck', _bin: 'A4' };
    for (const [index, metadata] of [kept, { engraving: 'W'.repeat(501) }].entries()) {
      const line = page.getByRole('group', { name: `Line ${index + 1}` });
      await line.getByLabel('Item').fill('Pen');
      await line.getByLabel('Price').fill('0');
      for (const [key, value] of Object.entries(metadata)) {
        await line.getByRole('button', { name: 'Add metadata' }).click();
        await page.keyboard.insertText(key);
        await line.getByLabel('Value').last().fill(value);
      }
    }
    await press(page, 'Place order');
    await page.getByText('Value must have at most 500 characters').waitFor();
    await page.locator('[aria-invalid=true]').fill('W'.repeat(200));
    await judge(page, 'enter-metadata');
    await placeOrder();
    await page.reload();

    await startAction(page, 'Print slip');
    await expect(page.locator('.packing-slips')).toContainText('engraving: <b>Good</b> luck');
    await expect(page.locator('.packing-slips')).not.toContainText('_bin');
    await startAction(page, 'Cancel items…');
    await page.getByRole('textbox', { name: '_bin: A4' }).waitFor();
    await page.getByRole('textbox', { name: 'Pen engraving: WWW' }).fill('1');
    await confirm(page, 'Cancel items');
    await expect(panel(page, 'Cancelled items')).toContainText('engraving: WWW');
    await expect(panel(page, 'What happened')).toContainText('1 × Pen (engraving: WWW');
    await inBothLooks(page, () => expectNoOverflow(page, 'long-metadata'));

    await startAction(page, 'Mark as sent…');
    await confirm(page, 'Mark as sent');
    await panel(page, 'Billing').getByRole('button', { name: 'Correct…' }).click();
    await page.getByLabel('Company').fill('Example GmbH');
    await confirm(page, 'Save address');
    await expect(panel(page, 'What happened')).toContainText('New billing address');
    await startAction(page, 'Send again…');
    const replacement = await placeOrder();
    expect(replacement.items.map(({ metadata }) => metadata)).toEqual([kept]);
    expect(replacement.billingAddress).toMatchObject({ name: 'Ada Example', company: 'Example GmbH', line1: 'Domplatz 2' });

    await page.reload();
    await press(page, 'Remove…');
    await confirm(page, 'Remove address');
    await expect(panel(page, 'Billing')).toContainText('None given');
  });
});
