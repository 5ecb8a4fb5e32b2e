import type { Clock } from '@ordermill/kernel';
import { openUnpaidCase, withdrawReceipt } from '../../domain/collecting/withdrawal.js';
import { decideCredit } from '../../domain/credit.js';
import { isOnCredit, type PaymentState, type StoredPayment } from '../../domain/payment.js';
import { type AdminRequest, changeAsAdmin } from '../change-as-admin.js';
import type { CreditRepository, PaymentRepository, UnitOfWork } from '../ports/repositories.js';

/** Takes back a transfer or cash payment that an admin recorded by mistake. It never calls the gateway. */
export class WithdrawPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly credits: CreditRepository,
    private readonly clock: Clock,
    private readonly unitOfWork: UnitOfWork,
  ) {}

  /** Safe to repeat. An invoice that is open again uses its customer's credit again, in the same transaction. */
  execute(input: AdminRequest & { readonly attempt?: number | undefined }): Promise<StoredPayment> {
    return this.unitOfWork.run(async () => {
      const payment = await changeAsAdmin(this.payments, this.clock, input, (stored, metadata) =>
        withdrawReceipt(stored, input.attempt, metadata),
      );
      if (!isOnCredit(payment)) return payment;
      const { orderId, userId, amount, currency } = payment;
      const at = this.clock.now().toISOString();
      await this.credits.change(userId, (credit) => decideCredit({ type: 'restore', orderId, amount, currency, at }, credit));
      return payment;
    });
  }

  /** Only the order service knows whether goods had left, and it says so with `order.found-unpaid` after the withdrawal. */
  openCase(orderId: string): Promise<PaymentState> {
    const metadata = { time: this.clock.now().toISOString(), actor: 'payment' };
    return this.payments.change(orderId, (payment) => (payment ? openUnpaidCase(payment, metadata) : []));
  }
}
