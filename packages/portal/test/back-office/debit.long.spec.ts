import type { OrderResponse } from '@ordermill/contracts';
import type { Page } from 'playwright-core';
import { expect, goTo, signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';
import { inBothLooks } from '../support/judge.js';
import { queryService } from '../support/shop-database.js';
import { openShop, type Shop } from '../support/shop.js';
import { orderRow, panel, press } from '../support/staff.js';

interface FakeStripe {
  readonly url: URL;
  readonly webhooks: { shopUrl: string; deliver(): Promise<void> };
  readonly sessions: {
    clockAheadMs: number;
    endDebit(orderId: string, outcome: 'succeeded' | 'failed'): void;
    of(orderId: string): readonly { id: string }[];
    issueSlip(sessionId: string): string;
  };
  close(): Promise<void>;
}

// The portal does not depend on payment-core, so the fake is loaded from that package's build.
const fakeStripeUrl = new URL('../../../../payment-core/dist/test/support/fake-stripe.js', import.meta.url).href;

const clockFiveDaysAhead = `
  import { SystemClock } from ${JSON.stringify(import.meta.resolve('@ordermill/kernel'))};
  SystemClock.prototype.now = () => new Date(Date.now() + 5 * 86_400_000);`;

/** The database's clock cannot be moved. Fires the timers that are due by the shop's clock, and counts them. */
const fireTimers = async (): Promise<number> => {
  const fire = `update eventing.timers set due = least(due, now()) where service = $1 and due <= now() + interval '120 hours' returning key`;
  return [...(await queryService('payment', fire, ['payment'])), ...(await queryService('order', fire, ['order']))].length;
};

describe('A slow payment at Stripe', () => {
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
      STRIPE_PAYMENT_METHODS: 'card,ideal,sepa_debit,paypal,multibanco',
    });
    stripe.webhooks.shopUrl = shop.url;
  });
  after(() => (stripe as FakeStripe | undefined)?.close());

  const payByDebit = async (page: Page, description: string): Promise<string> => {
    const { id } = await customerOf(shop.url).place({ amount: '310.00', description, paymentMode: 'manual' });
    await goTo(page, `/orders/${id}`, description);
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

  it('links to the instructions of a slip, and does not call it paid', async () => {
    const { page } = await visit(shop.url);
    const order = await customerOf(shop.url).place({ amount: '40.00', paymentMode: 'manual', reference: 'WEB-1042' });
    await signIn(page, 'demo', `/orders/${order.id}`);
    await press(page, 'Pay with Stripe');
    await page.getByLabel('IBAN').waitFor();
    const slipUrl = stripe.sessions.issueSlip(stripe.sessions.of(order.id)[0]?.id ?? '');
    await stripe.webhooks.deliver();
    await page.goto(`/orders/${order.id}`);
    await expect(page.getByRole('link', { name: 'Open the payment instructions' })).toHaveAttribute('href', slipUrl);
    await expect(page.getByRole('status', { name: 'Status' })).toHaveText('Awaiting payment');
    await expect(page.getByRole('main')).not.toContainText('no need to pay again');
    await signIn(page, 'admin', '/shop/orders');
    await inBothLooks(page, () => expect(orderRow(page, order)).toContainText(/WEB-1042.*Awaiting payment/));
  });

  it('is shown as being processed, and if the debit fails five days later, the customer pays by card and gets the order', async () => {
    const { page } = await visit(shop.url);
    // The portal tries again if the payment of a new order is late.
    const json = { status: 404, code: 'payment_not_found', detail: 'Not yet.' };
    await page.route(/checkout$/, (route) => route.fulfill({ status: 404, json }), { times: 1 });
    await signIn(page, 'demo', '/orders');
    const failing = await payByDebit(page, 'Espresso machine');
    const succeeding = await payByDebit(page, 'Grinder');

    await shop.goAway();
    stripe.sessions.clockAheadMs = 5 * 86_400_000;
    await shop.comeBack({ NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(clockFiveDaysAhead)}` });
    await expect.poll(fireTimers).toBe(0);
    await signIn(page, 'admin', '/shop/orders');
    await orderRow(page, { id: succeeding }).getByText('Payment processing').waitFor();
    await orderRow(page, { id: succeeding }).getByRole('link').click();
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

    const failure = page.getByText(/The payment failed on .*: Insufficient funds\./);
    await signIn(page, 'admin', '/shop/orders');
    await orderRow(page, { id: failing }).getByText('Failed').waitFor();
    await orderRow(page, { id: failing }).getByRole('link').click();
    await failure.waitFor();
    expect(await readOrder(failing)).toMatchObject({ status: 'created', fulfilment: 'none' });

    await signIn(page, 'demo', `/orders/${failing}`);
    await failure.waitFor();
    await press(page, 'Pay with Stripe');
    await page.getByLabel('Card number').fill('4242424242424242');
    await press(page, 'Pay 310.00 EUR');
    await panel(page, 'Payment').waitFor();
    await stripe.webhooks.deliver();
    await expect.poll(() => readOrder(failing)).toMatchObject({ status: 'delivered' });
    await page.getByRole('status', { name: 'Status' }).getByText('Delivered').waitFor();
    await expect(panel(page, 'Payment').getByRole('listitem')).toHaveText([/Insufficient funds.*Failed/, /Paid/]);
    await expect(failure).toBeHidden();
  });
});
