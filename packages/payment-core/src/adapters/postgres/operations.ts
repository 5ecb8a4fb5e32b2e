import { endedDisputeCases, type PaymentCase, type Refund, sentUnpaidCase } from '@ordermill/contracts';
import type { OperatedDatabase, PersonalData } from '@ordermill/service-kit';

export { internalEventData } from './internal-events.js';

/** SQL: the gateway's id of the charge that paid a row of `payments`. The log has it, whichever release stored the payment. */
export const gatewayIdSql = `(
  select data ->> 'reference' from eventing.event_log
  where stream = 'payment-' || payments.order_id and type = 'payment.confirmed' and data ->> 'attemptId' is not null limit 1)`;

export const paymentData: PersonalData = {
  rows: `select *, ${gatewayIdSql} as gateway_id from payments where user_id = $1 order by created_at`,
  // An order on credit is confirmed before it is paid. A withdrawn payment never expires, so it ends when an admin closes its case.
  orders: `select order_id::text as id, (status = 'pending' and not to_jsonb(payments) @> '{"withdrawal":{"case":"closed"}}')
             or (status = 'confirmed' and policy = 'credit-limit')
             or jsonb_path_exists(refunds, '$[*] ? (@.status == "pending" || @.status == "failed")')
             or jsonb_path_exists(to_jsonb(payments), '$.disputes[*] ? (@.status == "open" || exists(@.owed))') as open
           from payments where user_id = $1`,
  erase: async ({ userId, pseudonym, orderIds, erased }, database) => {
    const hasNotes = await hasTable(database, 'refund_notes');
    const notes = `refund_notes where order_id = any(${orderIds}::text[]::uuid[])`;
    // The answer about one refund has its id, and not that of the order.
    const ids = hasNotes ? `${orderIds}::text[] || array(select refund_id from ${notes})` : orderIds;
    // A payment contains its refunds, so its rules also cover the response about one refund.
    const body = erased('body', `'payment response'`);
    return [
      `update payments set user_id = ${pseudonym}, attempts = ${erased('attempts')}::jsonb
       where user_id = ${userId} and order_id::text = any(${orderIds})`,
      `update eventing.answers set body = ${body} where substring(body from '"(?:orderId|id)":"([^"]+)"') = any(${ids})`,
      // The pseudonym has a stream already if the user placed orders on credit after an interruption.
      `update eventing.event_log set stream = 'credit-' || ${pseudonym}, subject = ${pseudonym},
         version = version + (select coalesce(max(version), 0) from eventing.event_log where stream = 'credit-' || ${pseudonym})
       where stream = 'credit-' || ${userId}`,
      ...(hasNotes ? [`delete from ${notes}`] : []),
      ...((await hasTable(database, 'order_references'))
        ? [`delete from order_references where order_id = any(${orderIds}::text[]::uuid[])`]
        : []),
      ...((await hasTable(database, 'simulated_checkouts'))
        ? [`update simulated_checkouts set return_url = 'erased' where order_id::text = any(${orderIds})`]
        : []),
    ];
  },
};

const hasTable = async (database: OperatedDatabase, table: string): Promise<boolean> =>
  (await database.columnsOf(table)).length > 0;

/** Adds the notes of their refunds to the exported payments of a user. */
export const withRefundNotes = async (
  database: OperatedDatabase,
  payments: readonly Readonly<Record<string, unknown>>[],
): Promise<readonly Readonly<Record<string, unknown>>[]> => {
  if (!(await hasTable(database, 'refund_notes'))) return payments;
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

/** @deprecated Use `PaymentCase` of `@ordermill/contracts`, which has more properties. */
export type OpenCase = Readonly<Pick<PaymentCase, 'kind' | 'orderId' | 'amount' | 'currency' | 'reason'>>;

/** What waits for an admin, such as stopped refunds and open disputes: the nearest deadline first, then the oldest. */
export const listOpenCases = async (database: OperatedDatabase): Promise<readonly PaymentCase[]> => {
  const columns = await database.columnsOf('payments');
  if (columns.includes('withdrawal')) return readOpenCases(database);
  return columns.includes('disputes') ? sortByUrgency(await readRefundAndDisputeCases(database)) : [];
};

/**
 * SQL: the amount and reason of the case that the dispute `item` is, if any. The customer may have been paid twice in two ways:
 *
 * - `beyond_payment`: a lost dispute counts as a refund only up to the money that remained, so the customer got the rest of it twice. That is computed
 *   here, so that it also finds the disputes that earlier releases recorded.
 * - `overlap`: the charge had refunds when the dispute was lost, and the gateway did not return them. A refund that has failed since does not count.
 */
const casesOfDispute = `
  select item ->> 'amount', item ->> 'reason' where item ->> 'status' = 'open'
  union all
  select item ->> 'owed', '${endedDisputeCases.wonAfterLoss}' where item ->> 'status' <> 'open' and item ? 'owed'
  union all
  select greatest(beyond_payment, overlap)::text, '${endedDisputeCases.paidTwice}'
  from (
    select coalesce((item ->> 'returned')::numeric, 0) as returned,
      coalesce((item ->> 'refundedBefore')::numeric, 0) as refunded_before,
      coalesce(sum((refund ->> 'amount')::numeric) filter (where refund -> 'id' = item -> 'id'), 0) as loss,
      coalesce(sum((refund ->> 'amount')::numeric) filter (where refund -> 'id' <> item -> 'id'), 0) as other_refunds
    from jsonb_array_elements(refunds) refund where refund ->> 'status' <> 'failed' and refund ->> 'reason' <> 'not_due'
  ) sums, lateral (
    select least((item ->> 'amount')::numeric - returned - loss, other_refunds) as beyond_payment,
      least((item ->> 'amount')::numeric, refunded_before, other_refunds) - returned as overlap
  ) twice
  where item ->> 'status' = 'lost' and not item @> '{"caseClosedAs":"lost"}' and greatest(beyond_payment, overlap) > 0`;

/** As `listOpenCases`, for a database with all migrations. */
export const readOpenCases = async (database: Pick<OperatedDatabase, 'query'>): Promise<readonly PaymentCase[]> =>
  sortByUrgency([...(await readRefundAndDisputeCases(database)), ...(await readUnpaidCases(database))]);

const sortByUrgency = (cases: readonly PaymentCase[]): readonly PaymentCase[] => {
  const deadlineOf = ({ dueBy }: PaymentCase): number => (dueBy === null ? Number.MAX_SAFE_INTEGER : Date.parse(dueBy));
  return cases.toSorted(
    (a, b) =>
      Number(a.answered) - Number(b.answered) ||
      deadlineOf(a) - deadlineOf(b) ||
      Date.parse(a.createdAt) - Date.parse(b.createdAt),
  );
};

/** A cancellation of the order voids its payment, and so ends the case. */
const readUnpaidCases = (database: Pick<OperatedDatabase, 'query'>): Promise<readonly PaymentCase[]> =>
  database.query<PaymentCase>({
    text: `select 'payment' as kind, $1::text as id, order_id::text as "orderId", withdrawal ->> 'amount' as amount, currency,
             $1::text as reason, null as "dueBy", false as answered, false as pending, false as refundable,
             withdrawal ->> 'createdAt' as "createdAt"
           from payments where withdrawal @> '{"case":"open"}' and status = 'pending' order by order_id`,
    values: [sentUnpaidCase],
  });

const readRefundAndDisputeCases = (database: Pick<OperatedDatabase, 'query'>): Promise<readonly PaymentCase[]> =>
  database.query<PaymentCase>({
    // The three conditions on `payments` are those of partial indexes.
    text: `select kind, item ->> 'id' as id, order_id::text as "orderId", found.amount,
             coalesce(item #>> '{surplus,currency}', currency) as currency, why as reason,
             case when not open @> '{"answered":true}' then open ->> 'dueBy' end as "dueBy",
             coalesce(open @> '{"answered":true}', false) as answered, item ->> 'status' = 'pending' as pending,
             coalesce(open @> '{"refundable":true}', false) as refundable, item ->> 'createdAt' as "createdAt"
           from (
             select order_id, currency, refunds, disputes from payments
             where refunds @> '[{"status":"failed"}]' or disputes @> '[{"status":"open"}]'
             union
             select order_id, currency, refunds, disputes from payments where refunds @> '[{"status":"pending"}]'
             union
             select order_id, currency, refunds, disputes from payments where disputes <> '[]'
           ) payments, lateral (
             select 'refund', item, null::jsonb, item ->> 'amount', coalesce(item ->> 'failureReason', item ->> 'pendingReason')
             from jsonb_array_elements(refunds) item where item ->> 'status' = 'failed' or item ? 'pendingReason'
             union all
             select 'dispute', item, case when item ->> 'status' = 'open' then item end, amount, why
             from jsonb_array_elements(disputes) item, lateral (${casesOfDispute}) as own (amount, why)
           ) as found (kind, item, open, amount, why)
           order by order_id`,
  });

/** Money that Stripe has received for an order that this shop does not have. */
export interface UnknownPayment {
  /** Stripe's id of the payment. */
  readonly reference: string;
  readonly orderId: string;
  /** What has not gone back yet. */
  readonly amount: string;
  readonly currency: string;
}

/** Those that were found in the last 30 days, oldest first. They end by themselves, because they may belong to another shop with the same account. */
export const listUnknownPayments = async (database: OperatedDatabase): Promise<readonly UnknownPayment[]> =>
  (await hasTable(database, 'unknown_payments'))
    ? database.query<UnknownPayment>({
        text: `select reference, order_id::text as "orderId", remaining::text as amount, currency from unknown_payments
               where remaining > 0 and found_at > now() - interval '30 days' order by found_at, reference`,
      })
    : [];

/** A kind of request that Stripe refuses because of the key. */
export interface KeyRefusal {
  /** Such as `write refunds`. */
  readonly request: string;
  /** 401 if the key is invalid, 403 if it lacks a permission. */
  readonly status: number;
}

/** Those of the last day that no accepted request has followed. */
export const listKeyRefusals = async (database: OperatedDatabase): Promise<readonly KeyRefusal[]> =>
  (await hasTable(database, 'gateway_refusals'))
    ? database.query<KeyRefusal>({
        text: `select request, status from gateway_refusals where refused_at > now() - interval '1 day' order by request`,
      })
    : [];
