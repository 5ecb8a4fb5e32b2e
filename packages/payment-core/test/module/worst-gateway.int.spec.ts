import type { LedgerEntry, Refund } from '@ordermill/contracts';
import { extendService } from '@ordermill/service-kit';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { PaymentGateway, paymentModule, PaymentProviders, SyncPayment } from '../../src/index.js';
import { type PaymentService, startPaymentService } from '../support/payment-service.js';
import { Account, Dice, type Page, returnedOf, sum, WorstGateway, WorstReportingGateway } from '../support/worst-provider.js';

const price = 100;
const maxCallsPerOrder = 400;

/** One order, and all that its customer, an admin and the providers can do to it. */
class Story {
  readonly history: string[] = [];
  private readonly accounts = new Map<string, Account>();
  /** What admins have asked to pay out. */
  private requested = 0;
  private isCancelled = false;

  constructor(
    private readonly service: PaymentService,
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
    cancel: () => {
      this.isCancelled = true;
      return this.service.cancel(this.orderId);
    },
    refund: async () => {
      const { status } = await this.service.asAdmin(`/${this.orderId}/refunds`, { amount: '30.00' });
      if (status === 201) this.requested += 30;
    },
    repeat: () => this.repeatStoppedRefunds(),
    poll: () => this.fireTimers(),
    forgetKeys: () => this.accounts.forEach(({ keys }) => keys.clear()),
    dashboardRefund: () =>
      this.onPage('paid', (page, account) => {
        if (account.hasReports && returnedOf(page) + 10 <= price)
          page.refunds.push({ id: account.nextId(), amount: '10', status: 'pending', request: null, code: '' });
      }),
    payRefunds: () => this.onPage('paid', (page) => endRefunds(page, 'succeeded')),
    rejectRefunds: () => this.onPage('paid', (page) => endRefunds(page, 'failed')),
    deleteRefunds: () =>
      this.onPage('paid', (page) => (page.refunds = page.refunds.filter(({ status }) => status !== 'pending'))),
    dispute: () =>
      this.onPage('paid', (page, account) => {
        if (account.hasReports && returnedOf(page) + 40 <= price)
          page.disputes.push({ id: account.nextId(), amount: '40', status: 'open', reason: 'fraudulent' });
      }),
    endDisputes: () => this.onPage('paid', (page) => endDisputes(page, this.dice.pick(['won', 'lost'] as const))),
  };

  async play(): Promise<void> {
    type Step = keyof Story['steps'];
    const all = Object.keys(this.steps) as Step[];
    const draw = (length: number, steps: readonly Step[]): Step[] => Array.from({ length }, () => this.dice.pick(steps));
    const start: Step[] = [
      'checkout',
      ...draw(3, ['checkout', 'checkout', 'checkout', 'checkout', 'poll', 'cancel']),
      'pay',
      'pay',
    ];
    for (const step of [...start, ...draw(14, [...all, 'refund', 'poll', 'dashboardRefund', 'forgetKeys'])]) {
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
    const entries = ledger.filter(({ orderId }) => orderId === this.orderId);
    for (const [name, account] of this.accounts) {
      const own = entries.filter(({ provider }) => this.accounts.size === 1 || provider === name);
      expect(sum(own), `the ledger of ${name}`).to.equal(account.balance);
    }
  }

  /** Without a case, the merchant keeps at most one payment, and nothing of a cancelled order. */
  async expectNothingKept(): Promise<void> {
    const { refunds } = await this.service.paymentOf(this.orderId);
    expect(refunds.filter(({ status }) => status === 'pending')).to.deep.equal([]);
    const kept = [...this.accounts.values()].reduce((total, { balance }) => total + balance, 0);
    const inCases = sum(refunds.filter(({ status }) => status === 'failed'));
    expect(kept - inCases, 'kept without a case').to.be.at.most(this.isCancelled ? 0 : price);
  }

  private expectNoPayoutWithoutRequest(): void {
    const paid = this.pagesWith('paid').map(({ page }) => page);
    const payouts = paid.flatMap(({ refunds }) => refunds).filter(({ request, status }) => request && status !== 'failed');
    const notDue = Math.max(0, paid.length - (this.isCancelled ? 0 : 1)) * price;
    expect(sum(payouts), 'paid out').to.be.at.most(this.requested + notDue);
    const ids = payouts.map(({ request }) => request?.refundId);
    expect(ids, 'the refunds that are paid').to.deep.equal([...new Set(ids)]);
  }

  private async repeatStoppedRefunds(): Promise<void> {
    const isStopped = ({ status }: Refund): boolean => status === 'failed';
    for (const { id, amount, reason } of (await this.service.paymentOf(this.orderId)).refunds.filter(isStopped)) {
      if (reason === 'refunded_at_gateway') this.requested += Number(amount);
      await this.service.asAdmin(`/${this.orderId}/refunds/${encodeURIComponent(id)}/retry`);
    }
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

const expectSafeMoney = async (
  gateways: Readonly<Record<string, WorstGateway>>,
  firstSeed: number,
  orders: number,
): Promise<void> => {
  const { custom, ...further } = gateways;
  const list = Object.entries(further).map(([name, gateway]) => ({ name, label: name, gateway }));
  const module = extendService(paymentModule, {
    wire: ({ value }) => {
      if (custom) value(PaymentGateway, custom);
      if (list.length > 0) value(PaymentProviders, { list });
    },
  });
  const settings = { PAYMENT_GATEWAY: 'custom', CARD_ENTRY: 'hosted', PAYMENT_GATEWAY_TIMEOUT_MS: '50' };
  const service = await startPaymentService(settings, module);
  const tell = async (seed: number): Promise<string | undefined> => {
    const story = new Story(service, gateways, await service.place({ amount: `${price}.00` }), new Dice(seed));
    try {
      await story.play();
      await story.finish();
      story.expectLedger(await readLedger(service));
      await story.expectNothingKept();
      return undefined;
    } catch (error) {
      return `seed ${seed}, after ${story.history.join(' ')}: ${String(error)}`;
    }
  };
  try {
    const failures = await Promise.all(Array.from({ length: orders }, (_, index) => tell(firstSeed + index)));
    expect(failures.filter(Boolean).join('\n')).to.equal('');
    expect(Object.values(gateways).flatMap(({ strayCalls }) => strayCalls)).to.deep.equal([]);
  } finally {
    await service.close();
  }
};

describe('With the worst adapter that the port permits, no money leaves without a request, and the ledger equals the balance', () => {
  it('at one provider @long', () => expectSafeMoney({ custom: new WorstReportingGateway() }, 1, 60));

  it('at three providers, of which one gives no reports @long', () =>
    expectSafeMoney(
      { custom: new WorstReportingGateway(), second: new WorstReportingGateway(), mute: new WorstGateway() },
      1_001,
      60,
    ));
});
