import type { EventOf } from '@ordermill/contracts';
import { cancel } from './cancellation.js';
import { endHolds, held, pendingApprovalsOf } from './holds.js';
import type { Hold, Order, OrderEvent, Origin } from './order.js';

// A new order gets one hold for each service that must approve it. An answer counts only while the hold of its service is open. So a
// second answer changes nothing, and neither does one that arrives after a cancellation or an admin's skip. `reject` has the one exception.

/**
 * The events that hold a new order until each approver has answered. Each `order.held` names its service in `approver` and has the reason
 * `admin`, but the order's `holdReason` stays null unless a dispute or an admin also holds the order.
 */
export const holdForApprovals = ({ time, data }: EventOf<'order.created'>, approvers: readonly string[]): readonly OrderEvent[] =>
  approvers.map((approver) => held({ at: time, actor: 'order' }, { kind: 'approval', approver }, data));

const isApprovalBy = (approver: string, hold: Hold): boolean => hold.kind === 'approval' && hold.approver === approver;

export interface Approval {
  readonly approver: string;
}

export const approve = ({ approver, ...origin }: Origin & Approval, order: Order): readonly OrderEvent[] =>
  endHolds(origin, (hold) => isApprovalBy(approver, hold), order);

export interface Rejection extends Approval {
  readonly detail?: string | undefined;
  /** True if it is the service's first answer, and a later approval was handled before it. */
  readonly wasOvertaken?: boolean;
}

/** Cancels the order if the approval is pending. A rejection that was overtaken cancels it too, unless goods have left since. */
export const reject = ({ approver, wasOvertaken, ...command }: Origin & Rejection, order: Order): readonly OrderEvent[] => {
  const isUnsent = order.status === 'created' || order.status === 'confirmed';
  const counts = pendingApprovalsOf(order).includes(approver) || (wasOvertaken && isUnsent);
  return counts ? cancel({ ...command, reason: 'rejected' }, order) : [];
};
