import { expect } from 'chai';
import { readOpenCases } from '../../../../src/adapters/postgres/operations.js';
import type { FakeStripe } from '../../../support/fake-stripe.js';
import { type PaymentService, startWithStripe } from '../../../support/payment-service.js';
import { disputeDeadline } from '../../../support/stripe-objects.js';
import { deliveries } from '../../../support/stripe-webhooks.js';

const refundsSlowly = '4000000000007726';

describe('Refunds and disputes at Stripe', () => {
  let stripe: FakeStripe;
  let service: PaymentService;

  before(async () => ([service, stripe] = await startWithStripe()));
  afterEach(() => {
    stripe.webhooks.lose();
    stripe.refundKeys.clear();
  });
  after(() => service.close());

  const paid = async (card = '4242424242424242'): Promise<string> => {
    const id = await service.place({ amount: '100.00' });
    await service.pay(id, card);
    return id;
  };
  /** Resolves with the path of the refund. */
  const refund = async (id: string, amount?: string): Promise<string> => {
    await service.asAdmin(`/${id}/refunds`, { amount });
    return `/${id}/refunds/${(await service.settled(id)).refunds.findLast(({ reason }) => reason === 'requested')?.id}`;
  };
  const recorded = async (id: string) =>
    (await service.settled(id)).refunds.map(
      ({ amount, status, reason, failureReason }) => `${amount} ${status} ${failureReason ?? reason}`,
    );
  const atStripe = (id: string) => stripe.objects.refundsFor(id).map(({ amount, status }) => `${amount} ${status}`);
  const eventsAfterPayment = async (id: string) =>
    (await service.published(id)).slice(2).map(({ type }) => type.replace('payment.', ''));

  for (const moment of ['with a webhook', 'without a webhook', 'just before ours'] as const)
    it(`records a refund from the dashboard ${moment}, and refunds the rest`, async () => {
      const id = await paid();
      if (moment === 'just before ours') await Promise.all([stripe.hangNext(/refunds$/, 'before'), service.cancel(id)]);
      stripe.objects.refundInDashboard(id, 1_000);
      if (moment === 'with a webhook') await stripe.webhooks.deliver('doubled');
      await (moment === 'just before ours' ? stripe.resume() : service.cancel(id));
      expect(await recorded(id)).to.have.members(['10.00 succeeded refunded_at_gateway', '90.00 succeeded order_cancelled']);
      await stripe.webhooks.deliver('swapped');
      expect(atStripe(id)).to.deep.equal(['1000 succeeded', '9000 succeeded']);
      expect(await eventsAfterPayment(id)).to.deep.equal([
        ...(moment === 'just before ours' ? ['refund-failed'] : []),
        'refunded',
        'refunded',
      ]);
    });

  it('announces a full refund from the dashboard once', async () => {
    const id = await paid();
    for (const amount of [4_000, 6_000]) stripe.objects.refundInDashboard(id, amount);
    await stripe.webhooks.deliver('doubled');
    await service.cancel(id);
    expect(await service.settled(id)).to.include({ status: 'refunded' });
    expect(await eventsAfterPayment(id)).to.deep.equal(['refunded', 'refunded', 'reversed']);
  });

  it('announces a full refund while it is pending, and follows it without a webhook', async () => {
    const id = await paid(refundsSlowly);
    await refund(id, '30.00');
    expect(await eventsAfterPayment(id)).to.deep.equal([]);
    const path = await refund(id);
    expect(await eventsAfterPayment(id)).to.deep.equal(['reversed']);
    expect((await service.asAdmin(`${path}/confirm`, { reference: 'cash' })).body.code).to.equal('refund_not_stopped');
    stripe.objects.completeRefunds();
    expect(await service.polled(id)).to.include({ status: 'refunded' });
  });

  for (const [change, reason] of [
    [{ status: 'canceled' }, 'cancelled_at_gateway'],
    [{ status: 'failed', failure_reason: 'declined' }, 'declined'],
  ] as const)
    it(`stops a refund that is ${change.status}, until an admin repeats it`, async () => {
      const id = await paid();
      const path = await refund(id);
      stripe.objects.failRefunds(id, change);
      await stripe.webhooks.deliver('doubled');
      await service.cancel(id);
      expect(await service.polled(id)).to.include({ status: 'confirmed' });
      expect(await recorded(id)).to.deep.equal([`100.00 failed ${reason}`]);
      expect(await eventsAfterPayment(id)).to.deep.equal(['reversed', 'refunded', 'refund-failed']);
      expect((await service.published(id)).at(-1)?.data).to.include({ amount: '100.00', currency: 'EUR', code: reason });
      await Promise.all([service.asAdmin(`${path}/retry`), service.asAdmin(`${path}/retry`)]);
      expect(await recorded(id)).to.deep.equal(['100.00 succeeded requested']);
      expect(atStripe(id)).to.deep.equal([`10000 ${change.status}`, '10000 succeeded']);
    });

  it('stops a refund that Stripe declines with 402, until an admin repeats it', async () => {
    const id = await paid();
    stripe.failNext(/refunds$/, 'before', 'decline');
    const path = await refund(id, '30.00');
    expect(await recorded(id)).to.deep.equal(['30.00 failed processing_error']);
    await service.asAdmin(`${path}/retry`);
    expect(await recorded(id)).to.deep.equal(['30.00 succeeded requested']);
  });

  it('records the refund of a charge whose answer was lost', async () => {
    const id = await service.place({ amount: '100.00' });
    stripe.failNext(/confirm$/, 'after', 'disconnect');
    await service.pay(id, '4242424242424242');
    stripe.objects.refundInDashboard(id, 10_000);
    await service.polled(id);
    expect(await eventsAfterPayment(id)).to.deep.equal(['refunded', 'reversed']);
  });

  it('lists a stopped refund in the currency of its own charge', async () => {
    const id = await service.place();
    await service.checkout(id);
    stripe.sessions.pay(stripe.sessions.of(id)[0]?.id ?? '', { currency: 'jpy' });
    await service.polled(id);
    stripe.objects.failRefunds(id, { status: 'failed' });
    await stripe.webhooks.deliver();
    const cases = await readOpenCases(service.database);
    expect(cases.find(({ orderId }) => orderId === id)).to.include({ amount: '2000', currency: 'JPY' });
  });

  it('never sends a refund that was paid in another way', async () => {
    const id = await paid();
    const path = await refund(id, '30.00');
    stripe.objects.failRefunds(id, { status: 'failed' });
    await stripe.webhooks.deliver();
    for (let sent = 0; sent < 2; sent += 1)
      expect((await service.asAdmin(`${path}/confirm`, { reference: 'cash' })).status).to.equal(200);
    await service.asAdmin(`${path}/retry`);
    await service.cancel(id);
    expect(await recorded(id)).to.deep.equal(['30.00 succeeded requested', '70.00 succeeded order_cancelled']);
    expect(atStripe(id)).to.deep.equal(['3000 failed', '7000 succeeded']);
  });

  /** Of 100, Stripe refuses a refund of 60, and 60 go back in the dashboard. */
  const replacedRefund = async (): Promise<readonly [id: string, path: string]> => {
    const id = await paid();
    const hanging = stripe.hangNext(/refunds$/, 'before');
    const path = refund(id, '60.00');
    await hanging;
    stripe.objects.refundInDashboard(id, 6_000);
    await stripe.resume();
    return [id, await path];
  };

  it('keeps the rest of a refused partial refund stopped, until an admin discards it', async () => {
    const [id, path] = await replacedRefund();
    expect(await recorded(id)).to.deep.equal(['40.00 failed amount_too_large', '60.00 succeeded refunded_at_gateway']);
    expect((await service.asAdmin(`${path}/discard`)).status).to.equal(200);
    expect(await recorded(id)).to.deep.equal(['60.00 succeeded refunded_at_gateway']);
    expect(atStripe(id)).to.deep.equal(['6000 succeeded']);
    expect(await eventsAfterPayment(id)).to.deep.equal(['refund-failed', 'refunded']);
  });

  for (const [action, body] of [
    ['retry', {}],
    ['confirm', { reference: 'cash' }],
  ] as const)
    it(`announces a full refund when an admin chooses to ${action} the stopped rest`, async () => {
      const [id, path] = await replacedRefund();
      await service.asAdmin(`${path}/${action}`, body);
      expect(await service.settled(id)).to.include({ status: 'refunded' });
      expect(await eventsAfterPayment(id)).to.have.members(['refund-failed', 'refunded', 'refunded', 'reversed']);
    });

  it('does not discard money that a cancelled order owes', async () => {
    const [id, path] = await replacedRefund();
    await service.cancel(id);
    expect((await service.asAdmin(`${path}/discard`)).body.code).to.equal('refund_owed');
  });

  it('stops a partial refund that no longer fits before it is sent', async () => {
    const id = await paid();
    stripe.objects.refundInDashboard(id, 6_000);
    await refund(id, '60.00');
    expect(await recorded(id)).to.deep.equal(['40.00 failed amount_reduced', '60.00 succeeded refunded_at_gateway']);
  });

  it('asks Stripe before it records a refund as paid in another way', async () => {
    const id = await paid();
    stripe.failNext(/refunds$/, 'before', 'error');
    const path = await refund(id, '30.00');
    const confirm = async (): Promise<string> => (await service.asAdmin(`${path}/confirm`, { reference: 'cash' })).body.code;
    stripe.failNext(/^GET .*refunds/, 'before', 'disconnect');
    expect(await confirm()).to.equal('gateway_unavailable');
    stripe.objects.dispute(id, 'needs_response');
    expect(await confirm()).to.equal('payment_disputed');
    await service.settled(id);
    stripe.objects.dispute(id, 'won');
    const intent = stripe.objects.chargesFor(id)[0]?.id ?? '';
    stripe.objects.createRefund({ payment_intent: intent, amount: '3000', 'metadata[refundId]': path.slice(-36) });
    expect(await confirm()).to.equal('refund_not_stopped');
    expect(await recorded(id)).to.deep.equal(['30.00 succeeded requested']);
  });

  it('finds a refund that Stripe made before it answered 500', async () => {
    const id = await paid();
    stripe.failNext(/refunds$/, 'after', 'error');
    await refund(id, '30.00');
    expect(await recorded(id)).to.deep.equal(['30.00 succeeded requested']);
    expect(atStripe(id)).to.deep.equal(['3000 succeeded']);
  });

  it('uses no new key after a replayed 500, and finds the refund when Stripe makes it later', async () => {
    const id = await paid();
    stripe.failNext(/refunds$/, 'before', 'error');
    const refundId = (await refund(id, '30.00')).split('/').at(-1) ?? '';
    await service.polled(id);
    expect(await recorded(id)).to.deep.equal(['30.00 failed outcome_unknown']);
    stripe.objects.createRefund({
      payment_intent: stripe.objects.chargesFor(id)[0]?.id ?? '',
      amount: '3000',
      'metadata[refundId]': refundId,
    });
    await service.polled(id);
    expect(await recorded(id)).to.deep.equal(['30.00 succeeded requested']);
    expect([...stripe.refundKeys]).to.deep.equal([`${refundId}-0`]);
  });

  for (const [open, closed, refunds] of [
    ['needs_response', 'won', ['100.00 succeeded order_cancelled']],
    ['needs_response', 'lost', ['100.00 succeeded dispute_lost']],
  ] as const)
    it(`holds a refund until its dispute is ${closed}, without webhooks`, async () => {
      const id = await paid();
      stripe.objects.dispute(id, open);
      await service.cancel(id);
      expect(await service.settled(id)).to.nested.include({
        'disputes[0].status': 'open',
        'refunds[0].status': 'pending',
        'refunds[0].waitsForDispute': true,
      });
      expect(stripe.refundKeys.size).to.equal(0);
      stripe.objects.dispute(id, closed);
      expect(await service.polled(id)).to.include({ status: 'refunded' });
      expect(await recorded(id)).to.deep.equal(refunds);
      expect(atStripe(id)).to.deep.equal(closed === 'lost' ? [] : ['10000 succeeded']);
    });

  for (const how of deliveries)
    it(`counts a lost dispute up to the money that remains, with late webhooks ${how}`, async () => {
      const id = await service.place({ amount: '100.00' });
      await service.checkout(id);
      stripe.sessions.pay(stripe.sessions.of(id)[0]?.id ?? '');
      stripe.objects.refundInDashboard(id, 1_000);
      for (const status of ['needs_response', 'lost'] as const) stripe.objects.dispute(id, status);
      await stripe.webhooks.deliver(how);
      expect(await recorded(id)).to.deep.equal(['10.00 succeeded refunded_at_gateway', '90.00 succeeded dispute_lost']);
      expect(await eventsAfterPayment(id)).to.deep.equal(['disputed', 'refunded', 'refunded', 'reversed', 'dispute-closed']);
      expect((await service.published(id)).at(-1)?.data).to.include({ outcome: 'lost', reversed: true });
    });

  it('says that a lost dispute over a part leaves money', async () => {
    const id = await paid();
    stripe.objects.dispute(id, 'lost', 2_500);
    await stripe.webhooks.deliver();
    expect(await recorded(id)).to.deep.equal(['25.00 succeeded dispute_lost']);
    expect((await service.published(id)).at(-1)?.data).to.include({ outcome: 'lost', reversed: false });
  });

  it('says that a lost dispute over a surplus payment took none of the order’s money', async () => {
    const id = await service.place();
    await service.checkout(id);
    const page = stripe.sessions.of(id)[0]?.id ?? '';
    await service.asAdmin(`/${id}/confirm`, { reference: 'cash' });
    await service.settled(id);
    stripe.sessions.pay(page);
    stripe.objects.dispute(id, 'lost');
    await stripe.webhooks.deliver();
    expect((await service.published(id)).at(-1)?.data).to.include({ outcome: 'lost', reversed: false, surplus: true });
  });

  it('sends a refund during an inquiry, and holds the next one when it becomes a chargeback', async () => {
    const id = await paid();
    stripe.objects.dispute(id, 'warning_needs_response');
    await stripe.webhooks.deliver('doubled');
    const [inquiry] = (await service.settled(id)).disputes ?? [];
    expect(inquiry).to.include({ status: 'open', refundable: true, dueBy: disputeDeadline });
    expect((await service.asAdmin(`/${id}/refunds`, { amount: '30.00' })).body).to.include({ waitsForDispute: false });
    expect(await recorded(id)).to.deep.equal(['30.00 succeeded requested']);
    stripe.objects.dispute(id, 'needs_response');
    await stripe.webhooks.deliver('doubled');
    expect((await service.asAdmin(`/${id}/refunds`)).body).to.include({ status: 'pending', waitsForDispute: true });
    expect((await service.settled(id)).disputes).to.deep.equal([{ ...inquiry, refundable: false, chargedBack: '100.00' }]);
    expect(atStripe(id)).to.deep.equal(['3000 succeeded']);
    expect(await eventsAfterPayment(id)).to.deep.equal(['disputed', 'refunded', 'disputed', 'reversed']);
  });

  it('continues a refund that a dispute has overtaken, when the dispute is won', async () => {
    const id = await paid();
    await Promise.all([stripe.hangNext(/refunds$/, 'before'), service.cancel(id)]);
    stripe.objects.dispute(id, 'needs_response');
    await stripe.resume();
    expect(await recorded(id)).to.deep.equal(['100.00 pending order_cancelled']);
    stripe.objects.dispute(id, 'won');
    await stripe.webhooks.deliver();
    expect(await recorded(id)).to.deep.equal(['100.00 succeeded order_cancelled']);
  });

  it('continues a refund whose refusal for a dispute was lost', async () => {
    const id = await paid();
    await Promise.all([stripe.hangNext(/refunds$/, 'before'), service.cancel(id)]);
    stripe.objects.dispute(id, 'needs_response');
    // The webhook changes the payment first, so the transaction with the refusal is dropped.
    await stripe.webhooks.deliver();
    await stripe.resume();
    await service.settled(id);
    stripe.objects.dispute(id, 'won');
    await stripe.webhooks.deliver();
    expect(await recorded(id)).to.deep.equal(['100.00 succeeded order_cancelled']);
  });

  it('refunds the rest when the refusal of the larger refund was lost', async () => {
    const id = await paid();
    await Promise.all([stripe.hangNext(/refunds$/, 'before'), service.cancel(id)]);
    stripe.objects.refundInDashboard(id, 1_000);
    stripe.failNext(/^GET .*disputes/, 'before', 'disconnect');
    await stripe.resume();
    expect(await recorded(id)).to.have.members(['10.00 succeeded refunded_at_gateway', '90.00 succeeded order_cancelled']);
  });

  it('does not let a slow answer undo a newer one', async () => {
    const id = await paid();
    stripe.objects.dispute(id, 'needs_response');
    const hanging = stripe.hangNext(/^GET .*disputes/, 'after');
    const slow = stripe.webhooks.deliver();
    await hanging;
    stripe.objects.dispute(id, 'won');
    await stripe.webhooks.deliver();
    await Promise.all([stripe.resume(), slow]);
    await service.settled(id);
    expect(await eventsAfterPayment(id)).to.deep.equal(['disputed', 'dispute-closed']);
  });
});
