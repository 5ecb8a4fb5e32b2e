import { fail } from 'node:assert';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { freePorts } from '@ordermill/testbed';
import { startStorefront } from '../support/merchant.js';
import { address, expect, moneyAtGateway, shopThroughKills, useStorefront } from './storefront-visit.js';

describe('The example storefront and its guide', function () {
  this.timeout(600_000);
  const { open, ends } = useStorefront();

  it('charges and refunds once in production, with a kill -9 at each step', async () => {
    await shopThroughKills(await open('production'));
  });

  it('asks again for the payment page of an order whose payment is late', async () => {
    const [port = 0, storefrontPort = 0] = await freePorts(2);
    const statuses = [201, 404, 200];
    const ordermill = createServer((_request, response) => {
      response.writeHead(statuses.shift() ?? 500, { 'Retry-After': '0' }).end('{"id":"1","url":"/payment-page"}');
    });
    await once(ordermill.listen(port, '127.0.0.1'), 'listening');
    ends.push(() => once(ordermill.close(), 'close'));
    const urls = { ORDERMILL_URL: `http://127.0.0.1:${port}`, STOREFRONT_URL: `http://127.0.0.1:${storefrontPort}` };
    await startStorefront({ ...urls, STOREFRONT_KEY: 'key', WEBHOOK_SECRET: 'whsec_AAAA' }, ends);
    const answer = await fetch(`${urls.STOREFRONT_URL}/orders`, { method: 'POST', body: 'sku=BEANS', redirect: 'manual' });
    expect(answer.headers.get('location')).toBe('/payment-page');
  });

  it('does not offer to pay while a debit is under way', async () => {
    const { merchant, page } = await open('production');
    const { storefront, stripe = fail('no Stripe') } = merchant;
    for (const [label, value] of Object.entries(address)) await page.getByLabel(label).fill(value);
    await page.getByRole('button', { name: 'Order and pay' }).click();
    await page.getByRole('button', { name: 'Debit 149.00 EUR' }).click();
    await page.waitForURL('/orders/*');
    await stripe.webhooks.deliver();
    await page.getByRole('heading', { name: 'Your payment is being processed' }).waitFor();
    await expect(page.getByRole('button')).toHaveText(['Cancel order']);
    stripe.sessions.endDebit(await storefront.says(/order\.created (\S+)/), 'failed');
    await stripe.webhooks.deliver();
    await page.reload();
    await page.getByText('Reason: insufficient funds').waitFor();
    await expect(page.getByRole('button')).toHaveText(['Pay', 'Cancel order']);
  });

  it('shows a cancelled item and a parcel, and takes a return', async () => {
    const { merchant, page } = await open('development');
    const { storefront, warehouse } = merchant;
    await page.getByLabel('Product').selectOption('BEANS');
    for (const [label, value] of Object.entries({ ...address, Quantity: '3' })) await page.getByLabel(label).fill(value);
    await page.getByRole('button', { name: 'Order and pay' }).click();
    await page.getByRole('button', { name: 'Pay 55.50 EUR' }).click();
    const id = await storefront.says(/order\.confirmed (\S+)/);
    await page.getByRole('heading', { name: 'Your order is confirmed' }).waitFor();
    for (const step of ['cancellations', 'parcels'] as const) await warehouse(step, id);
    await page.reload();
    await page.getByLabel('Pieces of Espresso beans to return').fill('1');
    await page.getByRole('button', { name: 'Start a return' }).click();
    await page.getByText('Return 1 is open').waitFor();
    await warehouse('receive', id);
    await page.reload();
    for (const text of [
      'Your order is partly sent',
      '3 × Espresso beans, 1 cancelled',
      'Parcel 1 is sent: 1 × Espresso beans',
      'You get 14.50 EUR back',
    ])
      await expect(page.locator('main')).toContainText(text, { useInnerText: true });
    await expect.poll(() => moneyAtGateway(merchant)).toEqual({ charges: [5_550], refunds: [1_850, 1_450] });
    for (const type of ['items-cancelled', 'parcel-sent', 'return-opened', 'return-received'])
      await storefront.says(new RegExp(`order\\.${type} ${id}`));
  });
});
