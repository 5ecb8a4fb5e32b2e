import { maximumAmount } from '@ordermill/contracts/internal';
import { type Clock, invalidField } from '@ordermill/kernel';
import { recordSurplus, withdrawSurplus } from '../../domain/collecting/surplus.js';
import type { StoredPayment } from '../../domain/payment.js';
import { anonymizeReference } from '../../domain/typed-references.js';
import { type AdminRequest, changeAsAdmin } from '../change-as-admin.js';
import type { RefundIds } from '../ports/refunds.js';
import type { PaymentRepository } from '../ports/repositories.js';

/** Records money that arrived outside the gateway and was not due, and corrects such an entry. It never calls the gateway. */
export class RecordSurplus {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly ids: RefundIds,
    private readonly clock: Clock,
  ) {}

  /** Safe to repeat with the same `reference` and `amount`. */
  async record(input: AdminRequest & { readonly reference: string; readonly amount: string | number }): Promise<StoredPayment> {
    const { orderId, reference, amount } = input;
    if (Number(amount) > Number(maximumAmount)) throw invalidField('amount', `must be at most ${maximumAmount}`);
    // Without a key, `create` returns a new id. A repeat is recognised by its reference, not by this id.
    const refundId = this.ids.create(orderId, undefined);
    const anonymousReference = await anonymizeReference(orderId, reference);
    return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      recordSurplus(payment, { refundId, reference, anonymousReference, amount }, metadata),
    );
  }

  withdraw(input: AdminRequest & { readonly refundId: string }): Promise<StoredPayment> {
    return changeAsAdmin(this.payments, this.clock, input, (payment, metadata) =>
      withdrawSurplus(payment, input.refundId, metadata),
    );
  }
}
