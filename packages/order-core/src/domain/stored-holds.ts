// Events, the view and the exported type `Order` have the shape that they had when a dispute was the only kind of hold. In them, an admin's
// hold is a dispute with the id `admin`, and an approval is one with the id `approval:SERVICE`, and a withdrawn payment is one with the id
// `payment:withdrawn`. Stored data and consumers rely on that shape, so this file translates between it and `Hold`.
import type { EventData, EventOf } from '@ordermill/contracts';
import type { Hold, HoldState, Order } from './order.js';

export type StoredHolds = Pick<Order, 'disputes' | 'disputeVersions' | 'lostDisputes'>;

const adminId = 'admin';
const paymentId = 'payment:withdrawn';

export const approvalHoldPrefix = 'approval:';

const toId = (hold: Hold): string => {
  if (hold.kind === 'dispute') return hold.disputeId;
  if (hold.kind === 'payment') return paymentId;
  return hold.kind === 'approval' ? approvalHoldPrefix + hold.approver : adminId;
};

/** The holds that an order has or has had. An order from the view lacks the versions of its disputes, which only decisions need. */
export const readHolds = ({ disputes, disputeVersions, lostDisputes }: StoredHolds): readonly HoldState[] =>
  Object.entries(disputes ?? {}).map(([id, state]) => {
    const isOpen = state === 'open';
    const hold = parseId(id);
    if (hold.kind === 'payment') return { ...hold, isOpen, paymentVersion: disputeVersions?.[id] };
    if (hold.kind !== 'dispute') return { ...hold, isOpen };
    return { ...hold, isOpen, isLost: lostDisputes?.includes(id) ?? false, paymentVersion: disputeVersions?.[id] };
  });

const parseId = (id: string): Hold => {
  if (id === adminId) return { kind: 'admin' };
  if (id === paymentId) return { kind: 'payment' };
  if (id.startsWith(approvalHoldPrefix)) return { kind: 'approval', approver: id.slice(approvalHoldPrefix.length) };
  return { kind: 'dispute', disputeId: id };
};

/** The fields that describe a hold in `order.held`. */
export const toHeldFields = (
  hold: Hold,
): Pick<EventData<'order.held'>, 'disputeId' | 'paymentVersion' | 'reason' | 'approver' | 'untilPaid'> => {
  const disputeId = toId(hold);
  switch (hold.kind) {
    case 'dispute':
      return { disputeId, paymentVersion: hold.paymentVersion ?? 0, ...(hold.isLost && { reason: 'dispute_lost' }) };
    case 'admin':
      return { disputeId, reason: 'admin' };
    case 'approval':
      // Consumers that know nothing of approvals would take a hold without a reason for a dispute.
      return { disputeId, reason: 'admin', approver: hold.approver };
    case 'payment':
      return { disputeId, paymentVersion: hold.paymentVersion ?? 0, reason: 'admin', untilPaid: true };
  }
};

/** The fields that describe a hold in `order.released`. */
export const toReleasedFields = (
  hold: Hold,
): Pick<EventData<'order.released'>, 'disputeId' | 'paymentVersion' | 'approver' | 'untilPaid'> => {
  const disputeId = toId(hold);
  switch (hold.kind) {
    case 'dispute':
      return { disputeId, paymentVersion: hold.paymentVersion ?? 0 };
    case 'admin':
      return { disputeId, paymentVersion: 0 };
    case 'approval':
      return { disputeId, approver: hold.approver };
    case 'payment':
      return { disputeId, paymentVersion: hold.paymentVersion ?? 0, untilPaid: true };
  }
};

export const afterHoldStep = (
  { type, data }: EventOf<'order.held' | 'order.released'>,
  { disputes, disputeVersions, lostDisputes = [] }: StoredHolds,
): StoredHolds => ({
  disputes: { ...disputes, [data.disputeId]: type === 'order.held' ? 'open' : 'closed' },
  disputeVersions: { ...disputeVersions, [data.disputeId]: data.paymentVersion ?? 0 },
  ...(type === 'order.held' && data.reason === 'dispute_lost' && { lostDisputes: [...lostDisputes, data.disputeId] }),
});
