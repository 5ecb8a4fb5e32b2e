import type { EventData } from '@ordermill/contracts';
import { InMemoryStreams } from '@ordermill/testbed/eventing';
import { SystemClock } from '@ordermill/kernel';
import { propertyRuns } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import {
  type GatewayRefund,
  gatewayUnavailable,
  type PaymentGateway,
  type RefundOutcome,
} from '../../../src/application/ports/payment-gateway.js';
import { RecordReports } from '../../../src/application/record-reports.js';
import { CarryOutRefunds } from '../../../src/application/refunds/carry-out-refunds.js';
import { ResolveStoppedRefund } from '../../../src/application/refunds/resolve-stopped-refund.js';
import { decide } from '../../../src/domain/decide.js';
import type { PaymentEvent } from '../../../src/domain/events.js';
import { evolve } from '../../../src/domain/evolve.js';
import { leftOf, type PaymentState, type StoredPayment } from '../../../src/domain/payment.js';
import { confirmRefund, retryRefund } from '../../../src/domain/refunds/stopped-refunds.js';
import type { GatewayReport, ReportedDispute, ReportedRefund } from '../../../src/domain/reports/report.js';
import fc from 'fast-check';
import sinon from 'sinon';

const at = '2026-01-02T03:04:05.678Z';
const stated = { time: at, actor: 'payment' };
const charge = { userId: 'ada', amount: '100', currency: 'JPY' };
const decision = { policy: 'card', reason: 'the card was charged', seed: null };
const noAnswer = gatewayUnavailable();

const total = (items: readonly { readonly amount: string }[]): number =>
  items.reduce((sum, { amount }) => sum + Number(amount), 0);

/** A gateway with one charge. It pays whatever it is asked for, so that a refund too many shows. */
class TrustingGateway implements PaymentGateway {
  readonly charge = sinon.stub();
  readonly resolve = sinon.stub();
  readonly supportsAmount = sinon.stub();
  refunds: ReportedRefund[] = [];
  disputes: ReportedDispute[] = [];
  losesAnswers = false;
  private created = 0;

  get returned(): number {
    return total([
      ...this.refunds.filter(({ status }) => status !== 'failed'),
      ...this.disputes.filter(({ status }) => status === 'lost'),
    ]);
  }

  get isDisputed(): boolean {
    return this.disputes.some(({ status }) => status === 'open');
  }

  get hasChargeback(): boolean {
    return this.disputes.some(({ status, refundable }) => status === 'open' && !refundable);
  }

  /** The money that the customer has. */
  get paidOut(): number {
    return this.returned - total(this.refunds.filter(({ status }) => status === 'pending'));
  }

  async report(): Promise<GatewayReport> {
    return this;
  }

  async refund({ refundId, refusals, amount }: GatewayRefund): Promise<RefundOutcome> {
    expect(this.hasChargeback, 'chargeback').to.equal(false);
    expect(refundId, "the gateway's own id").to.not.match(/^(re|du)_\d+$/);
    const isKnown = this.refunds.some(({ request }) => request?.refundId === refundId && request.refusals === refusals);
    if (!isKnown) this.add(amount, { refundId, refusals });
    if (this.losesAnswers) throw noAnswer;
    return { status: 'pending' };
  }

  add(amount: string, request: ReportedRefund['request']): void {
    this.refunds.push({ id: `re_${this.created}`, amount, status: 'pending', request, code: 'declined' });
    this.created += 1;
  }
}

/** A paid order, and all that can happen to its money. Each step takes an amount. */
const paidOrder = async (by: 'card' | 'transfer' = 'card') => {
  const gateway = new TrustingGateway();
  const types: string[] = [];
  /** The refunds that a receiver of the events takes as paid. */
  const announced = new Map<string, { readonly amount: string }>();
  const closings: EventData<'payment.dispute-closed'>[] = [];
  const payments = new InMemoryStreams<PaymentState, PaymentEvent>(undefined, evolve, (_id, events) => {
    for (const event of events) {
      types.push(event.type);
      if (event.type === 'payment.refunded') announced.set(event.data.refundId, event.data);
      if (event.type === 'payment.refund-failed') announced.delete(event.data.refundId);
      if (event.type === 'payment.dispute-closed') closings.push(event.data);
    }
  });
  await payments.change('o1', () => [
    { type: 'payment.requested', ...stated, data: { ...charge, paymentMode: 'manual', expiresAt: null } },
    {
      type: 'payment.confirmed',
      ...stated,
      data: { ...charge, decision, attemptId: by === 'card' ? 'a1' : null, reference: 'pi_1' },
    },
  ]);
  const recordReports = new RecordReports(payments, gateway, new SystemClock());
  const refunds = new CarryOutRefunds(payments, gateway, recordReports, new SystemClock());
  const timer = (losesAnswers: boolean) => () => {
    gateway.losesAnswers = losesAnswers;
    return refunds.execute({ orderId: 'o1' }).catch((error: unknown) => void expect(error).to.equal(noAnswer));
  };
  const close = (status: 'won' | 'lost') => () =>
    (gateway.disputes = gateway.disputes.map((each) =>
      each.status === 'open' && (status === 'won' || !each.refundable) ? { ...each, status } : each,
    ));
  const fits = (amount: number): boolean => !gateway.isDisputed && gateway.returned + amount <= 100;
  const canTake = ({ status, amount }: ReportedDispute): boolean => status === 'open' && gateway.returned + Number(amount) <= 100;
  const steps = {
    timer: timer(false),
    timerWithoutAnswer: timer(true),
    webhook: () => refunds.reconcile('o1'),
    refund: (amount: number) =>
      payments.change('o1', (state) => {
        const request = { refundId: `r${types.length}`, amount: String(amount), reason: 'requested' };
        return state && amount <= leftOf(state).minor ? decide({ type: 'refund', request, actor: 'ann', at }, state) : [];
      }),
    cancel: () => payments.change('o1', (state) => decide({ type: 'cancel', charge, refundId: `r${types.length}`, at }, state)),
    retry: async () => {
      for (const { id } of (await payments.read('o1'))?.refunds ?? [])
        await payments.change('o1', (state) => (state ? retryRefund(state, id, stated) : []));
    },
    dashboard: (amount: number) => fits(amount) && gateway.add(String(amount), null),
    deleteInDashboard: () =>
      (gateway.refunds = gateway.refunds.filter(({ request, status }) => request !== null || status !== 'pending')),
    complete: () =>
      (gateway.refunds = gateway.refunds.map((each) => (each.status === 'pending' ? { ...each, status: 'succeeded' } : each))),
    reject: (amount: number) =>
      (gateway.refunds = gateway.refunds.map((each) => (Number(each.amount) >= amount ? { ...each, status: 'failed' } : each))),
    dispute: (amount: number) =>
      fits(amount) &&
      gateway.disputes.push({ id: `du_${gateway.disputes.length}`, amount: String(amount), status: 'open', reason: 'general' }),
    inquiry: (amount: number) =>
      fits(amount) &&
      gateway.disputes.push({
        id: `du_${gateway.disputes.length}`,
        amount: String(amount),
        status: 'open',
        reason: 'general',
        refundable: true,
      }),
    // A bank takes only money that has not gone back.
    escalate: () => (gateway.disputes = gateway.disputes.map((each) => (canTake(each) ? { ...each, refundable: false } : each))),
    win: close('won'),
    lose: close('lost'),
  };
  const stopped = new ResolveStoppedRefund(payments, recordReports, new SystemClock());
  const repeat = (refundId: string) => stopped.retry({ orderId: 'o1', refundId, admin: 'ann' });
  return { gateway, steps, types, payments, announced, closings, repeat };
};

describe('CarryOutRefunds', () => {
  for (const [assumed, inDashboard, amounts, published] of [
    ['100', [100], ['100'], []],
    ['100', [60, 40], ['100'], []],
    ['30', [100], ['30', '70'], ['payment.refunded', 'payment.reversed']],
    ['70', [60, 40], ['70', '30'], ['payment.refunded', 'payment.reversed']],
  ] as const)
    it(`counts ${assumed} once that 7b4b303 recorded for ${inDashboard.join(' and ')} from the dashboard`, async () => {
      const { steps, types, payments } = await paidOrder();
      const data = { refundId: 'old', amount: assumed, reason: 'requested' };
      await payments.change('o1', () => [
        { type: 'payment.refund-requested', ...stated, data },
        { type: 'payment.refunded', ...stated, data: { ...charge, ...data } },
      ]);
      for (const amount of inDashboard) steps.dashboard(amount);
      steps.complete();
      const read = await steps.webhook();
      expect(read?.refunds.map(({ amount }) => amount)).to.deep.equal(amounts);
      expect(await steps.webhook()).to.deep.equal(read);
      expect(types.slice(4).filter((type) => type !== 'payment.refund-requested')).to.deep.equal(published);
      steps.reject(0);
      expect((await steps.webhook())?.refunds.map(({ status }) => status)).to.deep.equal(amounts.map(() => 'failed'));
    });

  it('refunds the rest of a cancelled order for which 7b4b303 kept asking too much', async () => {
    const { gateway, steps, payments } = await paidOrder();
    const refused = { type: 'payment.refund-failed', ...stated, data: { refundId: 'old', code: 'refund_failed' } } as const;
    await payments.change('o1', () => [
      { type: 'payment.refund-requested', ...stated, data: { refundId: 'old', amount: '100', reason: 'order_cancelled' } },
      refused,
      refused,
    ]);
    steps.dashboard(10);
    for (let timers = 0; timers < 2; timers += 1) await steps.timer();
    expect(gateway.refunds.map(({ amount }) => amount)).to.deep.equal(['10', '90']);
  });

  describe("with a refund of 10 in the gateway's dashboard", () => {
    let order: Awaited<ReturnType<typeof paidOrder>>;
    let sent: sinon.SinonSpy;
    const afterTimers = async () => {
      for (let timers = 0; timers < 3; timers += 1) await order.steps.timer();
      const refunds = (await order.payments.read('o1'))?.refunds ?? [];
      return refunds.map(({ amount, status, reason, failureReason }) => `${amount} ${status} ${failureReason ?? reason}`);
    };

    beforeEach(async () => {
      order = await paidOrder();
      sent = sinon.spy(order.gateway, 'refund');
      order.steps.dashboard(10);
      await order.steps.webhook();
    });

    it('only reads it while it is pending', async () => {
      expect(await afterTimers()).to.deep.equal(['10 pending refunded_at_gateway']);
      order.steps.complete();
      expect(await afterTimers()).to.deep.equal(['10 succeeded refunded_at_gateway']);
      expect(sent.callCount).to.equal(0);
    });

    it('stops it when it disappears, and follows it when it is listed again', async () => {
      const listed = order.gateway.refunds;
      order.steps.deleteInDashboard();
      expect(await afterTimers()).to.deep.equal(['10 failed not_reported']);
      order.gateway.refunds = listed;
      expect(await afterTimers()).to.deep.equal(['10 pending refunded_at_gateway']);
      expect(sent.callCount).to.equal(0);
    });

    it('keeps it when it disappears after it was paid, and counts the next one too', async () => {
      order.steps.complete();
      await order.steps.webhook();
      order.gateway.refunds = [];
      order.steps.dashboard(10);
      expect(await afterTimers()).to.deep.equal(['10 succeeded refunded_at_gateway', '10 pending refunded_at_gateway']);
      expect(sent.callCount).to.equal(0);
    });

    it('leaves it to an admin when a dispute has made it fail', async () => {
      order.gateway.refunds = order.gateway.refunds.map((each) => ({ ...each, status: 'failed', code: 'charge_disputed' }));
      order.steps.dispute(50);
      await order.steps.webhook();
      order.steps.win();
      expect(await afterTimers()).to.deep.equal(['10 failed charge_disputed']);
      expect(sent.callCount).to.equal(0);
    });

    it('stops it again if 0.4.0 has stored it as pending after its failure', async () => {
      order.steps.reject(0);
      await order.steps.webhook();
      await order.payments.change('o1', () => [{ type: 'payment.refund-pending', ...stated, data: { refundId: 're_0' } }]);
      expect(await afterTimers()).to.deep.equal(['10 failed declined']);
      expect(sent.callCount).to.equal(0);
    });

    it('warns that a lost dispute may have paid for it', async () => {
      order.gateway.refunds = order.gateway.refunds.map((each) => ({ ...each, status: 'failed', code: 'charge_disputed' }));
      order.steps.dispute(10);
      await order.steps.webhook();
      order.steps.lose();
      expect(await afterTimers()).to.deep.equal(['10 failed charged_back', '10 succeeded dispute_lost']);
    });

    it('stops it if the gateway has no reports any more', async () => {
      Object.assign(order.gateway, { report: () => Promise.resolve(undefined) });
      expect(await afterTimers()).to.deep.equal(['10 failed not_reported']);
      expect(sent.callCount).to.equal(0);
    });

    for (const loss of ['reject', 'deleteInDashboard'] as const)
      it(`requests it once, under an id of its order, when an admin repeats it twice after ${loss}`, async () => {
        order.steps[loss](0);
        await order.steps.webhook();
        for (const id of ['RE_0', 're_0']) expect((await order.repeat(id)).refund).to.include({ id: 're_0', status: 'pending' });
        expect(await afterTimers()).to.deep.equal(['10 pending refunded_at_gateway']);
        expect(sent.firstCall.firstArg)
          .to.have.property('refundId')
          .that.matches(/^o1-\d+$/);
        order.steps.complete();
        expect(await afterTimers()).to.deep.equal(['10 succeeded refunded_at_gateway']);
        expect(order.gateway.returned).to.equal(10);
      });

    for (const status of ['pending', 'succeeded'] as const)
      it(`does not send an admin's repeat if the gateway lists it again as ${status}`, async () => {
        const listed = order.gateway.refunds;
        order.steps.deleteInDashboard();
        await order.steps.webhook();
        await order.repeat('re_0');
        order.gateway.refunds = listed.map((each) => ({ ...each, status }));
        expect(await afterTimers()).to.deep.equal([`10 ${status} refunded_at_gateway`]);
        expect(sent.callCount).to.equal(0);
      });

    it('counts it again if the gateway pays it after an admin has recorded it as paid', async () => {
      const listed = order.gateway.refunds;
      order.steps.deleteInDashboard();
      await order.steps.webhook();
      await order.payments.change('o1', (state) =>
        state ? confirmRefund(state, { refundId: 're_0', reference: 'bank' }, stated) : [],
      );
      order.gateway.refunds = listed;
      order.steps.complete();
      expect(await afterTimers()).to.deep.equal(['10 succeeded refunded_at_gateway', '10 succeeded refunded_at_gateway']);
    });
  });

  it('agrees with the gateway, and returns the money of a cancelled order exactly once, whatever happened before', async () => {
    const example = await paidOrder();
    const names = Object.keys(example.steps) as (keyof typeof example.steps)[];
    const histories = fc.array(fc.tuple(fc.constantFrom(...names), fc.constantFrom(10, 20, 50, 100)), {
      maxLength: 40,
      size: 'max',
    });
    const holds = fc.asyncProperty(histories, async (history) => {
      const { gateway, steps, types, announced, closings } = await paidOrder();
      for (const [name, amount] of history) {
        const closed = closings.length;
        await steps[name](amount);
        expect(gateway.returned).to.be.at.most(100);
        if (name !== 'webhook') continue;
        expect(total([...announced.values()]), 'announced').to.equal(gateway.paidOut);
        if (gateway.returned === 100) for (const { reversed } of closings.slice(closed)) expect(reversed).to.equal(true);
      }
      if (!gateway.hasChargeback) {
        for (let timers = 0; timers < 2; timers += 1) await steps.timer();
        const begun = (await steps.webhook())?.refunds.filter(({ status }) => status !== 'failed');
        expect(total(begun ?? []), 'sent in spite of an inquiry').to.equal(gateway.returned);
      }
      steps.complete();
      const read = await steps.webhook();
      expect(total(read?.refunds.filter(({ status }) => status === 'succeeded') ?? [])).to.equal(gateway.returned);
      expect(await steps.webhook()).to.deep.equal(read);
      const end = ['win', 'webhook', 'retry', 'timer', 'complete'] as const;
      if (!history.some(([name]) => name === 'cancel')) await steps.cancel();
      for (const name of end) await steps[name]();
      expect(await steps.webhook()).to.include({ status: 'refunded' });
      expect(gateway.returned).to.equal(100);
      expect(types.filter((type) => type === 'payment.reversed')).to.have.length.below(2);
    });
    await fc.assert(holds, { seed: 19, numRuns: propertyRuns(500) });
  }).timeout(60_000);

  it('announces the refund of a bank transfer only when an admin has returned the money, whatever happened before', async () => {
    const histories = fc.array(fc.tuple(fc.constantFrom('refund', 'cancel', 'record', 'timer'), fc.constantFrom(10, 50, 100)));
    const holds = fc.asyncProperty(histories, async (history) => {
      const { gateway, steps, types, payments, announced } = await paidOrder('transfer');
      let returned = 0;
      const open = async () => (await payments.read('o1'))?.refunds.filter(({ status }) => status !== 'succeeded') ?? [];
      for (const [name, amount] of [...history, ['cancel', 0], ['record', 0]] as const) {
        const before = await open();
        if (name === 'refund' && returned + total(before) + amount <= 100) returned += amount;
        if (name === 'record') {
          returned += total(before);
          const record = (state: StoredPayment) =>
            before.flatMap(({ id }) => confirmRefund(state, { refundId: id, reference: 'back' }, stated));
          await payments.change('o1', (state) => (state ? record(state) : []));
        } else await steps[name](amount);
        expect(total([...announced.values()])).to.equal(returned);
        if ((await open()).length > 0)
          expect(await steps.retry().catch((error: unknown) => error)).to.include({ code: 'refund_manual' });
      }
      expect(await payments.read('o1')).to.include({ status: 'refunded' });
      expect(returned).to.equal(100);
      expect(gateway.refunds).to.deep.equal([]);
      expect(types).not.to.include('payment.refund-failed');
    });
    await fc.assert(holds, { seed: 19, numRuns: propertyRuns(100) });
  });
});
