// A payment of 100 yen, and the steps from which specs build its history.
import { withdrawReceipt } from '../../src/domain/collecting/withdrawal.js';
import { decide } from '../../src/domain/decide.js';
import type { PaymentEvent } from '../../src/domain/events.js';
import { after, evolve } from '../../src/domain/evolve.js';
import type { StoredPayment } from '../../src/domain/payment.js';
import { type ItemRefund, refundItems } from '../../src/domain/refunds/item-refunds.js';
import { reconcile } from '../../src/domain/reports/reconcile.js';
import type { GatewayReport, ReportedDispute } from '../../src/domain/reports/report.js';

export type Step = (payment: StoredPayment) => readonly PaymentEvent[];

export const at = '2026-01-02T03:04:05.678Z';
export const stated = { time: at, actor: 'payment' };
export const yen = { userId: 'ada', amount: '100', currency: 'JPY' };

export const take = (payment: StoredPayment, ...steps: readonly Step[]): StoredPayment =>
  steps.reduce((state, step) => after(state, step(state)), payment);

export const confirmed = (policy: 'card' | 'credit-limit' | 'elsewhere', charge = yen): StoredPayment => {
  const data = { ...charge, paymentMode: 'auto', expiresAt: null } as const;
  const requested = evolve(undefined, { type: 'payment.requested', ...stated, data }, 'o1') as StoredPayment;
  const [attemptId, reference] = { card: ['a1', 'ch_1'], 'credit-limit': [], elsewhere: [null, 'cash'] }[policy];
  const paid = { decision: { policy, reason: '', seed: null }, attemptId: attemptId ?? null, reference: reference ?? null };
  return after(requested, [{ type: 'payment.confirmed', ...stated, data: { ...charge, ...paid } }]);
};

export const items =
  (number: number, amount: string, more: Partial<ItemRefund> = {}): Step =>
  (payment) =>
    refundItems(payment, { refundId: `r${number}`, reason: 'items_cancelled', number, amount, gatewayStep: 1, ...more }, stated);

export const cancel =
  (followsRefund: boolean): Step =>
  (payment) =>
    decide({ type: 'cancel', charge: yen, refundId: `c${payment.version}`, followsRefund, at }, payment);

export const refundAmounts = ({ refunds }: StoredPayment): readonly string[] => refunds.map(({ amount }) => amount);

export const report =
  ({ refunds = [], disputes = [] }: Partial<GatewayReport>): Step =>
  (payment) =>
    reconcile(payment, { ...yen, reference: 'ch_1' }, { refunds, disputes }, stated);

export const dispute = (status: ReportedDispute['status'], amount = '100', returned?: string): Step =>
  report({ disputes: [{ id: 'du_1', amount, status, reason: 'fraudulent', withdrawn: true, returned }] });

export const secondDispute = (status: ReportedDispute['status'], amount: string): Step =>
  report({ disputes: [{ id: 'du_2', amount, status, reason: 'fraudulent', withdrawn: true }] });

/** An admin requests the refund `r1`. */
export const adminRefund =
  (amount: string): Step =>
  (payment) =>
    decide({ type: 'refund', request: { refundId: 'r1', amount, reason: 'requested' }, actor: 'ann', at }, payment);

/** The gateway refuses the newest request for `r1`. */
export const refuse =
  (code: string): Step =>
  (payment) =>
    decide({ type: 'refund-failed', refundId: 'r1', refusals: payment.refusals['r1'] ?? 0, code, at }, payment);

/** An admin records money that has arrived by transfer. */
export const receive =
  (amount?: string, reference = 'transfer'): Step =>
  (payment) =>
    decide({ type: 'receive', reference, amount, again: true, actor: 'ann', at }, payment);

export const withdraw: Step = (payment) => withdrawReceipt(payment, undefined, { ...stated, actor: 'ann' });
