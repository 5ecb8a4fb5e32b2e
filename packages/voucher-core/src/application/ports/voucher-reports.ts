import type { AllVouchersQuery, Page, VoucherTotal } from '@ordermill/contracts';
import type { Voucher } from '../../domain/voucher.js';

/**
 * Shows admins the vouchers of all customers. The default reads the table `vouchers`, so replace this port too if your own
 * `VoucherRepository` stores vouchers elsewhere.
 *
 * @example
 * const withOwnReports = (reports: VoucherReports) =>
 *   extendService(voucherModule, { wire: ({ value }) => value(VoucherReports, reports) });
 */
export abstract class VoucherReports {
  /** Newest first. `search` is the code of a voucher as someone typed it, or else the id of a customer. */
  abstract list(query: AllVouchersQuery): Promise<Page<Voucher>>;
  /** Sums up the vouchers with the status `issued`, in the order of their currencies' codes. */
  abstract totals(now: Date): Promise<readonly VoucherTotal[]>;
}
