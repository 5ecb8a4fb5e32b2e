import { expect } from 'chai';
import { paymentSettings } from '../src/settings.js';
import { policies } from '../src/domain/collecting/policy.js';

/** The names of invalid variables. */
const invalidIn = (env: Readonly<Record<string, string>>): readonly unknown[] =>
  paymentSettings.safeParse(env).error?.issues.map(({ path: [name] }) => name) ?? [];

describe('Settings of the payment service', () => {
  it('have defaults for development', () => {
    const { payment, stripe } = paymentSettings.parse({});
    expect([payment.policy, stripe]).to.deep.equal([policies.description, undefined]);
  });

  it('refuse development policies and the simulated gateway in production', () => {
    const production = { NODE_ENV: 'production', PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: 'sk_live_1' };
    expect(paymentSettings.parse(production).payment).to.include({ policy: 'card' });
    for (const PAYMENT_POLICY of ['card', 'credit-limit']) expect(invalidIn({ ...production, PAYMENT_POLICY })).to.deep.equal([]);
    for (const PAYMENT_POLICY of ['description', 'parity', 'random', 'always'])
      expect(invalidIn({ ...production, PAYMENT_POLICY })).to.deep.equal(['PAYMENT_POLICY']);
    expect(invalidIn({ NODE_ENV: 'production' })).to.deep.equal(['PAYMENT_GATEWAY']);
    expect(invalidIn({ NODE_ENV: 'production', PAYMENT_GATEWAY: 'simulated' })).to.deep.equal(['PAYMENT_GATEWAY']);
  });

  it('wait for a card with a real gateway, also outside production', () => {
    for (const PAYMENT_GATEWAY of ['stripe', 'custom'])
      expect(paymentSettings.parse({ PAYMENT_GATEWAY, STRIPE_SECRET_KEY: 'sk_test_1' }).payment).to.include({ policy: 'card' });
  });

  it('refuse development policies and the simulated gateway with a live key', () => {
    const always = { PAYMENT_GATEWAY: 'stripe', PAYMENT_POLICY: 'always' };
    for (const STRIPE_SECRET_KEY of ['sk_live_1', 'rk_live_test_1', 'sk_org_live_1']) {
      expect(invalidIn({ ...always, STRIPE_SECRET_KEY })).to.deep.equal(['PAYMENT_POLICY']);
      expect(invalidIn({ STRIPE_SECRET_KEY })).to.deep.equal(['PAYMENT_GATEWAY']);
    }
    expect(invalidIn({ ...always, STRIPE_SECRET_KEY: 'sk_test_live_1' })).to.deep.equal([]);
  });

  it('require production for a live key at a public address', () => {
    const live = { PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: 'sk_live_1', PUBLIC_URL: 'https://shop.example' };
    expect(invalidIn(live)).to.deep.equal(['NODE_ENV']);
    for (const change of [
      { NODE_ENV: 'production' },
      { PUBLIC_URL: 'http://localhost:8000' },
      { STRIPE_SECRET_KEY: 'sk_test_1' },
    ])
      expect(invalidIn({ ...live, ...change })).to.deep.equal([]);
  });

  it('have a credit limit with a currency', () => {
    const { policy } = paymentSettings.parse({ PAYMENT_POLICY: 'credit-limit' }).payment;
    expect(policy).to.deep.equal({ amount: '1000.00', currency: 'EUR' });
    expect(invalidIn({ CREDIT_CURRENCY: 'EURO' })).to.deep.equal(['CREDIT_CURRENCY']);
  });

  it('require a secret key for Stripe', () => {
    expect(invalidIn({ PAYMENT_GATEWAY: 'stripe' })).to.deep.equal(['STRIPE_SECRET_KEY']);
    expect(invalidIn({ PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: 'sk_test_1' })).to.deep.equal([]);
    expect(invalidIn({ PAYMENT_GATEWAY: 'cash' })).to.deep.equal(['PAYMENT_GATEWAY']);
  });

  it('read a typed credit limit, unless it has two meanings', () => {
    const typed = { PAYMENT_POLICY: 'credit-limit', CREDIT_LIMIT: '250,50', CREDIT_CURRENCY: 'chf' };
    expect(paymentSettings.parse(typed).payment.policy).to.deep.equal({ amount: '250.50', currency: 'CHF' });
    expect(invalidIn({ CREDIT_LIMIT: '1,000' })).to.deep.equal(['CREDIT_LIMIT']);
  });

  it('read the limits of waivers', () => {
    const { payment } = paymentSettings.parse({ PAYMENT_WAIVER_LIMITS: 'EUR:1.00, czk: 20,JPY:0,KWD:0.250' });
    expect(payment.waiverLimits).to.deep.equal({ EUR: '1.00', CZK: '20', JPY: '0', KWD: '0.250' });
  });

  for (const [PAYMENT_WAIVER_LIMITS, message] of [
    ['1.00', 'such as EUR:1.00,CZK:20'],
    ['EUR:-1', 'such as EUR:1.00,CZK:20'],
    ['EUR:1,50', 'a point before the decimals'],
    ['EURO:1', 'EURO, which is not an active ISO 4217 code'],
    ['EUR:1.000', 'EUR, which has 2 decimals'],
    ['JPY:0.5', 'JPY, which has 0 decimals'],
    ['EUR:1,eur:2', 'names EUR twice'],
  ] as const)
    it(`say what is wrong with the limit of waivers ${PAYMENT_WAIVER_LIMITS}`, () => {
      expect(invalidIn({ PAYMENT_WAIVER_LIMITS })).to.deep.equal(['PAYMENT_WAIVER_LIMITS']);
      expect(paymentSettings.safeParse({ PAYMENT_WAIVER_LIMITS }).error?.message).to.include(message);
    });

  it('require a webhook for the payment page of Stripe', () => {
    const hosted = { PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: 'sk_test_1', CARD_ENTRY: 'hosted' };
    expect(invalidIn(hosted)).to.deep.equal(['STRIPE_WEBHOOK_SECRET']);
    expect(invalidIn({ ...hosted, STRIPE_WEBHOOK_SECRET: 'whsec_1' })).to.deep.equal([]);
  });

  it('read the payment methods of Stripe, and refuse misspelt ones', () => {
    expect(paymentSettings.parse({}).stripeMethods).to.deep.equal(['card']);
    expect(paymentSettings.parse({ STRIPE_PAYMENT_METHODS: 'card, iDEAL,card' }).stripeMethods).to.deep.equal(['card', 'ideal']);
    for (const STRIPE_PAYMENT_METHODS of ['card,sepa', 'card,', 'card ideal'])
      expect(invalidIn({ STRIPE_PAYMENT_METHODS })).to.deep.equal(['STRIPE_PAYMENT_METHODS']);
  });

  it('require TLS to Stripe in production', () => {
    const url = 'http://localhost:12111';
    expect(invalidIn({ STRIPE_API_URL: url })).to.deep.equal([]);
    const stripe = { NODE_ENV: 'production', PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: 'sk_live_1' };
    expect(invalidIn({ ...stripe, STRIPE_API_URL: url })).to.deep.equal(['STRIPE_API_URL']);
    expect(invalidIn(stripe)).to.deep.equal([]);
    for (const bad of ['localhost', 'ftp://localhost', 'https://api.stripe.com/v1'])
      expect(invalidIn({ STRIPE_API_URL: bad })).to.deep.equal(['STRIPE_API_URL']);
  });
});
