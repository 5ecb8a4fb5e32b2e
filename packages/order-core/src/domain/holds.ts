import type { EventOf, HoldReason } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { awaitsSending, type Counted, expectChangeable } from './pieces.js';
import { basicsOf, type Order, type OrderEvent, type Origin } from './state.js';

// Disputes and admins keep the pieces that have not left from being sent.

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

const openHolds = (order: Holdable): readonly string[] =>
  awaitsSending(order) ? Object.entries(order.disputes ?? {}).flatMap(([id, state]) => (state === 'open' ? [id] : [])) : [];

/** Of several holds, the one that is hardest to end. */
export const holdReasonOf = (order: Order): HoldReason | null => {
  const holds = openHolds(order);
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

export const releaseByAdmin = ({ at: time, actor }: Origin, order: Order): readonly OrderEvent[] => {
  // A repeated release may find the order sent.
  if (order.status === 'cancelled') expectChangeable(order);
  if (holdReasonOf(order) === 'dispute')
    throw new DomainError(
      'conflict',
      'payment_disputed',
      'The payment is disputed. Wait for the end of the dispute, or cancel the order.',
    );
  const { userId, amount, currency, disputeVersions } = order;
  return openHolds(order).map((disputeId, index, { length }) => {
    const data = { userId, amount, currency, disputeId, paymentVersion: disputeVersions?.[disputeId] ?? 0 };
    return { type: 'order.released', time, actor, data: { ...data, ...(index < length - 1 && { onHold: true }) } };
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
