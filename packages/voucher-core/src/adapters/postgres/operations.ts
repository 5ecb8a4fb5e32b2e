import type { PersonalData } from '@ordermill/service-kit/internal';

export { internalEventData } from './internal-events.js';

/** SQL: the order that uses a row of `vouchers`. Only the log records it. */
export const usedBySql = `(
  select data ->> 'redeemedBy' from eventing.event_log
  where vouchers.status = 'redeemed' and stream = 'voucher-' || vouchers.order_id and type = 'voucher.reserved'
  order by version desc limit 1)`;

/** SQL: true if a row of `vouchers` was granted, or else null. Only the log records it. */
export const isGrantedSql = `(
  select true from eventing.event_log
  where stream = 'voucher-' || vouchers.order_id and version = 1 and data ->> 'isGranted' = 'true')`;

/** SQL: the `id` of each granted voucher of the user `$1`. */
export const grantedVouchersSql = `select order_id::text as id from vouchers where user_id = $1 and ${isGrantedSql}`;

/** SQL. In a shared database, the id of a stored response begins with its service and a space. */
const isOwnAnswer = `split_part(id, ' ', 1) in (id, 'voucher')`;

/** `orders` includes the ids of granted vouchers, because their events are exported and erased by subject, like those of an order. */
export const voucherData: PersonalData = {
  rows: `select *, ${usedBySql} as used_by, ${isGrantedSql} as is_granted from vouchers where user_id = $1 order by created_at`,
  orders: 'select order_id::text as id, false as open from vouchers where user_id = $1',
  erase: ({ userId, pseudonym, orderIds, erased }) => [
    `update vouchers set user_id = ${pseudonym} where user_id = ${userId} and order_id::text = any(${orderIds})`,
    // A repeated request still gets its first response, so that it grants no second voucher.
    `update eventing.answers set body = ${erased('body')}
     where ${isOwnAnswer}
       and exists (select from regexp_matches(body, '"(?:id|orderId)":"([^"]+)"', 'g') as found where found[1] = any(${orderIds}))`,
  ],
};
