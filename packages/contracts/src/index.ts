export * from './api/back-office.js';
export * from './api/checkout.js';
export * from './api/erasure.js';
export * from './api/events.js';
export { type ExportFormat, exportTypes } from './api/exports.js';
export * from './api/fields.js';
export * from './api/health.js';
export * from './api/index.js';
export { orderCalls } from './api/order-calls.js';
export * from './api/order-progress.js';
export * from './api/orders.js';
export * from './api/parcels.js';
export * from './api/payment-reports.js';
export * from './api/payments.js';
export * from './api/policies.js';
export * from './api/session.js';
export * from './api/shop.js';
export * from './api/users.js';
export * from './api/vouchers.js';
export { approvalEventsOf } from './events/approval.js';
export * from './events/catalog.js';
export * from './events/definition.js';
export { listMarkedFields, notPersonal, personal } from './events/personal.js';
export type { RejectionReason } from './events/voucher.js';
export type {
  HoldReason,
  LineQuantity,
  OrderDetails,
  OrderItem,
  PaymentMode,
  Shipment,
  ShippingAddress,
} from './events/order.js';
export { dayIn } from './library/dates.js';
export * from './library/index.js';
