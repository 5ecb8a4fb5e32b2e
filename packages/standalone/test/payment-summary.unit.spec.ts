// The order service works out the state of a payment from the published events. This test lies here because it needs both cores.
import { DomainError } from '@ordermill/kernel';
import {
  decide,
  evolve,
  type PaymentCommand,
  type PaymentEvent,
  type PaymentState,
  type ReportedDispute,
  type ReportedRefund,
} from '@ordermill/payment-core';
import { propertyRuns } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import fc from 'fast-check';

type Payment = NonNullable<PaymentState>;
type Decision = (payment: Payment, ...input: unknown[]) => readonly PaymentEvent[];

/** The cores do not export these parts of their domains. */
const load = <Module>(core: string, file: string) =>
  import(new URL(`domain/${file}.js`, import.meta.resolve(`@ordermill/${core}`)).href) as Promise<Module>;
const { reconcile } = await load<{ reconcile: Decision }>('payment-core', 'reports/reconcile');
const { refundItems } = await load<{ refundItems: Decision }>('payment-core', 'refunds/item-refunds');
const { withdrawReceipt } = await load<{ withdrawReceipt: Decision }>('payment-core', 'collecting/withdrawal');
const { chargedBackBy } = await load<{ chargedBackBy: (payment: Payment, dispute: unknown) => number }>(
  'payment-core',
  'disputes/stored-disputes',
);
const admin = await load<Record<'retryRefund' | 'confirmRefund' | 'discardRefund', Decision>>(
  'payment-core',
  'refunds/stopped-refunds',
);
const { summarizePayment, summarizedTypes } = await load<{
  summarizePayment: (
    events: readonly object[],
    currency: string,
  ) => Record<string, unknown> & { itemRefunds?: { minor: number }[] };
  summarizedTypes: readonly string[];
}>('order-core', 'payment-summary');

const at = '2026-01-01T00:00:00.000Z';
const byService = { time: at, actor: 'payment' };
const byAdmin = { time: at, actor: 'admin' };
const charge = { userId: 'ann', amount: '100.00', currency: 'EUR' };
const transfer = { type: 'receive', at, actor: 'admin', reference: 'transfer', late: true, again: true } as const;
const manual: PaymentCommand = { type: 'request', at, charge, terms: { paymentMode: 'manual', expiresAt: at } };
const onCredit = (approved: boolean): PaymentCommand => {
  const verdict = { approved, policy: 'credit-limit', reason: 'the limit', seed: null } as const;
  return { type: 'request', at, charge, terms: { paymentMode: 'auto', verdict } };
};
const byCard: readonly PaymentCommand[] = [
  manual,
  { type: 'attempt', at, actor: 'ann', attemptId: 'attempt', card: { brand: 'visa', lastFour: '4242' } },
  { type: 'settle', at, attemptId: 'attempt', outcome: { status: 'captured', reference: 'charge' } },
];

interface Step {
  readonly action: (typeof orderActions | typeof transferActions | typeof providerActions)[number];
  readonly amount: string;
  /** Chooses among the refunds. */
  readonly index: number;
}

const orderActions = ['refund', 'return items', 'cancel', 'retry', 'pay by hand', 'discard'] as const;
const transferActions = ['receive', 'receive less', 'withdraw'] as const;
const providerActions = ['succeeded', 'failed', 'dashboard refund', 'open', 'lost', 'partly lost', 'won'] as const;

/** A payment, its events, and what its provider reports. */
class History {
  readonly events: PaymentEvent[] = [];
  payment!: Payment;
  private readonly refunds = new Map<string, ReportedRefund>();
  private dispute: ReportedDispute | undefined;

  constructor(start: readonly PaymentCommand[]) {
    for (const command of start) this.store(decide(command, this.payment));
  }

  /** A refused step changes nothing. */
  take(step: Step): void {
    try {
      this.store(this.decide(step));
    } catch (error) {
      if (!(error instanceof DomainError)) throw error;
    }
  }

  private decide({ action, amount, index }: Step): readonly PaymentEvent[] {
    const { payment } = this;
    const newId = `refund-${payment.version}`;
    const refunds = payment.refunds.filter((refund) => !isLoss(refund));
    const chosen = refunds[index % refunds.length];
    const refundId = chosen?.id ?? 'none';
    switch (action) {
      case 'receive':
        return decide(transfer, payment);
      case 'receive less':
        return decide({ ...transfer, amount }, payment);
      case 'withdraw':
        return withdrawReceipt(payment, undefined, byAdmin);
      case 'refund':
        return decide({ type: 'refund', at, actor: 'admin', request: { refundId: newId, amount, reason: 'requested' } }, payment);
      case 'return items':
        return refundItems(
          payment,
          { refundId: newId, reason: 'items_returned', number: index + 1, amount, gatewayStep: 1 },
          byService,
        );
      case 'cancel':
        return decide({ type: 'cancel', at, charge, refundId: newId }, payment);
      case 'retry':
        return admin.retryRefund(payment, refundId, byAdmin);
      case 'pay by hand':
        return admin.confirmRefund(payment, { refundId, reference: 'cash' }, byAdmin);
      case 'discard':
        return admin.discardRefund(payment, refundId, byAdmin);
      case 'dashboard refund':
        return this.reportRefund(newId, { id: newId, amount, status: 'pending', request: null, code: '' });
      case 'succeeded':
      case 'failed': {
        if (!chosen) return [];
        const id = this.refunds.get(refundId)?.id ?? `answer-to-${refundId}`;
        const request = { refundId, refusals: payment.refusals[refundId] ?? 0 };
        return this.reportRefund(refundId, { id, amount: chosen.amount, status: action, request, code: 'declined' });
      }
      case 'open':
      case 'lost':
      case 'won':
        return this.reportDispute(amount, { status: action });
      case 'partly lost':
        return this.reportDispute(amount, { status: 'lost', returned: '30.00' });
    }
  }

  private reportRefund(refundId: string, refund: ReportedRefund): readonly PaymentEvent[] {
    this.refunds.set(refundId, refund);
    return this.readReport();
  }

  /** The dispute keeps its first amount, and a win is final. */
  reportDispute(amount: string, change: Partial<ReportedDispute>): readonly PaymentEvent[] {
    if (this.dispute?.status === 'won') return [];
    this.dispute = { id: 'dispute', amount, status: 'open', reason: 'fraudulent', withdrawn: true, ...this.dispute, ...change };
    return this.readReport();
  }

  private readReport(): readonly PaymentEvent[] {
    const report = { refunds: [...this.refunds.values()], disputes: this.dispute ? [this.dispute] : [] };
    return reconcile(this.payment, { ...charge, reference: 'charge' }, report, byService);
  }

  store(events: readonly PaymentEvent[]): void {
    this.events.push(...events);
    for (const event of events) this.payment = evolve(this.payment, event, 'order') ?? this.payment;
  }
}

const isLoss = ({ reason }: { readonly reason: string }): boolean => reason === 'dispute_lost';
const sum = (amounts: readonly number[]): number => amounts.reduce((total, amount) => total + amount, 0);

const summaryOf = ({ events }: History) => {
  const received = events.map((event, sequence) => ({ ...event, sequence })).filter(({ type }) => summarizedTypes.includes(type));
  return summarizePayment(received.toReversed(), 'EUR');
};

const seenByOrder = (history: History) => {
  const summary = summaryOf(history);
  const { status, refunded, reference, itemRefunds = [], disputed = false, withdrawn = false, hasLoss = false } = summary;
  const forItems = sum(itemRefunds.map(({ minor }) => minor / 100));
  return { status, refunded: Number(refunded), forItems, reference, disputed, withdrawn, hasLoss };
};

const seenByPayment = ({ payment }: History) => {
  const paid = payment.refunds.filter(({ status }) => status === 'succeeded');
  return {
    status: payment.status,
    refunded: Math.min(sum(paid.map(({ amount }) => Number(amount))), Number(payment.amount)),
    forItems: sum(paid.filter(({ reason }) => reason === 'items_returned').map(({ amount }) => Number(amount))),
    reference: payment.reference ?? payment.receipt,
    disputed: payment.disputes?.some(({ status }) => status === 'open'),
    withdrawn: Boolean(payment.withdrawal),
    hasLoss: paid.some(isLoss),
  };
};

/** Whether refunds have taken the place of a loss before all of them are paid. No event publishes a pending refund. */
const isLossReplaced = (before: Payment, { refunds, disputes = [] }: Payment): boolean =>
  before.refunds.some(isLoss) &&
  !refunds.some(isLoss) &&
  refunds.some(({ status }) => status === 'pending') &&
  disputes.some(({ status, amount, returned }) => status !== 'won' && returned !== amount);

const expectAgreement = (starts: readonly (readonly PaymentCommand[])[], actions: readonly Step['action'][]): void => {
  const anyStep = fc.record({
    action: fc.constantFrom(...actions),
    amount: fc.constantFrom('30.00', '70.00', '100.00'),
    index: fc.nat(2),
  });
  const property = fc.property(fc.constantFrom(...starts), fc.array(anyStep, { maxLength: 20, size: 'max' }), (start, steps) => {
    const history = new History(start);
    for (const step of steps) {
      const before = history.payment;
      history.take(step);
      if (isLossReplaced(before, history.payment)) return;
      expect(seenByOrder(history)).to.deep.equal(seenByPayment(history));
    }
  });
  fc.assert(property, { seed: 1, numRuns: propertyRuns(300) });
};

describe("the order's summary of a payment", () => {
  it('agrees with the payment service about transfers and invoices', () => {
    expectAgreement([[manual], [onCredit(true)], [onCredit(false)]], [...orderActions, ...transferActions]);
  });

  it('agrees with the payment service about refunds and a dispute, until pending refunds replace the whole loss', () => {
    expectAgreement([byCard], [...orderActions, ...providerActions]);
  });

  for (const [first, next, expected] of [
    [{ withdrawn: false, returned: '30.00' }, { returned: null }, 70],
    [{ withdrawn: false, returned: '30.00' }, { returned: '0.00' }, 70],
    [{ returned: '30.00' }, { returned: null }, 100],
    [{ withdrawn: true }, { withdrawn: false }, 100],
    [{ status: 'open' }, { amount: '60.00' }, 60],
    [{ status: 'lost' }, { amount: '60.00' }, 60],
    [{ status: 'lost', returned: '30.00' }, { status: 'open', withdrawn: true, returned: '0.00' }, 100],
  ] as const)
    it(`agrees about the chargeback of a dispute with ${JSON.stringify(first)}, and then ${JSON.stringify(next)}`, () => {
      const history = new History(byCard);
      for (const change of [first, next]) history.store(history.reportDispute('100.00', change));
      expect(summaryOf(history)).to.nested.include({ 'ledger.chargebacks': expected.toFixed(2) });
      expect(chargedBackBy(history.payment, history.payment.disputes?.[0])).to.equal(expected * 100);
      expect(history.reportDispute('100.00', next)).to.deep.equal([]);
    });

  it('counts a loss until the refund that replaces it is paid, and again if that refund fails', () => {
    const history = new History(byCard);
    history.take({ action: 'lost', amount: '100.00', index: 0 });
    history.take({ action: 'dashboard refund', amount: '100.00', index: 0 });

    expect(seenByPayment(history)).to.include({ status: 'confirmed', refunded: 0, hasLoss: false });
    expect(seenByOrder(history)).to.include({ status: 'refunded', refunded: 100, hasLoss: true });

    history.take({ action: 'succeeded', amount: '100.00', index: 0 });
    expect(seenByOrder(history)).to.deep.equal(seenByPayment(history)).and.include({ hasLoss: false });
    history.take({ action: 'failed', amount: '100.00', index: 0 });
    expect(seenByOrder(history)).to.deep.equal(seenByPayment(history)).and.include({ hasLoss: true });
  });
});
