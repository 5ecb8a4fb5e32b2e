import type { Clock } from '@ordermill/kernel';
import { capturesOf, type PaymentState } from '../domain/payment.js';
import { reconcile } from '../domain/reconcile.js';
import { stopUnreportedRefunds } from '../domain/refunds.js';
import type { PaymentGateway, PaymentRepository } from './ports.js';

/**
 * Records the refunds and disputes that the gateway has. Moves no money. A charge that is found later may have some already: call this in the
 * transaction that records the charge, so that its order is not sent.
 */
export const recordReports = async (
  payments: PaymentRepository,
  gateway: PaymentGateway,
  clock: Clock,
  orderId: string,
): Promise<PaymentState> => {
  let payment = await payments.read(orderId);
  if (!payment) return payment;
  if (!gateway.report) {
    const metadata = { time: clock.now().toISOString(), actor: 'payment' };
    if (stopUnreportedRefunds(payment, metadata).length === 0) return payment;
    return payments.change(orderId, (state) => (state ? stopUnreportedRefunds(state, metadata) : []));
  }
  for (const capture of capturesOf(payment)) {
    const report = await gateway.report(capture);
    const metadata = { time: clock.now().toISOString(), actor: 'payment' };
    payment = await payments.change(orderId, (state) => (state ? reconcile(state, capture, report, metadata) : []));
  }
  return payment;
};
