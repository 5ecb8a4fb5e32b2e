import { randomUUID } from 'node:crypto';
import { ClientRequest } from 'node:http';
import { inspect } from 'node:util';
import { SystemClock } from '@ordermill/kernel';
import { expect } from 'chai';
import sinon from 'sinon';
import { fromStripeAmount, stripeAmount } from '../../../../src/adapters/gateways/stripe/amounts.js';
import { stripeClient, StripeGateway } from '../../../../src/adapters/gateways/stripe/gateway.js';
import { Card } from '../../../../src/domain/collecting/card.js';
import { gatewaySuite } from '../../../../src/testing/index.js';
import { FakeStripe, secretKey } from '../../../support/fake-stripe.js';
import { cards, itKnowsTheTestCards } from '../../../support/test-cards.js';

const errorOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => expect.fail('it did not fail'),
    (error: unknown) => error,
  );

const cvt = '0987';
const card = (number = '4242424242424242'): Card => new Card({ number, cvt, expiry: '12/34' });
const newCharge = (startedAt = new Date()) => ({
  attemptId: randomUUID(),
  orderId: randomUUID(),
  amount: '20.00',
  currency: 'EUR',
  startedAt: startedAt.toISOString(),
});
const newRefund = (reference: string) => ({
  orderId: randomUUID(),
  refundId: randomUUID(),
  refusals: 0,
  reference,
  amount: '5.00',
  currency: 'EUR',
});

const inEuros = ({ amount }: { readonly amount: number }): string => fromStripeAmount(amount, 'EUR');

describe('StripeGateway', () => {
  let gateway: StripeGateway;
  let stripe: FakeStripe;

  const createGateway = (options: { readonly timeoutMs?: number } = {}) => {
    const client = stripeClient({ secretKey, url: stripe.url, ...options });
    // Stripe's library repeats a request once if its connection breaks, by default after half a second.
    client.getInitialNetworkRetryDelay = () => 0;
    return new StripeGateway(client, new SystemClock(), { methods: ['card', 'sepa_debit'] });
  };

  /** Lets a request of `call` hang, and then fires its timeout. A short real timeout could hit another request on a busy machine. */
  const errorAfterHang = async (request: RegExp, when: 'before' | 'after', call: () => Promise<unknown>): Promise<unknown> => {
    const timeouts = sinon.spy(ClientRequest.prototype, 'setTimeout');
    const timedOut = stripe.hangNext(request, when).then(() => (timeouts.lastCall.thisValue as ClientRequest).emit('timeout'));
    const [error] = await Promise.all([errorOf(call()), timedOut]).finally(() => timeouts.restore());
    return error;
  };

  const chargesOf = (orderId: string): readonly string[] => stripe.objects.chargesFor(orderId).map(inEuros);
  const refundsOf = (reference: string): readonly string[] =>
    [...stripe.objects.refunds.values()]
      .filter((refund) => refund.payment_intent === reference && refund.status !== 'failed')
      .map(inEuros);

  beforeEach(async () => {
    stripe = await FakeStripe.listen();
    gateway = createGateway();
  });
  afterEach(() => stripe.close());

  const checks = gatewaySuite({
    createGateway,
    chargesOf,
    refundsOf,
    cards,
    payOnPage: ({ url }) => fetch(url, { method: 'POST', body: new URLSearchParams(cards.accepted), redirect: 'manual' }),
    declineOnPage: ({ pageId }) => stripe.sessions.pay(pageId, {}, cards.declined.number),
    slowPayment: {
      start: ({ pageId }) => stripe.sessions.startDebit(pageId),
      end: (pageId, outcome) => {
        const orderId = stripe.sessions.forms.get(pageId)?.['client_reference_id'] ?? '';
        stripe.sessions.endDebit(orderId, outcome === 'paid' ? 'succeeded' : 'failed');
      },
    },
    refundInDashboard: ({ reference }, amount) =>
      stripe.objects.createRefund({ payment_intent: reference, amount: String(stripeAmount(amount, 'EUR')) }),
    openDispute: ({ reference }) =>
      stripe.objects.dispute('', 'needs_response', undefined, stripe.objects.intents.get(reference)),
    answerDispute: ({ reference }) =>
      stripe.objects.dispute('', 'under_review', undefined, stripe.objects.intents.get(reference)),
    winPartOfDispute: ({ reference }, returned) => stripe.objects.winPartOfDispute(reference, stripeAmount(returned, 'EUR') ?? 0),
    holdNextRefund: () => (stripe.objects.lacksFunds = true),
    failNext: (when) => stripe.failNext(/^POST .*(confirm|refunds|sessions)$/, when, 'disconnect'),
    refuseNextRefund: () => stripe.failNext(/^POST .*refunds$/, 'before', 'decline'),
    forgetKeys: () => stripe.forgetKeys(),
  });
  for (const { title, run } of checks) it(title, run);

  itKnowsTheTestCards(createGateway);

  const paidCapture = async () => {
    const outcome = await gateway.charge(newCharge(), card());
    return { reference: outcome.status === 'captured' ? outcome.reference : '', amount: '20.00', currency: 'EUR' };
  };

  it('asks for the version of the API that it was written for', async () => {
    await paidCapture();
    expect([...new Set(stripe.requests.map(({ version }) => version))]).to.deep.equal(['2026-10-28.endive']);
  });

  for (const code of ['rate_limit', 'lock_timeout'] as const)
    it(`charges and refunds once although Stripe first answers 429 with ${code}`, async () => {
      stripe.isBusy = { request: /^POST .*confirm$/, code, times: 1 };
      const { reference } = await paidCapture();
      stripe.isBusy = { request: /^POST .*refunds$/, code, times: 1 };
      expect(await gateway.refund(newRefund(reference))).to.deep.equal({ status: 'succeeded' });
      expect(refundsOf(reference)).to.deep.equal(['5.00']);
    });

  it('converts the returned part of a dispute from the currency of the account, at the rates of both days', async () => {
    const capture = await paidCapture();
    stripe.objects.dispute('', 'needs_response', undefined, stripe.objects.intents.get(capture.reference));
    stripe.objects.winPartOfDispute(capture.reference, 600, [1.25, 1.1]);
    expect((await gateway.report(capture)).disputes[0]).to.include({ status: 'lost', amount: '20.00', returned: '6.00' });
  });

  it('gives up on a request that gets no answer within its timeout', async () => {
    stripe.failNext(/payment_intents$/, 'before', 'hang');
    const timeouts = sinon.spy(ClientRequest.prototype, 'setTimeout');
    const error = await errorOf(createGateway({ timeoutMs: 20 }).charge(newCharge(), card())).finally(() => timeouts.restore());
    expect(timeouts.lastCall.firstArg).to.equal(20);
    expect(error).to.include({ kind: 'unavailable' });
  });

  for (const step of ['payment_intents', 'payment_methods', 'confirm'])
    for (const when of ['before', 'after'] as const)
      it(`finds out the outcome of a charge, and never charges it later, when ${step} hangs ${when} it is carried out`, async () => {
        const charge = newCharge();
        const error = await errorAfterHang(new RegExp(`^POST .*${step}$`), when, () => gateway.charge(charge, card()));
        expect(error).to.include({ kind: 'unavailable' });
        const outcome = await gateway.resolve(charge);
        const isCharged = step === 'confirm' && when === 'after';
        expect(outcome.status).to.equal(isCharged ? 'captured' : 'declined');
        await stripe.resume();
        await gateway.charge(charge, card());
        expect(await gateway.resolve(charge)).to.deep.equal(outcome);
        expect(chargesOf(charge.orderId)).to.have.lengthOf(isCharged ? 1 : 0);
      });

  it('declines a charge, and stops a refund, after an error of Stripe that it repeats for the same key', async () => {
    const charge = newCharge();
    stripe.failNext(/payment_intents$/, 'before', 'error');
    expect(await errorOf(gateway.charge(charge, card()))).to.include({ kind: 'unavailable' });
    expect(await gateway.resolve(charge)).to.include({ status: 'declined' });
    const captured = await gateway.charge(newCharge(), card());
    const refund = newRefund('reference' in captured ? captured.reference : '');
    stripe.failNext(/^POST .*refunds$/, 'before', 'error');
    expect(await errorOf(gateway.refund(refund))).to.include({ kind: 'unavailable' });
    expect(await gateway.refund(refund)).to.include({ status: 'failed', code: 'outcome_unknown' });
    expect(await gateway.refund({ ...refund, refusals: 1 })).to.include({ status: 'succeeded' });
  });

  it('finds out the outcome after a day, when Stripe has forgotten the key', async () => {
    const charge = newCharge();
    const aDayAgo = { ...charge, startedAt: new Date(Date.now() - 24 * 3_600_000).toISOString() };
    await gateway.charge(charge, card());
    stripe.forgetKeys();
    expect(await gateway.resolve(aDayAgo)).to.include({ status: 'captured' });
    expect(await gateway.charge(aDayAgo, card())).to.include({ status: 'captured' });
    expect(await gateway.resolve(newCharge(new Date(0)))).to.deep.equal({ status: 'declined', code: 'not_processed' });
    expect(stripe.objects.intents).to.have.property('size', 1);
  });

  it('does not decline a charge whose key was used with other parameters', async () => {
    const charge = newCharge();
    await gateway.charge(charge, card());
    expect(await errorOf(gateway.resolve({ ...charge, amount: '20.01' }))).to.include({ kind: 'unavailable' });
  });

  it('finds out why the bank declined a card', async () => {
    const charge = newCharge();
    await errorAfterHang(/confirm$/, 'after', () => gateway.charge(charge, card('4000000000009995')));
    expect(await gateway.resolve(charge)).to.deep.equal({ status: 'declined', code: 'insufficient_funds' });
  });

  it('explains failures without card data', async () => {
    const errors = [await errorOf(gateway.charge(newCharge(), card('4111111111111111')))];
    stripe.failNext(/payment_methods$/, 'before', 'disconnect');
    errors.push(await errorOf(gateway.charge(newCharge(), card())));
    errors.push(await errorAfterHang(/confirm$/, 'before', () => gateway.charge(newCharge(), card())));
    const texts = errors.map((error) => inspect(error, { depth: null, showHidden: true }));
    expect(texts[0]).to.match(/StripeCardError 402/);
    for (const text of texts) expect(text).to.not.match(/4111111111111111|4242424242424242|(?<![\w.-])0987(?![\w-])/);
  });

  it('does not reveal that a bank suspects a stolen card', async () => {
    const outcome = { status: 'declined', code: 'card_declined' };
    expect(await gateway.charge(newCharge(), card('4000000000009979'))).to.deep.equal(outcome);
  });

  for (const [amount, currency, units] of [
    ['20.00', 'EUR', 2_000],
    ['2000', 'JPY', 2_000],
    ['2.500', 'KWD', 2_500],
    ['20', 'ISK', 2_000],
    ['20', 'UGX', 2_000],
    ['500.00', 'MGA', 500],
  ] as const)
    it(`sends ${amount} ${currency} as ${units}`, async () => {
      await gateway.charge({ ...newCharge(), amount, currency }, card());
      const [intent] = stripe.objects.intents.values();
      expect(intent).to.include({ amount: units, currency: currency.toLowerCase() });
      expect(fromStripeAmount(units, currency)).to.equal(amount);
    });

  it('declines amounts that Stripe cannot charge', async () => {
    for (const [amount, currency, code] of [
      ['2.505', 'KWD', 'amount_not_chargeable'],
      ['500.20', 'MGA', 'amount_not_chargeable'],
      ['0.20', 'EUR', 'amount_too_small'],
    ] as const) {
      const charge = { ...newCharge(), amount, currency };
      expect(await gateway.charge(charge, card())).to.deep.equal({ status: 'declined', code });
      expect(await gateway.resolve(charge)).to.deep.equal({ status: 'declined', code });
    }
  });

  it('finds a pending refund again, also when Stripe has forgotten the key', async () => {
    const charged = await gateway.charge(newCharge(), card('4000000000007726'));
    const reference = charged.status === 'captured' ? charged.reference : expect.fail(charged.code);
    const refund = newRefund(reference);
    expect(await gateway.refund(refund)).to.deep.equal({ status: 'pending', pendingReason: null });
    stripe.forgetKeys();
    expect(await gateway.refund(refund)).to.deep.equal({ status: 'pending', pendingReason: null });
    stripe.objects.completeRefunds();
    expect(await gateway.refund(refund)).to.deep.equal({ status: 'succeeded' });
    expect(refundsOf(reference)).to.have.lengthOf(1);
    expect(stripe.objects.refunds).to.have.property('size', 1);
  });

  it('reports refunds that Stripe refuses or cannot express', async () => {
    const refund = newRefund('pi_unknown');
    expect(await gateway.refund(refund)).to.deep.equal({ status: 'failed', code: 'resource_missing' });
    const tiny = { ...refund, amount: '0.005', currency: 'KWD' };
    expect(await gateway.refund(tiny)).to.deep.equal({ status: 'failed', code: 'amount_not_refundable' });
  });
});
