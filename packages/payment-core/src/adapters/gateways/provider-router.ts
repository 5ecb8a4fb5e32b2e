// Sends each call to the provider of its charge, and never to another. A provider's gateway does not see the property `provider`.
import type { GatewayCharge, GatewayRefund, PaymentGateway, RefundOutcome } from '../../application/ports/payment-gateway.js';
import type { ProviderDirectory, RoutedGateway } from '../../application/ports/providers.js';
import type { ChargeOutcome } from '../../domain/collecting/attempts.js';
import type { Card } from '../../domain/collecting/card.js';
import { type AtProvider, onlyProvider, type StoredCapture } from '../../domain/payment.js';
import { failures } from '../../domain/refunds/refund.js';
import type { GatewayReport } from '../../domain/reports/report.js';

export class ProviderRouter implements RoutedGateway {
  readonly forCards: AtProvider;

  constructor(private readonly providers: ProviderDirectory) {
    this.forCards = providers.toStored(providers.main);
  }

  async charge({ provider, ...charge }: GatewayCharge & AtProvider, card: Card): Promise<ChargeOutcome> {
    return this.providers.getGateway(onlyProvider({ provider })).charge(charge, card);
  }

  async resolve({ provider, ...charge }: GatewayCharge & AtProvider): Promise<ChargeOutcome> {
    return this.providers.getGateway(onlyProvider({ provider })).resolve(charge);
  }

  async refund({ provider, ...refund }: GatewayRefund & AtProvider): Promise<RefundOutcome> {
    return this.findGateway(provider)?.refund(refund) ?? { status: 'failed', code: failures.providerGone };
  }

  async report({ provider, ...capture }: StoredCapture): Promise<GatewayReport | undefined> {
    return this.findGateway(provider)?.report?.(capture);
  }

  supportsAmount({ provider, ...charge }: Pick<GatewayCharge, 'amount' | 'currency'> & AtProvider): boolean {
    return this.findGateway(provider)?.supportsAmount(charge) ?? true;
  }

  private findGateway(provider: string | undefined): PaymentGateway | undefined {
    return this.providers.findGateway(this.providers.ownerOf(onlyProvider({ provider })));
  }
}
