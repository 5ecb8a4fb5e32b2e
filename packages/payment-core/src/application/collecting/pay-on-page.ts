import type { CheckoutResponse } from '@ordermill/contracts';
import { type Clock, DomainError, type IdGenerator, invalidField } from '@ordermill/kernel';
import { paymentIsProcessing } from '../../domain/collecting/attempts.js';
import {
  expectPayableOnPage,
  findPayablePage,
  type PageChange,
  pageClosesAt,
  type PageReading,
  type PageRules,
  recordPage,
  startCheckout,
} from '../../domain/collecting/checkout.js';
import type { PaymentEvent } from '../../domain/events.js';
import { type AtProvider, conflict, paymentNotFound, type PaymentState, type StoredPayment } from '../../domain/payment.js';
import { failures } from '../../domain/refunds/refund.js';
import { amountTooSmall, gatewayUnavailable, shopProblem } from '../ports/payment-gateway.js';
import type { ProviderDirectory } from '../ports/providers.js';
import type { RefundIds } from '../ports/refunds.js';
import type { PaymentRepository } from '../ports/repositories.js';
import { atProviderOf, type ProviderFilter, type RecordReports } from '../record-reports.js';
import type { CheckPage } from './check-page.js';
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
    private readonly providers: ProviderDirectory,
    private readonly checkPage: CheckPage,
    private readonly recordReports: RecordReports,
    private readonly ids: IdGenerator,
    private readonly refundIds: RefundIds,
    private readonly clock: Clock,
    private readonly settings: PageRules,
  ) {}

  /** Returns the open page of an order, or opens at most one. Rejects with DomainError if the order cannot be paid. */
  async start(request: CheckoutRequest): Promise<CheckoutResponse> {
    const newCheckoutId = this.ids.next();
    const before = await this.commitCheckout(request, newCheckoutId);
    const { checkout } = before;
    if (!checkout) throw new TypeError('A payment has no checkout after it was requested');

    const switchesProvider = !this.belongsTo(checkout, request.provider);
    const state = await (switchesProvider
      ? this.checkPage.closeBeforeLeaving(before, checkout)
      : this.checkPage.syncCurrent(before, checkout));
    const { orderId } = before;
    const payment = await this.commitState(orderId, checkout, state);

    const expiresAt = pageClosesAt(payment, checkout);
    if (payment.waived) return { url: request.returnUrl, expiresAt, orderId };
    const page = findPayablePage(payment, checkout);
    if (state.status === 'open' && page) return { url: page.url, expiresAt, orderId };
    if (state.status === 'processing' || state.status === 'unclosed') throw paymentIsProcessing();
    // The page of an earlier request has ended, so there is room for a new one.
    if (checkout.checkoutId !== newCheckoutId) return this.start(request);
    return this.rejectNewPage(request, payment, state);
  }

  /** Records what has happened on the current page of an order, or on the `named` one. With `provider`, a page of another provider is left alone. */
  async follow(orderId: string, named?: NamedPage, provider?: string): Promise<PaymentState> {
    if (named) return this.followNamed(orderId, named, provider);
    if (provider !== undefined) this.expectBound(provider);
    const payment = await this.payments.read(orderId);
    if (!payment?.checkout || !this.belongsTo(payment.checkout, provider)) return payment;
    return this.recordState(orderId, payment.checkout, await this.checkPage.syncCurrent(payment, payment.checkout));
  }

  /** Tries again to close the pages that the customer has left, and records money that has arrived on them. */
  async followLeft(orderId: string): Promise<PaymentState> {
    let payment = await this.payments.read(orderId);
    for (const checkout of payment?.leftPages ?? []) {
      payment = await this.recordState(orderId, checkout, await this.checkPage.closeAfterLeaving(checkout));
    }
    return payment;
  }

  /** Chooses the charges of a provider, or all of them without a name. */
  chargesOf(provider: string | undefined): ProviderFilter {
    return (charge) => this.belongsTo(charge, provider);
  }

  /** Stores a new checkout before the provider is called, unless the payment has one. */
  private commitCheckout(request: CheckoutRequest, checkoutId: string): Promise<StoredPayment> {
    const { orderId, userId, returnUrl, returnUrlOfOthers = returnUrl } = request;
    const provider = this.providers.toStored(this.chooseProvider(request.provider));
    const decideOn = (payment: StoredPayment, time: string): readonly PaymentEvent[] => {
      expectAccess(request, payment);
      const checkout = { checkoutId, ...provider, returnUrl: payment.userId === userId ? returnUrl : returnUrlOfOthers };
      return startCheckout(payment, checkout, { time, actor: userId });
    };
    const wait = actsForAnyCustomer(request) ? { untilKnownMs: storefrontWaitsMs } : {};
    return commitWhenPayable(this.payments, this.clock, orderId, decideOn, wait);
  }

  /** Says why the page that this request has just asked for cannot be paid. */
  private rejectNewPage(request: CheckoutRequest, payment: StoredPayment, state: PageChange): never {
    if (state.status === 'refused') throw refusal(state.code, payment, this.providers);
    // While the provider answered, the order may have been erased, paid or cancelled, or have expired.
    expectAccess(request, payment);
    expectPayableOnPage(payment, this.clock.now().getTime());
    if (state.status === 'open')
      throw conflict('payment_in_progress', 'Another request has replaced the payment page of the order.');
    throw gatewayUnavailable('PaymentGateway.pages.open() says that a new page has expired already.');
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
    return this.recordState(orderId, { checkoutId, pageId, ...stored }, await this.checkPage.readNamed(pageId, stored));
  }

  /** Money on a page is recorded together with its refunds and disputes, so that an order whose money is going back is not sent. */
  private async recordState(orderId: string, page: PageReading, state: PageChange): Promise<PaymentState> {
    const payment = await this.payments.change(orderId, this.decideOnState(page, state));
    if (state.status !== 'paid') return payment;
    return (await this.recordReports.execute(orderId, atProviderOf(page))).payment;
  }

  /** As `recordState`, in a transaction of its own, so that the state stays if the request is then refused. */
  private async commitState(orderId: string, page: PageReading, state: PageChange): Promise<StoredPayment> {
    const payment = await this.payments.commit(orderId, this.decideOnState(page, state), async () => {
      if (state.status === 'paid') await this.recordReports.execute(orderId, atProviderOf(page));
    });
    if (!payment) throw paymentNotFound();
    return payment;
  }

  private decideOnState(page: PageReading, state: PageChange): (payment: PaymentState) => readonly PaymentEvent[] {
    const metadata = { time: this.clock.now().toISOString(), actor: 'payment' };
    return (payment) => {
      if (!payment) return [];
      if (state.status !== 'paid') return recordPage(payment, page, state, metadata, this.settings);
      const chargeId = this.refundIds.create(
        payment.orderId,
        `charge ${this.providers.ownerOf(page)} ${state.capture.reference}`,
      );
      return recordPage(payment, { ...page, chargeId }, state, metadata);
    };
  }

  private chooseProvider(name: string | undefined): string {
    const names = this.providers.offered.map((provider) => provider.name);
    const [first] = names;
    if (first === undefined) throw conflict('payment_not_payable', 'The payment gateway has no payment pages.');
    if (name !== undefined && !names.includes(name)) throw invalidField('provider', `must be one of ${names.join(', ')}`);
    return name ?? first;
  }

  private expectBound(name: string): void {
    if (!this.providers.findGateway(name)) throw invalidField('provider', 'must be the name of a payment provider of this shop');
  }

  /** A request that names no provider accepts any. */
  private belongsTo(stored: AtProvider, provider: string | undefined): boolean {
    return provider === undefined || this.providers.ownerOf(stored) === provider;
  }
}

const actsForAnyCustomer = ({ isStorefront, isAdmin = false }: CheckoutRequest): boolean => isStorefront || isAdmin;

const expectAccess = (request: CheckoutRequest, payment: StoredPayment): void => {
  if (payment.userId !== request.userId && !actsForAnyCustomer(request)) throw paymentNotFound();
};

const refusal = (code: string, payment: StoredPayment, { offered }: ProviderDirectory): DomainError => {
  if (code === 'amount_too_small') return amountTooSmall(payment, { hasOtherProviders: offered.length > 1 });
  if (code === failures.unknown) return gatewayUnavailable();
  const message =
    code === shopProblem
      ? 'The shop has a problem with this payment method. Nothing was charged. Ask the shop for another way to pay.'
      : `The payment gateway did not open a payment page: ${code}.`;
  return new DomainError('payment-required', 'checkout_refused', message);
};
