import type { Dispute, Refund } from '@ordermill/contracts';
import { isSameCharge, type StoredCapture, type StoredPayment } from '../payment.js';
import { beginsAtGateway } from '../refunds/refund.js';
import { refundsOf } from '../refunds/stored-refunds.js';

/**
 * What the gateway knows about one charge. Amounts are in the currency of the charge. No two refunds or disputes may have the
 * same `id`, so add a prefix if the provider numbers them separately.
 */
export interface GatewayReport {
  /** Oldest first. */
  readonly refunds: readonly ReportedRefund[];
  /** Oldest first. */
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

/**
 * A dispute has an `id`, an `amount`, a `reason`, and the `status` `open`, `won` or `lost`. It may have `dueBy`, and `refundable`
 * for an inquiry that allows refunds. Report a partly won dispute as `lost`, with its whole `amount` and with `returned`.
 * `lost` always books `amount` as a chargeback, so report an inquiry that ends because of a refund as `won`.
 */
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

/**
 * The refunds and disputes of an order's charges may have equal ids. The id that comes second gets a prefix: the name of its provider, or
 * the reference of its charge if both charges are at one provider. For example, if two providers both report a refund `1`, the later one
 * becomes `paypal:1`. An id that has been given a prefix keeps it in later reports.
 */
export const withUniqueIds = (payment: StoredPayment, capture: StoredCapture, report: GatewayReport): GatewayReport => {
  const known = knownIdsOf(payment, capture);
  const ownersOf = (id: string) => known.filter((each) => each.id === id);
  const rename = <Item extends { readonly id: string }>(item: Item): Item => {
    const withProvider = `${capture.provider ?? 'earlier'}:${item.id}`;
    const isAtOtherProvider = ownersOf(item.id).some(({ provider }) => provider !== capture.provider);
    const id = isAtOtherProvider || ownersOf(withProvider).length > 0 ? withProvider : item.id;

    const withCharge = `${capture.reference}:${id}`;
    const isOfOtherCharge = ownersOf(id).length > 0 && !ownersOf(id).some(({ isOfCharge }) => isOfCharge);
    return { ...item, id: isOfOtherCharge || ownersOf(withCharge).length > 0 ? withCharge : id };
  };
  return { refunds: report.refunds.map(rename), disputes: report.disputes.map(rename) };
};

const knownIdsOf = (payment: StoredPayment, capture: StoredCapture) => {
  const { disputes = [], surplusDisputes = [] } = payment;
  const isSurplus = !isSameCharge(capture, payment);
  return [
    ...refundsOf(payment).map(({ id, charge }) => ({ id, provider: charge.provider, isOfCharge: isSameCharge(charge, capture) })),
    ...disputes.map(({ id, provider, gatewayId }) => ({
      id,
      provider,
      isOfCharge: gatewayId === undefined ? surplusDisputes.includes(id) === isSurplus : gatewayId === capture.reference,
    })),
  ];
};

export const paidAfterAllSuffix = '-at-gateway';

/** Gives the reported refunds the ids that the payment uses, which can differ for a refund that was made at the gateway. */
export const withOwnIds = (payment: StoredPayment, report: GatewayReport): GatewayReport => {
  const madeAtGateway = refundsOf(payment).filter(({ kind }) => beginsAtGateway(kind));
  const rename = (reported: ReportedRefund): ReportedRefund => {
    const { id, request } = reported;
    // An admin has paid it in another way. If the gateway pays it after all, that is a further refund.
    if (madeAtGateway.some((refund) => refund.id === id && refund.state === 'paid-elsewhere'))
      return { ...reported, id: id + paidAfterAllSuffix };
    if (!request) return reported;
    // An admin has repeated it, and that request had an id of its own.
    const repeated = madeAtGateway.find((refund) => refund.requestId === request.refundId);
    return repeated ? { ...reported, request: { ...request, refundId: repeated.id } } : reported;
  };
  return { ...report, refunds: report.refunds.map(rename) };
};
