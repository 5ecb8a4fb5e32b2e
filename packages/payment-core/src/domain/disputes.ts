// What a payment remembers about its disputes. A lost dispute counts as a refund, and takes the place of refunds that the customer was due. If the
// dispute is won later, the merchant has the money again, and the customer is owed those refunds.
import type { Dispute, EventData, PaymentStatus, Refund } from '@ordermill/contracts';
import { formatMoney, type Money, parseMoney } from '@ordermill/kernel';

export interface StoredDispute extends Dispute {
  /** Whether the gateway has taken the money. Releases up to 0.2.0 did not record it. */
  readonly withdrawn?: boolean;
  /** What the customer is still owed since this dispute was won after a loss. While it is set, the dispute is a case. */
  readonly owed?: string;
  /** The status that the dispute had when an admin closed its case. */
  readonly caseClosedAs?: Dispute['status'];
}

export interface DisputeHistory {
  readonly disputes?: readonly StoredDispute[];
  /** In minor units: how much of other refunds was not paid because a lost dispute had returned the money. */
  readonly displaced?: number;
  /** The newest dispute that was won after its loss, and how much of its money, in minor units, the customer has no claim to so far. */
  readonly lateWin?: { readonly disputeId: string; readonly unclaimed: number };
  /** Whether the order is known to be cancelled. */
  readonly isCancelled?: boolean;
  /** Whether a release up to 0.2.0 recorded a loss. The order may have been cancelled because of it, which those releases did not record. */
  readonly mayLackGoods?: boolean;
  /** Whether the status stays `refunded` although a late win has brought money back. The order and its vouchers have followed that status. */
  readonly staysRefunded?: boolean;
}

interface Disputed extends DisputeHistory {
  readonly status: PaymentStatus;
  readonly currency: string;
  readonly refunds: readonly Refund[];
  readonly owesAll?: boolean;
}

/** The refund that stands for a lost dispute over the order's own money. It has the id of the dispute. */
export const countedLoss = ({ refunds }: Pick<Disputed, 'refunds'>): Refund | undefined =>
  refunds.find(({ reason, surplus }) => reason === 'dispute_lost' && !surplus);

/**
 * Records that the customer gets `minor` units less than they are due, if a lost dispute is the cause. The order's event may arrive only after the
 * late win, and then adds to the case at once. `left` is the money that no refund covers.
 */
export const withDisplaced = (payment: Disputed, minor: number, left: Money): DisputeHistory => {
  const { displaced = 0, lateWin, isCancelled, currency } = payment;
  if (minor <= 0) return {};
  if (countedLoss(payment)) return { displaced: displaced + minor };
  if (!lateWin) return {};
  const claimed = Math.min(minor, lateWin.unclaimed);
  return {
    ...withDispute(payment, lateWin.disputeId, (dispute) =>
      owing(dispute, isCancelled ? left.minor : parseMoney(dispute.owed ?? 0, currency).minor + claimed, left),
    ),
    lateWin: { ...lateWin, unclaimed: lateWin.unclaimed - claimed },
  };
};

/** A dispute opens, its terms change, or a lost one is appealed. */
export const withOpenDispute = (
  { disputes = [] }: Disputed,
  { disputeId: id, amount, reason, refundable = false, dueBy, withdrawn }: EventData<'payment.disputed'>,
  time: string,
): DisputeHistory => {
  const known = disputes.find((dispute) => dispute.id === id);
  const createdAt = known && known.status !== 'won' ? known.createdAt : time;
  const terms = { amount, reason, refundable, dueBy: dueBy ?? null, ...(withdrawn !== undefined && { withdrawn }) };
  return {
    disputes: [...disputes.filter((dispute) => dispute !== known), { ...known, id, status: 'open', ...terms, createdAt }],
  };
};

/** A dispute ends. `left` is the money that no refund covers before this. */
export const withClosedDispute = (
  payment: Disputed,
  { disputeId, outcome: status }: EventData<'payment.dispute-closed'>,
  left: Money,
): Partial<Disputed> => {
  const { disputes = [], refunds, currency, displaced = 0, isCancelled = false } = payment;
  const changed = (owed?: string) => withDispute(payment, disputeId, (known) => ({ ...known, status, ...(owed && { owed }) }));
  if (status === 'lost') {
    const isOfEarlierRelease = disputes.find(({ id }) => id === disputeId)?.withdrawn === undefined;
    return { ...changed(), ...(isOfEarlierRelease && { mayLackGoods: true }) };
  }
  const loss = refunds.find(({ id }) => id === disputeId);
  const others = refunds.filter((refund) => refund !== loss);
  if (!loss || loss.surplus) return { ...changed(), refunds: others };
  const back = parseMoney(loss.amount, currency).minor;
  const isAllOwed = isCancelled || (payment.mayLackGoods && payment.owesAll);
  const minor = isAllOwed ? left.minor + back : Math.min(displaced, back);
  return {
    ...changed(minor > 0 ? formatMoney({ minor, currency }) : undefined),
    refunds: others,
    displaced: Math.max(0, displaced - back),
    lateWin: { disputeId, unclaimed: Math.max(0, back - minor) },
    ...(payment.status === 'refunded' && { staysRefunded: true }),
  };
};

export const withClosedCase = (payment: Disputed, disputeId: string): DisputeHistory =>
  withDispute(payment, disputeId, ({ owed: _owed, ...dispute }) => ({ ...dispute, caseClosedAs: dispute.status }));

/** A new refund pays `paid` minor units of what the customer is owed. `left` is the money that no refund covers after it. */
export const withOwedPaid = ({ disputes, currency }: Disputed, paid: number, left: Money): DisputeHistory =>
  disputes?.some(({ owed }) => owed)
    ? { disputes: disputes.map((dispute) => owing(dispute, parseMoney(dispute.owed ?? 0, currency).minor - paid, left)) }
    : {};

/** The customer is never owed more than is `left`. */
const owing = ({ owed: _owed, ...dispute }: StoredDispute, minor: number, left: Money): StoredDispute => {
  const owed = { ...left, minor: Math.min(minor, left.minor) };
  return owed.minor > 0 ? { ...dispute, owed: formatMoney(owed) } : dispute;
};

const withDispute = (
  { disputes = [] }: Disputed,
  disputeId: string,
  change: (dispute: StoredDispute) => StoredDispute,
): DisputeHistory => ({ disputes: disputes.map((dispute) => (dispute.id === disputeId ? change(dispute) : dispute)) });
