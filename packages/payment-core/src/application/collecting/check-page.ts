import type { Clock } from '@ordermill/kernel';
import { type PageChange, type PageState, payableForMs } from '../../domain/collecting/checkout.js';
import type { AtProvider, Checkout, OpenedCheckout, StoredPayment } from '../../domain/payment.js';
import type { ProviderDirectory, RoutedPages } from '../ports/providers.js';

/** Asks a provider for the state of a payment page, and opens or closes the page where that is due. PayOnPage records the answer. */
export class CheckPage {
  constructor(
    private readonly pages: RoutedPages,
    private readonly providers: ProviderDirectory,
    private readonly clock: Clock,
  ) {}

  /** Opens the order's current page if that was not done, and closes it if the order no longer waits for money. */
  async current(payment: StoredPayment, { page, ...checkout }: Checkout): Promise<PageChange> {
    if (this.isProviderGone(checkout)) return { status: 'left' };
    const { orderId, amount, currency } = payment;
    const state = page
      ? await this.pages.read(page.pageId, checkout)
      : await this.pages.open({ ...checkout, orderId, amount, currency });
    const mustClose = state.status === 'open' && payableForMs(payment, this.clock.now().getTime()) === 0;
    return mustClose ? this.close(page?.pageId ?? state.pageId, checkout) : state;
  }

  /** Only reads a page that a webhook has named. */
  named(pageId: string, at: AtProvider): Promise<PageState> {
    return this.pages.read(pageId, at);
  }

  /** Ends a page because the customer has chosen another provider, unless they have paid on it. */
  async beforeLeaving({ page, ...checkout }: Checkout): Promise<PageChange> {
    if (!page) return { status: 'left' };
    try {
      const state = await this.pages.read(page.pageId, checkout);
      if (state.status !== 'open') return state;
      const closed = await this.close(page.pageId, checkout);
      return closed.status === 'processing' ? { status: 'left' } : closed;
    } catch {
      // An outage is the best reason to choose another provider. The timer of the page asks again, and reports the error.
      return { status: 'left' };
    }
  }

  /** Tries again to close a page that the customer has left. */
  async afterLeaving({ page, ...checkout }: OpenedCheckout): Promise<PageState> {
    const hasExpired = Date.parse(checkout.expiresAt) <= this.clock.now().getTime();
    if (hasExpired && this.isProviderGone(checkout)) return { status: 'expired' };
    const state = await this.pages.read(page.pageId, checkout);
    return state.status === 'open' ? this.close(page.pageId, checkout) : state;
  }

  private async close(pageId: string, at: AtProvider): Promise<PageState> {
    const state = await this.pages.close(pageId, at);
    // Some providers cannot close a page. Its timer would then be due again at once, until the page expires by itself.
    return state.status === 'open' ? { status: 'processing' } : state;
  }

  private isProviderGone(page: AtProvider): boolean {
    return !this.providers.findGateway(this.providers.ownerOf(page));
  }
}
