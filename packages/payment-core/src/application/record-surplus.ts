import { maximumAmount } from '@ordermill/contracts';
import { type Clock, invalidField } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../domain/events.js';
import { paymentNotFound, type StoredPayment } from '../domain/payment.js';
import { plainReference, recordSurplus, withdrawSurplus } from '../domain/surplus.js';
import type { PaymentRepository, RefundIds } from './ports.js';

interface AdminRequest {
  readonly orderId: string;
  readonly admin: string;
}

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
    const refundId = this.ids.create(orderId, undefined);
    const anonymousReference = `erased ${this.ids.create(orderId, `surplus ${plainReference(reference)}`).slice(0, 8)}`;
    return this.change(input, (payment, metadata) =>
      recordSurplus(payment, { refundId, reference, anonymousReference, amount }, metadata),
    );
  }

  withdraw(input: AdminRequest & { readonly refundId: string }): Promise<StoredPayment> {
    return this.change(input, (payment, metadata) => withdrawSurplus(payment, input.refundId, metadata));
  }

  private async change(
    { orderId, admin }: AdminRequest,
    decideOn: (payment: StoredPayment, metadata: EventMetadata) => readonly PaymentEvent[],
  ): Promise<StoredPayment> {
    const metadata = { time: this.clock.now().toISOString(), actor: admin };
    const payment = await this.payments.change(orderId, (state) => (state ? decideOn(state, metadata) : []));
    if (!payment) throw paymentNotFound();
    return payment;
  }
}
