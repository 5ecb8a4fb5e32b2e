import { cleanVoucherCode } from '@ordermill/contracts';
import type { Clock } from '@ordermill/kernel';
import { decide, type EarningOrder, type ReducedOrder, type VoucherRule, type VoucherState } from '../domain/voucher.js';
import type { VoucherCodes, VoucherRepository } from './ports/repositories.js';

/** An order accepts no longer code. */
const maxCodeLength = 64;

/** The steps of a voucher, except its redemption. */
export class AdvanceVoucher {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly codes: VoucherCodes,
    private readonly clock: Clock,
    private readonly rule: VoucherRule,
  ) {}

  issue(orderId: string, order: EarningOrder, rule: VoucherRule = this.rule): Promise<VoucherState> {
    const at = this.now();
    return this.vouchers.start(orderId, (voucher) =>
      decide({ type: 'issue', order, rule, code: nextCode(this.codes), at }, voucher),
    );
  }

  /** Allows redemption once the order is delivered and can no longer be cancelled. */
  unlock(orderId: string, order: Omit<EarningOrder, 'discount'>, rule: VoucherRule = this.rule): Promise<VoucherState> {
    const at = this.now();
    return this.vouchers.change(orderId, (voucher) => decide({ type: 'unlock', order, rule, at }, voucher));
  }

  /** As `unlock`, for an order whose rule may not be known yet, so that no amount is too small. */
  unlockUnderAnyRule(orderId: string): Promise<VoucherState> {
    const at = this.now();
    return this.vouchers.change(orderId, (voucher) => decide({ type: 'unlock-under-any-rule', at }, voucher));
  }

  /** Revokes the voucher if what the customer keeps is too little to earn one. */
  reduce(orderId: string, order: ReducedOrder, reason: string, rule: VoucherRule = this.rule): Promise<VoucherState> {
    const at = this.now();
    return this.vouchers.change(orderId, (voucher) => decide({ type: 'reduce', order, rule, reason, at }, voucher));
  }

  revoke(orderId: string, reason?: string): Promise<VoucherState> {
    const at = this.now();
    return this.vouchers.change(orderId, (voucher) => decide({ type: 'revoke', reason, at }, voucher));
  }

  expire(orderId: string): Promise<VoucherState> {
    const at = this.now();
    return this.vouchers.change(orderId, (voucher) => decide({ type: 'expire', at }, voucher));
  }

  private now(): string {
    return this.clock.now().toISOString();
  }
}

/** Writes the code as a redemption looks it up, because nobody could use a voucher whose code is stored in lower case. */
export const nextCode = (codes: VoucherCodes): string => {
  const answer: unknown = codes.next();
  const code = typeof answer === 'string' ? cleanVoucherCode(answer.trim()).toUpperCase() : '';
  if (code === '' || code.length > maxCodeLength)
    throw new TypeError(`VoucherCodes.next must return a string of 1 to ${maxCodeLength} characters, such as 7GKQ-M2XW-94TB`);
  return code;
};
