import { randomUUID } from 'node:crypto';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { stripeClient } from '../../../../src/adapters/gateways/stripe/gateway.js';
import { listUnknownPayments } from '../../../../src/adapters/postgres/operations.js';
import { StripeSweep, sweepEveryMs } from '../../../../src/adapters/gateways/stripe/sweep.js';
import { type FakeStripe, secretKey } from '../../../support/fake-stripe.js';
import { type PaymentService, startWithStripe } from '../../../support/payment-service.js';

describe('The sweep of Stripe', () => {
  let stripe: FakeStripe;
  let service: PaymentService;
  let elapse: () => Promise<void>;

  before(async () => {
    const intervals = sinon.spy(globalThis, 'setInterval');
    [service, stripe] = await startWithStripe().finally(() => intervals.restore());
    elapse = async () => {
      await service.database.query({ text: 'update gateway_sweeps set turn = 0' });
      for (const [callback, ms] of intervals.args) if (ms === sweepEveryMs) callback();
    };
  });
  after(() => service.close());

  it('finds a dispute and a refund of yesterday without webhooks, although requests fail', async () => {
    const [disputed, refunded] = await Promise.all([service.place(), service.place()]);
    for (const id of [disputed, refunded]) await service.pay(id, '4242424242424242');
    stripe.objects.dispute(disputed, 'needs_response');
    stripe.objects.refundInDashboard(refunded, 2_000);
    for (const event of stripe.webhooks.events) event.created -= 86_400;
    for (const request of [/^GET .*events/, /^GET .*payment_intents/]) stripe.failNext(request, 'before', 'disconnect');
    const news = async (id: string): Promise<readonly string[]> => (await service.published(id)).slice(2).map(({ type }) => type);
    await until(
      () => elapse().then(() => Promise.all([news(refunded), news(disputed)])),
      (both) => both.every(({ length }) => length > 0),
    );
    expect(await news(refunded)).to.deep.equal(['payment.refunded', 'payment.reversed']);
    expect(await news(disputed)).to.deep.equal(['payment.disputed']);
  });

  it('reports money whose order is missing, as after a restore, until it is refunded', async () => {
    const orderId = randomUUID();
    const { body } = stripe.objects.createIntent({ amount: '2000', currency: 'eur', 'metadata[orderId]': orderId });
    const reference = String(Reflect.get(body, 'id'));
    const card = stripe.objects.createMethod({ 'card[number]': '4242424242424242' }).body;
    stripe.objects.confirm(reference, { payment_method: String(Reflect.get(card, 'id')) });
    const reports = (): readonly string[] => service.output().filter((line) => line.includes(`money for the order ${orderId}`));
    await until(
      () => elapse().then(reports),
      ({ length }) => length > 0,
    );
    expect(reports()).to.have.length(1);
    expect(reports()[0]).to.contain(reference);

    const listed = () => listUnknownPayments(service.database);
    // The sweep logs the money before it stores the row.
    expect(await until(listed, ({ length }) => length > 0)).to.deep.equal([
      { reference, orderId, amount: '20.00', currency: 'EUR' },
    ]);
    for (const left of [['5.00'], []]) {
      stripe.objects.refundInDashboard(orderId, left.length > 0 ? 1_500 : 500);
      await stripe.webhooks.deliver('swapped');
      expect((await listed()).map(({ amount }) => amount)).to.deep.equal(left);
    }
  });

  it('runs on one instance in each period, and the next one skips what it has handled', async () => {
    const handled: string[] = [];
    const client = stripeClient({ secretKey, url: stripe.url });
    const lists = sinon.spy(client.events, 'list');
    /** Lets the interval of a new instance pass, and waits for its sweep. */
    const sweep = async (): Promise<void> => {
      const instance = new StripeSweep(client, service.database, 'another key', async ({ id }) => void handled.push(id));
      const intervals = sinon.spy(globalThis, 'setInterval');
      instance.start((error) => expect.fail(String(error)));
      intervals.restore();
      intervals.firstCall.args[0]();
      await Reflect.get(instance, 'running');
      await instance.drain();
    };
    await sweep();
    const first = handled.length;
    // This keeps the period from ending during the test.
    await service.database.query({ text: 'update gateway_sweeps set turn = turn + 1' });
    await Promise.all([sweep(), sweep()]);
    expect(lists.callCount).to.equal(1);

    await service.database.query({ text: 'update gateway_sweeps set turn = 0' });
    stripe.webhooks.announce('charge.refunded', {});
    await sweep();
    expect([lists.callCount, handled.length]).to.deep.equal([2, first + 1]);
  });

  it('returns money that arrived on a closed page without a webhook', async () => {
    const [id, disputed] = await Promise.all([service.place(), service.place()]);
    await service.pay(disputed, '4242424242424242');
    await service.checkout(id);
    await service.cancel(id);
    await service.settled(id);
    // The sweep reads the newest event first, so this one shows its end.
    stripe.objects.dispute(disputed, 'needs_response');
    stripe.sessions.pay(stripe.sessions.of(id)[0]?.id ?? '');
    await until(
      () => elapse().then(() => service.published(disputed)),
      ({ length }) => length >= 3,
    );
    expect(await service.settled(id)).to.include({ status: 'refunded' });
    expect(stripe.objects.refundsFor(id).map(({ amount }) => amount)).to.deep.equal([2_000]);
  });
});
