import { checkoutBody, type CheckoutResponse, orderIdParam, text } from '@ordermill/contracts';
import { type Clock, DomainError, type IdGenerator, parseInput } from '@ordermill/kernel';
import { type PageState, payableForMs, recordPage, startCheckout } from '../domain/checkout.js';
import {
  type Checkout,
  conflict,
  failures,
  type PaymentEvent,
  paymentNotFound,
  type PaymentState,
  type StoredPayment,
} from '../domain/payment.js';
import { commitWhenPayable } from './commit-when-payable.js';
import { amountTooSmall, gatewayUnavailable, type PaymentGateway, type PaymentPages, type PaymentRepository } from './ports.js';
import { recordReports } from './record-reports.js';

interface CheckoutRequest {
  readonly orderId: string;
  readonly userId: string;
  /** The storefront acts for any customer. */
  readonly isStorefront: boolean;
  readonly returnUrl: string;
}

// A storefront asks right after it has placed the order, which may have to pass the voucher service first.
const storefrontWaitsMs = 5_000;

/**
 * Payments on a page of the gateway. The address of a page is handed out only after it is stored, so every page that a customer can reach has a
 * timer that follows it.
 */
export class PayOnPage {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: PaymentGateway,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
  ) {}

  /** Returns the open page of an order, or opens one. Rejects with DomainError if the order cannot be paid. */
  async start(input: CheckoutRequest): Promise<CheckoutResponse> {
    const { orderId, userId, isStorefront, returnUrl } = input;
    const pages = this.pages();
    const checkoutId = this.ids.next();
    const request = (payment: StoredPayment, time: string): readonly PaymentEvent[] => {
      if (payment.userId !== userId && !isStorefront) throw paymentNotFound();
      return startCheckout(payment, { checkoutId, returnUrl }, { time, actor: userId });
    };
    const wait = isStorefront ? { untilKnownMs: storefrontWaitsMs } : {};
    const started = await commitWhenPayable(this.payments, this.clock, orderId, request, wait);
    const { checkout } = started;
    if (!checkout) throw new TypeError('A payment has no checkout after it was requested');
    const state = await this.stateOf(pages, started, checkout);
    const payment = await this.payments.commit(orderId, this.record(checkout.checkoutId, state), async () => {
      if (state.status === 'paid') await recordReports(this.payments, this.gateway, this.clock, orderId);
    });
    if (payment?.waived) return { url: returnUrl, expiresAt: endOf(started, checkout) };
    if (state.status === 'open' && payment?.status === 'pending' && payment.checkout?.page?.pageId === state.pageId)
      return { url: payment.checkout.page.url, expiresAt: endOf(started, checkout) };
    if (state.status === 'processing')
      throw conflict('payment_in_progress', 'The payment gateway is processing a payment of the order.');
    if (state.status === 'refused' && checkout.checkoutId === checkoutId) throw refusal(state.code, started);
    // This page has ended. The next round opens another, or says why the order cannot be paid.
    return this.start(input);
  }

  /** Records what has happened on the current page of an order, or on a page that the gateway has named. */
  async follow(orderId: string, named?: { readonly checkoutId: string; readonly pageId: string }): Promise<PaymentState> {
    const payment = await this.payments.read(orderId);
    if (payment && named) {
      // A page that has paid its order never changes again.
      if (payment.attempts.some(({ id }) => id === named.checkoutId)) return payment;
      return this.apply(orderId, named.checkoutId, await this.pages().read(named.pageId));
    }
    if (!payment?.checkout) return payment;
    return this.apply(orderId, payment.checkout.checkoutId, await this.stateOf(this.pages(), payment, payment.checkout));
  }

  private async apply(orderId: string, checkoutId: string, state: PageState): Promise<PaymentState> {
    const payment = await this.payments.change(orderId, this.record(checkoutId, state));
    return state.status === 'paid' ? recordReports(this.payments, this.gateway, this.clock, orderId) : payment;
  }

  /** Opens the page if that was not done, and closes it if the order no longer waits for money. */
  private async stateOf(pages: PaymentPages, payment: StoredPayment, { page, ...checkout }: Checkout): Promise<PageState> {
    const { orderId, amount, currency } = payment;
    const state = await (page ? pages.read(page.pageId) : pages.open({ ...checkout, orderId, amount, currency }));
    const mustClose = state.status === 'open' && payableForMs(payment, this.clock.now().getTime()) === 0;
    if (!mustClose) return state;
    const closed = await pages.close(state.pageId);
    // Some providers cannot close a page. Its timer would then be due again at once, until the page expires by itself.
    return closed.status === 'open' ? { status: 'processing' } : closed;
  }

  private record(checkoutId: string, state: PageState): (payment: PaymentState) => readonly PaymentEvent[] {
    const metadata = { time: this.clock.now().toISOString(), actor: 'payment' };
    return (payment) => (payment ? recordPage(payment, checkoutId, state, metadata) : []);
  }

  private pages(): PaymentPages {
    if (!this.gateway.pages) throw conflict('payment_not_payable', 'The payment gateway has no payment pages.');
    return this.gateway.pages;
  }
}

export interface StartCheckoutInput {
  readonly orderId: string;
  /** The customer, or the service that acts for the customer. */
  readonly requestedBy: string;
  /** Where the customer goes afterwards, paid or not. Any address is accepted, so never take it from a customer's request unchecked. */
  readonly returnUrl: string;
}

const checkoutInput = checkoutBody.required().extend({ orderId: orderIdParam, requestedBy: text(255).min(1) });

/** Returns the payment page of any customer's order, as the route does for the storefront. Safe to repeat. */
export class StartCheckout {
  constructor(
    private readonly payOnPage: PayOnPage,
    private readonly settings: { readonly publicUrl: string | undefined },
  ) {}

  async execute(input: StartCheckoutInput): Promise<CheckoutResponse> {
    const { orderId, requestedBy, returnUrl } = parseInput(checkoutInput, input);
    const { url, expiresAt } = await this.payOnPage.start({ orderId, userId: requestedBy, isStorefront: true, returnUrl });
    // The simulated gateway names only a path.
    return { url: new URL(url, this.settings.publicUrl ?? returnUrl).href, expiresAt };
  }
}

/** A page is closed early when its payment expires. */
const endOf = ({ expiresAt }: StoredPayment, checkout: Checkout): string =>
  expiresAt !== null && expiresAt < checkout.expiresAt ? expiresAt : checkout.expiresAt;

const refusal = (code: string, payment: StoredPayment): DomainError => {
  if (code === 'amount_too_small') return amountTooSmall(payment);
  if (code === failures.unknown) return gatewayUnavailable();
  return new DomainError('payment-required', 'checkout_refused', `The payment gateway did not open a payment page: ${code}.`);
};
