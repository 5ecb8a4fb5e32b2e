import { DomainError, isError } from '@ordermill/kernel';
import type { ChargeOutcome } from '../../domain/collecting/attempts.js';
import type { Card } from '../../domain/collecting/card.js';
import type { PageState } from '../../domain/collecting/checkout.js';
import type { OrderLabel } from '../../domain/events.js';
import type { Capture, Charge, Checkout } from '../../domain/payment.js';
import type { GatewayReport } from '../../domain/reports/report.js';

/**
 * Moves money at one payment provider. A provider with payment pages implements only `pages` and `refund`. All methods are
 * idempotent, across processes too, and reject with `gatewayUnavailable()` if the outcome is unknown.
 *
 * List your gateway in `PaymentProviders`. Or bind it as this class and set `PAYMENT_GATEWAY=custom`, which makes it the main
 * provider, with the name `custom` and the label "Card". Outside production, that binding replaces the simulated gateway without
 * the setting.
 *
 * Amounts are decimal strings, and ids are strings of 1 to 255 characters. You receive currencies in upper case, and may answer
 * in any letter case. An invalid answer counts as an unknown outcome: the request fails with 503, the log names the method and
 * the field, and the gateway is asked again later. The same holds for a call that exceeds `PAYMENT_GATEWAY_TIMEOUT_MS`. After a
 * timeout, each replica lets only ten calls wait until the provider answers again, and fails the others at once, so that other
 * providers are not held up.
 *
 * @example
 * class PaywellGateway extends PaymentGateway {
 *   override readonly pages: PaymentPages = {
 *     open: async (checkout) => stateOf(await paywell.createPayment(checkout, { idempotencyKey: checkout.checkoutId })),
 *     read: async (pageId) => stateOf(await paywell.getPayment(pageId)),
 *     close: async (pageId) => stateOf(await paywell.cancelPayment(pageId)),
 *   };
 *
 *   override refund({ reference, amount, refundId, refusals }: GatewayRefund): Promise<RefundOutcome> {
 *     return paywell.refund(reference, amount, { idempotencyKey: `${refundId}-${refusals}` });
 *   }
 * }
 */
export abstract class PaymentGateway {
  /** Any other service that binds this class refuses to start. */
  static readonly usedBy: string = 'payment';

  /** Absent if the gateway has no payment pages. */
  declare readonly pages?: PaymentPages;
  /**
   * Charges the card once for each attempt. Only `CARD_ENTRY=direct` needs it, together with `resolve`. The default declines
   * every card. Card numbers always go to the main provider. Never put `card.details()` into a log or an error.
   */
  charge(_charge: GatewayCharge, _card: Card): Promise<ChargeOutcome> {
    return Promise.resolve({ status: 'declined', code: 'not_processed' });
  }
  /**
   * Finds out the outcome of an attempt, 15 seconds after a `charge` without an answer, or sooner if a webhook passes `attemptId`
   * to `SyncPayment`. If the provider has not seen the attempt, decline it, and make sure that a delayed request can no longer
   * charge it.
   */
  resolve(_charge: GatewayCharge): Promise<ChargeOutcome> {
    return Promise.resolve({ status: 'declined', code: 'not_processed' });
  }
  /**
   * Returns money once for each `refundId` and `refusals`, however much later the request is repeated. It is called only for
   * refunds that Ordermill has created, and never with one of the provider's refund ids.
   *
   * Store `refundId` and `refusals` in the refund's metadata. A refund that `report` lists with them is not requested again. Any
   * other pending refund is requested again after ten minutes and then ever less often, and an unanswered one until the provider
   * is back.
   */
  abstract refund(refund: GatewayRefund): Promise<RefundOutcome>;
  /**
   * All refunds and disputes of a charge. Without it, chargebacks and refunds in the provider's dashboard are invisible. It is
   * called in `SyncPayment`, before a refund is sent, and while a refund or dispute is open.
   *
   * List pending refunds too. A dashboard refund is followed through this report alone, and Ordermill's own refunds stop if they
   * stay pending without being listed.
   */
  report?(capture: Capture): Promise<GatewayReport>;
  /**
   * Whether the gateway can charge and refund exactly this amount. Override it if the provider uses fewer decimals than ISO 4217
   * for a currency. An admin's refund of an unsupported amount is then refused, and refunds for items are rounded.
   */
  supportsAmount(_charge: Pick<GatewayCharge, 'amount' | 'currency'>): boolean {
    return true;
  }
}

/** Pages of the gateway on which customers enter their cards. The methods are idempotent, as those of the gateway are. */
export interface PaymentPages {
  /** Opens one page for each checkout. It is repeated until an answer has named the page or ended it. */
  open(checkout: GatewayCheckout): Promise<PageState>;
  /**
   * Resolve with `processing` only if the customer has finished paying, because the order then waits instead of expiring. If that
   * payment fails, resolve with `expired`, or with `open` if the customer can try again on the page. The usual deadline then
   * applies again. A processing page is read even after its order was cancelled or paid another way, and its money goes back.
   */
  read(pageId: string): Promise<PageState>;
  /**
   * Resolves with `expired` if the page can no longer be paid, `paid` if it was paid first, and `processing` if money may still
   * arrive. The order does not wait for that money. It is called after `read` has answered `open`, when the order is cancelled,
   * expires or is paid another way, or when the customer chooses another provider.
   */
  close(pageId: string): Promise<PageState>;
}

export type GatewayCheckout = Omit<Checkout, 'page' | 'provider'> & Pick<GatewayCharge, 'orderId' | 'amount' | 'currency'>;

export interface GatewayCharge {
  /** The idempotency key. */
  readonly attemptId: string;
  readonly orderId: string;
  /** More than zero. */
  readonly amount: string;
  readonly currency: string;
  /** When the attempt was recorded. Gateways forget idempotency keys after some time. */
  readonly startedAt: string;
  readonly label?: OrderLabel | undefined;
}

export interface GatewayRefund {
  readonly orderId: string;
  /** The idempotency key, together with `refusals`. */
  readonly refundId: string;
  /** How often the gateway refused this refund. */
  readonly refusals: number;
  /** The gateway's id of the charge. */
  readonly reference: string;
  readonly amount: string;
  readonly currency: string;
}

/**
 * A pending refund succeeds or fails later: request it again to find out. If the provider holds it until the merchant acts, `pendingReason` says why,
 * such as `insufficient_funds`, and null says that this has ended.
 */
export type RefundOutcome =
  | { readonly status: 'succeeded' | 'pending'; readonly pendingReason?: string | null | undefined }
  | { readonly status: 'failed'; readonly code: string };

/** Says that the outcome of a request is unknown. `cause` can be anything that was caught. It is logged, so it must not contain card data. */
export const gatewayUnavailable = (cause?: unknown): DomainError =>
  new DomainError(
    'unavailable',
    'gateway_unavailable',
    'The payment gateway did not answer. Check the status of the payment in a moment.',
    { cause: asLoggedCause(cause) },
  );

/** The log shows only causes that are errors, and some SDKs throw strings or plain objects. */
const asLoggedCause = (cause: unknown): unknown => {
  if (isError(cause)) return cause;
  const message = typeof cause === 'object' && cause !== null && 'message' in cause ? cause.message : cause;
  return typeof message === 'string' ? new Error(message) : cause;
};

/** The code of a page that was refused because of the shop's request or account, which the customer cannot change. */
export const shopProblem = 'shop_problem';

/** The portal shows this message to the customer. */
export const amountTooSmall = ({ amount, currency }: Charge, { hasOtherProviders = false } = {}): DomainError => {
  const advice = hasOtherProviders ? 'Choose another way to pay.' : 'Ask the shop for another way to pay.';
  const message = `${amount} ${currency} is below the minimum of this payment method. ${advice}`;
  return new DomainError('payment-required', 'amount_too_small', message);
};
