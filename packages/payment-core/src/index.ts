export { SimulatedGateway, SimulatedGatewaySettings } from './adapters/gateways/simulated/gateway.js';
export { ConfirmPayment, type ConfirmPaymentInput } from './application/collecting/confirm-payment.js';
export { StartCheckout, type StartCheckoutInput } from './application/collecting/start-checkout.js';
export {
  type GatewayCharge,
  type GatewayCheckout,
  type GatewayRefund,
  gatewayUnavailable,
  PaymentGateway,
  type PaymentPages,
  type RefundOutcome,
} from './application/ports/payment-gateway.js';
export { type PaymentProvider, PaymentProviders } from './application/ports/providers.js';
export { CreditRepository, PaymentQueries, PaymentRepository } from './application/ports/repositories.js';
export {
  type PaymentFilter,
  type ReadCustomerPayments,
  ReadPayments,
  type RequestedPayment,
} from './application/read-payments.js';
export { RefundPayment, type RefundPaymentInput, type RefundPaymentResult } from './application/refunds/refund-payment.js';
export { SyncPayment, type SyncPaymentInput } from './application/sync-payment.js';
export type { ChargeOutcome } from './domain/collecting/attempts.js';
export { Card, type CardDetails, type CardInput, type CardSummary } from './domain/collecting/card.js';
export type { PageState } from './domain/collecting/checkout.js';
export type { PaymentPolicy, Verdict } from './domain/collecting/policy.js';
export { type Credit, type CreditEvent, evolveCredit } from './domain/credit.js';
export { decide, type PaymentCommand } from './domain/decide.js';
export type { OrderLabel, PaymentEvent } from './domain/events.js';
export { evolve } from './domain/evolve.js';
export type { Capture, Payment, PaymentState } from './domain/payment.js';
export type { GatewayReport, ReportedDispute, ReportedRefund } from './domain/reports/report.js';
export { paymentModule } from './payment.module.js';
