import { confirmBody } from '@ordermill/contracts';
import { orderIdParam, text } from '@ordermill/contracts/internal';
import { type Clock, formatMoney, parseInput } from '@ordermill/kernel';
import type { Receipt } from '../../domain/collecting/receipts.js';
import { decideCredit } from '../../domain/credit.js';
import { decide } from '../../domain/decide.js';
import { leftOf, type Payment, type PaymentState, type StoredPayment } from '../../domain/payment.js';
import { anonymizeReference } from '../../domain/typed-references.js';
import type { CreditRepository, PaymentRepository } from '../ports/repositories.js';
import { commitWhenPayable } from './commit-when-payable.js';
import type { PayOnPage } from './pay-on-page.js';

export interface ConfirmPaymentInput extends Receipt {
  readonly orderId: string;
  /** The admin or service that confirms it. */
  readonly confirmedBy: string;
}

const confirmInput = confirmBody.extend({ orderId: orderIdParam, confirmedBy: text(255).min(1), again: confirmBody.shape.late });

/** Records money that was received outside the gateway. If the order was on credit, its customer can use the credit again. */
export class ConfirmPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly credits: CreditRepository,
    private readonly payOnPage: Pick<PayOnPage, 'follow'>,
    private readonly clock: Clock,
  ) {}

  /**
   * Safe to repeat with the same `reference`. Pass the `amount` that arrived, so that a transfer which does not match is
   * rejected. The call commits by itself, so it does not see the uncommitted changes of a calling handler.
   */
  async execute(input: ConfirmPaymentInput): Promise<Payment> {
    const { orderId, reference, amount, late, again, confirmedBy } = parseInput(confirmInput, input);
    // The page may be paid although its webhook has not come. That payment is committed even if this request is then refused.
    await this.payments.inOwnTransaction(() => this.payOnPage.follow(orderId));

    const anonymousReference = await anonymizeReference(orderId, reference);
    const receipt = { reference, anonymousReference, amount, late, again, actor: confirmedBy };
    const receive = (payment: StoredPayment, at: string) => decide({ type: 'receive', ...receipt, at }, payment);
    return commitWhenPayable(this.payments, this.clock, orderId, receive, {
      also: (payment) => this.freeCredit(orderId, payment),
    });
  }

  /** Runs in the transaction that records the money. For an order that was not on credit, the decision changes nothing. */
  private async freeCredit(orderId: string, payment: PaymentState): Promise<void> {
    if (!payment) return;
    const { userId, currency } = payment;
    // The waived part of the invoice is no longer owed either, so it is freed together with what was paid.
    const amount = formatMoney(leftOf({ ...payment, waived: null }));
    const at = this.clock.now().toISOString();
    // Credit is freed as it is for a refund, and a debt is paid by one receipt, so a constant serves as the refund's id.
    const command = { type: 'free', orderId, refundId: 'receipt', amount, currency, at } as const;
    await this.credits.change(userId, (credit) => decideCredit(command, credit));
  }
}
