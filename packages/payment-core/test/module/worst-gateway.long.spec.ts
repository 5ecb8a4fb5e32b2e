import { type LedgerEntry, type PaymentCase, paymentCaseList, type Refund } from '@ordermill/contracts';
import { extendService } from '@ordermill/service-kit';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { paymentData } from '../../src/adapters/postgres/personal-data.js';
import { PaymentGateway, paymentModule, PaymentProviders, type ReportedRefund, SyncPayment } from '../../src/index.js';
import { newDatabaseName, type PaymentService, startPaymentService } from '../support/payment-service.js';
import { Account, Dice, type Page, returnedOf, sum, WorstGateway, WorstReportingGateway } from '../support/worst-provider.js';

const price = 100;
const itemPrice = 20;
const maxCallsPerOrder = 400;

type Step = keyof Story['steps'];

/** Steps that need each other, and that chance would rarely put in this order. */
const openings: readonly (readonly Step[])[] = [
  [],
  ['dashboardRefund', 'deleteRefunds', 'poll', 'recordAsPaid', 'payDeletedRefunds'],
  ['dashboardRefund', 'deleteRefunds', 'poll', 'repeat', 'payDeletedRefunds'],
  ['recordTransfer', 'recordSurplus', 'withdrawSurplus'],
  ['dispute', 'recordOutcome'],
  ['dispute', 'endDisputes', 'closeCases'],
  ['dispute', 'refund', 'refund', 'cancelItem', 'endDisputes', 'winLate'],
  ['returnDebit', 'repay', 'refund', 'cancelItem', 'refund'],
  ['returnDebit', 'cancelItem', 'repay', 'winLate'],
  ['returnDebit', 'repay', 'withdraw', 'repay'],
];

/** What can come before the payment at a provider. */
const detours: readonly (readonly Step[])[] = [
  [],
  [],
  [],
  ['startDebit', 'failDebit', 'checkout'],
  ['recordTransfer', 'withdraw', 'checkout', 'cancelItem'],
  ['recordTransfer', 'withdraw', 'cancelItem', 'recordWrongAmount'],
];

/** One order, and all that its customer, an admin and the providers can do to it. */
class Story {
  readonly history: string[] = [];
  private readonly accounts = new Map<string, Account>();
  /** What admins have asked to pay out. */
  private requested = 0;
  private isCancelled = false;
  /** What the merchant has received outside the providers, less what they have returned by hand. */
  private cash = 0;
  /** The refunds that admins have asked for and not discarded, by the id of the refund or the number of the cancellation. */
  private readonly meant = new Map<string | number, number>();
  /** The amount that an admin has recorded and not withdrawn. */
  private recorded = 0;
  /** The part of the losses that no longer lowers what the merchant should hold, because the customer has paid again. */
  private repaidLoss = 0;
  private wasPaidByTransfer = false;
  private cancellations = 0;
  private removedUnpaid = 0;
  private wonLate = 0;
  private readonly dashboardRefunds: { readonly id: string; readonly page: Page; isMeant?: boolean }[] = [];
  private readonly deleted = new Map<ReportedRefund, Page>();
  private readonly revived = new Set<ReportedRefund>();
  private readonly closedCases: PaymentCase[] = [];
  /** The disputes whose outcome an admin has entered. */
  private readonly enteredOutcomes: string[] = [];
  private repaidDisputes: readonly string[] = [];

  constructor(
    public service: PaymentService,
    gateways: Readonly<Record<string, WorstGateway>>,
    private readonly orderId: string,
    private readonly dice: Dice,
  ) {
    for (const [name, gateway] of Object.entries(gateways)) {
      const account = new Account(orderId, dice.fork(), 'report' in gateway);
      gateway.accounts.set(orderId, account);
      this.accounts.set(name, account);
    }
  }

  private readonly steps = {
    checkout: () => this.service.checkout(this.orderId, this.providerFrom(this.dice.pick([...this.accounts.keys()]))),
    pay: () => this.onPage('open', (page) => (page.status = 'paid')),
    startDebit: () => this.onPage('open', (page) => (page.status = 'processing')),
    endDebit: () =>
      this.onPage('processing', (page) => (page.status = this.dice.pick(['paid', 'paid', 'paid', 'open', 'expired'] as const))),
    failDebit: () => this.onPage('processing', (page) => (page.status = 'expired')),
    returnDebit: () =>
      this.onPage('paid', (page, account) => {
        const amount = Math.min(this.dice.pick([40, price]), price - returnedOf(page));
        if (account.hasReports && amount > 0)
          page.disputes.push({ id: account.nextId(), amount: String(amount), status: 'lost', reason: 'insufficient_funds' });
      }),
    chargeAgain: () =>
      this.onPage('paid', (page, account) =>
        account.pages.push({ ...page, pageId: account.nextId(), refunds: [], disputes: [] }),
      ),
    cancel: () => {
      this.isCancelled = true;
      return this.service.cancel(this.orderId);
    },
    refund: async () => {
      const { status, body } = await this.service.asAdmin(`/${this.orderId}/refunds`, { amount: '30.00' });
      if (status !== 201) return;
      const { id, provider, ofRepayment } = body as unknown as Refund;
      this.requested += 30;
      this.meant.set(id, 30);
      if (provider === null && !ofRepayment) this.cash -= 30;
    },
    cancelItem: () => this.cancelItem(),
    repeat: () => this.resolveStoppedRefunds('retry'),
    recordAsPaid: () => this.resolveStoppedRefunds('confirm'),
    discard: async () => {
      // The books cannot tell whether a discarded refund was the one for the items that were removed while unpaid, or a part
      // of one that was split after a repayment.
      if (this.removedUnpaid === 0 && this.repaidLoss === 0) await this.resolveStoppedRefunds('discard');
    },
    recordTransfer: () => this.recordByHand(price - this.removedUnpaid),
    recordWrongAmount: () => this.recordByHand(this.dice.pick([price, price - this.removedUnpaid - 5])),
    repay: async () => {
      const { body } = await this.service.call('GET', `/${this.orderId}`, undefined, { authorization: 'admin' });
      if (body.repayable) await this.recordByHand(Number(body.repayable));
    },
    withdraw: async () => {
      if (!(await this.succeeds('confirm/withdraw'))) return;
      this.cash -= this.recorded;
      this.recorded = 0;
      this.repaidLoss = 0;
    },
    recordSurplus: async () => {
      if (await this.succeeds('surplus', { reference: `transfer ${this.history.length}`, amount: 5 })) this.cash += 5;
    },
    withdrawSurplus: async () => {
      const { refunds } = await this.service.paymentOf(this.orderId);
      const refund = refunds.findLast(({ reason }) => reason === 'not_due');
      if (refund && (await this.succeeds(`surplus/${refund.id}/withdraw`))) this.cash -= 5;
    },
    recordOutcome: () => this.recordOutcome(),
    closeCases: async () => {
      for (const each of await this.readCases()) {
        const path = `disputes/${encodeURIComponent(each.id)}/close-case`;
        if (each.kind !== 'refund' && (await this.succeeds(path, { amount: each.amount }))) this.closedCases.push(each);
      }
    },
    poll: () => this.fireTimers(),
    forgetKeys: () => this.accounts.forEach(({ keys }) => keys.clear()),
    dashboardRefund: () =>
      this.onPage('paid', (page, account) => {
        if (!account.hasReports || returnedOf(page) + 10 > price) return;
        const id = account.nextId();
        page.refunds.push({ id, amount: '10', status: 'pending', request: null, code: '' });
        this.dashboardRefunds.push({ id, page });
      }),
    payRefunds: () => this.onPage('paid', (page) => endRefunds(page, 'succeeded')),
    rejectRefunds: () => this.onPage('paid', (page) => endRefunds(page, 'failed')),
    deleteRefunds: () =>
      this.onPage('paid', (page) => {
        for (const refund of page.refunds) if (refund.status === 'pending') this.deleted.set(refund, page);
        page.refunds = page.refunds.filter(({ status }) => status !== 'pending');
      }),
    payDeletedRefunds: () =>
      this.onPage('paid', (page, account) => {
        for (const [refund, itsPage] of this.deleted) {
          if (itsPage !== page || !account.hasReports || returnedOf(page) + Number(refund.amount) > price) continue;
          const paid = { ...refund, status: 'succeeded' } as const;
          page.refunds.splice(this.dice.pick([0, page.refunds.length]), 0, paid);
          this.revived.add(paid);
          this.deleted.delete(refund);
        }
      }),
    dispute: () =>
      this.onPage('paid', (page, account) => {
        if (account.hasReports && returnedOf(page) + 40 <= price)
          page.disputes.push({ id: account.nextId(), amount: '40', status: 'open', reason: 'fraudulent' });
      }),
    endDisputes: () => this.onPage('paid', (page) => endDisputes(page, this.dice.pick(['won', 'lost'] as const))),
    winLate: () =>
      this.onPage('paid', (page, { unlisted }) => {
        unlisted.clear();
        this.wonLate += sum(page.disputes.filter(({ status }) => status === 'lost'));
        page.disputes = page.disputes.map((dispute) => (dispute.status === 'lost' ? { ...dispute, status: 'won' } : dispute));
      }),
  };

  async begin(): Promise<void> {
    const detour = this.dice.pick(detours);
    const checkouts = this.draw(3, [
      'checkout',
      'checkout',
      'checkout',
      'checkout',
      'checkout',
      'checkout',
      'poll',
      'recordTransfer',
      'cancel',
    ]);
    await this.take(['checkout', ...checkouts, ...detour, ...this.draw(1, ['pay', 'startDebit']), 'endDebit', 'pay']);
    await this.take(this.dice.pick(openings));
    await this.play(6, ['refund', 'dashboardRefund']);
  }

  /** Takes random steps, and ends with one of `last`, which makes wrong money likely enough. */
  async play(length: number, last: readonly Step[]): Promise<void> {
    const all = Object.keys(this.steps) as Step[];
    await this.take([...this.draw(length, [...all, 'refund', 'poll', 'dashboardRefund', 'forgetKeys']), this.dice.pick(last)]);
  }

  private draw(length: number, steps: readonly Step[]): readonly Step[] {
    return Array.from({ length }, () => this.dice.pick(steps));
  }

  private async take(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      this.history.push(step);
      await this.steps[step]();
      await this.waitForTimers();
      this.expectNoPayoutWithoutRequest();
    }
  }

  /** The providers recover, forget their keys, deliver all webhooks, and end all that is open. */
  async finish(): Promise<void> {
    for (const account of this.accounts.values()) account.isHealthy = true;
    this.steps.forgetKeys();
    for (let round = 0; round < 3; round += 1) {
      for (const { provider, page } of this.pagesWith('paid')) {
        endDisputes(page, 'won');
        endRefunds(page, 'succeeded');
        await this.webhook(provider, page);
      }
      await this.fireTimers();
      await this.waitForTimers();
    }
    this.expectNoPayoutWithoutRequest();
  }

  expectLedger(ledger: readonly LedgerEntry[]): void {
    const entries = ledger.filter(({ orderId, gatewayId }) => orderId === this.orderId && gatewayId !== null);
    for (const [name, account] of this.accounts) {
      const own = entries.filter(({ provider }) => this.accounts.size === 1 || provider === name);
      expect(sum(own), `the ledger of ${name}`).to.equal(account.balance);
    }
  }

  /** Pays the stopped refunds by hand, so that they explain nothing. Then the case must be what the merchant's money is off by, less what other cases have told. */
  async expectCaseForWrongMoney(): Promise<number> {
    await this.steps.recordAsPaid();
    const { refunds } = await this.service.paymentOf(this.orderId);
    expect(refunds.filter(({ status }) => status !== 'succeeded')).to.deep.equal([]);
    const held = [...this.accounts.values()].reduce((total, { balance }) => total + balance, this.cash);
    const difference = held - (await this.computeRightfulMoney());

    const cases = await this.readCases();
    if (cases.length > 0) expect(await this.blocksErasure(), 'a case blocks erasure').to.equal(true);
    const reported = sumUnbalanced(cases);
    const told = (reason: string, direction: string): number =>
      sum([...cases, ...this.closedCases].filter((each) => each.reason === reason)) +
      sum(this.closedCases.filter((each) => each.direction === direction));
    const [lowest, highest] = this.readingsOf(difference);
    expect(reported, 'the case').to.be.within(
      lowest > 0 ? Math.max(0, lowest - told('won_after_loss', 'holds_too_much')) : lowest,
      highest < 0 ? Math.min(0, highest + told('paid_twice', 'holds_too_little')) : highest,
    );

    const losses = (await this.readDisputes()).filter(({ status }) => status === 'lost').map(({ stored }) => stored?.id);
    const shown = cases.filter(({ kind, reason }) => kind === 'dispute' && reason !== 'won_after_loss').map(({ id }) => id);
    expect(losses, 'chargebacks').to.include.members(shown);
    expect(
      [
        ...shown,
        ...this.closedCases.map(({ id }) => id),
        ...this.enteredOutcomes,
        ...(this.repaidLoss > 0 ? this.repaidDisputes : []),
      ],
      'known chargebacks',
    ).to.include.members(losses);

    await this.steps.closeCases();
    expect(await this.readCases(), 'cases after closing').to.deep.equal([]);
    return reported;
  }

  /**
   * A payout first settles what the customer was due already, and the books do not say what was due at that moment. So a refund
   * may have replaced one that a loss had displaced, and a repeated payout may have paid for items that were removed while unpaid.
   */
  private readingsOf(difference: number): readonly [lowest: number, highest: number] {
    if (this.isCancelled) return [difference, difference];
    const inDashboard = 10 * this.dashboardRefunds.length;
    const withoutItems = inDashboard + 30 * [...this.meant.keys()].filter((key) => typeof key === 'string').length;
    const lost = sum(this.pagesWith('paid').flatMap(({ page }) => page.disputes.filter(({ status }) => status === 'lost')));
    const displaced = Math.max(0, this.requested + inDashboard + lost + this.wonLate - price);
    return [
      difference - Math.min(displaced, this.wonLate, withoutItems),
      difference + Math.min(this.removedUnpaid, sum([...this.revived])),
    ];
  }

  /** What the merchant should hold. The shop is asked only which money paid the order. */
  private async computeRightfulMoney(): Promise<number> {
    const { body } = await this.service.call('GET', `/${this.orderId}`, undefined, { authorization: 'admin' });
    if (this.isCancelled || body.policy === null || body.policy === 'credit-limit') return 0;
    const page = this.accounts.get(body.provider ?? '')?.pages.find(({ pageId }) => pageId === body.gatewayId);
    const isPaid = (id: string) => page?.refunds.some((refund) => refund.id === id && refund.status === 'succeeded');
    const inDashboard =
      10 * this.dashboardRefunds.filter((each) => each.page === page && (each.isMeant ?? isPaid(each.id))).length;
    const asked = [...this.meant.values()].reduce((total, amount) => total + amount, 0);
    const lost = sum(page?.disputes.filter(({ status }) => status === 'lost') ?? []);
    // Refunds without items go towards what the customer has paid for removed items.
    const forItems = itemPrice * [...this.meant.keys()].filter((key) => typeof key === 'number').length;
    const others = asked - forItems + inDashboard;
    const overpaid = Math.max(0, (page ? price : this.recorded) - (price - this.removedUnpaid));
    const unrepaid = Math.max(0, lost - this.repaidLoss);
    return Math.max(0, price - unrepaid - forItems - this.removedUnpaid - Math.max(0, others - overpaid));
  }

  private async recordByHand(amount: number): Promise<void> {
    const request = { reference: `transfer ${this.history.length}`, amount, late: amount === price };
    const { status, body } = await this.service.asAdmin(`/${this.orderId}/confirm`, request);
    expect(status, 'confirm').to.be.oneOf([200, 400, 409, 500, 503]);
    if (status !== 200) return;
    this.cash += amount;
    this.recorded = amount;
    if (!body.attempts.at(-1)?.repaid) {
      this.wasPaidByTransfer = true;
      return;
    }
    const losses = body.refunds.filter(({ reason, surplus }) => reason === 'dispute_lost' && !surplus);
    expect(this.isCancelled, 'a cancelled order was repaid').to.equal(false);
    expect(amount, 'repaid').to.be.within(sum(losses) - this.requested - 10 * this.dashboardRefunds.length, price);
    this.repaidLoss = sum(losses);
    this.repaidDisputes = losses.map(({ id }) => id);
  }

  private async blocksErasure(): Promise<boolean | undefined> {
    const rows = await this.service.database.query<{ id: string; open: boolean }>({ text: paymentData.orders, values: ['demo'] });
    return rows.find(({ id }) => id === this.orderId)?.open;
  }

  private async readCases(): Promise<readonly PaymentCase[]> {
    const { body } = await this.service.call('GET', '/cases?limit=500', undefined, { authorization: 'admin' });
    return paymentCaseList.parse(body).data.filter(({ orderId }) => orderId === this.orderId);
  }

  private expectNoPayoutWithoutRequest(): void {
    const paid = this.pagesWith('paid').map(({ page }) => page);
    const payouts = paid
      .flatMap(({ refunds }) => refunds)
      .filter((each) => each.request && each.status !== 'failed' && !this.revived.has(each));
    const notDue = Math.max(0, paid.length - (this.isCancelled || this.wasPaidByTransfer ? 0 : 1)) * price;
    expect(sum(payouts), 'paid out').to.be.at.most(this.requested + notDue);
    const ids = payouts.map(({ request }) => request?.refundId);
    expect(ids, 'the refunds that are paid').to.deep.equal([...new Set(ids)]);
  }

  /** As the order service does, it asks for no refund while the order is unpaid. */
  private async cancelItem(): Promise<void> {
    const { policy, withdrawal } = await this.service.paymentOf(this.orderId);
    if (this.isCancelled || this.cancellations === 4 || (policy === null && !withdrawal)) return;
    this.cancellations += 1;
    const number = this.cancellations;
    const isUnpaid = Boolean(withdrawal) || policy === 'credit-limit';
    const refund = isUnpaid ? 0 : itemPrice;
    this.requested += refund;
    if (isUnpaid) this.removedUnpaid += itemPrice;
    else this.meant.set(number, refund);
    const money = { amount: `${price}.00`, currency: 'EUR', refund: `${refund}.00`, kept: `${price - number * itemPrice}.00` };
    const data = {
      userId: 'demo',
      discount: '0.00',
      voucherCode: null,
      ...money,
      number,
      lines: [{ line: 0, quantity: 1 }],
      noGoodsLeft: false,
    };
    await this.service.publish('order.items-cancelled', this.orderId, data, 1);
  }

  /** A dispute ends and vanishes from the reports, and the admin looks up its outcome at the provider. */
  private async recordOutcome(): Promise<void> {
    const open = (await this.readDisputes()).find(({ stored }) => stored?.status === 'open');
    if (!open?.stored) return;
    const { account, page, id, stored } = open;
    endDisputes(page, this.dice.pick(['won', 'lost'] as const));
    const outcome = page.disputes.find((each) => each.id === id)?.status;
    account.unlisted.add(id);
    if (await this.succeeds(`disputes/${encodeURIComponent(stored.id)}/close-case`, { outcome }))
      this.enteredOutcomes.push(stored.id);
    else account.unlisted.delete(id);
  }

  /** The disputes at the providers, each with what the shop has stored about it. */
  private async readDisputes() {
    const { disputes = [] } = await this.service.paymentOf(this.orderId);
    return this.pagesWith('paid').flatMap(({ provider, account, page }) =>
      page.disputes.map(({ id, status }) => {
        const stored = disputes.find((each) => each.provider === provider && each.id.endsWith(id));
        return { account, page, id, status, stored };
      }),
    );
  }

  private async resolveStoppedRefunds(action: 'retry' | 'confirm' | 'discard'): Promise<void> {
    const stopped = (await this.service.paymentOf(this.orderId)).refunds.filter(({ status }) => status === 'failed');
    for (const { id, amount, reason, number, provider } of stopped) {
      if (action === 'retry' && reason === 'refunded_at_gateway') this.requested += Number(amount);
      const path = `/${this.orderId}/refunds/${encodeURIComponent(id)}/${action}`;
      const { status, body } = await this.service.asAdmin(path, action === 'confirm' ? { reference: 'cash' } : {});
      if (status >= 300) continue;
      if (action === 'confirm') this.cash -= Number(body.amount);
      if (action === 'discard') this.meant.delete(number ?? id);
      const pages = this.accounts.get(provider ?? '')?.pages;
      const inDashboard = this.dashboardRefunds.find((each) => id.endsWith(each.id) && pages?.includes(each.page));
      if (inDashboard) inDashboard.isMeant = action !== 'discard';
    }
  }

  private async succeeds(action: string, body?: object): Promise<boolean> {
    const { status } = await this.service.asAdmin(`/${this.orderId}/${action}`, body);
    // The last two pass on a fault of the provider or its adapter.
    expect(status, action).to.be.oneOf([200, 201, 409, 500, 503]);
    return status < 300;
  }

  /** Changes one page at its provider, whose webhook may get lost. */
  private async onPage(status: Page['status'], change: (page: Page, account: Account) => unknown): Promise<void> {
    const pages = this.pagesWith(status);
    if (pages.length === 0) return;
    const { provider, account, page } = this.dice.pick(pages);
    change(page, account);
    if (this.dice.pick([true, true, true, false])) await this.webhook(provider, page).catch(() => undefined);
  }

  private webhook(provider: string, { pageId, checkout: { checkoutId } }: Page): Promise<unknown> {
    const input = { orderId: this.orderId, page: { pageId, checkoutId }, ...this.providerFrom(provider) };
    return this.service.get(SyncPayment).execute(input);
  }

  private providerFrom(provider: string): object {
    return this.accounts.size > 1 ? { provider } : {};
  }

  private pagesWith(status: Page['status']) {
    const all = [...this.accounts].flatMap(([provider, account]) => account.pages.map((page) => ({ provider, account, page })));
    return all.filter(({ page }) => page.status === status);
  }

  private fireTimers(): Promise<unknown> {
    const text = `update eventing.timers set due = now() where subject = $1 and type <> 'payment.expiry-due'`;
    return this.service.database.query({ text, values: [this.orderId] });
  }

  /** A timer that is always due again at once ends this wait through the limit on calls. */
  private async waitForTimers(): Promise<void> {
    const text = 'select type, error from eventing.timers where subject = $1 and due <= now()';
    const readDueTimers = () => {
      for (const { calls } of this.accounts.values()) expect(calls, 'calls').to.be.at.most(maxCallsPerOrder);
      return this.service.database.query({ text, values: [this.orderId] });
    };
    await until(readDueTimers, ({ length }) => length === 0, { pauseMs: 100 });
  }
}

/** Negative if the shop holds too little. */
const sumUnbalanced = (cases: readonly PaymentCase[]): number =>
  sum(cases.filter(({ direction }) => direction === 'holds_too_much')) -
  sum(cases.filter(({ direction }) => direction === 'holds_too_little'));

const endRefunds = (page: Page, status: 'succeeded' | 'failed'): void => {
  page.refunds = page.refunds.map((refund) => (refund.status === 'pending' ? { ...refund, status, code: 'refused' } : refund));
};

const endDisputes = (page: Page, status: 'won' | 'lost'): void => {
  page.disputes = page.disputes.map((dispute) => (dispute.status === 'open' ? { ...dispute, status } : dispute));
};

const readLedger = async (service: PaymentService): Promise<readonly LedgerEntry[]> => {
  const dayAt = (offset: number): string => new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 10);
  const entries: LedgerEntry[] = [];
  for (let cursor: string | null = ''; cursor !== null;) {
    const path = `/ledger?from=${dayAt(-1)}&to=${dayAt(1)}&limit=500${cursor && `&cursor=${cursor}`}`;
    const { body } = await service.call('GET', path, undefined, { authorization: 'admin' });
    const page = body as unknown as { data: LedgerEntry[]; nextCursor: string | null };
    entries.push(...page.data);
    cursor = page.nextCursor;
  }
  return entries;
};

type Gateways = Readonly<Record<string, WorstGateway>>;

const startWith = (gateways: Gateways, databaseName: string): Promise<PaymentService> => {
  const { custom, ...further } = gateways;
  const list = Object.entries(further).map(([name, gateway]) => ({ name, label: name, gateway }));
  const module = extendService(paymentModule, {
    wire: ({ value }) => {
      if (custom) value(PaymentGateway, custom);
      if (list.length > 0) value(PaymentProviders, { list });
    },
  });
  const settings = {
    PAYMENT_GATEWAY: 'custom',
    CARD_ENTRY: 'hosted',
    PAYMENT_GATEWAY_TIMEOUT_MS: '50',
    PAYMENT_POLICY: 'credit-limit',
    CREDIT_LIMIT: '10000',
    CREDIT_CURRENCY: 'EUR',
  };
  return startPaymentService(settings, module, databaseName);
};

/** The provider `second` is removed for a while. */
const expectSafeMoney = async (gateways: Gateways, firstSeed: number, orders: number): Promise<void> => {
  const databaseName = newDatabaseName();
  let service = await startWith(gateways, databaseName);
  const stories: Story[] = [];
  const restartWith = async (bound: Gateways): Promise<void> => {
    await service.close();
    service = await startWith(bound, databaseName);
    for (const story of stories) story.service = service;
  };
  const inAllStories = async (work: (story: Story) => Promise<unknown>): Promise<void> => {
    const failures: string[] = [];
    const tell = (story: Story, index: number) =>
      work(story).catch((error: unknown) =>
        failures.push(`seed ${firstSeed + index}, after ${story.history.join(' ')}: ${String(error)}`),
      );
    await Promise.all(stories.map(tell));
    expect(failures.join('\n')).to.equal('');
  };
  try {
    for (let seed = firstSeed; seed < firstSeed + orders; seed += 1) {
      const isInvoice = seed % 10 === 0;
      const orderId = await service.place({ amount: `${price}.00`, paymentMode: isInvoice ? 'auto' : 'manual' });
      stories.push(new Story(service, gateways, orderId, new Dice(seed)));
    }
    const { second, ...remaining } = gateways;
    await inAllStories((story) => story.begin());
    if (second) await restartWith(remaining);
    await inAllStories(async (story) => {
      await story.play(1, ['deleteRefunds', 'deleteRefunds', 'poll']);
      await story.play(2, ['repeat', 'recordAsPaid', 'discard']);
    });
    if (second) await restartWith(gateways);
    const directions = new Set<number>();
    await inAllStories(async (story) => {
      await story.play(5, ['payDeletedRefunds']);
      await story.finish();
      story.expectLedger(await readLedger(service));
      directions.add(Math.sign(await story.expectCaseForWrongMoney()));
    });
    expect([...directions], 'wrong and right money').to.include.members([-1, 0]);
    expect(Object.values(gateways).flatMap(({ strayCalls }) => strayCalls)).to.deep.equal([]);
  } finally {
    await service.close();
  }
};

describe('With the worst adapter that the port permits, no money leaves without a request, the ledger equals the balance, and only wrong money is a case', () => {
  it('at one provider', () => expectSafeMoney({ custom: new WorstReportingGateway() }, 1, 60));

  it('at three providers, of which one gives no reports and one is removed for a while', () =>
    expectSafeMoney(
      { custom: new WorstReportingGateway(), second: new WorstReportingGateway(), mute: new WorstGateway() },
      1_001,
      60,
    ));
});
