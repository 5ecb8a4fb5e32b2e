import type { Clock } from '@ordermill/kernel';
import { decide } from '../domain/decide.js';
import { hasChargeback, type PaymentState, requestIdOf } from '../domain/payment.js';
import { notePendingReason } from '../domain/refunds.js';
import type { GatewayRefund, PaymentGateway, PaymentRepository } from './ports.js';
import { recordReports } from './record-reports.js';

/**
 * Keeps the refunds and disputes of a payment in step with the gateway. Run each method in one unit of work. It then starts again if the payment
 * changes while the gateway answers, so an old answer never replaces a newer one.
 */
export class CarryOutRefunds {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly gateway: PaymentGateway,
    private readonly clock: Clock,
  ) {}

  /** Reads the gateway's state, then sends the refunds that are still due. Safe to repeat, because each has an idempotency key. */
  async execute({ orderId }: { readonly orderId: string }): Promise<PaymentState> {
    const stored = dueRefunds(await this.payments.read(orderId));
    let payment = await this.reconcile(orderId);
    for (const { refundId, request } of stored) {
      const { refusals } = request;
      // A refund that has just changed is not committed yet. Its change sets a timer, which sends it.
      if (!dueRefunds(payment).some((due) => isSameRequest(due.request, request))) continue;
      const outcome = await this.gateway.refund(request);
      const at = this.clock.now().toISOString();
      if (outcome.status === 'succeeded')
        payment = await this.payments.change(orderId, (state) => decide({ type: 'refund-succeeded', refundId, at }, state));
      if (outcome.status === 'pending') {
        const metadata = { time: at, actor: 'payment' };
        payment = await this.payments.change(orderId, (state) =>
          state ? notePendingReason(state, refundId, outcome.pendingReason, metadata) : [],
        );
      }
      if (outcome.status === 'failed') {
        const { code } = outcome;
        await this.payments.change(orderId, (state) => decide({ type: 'refund-failed', refundId, refusals, code, at }, state));
        // The cause may be a refund or dispute that came after the first reading.
        payment = await this.reconcile(orderId);
      }
    }
    return payment;
  }

  reconcile(orderId: string): Promise<PaymentState> {
    return recordReports(this.payments, this.gateway, this.clock, orderId);
  }
}

interface DueRefund {
  /** The refund's id in the payment. Its request can have another one. */
  readonly refundId: string;
  readonly request: GatewayRefund;
}

/** The only source of refund requests. It leaves out the refunds that Ordermill has not asked for. */
const dueRefunds = (payment: PaymentState): readonly DueRefund[] => {
  if (!payment || hasChargeback(payment)) return [];
  return payment.refunds.flatMap((refund) => {
    const { id, amount, status, surplus } = refund;
    const { reference, currency } = surplus ?? payment;
    const requestId = requestIdOf(payment, refund);
    if (status !== 'pending' || reference === null || requestId === undefined) return [];
    const refusals = payment.refusals[id] ?? 0;
    return { refundId: id, request: { orderId: payment.orderId, refundId: requestId, refusals, reference, amount, currency } };
  });
};

const isSameRequest = (one: GatewayRefund, other: GatewayRefund): boolean =>
  one.refundId === other.refundId && one.refusals === other.refusals && one.amount === other.amount;
