import type { Clock } from '@ordermill/kernel';
import { chargeOf, isOfManualSurplus, type StoredPayment } from '../../domain/payment.js';
import { confirmRefund, discardRefund, refundOf, retryRefund } from '../../domain/refunds/refunds.js';
import { changeAsAdmin } from '../change-as-admin.js';
import type { PaymentRepository } from '../ports/repositories.js';
import { atProviderOf } from '../record-reports.js';
import type { CarryOutRefunds } from './carry-out-refunds.js';
import { changed, type ChangedRefund } from './refund-payment.js';

export interface StoppedRefundInput {
  readonly orderId: string;
  readonly refundId: string;
  readonly admin: string;
}

/** What an admin can do with a refund that has failed. */
export class ResolveStoppedRefund {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly refunds: CarryOutRefunds,
    private readonly clock: Clock,
  ) {}

  async retry(input: StoppedRefundInput): Promise<ChangedRefund> {
    const { refundId } = input;
    const stored = await changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      retryRefund(payment, refundId, metadata),
    );
    return changed(stored, refundId);
  }

  /** `reference` identifies the money that was returned outside the gateway. */
  async confirm(input: StoppedRefundInput & { readonly reference: string }): Promise<ChangedRefund> {
    await this.askGateway(input);
    const stored = await changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      confirmRefund(payment, input, metadata),
    );
    return changed(stored, input.refundId);
  }

  async discard(input: StoppedRefundInput): Promise<StoredPayment> {
    await this.askGateway(input);
    return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      discardRefund(payment, input.refundId, metadata),
    );
  }

  /** Commits on its own, so that the news stay when the admin's request is refused. */
  private async askGateway({ orderId, refundId }: StoppedRefundInput): Promise<void> {
    const payment = await this.payments.read(orderId);
    if (payment && isOfManualSurplus(payment, refundId.toLowerCase())) return;
    const charge = payment && chargeOf(payment, refundOf(payment, refundId));
    await this.payments.commit(
      orderId,
      () => [],
      () => this.refunds.reconcile(orderId, charge && atProviderOf(charge)),
    );
  }
}
