import {
  type Card,
  type Capture,
  type ChargeOutcome,
  type GatewayCharge,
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
import { cards } from './test-cards.js';

/** The state of an invented provider, which outlives the gateways that call it. */
export class MemoryProvider {
  readonly pages = new Map<string, { readonly checkout: GatewayCheckout; state: PageState }>();
  readonly attempts = new Map<string, ChargeOutcome>();
  readonly charges: (Capture & { readonly orderId: string })[] = [];
  readonly refunds: (ReportedRefund & { readonly reference: string })[] = [];
  readonly disputes: (ReportedDispute & { readonly reference: string })[] = [];
  failure: 'before' | 'after' | undefined;
  isUnreachable = false;
  refusesNextRefund = false;
  hasForgottenKeys = false;

  capture({ orderId, amount, currency }: Pick<GatewayCharge, 'orderId' | 'amount' | 'currency'>): Capture {
    const capture = { reference: `charge-${this.charges.length}`, amount, currency };
    this.charges.push({ ...capture, orderId });
    return capture;
  }

  /** Takes money on a page, whatever its state is. */
  pay(pageId: string): void {
    const page = this.pages.get(pageId);
    if (page) page.state = { status: 'paid', capture: this.capture(page.checkout) };
  }

  addRefund(reference: string, amount: string, request: ReportedRefund['request'] = null): ReportedRefund {
    const status = this.refusesNextRefund ? 'failed' : 'succeeded';
    this.refusesNextRefund = false;
    const refund = { id: `refund-${this.refunds.length}`, reference, amount, status, request, code: 'refused' } as const;
    this.refunds.push(refund);
    return refund;
  }

  openDispute({ reference, amount }: Capture): void {
    this.disputes.push({ id: `dispute-${this.disputes.length}`, reference, amount, status: 'open', reason: 'fraudulent' });
  }

  async answer<Answer>(work: () => Answer): Promise<Answer> {
    const { failure } = this;
    this.failure = undefined;
    if (failure === 'before' || this.isUnreachable) throw gatewayUnavailable();
    const answer = work();
    if (failure === 'after') throw gatewayUnavailable();
    return answer;
  }
}

/** The least that a team writes: pages and refunds. */
export class PagesOnlyGateway extends PaymentGateway {
  override readonly pages: PaymentPages = {
    open: (checkout) => this.open(checkout),
    read: (pageId) => this.read(pageId),
    close: (pageId) => this.close(pageId),
  };

  constructor(readonly provider: MemoryProvider) {
    super();
  }

  open(checkout: GatewayCheckout): Promise<PageState> {
    return this.provider.answer(() => {
      const pageId = `page-${checkout.checkoutId}`;
      const state: PageState = { status: 'open', pageId, url: `https://pay.example/${pageId}` };
      const page = this.provider.pages.get(pageId) ?? { checkout, state };
      this.provider.pages.set(pageId, page);
      return page.state;
    });
  }

  read(pageId: string): Promise<PageState> {
    return this.provider.answer(() => this.provider.pages.get(pageId)?.state ?? { status: 'expired' });
  }

  close(pageId: string): Promise<PageState> {
    const page = this.provider.pages.get(pageId);
    if (page?.state.status === 'open') page.state = { status: 'expired' };
    return this.read(pageId);
  }

  override refund({ reference, amount, refundId, refusals }: GatewayRefund): Promise<RefundOutcome> {
    return this.provider.answer(() => {
      const known = this.provider.refunds.find(({ request }) => request?.refundId === refundId && request.refusals === refusals);
      const { status, code } = known ?? this.provider.addRefund(reference, amount, { refundId, refusals });
      return status === 'failed' ? { status, code } : { status };
    });
  }
}

/** Implements the whole port. */
export class MemoryGateway extends PagesOnlyGateway {
  override charge(charge: GatewayCharge, card: Card): Promise<ChargeOutcome> {
    return this.settle(charge, () =>
      card.details().number === cards.accepted.number
        ? { status: 'captured', reference: this.provider.capture(charge).reference }
        : { status: 'declined', code: 'card_declined' },
    );
  }

  override resolve(charge: GatewayCharge): Promise<ChargeOutcome> {
    return this.settle(charge, () => ({ status: 'declined', code: 'not_processed' }));
  }

  override async report(capture: Capture): Promise<GatewayReport> {
    const { refunds, disputes, isUnreachable } = this.provider;
    if (isUnreachable) throw gatewayUnavailable();
    const isOwn = ({ reference }: { readonly reference: string }): boolean => reference === capture.reference;
    return { refunds: refunds.filter(isOwn), disputes: disputes.filter(isOwn) };
  }

  private settle({ attemptId }: GatewayCharge, decide: () => ChargeOutcome): Promise<ChargeOutcome> {
    return this.provider.answer(() => {
      const outcome = this.provider.attempts.get(attemptId) ?? decide();
      this.provider.attempts.set(attemptId, outcome);
      return outcome;
    });
  }
}
