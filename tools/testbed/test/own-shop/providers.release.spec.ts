import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import type { Browser, Page } from 'playwright-core';
import { eventually, freePort, programOrSkip, repository, ShellCommand, temporaryDirectory } from '../../src/index.js';
import { env as newcomer } from '../support/newcomer.js';
import { installedOwnShop } from './new-project.js';
import { clientOf, launchBrowser } from './shop-client.js';

type Settings = Readonly<Record<string, string>>;

interface FakePaywell {
  readonly settings: Settings;
  readonly payments: ReadonlyMap<string, { readonly metadata: { readonly orderId: string }; readonly refunds: string[] }>;
  readonly close: () => Promise<void>;
}

interface FakeStripe {
  readonly url: URL;
  readonly sessions: { readonly of: (orderId: string) => readonly { readonly status: string }[] };
  readonly refundKeys: ReadonlySet<string>;
  readonly close: () => Promise<void>;
}

interface Fakes {
  readonly startFakePaywell: (options: { readonly shopUrl: string }) => Promise<FakePaywell>;
  readonly FakeStripe: { readonly listen: () => Promise<FakeStripe> };
  readonly secretKey: string;
}

/** This package can depend on neither fake, because the example is not a package, and the tests of payment-core use this one. */
const loadFakes = async (project: string): Promise<Fakes> => {
  const load = (path: string) => import(pathToFileURL(path).href) as Promise<object>;
  return {
    ...(await load(join(project, 'dist/src/payments/fake-paywell.js'))),
    ...(await load(join(repository, 'packages/payment-core/dist/test/support/fake-stripe.js'))),
  } as Fakes;
};

describe('A shop of your own that began with Paywell, and then got a Stripe key', function () {
  this.timeout(900_000);
  const closers: (() => Promise<unknown>)[] = [];
  let paywell: FakePaywell;
  let stripe: FakeStripe;
  let browser: Browser;
  let url: string;
  let shop: ReturnType<typeof clientOf>;
  let earlierOrder: string;

  before(async function () {
    programOrSkip(this, 'chromium');
    const cwd = await installedOwnShop();
    const directory = await temporaryDirectory('ordermill-providers-');
    closers.push(() => rm(directory, { recursive: true, force: true }));
    const port = await freePort();
    url = `http://localhost:${port}`;
    shop = clientOf(port);
    const fakes = await loadFakes(cwd);
    paywell = await fakes.startFakePaywell({ shopUrl: `http://127.0.0.1:${port}` });
    stripe = await fakes.FakeStripe.listen();
    browser = await launchBrowser();
    closers.push(() => Promise.all([browser.close(), paywell.close(), stripe.close()]));

    // The project chooses PAYMENT_GATEWAY itself.
    const common = {
      ...newcomer,
      ...paywell.settings,
      PAYMENT_GATEWAY: '',
      PORT: String(port),
      DATA_DIR: join(directory, 'data'),
    };
    const start = async (more: Settings = {}): Promise<ShellCommand> => {
      const running = new ShellCommand('exec node dist/src/main.js', { cwd, env: { ...common, ...more } });
      closers.push(() => running.end('SIGTERM'));
      await running.printed('ready on');
      return running;
    };
    const alone = await start();
    earlierOrder = await shop.place('MUG');
    await shop.pay(earlierOrder);
    await alone.end('SIGTERM');
    await start({ STRIPE_SECRET_KEY: fakes.secretKey, STRIPE_WEBHOOK_SECRET: 'whsec_fake', STRIPE_API_URL: stripe.url.origin });
  });
  after(async () => {
    for (const close of closers.toReversed()) await close();
  });

  const signIn = async (account: string, path: string): Promise<Page> => {
    const page = await browser.newPage({ locale: 'en-GB' });
    page.setDefaultTimeout(60_000);
    await page.goto(url + path);
    await page.getByRole('button', { name: `Continue as ${account}` }).click();
    return page;
  };

  const expectRefundAtPaywell = async (orderId: string, amount: string): Promise<void> => {
    await eventually(async () => expect((await shop.payment(orderId)).refunds[0]).to.include({ status: 'succeeded' }));
    const ofOrder = [...paywell.payments.values()].filter(({ metadata }) => metadata.orderId === orderId);
    expect(ofOrder.flatMap(({ refunds }) => refunds)).to.deep.equal([amount]);
    expect(stripe.refundKeys.size).to.equal(0);
  };

  it("lets a customer return from Stripe's page, pay with Paywell, and get a partial refund there", async () => {
    const id = await shop.place('MUG');
    const customer = await signIn('demo', `/orders/${id}`);
    await customer.getByRole('button', { name: 'Pay by card' }).click();
    await customer.getByLabel('Card number').waitFor();
    await customer.goBack();
    await customer.getByRole('button', { name: 'Pay with Paywell' }).click();
    await customer.getByRole('button', { name: 'Pay 30.00 EUR' }).click();
    await customer.getByRole('region', { name: 'Money' }).getByText('Charged').waitFor();
    expect(stripe.sessions.of(id).map(({ status }) => status)).to.deep.equal(['expired']);

    const admin = await signIn('admin', `/shop/orders/${id}`);
    await admin.getByRole('region', { name: 'Payment' }).getByText('Paywell', { exact: true }).waitFor();
    await admin.getByRole('button', { name: 'More actions' }).click();
    await admin.getByRole('menuitem', { name: 'Refund…', exact: true }).click();
    await admin.getByRole('dialog').getByLabel('Amount in EUR').fill('12.50');
    await admin.getByRole('dialog').getByRole('button', { name: 'Refund' }).click();
    await expectRefundAtPaywell(id, '12.50');
    await customer.getByRole('region', { name: 'Money' }).getByText('€12.50').waitFor();
    // The period also covers a test that runs at midnight.
    const [from, to] = [-1, 1].map((days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10));
    await admin.goto(`${url}/shop/ledger?from=${from}&to=${to}`);
    await admin.getByRole('row').filter({ hasText: '12.50' }).getByText('Refund · Paywell').waitFor();
  });

  it('refunds an earlier payment at Paywell', async () => {
    await shop.asAdmin(`/api/payments/${earlierOrder}/refunds`, { amount: '5.00' });
    await expectRefundAtPaywell(earlierOrder, '5.00');
  });
});
