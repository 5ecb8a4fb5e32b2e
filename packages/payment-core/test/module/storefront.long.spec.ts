import { fail } from 'node:assert';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { freePorts, programOrSkip, until } from '@ordermill/testbed';
import { expect as playwrightExpect } from '@playwright/test';
import { type Browser, chromium, type Page } from 'playwright-core';
import { buildStorefront, type Merchant, startMerchant, startStorefront } from '../support/merchant.js';

const timeout = 60_000;
const expect = playwrightExpect.configure({ timeout });

const address = {
  Name: 'Zoë Müller',
  Email: 'zoe@example.org',
  Street: 'Marktplatz 1',
  'Postal code': '4001',
  City: 'Basel',
  'Country code': 'ch',
};

/** The step at which Ordermill waits for each gateway: the request that Stripe has carried out, and the rows that show it with the simulated one. */
const moments = {
  opening: { request: /^POST .*sessions$/, rows: `eventing.event_log where type = 'payment.checkout-requested'` },
  confirming: { request: /^GET .*sessions\//, rows: 'simulated_charges' },
  refunding: { request: /^POST .*refunds$/, rows: `eventing.event_log where type = 'payment.refund-requested'` },
} as const;

describe('The example storefront and its guide', function () {
  this.timeout(600_000);
  const ends: (() => Promise<unknown>)[] = [];
  let browser: Browser | undefined;

  before(async function () {
    const executablePath = programOrSkip(this, 'chromium');
    await buildStorefront();
    browser = await chromium.launch({
      executablePath,
      args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking'],
    });
  });
  afterEach(async () => {
    for (const end of ends.splice(0).toReversed()) await end();
  });
  after(() => browser?.close());

  for (const [mode, kills, tag] of [
    ['development', false, ''],
    ['development', true, ' @release'],
    ['production', true, ''],
  ] as const)
    it(`charges and refunds once in ${mode}${kills ? ', with a kill -9 at each step' : ''}${tag}`, async () => {
      const merchant = await startMerchant(mode, ends);
      const page = (await browser?.newPage({ baseURL: merchant.storefrontUrl, ignoreHTTPSErrors: true })) ?? fail('no browser');
      ends.push(() => page.close());
      page.setDefaultTimeout(timeout);
      await goShopping(merchant, page, kills);
      expect(await moneyAtGateway(merchant)).toEqual({ charges: [14_900, 1_350], refunds: [1_350] });
      await expectEachWebhook(merchant);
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
    const { storefrontUrl, storefront, stripe = fail('no Stripe') } = await startMerchant('production', ends);
    const page = (await browser?.newPage({ baseURL: storefrontUrl, ignoreHTTPSErrors: true })) ?? fail('no browser');
    ends.push(() => page.close());
    page.setDefaultTimeout(timeout);
    await page.goto('/');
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
    const merchant = await startMerchant('development', ends);
    const { storefront, warehouse } = merchant;
    const page = (await browser?.newPage({ baseURL: merchant.storefrontUrl })) ?? fail('no browser');
    ends.push(() => page.close());
    page.setDefaultTimeout(timeout);
    await page.goto('/');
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

const goShopping = async (
  { ordermill, storefront, stripe, warehouse, select }: Merchant,
  page: Page,
  kills: boolean,
): Promise<void> => {
  const click = (name: string): Promise<void> => page.getByRole('button', { name }).click();
  const crash = async (): Promise<void> => void (kills && (await ordermill.restart()));
  const crashWhile = async (
    { request, rows }: (typeof moments)[keyof typeof moments],
    step: () => Promise<void>,
  ): Promise<void> => {
    if (!kills) return step();
    const reached =
      stripe?.hangNext(request, 'after') ?? until(async () => (await select('payment', `select 1 from ${rows}`)).length > 0);
    await Promise.all([step(), reached.then(crash)]);
    await stripe?.resume();
  };
  const order = async (sku: string): Promise<void> => {
    await page.getByLabel('Product').selectOption(sku);
    for (const [label, value] of Object.entries(address)) await page.getByLabel(label).fill(value);
    await click('Order and pay');
  };
  const pay = async (amount: string): Promise<void> => {
    await page.getByLabel('Card number').fill('4242424242424242');
    await click(`Pay ${amount} EUR`);
  };
  const shows = (status: string): Promise<void> => page.getByRole('heading', { name: `Your order is ${status}` }).waitFor();

  await page.goto('/');
  await crashWhile(moments.opening, () => order('GRINDER'));
  await page.waitForLoadState(); // Chromium cannot reload while it changes to another page
  if (kills) await page.reload(); // sends the form again
  const first = await storefront.says(/order\.created (\S+)/);
  await crashWhile(moments.confirming, () => pay('149.00'));
  stripe?.webhooks.lose();
  await storefront.says(/order\.confirmed/);
  for (const [step, status] of [
    ['send', 'sent'],
    ['deliver', 'delivered'],
  ] as const) {
    await warehouse(step, first);
    await crash();
    await page.goto(`/orders/${first}`);
    await shows(status);
  }
  await expect(page.getByRole('link', { name: 'Track the parcel' })).toHaveAttribute('href', 'https://carrier.example/PK-1042');

  await until(() => page.goto('/').then(async () => (await page.content()).includes('5.00 EUR off')));
  await order('BEANS');
  await page.getByLabel('Card number').waitFor();
  await crash();
  // The customer leaves the payment page, and sends an older form that still offers the voucher.
  const [voucherCode = ''] = await select('voucher', 'select code from vouchers');
  const again = await page.request.post('/orders', { form: { sku: 'GRINDER', voucherCode } });
  expect(await again.text()).toContain('This order has your voucher');
  await page.goto('/');
  await click('Pay that order');
  await pay('13.50');
  await page.waitForURL('/orders/*');
  await stripe?.webhooks.deliver('doubled');
  await shows('confirmed');
  await crashWhile(moments.refunding, () => click('Cancel order'));
  await storefront.says(/payment\.refunded/);
  await storefront.says(/voucher\.released/);
  await stripe?.webhooks.deliver('swapped');
  expect(await select('order', 'select status from orders order by created_at')).toEqual(['delivered', 'cancelled']);
};

/** In cents. */
const moneyAtGateway = async ({ stripe, select }: Merchant): Promise<Record<'charges' | 'refunds', readonly number[]>> => {
  const amountsOf = async (table: string, atStripe?: ReadonlyMap<string, { amount: number }>): Promise<readonly number[]> =>
    atStripe
      ? Array.from(atStripe.values(), ({ amount }) => amount)
      : (await select('payment', `select amount * 100 from ${table} order by booked_at`)).map(Number);
  return {
    charges: await amountsOf('simulated_charges', stripe?.objects.intents),
    refunds: await amountsOf('simulated_refunds', stripe?.objects.refunds),
  };
};

const expectEachWebhook = async ({ storefront, select }: Merchant): Promise<void> => {
  for (const service of ['order', 'payment', 'voucher']) {
    const published = await select(service, `select type || ' ' || subject from eventing.event_log where not internal`);
    for (const line of published) await storefront.says(new RegExp(line));
    expect(
      storefront
        .stdout()
        .match(new RegExp(`^${service}\\..*`, 'gm'))
        ?.toSorted(),
    ).toEqual([...new Set(published)].toSorted());
  }
};
