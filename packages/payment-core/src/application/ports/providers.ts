import type { Card } from '../../domain/collecting/card.js';
import type { PageState } from '../../domain/collecting/checkout.js';
import type { ChargeOutcome } from '../../domain/decide.js';
import type { AtProvider, StoredCapture } from '../../domain/payment.js';
import type { GatewayReport } from '../../domain/reports/report.js';
import type { GatewayCharge, GatewayCheckout, GatewayRefund, PaymentGateway, RefundOutcome } from './payment-gateway.js';

/**
 * The payment providers beside the main one, which `PAYMENT_GATEWAY` chooses. `PAYMENT_PROVIDERS` says which of them customers are offered.
 *
 * @example
 * const gateway = new PaywellGateway(paywell.url, paywell.key);
 * const payments = extendService(paymentModule, {
 *   wire: ({ value }) => value(PaymentProviders, { list: [{ name: 'paywell', label: 'Paywell', gateway }] }),
 * });
 */
export abstract class PaymentProviders {
  /** A binding in another service stops its start. */
  static readonly usedBy: string = 'payment';

  abstract readonly list: readonly PaymentProvider[];
}

export interface PaymentProvider {
  /** Lower-case letters, digits, `-` and `_`. It is stored with each page and charge, so never change it. */
  readonly name: string;
  /** What customers see. */
  readonly label: string;
  /** It needs `pages`. Null removes a provider that has `ownsEarlierPayments`, without handing those payments to the main provider. */
  readonly gateway: PaymentGateway | null;
  /** Whether this provider took the payments from before the shop had a list. By default they belong to the main provider. */
  readonly ownsEarlierPayments?: boolean | undefined;
}

/** The one gateway that the use cases see. It is a `PaymentGateway` whose calls also say which provider they are for. */
export interface RoutedGateway {
  /** The provider to store with a card attempt. */
  readonly forCards?: AtProvider;
  charge(charge: GatewayCharge & AtProvider, card: Card): Promise<ChargeOutcome>;
  resolve(charge: GatewayCharge & AtProvider): Promise<ChargeOutcome>;
  refund(refund: GatewayRefund & AtProvider): Promise<RefundOutcome>;
  /** Resolves with undefined if the charge's provider gives no reports, or is gone. */
  report?(capture: StoredCapture): Promise<GatewayReport | undefined>;
  supportsAmount(charge: Pick<GatewayCharge, 'amount' | 'currency'> & AtProvider): boolean;
}

/** As `PaymentPages`, for the pages of all providers. The methods reject for a provider that is gone. */
export interface RoutedPages {
  open(checkout: GatewayCheckout & AtProvider): Promise<PageState>;
  read(pageId: string, at: AtProvider): Promise<PageState>;
  close(pageId: string, at: AtProvider): Promise<PageState>;
}

/** The names of the shop's providers. */
export interface ProviderNames {
  readonly main: string;
  /** Those on whose pages customers can pay, the default first. */
  readonly offered: readonly Pick<PaymentProvider, 'name' | 'label'>[];
  isBound(name: string): boolean;
  /** The provider of a stored page or charge, even if it was stored without one. */
  ownerOf(stored: AtProvider): string;
  /** What to store for a provider. A shop without a list stores nothing. */
  toStored(name: string): AtProvider;
}
