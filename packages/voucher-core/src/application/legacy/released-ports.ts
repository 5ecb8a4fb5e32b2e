import type { VoucherState } from '../../domain/voucher.js';
import type { VoucherRepository } from '../ports/repositories.js';

/** This would be a method of `VoucherRepository`, but teams implement that port, so it cannot gain one. */
export const readVoucher = (vouchers: VoucherRepository, orderId: string): Promise<VoucherState> =>
  vouchers.change(orderId, () => []);
