import type { OrderResponse } from '@ordermill/contracts';
import type { Page } from 'playwright-core';
import { expect, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';
import { judgeBothLooks } from '../support/judge.js';
import { queryService } from '../support/shop-database.js';
import { openShop, type Shop } from '../support/shop.js';

interface FakeStripe {
  readonly url: URL;
  readonly webhooks: { shopUrl: string; deliver(): Promise<void> };
  readonly sessions: { endDebit(orderId: string, outcome: 'succeeded' | 'failed'): void };
  close(): Promise<void>;
}

// The portal does not depend on payment-core, so the fake is loaded from that package's build.
const fakeStripeUrl = new URL('../../../../payment-core/dist/test/support/fake-stripe.js', import.meta.url).href;

const clockFiveDaysAhead = `
  import { SystemClock } from ${JSON.stringify(import.meta.resolve('@ordermill/kernel'))};
  SystemClock.prototype.now = () => new Date(Date.now() + 5 * 86_400_000);`;

/** The database's clock cannot be moved. Fires the timers that are due by the shop's clock, and counts them. */
const fireTimers = async (): Promise<number> => {
  const fire = `update eventing.timers set due = least(due, now()) where due <= now() + interval '120 hours' returning key`;
  return [...(await queryService('payment', fire)), ...(await queryService('order', fire))].length;
};

describe('A direct debit at Stripe', () => {
  let stripe: FakeStripe;
  let shop: Shop;

  before(async function () {
    skipWithoutBrowser(this);
    const fake = (await import(fakeStripeUrl)) as { FakeStripe: { listen(): Promise<FakeStripe> }; secretKey: string };
    stripe = await fake.FakeStripe.listen();
    shop = await openShop({
      CARD_ENTRY: 'hosted',
      PAYMENT_GATEWAY: 'stripe',
      STRIPE_API_URL: stripe.url.origin,
      STRIPE_SECRET_KEY: fake.secretKey,
      STRIPE_WEBHOOK_SECRET: 'whsec_fake',
      STRIPE_PAYMENT_METHODS: 'card,ideal,sepa_debit,paypal',
    });
    stripe.webhooks.shopUrl = shop.url;
  });
  after(() => (stripe as FakeStripe | undefined)?.close());

  const payByDebit = async (page: Page): Promise<string> => {
    const { id } = await customerOf(shop.url).place({ amount: '310.00', description: 'Espresso machine', paymentMode: 'manual' });
    await signIn(page, 'demo', `/orders/${id}`);
    await page.getByRole('button', { name: 'Pay with Stripe' }).click();
    await page.getByLabel('IBAN').fill('DE89370400440532013000');
    await page.getByRole('button', { name: 'Debit 310.00 EUR' }).click();
    // The customer is back before the webhook arrives.
    await page
      .getByRole('region', { name: 'Payment' })
      .getByText(/Waiting for|being processed/)
      .waitFor();
    await stripe.webhooks.deliver();
    await page.getByText('is being processed').waitFor();
    await expect(page.getByRole('button', { name: /^Pay/ })).toHaveCount(0);
    return id;
  };

  const readOrder = async (id: string): Promise<OrderResponse> => {
    await fireTimers();
    return apiOf(shop.url, 'thisisajwttoken').call(`/api/orders/${id}`);
  };

  it('is shown as being processed, and five days later the order is sent only if the money has arrived', async () => {
    const { page } = await visit(shop.url);
    // The portal tries again if the payment of a new order is late.
    const json = { status: 404, code: 'payment_not_found', detail: 'Not yet.' };
    await page.route(/checkout$/, (route) => route.fulfill({ status: 404, json }), { times: 1 });
    const failing = await payByDebit(page);
    const succeeding = await payByDebit(page);
    await judgeBothLooks(page, 'processing');

    await shop.goAway();
    await shop.comeBack({ NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(clockFiveDaysAhead)}` });
    await expect.poll(fireTimers).toBe(0);
    await signIn(page, 'admin', `/shop/orders/${succeeding}`);
    await page.getByText('is being processed').waitFor();
    await page.getByRole('button', { name: /actions/i }).click();
    await page.getByRole('menuitem', { name: 'Record bank transfer…' }).waitFor();
    await expect(page.getByRole('menuitem', { name: 'Get payment link…' })).toHaveCount(0);
    expect(await readOrder(succeeding)).toMatchObject({ status: 'created' });

    await signIn(page, 'demo', `/orders/${succeeding}`);
    stripe.sessions.endDebit(succeeding, 'succeeded');
    stripe.sessions.endDebit(failing, 'failed');
    await stripe.webhooks.deliver();
    await expect.poll(() => readOrder(succeeding)).toMatchObject({ status: 'delivered' });
    await page.getByRole('status', { name: 'Status' }).getByText('Delivered').waitFor();
    await page.getByRole('region', { name: 'Payment' }).getByText('On the payment page').waitFor();
    await expect(page.getByRole('main')).not.toContainText(/card/i);
    await expect.poll(() => readOrder(failing)).toMatchObject({ status: 'cancelled', fulfilment: 'none' });
  });
});
