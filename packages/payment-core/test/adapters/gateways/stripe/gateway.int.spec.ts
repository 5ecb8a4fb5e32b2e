import { randomUUID } from 'node:crypto';
import { SystemClock } from '@ordermill/kernel';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { Stripe } from 'stripe';
import type { FakeStripe } from '../../../support/fake-stripe.js';
import { startPaymentService, startWithStripe, stripeSettings } from '../../../support/payment-service.js';
import { webhookSecret } from '../../../support/stripe-webhooks.js';

const good = '4242424242424242';

describe('Payments through Stripe', () => {
  let stripe: FakeStripe;
  let service: Awaited<ReturnType<typeof startPaymentService>>;

  before(async () => {
    [service, stripe] = await startWithStripe();
  });
  afterEach(() => sinon.restore());
  after(() => service.close());

  const sendSigned = (event: object, secret = webhookSecret) => {
    const payload = JSON.stringify(event);
    const signature = Stripe.webhooks.generateTestHeaderString({ payload, secret });
    return service.call('POST', '/stripe/webhook', payload, { authorization: '', 'stripe-signature': signature });
  };
  const sendEvent = (type: string, object: unknown, secret?: string) =>
    sendSigned({ id: 'evt_1', object: 'event', type, data: { object } }, secret);
  const intentOf = (orderId: string) =>
    [...stripe.objects.intents.values()].find(({ metadata }) => metadata['orderId'] === orderId);
  /** Places an order whose charge succeeds, but the answer is lost. */
  const placeWithLostAnswer = async (): Promise<string> => {
    const id = await service.place();
    stripe.failNext(/confirm$/, 'after', 'disconnect');
    expect((await service.pay(id, good)).body).to.include({ code: 'gateway_unavailable' });
    expect((await service.paymentOf(id)).attempts[0]).to.include({ status: 'processing' });
    return id;
  };

  it('confirms a payment once when two requests pay at the same time', async () => {
    const id = await service.place();
    const answers = await Promise.all([service.pay(id, good), service.pay(id, good)]);
    expect(answers.map(({ status }) => status).toSorted((a, b) => a - b)).to.deep.equal([200, 409]);
    expect(await service.paymentOf(id)).to.include({ status: 'confirmed', policy: 'card' });
  });

  it('confirms a payment whose answer was lost when Stripe sends an event, once', async () => {
    const id = await placeWithLostAnswer();
    for (let sent = 0; sent < 2; sent += 1)
      expect((await sendEvent('payment_intent.succeeded', intentOf(id))).status).to.equal(200);
    const { status, attempts } = await service.paymentOf(id);
    expect([status, attempts.length, attempts[0]?.status]).to.deep.equal(['confirmed', 1, 'succeeded']);
  });

  it('refuses events without a valid signature, and warns once per minute', async () => {
    const id = await placeWithLostAnswer();
    for (const answer of [
      await sendEvent('payment_intent.succeeded', intentOf(id), 'whsec_another'),
      await service.call('POST', '/stripe/webhook', '{}'),
      await service.call('POST', '/stripe/webhook'),
    ])
      expect([answer.status, answer.body.code]).to.deep.equal([400, 'invalid_signature']);
    expect((await service.paymentOf(id)).status).to.equal('pending');
    const warnings = () => service.output().filter((line) => line.includes('STRIPE_WEBHOOK_SECRET'));
    expect(warnings()).to.have.length(1);
    sinon.stub(SystemClock.prototype, 'now').callsFake(() => new Date(Date.now() + 60_000));
    await service.call('POST', '/stripe/webhook', '{}');
    expect(warnings()).to.have.length(2);
  });

  it('asks for snapshot events if a thin event has a valid signature, and warns once per minute', async () => {
    const thin = { id: 'evt_1', object: 'v2.core.event', type: 'v1.checkout.session.completed', related_object: { id: 'cs_1' } };
    const warnings = () => service.output().filter((line) => line.includes('"level":40') && line.includes('snapshot events'));
    expect((await sendSigned(thin, 'whsec_another')).body.code).to.equal('invalid_signature');
    expect(warnings()).to.have.length(0);
    const now = sinon.stub(SystemClock.prototype, 'now').returns(new Date());
    for (const { status, body } of [await sendSigned(thin), await sendSigned(thin)]) {
      expect([status, body.code]).to.deep.equal([400, 'thin_event']);
      expect(body.detail).to.include('snapshot events');
    }
    expect(warnings()).to.have.length(1);
    now.returns(new Date(Date.now() + 60_000));
    await sendSigned(thin);
    expect(warnings()).to.have.length(2);
  });

  it('names the missing field of an event that has a valid signature', async () => {
    const type = 'charge.refunded';
    for (const [event, path] of [
      [{ type }, 'data'],
      [{ type, data: null }, 'data'],
      [{ type, data: {} }, 'data.object'],
      [{ type: 7, data: { object: {} } }, 'type'],
      [{ data: { object: {} } }, 'type'],
    ] as const) {
      const { status, body } = await sendSigned({ id: 'evt_1', ...event });
      expect([status, body.code, body.errors?.[0]?.path]).to.deep.equal([400, 'invalid_request', path]);
    }
  });

  it('starts with a publishable key, but warns without quoting it', async () => {
    const other = await startPaymentService({ ...stripeSettings(stripe), STRIPE_SECRET_KEY: 'pk_live_example' });
    await other.close();
    expect(other.output().join()).to.include('publishable key').and.not.include('pk_live_example');
    expect(service.output().join()).to.not.include('publishable key');
  });

  it("advises a payer to retry, in the same words for an unknown order and for another user's", async () => {
    const post = async (path: string, body: object) => {
      const headers = { authorization: 'user', 'content-type': 'application/json' };
      const answer = await fetch(`${service.url}/api/payments${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
      expect([answer.status, answer.headers.get('retry-after')]).to.deep.equal([404, '1']);
      return answer.text();
    };
    const creditCardDetails = { number: good, cvt: '123', expiry: '12/34' };
    const ids = [randomUUID(), await service.place({ userId: 'eve' })];
    const texts = await Promise.all(
      ids.flatMap((id) => [post(`/${id}/checkout`, {}), post(`/pay/${id}`, { creditCardDetails })]),
    );
    expect(new Set(texts).size).to.equal(1);
    expect(texts[0]).to.include('can be late');
  });

  it('asks Stripe for the current state instead of trusting an event', async () => {
    const id = await service.place();
    stripe.failNext(/confirm$/, 'before', 'disconnect');
    await service.pay(id, good);
    await sendEvent('payment_intent.succeeded', intentOf(id));
    expect(await service.paymentOf(id)).to.include({ status: 'pending', reason: 'not_processed' });
    expect((await service.pay(id, good)).status).to.equal(200);
  });

  it('ignores events of other types, and about payments of other programs', async () => {
    for (const object of [{ metadata: {} }, { metadata: { orderId: 'x', attemptId: 'y' } }, {}])
      expect((await sendEvent('payment_intent.succeeded', object)).status).to.equal(200);
    expect((await sendEvent('customer.created', { metadata: {} })).status).to.equal(200);
  });

  it('logs an error for money that belongs to no order, and refunds nothing', async () => {
    const known = await placeWithLostAnswer();
    const [charged, paidOnPage, unpaid] = [randomUUID(), randomUUID(), randomUUID()];
    const [attemptId, checkoutId] = [randomUUID(), randomUUID()];
    for (const [type, object] of [
      ['payment_intent.succeeded', intentOf(known)],
      ['payment_intent.succeeded', { id: 'pi_1', status: 'succeeded', metadata: { orderId: charged, attemptId } }],
      ['checkout.session.completed', { id: 'cs_1', payment_status: 'paid', metadata: { orderId: paidOnPage, checkoutId } }],
      ['checkout.session.expired', { id: 'cs_2', payment_status: 'unpaid', metadata: { orderId: unpaid, checkoutId } }],
    ] as const)
      expect((await sendEvent(type, object)).status).to.equal(200);
    const reported = service.output().flatMap((line) => /has received money for the order (\S+ \S+),/.exec(line)?.[1] ?? []);
    expect(reported).to.deep.equal([`${charged} (pi_1)`, `${paidOnPage} (cs_1)`]);
    expect(stripe.objects.refunds).to.have.property('size', 0);
  });

  it('completes a pending refund when Stripe sends an event', async () => {
    const id = await service.place();
    await service.pay(id, '4000000000007726');
    await service.call('POST', `/${id}/refunds`, '{}', { authorization: 'admin' });
    const refund = () => [...stripe.objects.refunds.values()].find(({ metadata }) => metadata['orderId'] === id);
    await until(() => refund() !== undefined);
    await sendEvent('refund.updated', refund());
    expect(await service.paymentOf(id)).to.include({ status: 'confirmed' });
    stripe.objects.completeRefunds();
    await sendEvent('charge.refunded', intentOf(id));
    const { status, refunds } = await service.paymentOf(id);
    expect([status, refunds.map((each) => each.status)]).to.deep.equal(['refunded', ['succeeded']]);
    expect(stripe.objects.refunds).to.have.property('size', 1);
  });

  it('refunds while another refund hangs', async () => {
    const [hanging, other] = [await service.place(), await service.place()];
    for (const id of [hanging, other]) await service.pay(id, good);
    const refund = (id: string) => service.call('POST', `/${id}/refunds`, '{}', { authorization: 'admin' });
    const hasArrived = () => [...stripe.objects.refunds.values()].some(({ metadata }) => metadata['orderId'] === hanging);
    stripe.failNext(/refunds$/, 'after', 'hang');
    await refund(hanging);
    await until(hasArrived);
    await refund(other);
    await until(
      () => service.paymentOf(other),
      ({ status }) => status === 'refunded',
    );
    expect((await service.paymentOf(hanging)).status).to.equal('confirmed');
    await stripe.resume();
  });

  it('never stores, logs or returns card numbers and codes', async () => {
    const id = await service.place();
    for (const number of ['4111111111111111', '4000000000000002', '4242424242424241', good]) {
      await service.pay(id, number);
      await sendEvent('payment_intent.payment_failed', intentOf(id));
    }
    expect((await service.paymentOf(id)).status).to.equal('confirmed');
    const tables = await service.database.query<{ name: string }>({
      text: `select format('%I.%I', schemaname, tablename) as name from pg_tables where schemaname in ('public', 'eventing')`,
    });
    const texts = service.output();
    for (const { name } of tables) {
      const rows = await service.database.query<{ row: string }>({ text: `select t::text as row from ${name} t` });
      texts.push(...rows.map(({ row }) => row));
    }
    for (const text of texts) {
      expect(text).to.not.match(/4111111111111111|4000000000000002|4242424242424241|4242424242424242/);
      expect(text).to.not.match(/(?<![\w.-])0987(?![\w-])/);
    }
  });
});

describe('Payments without Stripe', () => {
  it('have no webhook, even if its secret is set', async () => {
    const service = await startPaymentService({ STRIPE_WEBHOOK_SECRET: webhookSecret });
    expect((await service.call('POST', '/stripe/webhook', '{}')).status).to.equal(404);
    await service.close();
  });
});
