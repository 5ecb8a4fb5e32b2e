import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import sinon from 'sinon';
import { sweepEveryMs } from '../../src/adapters/stripe/sweep.js';
import type { FakeStripe } from '../support/fake-stripe.js';
import { type PaymentService, startWithStripe } from '../support/payment-service.js';

describe('The sweep of Stripe', () => {
  let stripe: FakeStripe;
  let service: PaymentService;
  let elapse: () => void;

  before(async () => {
    const intervals = sinon.spy(globalThis, 'setInterval');
    [service, stripe] = await startWithStripe().finally(() => intervals.restore());
    elapse = () => {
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
    while ((await news(refunded)).length === 0) elapse();
    expect(await news(refunded)).to.deep.equal(['payment.refunded', 'payment.reversed']);
    expect(await news(disputed)).to.deep.equal(['payment.disputed']);
  });

  it('reports a paid page whose order is missing, as after a restore', async () => {
    const orderId = randomUUID();
    const page = { id: 'cs_lost', payment_status: 'paid', metadata: { orderId, checkoutId: randomUUID() } };
    stripe.webhooks.announce('checkout.session.completed', page);
    const reports = (): readonly string[] => service.output().filter((line) => line.includes(`money for the order ${orderId}`));
    for (; reports().length === 0; await sleep(10)) elapse();
    expect(reports()).to.have.length(1);
    expect(reports()[0]).to.contain('cs_lost');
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
    while ((await service.published(disputed)).length < 3) elapse();
    expect(await service.settled(id)).to.include({ status: 'refunded' });
    expect(stripe.objects.refundsFor(id).map(({ amount }) => amount)).to.deep.equal([2_000]);
  });
});
