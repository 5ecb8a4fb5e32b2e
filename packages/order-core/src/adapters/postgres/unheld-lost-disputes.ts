import type { Database } from '@ordermill/eventing/event-sourcing';
import type { OrderSteps } from '../../application/order-steps.js';
import type { PaymentSummaries } from '../../application/ports/history.js';
import type { Order } from '../../domain/order.js';
import { approvalHoldPrefix } from '../../domain/stored-holds.js';

/**
 * After a lost dispute that took a part of the payment, an order stays on hold until an admin releases it. The first releases ended that hold
 * at once, so for their orders only the payment's history shows the loss. The service puts such holds back when it starts,
 * before it can send any goods.
 */
export class UnheldLostDisputes {
  constructor(
    private readonly database: Database,
    private readonly payments: PaymentSummaries,
    private readonly steps: OrderSteps,
  ) {}

  /** Changes nothing for a loss that the order knows already, even if an admin has released the order since. */
  async hold(): Promise<void> {
    const candidates = await this.database.query<Pick<Order, 'id' | 'currency'>>({
      text: `select id, currency from orders
             where (status in ('created', 'confirmed') or partly_sent)
               and exists (select from jsonb_object_keys(disputes) hold where not starts_with(hold, $1))`,
      values: [approvalHoldPrefix],
    });
    for (const [orderId, { lostDisputes }] of await this.payments.of(candidates))
      for (const dispute of lostDisputes) await this.steps.take(orderId, { type: 'lose', ...dispute });
  }
}
