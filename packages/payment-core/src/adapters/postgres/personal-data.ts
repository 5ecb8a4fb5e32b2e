import type { Refund } from '@ordermill/contracts';
import type { OperatedDatabase, PersonalData } from '@ordermill/service-kit/internal';
import { isOwnAnswer } from './erase-references.js';
import { hasOpenCase } from './open-cases.js';

/** SQL: the gateway's id of the charge that paid a row of `payments`. Only the log has it. */
export const gatewayIdSql = `(
  select data ->> 'reference' from eventing.event_log
  where stream = 'payment-' || payments.order_id and type = 'payment.confirmed' and data ->> 'attemptId' is not null limit 1)`;

export const paymentData: PersonalData = {
  rows: `select *, ${gatewayIdSql} as gateway_id from payments where user_id = $1 order by created_at`,
  // An order on credit is confirmed before it is paid. A withdrawn payment never expires, so it ends when an admin closes its case.
  // Money that is still on its way for a cancelled order will need a refund.
  orders: `select order_id::text as id, (
             (status = 'pending' and withdrawal ->> 'case' is distinct from 'closed')
             or (status = 'confirmed' and policy = 'credit-limit')
             or processing_version = version
             or refunds @> '[{"status":"pending"}]'
             or ${hasOpenCase}) is true as open
           from payments where user_id = $1`,
  erase: ({ userId, pseudonym, orderIds, erased }) => {
    const notes = `refund_notes where order_id = any(${orderIds}::text[]::uuid[])`;
    // The answer about one refund has the refund's id instead of the order's.
    const ids = `${orderIds}::text[] || array(select refund_id from ${notes})`;
    // A payment contains its refunds, so its rules also cover the response about one refund.
    const body = erased('body', `(case when body like '{"url":%' then 'checkout response' else 'payment response' end)`);
    return [
      `update payments set user_id = ${pseudonym}, attempts = ${erased('attempts')}::jsonb
       where user_id = ${userId} and order_id::text = any(${orderIds})`,
      `update eventing.answers set body = ${body}
       where ${isOwnAnswer} and substring(body from '"(?:orderId|id)":"([^"]+)"') = any(${ids})`,
      // The pseudonym has a stream already if the user placed orders on credit after an interruption.
      `update eventing.event_log set stream = 'credit-' || ${pseudonym}, subject = ${pseudonym},
         version = version + (select coalesce(max(version), 0) from eventing.event_log where stream = 'credit-' || ${pseudonym})
       where stream = 'credit-' || ${userId}`,
      `delete from ${notes}`,
      `delete from order_references where order_id = any(${orderIds}::text[]::uuid[])`,
      `update simulated_checkouts set return_url = 'erased' where order_id::text = any(${orderIds})`,
    ];
  },
};

/** Adds the notes of their refunds to the exported payments of a user. */
export const withRefundNotes = async (
  database: OperatedDatabase,
  payments: readonly Readonly<Record<string, unknown>>[],
): Promise<readonly Readonly<Record<string, unknown>>[]> => {
  const rows = await database.query<{ orderId: string; id: string; note: string; notedBy: string }>({
    text: 'select order_id::text as "orderId", refund_id as id, note, noted_by as "notedBy" from refund_notes where order_id = any($1::uuid[])',
    values: [payments.map(({ orderId }) => orderId)],
  });
  return payments.map((payment) => {
    const own = rows.filter(({ orderId }) => orderId === payment['orderId']);
    const refunds = (payment['refunds'] as readonly Refund[]).map((refund) => {
      const { note, notedBy } = own.find(({ id }) => id === refund.id) ?? {};
      return note === undefined ? refund : { ...refund, note, notedBy };
    });
    const others = own.filter(({ id }) => !refunds.some((refund) => refund.id === id)).map(({ note }) => note);
    return { ...payment, refunds, ...(others.length > 0 && { notesOfDiscardedRefunds: others }) };
  });
};
