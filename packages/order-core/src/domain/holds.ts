import type { EventOf, HoldReason } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { awaitsSending, type Counted, expectChangeable } from './pieces.js';
import { basicsOf, type Order, type OrderEvent, type Origin } from './state.js';

// Disputes, admins and pending approvals keep the pieces that have not left from being sent.

/** `lose` is for a lost dispute that leaves a part of the money. */
export interface DisputeStep {
  readonly type: 'hold' | 'release' | 'lose';
  readonly disputeId: string;
  readonly paymentVersion: number;
}

type Holdable = Counted & Pick<Order, 'disputes'>;

export const isOnHold = (order: Holdable): boolean => openHolds(order).length > 0;

/** An admin's hold is stored as a dispute with this id, so that instances of earlier releases obey it. */
const adminHold = 'admin';

/** An approval is stored in the same way, with this prefix before the name of its service. */
export const approvalHoldPrefix = 'approval:';

const isApproval = (holdId: string): boolean => holdId.startsWith(approvalHoldPrefix);

/** The services that have not answered yet, sorted by name, because the view does not keep the order of holds. */
export const pendingApprovalsOf = (order: Holdable): string[] =>
  openHolds(order)
    .filter(isApproval)
    .map((id) => id.slice(approvalHoldPrefix.length))
    .toSorted();

export const wasDisputed = ({ disputes = {} }: Holdable): boolean =>
  Object.keys(disputes).some((id) => id !== adminHold && !isApproval(id));

const openHolds = (order: Holdable): readonly string[] =>
  awaitsSending(order) ? Object.entries(order.disputes ?? {}).flatMap(([id, state]) => (state === 'open' ? [id] : [])) : [];

/** Of several holds, the one that is hardest to end. Approvals have no reason; `pendingApprovalsOf` lists them. */
export const holdReasonOf = (order: Order): HoldReason | null => {
  const holds = openHolds(order).filter((id) => !isApproval(id));
  const disputes = holds.filter((id) => id !== adminHold);
  if (disputes.some((id) => !order.lostDisputes?.includes(id))) return 'dispute';
  if (disputes.length > 0) return 'dispute_lost';
  return holds.length > 0 ? 'admin' : null;
};

export const followDispute = (
  { type, at: time, actor, disputeId, paymentVersion }: Origin & DisputeStep,
  order: Order,
): readonly OrderEvent[] => {
  if (!awaitsSending(order)) return [];
  // A lost dispute stays lost: only an admin ends its hold, and no late event begins it again.
  if (order.lostDisputes?.includes(disputeId)) return [];
  const { userId, amount, currency } = order;
  const data = { userId, amount, currency, disputeId, paymentVersion };
  if (type === 'lose') return [{ type: 'order.held', time, actor, data: { ...data, reason: 'dispute_lost' } }];
  const known = order.disputeVersions?.[disputeId] ?? -1;
  // Events without a sequence all have version 0.
  const closes = type === 'release' && order.disputes?.[disputeId] === 'open';
  if (paymentVersion < known || (paymentVersion === known && !closes)) return [];
  if (type === 'hold') return [{ type: 'order.held', time, actor, data }];
  const staysHeld = openHolds(order).some((id) => id !== disputeId);
  return [{ type: 'order.released', time, actor, data: { ...data, ...(staysHeld && { onHold: true }) } }];
};

export const holdByAdmin = ({ at: time, actor }: Origin, order: Order): readonly OrderEvent[] => {
  expectChangeable(order);
  return openHolds(order).includes(adminHold)
    ? []
    : [{ type: 'order.held', time, actor, data: { ...basicsOf(order), disputeId: adminHold, reason: 'admin' } }];
};

export interface Release {
  /** True also skips the pending approvals. */
  readonly approvals?: boolean | undefined;
}

export const releaseByAdmin = ({ approvals = false, ...origin }: Origin & Release, order: Order): readonly OrderEvent[] => {
  // A repeated release may find the order sent.
  if (order.status === 'cancelled') expectChangeable(order);
  if (holdReasonOf(order) === 'dispute')
    throw new DomainError(
      'conflict',
      'payment_disputed',
      'The payment is disputed. Wait for the end of the dispute, or cancel the order.',
    );
  const ended = openHolds(order).filter((id) => approvals || !isApproval(id));
  return endHolds(origin, ended, order);
};

/** Ends these holds, which must be open. */
export const endHolds = ({ at: time, actor }: Origin, holdIds: readonly string[], order: Order): readonly OrderEvent[] => {
  const openCount = openHolds(order).length;
  return holdIds.map((disputeId, index) => {
    const cause = isApproval(disputeId)
      ? { approver: disputeId.slice(approvalHoldPrefix.length) }
      : { paymentVersion: order.disputeVersions?.[disputeId] ?? 0 };
    const staysHeld = index < openCount - 1;
    return {
      type: 'order.released',
      time,
      actor,
      data: { ...basicsOf(order), disputeId, ...cause, ...(staysHeld && { onHold: true }) },
    };
  });
};

export const afterHoldStep = (
  { type, data }: EventOf<'order.held' | 'order.released'>,
  { disputes, disputeVersions, lostDisputes = [] }: Order,
): Partial<Order> => ({
  disputes: { ...disputes, [data.disputeId]: type === 'order.held' ? 'open' : 'closed' },
  disputeVersions: { ...disputeVersions, [data.disputeId]: data.paymentVersion ?? 0 },
  ...(type === 'order.held' && data.reason === 'dispute_lost' && { lostDisputes: [...lostDisputes, data.disputeId] }),
});
