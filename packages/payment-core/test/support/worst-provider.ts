import {
  type Capture,
  type GatewayCheckout,
  type GatewayRefund,
  type GatewayReport,
  gatewayUnavailable,
  type PageState,
  PaymentGateway,
  type PaymentPages,
  type RefundOutcome,
  type ReportedDispute,
  type ReportedRefund,
} from '../../src/index.js';

/** Draws from a seeded sequence (Park and Miller). */
export class Dice {
  private state: number;

  constructor(seed: number) {
    this.state = (seed * 1_103_515_245 + 12_345) % 2_147_483_647;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.next() % items.length] as Item;
  }

  /** Dice whose draws do not disturb these. */
  fork(): Dice {
    return new Dice(this.next() % 1_000_000);
  }

  private next(): number {
    this.state = (this.state * 48_271) % 2_147_483_647;
    return this.state;
  }
}

export interface Page {
  readonly pageId: string;
  readonly checkout: GatewayCheckout;
  status: 'open' | 'processing' | 'paid' | 'expired';
  refunds: ReportedRefund[];
  disputes: ReportedDispute[];
}

export const sum = (items: readonly { readonly amount: string }[]): number =>
  items.reduce((total, { amount }) => total + Number(amount), 0);

/** The money of a page that has left or is leaving. */
export const returnedOf = ({ refunds, disputes }: Page): number =>
  sum(refunds.filter(({ status }) => status !== 'failed')) + sum(disputes.filter(({ status }) => status !== 'won'));

const faults = ['lost request', 'lost answer', 'invalid answer', 'hanging answer', 'plain error'] as const;
const chances = [...faults, ...Array.from({ length: 30 }, () => 'none' as const)];

/** What one provider has of one order, and how it treats that order. Two providers give the same ids to their pages, refunds and disputes. */
export class Account {
  readonly pages: Page[] = [];
  readonly keys = new Map<string, RefundOutcome>();
  /** The ids of the disputes that its reports leave out. */
  readonly unlisted = new Set<string>();
  readonly canClose: boolean;
  readonly looksUpRefunds: boolean;
  /** Its reports give a deadline that is computed from the current time. */
  readonly isRestless: boolean;
  isHealthy = false;
  calls = 0;
  private created = 0;

  constructor(
    readonly orderId: string,
    readonly dice: Dice,
    readonly hasReports: boolean,
  ) {
    this.canClose = dice.pick([true, false]);
    // Without reports, only the adapter can find a refund whose key the provider has forgotten, and `gatewaySuite` checks that it does.
    this.looksUpRefunds = !hasReports || dice.pick([true, false]);
    this.isRestless = dice.pick([true, false]);
  }

  nextId(): string {
    this.created += 1;
    return `${this.orderId}/${this.created}`;
  }

  /** What the merchant has of this order at the provider. */
  get balance(): number {
    const paid = this.pages.filter(({ status }) => status === 'paid');
    const refunds = paid.flatMap((page) => page.refunds).filter(({ status }) => status === 'succeeded');
    const losses = paid.flatMap((page) => page.disputes).filter(({ status }) => status === 'lost');
    return sum(paid.map(({ checkout }) => checkout)) - sum(refunds) - sum(losses);
  }

  async answer<Answer>(work: () => Answer): Promise<Answer> {
    this.calls += 1;
    const fault = this.isHealthy ? 'none' : this.dice.pick(chances);
    if (fault === 'lost request') throw gatewayUnavailable();
    const answer = work();
    if (fault === 'lost answer') throw gatewayUnavailable();
    if (fault === 'plain error') throw new TypeError('fetch failed');
    if (fault === 'hanging answer') return new Promise(() => undefined);
    return fault === 'invalid answer' ? (this.dice.pick([null, 'OK', { status: 'done' }, { status: 'paid' }]) as Answer) : answer;
  }
}

/** An adapter for a provider that does anything that the port and its guide permit. */
export class WorstGateway extends PaymentGateway {
  readonly accounts = new Map<string, Account>();
  /** The calls that named something which this provider never had. */
  readonly strayCalls: string[] = [];

  override readonly pages: PaymentPages = {
    open: (checkout) => {
      const account = this.accountOf(checkout.orderId);
      return account.answer(() => {
        const known = account.pages.find((page) => page.checkout.checkoutId === checkout.checkoutId);
        const status = account.dice.pick(['open', 'open', 'open', 'open', 'processing'] as const);
        const page: Page = known ?? { pageId: account.nextId(), checkout, status, refunds: [], disputes: [] };
        if (!known) account.pages.push(page);
        return stateOf(page, account);
      });
    },
    read: (pageId) => this.withPage(pageId, stateOf),
    close: (pageId) =>
      this.withPage(pageId, (page, account) => {
        if (page.status !== 'open') return stateOf(page, account);
        if (!account.canClose) return { status: 'processing' };
        page.status = 'expired';
        return stateOf(page, account);
      }),
  };

  override refund({ reference, amount, refundId, refusals }: GatewayRefund): Promise<RefundOutcome> {
    return this.withPage(reference, (page, account) => {
      // The shop names its refund of a regained surplus after the dispute.
      const isProvidersId = refundId.includes('/') && !refundId.endsWith('-won');
      if (page.status !== 'paid' || isProvidersId) this.strayCalls.push(`refund ${refundId} of ${reference}`);
      const known = page.refunds.find(({ request }) => request?.refundId === refundId && request.refusals === refusals);
      if (known && account.looksUpRefunds) return outcomeOf(known);
      const key = `${refundId}-${refusals}`;
      const outcome = account.keys.get(key) ?? createRefund(page, account, amount, { refundId, refusals });
      account.keys.set(key, outcome);
      return outcome;
    });
  }

  protected withPage<Answer>(pageId: string, work: (page: Page, account: Account) => Answer): Promise<Answer> {
    const account = this.accountOf(pageId.split('/')[0] ?? '');
    return account.answer(() => {
      const page = account.pages.find((each) => each.pageId === pageId);
      if (page) return work(page, account);
      this.strayCalls.push(pageId);
      throw new Error(`The provider has no page ${pageId}`);
    });
  }

  private accountOf(orderId: string): Account {
    const account = this.accounts.get(orderId);
    if (!account) throw new Error(`The test has no order ${orderId}`);
    return account;
  }
}

export class WorstReportingGateway extends WorstGateway {
  override report({ reference }: Capture): Promise<GatewayReport> {
    return this.withPage(reference, ({ refunds, disputes }, { isRestless, calls, unlisted }) => {
      const dueBy = new Date(Date.UTC(2040, 0, 1, 0, isRestless ? calls : 0)).toISOString().replace('Z', '+01:00');
      return { refunds, disputes: disputes.filter(({ id }) => !unlisted.has(id)).map((dispute) => ({ ...dispute, dueBy })) };
    });
  }
}

const createRefund = (page: Page, account: Account, amount: string, request: ReportedRefund['request']): RefundOutcome => {
  if (returnedOf(page) + Number(amount) > Number(page.checkout.amount)) return { status: 'failed', code: 'amount_too_large' };
  const status = account.isHealthy ? 'pending' : account.dice.pick(['pending', 'pending', 'succeeded', 'failed'] as const);
  const refund = { id: account.nextId(), amount, status, request, code: 'refused' };
  page.refunds.push(refund);
  return outcomeOf(refund);
};

const outcomeOf = ({ status, code }: ReportedRefund): RefundOutcome => (status === 'failed' ? { status, code } : { status });

const stateOf = ({ status, pageId, checkout: { amount, currency } }: Page, { calls }: Account): PageState => {
  if (status === 'open') return { status, pageId, url: `https://pay.example/${pageId}` };
  const instructionsUrl = [`https://pay.example/slips/${calls}`, 'javascript:pay()', undefined][calls % 3];
  if (status === 'processing') return { status, pageId, instructionsUrl };
  return status === 'paid'
    ? { status, capture: { reference: pageId, amount, currency } }
    : { status, reason: calls % 2 === 0 ? '\0'.repeat(1_000) : undefined };
};
