export { GuardedOrderPolicy } from './adapters/policy/guarded-order-policy.js';
export { LiveUpdates } from './adapters/http/live/live-updates.js';
export { PostgresTimeline, timersAfter } from './adapters/postgres/order-repository.js';
export { CancelOrder, type CancelOrderInput } from './application/cancel-order.js';
export { type ChangeTrackingInput, FulfilOrder, type SendParcelInput, type ShipmentInput } from './application/fulfil-order.js';
export {
  type AddNoteInput,
  type CancelItemsInput,
  type CancelReturnInput,
  type ChangeAddressInput,
  type ChangeCustomerInput,
  type HoldOrderInput,
  ManageOrder,
  type OpenReturnInput,
  type ReceiveReturnInput,
  type ReleaseOrderInput,
} from './application/manage-order.js';
export { OrderPolicy, type OrderToCheck } from './application/ports/order-policy.js';
export { PlaceOrder, type PlaceOrderInput } from './application/place-order.js';
export { OrderQueries, OrderRepository, PaymentSummaries, Timeline } from './application/ports/orders.js';
export { type ListOrdersInput, type ReadOrderInput, ReadOrders } from './application/read-orders.js';
export type { NumberedRequest, OrderRequest } from './application/requests.js';
export { decide, evolve, type Order, type OrderCommand, type OrderEvent, type OrderState } from './domain/order.js';
export { Approvers, ShopRules } from './domain/rules.js';
export { orderModule } from './order.module.js';
