import { unbalancedCase } from '@ordermill/contracts/internal';
import type { Clock } from '@ordermill/kernel';
import { acceptImbalance } from '../domain/balance/unbalanced-case.js';
import { closeCase, type DisputeEnd, endUnreportedDispute } from '../domain/disputes/cases.js';
import type { StoredPayment } from '../domain/payment.js';
import type { ChargeReport } from '../domain/reports/report.js';
import { type AdminRequest, changeAsAdmin } from './change-as-admin.js';
import type { PaymentRepository } from './ports/repositories.js';
import { atProviderOf, type RecordReports } from './record-reports.js';

export interface CloseCaseInput extends AdminRequest {
  readonly disputeId: string;
  /** Ends an open dispute that its provider no longer reports. */
  readonly outcome?: DisputeEnd['outcome'] | undefined;
  /** The amount of the case `unbalanced`, as the admin has seen it. */
  readonly amount?: string | undefined;
}

/** Records that an admin has dealt with a case, or has learnt how a dispute ended. Moves no money. */
export class CloseCase {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly recordReports: RecordReports,
    private readonly clock: Clock,
  ) {}

  async execute(input: CloseCaseInput): Promise<StoredPayment> {
    const { orderId, disputeId, outcome, amount } = input;
    if (disputeId === unbalancedCase && outcome === undefined)
      return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) => acceptImbalance(payment, amount, metadata));
    if (outcome === undefined)
      return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) => closeCase(payment, disputeId, metadata));
    const reports = await this.askGateway(orderId, disputeId);
    return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      endUnreportedDispute(payment, { disputeId, outcome }, reports, metadata),
    );
  }

  /** Commits on its own, so that the report stays recorded if the admin's request is refused. */
  private async askGateway(orderId: string, disputeId: string): Promise<readonly ChargeReport[]> {
    const recorded = await this.payments.inOwnTransaction(async () => {
      const payment = await this.payments.read(orderId);
      const dispute = payment?.disputes?.find(({ id }) => id === disputeId);
      return dispute && this.recordReports.execute(orderId, atProviderOf(dispute));
    });
    return recorded?.reports ?? [];
  }
}
