export { orderExportQuery, type OrderExportQuery, orderNote, type OrderNote } from './api/back-office.js';
export {
  checkoutBody,
  checkoutResponse,
  type CheckoutResponse,
  paymentProviderList,
  type PaymentProviderList,
} from './api/checkout.js';
export {
  appendedEvent,
  archivedEvent,
  eventBody,
  type EventBody,
  eventListQuery,
  type EventListQuery,
  eventPage,
  replayBody,
  type ReplayBody,
  replayListQuery,
  type ReplayListQuery,
  replayPage,
  replayResponse,
  type ReplayResponse,
} from './api/events.js';
export { linksResponse, type LinksResponse, liveResponse, readyResponse } from './api/health.js';
export { operations } from './api/index.js';
export {
  cancellationResponse,
  type CancellationResponse,
  fulfilmentState,
  type FulfilmentState,
  itemProgress,
  type ItemProgress,
  orderProgress,
  type OrderProgress,
  parcelResponse,
  type ParcelResponse,
  returnResponse,
  type ReturnResponse,
} from './api/order-progress.js';
export {
  orderHistory,
  type OrderHistory,
  orderListQuery,
  type OrderListQuery,
  orderPage,
  type OrderPayment,
  orderResponse,
  type OrderResponse,
  type OrderStatus,
  orderStatusResponse,
  orderUpdate,
  placeOrderBody,
  type PlaceOrderBody,
} from './api/orders.js';
export {
  ledgerEntry,
  type LedgerEntry,
  ledgerPage,
  type LedgerQuery,
  paymentCase,
  type PaymentCase,
  paymentCaseList,
  type PaymentCaseList,
  paymentTotal,
  type PaymentTotal,
  paymentTotalList,
  paymentTotalsQuery,
  type PaymentTotalsQuery,
} from './api/payment-reports.js';
export {
  confirmBody,
  dispute,
  type Dispute,
  payBody,
  paymentAttempt,
  type PaymentAttempt,
  paymentListQuery,
  type PaymentListQuery,
  paymentPage,
  paymentResponse,
  type PaymentResponse,
  paymentStatus,
  type PaymentStatus,
  refund,
  type Refund,
  refundBody,
  stripeEvent,
  stripeWebhookResponse,
  surplusBody,
} from './api/payments.js';
export type { OrderPolicyResponse, PaymentPolicyResponse } from './api/policies.js';
export { sessionResponse, type SessionResponse, signInBody, signOutResponse } from './api/session.js';
export { shopResponse, type ShopSettings } from './api/shop.js';
export { userErasure, userExport, type UserExport } from './api/users.js';
export {
  allVouchersQuery,
  type AllVouchersQuery,
  customerVoucher,
  type CustomerVoucher,
  grantedVoucherResponse,
  type GrantedVoucherResponse,
  grantVoucherBody,
  type GrantVoucherBody,
  voucherListQuery,
  type VoucherListQuery,
  voucherPage,
  voucherResponse,
  type VoucherResponse,
  voucherStatus,
  type VoucherStatus,
  voucherTotal,
  type VoucherTotal,
} from './api/vouchers.js';
export { catalog, type DomainEvent, type EventData, type EventOf, type EventType } from './events/catalog.js';
export { defineEvent, type EventDefinition, type ServiceName } from './events/definition.js';
export type {
  HoldReason,
  LineQuantity,
  OrderDetails,
  OrderItem,
  PaymentMode,
  Shipment,
  ShippingAddress,
} from './events/order.js';
export type { RejectionReason } from './events/voucher.js';
export { delivery, journeyResponse } from './library/console/journeys.js';
export type { Page } from './library/fields.js';
export { type EventEnvelope, type HistoryEntry, historyEntry } from './library/history.js';
export type { Operation, OperationResponse, RequestExample, Role } from './library/operation.js';
export { orderNumberOf, orderStatus } from './library/order.js';
export { problem, type Problem, type ProblemCode, problems } from './library/problems.js';
