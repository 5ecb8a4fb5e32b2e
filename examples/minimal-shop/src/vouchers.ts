import { extendService } from '@ordermill/service-kit';
import { voucherModule, VoucherPolicy } from '@ordermill/voucher-core';

const tenEurosBack: VoucherPolicy = {
  ruleFor: async () => ({ threshold: '50.00', value: '10.00', currency: 'EUR', timeToLive: 30 * 86_400_000 }),
};

export const vouchers = extendService(voucherModule, { wire: ({ value }) => value(VoucherPolicy, tenEurosBack) });
