import { asShown, desktop, expect, phone, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { theShop, warehouseSettings } from '../support/shop.js';
import { startAction } from '../support/staff.js';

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
      items: [{ name: 'Espresso machine', sku: 'EM-9', price: '899.00', metadata: { engraving: 'For Özlem' } }],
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
    await judge(admin.page, 'orders-to-send');
    // Links to the customer's page lead admins to the shop.
    await admin.page.goto(`/orders/${id}`);
    await admin.page.getByRole('region', { name: 'Customer', exact: true }).getByText('Domplatz 2').waitFor();
    await admin.page.getByRole('table', { name: 'Items' }).getByText('engraving: For Özlem').waitFor();
    await admin.page.getByRole('button', { name: 'Mark as sent…' }).click();
    const dialog = admin.page.getByRole('dialog');
    await dialog.getByLabel('Tracking number').fill('PX123');
    await dialog.getByLabel('Tracking link').fill('ftp://post.example.org');
    await dialog.getByRole('button', { name: 'Mark as sent' }).click();
    await dialog.locator('[aria-invalid=true]').fill('https://post.example.org/PX123');
    await judge(admin.page, 'shipment');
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
    await judge(page, 'sent-order');

    await admin.page.getByRole('button', { name: 'Mark as delivered…' }).click();
    await dialog.getByRole('button', { name: 'Mark as delivered' }).click();
    await page.getByRole('status', { name: 'Status' }).getByText('Delivered').waitFor();
    expect(complaints).toEqual([]);
  });
});
