import type { Page, VoucherListQuery } from '@ordermill/contracts';
import { voucherCalls } from '@ordermill/contracts/internal';
import { DomainError, parseCall, requireCustomer } from '@ordermill/kernel';
import type { Voucher } from '../domain/voucher.js';
import type { VoucherQueries } from './ports/repositories.js';

export interface ReadVoucherInput {
  /** In any letter case, with or without dashes. */
  readonly code: string;
  /** Finds only this customer's voucher. Leave the field out to find any voucher. An explicit `undefined` rejects with `unauthenticated`. */
  readonly userId?: string | undefined;
}

/** The query of `GET /api/vouchers`, with the customer. */
export type ListVouchersInput = Readonly<Partial<VoucherListQuery>> & { readonly userId: string };

/** The methods of `ReadVouchers` for one customer. Another customer's voucher rejects with `voucher_not_found`. */
export interface ReadCustomerVouchers {
  find(input: Omit<ReadVoucherInput, 'userId'>): Promise<Voucher>;
  list(input?: Omit<ListVouchersInput, 'userId'>): Promise<Page<Voucher>>;
}

/**
 * Reads vouchers. Each method validates its input as its route does, and rejects with a DomainError. A customer can use a voucher
 * whose `status` is `issued` and that is not `locked`.
 *
 * @example
 * const { data } = await shop.get(voucherModule, ReadVouchers).forCustomer(user?.id).list({ status: 'issued' });
 */
export class ReadVouchers {
  constructor(private readonly vouchers: VoucherQueries) {}

  /** Reads only this customer's vouchers, whatever `userId` an input has. Throws `unauthenticated` if there is no user. */
  forCustomer(customerId: string | null | undefined): ReadCustomerVouchers {
    const userId = requireCustomer(customerId);
    return {
      find: (input) => this.find({ ...input, userId }),
      list: (input) => this.list({ ...input, userId }),
    };
  }

  /** Rejects with `voucher_not_found`. */
  async find(input: ReadVoucherInput): Promise<Voucher> {
    const { code, userId } = parseCall(voucherCalls.find, input);
    const voucher = await this.vouchers.findByCode(code);
    if (!voucher || (userId !== undefined && voucher.userId !== userId))
      throw new DomainError('not-found', 'voucher_not_found', 'There is no such voucher.');
    return voucher;
  }

  /** One page, by default of the customer's 20 newest vouchers. */
  async list(input: ListVouchersInput): Promise<Page<Voucher>> {
    // The schema of the route reads the limit from the text of a URL.
    const { userId, ...filter } = parseCall(voucherCalls.list, { ...input, limit: input.limit?.toString() });
    return this.vouchers.list(userId, filter);
  }
}
