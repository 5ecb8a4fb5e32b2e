// `npm run test:stripe`: runs the gateway suite against Stripe's test mode, with a merchant's own key.
import { SystemClock } from '@ordermill/kernel';
import { readEnvironment } from '@ordermill/service-kit';
import { until } from '@ordermill/testbed';
import { paymentSettings } from '../../src/settings.js';
import { fromStripeAmount, stripeAmount } from '../../src/adapters/gateways/stripe/amounts.js';
import { stripeClient, StripeGateway } from '../../src/adapters/gateways/stripe/gateway.js';
import {
  type Capture,
  type GatewayRefund,
  type GatewayReport,
  PaymentGateway,
  type PaymentPages,
  type RefundOutcome,
} from '../../src/index.js';
import { gatewaySuite } from '../../src/testing/index.js';
import { cards } from './test-cards.js';

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const refuse = (message: string): never => {
  process.stderr.write(`${message}\n`);
  process.exit(2);
};

const { STRIPE_SECRET_KEY: secretKey = '', STRIPE_API_URL } = process.env;
if (!/^[sr]k_test_/.test(secretKey))
  refuse('STRIPE_SECRET_KEY must be a test key, sk_test_… or rk_test_…, because the suite charges and refunds cards.');

const flags = process.argv.slice(2);
if (flags.some((flag) => flag !== '--cards')) refuse('Usage: npm run test:stripe [-- --cards]');
const sendsCards = flags.includes('--cards');

const { stripe: settings } = readEnvironment(
  { PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: secretKey, STRIPE_API_URL },
  paymentSettings,
);
if (!settings) throw new TypeError('The settings of Stripe are missing');
const stripe = stripeClient(settings);

// An hour of margin, for clocks that differ.
const created = { gte: Math.floor(Date.now() / 1_000) - 3_600 };

/** Most accounts may not send card numbers. The suite then sees a gateway that has only pages. */
class PagesOnly extends PaymentGateway {
  override readonly pages: PaymentPages;

  constructor(private readonly gateway: StripeGateway) {
    super();
    this.pages = gateway.pages;
  }

  override refund(refund: GatewayRefund): Promise<RefundOutcome> {
    return this.gateway.refund(refund);
  }

  override report(capture: Capture): Promise<GatewayReport> {
    return this.gateway.report(capture);
  }
}

const watch = { recordRefusedPage: (reason: string): void => print(`Stripe refused to open a page: ${reason}`) };

const createGateway = (): PaymentGateway => {
  const gateway = new StripeGateway(stripe, new SystemClock(), {}, watch);
  return sendsCards ? gateway : new PagesOnly(gateway);
};

const checks = gatewaySuite({
  createGateway,
  ...(sendsCards && { cards }),
  // Stripe has no API that pays a Checkout session.
  payOnPage: async ({ pageId, url }) => {
    const isOpen = async (): Promise<boolean> => (await stripe.checkout.sessions.retrieve(pageId)).status === 'open';
    if (!(await isOpen())) return;
    print(`Pay with the card 4242 4242 4242 4242 at ${url}`);
    await until(isOpen, (open) => !open, { goal: 'somebody has paid on the page', timeoutMs: 3_600_000, pauseMs: 250 });
  },
  chargesOf: async (orderId) => {
    const amounts: string[] = [];
    for await (const { status, metadata, amount } of stripe.paymentIntents.list({ created, limit: 100 }))
      if (status === 'succeeded' && metadata['orderId'] === orderId) amounts.push(fromStripeAmount(amount, 'EUR'));
    return amounts;
  },
  refundsOf: async (reference) => {
    const { data } = await stripe.refunds.list({ payment_intent: reference });
    return data.filter(({ status }) => status !== 'failed').map(({ amount }) => fromStripeAmount(amount, 'EUR'));
  },
  refundInDashboard: ({ reference }, amount) =>
    stripe.refunds.create({ payment_intent: reference, amount: stripeAmount(amount, 'EUR') ?? 0 }),
});

let failed = 0;
for (const { title, run } of checks) {
  try {
    await run();
    print(`passed: ${title}`);
  } catch (error) {
    failed += 1;
    const cause = error instanceof Error && error.cause instanceof Error ? ` (${error.cause.message})` : '';
    print(`FAILED: ${title}\n  ${String(error)}${cause}`);
  }
}
print(`${checks.length - failed} of ${checks.length} checks passed.`);
process.exitCode = failed === 0 ? 0 : 1;
