import { DomainError } from '@ordermill/kernel';
import type {
  GatewayCharge,
  GatewayRefund,
  PaymentGateway,
  PaymentPages,
  RefundOutcome,
} from '../../application/ports/payment-gateway.js';
import type { RoutedGateway, RoutedPages } from '../../application/ports/providers.js';
import type { Card } from '../../domain/collecting/card.js';
import type { ChargeOutcome } from '../../domain/decide.js';
import { type AtProvider, conflict, failures, onlyProvider, type StoredCapture } from '../../domain/payment.js';
import type { GatewayReport } from '../../domain/reports/report.js';
import type { ProviderList } from './provider-list.js';

/** Sends each call to the provider of its page or charge, and never to another. A provider's gateway does not see the property `provider`. */
export class ProviderRouter implements RoutedGateway {
  readonly forCards: AtProvider;

  readonly pages: RoutedPages = {
    open: async ({ provider, ...checkout }) => this.pagesOf(provider).open(checkout),
    read: async (pageId, { provider }) => this.pagesOf(provider).read(pageId),
    close: async (pageId, { provider }) => this.pagesOf(provider).close(pageId),
  };

  constructor(private readonly providers: ProviderList) {
    this.forCards = providers.toStored(providers.main);
  }

  async charge({ provider, ...charge }: GatewayCharge & AtProvider, card: Card): Promise<ChargeOutcome> {
    return this.get(provider).charge(charge, card);
  }

  async resolve({ provider, ...charge }: GatewayCharge & AtProvider): Promise<ChargeOutcome> {
    return this.get(provider).resolve(charge);
  }

  async refund({ provider, ...refund }: GatewayRefund & AtProvider): Promise<RefundOutcome> {
    return this.find(provider)?.refund(refund) ?? { status: 'failed', code: failures.providerGone };
  }

  async report({ provider, ...capture }: StoredCapture): Promise<GatewayReport | undefined> {
    return this.find(provider)?.report?.(capture);
  }

  supportsAmount({ provider, ...charge }: Pick<GatewayCharge, 'amount' | 'currency'> & AtProvider): boolean {
    return this.find(provider)?.supportsAmount(charge) ?? true;
  }

  private pagesOf(provider: string | undefined): PaymentPages {
    const { pages } = this.get(provider);
    if (!pages) throw conflict('payment_not_payable', 'The payment gateway has no payment pages.');
    return pages;
  }

  private get(provider: string | undefined): PaymentGateway {
    const gateway = this.find(provider);
    if (gateway) return gateway;
    const name = this.nameOf(provider);
    const message = `The shop no longer has the payment provider ${name}, which may still take money for this order.`;
    throw new DomainError('unavailable', 'gateway_unavailable', message);
  }

  private find(provider: string | undefined): PaymentGateway | undefined {
    return this.providers.findGateway(this.nameOf(provider));
  }

  private nameOf(provider: string | undefined): string {
    return this.providers.ownerOf(onlyProvider({ provider }));
  }
}
