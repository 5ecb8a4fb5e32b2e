import type { Clock } from '@ordermill/kernel';
import { closeCase, type DisputeEnd, endUnreportedDispute } from '../domain/disputes/cases.js';
import type { PaymentState, StoredPayment } from '../domain/payment.js';
import type { ChargeReport } from '../domain/reports/report.js';
import { type AdminRequest, changeAsAdmin } from './change-as-admin.js';
import type { RoutedGateway } from './ports/providers.js';
import type { PaymentRepository } from './ports/repositories.js';
import { atProviderOf, recordReports } from './record-reports.js';

export interface CloseCaseInput extends AdminRequest {
  readonly disputeId: string;
  /** Ends an open dispute that its provider no longer reports. */
  readonly outcome?: DisputeEnd['outcome'] | undefined;
}

/** Records that an admin has dealt with what a dispute has left, or has learnt how it ended. Moves no money. */
export class CloseCase {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: RoutedGateway,
    private readonly clock: Clock,
  ) {}

  async execute(input: CloseCaseInput): Promise<StoredPayment> {
    const { orderId, disputeId, outcome } = input;
    if (outcome === undefined)
      return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) => closeCase(payment, disputeId, metadata));
    const reports = await this.askGateway(orderId, disputeId);
    return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      endUnreportedDispute(payment, { disputeId, outcome }, reports, metadata),
    );
  }

  /** Commits on its own, so that the news stay when the admin's request is refused. */
  private async askGateway(orderId: string, disputeId: string): Promise<readonly ChargeReport[]> {
    let reports: readonly ChargeReport[] = [];
    const read = async (payment: PaymentState): Promise<void> => {
      const dispute = payment?.disputes?.find(({ id }) => id === disputeId);
      if (dispute)
        reports = (await recordReports(this.payments, this.gateway, this.clock, orderId, atProviderOf(dispute))).reports;
    };
    await this.payments.commit(orderId, () => [], read);
    return reports;
  }
}
