import type { Dispute, PaymentResponse, Refund } from '@ordermill/contracts';
import { formatMoney } from '@ordermill/kernel';
import type { AdminDetails } from '../../application/ports/back-office.js';
import type { ProviderDirectory } from '../../application/ports/providers.js';
import { receiptOfAttempt } from '../../domain/collecting/receipts.js';
import { repayableOf } from '../../domain/disputes/repayment.js';
import { chargedBackBy } from '../../domain/disputes/stored-disputes.js';
import { hasChargeback, leftOf, onlyProvider, type Payment, type StoredPayment } from '../../domain/payment.js';

/** Turns stored payments into the bodies of responses. */
export class PaymentResponses {
  constructor(private readonly providers: Pick<ProviderDirectory, 'ownerOf'>) {}

  /** Copies only these properties, because a stored payment has more. */
  payment(payment: Payment, forAdmin?: AdminDetails): PaymentResponse {
    const { orderId, amount, currency, status, reason, policy, attempts, refunds, withdrawal, createdAt, updatedAt } = payment;
    return {
      orderId,
      amount,
      currency,
      status,
      reason,
      policy,
      attempts: attempts.map(({ provider: _provider, ...attempt }) => ({ ...attempt, receipt: receiptOfAttempt(attempt) })),
      refunds: refunds.map((refund) => this.refund(refund, payment, forAdmin)),
      disputes: (payment.disputes ?? []).map((dispute) => this.dispute(dispute, payment)),
      waived: payment.waived ?? formatMoney({ minor: 0, currency }),
      ...(withdrawal && { withdrawal: { amount: withdrawal.amount, createdAt: withdrawal.createdAt } }),
      ...describeSlowPayment(payment),
      ...(forAdmin && { gatewayId: forAdmin.gatewayId }),
      provider: this.providerOfPayment(payment),
      createdAt,
      updatedAt,
    };
  }

  refund(stored: Refund, payment: Payment, forAdmin?: Pick<AdminDetails, 'notes' | 'requestedBy'>): Refund {
    const { failureReason = null, pendingReason = null, surplus = null, ...refund } = stored;
    const waitsForDispute = refund.status === 'pending' && hasChargeback(payment);
    const forEveryone = { ...refund, failureReason, surplus, waitsForDispute, provider: this.providerOfRefund(stored, payment) };
    if (!forAdmin) return forEveryone;
    const { note = null, notedBy = null } = forAdmin.notes.find(({ refundId }) => refundId === refund.id) ?? {};
    return { ...forEveryone, pendingReason, requestedBy: forAdmin.requestedBy[refund.id] ?? null, note, notedBy };
  }

  private dispute(dispute: Dispute, payment: Payment): Dispute {
    const { id, amount, status, reason, refundable = false, dueBy = null, returned = null, createdAt } = dispute;
    const answered = status === 'open' && (dispute.answered ?? false);
    const provider = this.providers.ownerOf(onlyProvider(dispute));
    const minor = chargedBackBy(payment, dispute);
    const taken = minor > 0 && { chargedBack: formatMoney({ minor, currency: payment.currency }) };
    return { id, amount, status, reason, refundable, dueBy, answered, returned, ...taken, provider, createdAt };
  }

  /** All money that a provider took has the policy `card`, however the customer paid there. */
  private providerOfPayment(payment: Payment): string | null {
    return payment.policy === 'card' ? this.providers.ownerOf(payment) : null;
  }

  private providerOfRefund(refund: Refund, payment: Payment): string | null {
    if (refund.ofRepayment) return null;
    if (!refund.surplus) return this.providerOfPayment(payment);
    const wasRecordedByAdmin = refund.reason === 'not_due';
    return wasRecordedByAdmin ? null : this.providers.ownerOf(onlyProvider(refund));
  }
}

/** What an admin can record or refund after a lost dispute. */
export const describeRepayment = (payment: StoredPayment): Pick<PaymentResponse, 'repayable' | 'refundable'> => {
  if (payment.repayment) return { refundable: formatMoney(leftOf(payment)) };
  const repayable = repayableOf(payment);
  return repayable === undefined ? {} : { repayable };
};

const describeSlowPayment = (payment: Payment): Pick<PaymentResponse, 'processingSince' | 'instructionsUrl' | 'failure'> => {
  const { status, processingSince, instructionsUrl, attempts } = payment;
  if (status === 'pending' && processingSince) return { processingSince, ...(instructionsUrl && { instructionsUrl }) };
  if (status !== 'pending' && status !== 'voided') return {};
  // A withdrawal removes the deadline that an earlier failure names.
  const newest = attempts.findLast(({ failure, withdrawnAt }) => failure ?? withdrawnAt);
  return newest?.failure ? { failure: { ...newest.failure, createdAt: newest.createdAt } } : {};
};
