import type { ChargeOutcome } from '../../domain/collecting/attempts.js';
import type { Card } from '../../domain/collecting/card.js';
import type { AtProvider, StoredCapture } from '../../domain/payment.js';
import type { GatewayReport } from '../../domain/reports/report.js';
import type { GatewayCharge, GatewayRefund, PaymentGateway, RefundOutcome } from './payment-gateway.js';

/**
 * The payment providers beside the main one, which `PAYMENT_GATEWAY` chooses. `PAYMENT_PROVIDERS` says which of them customers
 * are offered. Bind the whole list in one place, because a later binding replaces an earlier one.
 *
 * The main provider is labelled "Card". To give your own main provider another label, move it into the list under the name
 * `custom`, and bind no `PaymentGateway`.
 *
 * @example
 * const gateway = new PaywellGateway(paywell.url, paywell.key);
 * const payments = extendService(paymentModule, {
 *   wire: ({ value }) => value(PaymentProviders, { list: [{ name: 'paywell', label: 'Paywell', gateway }] }),
 * });
 */
export abstract class PaymentProviders {
  /** Any other service that binds this class refuses to start. */
  static readonly usedBy: string = 'payment';

  abstract readonly list: readonly PaymentProvider[];
}

export interface PaymentProvider {
  /** Up to 40 lower-case letters, digits, `-` and `_`. It is stored with each page and charge, so never change it. */
  readonly name: string;
  /** What customers see. */
  readonly label: string;
  /** It needs `pages`. Null removes a provider that has `ownsEarlierPayments`, without handing those payments to the main provider. */
  readonly gateway: PaymentGateway | null;
  /** Whether this provider took the payments from before the shop had a list. By default they belong to the main provider. */
  readonly ownsEarlierPayments?: boolean | undefined;
}

/** Charges and refunds at any provider. It is a `PaymentGateway` whose calls also say which provider they are for. */
export abstract class RoutedGateway {
  /** The provider to store with a card attempt. */
  abstract readonly forCards: AtProvider;
  abstract charge(charge: GatewayCharge & AtProvider, card: Card): Promise<ChargeOutcome>;
  abstract resolve(charge: GatewayCharge & AtProvider): Promise<ChargeOutcome>;
  abstract refund(refund: GatewayRefund & AtProvider): Promise<RefundOutcome>;
  /** Resolves with undefined if the charge's provider gives no reports, or is gone. */
  abstract report(capture: StoredCapture): Promise<GatewayReport | undefined>;
  abstract supportsAmount(charge: Pick<GatewayCharge, 'amount' | 'currency'> & AtProvider): boolean;
}

/** The shop's providers, by name. */
export abstract class ProviderDirectory {
  abstract readonly main: string;
  /** Those on whose pages customers can pay, the default first. */
  abstract readonly offered: readonly Pick<PaymentProvider, 'name' | 'label'>[];
  abstract readonly hasFurtherProviders: boolean;
  /** Undefined if the shop does not have this provider, or has removed it. */
  abstract findGateway(name: string): PaymentGateway | undefined;
  /** The gateway of a stored page or charge. Throws DomainError if its provider is gone. */
  abstract getGateway(stored: AtProvider): PaymentGateway;
  /** The provider of a stored page or charge, even if it was stored without one. */
  abstract ownerOf(stored: AtProvider): string;
  /** What to store for a provider. A shop without a list stores nothing. */
  abstract toStored(name: string): AtProvider;
}
