import type { Clock } from '@ordermill/kernel';
import { type AtProvider, capturesOf, type PaymentState } from '../domain/payment.js';
import { stopUnreportedRefunds } from '../domain/refunds/sending.js';
import { reconcile } from '../domain/reports/reconcile.js';
import type { ChargeReport } from '../domain/reports/report.js';
import type { RoutedGateway } from './ports/providers.js';
import type { PaymentRepository } from './ports/repositories.js';

/** Chooses charges by their provider, so that the outage of one provider does not hold up the work of another. */
export type ProviderFilter = (charge: AtProvider) => boolean;

export const atProviderOf =
  (other: { readonly provider?: string | null }): ProviderFilter =>
  ({ provider }) =>
    provider === other.provider;

export interface RecordedReports {
  readonly payment: PaymentState;
  /** One for each charge that was read and whose provider gives reports. */
  readonly reports: readonly ChargeReport[];
}

/**
 * Records the refunds and disputes that the gateway has. Moves no money.
 *
 * A charge that we learn of late, as after a lost webhook, may already be refunded or disputed. So call this in the transaction that records
 * the charge, or the order could be sent before its refund or dispute is known.
 */
export class RecordReports {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: Pick<RoutedGateway, 'report'>,
    private readonly clock: Clock,
  ) {}

  async execute(orderId: string, isWanted: ProviderFilter = () => true): Promise<RecordedReports> {
    let payment = await this.payments.read(orderId);
    const reports: ChargeReport[] = [];
    for (const capture of payment ? capturesOf(payment).filter(isWanted) : []) {
      const report = await this.gateway.report(capture);
      const metadata = { time: this.clock.now().toISOString(), actor: 'payment' };
      if (report) reports.push({ capture, report });
      payment = await this.payments.change(orderId, (state) => {
        if (!state) return [];
        return report ? reconcile(state, capture, report, metadata) : stopUnreportedRefunds(state, capture, metadata);
      });
    }
    return { payment, reports };
  }
}
