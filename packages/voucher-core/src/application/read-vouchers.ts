import { type Page, type VoucherListQuery, voucherCalls } from '@ordermill/contracts';
import { DomainError, parseInput, UndefinedUserWarning, type Warnings } from '@ordermill/kernel';
import type { Voucher } from '../domain/voucher.js';
import type { VoucherQueries } from './ports/repositories.js';

export interface ReadVoucherInput {
  /** In any letter case, with or without dashes. */
  readonly code: string;
  /** Finds only this customer's voucher. Leave it out to find any voucher; an explicit `undefined` does so too, but logs a warning. */
  readonly userId?: string | undefined;
}

/** The query of `GET /api/vouchers`, with the customer. */
export type ListVouchersInput = Readonly<Partial<VoucherListQuery>> & { readonly userId: string };

/**
 * Reads vouchers. Each method validates its input as its route does, and rejects with a DomainError. A customer can use a voucher
 * whose `status` is `issued` and that is not `locked`.
 *
 * @example
 * const { data } = await shop.get(voucherModule, ReadVouchers).list({ userId: 'ada', status: 'issued' });
 */
export class ReadVouchers {
  private readonly undefinedUser: UndefinedUserWarning;

  constructor(
    private readonly vouchers: VoucherQueries,
    warnings?: Warnings,
  ) {
    this.undefinedUser = new UndefinedUserWarning('ReadVouchers', 'userId', warnings);
  }

  /** Rejects with `voucher_not_found`. */
  async find(input: ReadVoucherInput): Promise<Voucher> {
    const { code, userId } = parseInput(voucherCalls.find, input);
    this.undefinedUser.check(input);
    const voucher = await this.vouchers.findByCode(code);
    if (!voucher || (userId !== undefined && voucher.userId !== userId))
      throw new DomainError('not-found', 'voucher_not_found', 'There is no such voucher.');
    return voucher;
  }

  /** One page, by default of the customer's 20 newest vouchers. */
  async list(input: ListVouchersInput): Promise<Page<Voucher>> {
    // The schema of the route reads the limit from the text of a URL.
    const { userId, ...filter } = parseInput(voucherCalls.list, { ...input, limit: input.limit?.toString() });
    return this.vouchers.list(userId, filter);
  }
}
