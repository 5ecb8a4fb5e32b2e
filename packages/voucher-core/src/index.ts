export { GrantVoucher, type GrantVoucherInput } from './application/grant-voucher.js';
export { KnownOrders, RedemptionRepository, VoucherQueries, VoucherRepository } from './application/ports/repositories.js';
export { VoucherCodes } from './application/ports/voucher-codes.js';
export { type SentOrder, VoucherPolicy, VoucherPolicyTimeout } from './application/ports/voucher-policy.js';
export { VoucherReports } from './application/ports/voucher-reports.js';
export {
  type ListVouchersInput,
  type ReadCustomerVouchers,
  type ReadVoucherInput,
  ReadVouchers,
} from './application/read-vouchers.js';
export { decide, type VoucherCommand } from './domain/decide.js';
export type { GrantedVoucher } from './domain/grant.js';
export { evolveRedemption, type RedemptionEvent, type RedemptionState } from './domain/redemption.js';
export { VoucherRule } from './domain/rule.js';
export { evolve, type Voucher, type VoucherEvent, type VoucherState } from './domain/voucher.js';
export { voucherModule } from './voucher.module.js';
