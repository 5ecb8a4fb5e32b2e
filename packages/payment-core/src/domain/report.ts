import type { Dispute, Refund } from '@ordermill/contracts';
import { formatMoney, parseMoney } from '@ordermill/kernel';
import { chargeOf, isForeign, requestIdOf, type StoredCapture, type StoredPayment } from './payment.js';
import { goesThroughGateway } from './refunds.js';

/** What the gateway knows about one charge. Amounts are in the currency of the charge. */
export interface GatewayReport {
  /** Oldest first. */
  readonly refunds: readonly ReportedRefund[];
  readonly disputes: readonly ReportedDispute[];
}

export interface ChargeReport {
  readonly capture: StoredCapture;
  readonly report: GatewayReport;
}

export interface ReportedRefund extends Pick<Refund, 'id' | 'amount' | 'status'> {
  /** The request of ours that it answers. Null if it was made at the gateway. */
  readonly request: { readonly refundId: string; readonly refusals: number } | null;
  /** Why it failed. Empty for a refund that has not failed. */
  readonly code: string;
  /** Why the gateway holds a pending refund, such as `insufficient_funds`. It then shows as a case. Null while it is processed as usual. */
  readonly pendingReason?: string | null | undefined;
}

export interface ReportedDispute extends Omit<Dispute, 'createdAt' | 'answered' | 'returned' | 'provider'> {
  /** True while the bank reviews the merchant's answer. */
  readonly answered?: boolean | undefined;
  /** The part of `amount` that the merchant got back although the dispute is not won, as when it is partly won. */
  readonly returned?: string | null | undefined;
  /** Whether the gateway has taken the money from the merchant. For a dispute that has ended: whether it ever did. */
  readonly withdrawn?: boolean;
}

/** How often our refund had been refused when the gateway made this one. */
export const refusalsBefore = ({ request }: ReportedRefund, refundId: string): number =>
  request?.refundId === refundId ? request.refusals : 0;

/** One order can have charges at two providers, whose ids may be equal. The id that comes second gets the name of its provider in front. */
export const withUniqueIds = (payment: StoredPayment, { provider }: StoredCapture, report: GatewayReport): GatewayReport => {
  const known = [
    ...payment.refunds.map((refund) => ({ id: refund.id, provider: chargeOf(payment, refund).provider })),
    ...(payment.disputes ?? []),
  ];
  const rename = <Item extends { readonly id: string }>(item: Item): Item => {
    const prefixed = `${provider ?? 'earlier'}:${item.id}`;
    const isTaken = known.some((each) => each.id === prefixed || (each.id === item.id && each.provider !== provider));
    return isTaken ? { ...item, id: prefixed } : item;
  };
  return { refunds: report.refunds.map(rename), disputes: report.disputes.map(rename) };
};

/** Names the reported refunds as the payment does, where that differs for a refund that was made at the gateway. */
export const withOwnNames = (payment: StoredPayment, report: GatewayReport): GatewayReport => {
  const foreign = payment.refunds.filter(isForeign);
  const rename = (reported: ReportedRefund): ReportedRefund => {
    const { id, request } = reported;
    // An admin has paid it in another way. If the gateway pays it after all, that is a further refund.
    if (foreign.some((refund) => refund.id === id && !goesThroughGateway(payment, refund)))
      return { ...reported, id: `${id}-at-gateway` };
    if (!request) return reported;
    const repeated = foreign.find((refund) => requestIdOf(payment, refund) === request.refundId);
    return repeated ? { ...reported, request: { ...request, refundId: repeated.id } } : reported;
  };
  return { ...report, refunds: report.refunds.map(rename) };
};

/**
 * The second 0.1.0 recorded a refund as succeeded when the gateway answered that the charge was refunded already. This moves its amount from the
 * refunds that were made at the gateway to an answer of its own, so that the money counts once.
 */
export const withAssumedRefunds = (payment: StoredPayment, report: GatewayReport): GatewayReport => ({
  ...report,
  refunds: payment.refunds
    .filter(
      (refund) => refund.status === 'succeeded' && !isForeign(refund) && !refund.surplus && goesThroughGateway(payment, refund),
    )
    .reduce((reported, refund) => withAnswerTo(refund, payment, reported), report.refunds),
});

const withAnswerTo = (
  refund: Refund,
  { refunds, refusals, currency }: StoredPayment,
  reported: readonly ReportedRefund[],
): readonly ReportedRefund[] => {
  const { id, amount } = refund;
  const answers = reported.filter((each) => each.id === id || each.request?.refundId === id);
  if (answers.some((each) => each.status !== 'failed' || refusalsBefore(each, id) === refusals[id])) return reported;
  const minorOf = (money: { readonly amount: string } | undefined): number => parseMoney(money?.amount ?? 0, currency).minor;
  let missing = minorOf(refund);
  const others = reported.flatMap((each) => {
    if (each.request || each.status === 'failed') return each;
    const unrecorded = minorOf(each) - minorOf(refunds.find((known) => known.id === each.id));
    const taken = Math.max(0, Math.min(missing, unrecorded));
    missing -= taken;
    return taken === minorOf(each) ? [] : { ...each, amount: formatMoney({ minor: minorOf(each) - taken, currency }) };
  });
  if (missing === 0) return [...others, { id, amount, status: 'succeeded', request: null, code: '' }];
  const rejected = reported.find(({ request, status }) => !request && status === 'failed');
  return rejected ? [{ ...rejected, id, amount }, ...reported] : reported;
};
