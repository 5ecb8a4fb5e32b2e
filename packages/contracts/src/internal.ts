// For the packages that are released together with this one. These names may change in any release.
export { backOfficeOperations, withNotes } from './api/back-office.js';
export { checkoutOperations, simulatedPageOperations } from './api/checkout.js';
export { deriveErasureRules, erasedResponses, type ErasureRule, type ErasureRules } from './api/erasure.js';
export { type ArchivedEvent, eventOperations, type EventPage } from './api/events.js';
export { type ExportFormat, exportTypes } from './api/exports.js';
export { compactCode, isPseudonym, maximumAmount, orderIdParam, pseudonymPattern } from './api/fields.js';
export { schemas } from './api/index.js';
export { orderCalls } from './api/order-calls.js';
export { orderNumberIn, orderOperations, orderStatusAfter, withoutOrderLabel } from './api/orders.js';
export { parcelOperations } from './api/parcels.js';
export {
  endedDisputeCases,
  paymentReportOperations,
  sentUnpaidCase,
  unbalancedCase,
  undecidedCase,
} from './api/payment-reports.js';
export { manualRefund, paymentOperations, stoppedRefundOperations, stripeOperations, surplusOperations } from './api/payments.js';
export { orderPolicyOperations, paymentPolicyOperations } from './api/policies.js';
export { apiKeyName, apiKeyPrefix, userIdPrefixes } from './api/shop.js';
export { type ErasureCheck, userOperations } from './api/users.js';
export { cleanVoucherCode, voucherCalls, voucherOperations, voucherReportOperations } from './api/vouchers.js';
export { approvalEventsOf } from './events/approval.js';
export type { ConsumedBy } from './events/catalog.js';
export { archiveService, forEveryService, serviceNames, servicePaths } from './events/definition.js';
export { listMarkedFields, notPersonal, personal } from './events/personal.js';
export { judgeStatus } from './library/console/judge-status.js';
export { crashTestOperations, systemOperations } from './library/console/system.js';
export { dayIn } from './library/dates.js';
export { text, uuidParam, uuidPattern, uuidRegex } from './library/fields.js';
export { longestHistory, toHistoryEntry } from './library/history.js';
export type * from './library/index.js';
export { defineOperation, exampleIds, keyRoles } from './library/operation.js';
export type { ProblemMeaning } from './library/problems.js';
