import type { GrantVoucherBody } from '@ordermill/contracts';
import { type Clock, type IdGenerator, invalidField } from '@ordermill/kernel';
import { decideGrant, decideRevocation, type GrantedVoucher, parseValue, toGrantedVoucher } from '../domain/grant.js';
import { maxTimeToLiveMs, type VoucherRule } from '../domain/rule.js';
import type { VoucherRepository } from './ports/repositories.js';
import { nextCode, type VoucherCodes } from './ports/voucher-codes.js';
import type { ReadVouchers } from './read-vouchers.js';

/** What admins do with vouchers. The routes have validated the input. */
export class ManageVouchers {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly readVouchers: ReadVouchers,
    private readonly codes: VoucherCodes,
    private readonly ids: IdGenerator,
    private readonly clock: Clock,
    private readonly rule: VoucherRule,
  ) {}

  /** The currency and the lifetime default to those of earned vouchers. */
  async grant(body: GrantVoucherBody, actor: string): Promise<GrantedVoucher> {
    const now = this.clock.now();
    const currency = body.currency ?? this.rule.currency;
    const timeToLive = body.expiresAt ? Date.parse(body.expiresAt) - now.getTime() : Math.round(this.rule.timeToLive);
    if (!(timeToLive > 0 && timeToLive <= maxTimeToLiveMs))
      throw invalidField('expiresAt', 'must be in the future, and at most 100,000 days from now');
    const amount = parseValue(body.amount, currency, 'amount');
    const grant = { userId: body.userId, amount, currency, timeToLive, actor, at: now.toISOString() };
    const voucher = await this.vouchers.start(this.ids.next(), (stored) =>
      decideGrant(grant, () => nextCode(this.codes), stored),
    );
    return toGrantedVoucher(voucher);
  }

  async revoke(code: string, actor: string): Promise<GrantedVoucher> {
    const { orderId: id } = await this.readVouchers.find({ code });
    const at = this.clock.now().toISOString();
    return toGrantedVoucher(await this.vouchers.change(id, (stored) => decideRevocation({ actor, at }, stored)));
  }
}
