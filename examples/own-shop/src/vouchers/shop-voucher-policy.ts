import { compareMoney, parseMoney } from '@ordermill/kernel';
import type { SentOrder, VoucherPolicy, VoucherRule } from '@ordermill/voucher-core';

const dayMs = 86_400_000;

const largeOrderRule: VoucherRule = { threshold: '250.00', value: '20.00', currency: 'EUR', timeToLive: 180 * dayMs };

/** Large orders earn a larger voucher, and an order that has used a voucher earns none. */
export class ShopVoucherPolicy implements VoucherPolicy {
  /** `standardRule` comes from the settings VOUCHER_THRESHOLD, VOUCHER_VALUE and so on. */
  constructor(private readonly standardRule: VoucherRule) {}

  async ruleFor({ amount, discount, currency }: SentOrder): Promise<VoucherRule | undefined> {
    if (parseMoney(discount, currency).minor > 0) return undefined;
    if (currency !== largeOrderRule.currency) return this.standardRule;
    const isLarge = compareMoney(parseMoney(amount, currency), parseMoney(largeOrderRule.threshold, currency)) > 0;
    return isLarge ? largeOrderRule : this.standardRule;
  }
}
