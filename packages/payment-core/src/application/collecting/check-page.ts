import type { Clock, Warnings } from '@ordermill/kernel';
import { type PageChange, type PageState, payableForMs } from '../../domain/collecting/checkout.js';
import {
  type AtProvider,
  type Checkout,
  conflict,
  type LeftPage,
  type StoredPage,
  type StoredPayment,
} from '../../domain/payment.js';
import type { PaymentPages } from '../ports/payment-gateway.js';
import type { ProviderDirectory } from '../ports/providers.js';

/** Asks a provider for the state of a payment page, and opens or closes the page where that is due. PayOnPage records the answer. */
export class CheckPage {
  private readonly warnedProviders = new Set<string>();

  constructor(
    private readonly providers: ProviderDirectory,
    private readonly clock: Clock,
    private readonly warnings: Warnings,
  ) {}

  /** Opens the order's current page if that was not done, and closes it if the order no longer waits for money. */
  async syncCurrent(payment: StoredPayment, checkout: Checkout): Promise<PageChange> {
    const { page } = checkout;
    if (this.isProviderGone(checkout)) return assumeWithoutAnswer(page);
    const state = page ? await this.readCurrent(page, checkout) : await this.open(payment, checkout);
    const mustClose = state.status === 'open' && payableForMs(payment, this.clock.now().getTime()) === 0;
    return mustClose ? this.close(page?.pageId ?? state.pageId, checkout) : state;
  }

  /** Only reads a page that a webhook has named. */
  async readNamed(pageId: string, at: AtProvider): Promise<PageState> {
    return this.pagesOf(at).read(pageId);
  }

  /** Ends a page because the customer has chosen another provider, unless they have paid on it. */
  async closeBeforeLeaving(payment: StoredPayment, checkout: Checkout): Promise<PageChange> {
    const { page } = checkout;
    try {
      // An unanswered `open` may have started a debit, and repeating it is the only way to find out.
      const state = page ? await this.pagesOf(checkout).read(page.pageId) : await this.open(payment, checkout);
      if (state.status !== 'open') return state;
      const closed = await this.close(page?.pageId ?? state.pageId, checkout);
      return closed.status === 'unclosed' ? { status: 'left' } : closed;
    } catch {
      // An outage is the best reason to choose another provider. The timer of the page asks again, and reports the error.
      return assumeWithoutAnswer(page);
    }
  }

  /** Tries again to close a page that the customer has left. */
  async closeAfterLeaving({ page, undecidedSince, ...checkout }: LeftPage): Promise<PageChange> {
    const hasExpired = Date.parse(checkout.expiresAt) <= this.clock.now().getTime();
    // `undecidedSince` means that the money was still under way when its wait ended. `processing` keeps that case open for an admin,
    // whereas `expired` would record a failure that no provider has reported.
    if (hasExpired && this.isProviderGone(checkout)) return undecidedSince ? { status: 'processing' } : { status: 'expired' };
    const state = await this.pagesOf(checkout).read(page.pageId);
    return state.status === 'open' ? this.close(page.pageId, checkout) : state;
  }

  private async open({ orderId, amount, currency }: StoredPayment, checkout: Checkout): Promise<PageState> {
    const { provider: _provider, page: _page, ...request } = checkout;
    const state = await this.pagesOf(checkout).open({ ...request, orderId, amount, currency });
    if (state.status === 'processing' && state.pageId === undefined) this.warnOfMissingPageId(checkout);
    return state;
  }

  /** A wait ends even during an outage, so that an admin gets its case. The next poll of the page reports the error. */
  private async readCurrent({ pageId, processingUntil }: StoredPage, at: AtProvider): Promise<PageState> {
    try {
      return await this.pagesOf(at).read(pageId);
    } catch (error) {
      if (processingUntil && Date.parse(processingUntil) <= this.clock.now().getTime()) return { status: 'processing' };
      throw error;
    }
  }

  private async close(pageId: string, at: AtProvider): Promise<PageChange> {
    const state = await this.pagesOf(at).close(pageId);
    // Elsewhere, `processing` means that money is under way. But a provider that cannot close a page may answer `close` with it although
    // the customer has not paid. So it becomes `unclosed`, which starts no wait for money.
    return state.status === 'open' || state.status === 'processing' ? { status: 'unclosed' } : state;
  }

  private warnOfMissingPageId(at: AtProvider): void {
    const provider = this.providers.ownerOf(at);
    if (this.warnedProviders.has(provider)) return;
    this.warnedProviders.add(provider);
    this.warnings.warn(
      `pages.open() of the payment provider ${provider} answered "processing" without a pageId, so it is called again for the same checkout, which may charge the customer again. Add the pageId to that answer.`,
    );
  }

  private pagesOf(at: AtProvider): PaymentPages {
    const { pages } = this.providers.getGateway(at);
    if (!pages) throw conflict('payment_not_payable', 'The payment gateway has no payment pages.');
    return pages;
  }

  private isProviderGone(page: AtProvider): boolean {
    return !this.providers.findGateway(this.providers.ownerOf(page));
  }
}

/** A customer may leave a provider that cannot be asked, unless their money is on its way there. */
const assumeWithoutAnswer = (page: Checkout['page']): PageChange =>
  page?.processingUntil ? { status: 'processing' } : { status: 'left' };
