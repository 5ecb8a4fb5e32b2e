import type { VoucherRepository, VoucherStates } from '../../application/ports/repositories.js';
import type { VoucherState } from '../../domain/voucher.js';

/**
 * `VoucherRepository` was released without `read`, and a team may have bound its own. So a voucher is read through whichever repository is
 * bound, with a change that stores nothing.
 */
export class RepositoryVoucherStates implements VoucherStates {
  constructor(private readonly vouchers: VoucherRepository) {}

  read(orderId: string): Promise<VoucherState> {
    return this.vouchers.change(orderId, () => []);
  }
}
