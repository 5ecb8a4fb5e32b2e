import { voucherCalls } from '@ordermill/contracts/internal';
import { type Clock, parseCall } from '@ordermill/kernel';
import { decideGrant, type GrantedVoucher, idBelongsToOrder, parseValue, toGrantedVoucher } from '../domain/grant.js';
import { parseTimeToLive } from '../domain/rule.js';
import type { KnownOrders, VoucherRepository } from './ports/repositories.js';
import { nextCode, type VoucherCodes } from './ports/voucher-codes.js';

export interface GrantVoucherInput {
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
 * const grantVoucher = shop.get(voucherModule, GrantVoucher);
 * await grantVoucher.execute({ id: ticket.id, userId: 'ada', value: '10.00', currency: 'EUR', timeToLive: 90 * 86_400_000 });
 */
export class GrantVoucher {
  constructor(
    private readonly vouchers: VoucherRepository,
    private readonly orders: KnownOrders,
    private readonly codes: VoucherCodes,
    private readonly clock: Clock,
  ) {}

  async execute(input: GrantVoucherInput): Promise<GrantedVoucher> {
    const { id, userId, value, currency, timeToLive } = parseCall(voucherCalls.issue, input);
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
      if (isOrder && stored === undefined) throw idBelongsToOrder();
      return decideGrant(grant, () => nextCode(this.codes), stored);
    });
    return toGrantedVoucher(voucher);
  }
}
