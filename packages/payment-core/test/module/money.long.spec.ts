import { randomUUID } from 'node:crypto';
import {
  catalog,
  type LedgerEntry,
  ledgerPage,
  paymentCaseList,
  type PaymentResponse,
  paymentTotalList,
  type Refund,
} from '@ordermill/contracts';
import { decimalsOf, formatMoney } from '@ordermill/kernel';
import { expect } from 'chai';
import fc from 'fast-check';
import type { FakeStripe } from '../support/fake-stripe.js';
import { type PaymentService, startWithStripe } from '../support/payment-service.js';

// The test plays the order service, and decides when each of its events arrives. The order service's own tests prove how it computes a refund.

const pick = fc.nat(99);
const percent = fc.integer({ min: 1, max: 110 });

const baskets = fc.record({
  // They have 2, 0 and 3 decimals, and Stripe counts ISK in other units than we do.
  currency: fc.constantFrom('EUR', 'JPY', 'KWD', 'ISK'),
  goods: fc.array(fc.record({ price: fc.integer({ min: 20, max: 9_999 }), quantity: fc.integer({ min: 1, max: 4 }) }), {
    minLength: 1,
    maxLength: 3,
  }),
  postage: fc.nat(900),
  discountPercent: fc.nat(60),
  voucherPercent: fc.oneof(fc.constant(0), percent),
  isByCard: fc.nat(2).map((number) => number > 0),
});

const step = <const Type extends string, Fields extends object>(
  weight: number,
  type: Type,
  fields: { [Name in keyof Fields]: fc.Arbitrary<Fields[Name]> },
) => ({
  weight,
  arbitrary: fc.record<Fields>(fields).map((values) => ({ type, ...values })),
});
const pieces = { piece: pick, refundPercent: fc.option(percent, { freq: 2 }) };

const steps = fc.array(
  fc.oneof(
    step(4, 'cancel items', pieces),
    step(4, 'take back', pieces),
    step(1, 'cancel order', {}),
    step(2, 'refund', { percent }),
    step(1, 'refund in the dashboard', { percent }),
    step(1, 'bank rejects refunds', {}),
    step(1, 'settle open refunds', {}),
    step(4, 'dispute', { next: pick, percent: fc.constantFrom(100, 100, 40) }),
    step(3, 'win a part of the dispute', { percent: fc.constantFrom(10, 30, 100) }),
    step(1, 'Stripe holds a refund', { percent }),
    step(3, 'record a surplus', {
      reference: fc.constantFrom('cash', 'transfer 1', 'transfer 2'),
      percent: fc.constantFrom(95, 100),
    }),
    step(3, 'withdraw a surplus', {}),
    step(4, 'withdraw the transfer', { isPaidByCard: fc.boolean(), meanwhile: fc.boolean() }),
    step(1, 'discard stopped refunds', {}),
    step(5, 'deliver event', { which: pick, again: fc.boolean() }),
    step(3, 'deliver webhooks', { how: fc.constantFrom('in order', 'doubled', 'swapped') }),
  ),
  { minLength: 5, maxLength: 20, size: 'max' },
);

type Basket = typeof baskets extends fc.Arbitrary<infer Value> ? Value : never;
type Step = (typeof steps extends fc.Arbitrary<infer Value> ? Value : never)[number];

interface OrderEvent {
  readonly type: 'order.created' | 'order.cancelled' | 'order.items-cancelled' | 'order.return-received';
  readonly data: object;
}

/** The statuses that a dispute at Stripe can have next. */
const disputeSteps: Readonly<Record<string, readonly string[]>> = {
  none: ['warning_needs_response', 'needs_response', 'lost', 'lost'],
  warning_needs_response: ['warning_closed', 'needs_response'],
  needs_response: ['under_review', 'won', 'lost', 'lost'],
  under_review: ['won', 'lost'],
  lost: ['appeal_needs_response', 'won'],
  appeal_needs_response: ['won', 'lost'],
};

const minorOf = (amount: string): number => Number(amount.replace('.', ''));
const sumOf = (items: readonly { readonly amount: string }[]): number =>
  items.reduce((sum, { amount }) => sum + minorOf(amount), 0);
const ownRefundsOf = ({ refunds }: PaymentResponse): readonly Refund[] => refunds.filter(({ surplus }) => !surplus);
const dayFromNow = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);

describe('The money of random orders', () => {
  let stripe: FakeStripe;
  let service: PaymentService;
  before(async () => ([service, stripe] = await startWithStripe()));
  after(() => service.close());

  const period = `from=${dayFromNow(-1)}&to=${dayFromNow(1)}`;
  const read = async (path: string) => (await service.call('GET', path, undefined, { authorization: 'admin' })).body;
  const wholeLedger = async (cursor = ''): Promise<readonly LedgerEntry[]> => {
    const { data, nextCursor } = ledgerPage.parse(await read(`/ledger?${period}&limit=500${cursor}`));
    return nextCursor === null ? data : [...data, ...(await wholeLedger(`&cursor=${nextCursor}`))];
  };

  class Sale {
    readonly id = randomUUID();
    order = {};
    isCancelled = false;
    /** What the customer paid for each piece that they have not given up. */
    pieces: number[] = [];
    readonly numbers = { 'order.items-cancelled': 0, 'order.return-received': 0 };
    /** The events of the order that the payment service has yet to get, or gets again. */
    readonly pending: OrderEvent[] = [];
    readonly delivered: OrderEvent[] = [];
    paid = 0;
    /** What cancellations, returns and admins have asked to refund. */
    asked = 0;
    disputeStatus = 'none';
    disputed = 0;
    hasDashboardRefund = false;
    hasDiscardedRefund = false;
    withdrawals = 0;
    /** The money that was not due and has not been withdrawn, by its reference. */
    readonly surpluses = new Map<string, number>();

    constructor(readonly basket: Basket) {}

    money(minor: number): string {
      return formatMoney({ minor, currency: this.basket.currency });
    }

    /** Stripe takes amounts with three decimals only if they end in 0. */
    chargeable(minor: number): number {
      return decimalsOf(this.basket.currency) === 3 ? Math.floor(minor) * 10 : Math.floor(minor);
    }

    share(percentage: number): number {
      return Math.ceil((this.paid * percentage) / 100);
    }

    atStripe(minor: number): number {
      return this.basket.currency === 'ISK' ? minor * 100 : minor;
    }

    giveUp(type: keyof Sale['numbers'], piece: number, refundPercent: number | null): void {
      const [worth] = this.pieces.splice(piece % Math.max(1, this.pieces.length), 1);
      if (worth === undefined || this.isCancelled) return;
      const refund = refundPercent === null ? worth : this.share(refundPercent);
      this.asked += refund;
      this.numbers[type] += 1;
      const outcome = {
        refund: this.money(refund),
        kept: this.money(Math.max(0, this.paid - this.asked)),
        noGoodsLeft: this.pieces.length === 0,
      };
      this.pending.push({
        type,
        data: { ...this.order, number: this.numbers[type], lines: [{ line: 0, quantity: 1 }], ...outcome },
      });
    }

    cancel(): void {
      if (!this.isCancelled)
        this.pending.push({ type: 'order.cancelled', data: { ...this.order, reason: 'cancelled_by_admin' } });
      this.isCancelled = true;
    }

    async deliver(event: OrderEvent): Promise<void> {
      this.delivered.push(event);
      await service.publish(event.type, this.id, event.data, catalog[event.type].version);
    }

    async placeAndPay(): Promise<void> {
      const { currency, goods, postage, discountPercent, voucherPercent, isByCard } = this.basket;
      const gross = goods.reduce((sum, { price, quantity }) => sum + price * quantity, 0);
      const discount = Math.floor((gross * discountPercent) / 100);
      const total = gross + postage - discount;
      const price = (units: number): string => this.money(this.chargeable(units));
      const voucher = price((total * Math.min(100, voucherPercent)) / 100);
      this.order = { userId: 'demo', currency, amount: price(total), discount: voucher, voucherCode: null };
      await this.deliver({ type: 'order.created', data: { ...this.order, description: '', paymentMode: 'manual', items: [] } });
      await (isByCard ? service.pay(this.id, '4242424242424242') : service.asAdmin(`/${this.id}/confirm`, { reference: 'cash' }));
      const { status, amount, waived = '0' } = await service.paymentOf(this.id);
      if (status !== 'confirmed') return;
      this.paid = minorOf(amount) - minorOf(waived);
      const forGoods = Math.max(0, this.paid - this.chargeable(postage));
      this.pieces = goods.flatMap((item) =>
        Array.from({ length: item.quantity }, () => Math.floor((forGoods * item.price) / gross)),
      );
    }

    async recordSurplus(reference: string, minor: number): Promise<void> {
      const { policy } = await service.paymentOf(this.id);
      const known = reference === 'cash' && policy === 'elsewhere' ? this.paid : this.surpluses.get(reference);
      const { status } = await service.asAdmin(`/${this.id}/surplus`, { reference, amount: this.money(minor) });
      expect(status, 'a reference counts once').to.equal(known === undefined || known === minor ? 201 : 409);
      if (known === undefined) this.surpluses.set(reference, minor);
    }

    /** The customer pays afterwards, unless the order is cancelled. With `meanwhile`, the order's waiting events arrive before that money. */
    async withdrawTransfer(isPaidByCard: boolean, meanwhile: boolean): Promise<void> {
      const before = await service.paymentOf(this.id);
      const mayWithdraw = before.policy === 'elsewhere' && ownRefundsOf(before).length === 0;
      const { status } = await service.asAdmin(`/${this.id}/confirm/withdraw`);
      expect(status, 'a withdrawal').to.equal(mayWithdraw || before.withdrawal ? 200 : 409);
      if (!mayWithdraw) return;
      this.withdrawals += 1;
      for (const event of meanwhile ? this.pending.splice(0) : []) await this.deliver(event);
      const unpaid = await service.settled(this.id);
      expect(ownRefundsOf(unpaid), 'refunds of money that never came').to.deep.equal([]);
      if (unpaid.status === 'voided') {
        this.paid = 0;
        return;
      }
      // Stripe refuses some amounts, and waives others.
      const mayCharge = isPaidByCard && this.basket.currency === 'EUR' && this.paid >= 100;
      await (mayCharge
        ? service.pay(this.id, '4242424242424242')
        : service.asAdmin(`/${this.id}/confirm`, { reference: 'cash' }));
    }

    async take(next: Step): Promise<unknown> {
      const { id } = this;
      const isCharged = stripe.objects.chargesFor(id).length > 0;
      switch (next.type) {
        case 'cancel items':
          return this.giveUp('order.items-cancelled', next.piece, next.refundPercent);
        case 'take back':
          return this.giveUp('order.return-received', next.piece, next.refundPercent);
        case 'cancel order':
          return this.cancel();
        case 'refund': {
          const { status } = await service.asAdmin(`/${id}/refunds`, { amount: this.money(this.share(next.percent)) });
          return (this.asked += status === 201 ? this.share(next.percent) : 0);
        }
        case 'Stripe holds a refund':
          stripe.objects.lacksFunds = true;
          await this.take({ ...next, type: 'refund' });
          await service.settled(id);
          stripe.objects.lacksFunds = false;
          return stripe.objects.completeRefunds();
        case 'record a surplus':
          return this.recordSurplus(next.reference, Math.max(1, this.share(next.percent)));
        case 'withdraw a surplus': {
          const refund = (await service.paymentOf(id)).refunds.find(({ surplus, status }) => surplus && status === 'failed');
          this.surpluses.delete(refund?.surplus?.reference ?? '');
          return refund && service.asAdmin(`/${id}/surplus/${refund.id}/withdraw`);
        }
        case 'withdraw the transfer':
          return this.withdrawTransfer(next.isPaidByCard, next.meanwhile);
        case 'discard stopped refunds':
          for (const refund of (await service.paymentOf(id)).refunds)
            if ((await service.asAdmin(`/${id}/refunds/${refund.id}/discard`)).status === 200) this.hasDiscardedRefund = true;
          return undefined;
        case 'win a part of the dispute': {
          if (this.disputeStatus === 'none' || this.disputeStatus === 'won' || this.disputeStatus.startsWith('warning_'))
            return undefined;
          this.disputeStatus = 'lost';
          const returned = this.atStripe(Math.ceil((this.disputed * next.percent) / 100));
          return stripe.objects.winPartOfDispute(stripe.objects.chargesFor(id)[0]?.id ?? '', returned);
        }
        case 'refund in the dashboard':
          this.hasDashboardRefund = true;
          return stripe.objects.refundInDashboard(id, this.atStripe(this.share(next.percent)));
        case 'bank rejects refunds':
          return stripe.objects.failRefunds(id, { status: 'failed' });
        case 'settle open refunds':
          for (const refund of (await service.paymentOf(id)).refunds)
            await (isCharged && !refund.surplus
              ? service.asAdmin(`/${id}/refunds/${refund.id}/retry`)
              : service.asAdmin(`/${id}/refunds/${refund.id}/confirm`, { reference: 'cash' }));
          return undefined;
        case 'dispute': {
          const statuses = disputeSteps[this.disputeStatus];
          if (!isCharged || !statuses) return undefined;
          if (this.disputeStatus === 'none') this.disputed = this.share(next.percent);
          this.disputeStatus = statuses[next.next % statuses.length] ?? '';
          return stripe.objects.dispute(id, this.disputeStatus, this.atStripe(this.disputed));
        }
        case 'deliver event': {
          const from = next.again ? [...this.delivered] : this.pending;
          const [event] = from.splice(next.which % Math.max(1, from.length), 1);
          return event && this.deliver(event);
        }
        case 'deliver webhooks':
          return stripe.webhooks.deliver(next.how);
      }
    }

    /** Lets the payment service finish its work, and tells the order of a full refund. */
    async settle(): Promise<PaymentResponse> {
      const payment = await service.settled(this.id);
      expect(sumOf(ownRefundsOf(payment)), 'refunds').to.be.at.most(this.paid);
      const reversal = (await service.published(this.id)).find(({ type }) => type === 'payment.reversed');
      expect(JSON.stringify(reversal ?? {})).to.not.include('items_');
      if (reversal) this.cancel();
      return payment;
    }

    async entries(): Promise<readonly LedgerEntry[]> {
      return (await wholeLedger()).filter(({ orderId }) => orderId === this.id);
    }
  }

  it('is never refunded beyond what was paid, and its ledger equals the totals and the balance at Stripe', async function () {
    this.timeout(120_000);
    let withdrawals = 0;
    const property = fc.asyncProperty(baskets, steps, async (basket, all) => {
      const sale = new Sale(basket);
      await sale.placeAndPay();
      for (const next of all) {
        await sale.take(next);
        await sale.settle();
      }
      const earlier = await sale.entries();
      let payment: PaymentResponse;
      do {
        for (const event of sale.pending.splice(0).toReversed()) await sale.deliver(event);
        await stripe.webhooks.deliver();
        payment = await sale.settle();
      } while (sale.pending.length > 0);

      withdrawals += sale.withdrawals;
      const entries = await sale.entries();
      expect(entries.slice(0, earlier.length), 'earlier entries').to.deep.equal(earlier);
      const surplus = [...sale.surpluses.values()].reduce((sum, minor) => sum + minor, 0);
      const surplusRefunds = payment.refunds.filter((refund) => refund.surplus);
      const surplusReturned = sumOf(surplusRefunds.filter(({ status }) => status === 'succeeded'));
      expect(sumOf(surplusRefunds), 'refunds of surpluses').to.equal(surplus);
      expect(sumOf(entries.filter(({ kind }) => kind.startsWith('payment')))).to.equal(sale.paid + surplus);
      expect(-sumOf(entries.filter(({ kind }) => kind.startsWith('refund'))) - surplusReturned).to.be.at.most(sale.paid);
      const cases = paymentCaseList.parse(await read('/cases?limit=500')).data.filter(({ orderId }) => orderId === sale.id);
      expect(cases.filter(({ reason }) => reason === 'unbalanced')).to.deep.equal([]);
      if (sumOf(entries) + surplusReturned < surplus && sale.disputeStatus === 'lost') {
        expect(
          cases.map(({ reason }) => reason),
          'more has left than came in',
        ).to.include('paid_twice');
      }
      const chargedBack = (payment.disputes ?? []).map((dispute) => ({ amount: dispute.chargedBack ?? '0' }));
      expect(sumOf([...chargedBack, ...entries.filter(({ kind }) => kind.startsWith('chargeback'))]), 'chargebacks').to.equal(0);
      const atGateway = entries.filter(({ gatewayId }) => gatewayId !== null);
      expect(sale.atStripe(sumOf(atGateway)), 'balance').to.equal(stripe.objects.balanceFor(sale.id));
      if (sale.disputeStatus !== 'none' || sale.hasDashboardRefund || sale.hasDiscardedRefund) return;
      const unit = basket.isByCard ? sale.chargeable(1) : 1;
      expect(sumOf(ownRefundsOf(payment)), 'each refund once').to.equal(
        sale.isCancelled ? sale.paid : Math.min(sale.paid, Math.ceil(sale.asked / unit) * unit),
      );
    });
    await fc.assert(property, { seed: 20_261_227, numRuns: 30, endOnFailure: true });

    expect(withdrawals, 'withdrawn transfers').to.be.at.least(3);
    const ledger = await wholeLedger();
    const totals = paymentTotalList.parse(await read(`/totals?${period}`)).data;
    expect(new Set(ledger.map(({ kind }) => kind)).size, 'kinds of entries').to.equal(6);
    expect(totals.map(({ day, currency }) => day + currency)).to.have.members([
      ...new Set(ledger.map(({ day, currency }) => day + currency)),
    ]);
    for (const { day, currency, net, ledger: sums } of totals) {
      const ofDay = ledger.filter((entry) => entry.day === day && entry.currency === currency);
      const sumOfKind = (start: string): number => sumOf(ofDay.filter(({ kind }) => kind.startsWith(start)));
      expect(minorOf(net)).to.equal(sumOf(ofDay));
      expect([sums?.payments, sums?.refunds, sums?.chargebacks].map((sum) => minorOf(sum ?? 'missing'))).to.deep.equal(
        ['payment', 'refund', 'chargeback'].map(sumOfKind),
      );
    }
  });
});
