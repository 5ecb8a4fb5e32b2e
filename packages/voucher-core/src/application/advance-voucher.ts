import type { Clock } from '@ordermill/kernel';
import { decide, type VoucherCommand } from '../domain/decide.js';
import type { VoucherRule } from '../domain/rule.js';
import type { Reduction } from '../domain/terms.js';
import type { VoucherState } from '../domain/voucher.js';
import type { VoucherRepository } from './ports/repositories.js';

/** What the later steps of the earning order, and time, do to its voucher. Issuing, granting and redeeming have use cases of their own. */
export class AdvanceVoucher {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly clock: Clock,
  ) {}

  /** Allows redemption once the order is delivered and can no longer be cancelled. */
  unlock(orderId: string): Promise<VoucherState> {
    return this.change(orderId, { type: 'unlock-under-any-rule', at: this.now() });
  }

  /** Revokes the voucher if what the customer keeps is too little to earn one. */
  reduce(orderId: string, { reason, ...order }: Reduction, rule: VoucherRule): Promise<VoucherState> {
    return this.change(orderId, { type: 'reduce', order, rule, reason, at: this.now() });
  }

  revoke(orderId: string, reason: string): Promise<VoucherState> {
    return this.change(orderId, { type: 'revoke', reason, at: this.now() });
  }

  expire(orderId: string): Promise<VoucherState> {
    return this.change(orderId, { type: 'expire', at: this.now() });
  }

  private change(orderId: string, command: VoucherCommand): Promise<VoucherState> {
    return this.vouchers.change(orderId, (voucher) => decide(command, voucher));
  }

  private now(): string {
    return this.clock.now().toISOString();
  }
}
