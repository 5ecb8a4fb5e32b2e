import { SystemClock } from '@ordermill/kernel';
import { expect } from 'chai';
import sinon from 'sinon';
import type { FakeStripe } from '../../../support/fake-stripe.js';
import { keys, type PaymentService, startWithStripe } from '../../../support/payment-service.js';
import { deliveries } from '../../../support/stripe-webhooks.js';

const PUBLIC_URL = 'https://orders.example';
const good = '4242424242424242';

describe('Stripe Checkout', () => {
  let stripe: FakeStripe;
  let service: PaymentService;

  before(async () => ([service, stripe] = await startWithStripe({ PUBLIC_URL, STRIPE_PAYMENT_METHODS: 'card,sepa_debit' })));
  afterEach(() => stripe.webhooks.lose());
  after(() => service.close());

  const open = async (): Promise<{ readonly id: string; readonly session: string }> => {
    const id = await service.place();
    expect((await service.checkout(id)).status).to.equal(200);
    return { id, session: stripe.sessions.of(id)[0]?.id ?? '' };
  };
  const sessionsOf = (id: string) => stripe.sessions.of(id).map(({ status }) => status);
  const refundsOf = (id: string) => stripe.objects.refundsFor(id).map(({ amount }) => amount);
  const typesOf = async (id: string) => (await service.published(id)).map(({ type }) => type.replace('payment.', ''));

  it('opens one session for the amount due, however often it is asked', async () => {
    const id = await service.place({ discount: '5.00' });
    stripe.failNext(/sessions$/, 'before', 'hang');
    const resumed = stripe.keyConflict().then(() => stripe.resume());
    const answers = await Promise.all([service.checkout(id), service.checkout(id), service.checkout(id)]);
    await resumed;
    stripe.forgetKeys();
    answers.push(await service.checkout(id, { returnUrl: `${PUBLIC_URL}/other` }));
    const [session = expect.fail('no session'), ...others] = stripe.sessions.of(id);
    expect(others).to.deep.equal([]);
    expect(session).to.include({ amount_total: 1_500, currency: 'eur' });
    expect(stripe.sessions.forms.get(session.id)).to.include({
      'allowed_payment_method_types[0]': 'card',
      success_url: `${PUBLIC_URL}/orders/${id}`,
    });
    const page = { url: session.url, expiresAt: new Date(session.expires_at * 1_000).toISOString(), orderId: id };
    for (const { body } of answers) expect(body).to.deep.equal(page);
  });

  for (const how of ['disconnect', 'error'] as const)
    for (const when of ['before', 'after'] as const)
      it(`has one session after the fault "${how}" ${when} Stripe creates it`, async () => {
        const id = await service.place();
        stripe.failNext(/sessions$/, when, how);
        expect((await service.checkout(id)).body.code).to.equal('gateway_unavailable');
        expect((await service.checkout(id)).status).to.equal(200);
        expect(sessionsOf(id)).to.deep.equal(['open']);
      });

  it('opens another page after Stripe has declined one', async () => {
    const id = await service.place();
    stripe.failNext(/sessions$/, 'before', 'decline');
    expect((await service.checkout(id)).body).to.include({ code: 'checkout_refused' });
    expect((await service.checkout(id)).status).to.equal(200);
  });

  for (const how of deliveries)
    it(`confirms once with webhooks ${how}, on the second page of an order`, async () => {
      const { id, session } = await open();
      stripe.sessions.expire(session);
      await service.checkout(id);
      stripe.sessions.pay(stripe.sessions.of(id)[1]?.id ?? '');
      await stripe.webhooks.deliver(how);
      expect(await service.settled(id)).to.deep.include({ status: 'confirmed', refunds: [] });
      expect(await typesOf(id)).to.deep.equal(['requested', 'confirmed']);
    });

  for (const how of deliveries)
    it(`confirms once with webhooks ${how}, when a second debit succeeds after the first failed`, async () => {
      const id = await service.place();
      for (const outcome of ['failed', 'succeeded'] as const) {
        expect((await service.checkout(id)).status).to.equal(200);
        stripe.sessions.startDebit(stripe.sessions.of(id).at(-1)?.id ?? '');
        expect(await service.polled(id)).to.have.property('processingSince');
        stripe.sessions.endDebit(id, outcome);
        await stripe.webhooks.deliver(how);
        expect(await service.settled(id)).to.not.have.property('processingSince');
      }
      expect((await service.paymentOf(id)).attempts.at(-1)).to.include({ reason: 'paid at the provider' });
      expect(await typesOf(id)).to.deep.equal(['requested', 'processing-failed', 'confirmed']);
    });

  it('returns a debit that arrives after its order was cancelled', async () => {
    const { id, session } = await open();
    stripe.sessions.startDebit(session);
    await service.cancel(id);
    await service.settled(id);
    stripe.sessions.endDebit(id, 'succeeded');
    await stripe.webhooks.deliver();
    expect(await service.settled(id)).to.nested.include({ 'refunds[0].status': 'pending' });
    stripe.objects.completeRefunds();
    await stripe.webhooks.deliver();
    expect(await service.settled(id)).to.include({ status: 'refunded' });
    expect(refundsOf(id)).to.deep.equal([2_000]);
  });

  it('finds a payment without a webhook, and then stops asking', async () => {
    const { id, session } = await open();
    for (let round = 0; round < 2; round += 1) expect(await service.polled(id)).to.include({ status: 'pending' });
    stripe.sessions.pay(session);
    expect(await service.polled(id)).to.include({ status: 'confirmed' });
    expect(
      await service.database.query({ text: 'select key from eventing.timers where subject = $1', values: [id] }),
    ).to.deep.equal([]);
  });

  for (const [way, find] of [
    ['timer', (id: string) => service.polled(id)],
    ['checkout', (id: string) => service.checkout(id)],
  ] as const)
    it(`records the refund and the dispute of a payment that its ${way} finds late`, async () => {
      const [refunded, disputed] = await Promise.all([open(), open()]);
      for (const { session } of [refunded, disputed]) stripe.sessions.pay(session);
      stripe.objects.refundInDashboard(refunded.id, 2_000);
      stripe.objects.dispute(disputed.id, 'needs_response');
      for (const { id } of [refunded, disputed]) await find(id);
      expect(await typesOf(refunded.id)).to.deep.equal(['requested', 'confirmed', 'refunded', 'reversed']);
      expect(await typesOf(disputed.id)).to.deep.equal(['requested', 'confirmed', 'disputed']);
    });

  it('replaces a page that the account does not have, as after a change from a test key to a live key', async () => {
    const { id, session } = await open();
    stripe.sessions.forget(session);
    expect((await service.checkout(id)).body.url).to.equal(stripe.sessions.of(id)[0]?.url ?? 'a new page');
  });

  it('opens no second page for a customer who has paid', async () => {
    const { id, session } = await open();
    stripe.sessions.pay(session);
    expect((await service.checkout(id)).body.code).to.equal('already_paid');
    expect(sessionsOf(id)).to.deep.equal(['complete']);
  });

  it('refuses to record a transfer for an order that was paid on its page', async () => {
    const { id, session } = await open();
    stripe.sessions.pay(session);
    const headers = { authorization: 'admin', 'idempotency-key': id };
    const { body } = await service.call('POST', `/${id}/confirm`, '{"reference":"seen at Stripe"}', headers);
    expect(body).to.include({ status: 409, code: 'already_paid' });
    expect(await service.settled(id)).to.deep.include({ status: 'confirmed', policy: 'card', refunds: [] });
  });

  it('does not believe a webhook, nor a session that is complete but unpaid', async () => {
    const { id, session } = await open();
    stripe.webhooks.announce('checkout.session.completed', { ...stripe.sessions.of(id)[0], payment_status: 'paid' });
    stripe.sessions.change(session, 'checkout.session.completed', { status: 'complete', payment_intent: 'pi_1' });
    await stripe.webhooks.deliver();
    expect((await service.checkout(id)).body.code).to.equal('payment_in_progress');
    expect(await typesOf(id)).to.deep.equal(['requested']);
  });

  for (const wrong of [{ amount_total: 1_999 }, { amount_total: 2_000, currency: 'jpy' }])
    it(`returns a payment of ${JSON.stringify(wrong)}, and keeps waiting for the right one`, async () => {
      const { id, session } = await open();
      stripe.sessions.pay(session, wrong);
      await stripe.webhooks.deliver('doubled');
      expect(await service.settled(id)).to.nested.include({ status: 'pending', 'refunds[0].reason': 'wrong_amount' });
      expect(refundsOf(id)).to.deep.equal([wrong.amount_total]);
      expect((await service.pay(id, good)).body).to.include({ status: 'confirmed' });
    });

  it('expires the session of a cancelled order, and returns money that arrives anyway', async () => {
    const { id, session } = await open();
    await service.cancel(id);
    await service.settled(id);
    expect(sessionsOf(id)).to.deep.equal(['expired']);
    stripe.sessions.pay(session);
    await stripe.webhooks.deliver('doubled');
    expect(await service.settled(id)).to.include({ status: 'refunded' });
    expect(refundsOf(id)).to.deep.equal([2_000]);
  });

  it('expires a session whose answer was lost', async () => {
    const id = await service.place();
    stripe.failNext(/sessions$/, 'after', 'disconnect');
    await service.checkout(id);
    await service.cancel(id);
    await service.settled(id);
    expect(sessionsOf(id)).to.deep.equal(['expired']);
  });

  for (const [way, end, status] of [
    ['cancelled', (id: string) => service.cancel(id), 'refunded'],
    ['paid by transfer', (id: string) => service.asAdmin(`/${id}/confirm`, { reference: 'transfer 7' }), 'confirmed'],
    ['paid by another card', (id: string) => service.pay(id, good), 'confirmed'],
  ] as const)
    it(`returns money that arrives while the page of an order that was ${way} is being closed`, async () => {
      const { id, session } = await open();
      await Promise.all([stripe.hangNext(/expire$/, 'before'), end(id)]);
      stripe.sessions.pay(session);
      await stripe.resume();
      await service.settled(id);
      await stripe.webhooks.deliver();
      expect(await service.settled(id)).to.include({ status });
      expect(stripe.objects.refundsFor(id).map(({ payment_intent: intent }) => intent)).to.deep.equal([
        stripe.sessions.of(id)[0]?.payment_intent,
      ]);
      expect(await typesOf(id)).to.not.include('reversed');
      await service.cancel(id);
      expect(await service.settled(id)).to.include({ status: way === 'paid by transfer' ? 'confirmed' : 'refunded' });
      expect(refundsOf(id)).to.deep.equal(stripe.objects.chargesFor(id).map(({ amount }) => amount));
    });

  for (const [way, pay] of [
    ['page', (id: string) => service.checkout(id)],
    ['card', (id: string) => service.pay(id, good)],
  ] as const)
    it(`waives only a small rest after a voucher, and never refunds it: ${way}`, async () => {
      expect((await pay(await service.place({ amount: '0.30' }))).body.code).to.equal('amount_too_small');
      const id = await service.place({ amount: '5.30', discount: '5.00' });
      expect((await pay(id)).status).to.equal(200);
      expect((await service.published(id)).at(-1)?.data).to.include({ amount: '0.30', waived: '0.30' });
      expect((await service.asAdmin(`/${id}/refunds`)).body.code).to.equal('refund_exceeds_captured');
      await service.cancel(id);
      expect(await service.settled(id)).to.deep.include({ status: 'voided', waived: '0.30', refunds: [] });
    });

  it('lets only the storefront act for a customer, and name another site', async () => {
    const id = await service.place();
    const returnUrl = `${PUBLIC_URL}.other.example/thanks`;
    const statusesOf = async (authorization: string): Promise<readonly number[]> => {
      const answers = [
        await service.checkout(id, { returnUrl }, authorization),
        await service.checkout(id, {}, authorization),
        await service.call('GET', `/${id}`, undefined, { authorization }),
        await service.call('GET', '?userId=demo', undefined, { authorization }),
        await service.call('POST', `/${id}/refunds`, '{}', { authorization }),
      ];
      return answers.map(({ status }) => status);
    };
    expect(await statusesOf(keys.storefront)).to.deep.equal([200, 200, 200, 200, 403]);
    expect(await statusesOf(keys.warehouse)).to.deep.equal([403, 404, 404, 403, 403]);
    expect(await statusesOf('user')).to.deep.equal([403, 200, 200, 200, 403]);
    for (const bad of ['javascript:alert(1)', '/thanks', `${PUBLIC_URL}/${'a'.repeat(2_000)}`])
      expect((await service.checkout(id, { returnUrl: bad }, keys.storefront)).status).to.equal(400);
  });
});

describe('Stripe Checkout, when the time to pay ends', () => {
  it('confirms an order that was paid without a webhook, and closes the page of another', async () => {
    const [service, stripe] = await startWithStripe({ PAYMENT_EXPIRY_MS: '600000', CARD_ENTRY: 'hosted' });
    try {
      const ids = await Promise.all([service.place(), service.place()]);
      const [paid, unpaid] = ids;
      await Promise.all(ids.map((id) => service.checkout(id)));
      stripe.sessions.pay(stripe.sessions.of(paid)[0]?.id ?? '');
      expect((await service.pay(unpaid, good)).body).to.include({ status: 403, code: 'card_entry_hosted' });
      const fire = async (type: string): Promise<void> => {
        await service.database.query({ text: 'update eventing.timers set due = now() where type = $1', values: [type] });
        for (const id of ids) await service.settled(id);
      };
      sinon.stub(SystemClock.prototype, 'now').callsFake(() => new Date(Date.now() + 600_000));
      for (const type of ['payment.expiry-due', 'payment.checkout-due', 'payment.expiry-due']) await fire(type);
      expect(await service.settled(paid)).to.deep.include({ status: 'confirmed', refunds: [] });
      expect(await service.settled(unpaid)).to.include({ status: 'voided', reason: 'payment_expired' });
      expect(stripe.sessions.of(unpaid)[0]).to.include({ status: 'expired' });
    } finally {
      sinon.restore();
      await service.close();
    }
  });
});
