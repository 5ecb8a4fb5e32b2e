import { extendService } from '@ordermill/service-kit';
import { voucherModule, VoucherPolicy, VoucherRule } from '@ordermill/voucher-core';
import { ShopVoucherPolicy } from './shop-voucher-policy.js';

export const vouchers = extendService(voucherModule, {
  wire: ({ provide }) => provide(VoucherPolicy, ShopVoucherPolicy, VoucherRule),
});
