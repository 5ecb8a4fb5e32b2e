export { GuardedOrderPolicy } from './adapters/policy/guarded-order-policy.js';
export { type CancelCustomerOrder, CancelOrder, type CancelOrderInput } from './application/cancel-order.js';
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
export { PlaceOrder, type PlaceOrderInput } from './application/place-order.js';
export { Notes, PaymentSummaries, Timeline } from './application/ports/history.js';
export { OrderPolicy, type OrderToCheck, type OrderToShip } from './application/ports/order-policy.js';
export { OrderQueries, OrderRepository } from './application/ports/repositories.js';
export { type ListOrdersInput, type ReadCustomerOrders, type ReadOrderInput, ReadOrders } from './application/read-orders.js';
export type { NumberedRequest, OrderRequest } from './application/requests.js';
export { decide, type OrderCommand } from './domain/decide.js';
export { evolve } from './domain/evolve.js';
export type { Order, OrderEvent, OrderState } from './domain/order.js';
export { Approvers, ShopRules } from './domain/rules.js';
export { orderModule } from './order.module.js';
