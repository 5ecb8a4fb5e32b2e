import { fail } from 'node:assert';
import { programOrSkip, until } from '@ordermill/testbed';
import { expect as playwrightExpect } from '@playwright/test';
import { type Browser, chromium, type Page } from 'playwright-core';
import { buildStorefront, type Merchant, startMerchant } from '../support/merchant.js';

const timeout = 60_000;
export const expect = playwrightExpect.configure({ timeout });

export const address = {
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

/** Gives a suite a browser, and returns how to open the storefront of a new shop. What is in `ends` runs after each test. */
export const useStorefront = () => {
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

  const open = async (mode: 'development' | 'production') => {
    const merchant = await startMerchant(mode, ends);
    const page = (await browser?.newPage({ baseURL: merchant.storefrontUrl, ignoreHTTPSErrors: true })) ?? fail('no browser');
    ends.push(() => page.close());
    page.setDefaultTimeout(timeout);
    await page.goto('/');
    return { merchant, page };
  };
  return { open, ends };
};

/** Buys twice and cancels once, with a kill -9 of Ordermill at each step. */
export const shopThroughKills = async ({ merchant, page }: { merchant: Merchant; page: Page }): Promise<void> => {
  await goShopping(merchant, page);
  expect(await moneyAtGateway(merchant)).toEqual({ charges: [14_900, 1_350], refunds: [1_350] });
  await expectEachWebhook(merchant);
};

const goShopping = async ({ ordermill, storefront, stripe, warehouse, select }: Merchant, page: Page): Promise<void> => {
  const click = (name: string): Promise<void> => page.getByRole('button', { name }).click();
  const crash = (): Promise<void> => ordermill.restart();
  const crashWhile = async (
    { request, rows }: (typeof moments)[keyof typeof moments],
    step: () => Promise<void>,
  ): Promise<void> => {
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

  await crashWhile(moments.opening, () => order('GRINDER'));
  await page.waitForLoadState(); // Chromium cannot reload while it changes to another page
  await page.reload(); // sends the form again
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
export const moneyAtGateway = async ({ stripe, select }: Merchant): Promise<Record<'charges' | 'refunds', readonly number[]>> => {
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
