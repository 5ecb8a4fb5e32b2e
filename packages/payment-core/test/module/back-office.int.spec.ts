import { type PaymentCaseList, paymentCaseList, paymentTotalList } from '@ordermill/contracts';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { randomUUID } from 'node:crypto';
import sinon from 'sinon';
import { hasRefusedPage, listKeyRefusals } from '../../src/adapters/postgres/operations.js';
import { stripeClient } from '../../src/adapters/gateways/stripe/gateway.js';
import { StripeRefusalWatch } from '../../src/adapters/gateways/stripe/refusal-watch.js';
import { ChangeEmail } from '../../src/application/collecting/change-email.js';
import { type FakeStripe, secretKey } from '../support/fake-stripe.js';
import { keys, type PaymentService, startWithStripe } from '../support/payment-service.js';
import { disputeDeadline } from '../support/stripe-objects.js';
import { invalidParameter } from '../support/stripe-requests.js';

const card = '4242424242424242';

describe('The back office of payments', () => {
  let stripe: FakeStripe;
  let service: PaymentService;

  before(async () => ([service, stripe] = await startWithStripe()));
  afterEach(() => {
    stripe.webhooks.lose();
    stripe.refusesKey = undefined;
  });
  after(() => service.close());

  const read = (path: string, authorization = 'admin') => service.call('GET', path, undefined, { authorization });
  const paid = async (change: Parameters<PaymentService['place']>[0] = {}): Promise<string> => {
    const id = await service.place(change);
    await service.pay(id, card);
    return id;
  };
  const cases = async (query = ''): Promise<PaymentCaseList> => paymentCaseList.parse((await read(`/cases${query}`)).body);

  it('keeps the refund of a cancelled bank transfer open until an admin records it, and lists it after disputes', async () => {
    const id = await service.place();
    await service.asAdmin(`/${id}/confirm`, { reference: 'transfer 1' });
    await service.cancel(id);
    const { status, refunds, attempts } = await service.settled(id);
    expect(status).to.equal('confirmed');
    expect(attempts[0]).to.include({ receipt: 'transfer 1', reason: 'received elsewhere: transfer 1' });
    expect(refunds[0]).to.include({ amount: '20.00', status: 'failed', failureReason: 'manual_refund' });
    const disputed = await paid();
    expect((await service.paymentOf(disputed)).attempts[0]).to.include({ receipt: null });
    stripe.objects.dispute(disputed, 'needs_response');
    await stripe.webhooks.deliver();
    expect((await cases()).data.map(({ kind, orderId, dueBy }) => [kind, orderId, dueBy])).to.deep.equal([
      ['dispute', disputed, disputeDeadline],
      ['refund', id, null],
    ]);
    expect(await cases('?limit=1')).to.nested.include({ total: 2, 'data.length': 1 });
    const path = `/${id}/refunds/${refunds[0]?.id}`;
    expect((await service.asAdmin(`${path}/retry`)).body).to.include({ status: 409, code: 'refund_manual' });
    const { body: notDiscarded } = await service.asAdmin(`${path}/discard`);
    expect(notDiscarded.code).to.equal('refund_owed');
    expect(notDiscarded).to.have.property('detail').that.includes('Return it yourself');
    expect(await service.published(id)).to.have.length(2);
    await service.asAdmin(`${path}/confirm`, { reference: 'transfer 2' });
    expect(await service.settled(id)).to.include({ status: 'refunded' });
    expect((await cases()).total).to.equal(1);
  });

  it('gives notes and the gateway’s id to admins only, and keeps notes out of the log', async () => {
    const id = await paid();
    const note = 'Broken "lid"';
    expect((await service.asAdmin(`/${id}/refunds`, { amount: '1.00', note })).body).to.include({ note, notedBy: 'ann' });
    await service.settled(id);
    const gatewayId = stripe.objects.chargesFor(id)[0]?.id ?? '';
    expect((await read(`/${id}`)).body).to.nested.include({ gatewayId, 'refunds[0].note': note });
    expect((await read('?userId=demo&limit=1')).body).to.nested.include({ 'data[0].refunds[0].note': note });
    for (const caller of ['user', keys.storefront])
      for (const path of [`/${id}`, '?userId=demo'])
        expect(JSON.stringify((await read(path, caller)).body))
          .to.include(id)
          .and.not.match(/Broken|pi_/);
    expect(
      await service.database.query({ text: `select from eventing.event_log where data::text like '%Broken%'` }),
    ).to.deep.equal([]);
  });

  it('takes no note for an erased order', async () => {
    const id = await service.place({ userId: 'erased-01a1fcaa-8b52-7417-a60b-52b7150fb667' });
    await service.asAdmin(`/${id}/confirm`, { reference: 'cash' });
    expect((await service.asAdmin(`/${id}/refunds`, { note: 'For Ada' })).body.code).to.equal('order_erased');
    expect((await service.asAdmin(`/${id}/refunds`)).status).to.equal(201);
  });

  describe('totals', () => {
    const totals = async (query: string): Promise<readonly string[]> =>
      paymentTotalList
        .parse((await read(`/totals?${query}`)).body)
        .data.map(({ day, currency, count, received, refunded }) => [day, currency, count, received, refunded].join(' '));
    /** Moves the events of an order that have happened since the last call. */
    const happenedAt = async (id: string, time: string): Promise<void> => {
      await service.settled(id);
      const text = `update eventing.event_log set time = $2 where subject = $1 and time > now() - interval '1 hour'`;
      await service.database.query({ text, values: [id, time] });
    };

    it('count money on its day in the time zone, also when the clocks change', async () => {
      for (const time of ['2024-03-30T22:59:59.999Z', '2024-03-30T23:00:00Z', '2024-03-31T21:59:59.999Z', '2024-03-31T22:00:00Z'])
        await happenedAt(await paid(), time);
      await happenedAt(await paid({ amount: '500', currency: 'JPY', discount: '0' }), '2024-03-31T18:15:00Z');
      expect(await totals('from=2024-03-31&to=2024-03-31&timeZone=Europe/Berlin')).to.deep.equal([
        '2024-03-31 EUR 2 40.00 0.00',
        '2024-03-31 JPY 1 500 0',
      ]);
      expect(await totals('from=2024-04-01&to=2024-04-30&timeZone=Asia/Katmandu')).to.deep.equal([
        '2024-04-01 EUR 2 40.00 0.00',
        '2024-04-01 JPY 1 500 0',
      ]);
    });

    it('count a refund once, on the day on which it last succeeded', async () => {
      const id = await paid();
      const may = 'from=2024-05-01&to=2024-05-31';
      await happenedAt(id, '2024-05-01T12:00:00Z');
      await service.asAdmin(`/${id}/refunds`, { amount: '7.00' });
      await happenedAt(id, '2024-05-02T12:00:00Z');
      expect(await totals(may)).to.deep.equal(['2024-05-01 EUR 1 20.00 0.00', '2024-05-02 EUR 0 0.00 7.00']);
      stripe.objects.failRefunds(id, { status: 'failed' });
      await stripe.webhooks.deliver();
      expect(await totals(may)).to.deep.equal(['2024-05-01 EUR 1 20.00 0.00', '2024-05-02 EUR 0 0.00 0.00']);
      await service.asAdmin(`/${id}/refunds/${(await service.paymentOf(id)).refunds[0]?.id}/retry`);
      await happenedAt(id, '2024-05-09T12:00:00Z');
      expect(await totals(may)).to.deep.equal([
        '2024-05-01 EUR 1 20.00 0.00',
        '2024-05-02 EUR 0 0.00 0.00',
        '2024-05-09 EUR 0 0.00 7.00',
      ]);
    });

    it('leave out free orders, waived rests and open refunds', async () => {
      const transfer = await service.place();
      await service.asAdmin(`/${transfer}/confirm`, { reference: 'transfer 3' });
      await service.cancel(transfer);
      for (const id of [transfer, await service.place({ discount: '20.00' }), await paid({ discount: '19.90' })])
        await happenedAt(id, '2024-06-01T12:00:00Z');
      expect(await totals('from=2024-06-01&to=2024-06-01')).to.deep.equal(['2024-06-01 EUR 1 20.00 0.00']);
    });

    for (const [query, path] of [
      ['from=2024-02-30&to=2024-03-01', 'from'],
      ['from=2024-03-02&to=2024-03-01', 'to'],
      ['from=2004-03-01&to=2024-03-01', 'to'],
      ['from=2024-03-01&to=2024-03-01&timeZone=Berlin', 'timeZone'],
    ])
      it(`name the wrong parameter of ${query}`, async () => {
        expect((await read(`/totals?${query}`)).body.errors?.map((error) => error.path)).to.deep.equal([path]);
      });

    it('take the first and last days of the calendar', async () => {
      for (const day of ['0000-01-01', '9999-12-31'])
        expect(await totals(`from=${day}&to=${day}&timeZone=Pacific/Kiritimati`)).to.deep.equal([]);
    });
  });

  describe('at Stripe', () => {
    const customer = { id: 'demo', name: null, email: 'ada@example.org' };
    const payOnPage = async (id: string): Promise<void> => {
      await service.checkout(id);
      stripe.sessions.pay(stripe.sessions.of(id)[0]?.id ?? '');
    };

    for (const [how, pay] of [
      ['by card', (id: string) => service.pay(id, card)],
      ['on a page', payOnPage],
    ] as const)
      it(`a payment ${how} has the number of the order and the email address`, async () => {
        const id = await service.place({ customer });
        await pay(id);
        const orderNumber = id.slice(-8).toUpperCase();
        expect(stripe.objects.chargesFor(id)[0]).to.nested.include({
          description: `Order #${orderNumber}`,
          'metadata.orderNumber': orderNumber,
          'metadata.email': customer.email,
        });
      });

    it('a page has the email address filled in, unless Stripe refuses it', async () => {
      for (const [email, sent] of [
        [customer.email, customer.email],
        ['ada@example.invalid', undefined],
      ] as const) {
        const id = await service.place({ customer: { ...customer, email } });
        expect((await service.checkout(id)).status).to.equal(200);
        expect(stripe.sessions.forms.get(stripe.sessions.of(id)[0]?.id ?? '')?.['customer_email']).to.equal(sent);
      }
    });

    it('a page has the newest correction of the email address, in whichever order they arrive', async () => {
      const id = await service.place({ customer });
      for (const [email, sequence] of [
        ['newest@example.org', '3'],
        ['older@example.org', '2'],
      ] as const) {
        const data = { userId: 'demo', amount: '20.00', currency: 'EUR', customer: { ...customer, email } };
        await service.publish('order.customer-changed', id, data, 1, sequence);
      }
      await service.checkout(id);
      expect(stripe.sessions.forms.get(stripe.sessions.of(id)[0]?.id ?? '')?.['customer_email']).to.equal('newest@example.org');
    });

    it('a page has a correction of the email address that overtook the order', async () => {
      const id = randomUUID();
      const order = { userId: 'demo', amount: '20.00', currency: 'EUR' };
      const corrected = { ...order, customer: { ...customer, email: 'corrected@example.org' } };
      const created = { ...order, customer, paymentMode: 'manual', discount: '0.00', description: '', items: [] };
      const change = sinon.spy(service.get(ChangeEmail), 'execute');
      const correction = service.publish('order.customer-changed', id, corrected, 1, '2');
      await until(() => change.called);
      await Promise.allSettled(change.returnValues);
      change.restore();
      await Promise.all([correction, service.publish('order.created', id, created)]);
      await service.checkout(id);
      expect(stripe.sessions.forms.get(stripe.sessions.of(id)[0]?.id ?? '')?.['customer_email']).to.equal(
        'corrected@example.org',
      );
    });

    it('an attempt whose answer was lost is repeated with the same parameters', async () => {
      const id = await service.place({ customer });
      stripe.failNext(/confirm$/, 'after', 'disconnect');
      await service.pay(id, card);
      expect(await service.polled(id)).to.include({ status: 'confirmed' });
    });

    it('an attempt of an earlier release is repeated without them', async () => {
      const id = await service.place({ customer });
      stripe.failNext(/^POST .*intents$/, 'before', 'disconnect');
      await service.pay(id, card);
      const { attempts } = await service.paymentOf(id);
      const attemptId = attempts[0]?.id ?? '';
      await stripeClient({ secretKey, url: stripe.url }).paymentIntents.create(
        { amount: 2_000, currency: 'eur', allowed_payment_method_types: ['card'], metadata: { attemptId, orderId: id } },
        { idempotencyKey: attemptId },
      );
      await service.database.query({
        text: `update eventing.event_log set data = data - 'label' where subject = $1`,
        values: [id],
      });
      expect(await service.polled(id)).to.nested.include({ 'attempts[0].reason': 'not_processed' });
    });

    it('a refused key is recorded until Stripe accepts that kind of request', async () => {
      const { database } = service;
      const refusalsBecome = async (expected: string): Promise<void> => {
        const current = async () => (await listKeyRefusals(database)).map(({ request, status }) => `${request} ${status}`).join();
        await until(current, (refusals) => refusals === expected);
      };
      const id = await service.place();
      stripe.refusesKey = { request: /./, status: 401 };
      const { status, body } = await service.checkout(id);
      expect(status).to.equal(503);
      expect(body.detail).to.include('STRIPE_SECRET_KEY');
      await refusalsBecome('write checkout 401');
      stripe.refusesKey = { request: /^POST .*checkout/, status: 403 };
      await paid();
      await refusalsBecome('');
      await service.checkout(id);
      await paid();
      await refusalsBecome('write checkout 403');
      stripe.refusesKey = undefined;
      await service.checkout(id);
      await refusalsBecome('');
    });

    it('a refused page is logged, and recorded until Stripe opens one', async () => {
      const { database } = service;
      const isRecorded = async (): Promise<boolean> => {
        await service.get(StripeRefusalWatch).drain();
        return hasRefusedPage(database);
      };
      const [earlier, id] = [await service.place(), await service.place()];
      await service.checkout(earlier);
      const creating = sinon.stub(stripe.sessions, 'create').returns(invalidParameter('mode', 'parameter_unknown'));
      const { status, body } = await service.checkout(id).finally(() => creating.restore());
      expect([status, body.code]).to.deep.equal([402, 'checkout_refused']);
      expect(body.detail).to.include('The shop has a problem');
      expect(service.output().join()).to.include('request req_1, code parameter_unknown, parameter mode');
      expect(await isRecorded()).to.equal(true);
      expect(await listKeyRefusals(database)).to.deep.equal([]);

      await service.cancel(earlier);
      await service.settled(earlier);
      expect(stripe.sessions.of(earlier)[0]).to.include({ status: 'expired' });
      expect(await isRecorded(), 'after a page was closed').to.equal(true);
      expect((await service.checkout(id)).status).to.equal(200);
      expect(await isRecorded()).to.equal(false);
    });
  });
});
