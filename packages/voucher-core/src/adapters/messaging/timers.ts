import type { Handlers } from '@ordermill/eventing/event-sourcing';
import type { Resolve } from '@ordermill/service-kit';
import { AdvanceVoucher } from '../../application/advance-voucher.js';

export const voucherTimers = (get: Resolve): Handlers => {
  const advanceVoucher = get(AdvanceVoucher);
  return {
    'voucher.expiry-due': ({ subject }) => advanceVoucher.expire(subject),
  };
};
