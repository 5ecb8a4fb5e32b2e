import type { HistoryEntry } from '@ordermill/contracts';
import type { PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { Safeguards } from '../../application/legacy/use-cases.js';
import { type PaymentSummaries, type ReceivedEvent, Timeline, type TimelineRecorder } from '../../application/ports/history.js';
import type { OrderChanges } from '../../application/ports/order-changes.js';
import type { OrderPolicy } from '../../application/ports/order-policy.js';
import { OrderRepository } from '../../application/ports/repositories.js';
import { holdForApprovals } from '../../domain/approvals.js';
import type { Decision, Order, OrderEvent } from '../../domain/order.js';
import type { Approvers, ShopRules } from '../../domain/rules.js';
import { readHold } from '../../domain/stored-holds.js';
import { LiveUpdates as PlainLiveUpdates } from '../http/live/live-updates.js';
import { PostgresOrderChanges } from '../postgres/changes/order-changes.js';

/** Streams changes of a user's orders as server-sent events. A subclass for an earlier release passes only the unit of work. */
export class LiveUpdates extends PlainLiveUpdates {
  constructor(unitOfWork: PostgresUnitOfWork, changes: OrderChanges = new PostgresOrderChanges(unitOfWork)) {
    super(changes);
  }
}

/** Programs for earlier releases replace the history by binding `PostgresTimeline`, so both ports follow that binding by default. */
export class ForwardedTimeline extends Timeline implements TimelineRecorder {
  constructor(private readonly timeline: Timeline & TimelineRecorder) {
    super();
  }

  override read(orderId: string): Promise<readonly HistoryEntry[]> {
    return this.timeline.read(orderId);
  }

  record(event: ReceivedEvent): Promise<void> {
    return this.timeline.record(event);
  }
}

/** Gives a repository the `Safeguards` on which subclasses of the use cases rely. */
export class WithSafeguards extends OrderRepository {
  override readonly safeguards: Safeguards;

  constructor(
    private readonly orders: OrderRepository,
    rules: ShopRules,
    private readonly approvers: Approvers,
    payments: PaymentSummaries,
    policy: OrderPolicy,
  ) {
    super();
    this.safeguards = { approvers, rules, payments, policy };
  }

  override change(orderId: string, decide: Decision): Promise<Order> {
    return this.orders.change(orderId, (order) => addMissingApprovals(decide(order), this.approvers.names));
  }

  override start(orderId: string, decide: Decision): Promise<Order> {
    return this.orders.start(orderId, (order) => addMissingApprovals(decide(order), this.approvers.names));
  }
}

/** A subclass of `PlaceOrder` may not know the approvers. Our own `PlaceOrder` has added every hold already, so its events stay as they are. */
const addMissingApprovals = (events: readonly OrderEvent[], approvers: readonly string[]): readonly OrderEvent[] => {
  const [created, ...rest] = events;
  if (created?.type !== 'order.created') return events;
  const holds = rest.flatMap((event) => (event.type === 'order.held' ? [readHold(event)] : []));
  const missing = approvers.filter((name) => !holds.some((hold) => hold.kind === 'approval' && hold.approver === name));
  return [created, ...holdForApprovals(created, missing), ...rest];
};
