import type { FulfilmentState } from '@ordermill/contracts';
import { type Projected, toViewRow, type ViewRow, viewTimes } from '@ordermill/eventing/event-sourcing';
import { EntitySchema } from 'typeorm';
import { evolve } from '../../domain/evolve.js';
import type { Order, OrderEvent, OrderState } from '../../domain/order.js';
import { isPartlySent } from '../../domain/pieces.js';
import { givenDetails } from '../../domain/placement.js';

/** `partlySent` is true or null, and never false. */
export type OrderRow = ViewRow<Order> & { readonly partlySent?: true | null };

export const orderView = new EntitySchema<OrderRow>({
  name: 'order',
  tableName: 'orders',
  columns: {
    id: { type: 'uuid', primary: true },
    userId: { type: 'text', name: 'user_id' },
    amount: { type: 'numeric' },
    currency: { type: 'text' },
    description: { type: 'text' },
    items: { type: 'jsonb' },
    status: { type: 'text' },
    cancelReason: { type: 'text', name: 'cancel_reason', nullable: true },
    paymentMode: { type: 'text', name: 'payment_mode' },
    voucherCode: { type: 'text', name: 'voucher_code', nullable: true },
    discount: { type: 'numeric' },
    createdAt: { type: 'timestamptz', name: 'created_at' },
    updatedAt: { type: 'timestamptz', name: 'updated_at' },
    version: { type: 'integer' },
    customer: { type: 'jsonb', nullable: true },
    shippingAddress: { type: 'jsonb', name: 'shipping_address', nullable: true },
    billingAddress: { type: 'jsonb', name: 'billing_address', nullable: true },
    reference: { type: 'text', nullable: true },
    metadata: { type: 'jsonb', nullable: true },
    shipment: { type: 'jsonb', nullable: true },
    disputes: { type: 'jsonb', nullable: true },
    lostDisputes: { type: 'jsonb', name: 'lost_disputes', nullable: true },
    parcels: { type: 'jsonb', nullable: true },
    cancellations: { type: 'jsonb', nullable: true },
    returns: { type: 'jsonb', nullable: true },
    partlySent: { type: 'boolean', name: 'partly_sent', nullable: true },
  },
});

const selectedColumns = Object.entries(orderView.options.columns).map(
  ([property, column]) => `"${column.name ?? property}" as "${property}"`,
);

/** Selects the OrderRow with the id `$1`. Storefronts poll their orders, and TypeORM would build and plan its statement each time. */
export const selectOrder = `select ${selectedColumns.join(', ')} from orders where id = $1`;

/** Nothing reads these columns of `orders`, but releases up to 0.4.0 wrote personal data to them. */
export const formerPersonalColumns: readonly string[] = ['search_reference', 'search_email', 'search_name'];

export const orderStreams: Projected<OrderState, OrderEvent, OrderRow> = {
  category: 'order',
  initial: undefined,
  evolve,
  view: orderView,
  toRow: (order) => order && { ...toViewRow(order), partlySent: isPartlySent(order) || null },
};

/** The order without its milestones, which `withMilestones` adds. */
export const fromRow = (row: OrderRow): Order => ({
  id: row.id,
  userId: row.userId,
  amount: row.amount,
  currency: row.currency,
  description: row.description,
  items: row.items,
  status: row.status,
  cancelReason: row.cancelReason,
  paymentMode: row.paymentMode,
  voucherCode: row.voucherCode,
  discount: row.discount,
  version: row.version,
  ...viewTimes(row),
  ...givenDetails(row),
  ...(row.shipment && { shipment: row.shipment }),
  ...(row.disputes && { disputes: row.disputes }),
  ...(row.lostDisputes && { lostDisputes: row.lostDisputes }),
  ...(row.parcels && { parcels: row.parcels }),
  ...(row.cancellations && { cancellations: row.cancellations }),
  ...(row.returns && { returns: row.returns }),
});

// Only the log tells whether a cancelled order had been sent.
const wasSent = `(status in ('sent', 'delivered') or (status = 'cancelled' and exists (
  select from eventing.event_log where stream = 'order-' || orders.id and type = 'order.sent' offset 0)))`;

/** SQL conditions on `orders`. `partial` has an index of its own. */
export const hasFulfilment: Readonly<Record<FulfilmentState, string>> = {
  none: `not ${wasSent}`,
  partial: 'partly_sent',
  complete: `partly_sent is null and ${wasSent}`,
};
