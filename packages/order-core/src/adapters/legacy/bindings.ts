import type { HistoryEntry } from '@ordermill/contracts';
import type { Safeguards } from '../../application/legacy/safeguards.js';
import { type PaymentSummaries, Timeline } from '../../application/ports/history.js';
import type { OrderPolicy } from '../../application/ports/order-policy.js';
import { OrderRepository } from '../../application/ports/repositories.js';
import { withApprovals } from '../../domain/approvals.js';
import type { Decision, Order } from '../../domain/order.js';
import type { Approvers, ShopRules } from '../../domain/rules.js';

/** Programs for releases up to 0.4.0 replace the history by binding `PostgresTimeline`, so the port follows that binding by default. */
export class ForwardedTimeline extends Timeline {
  constructor(private readonly timeline: Timeline) {
    super();
  }

  override read(orderId: string): Promise<readonly HistoryEntry[]> {
    return this.timeline.read(orderId);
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
    return this.orders.change(orderId, (order) => withApprovals(decide(order), this.approvers.names));
  }

  override start(orderId: string, decide: Decision): Promise<Order> {
    return this.orders.start(orderId, (order) => withApprovals(decide(order), this.approvers.names));
  }
}
