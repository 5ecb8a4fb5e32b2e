export { IssueVoucher, type IssueVoucherInput } from './application/issue-voucher.js';
export {
  KnownOrders,
  RedemptionRepository,
  type SentOrder,
  VoucherCodes,
  VoucherPolicy,
  VoucherPolicyTimeout,
  VoucherQueries,
  VoucherRepository,
} from './application/ports/repositories.js';
export { type ListVouchersInput, type ReadVoucherInput, ReadVouchers } from './application/read-vouchers.js';
export type { GrantedVoucher } from './domain/grant.js';
export { evolveRedemption, type RedemptionEvent, type RedemptionState } from './domain/redemption.js';
export {
  decide,
  evolve,
  type Voucher,
  type VoucherCommand,
  type VoucherEvent,
  VoucherRule,
  type VoucherState,
} from './domain/voucher.js';
export { voucherModule } from './voucher.module.js';
