import type { PersonalData } from '@ordermill/service-kit';

export { internalEventData } from './internal-events.js';

/** SQL: the order that uses a row of `vouchers`. The log has it, whichever release stored the voucher. */
export const usedBySql = `(
  select data ->> 'redeemedBy' from eventing.event_log
  where vouchers.status = 'redeemed' and stream = 'voucher-' || vouchers.order_id and type = 'voucher.reserved'
  order by version desc limit 1)`;

export const voucherData: PersonalData = {
  rows: `select *, ${usedBySql} as used_by from vouchers where user_id = $1 order by created_at`,
  orders: 'select order_id::text as id, false as open from vouchers where user_id = $1',
  erase: ({ userId, pseudonym, orderIds }) => [
    `update vouchers set user_id = ${pseudonym} where user_id = ${userId} and order_id::text = any(${orderIds})`,
  ],
};
