// Sends each call to the provider of its page or charge, and never to another. A provider's gateway does not see the property `provider`.
import { DomainError } from '@ordermill/kernel';
import type {
  GatewayCharge,
  GatewayCheckout,
  GatewayRefund,
  PaymentGateway,
  PaymentPages,
  RefundOutcome,
} from '../../application/ports/payment-gateway.js';
import type { ProviderDirectory, RoutedGateway, RoutedPages } from '../../application/ports/providers.js';
import type { ChargeOutcome } from '../../domain/collecting/attempts.js';
import type { Card } from '../../domain/collecting/card.js';
import type { PageState } from '../../domain/collecting/checkout.js';
import { type AtProvider, conflict, onlyProvider, type StoredCapture } from '../../domain/payment.js';
import { failures } from '../../domain/refunds/refund.js';
import type { GatewayReport } from '../../domain/reports/report.js';

export class ProviderRouter implements RoutedGateway {
  readonly forCards: AtProvider;

  constructor(private readonly providers: ProviderDirectory) {
    this.forCards = providers.toStored(providers.main);
  }

  async charge({ provider, ...charge }: GatewayCharge & AtProvider, card: Card): Promise<ChargeOutcome> {
    return getGateway(this.providers, provider).charge(charge, card);
  }

  async resolve({ provider, ...charge }: GatewayCharge & AtProvider): Promise<ChargeOutcome> {
    return getGateway(this.providers, provider).resolve(charge);
  }

  async refund({ provider, ...refund }: GatewayRefund & AtProvider): Promise<RefundOutcome> {
    return findGateway(this.providers, provider)?.refund(refund) ?? { status: 'failed', code: failures.providerGone };
  }

  async report({ provider, ...capture }: StoredCapture): Promise<GatewayReport | undefined> {
    return findGateway(this.providers, provider)?.report?.(capture);
  }

  supportsAmount({ provider, ...charge }: Pick<GatewayCharge, 'amount' | 'currency'> & AtProvider): boolean {
    return findGateway(this.providers, provider)?.supportsAmount(charge) ?? true;
  }
}

export class PageRouter implements RoutedPages {
  constructor(private readonly providers: ProviderDirectory) {}

  async open({ provider, ...checkout }: GatewayCheckout & AtProvider): Promise<PageState> {
    return this.pagesOf(provider).open(checkout);
  }

  async read(pageId: string, { provider }: AtProvider): Promise<PageState> {
    return this.pagesOf(provider).read(pageId);
  }

  async close(pageId: string, { provider }: AtProvider): Promise<PageState> {
    return this.pagesOf(provider).close(pageId);
  }

  private pagesOf(provider: string | undefined): PaymentPages {
    const { pages } = getGateway(this.providers, provider);
    if (!pages) throw conflict('payment_not_payable', 'The payment gateway has no payment pages.');
    return pages;
  }
}

const findGateway = (providers: ProviderDirectory, provider: string | undefined): PaymentGateway | undefined =>
  providers.findGateway(providers.ownerOf(onlyProvider({ provider })));

const getGateway = (providers: ProviderDirectory, provider: string | undefined): PaymentGateway => {
  const name = providers.ownerOf(onlyProvider({ provider }));
  const gateway = providers.findGateway(name);
  if (gateway) return gateway;
  const message = `The shop no longer has the payment provider ${name}, which may still take money for this order.`;
  throw new DomainError('unavailable', 'gateway_unavailable', message);
};
