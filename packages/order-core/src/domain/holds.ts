import type { HoldReason } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { readHolds, type StoredHolds, toHeldFields, toReleasedFields } from './stored-holds.js';
import { type Basics, basicsOf, type Hold, type HoldState, type Order, type OrderEvent, type Origin } from './order.js';
import { awaitsSending, type Counted, expectChangeable, hasUnsentGoods, wasSent } from './pieces.js';

// Disputes, withdrawn payments, admins and pending approvals keep the pieces that have not left from being sent.

/** `lose` is for a lost dispute that took only a part of the payment. The order then waits for an admin. */
export interface DisputeStep {
  readonly type: 'hold' | 'release' | 'lose';
  readonly disputeId: string;
  readonly paymentVersion: number;
}

/** The payment was withdrawn, or the order was paid after that. The two may arrive in any order, so the higher version counts. */
export interface WithdrawalStep {
  readonly type: 'hold-until-paid' | 'release-as-paid';
  readonly paymentVersion: number;
}

type Holdable = Counted & StoredHolds;

const openHoldsOf = (order: Holdable): readonly HoldState[] =>
  awaitsSending(order) ? readHolds(order).filter(({ isOpen }) => isOpen) : [];

export const isOnHold = (order: Holdable): boolean => openHoldsOf(order).length > 0;

/** The services that have not answered yet, sorted by name, because the view does not keep the order of holds. */
export const pendingApprovalsOf = (order: Holdable): string[] =>
  openHoldsOf(order)
    .flatMap((hold) => (hold.kind === 'approval' ? [hold.approver] : []))
    .toSorted();

export const isHeldUntilPaid = (order: Holdable): boolean => openHoldsOf(order).some(({ kind }) => kind === 'payment');

/** The dispute or admin hold that is hardest to end. For other holds, see `pendingApprovalsOf` and `isHeldUntilPaid`. */
export const holdReasonOf = (order: Order): HoldReason | null => {
  const holds = openHoldsOf(order);
  const disputes = holds.filter((hold) => hold.kind === 'dispute');
  if (disputes.some(({ isLost }) => !isLost)) return 'dispute';
  if (disputes.length > 0) return 'dispute_lost';
  return holds.some(({ kind }) => kind === 'admin') ? 'admin' : null;
};

export const followDispute = (
  { type, disputeId, paymentVersion, ...origin }: Origin & DisputeStep,
  order: Order,
): readonly OrderEvent[] => {
  if (!awaitsSending(order)) return [];
  const holds = readHolds(order);
  const known = holds.filter((hold) => hold.kind === 'dispute').find((dispute) => dispute.disputeId === disputeId);
  // A lost dispute stays lost: only an admin ends its hold, and no late event begins it again.
  if (known?.isLost) return [];
  const dispute: Hold = { kind: 'dispute', disputeId, paymentVersion };
  if (type === 'lose') return [held(origin, { ...dispute, isLost: true }, order)];
  const knownVersion = known?.paymentVersion ?? -1;
  // Events without a sequence all have version 0, so the end of an open dispute counts even at the same version.
  const closes = type === 'release' && known?.isOpen;
  const isLateOrRepeated = paymentVersion < knownVersion || (paymentVersion === knownVersion && !closes);
  if (isLateOrRepeated) return [];
  if (type === 'hold') return [held(origin, dispute, order)];
  const staysHeld = holds.some((hold) => hold.isOpen && hold !== known);
  return [released(origin, dispute, order, staysHeld)];
};

export const followWithdrawal = (
  { type, paymentVersion, ...origin }: Origin & WithdrawalStep,
  order: Order,
): readonly OrderEvent[] => {
  const holds = readHolds(order);
  const known = holds.find((hold) => hold.kind === 'payment');
  if (order.status === 'cancelled' || paymentVersion <= (known?.paymentVersion ?? -1)) return [];
  const hold: Hold = { kind: 'payment', paymentVersion };
  if (type === 'release-as-paid') {
    const staysHeld = holds.some(({ kind, isOpen }) => isOpen && kind !== 'payment');
    return awaitsSending(order) ? [released(origin, hold, order, staysHeld)] : [];
  }
  const events: OrderEvent[] = [];
  if (awaitsSending(order)) events.push(held(origin, hold, order));
  if (wasSent(order)) events.push({ type: 'order.found-unpaid', time: origin.at, actor: origin.actor, data: basicsOf(order) });
  return events;
};

export const holdByAdmin = (origin: Origin, order: Order): readonly OrderEvent[] => {
  expectChangeable(order);
  return openHoldsOf(order).some(({ kind }) => kind === 'admin') ? [] : [held(origin, { kind: 'admin' }, order)];
};

export interface Release {
  /** True also skips the pending approvals. */
  readonly approvals?: boolean | undefined;
}

export const releaseByAdmin = ({ approvals = false, ...origin }: Origin & Release, order: Order): readonly OrderEvent[] => {
  // Only a cancelled order is refused, because a repeated release may find the order sent.
  if (order.status === 'cancelled') expectChangeable(order);
  if (holdReasonOf(order) === 'dispute')
    throw new DomainError(
      'conflict',
      'payment_disputed',
      'The payment is disputed. Wait for the end of the dispute, or cancel the order.',
    );
  // An admin never ends the hold of a withdrawn payment, and ends pending approvals only on request.
  const events = endHolds(origin, ({ kind }) => kind !== 'payment' && (approvals || kind !== 'approval'), order);
  if (events.length === 0 && isHeldUntilPaid(order))
    throw new DomainError(
      'conflict',
      'payment_not_captured',
      'The payment was withdrawn, so the order is held until it is paid. Record its payment, or cancel the order.',
    );
  return events;
};

/** Ends the open holds for which `shouldEnd` is true. */
export const endHolds = (origin: Origin, shouldEnd: (hold: Hold) => boolean, order: Order): readonly OrderEvent[] => {
  const open = openHoldsOf(order);
  return open.filter(shouldEnd).map((hold, index) => {
    const stillOpen = open.length - (index + 1);
    return released(origin, hold, order, stillOpen > 0);
  });
};

export const held = ({ at: time, actor }: Origin, hold: Hold, order: Basics): OrderEvent => ({
  type: 'order.held',
  time,
  actor,
  data: { ...basicsOf(order), ...toHeldFields(hold) },
});

const released = ({ at: time, actor }: Origin, hold: Hold, order: Order, staysHeld: boolean): OrderEvent => {
  const isPaid = order.status !== 'created';
  const sendable = isPaid && hasUnsentGoods(order) && !staysHeld;
  const data = { ...basicsOf(order), ...toReleasedFields(hold), ...(staysHeld && { onHold: true }), sendable };
  return { type: 'order.released', time, actor, data };
};
