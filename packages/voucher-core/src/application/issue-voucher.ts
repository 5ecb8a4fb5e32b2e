import { type GrantVoucherBody, voucherCalls } from '@ordermill/contracts';
import { type Clock, type IdGenerator, invalidField, parseInput } from '@ordermill/kernel';
import {
  decideGrant,
  decideRevocation,
  type Grant,
  type GrantedVoucher,
  idOfOrder,
  parseValue,
  toGrantedVoucher,
} from '../domain/grant.js';
import { maxTimeToLiveMs, parseTimeToLive } from '../domain/terms.js';
import type { VoucherRule } from '../domain/voucher.js';
import { nextCode } from './advance-voucher.js';
import type { KnownOrders, VoucherCodes, VoucherRepository } from './ports/repositories.js';
import type { ReadVouchers } from './read-vouchers.js';

export interface IssueVoucherInput {
  /** A UUID that makes the call safe to repeat, and becomes the subject of the voucher's events. It must not be the id of an order. */
  readonly id: string;
  readonly userId: string;
  /** Such as `'10.00'`. */
  readonly value: string | number;
  readonly currency: string;
  /** Milliseconds until the voucher expires. */
  readonly timeToLive: number;
}

/**
 * Gives a customer a voucher that no order has earned, and that can be used at once. A repeated call returns the same voucher in its current
 * state. Rejects with a DomainError if `id` belongs to an order, or to a voucher with other values.
 *
 * @example
 * const issueVoucher = shop.get(voucherModule, IssueVoucher);
 * await issueVoucher.execute({ id: ticket.id, userId: 'ada', value: '10.00', currency: 'EUR', timeToLive: 90 * 86_400_000 });
 */
export class IssueVoucher {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly orders: KnownOrders,
    private readonly codes: VoucherCodes,
    private readonly clock: Clock,
  ) {}

  async execute(input: IssueVoucherInput): Promise<GrantedVoucher> {
    const { id, userId, value, currency, timeToLive } = parseInput(voucherCalls.issue, input);
    const grant = {
      userId,
      amount: parseValue(value, currency, 'value'),
      currency,
      timeToLive: parseTimeToLive(timeToLive),
      actor: 'voucher',
      at: this.clock.now().toISOString(),
    };
    const isOrder = await this.orders.has(id);
    const voucher = await this.vouchers.change(id, (stored) => {
      // An order that took the id after the voucher must not make a repeated call fail.
      if (isOrder && stored === undefined) throw idOfOrder();
      return decideGrant(grant, () => nextCode(this.codes), stored);
    });
    return toGrantedVoucher(voucher);
  }
}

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
    const grant: Grant = { userId: body.userId, amount, currency, timeToLive, actor, at: now.toISOString() };
    return toGrantedVoucher(
      await this.vouchers.start(this.ids.next(), (stored) => decideGrant(grant, () => nextCode(this.codes), stored)),
    );
  }

  async revoke(code: string, actor: string): Promise<GrantedVoucher> {
    const { orderId: id } = await this.readVouchers.find({ code });
    const at = this.clock.now().toISOString();
    return toGrantedVoucher(await this.vouchers.change(id, (stored) => decideRevocation({ actor, at }, stored)));
  }
}
