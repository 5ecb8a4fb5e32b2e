import type { Stripe } from 'stripe';
import type { GatewayRefund, RefundOutcome } from '../../../application/ports/payment-gateway.js';
import type { Capture } from '../../../domain/payment.js';
import { failures } from '../../../domain/refunds/refund.js';
import { type GatewayReport, refusalsBefore, type ReportedDispute, type ReportedRefund } from '../../../domain/reports/report.js';
import { fromStripeAmount, stripeAmount } from './amounts.js';
import { isKeySpent, isMissing, isRejected } from './errors.js';

/** Looks the refund up first, because it can be pending for longer than Stripe knows its key. */
export const sendRefund = async (stripe: Stripe, request: GatewayRefund): Promise<RefundOutcome> => {
  const { orderId, refundId, refusals, reference, currency } = request;
  const amount = stripeAmount(request.amount, currency);
  if (amount === undefined) return { status: 'failed', code: 'amount_not_refundable' };
  const known = await findRefund(stripe, request);
  if (known) return known;
  try {
    // The key has the number of refusals: with the same key, Stripe would repeat the refusal.
    const created = await stripe.refunds.create(
      { payment_intent: reference, amount, metadata: { orderId, refundId, refusals } },
      { idempotencyKey: `${refundId}-${refusals}` },
    );
    return outcomeOf(reportedRefund(created, currency));
  } catch (error) {
    if (isKeySpent(error)) return (await findRefund(stripe, request)) ?? { status: 'failed', code: failures.unknown };
    if (isRejected(error)) return { status: 'failed', code: failureCode(error.code) };
    throw error;
  }
};

export const readReport = async (stripe: Stripe, capture: Capture): Promise<GatewayReport> => {
  // Disputes are read last, so that a refund that failed because of a dispute is never reported without that dispute.
  const refunds = await readRefunds(stripe, capture);
  const disputes = await allOf(stripe.disputes.list({ payment_intent: capture.reference, limit: 100 }));
  return { refunds, disputes: disputes.map((dispute) => reportedDispute(dispute, capture, refunds)) };
};

/** Ignores the failures of earlier requests. */
const findRefund = async (stripe: Stripe, refund: GatewayRefund): Promise<RefundOutcome | undefined> => {
  const { refundId, refusals } = refund;
  const answers = (await readRefunds(stripe, refund)).filter(
    ({ id, request }) => id === refundId || request?.refundId === refundId,
  );
  const found =
    answers.find(({ status }) => status !== 'failed') ?? answers.find((each) => refusalsBefore(each, refundId) === refusals);
  return found && outcomeOf(found);
};

const readRefunds = async (stripe: Stripe, { reference, currency }: Capture): Promise<readonly ReportedRefund[]> =>
  (await allOf(stripe.refunds.list({ payment_intent: reference, limit: 100 }))).map((refund) => reportedRefund(refund, currency));

/** Oldest first. Empty if this account does not have the charge: Stripe then refuses its refund, which stops. */
const allOf = async <Item>(list: AsyncIterable<Item>): Promise<readonly Item[]> => {
  const items: Item[] = [];
  try {
    for await (const item of list) items.unshift(item);
  } catch (error) {
    if (!isMissing(error) || items.length > 0) throw error;
  }
  return items;
};

const outcomeOf = ({ status, code, pendingReason }: ReportedRefund): RefundOutcome => {
  if (status === 'failed') return { status, code };
  return status === 'pending' ? { status, pendingReason } : { status };
};

const finalStatuses: Readonly<Record<string, ReportedRefund['status']>> = {
  succeeded: 'succeeded',
  failed: 'failed',
  canceled: 'failed',
};

const reportedRefund = (
  { id, amount, status, metadata, failure_reason: reason, pending_reason: pendingReason }: Stripe.Refund,
  currency: string,
): ReportedRefund => {
  const { refundId, refusals = 0 } = metadata ?? {};
  return {
    id,
    amount: fromStripeAmount(amount, currency),
    status: finalStatuses[status ?? ''] ?? 'pending',
    request: refundId === undefined ? null : { refundId, refusals: Number(refusals) },
    code: failureCode(reason ?? (status === 'canceled' ? 'cancelled_at_gateway' : undefined)),
    pendingReason: reasonOfHold(status, pendingReason),
  };
};

/** Null for a refund that Stripe is processing as usual. */
const reasonOfHold = (status: string | null, pendingReason: string | undefined): string | null => {
  if (status === 'requires_action') return status;
  return status === 'pending' && pendingReason && pendingReason !== 'processing' ? pendingReason : null;
};

const disputeCodes: ReadonlySet<string> = new Set([
  'charge_disputed',
  'refund_disputed_payment',
  'charge_for_pending_refund_disputed',
]);

const failureCode = (code = 'refund_failed'): string => (disputeCodes.has(code) ? failures.disputed : code);

const reportedDispute = (
  dispute: Stripe.Dispute,
  { amount, currency }: Capture,
  refunds: readonly ReportedRefund[],
): ReportedDispute => ({
  id: dispute.id,
  amount: dispute.currency.toUpperCase() === currency ? fromStripeAmount(dispute.amount, currency) : amount,
  status: disputeStatus(dispute),
  reason: dispute.reason,
  refundable: dispute.is_charge_refundable,
  withdrawn:
    disputeStatus(dispute) === 'open' ? balanceOf(dispute) < 0 : dispute.balance_transactions.some((each) => each.amount < 0),
  answered: dispute.status.endsWith('under_review'),
  returned: disputeStatus(dispute) === 'won' ? null : returnedOf(dispute, { amount, currency }, refunds),
  // Stripe gives 0 if the bank takes no answer.
  dueBy: dispute.evidence_details.due_by ? new Date(dispute.evidence_details.due_by * 1_000).toISOString() : null,
});

/**
 * A partly won dispute has the status `lost`, and a balance transaction that reinstates a part.
 * https://support.stripe.com/questions/dispute-for-full-charge-amount-after-a-partial-refund-was-issued
 */
const returnedOf = (
  dispute: Stripe.Dispute,
  charge: Pick<Capture, 'amount' | 'currency'>,
  refunds: readonly ReportedRefund[],
): string | null => {
  const transactions = dispute.balance_transactions;
  if (!transactions.some(({ amount }) => amount > 0)) return null;
  // Balance transactions are in the currency of the merchant's account, each at the rate of its own day.
  const taken = transactions.reduce((sum, { amount, exchange_rate: rate }) => sum - amount / (rate ?? 1), 0);
  const share = Math.min(1, 1 - taken / dispute.amount);
  const isInChargedCurrency = dispute.currency.toUpperCase() === charge.currency;
  const disputed = isInChargedCurrency ? dispute.amount : (stripeAmount(charge.amount, charge.currency) ?? 0);
  const converted = disputed * share;
  // Stripe rounds each converted amount, so converting it back is not exact. A result within that error of nothing, of the refunded part or of the
  // whole dispute is taken as that amount. Failed refunds count too, so that the result stays the same when the bank rejects a refund later.
  // Each transaction is off by at most half a unit of the account's currency, hence `0.5 / rate`.
  const maxError = transactions.reduce((sum, { exchange_rate: rate }) => sum + (rate ? 0.5 / rate : 0), 0);
  const totalOf = (some: readonly ReportedRefund[]): number =>
    some.reduce((sum, { amount }) => sum + (stripeAmount(amount, charge.currency) ?? 0), 0);
  const likely = [0, totalOf(refunds.filter(({ status }) => status !== 'failed')), totalOf(refunds), disputed];
  const returned = likely.find((amount) => Math.abs(amount - converted) <= maxError) ?? Math.round(converted);
  return returned > 0 ? fromStripeAmount(Math.min(returned, disputed), charge.currency) : null;
};

/** What Stripe has withdrawn and reinstated because of a dispute, in the currency of the merchant's account. */
const balanceOf = (dispute: Stripe.Dispute): number => dispute.balance_transactions.reduce((sum, { amount }) => sum + amount, 0);

/** Inquiries, appeals and statuses that Stripe adds later count as open. */
const disputeStatus = (dispute: Stripe.Dispute): ReportedDispute['status'] => {
  const { status } = dispute;
  if (status === 'won' || status === 'warning_closed') return 'won';
  // This status does not say who has the money. The balance does.
  if (status === 'prevented') return balanceOf(dispute) < 0 ? 'lost' : 'won';
  return status === 'lost' ? 'lost' : 'open';
};
