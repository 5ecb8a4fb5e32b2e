import type { CheckoutResponse } from '@ordermill/contracts';
import { type Clock, DomainError, type IdGenerator, invalidField } from '@ordermill/kernel';
import { type PageChange, type PageState, payableForMs, recordPage, startCheckout } from '../../domain/collecting/checkout.js';
import {
  type AtProvider,
  type Checkout,
  conflict,
  failures,
  type PaymentEvent,
  paymentNotFound,
  type PaymentState,
  type StoredPayment,
} from '../../domain/payment.js';
import { amountTooSmall, gatewayUnavailable } from '../ports/payment-gateway.js';
import type { ProviderNames, RoutedGateway, RoutedPages } from '../ports/providers.js';
import type { PaymentRepository } from '../ports/repositories.js';
import type { PaymentSettings } from '../ports/settings.js';
import { atProviderOf, type ProviderFilter, recordReports } from '../record-reports.js';
import { commitWhenPayable } from './commit-when-payable.js';

interface CheckoutRequest {
  readonly orderId: string;
  readonly userId: string;
  /** The storefront and admins act for any customer. */
  readonly isStorefront: boolean;
  readonly isAdmin?: boolean;
  readonly returnUrl: string;
  /** Replaces `returnUrl` if the order belongs to another user than the caller. */
  readonly returnUrlOfOthers?: string | undefined;
  readonly provider?: string | undefined;
}

export interface NamedPage {
  readonly checkoutId: string;
  readonly pageId: string;
}

type PageOwner = AtProvider & { readonly checkoutId: string };

// A storefront asks right after it has placed the order, which may have to pass the voucher service first.
const storefrontWaitsMs = 5_000;

/** The code of the error for a webhook that names a page of another provider. */
export const pageOfOtherProvider = 'page_of_other_provider';

/**
 * Payments on a page of the gateway. The address of a page is handed out only after it is stored, so every page that a customer can reach has a
 * timer that follows it.
 */
export class PayOnPage {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: RoutedGateway & { readonly pages: RoutedPages },
    private readonly providers: ProviderNames,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
    private readonly settings: Pick<PaymentSettings, 'waiverLimits'> = {},
  ) {}

  /** Returns the open page of an order, or opens at most one. Rejects with DomainError if the order cannot be paid. */
  async start(input: CheckoutRequest): Promise<CheckoutResponse> {
    const { orderId, userId, isStorefront, isAdmin = false, returnUrl, returnUrlOfOthers = returnUrl } = input;
    const isForAnyCustomer = isStorefront || isAdmin;
    const wanted = { checkoutId: this.ids.next(), ...this.providers.toStored(this.choose(input.provider)) };
    const request = (payment: StoredPayment, time: string): readonly PaymentEvent[] => {
      if (payment.userId !== userId && !isForAnyCustomer) throw paymentNotFound();
      const page = { ...wanted, returnUrl: payment.userId === userId ? returnUrl : returnUrlOfOthers };
      return startCheckout(payment, page, { time, actor: userId });
    };
    const wait = isForAnyCustomer ? { untilKnownMs: storefrontWaitsMs } : {};
    const started = await commitWhenPayable(this.payments, this.clock, orderId, request, wait);
    const { checkout } = started;
    if (!checkout) throw new TypeError('A payment has no checkout after it was requested');

    const isOfOtherProvider = input.provider !== undefined && input.provider !== this.providers.ownerOf(checkout);
    const state = await (isOfOtherProvider ? this.leave(checkout) : this.stateOf(started, checkout));
    const payment = await this.payments.commit(orderId, this.record(checkout, state), async () => {
      if (state.status === 'paid') await this.readReports(orderId, checkout);
    });
    if (!payment) throw paymentNotFound();

    const expiresAt = endOf(started, checkout);
    const page = payment.checkout?.checkoutId === checkout.checkoutId ? payment.checkout.page : null;
    if (payment.waived) return { url: returnUrl, expiresAt };
    if (state.status === 'open' && payment.status === 'pending' && page) return { url: page.url, expiresAt };
    if (state.status === 'processing')
      throw conflict('payment_in_progress', 'The payment gateway is processing a payment of the order.');
    // The page of an earlier request has ended. The next round opens another, or says why the order cannot be paid.
    if (checkout.checkoutId !== wanted.checkoutId) return this.start(input);

    if (state.status === 'refused') throw refusal(state.code, started, this.providers);
    // This throws if the order was paid, cancelled or has expired meanwhile.
    request(payment, this.clock.now().toISOString());
    if (state.status === 'open')
      throw conflict('payment_in_progress', 'Another request has replaced the payment page of the order.');
    throw gatewayUnavailable('PaymentGateway.pages.open() says that a new page has expired already.');
  }

  /** Records what has happened on the current page of an order, or on the `named` one. With `provider`, a page of another provider is left alone. */
  async follow(orderId: string, named?: NamedPage, provider?: string): Promise<PaymentState> {
    if (named) return this.followNamed(orderId, named, provider);
    if (provider !== undefined) this.expectBound(provider);
    const payment = await this.payments.read(orderId);
    if (!payment?.checkout) return payment;
    const { checkout } = payment;
    if (provider !== undefined && provider !== this.providers.ownerOf(checkout)) return payment;
    return this.apply(orderId, checkout, await this.stateOf(payment, checkout));
  }

  /** Records what has happened on a page that a provider has named, even if the page was closed. */
  private async followNamed(
    orderId: string,
    { checkoutId, pageId }: NamedPage,
    provider = this.providers.main,
  ): Promise<PaymentState> {
    const payment = await this.payments.read(orderId);
    if (!payment) return payment;
    // A payment that was restored from a backup may not know the page.
    const stored = payment.pageProviders?.[checkoutId] ?? this.providers.toStored(provider);
    const owner = this.providers.ownerOf(stored);
    if (owner !== provider) {
      const message = `The provider ${owner} has opened this page, not ${provider}. A webhook must pass the name of its own provider to SyncPayment.`;
      throw new DomainError('invalid', pageOfOtherProvider, message);
    }
    this.expectBound(provider);
    // A page that has paid its order never changes again.
    if (payment.attempts.some(({ id }) => id === checkoutId)) return payment;
    return this.apply(orderId, { checkoutId, ...stored }, await this.gateway.pages.read(pageId, stored));
  }

  /** Tries again to close the pages that the customer has left, and records money that has arrived on them. */
  async followLeft(orderId: string): Promise<PaymentState> {
    let payment = await this.payments.read(orderId);
    for (const checkout of payment?.leftPages ?? []) {
      const isOver = this.isGone(checkout) && Date.parse(checkout.expiresAt) <= this.clock.now().getTime();
      payment = await this.apply(
        orderId,
        checkout,
        isOver ? { status: 'expired' } : await this.closeIfOpen(checkout.page, checkout),
      );
    }
    return payment;
  }

  /** Chooses the charges of a provider, or all of them without a name. */
  chargesOf(provider: string | undefined): ProviderFilter {
    return (charge) => provider === undefined || this.providers.ownerOf(charge) === provider;
  }

  private async apply(orderId: string, page: PageOwner, state: PageChange): Promise<PaymentState> {
    const payment = await this.payments.change(orderId, this.record(page, state));
    return state.status === 'paid' ? this.readReports(orderId, page) : payment;
  }

  private async readReports(orderId: string, page: AtProvider): Promise<PaymentState> {
    return (await recordReports(this.payments, this.gateway, this.clock, orderId, atProviderOf(page))).payment;
  }

  /** Opens the page if that was not done, and closes it if the order no longer waits for money. */
  private async stateOf(payment: StoredPayment, { page, ...checkout }: Checkout): Promise<PageChange> {
    if (this.isGone(checkout)) return { status: 'left' };
    const { orderId, amount, currency } = payment;
    const { pages } = this.gateway;
    const state = await (page ? pages.read(page.pageId, checkout) : pages.open({ ...checkout, orderId, amount, currency }));
    const mustClose = state.status === 'open' && payableForMs(payment, this.clock.now().getTime()) === 0;
    return mustClose ? this.close(page ?? state, checkout) : state;
  }

  /** Ends a page because the customer has chosen another provider, unless they have paid on it. */
  private async leave({ page, ...checkout }: Checkout): Promise<PageChange> {
    if (!page) return { status: 'left' };
    try {
      const state = await this.gateway.pages.read(page.pageId, checkout);
      if (state.status !== 'open') return state;
      const closed = await this.close(page, checkout);
      return closed.status === 'processing' ? { status: 'left' } : closed;
    } catch {
      // An outage is the best reason to choose another provider. The timer of the page asks again, and reports the error.
      return { status: 'left' };
    }
  }

  private async closeIfOpen(page: Pick<NamedPage, 'pageId'>, at: AtProvider): Promise<PageState> {
    const state = await this.gateway.pages.read(page.pageId, at);
    return state.status === 'open' ? this.close(page, at) : state;
  }

  private async close({ pageId }: Pick<NamedPage, 'pageId'>, at: AtProvider): Promise<PageState> {
    const state = await this.gateway.pages.close(pageId, at);
    // Some providers cannot close a page. Its timer would then be due again at once, until the page expires by itself.
    return state.status === 'open' ? { status: 'processing' } : state;
  }

  private record(page: PageOwner, state: PageChange): (payment: PaymentState) => readonly PaymentEvent[] {
    const metadata = { time: this.clock.now().toISOString(), actor: 'payment' };
    return (payment) => (payment ? recordPage(payment, page, state, metadata, this.settings.waiverLimits) : []);
  }

  /** The provider for a new page. */
  private choose(name: string | undefined): string {
    const names = this.providers.offered.map((provider) => provider.name);
    const [first] = names;
    if (first === undefined) throw conflict('payment_not_payable', 'The payment gateway has no payment pages.');
    if (name !== undefined && !names.includes(name)) throw invalidField('provider', `must be one of ${names.join(', ')}`);
    return name ?? first;
  }

  private expectBound(name: string): void {
    if (!this.providers.isBound(name)) throw invalidField('provider', 'must be the name of a payment provider of this shop');
  }

  private isGone(page: AtProvider): boolean {
    return !this.providers.isBound(this.providers.ownerOf(page));
  }
}

/** A page is closed early when its payment expires. */
const endOf = ({ expiresAt }: StoredPayment, checkout: Checkout): string =>
  expiresAt !== null && expiresAt < checkout.expiresAt ? expiresAt : checkout.expiresAt;

const refusal = (code: string, payment: StoredPayment, { offered }: ProviderNames): DomainError => {
  if (code === 'amount_too_small') return amountTooSmall(payment, { hasOtherProviders: offered.length > 1 });
  if (code === failures.unknown) return gatewayUnavailable();
  return new DomainError('payment-required', 'checkout_refused', `The payment gateway did not open a payment page: ${code}.`);
};
