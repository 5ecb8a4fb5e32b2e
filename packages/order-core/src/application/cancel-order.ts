import { orderCalls } from '@ordermill/contracts/internal';
import { type Clock, parseCall, requireCustomer } from '@ordermill/kernel';
import { cancelByShop, type Cause, expectCustomerMayCancel } from '../domain/cancellation.js';
import { decide } from '../domain/decide.js';
import { expectVersion, type Order, orderNotFound } from '../domain/order.js';
import { isPartlySent } from '../domain/pieces.js';
import { moneyStateOf } from '../domain/refunds.js';
import type { ShopRules } from '../domain/rules.js';
import { checkArguments } from './constructor-arguments.js';
import type { PaymentSummaries } from './ports/history.js';
import { type OrderRepository, readOrder } from './ports/repositories.js';

export interface CancelOrderInput {
  readonly orderId: string;
  /**
   * A code, which becomes `cancelReason`. Default `cancelled_by_user` for the owner, and otherwise `cancelled_by_admin`. Erasure
   * keeps this code, so put words into `detail`.
   */
  readonly reason?: string;
  /** More about the reason, in words. It is published, and the customer can read it. */
  readonly detail?: string;
  /**
   * The user who cancels the order: its owner or an admin. Leave the field out when the shop itself cancels it. An explicit
   * `undefined` rejects with `unauthenticated`.
   */
  readonly requestedBy?: string;
  readonly isAdmin?: boolean;
  /** The storefront acts as the owner of any order. */
  readonly isStorefront?: boolean;
  /** The only versions that may be cancelled. */
  readonly ifVersions?: readonly number[] | undefined;
}

/** `CancelOrder` with the rights of one customer. Another customer's order rejects with `order_not_found`. */
export interface CancelCustomerOrder {
  execute(input: Omit<CancelOrderInput, 'requestedBy' | 'isAdmin' | 'isStorefront'>): Promise<Order>;
}

/**
 * Cancels an order for its owner, for an admin, or for the shop itself. The payment and voucher services handle `order.cancelled`: they return
 * the money and the vouchers.
 *
 * The service's own handlers call this class too, so a subclass must finish within their deadline.
 *
 * @example
 * await shop.get(orderModule, CancelOrder).forCustomer(user?.id).execute({ orderId });
 */
export class CancelOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly clock: Clock,
    private readonly rules: ShopRules,
    private readonly payments: PaymentSummaries,
  ) {
    checkArguments('CancelOrder', { OrderRepository: orders, Clock: clock, ShopRules: rules, PaymentSummaries: payments });
  }

  /** Cancels only what this customer may cancel, whatever user or rights an input has. Throws `unauthenticated` if there is no user. */
  forCustomer(customerId: string | null | undefined): CancelCustomerOrder {
    const requestedBy = requireCustomer(customerId);
    return { execute: (input) => this.execute({ ...input, requestedBy, isAdmin: false, isStorefront: false }) };
  }

  /**
   * With `requestedBy`, the call behaves as `DELETE /api/orders/{id}` does. It finds only that user's orders, unless you add
   * `isAdmin` or `isStorefront`, and rejects a partly sent order with `partly_sent`.
   *
   * Without `requestedBy`, the shop cancels with the rights of an admin. Of a partly sent order, it cancels and refunds the goods
   * that have not left. The order stays `sent`, and a later call leaves its parcels alone. If such an order is on credit and its
   * invoice is open, the call rejects with `payment_not_captured`; use `ManageOrder.cancelItems` with `refund: 0`, and correct
   * your invoice.
   */
  async execute(input: CancelOrderInput): Promise<Order> {
    const { orderId, reason, detail, requestedBy, isAdmin, isStorefront, ifVersions } = parseCall(orderCalls.cancel, input);
    if (requestedBy === undefined)
      return this.cancelForShop(orderId, { reason: reason ?? 'cancelled_by_admin', detail }, ifVersions);
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      const isOwner = isStorefront || order?.userId === requestedBy;
      if (!order || !(isOwner || isAdmin)) throw orderNotFound();
      if (!isAdmin) expectCustomerMayCancel(order, this.rules);
      const byUser = isOwner ? 'cancelled_by_user' : 'cancelled_by_admin';
      const events = decide({ type: 'cancel', reason: reason ?? byUser, detail, actor: requestedBy, at }, order);
      // After the decision: a precondition counts only where the request would succeed without it (RFC 9110, 13.2.1).
      expectVersion(order, ifVersions);
      return events;
    });
  }

  /** After a payment or a voucher has failed, so there is no money to return. Such an event cannot be refused, so it stops the pieces that have not left. */
  afterFailure(orderId: string, cause: Cause): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      const type = order && isPartlySent(order) ? 'cancel-unsent' : 'cancel';
      return decide({ type, ...cause, actor: 'order', at }, order);
    });
  }

  /** After a full refund. Goods that have left stay sent, and only the pieces that are left are cancelled. */
  afterRefund(orderId: string): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) =>
      order ? decide({ type: 'cancel-unsent', reason: 'payment_refunded', actor: 'order', at }, order) : [],
    );
  }

  private async cancelForShop(orderId: string, cause: Cause, ifVersions: readonly number[] | undefined): Promise<Order> {
    const payments = await this.payments.of([await readOrder(this.orders, orderId)]);
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      if (!order) throw orderNotFound();
      const events = cancelByShop({ ...cause, ...moneyStateOf(order, payments.get(orderId)), actor: 'order', at }, order);
      expectVersion(order, ifVersions);
      return events;
    });
  }
}
