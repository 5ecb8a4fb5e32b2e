import type { Clock } from '@ordermill/kernel';
import type { StoredPayment } from '../../domain/payment.js';
import { confirmRefund, discardRefund, retryRefund } from '../../domain/refunds/stopped-refunds.js';
import { getRefund, getStoredRefund, isOfManualSurplus } from '../../domain/refunds/stored-refunds.js';
import { anonymizeReference } from '../../domain/typed-references.js';
import { type AdminRequest, changeAsAdmin } from '../change-as-admin.js';
import type { PaymentRepository } from '../ports/repositories.js';
import { atProviderOf, type RecordReports } from '../record-reports.js';
import type { RefundPaymentResult } from './refund-payment.js';

export interface StoppedRefundInput extends AdminRequest {
  readonly refundId: string;
}

/** What an admin can do with a refund that has stopped. */
export class ResolveStoppedRefund {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly recordReports: RecordReports,
    private readonly clock: Clock,
  ) {}

  async retry(input: StoppedRefundInput): Promise<RefundPaymentResult> {
    const stored = await changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      retryRefund(payment, input.refundId, metadata),
    );
    return { payment: stored, refund: getStoredRefund(stored, input.refundId) };
  }

  /** `reference` identifies the money that was returned outside the gateway. */
  async confirm(input: StoppedRefundInput & { readonly reference: string }): Promise<RefundPaymentResult> {
    await this.askGateway(input);
    const anonymousReference = await anonymizeReference(input.orderId, input.reference);
    const stored = await changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      confirmRefund(payment, { ...input, anonymousReference }, metadata),
    );
    return { payment: stored, refund: getStoredRefund(stored, input.refundId) };
  }

  async discard(input: StoppedRefundInput): Promise<StoredPayment> {
    await this.askGateway(input);
    return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      discardRefund(payment, input.refundId, metadata),
    );
  }

  /** Commits on its own, so that the report stays recorded if the admin's request is refused. */
  private async askGateway({ orderId, refundId }: StoppedRefundInput): Promise<void> {
    const payment = await this.payments.read(orderId);
    if (payment && isOfManualSurplus(payment, refundId.toLowerCase())) return;
    const charge = payment && getRefund(payment, refundId).charge;
    await this.payments.inOwnTransaction(() => this.recordReports.execute(orderId, charge && atProviderOf(charge)));
  }
}
