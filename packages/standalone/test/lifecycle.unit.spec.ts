import { propertyRuns } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import fc from 'fast-check';
import { InMemorySystem } from './support/in-memory-system.js';

/** Which pending message is next, and whether it will come again: as a share of those pending, so that any history shrinks well. */
const network = fc.infiniteStream(
  fc.record({ pick: fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), again: fc.boolean() }),
);
const maxRepeats = 40;

const run = async (
  system: InMemorySystem,
  choices: Iterator<{ pick: number; again: boolean }>,
  beforeStep: (step: number) => Promise<void>,
): Promise<void> => {
  for (let step = 0; system.pending.length > 0; step += 1) {
    await beforeStep(step);
    const { pick, again } = choices.next().value as { pick: number; again: boolean };
    await system.deliver(Math.floor(pick * system.pending.length), again && step < maxRepeats);
  }
};

const outcome = (system: InMemorySystem, orderId: string) => {
  const voucher = system.vouchers.state(orderId);
  return {
    order: system.orders.state(orderId)?.status,
    cancelReason: system.orders.state(orderId)?.cancelReason,
    payment: system.payments.state(orderId)?.status,
    refunds: system.payments.state(orderId)?.refunds.length,
    voucher: typeof voucher === 'object' ? voucher.status : voucher,
    ...(typeof voucher === 'object' && voucher.status === 'issued' ? { locked: voucher.locked } : {}),
  };
};

describe('lifecycle, with messages in any order and any number of times', () => {
  const ends = {
    'a paid order is delivered and earns one voucher': [
      ['207.00', 'test'],
      { order: 'delivered', cancelReason: null, payment: 'confirmed', refunds: 0, voucher: 'issued', locked: false },
    ],
    'a paid order at the threshold earns none': [
      ['100.00', 'test'],
      { order: 'delivered', cancelReason: null, payment: 'confirmed', refunds: 0, voucher: 'unlocked' },
    ],
    'a declined order is cancelled': [
      ['207.00', 'xxx'],
      { order: 'cancelled', cancelReason: 'payment_declined', payment: 'declined', refunds: 0, voucher: 'withheld' },
    ],
  } as const;
  for (const [name, [[amount, description], end]] of Object.entries(ends))
    it(name, () =>
      fc.assert(
        fc.asyncProperty(network, async (choices) => {
          const system = new InMemorySystem();
          const { id } = await system.place(amount, description);
          await run(system, choices, () => Promise.resolve());
          expect(outcome(system, id)).to.deep.equal(end);
        }),
        { numRuns: propertyRuns(100), seed: 1 },
      ),
    );

  it('a cancel at any moment is refused after delivery, or undoes payment and voucher exactly once', () =>
    fc.assert(
      fc.asyncProperty(network, fc.nat({ max: 12 }), fc.constantFrom('test', 'xxx'), async (choices, moment, description) => {
        const system = new InMemorySystem();
        const { id } = await system.place('207.00', description);
        const cancel = async () => {
          await system.cancel(id).catch((error: unknown) => expect(error).to.have.property('code', 'order_not_cancellable'));
        };
        await run(system, choices, (step) => (step === moment ? cancel() : Promise.resolve()));
        const end = outcome(system, id);
        if (end.order === 'delivered') {
          expect(end).to.include({ payment: 'confirmed', refunds: 0, voucher: 'issued', locked: false });
          return;
        }
        expect(end.order).to.equal('cancelled');
        expect(end.voucher).to.be.oneOf(['withheld', 'revoked']);
        expect([end.payment, end.refunds]).to.deep.be.oneOf([
          ['refunded', 1],
          ['voided', 0],
          ['declined', 0],
        ]);
      }),
      { numRuns: propertyRuns(200), seed: 1 },
    ));

  it('a voucher has one winner among orders at once, and comes back when the winner is cancelled', () =>
    fc.assert(
      fc.asyncProperty(network, fc.nat({ max: 30 }), fc.nat({ max: 2 }), async (choices, moment, victim) => {
        const system = new InMemorySystem();
        const earning = await system.place('207.00', 'test');
        await run(system, choices, () => Promise.resolve());
        const voucher = system.vouchers.state(earning.id);
        const code = typeof voucher === 'object' ? voucher.code : '';
        const ids: string[] = [];
        for (let n = 0; n < 3; n += 1) ids.push((await system.place('20.00', 'test', code.toLowerCase())).id);
        const cancel = () =>
          system.cancel(ids[victim] ?? '').then(
            () => undefined,
            (error: unknown) => expect(error).to.have.property('code', 'order_not_cancellable'),
          );
        await run(system, choices, async (step) => void (step === moment && (await cancel())));

        const all = ids.map((id) => system.orders.state(id));
        const delivered = all.filter((order) => order?.status === 'delivered');
        const cancelled = all.filter((order) => order?.status === 'cancelled');
        expect(delivered.length + cancelled.length).to.equal(3);
        expect(delivered.length).to.be.at.most(1);
        for (const order of delivered) {
          expect(order?.discount).to.equal('5.00');
          expect(system.payments.state(order?.id ?? '')).to.include({ status: 'confirmed', amount: '15.00' });
        }
        expect(system.vouchers.state(earning.id)).to.include({
          status: delivered.length === 1 ? 'redeemed' : 'issued',
          redeemedBy: delivered[0]?.id ?? null,
        });
        for (const order of cancelled) if (order?.id !== ids[victim]) expect(order?.cancelReason).to.equal('voucher_rejected');
      }),
      { numRuns: propertyRuns(200), seed: 1 },
    ));
});

describe('refunds and disputes, with messages in any order and any number of times', () => {
  const idle = (): Promise<void> => Promise.resolve();
  const seeded = { numRuns: propertyRuns(100), seed: 1 };
  const paid = { userId: 'ada', amount: '150.00', currency: 'EUR' };

  it('a full refund at any step leaves no earned voucher, and returns the used one once', () =>
    fc.assert(
      fc.asyncProperty(network, fc.nat(40), async (choices, refundAt) => {
        const system = new InMemorySystem();
        const earning = await system.place('207.00', 'test');
        await run(system, choices, idle);
        const voucher = system.vouchers.state(earning.id);
        const code = typeof voucher === 'object' ? voucher.code : '';
        const { id } = await system.place('155.00', 'test', code);
        const refund = (): void => system.publish('payment', id, { type: 'payment.reversed', data: paid });
        await run(system, choices, async (step) => {
          if (step === refundAt && system.payments.state(id)?.status === 'confirmed') refund();
        });
        refund();
        await run(system, choices, idle);
        const wasSent = system.orders.events(id).some(({ type }) => type === 'order.sent');
        expect(outcome(system, id)).to.include(wasSent ? { order: 'delivered' } : { cancelReason: 'payment_refunded' });
        expect(outcome(system, id).voucher).to.be.oneOf(['revoked', 'withheld']);
        expect(system.voucherOf(code)?.status).to.equal('issued');
        expect(system.redemptions.events(id).map(({ type }) => type)).to.deep.equal(['voucher.redeemed', 'voucher.released']);
      }),
      seeded,
    ));

  it('an order is sent only when its last dispute is won', () =>
    fc.assert(
      fc.asyncProperty(network, fc.boolean(), async (choices, isLost) => {
        const system = new InMemorySystem();
        const { id } = await system.place('150.00', 'test');
        const publish = (type: string, disputeId: string, reversed = false): void =>
          system.publish('payment', id, { type, data: { ...paid, disputeId, reversed } });
        publish('payment.disputed', 'first');
        await system.deliver(system.pending.length - 1, false);
        publish('payment.disputed', 'second');
        publish('payment.dispute-closed', 'second');
        await run(system, choices, idle);
        expect(outcome(system, id).order).to.equal('confirmed');
        publish('payment.dispute-closed', 'first', isLost);
        await run(system, choices, idle);
        expect(outcome(system, id).order).to.equal(isLost ? 'cancelled' : 'delivered');
      }),
      seeded,
    ));
});
