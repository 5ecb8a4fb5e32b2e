import { type Clock, DomainError } from '@ordermill/kernel';
import { decide, expectVersion, type Order, orderNotFound } from '../domain/order.js';
import { isPartlySent } from '../domain/pieces.js';
import type { ShopRules } from '../domain/rules.js';
import type { OrderRepository } from './ports.js';

export interface CancelOrderInput {
  readonly orderId: string;
  /** Absent when a user cancels the order. */
  readonly reason?: string;
  /** More about the reason, for example why a voucher was rejected. */
  readonly detail?: string;
  /** The user who cancels the order: its owner or an admin. Absent when the service cancels it. */
  readonly requestedBy?: string;
  readonly isAdmin?: boolean;
  /** The storefront acts as the owner of any order. */
  readonly isStorefront?: boolean;
  /** The only versions that may be cancelled. */
  readonly ifVersions?: readonly number[] | undefined;
}

/**
 * Cancels an order for its owner, for an admin, or for the service itself. The payment and voucher services handle `order.cancelled`: they return
 * the money and the vouchers.
 */
export class CancelOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly clock: Clock,
    private readonly rules?: ShopRules,
  ) {}

  execute({
    orderId,
    reason,
    detail,
    requestedBy,
    isAdmin = false,
    isStorefront = false,
    ifVersions,
  }: CancelOrderInput): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      const isOwner = isStorefront || order?.userId === requestedBy;
      if (requestedBy !== undefined && !isOwner && !isAdmin) throw orderNotFound();
      const needsAdmin = order?.status === 'sent' && !isPartlySent(order) && this.rules?.fulfilment === 'manual';
      if (requestedBy !== undefined && needsAdmin && !isAdmin) throw alreadySent();
      const byUser = isOwner ? 'cancelled_by_user' : 'cancelled_by_admin';
      // An event of another service cannot be refused, so it stops the pieces that have not left.
      const type = requestedBy === undefined && order && isPartlySent(order) ? 'cancel-unsent' : 'cancel';
      const events = decide({ type, reason: reason ?? byUser, detail, actor: requestedBy ?? 'order', at }, order);
      // After the decision: a precondition counts only where the request would succeed without it (RFC 9110, 13.2.1).
      expectVersion(order, ifVersions);
      return events;
    });
  }

  /** After a full refund. Goods that have left stay sent, and only the pieces that are left are cancelled. */
  afterRefund(orderId: string): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) =>
      order ? decide({ type: 'cancel-unsent', reason: 'payment_refunded', actor: 'order', at }, order) : [],
    );
  }
}

const alreadySent = (): DomainError =>
  new DomainError('conflict', 'order_not_cancellable', 'The order has been sent. Ask the shop to cancel it.');
