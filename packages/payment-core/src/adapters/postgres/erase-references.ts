// Replaces the references that people have typed with their hashes. This is not a part of the erasure's SQL, because PostgreSQL cannot
// normalise a reference exactly as a repeated request does.
import type { OperatedDatabase } from '@ordermill/service-kit/internal';
import { receiptPrefix } from '../../domain/collecting/receipts.js';
import { anonymizeReference } from '../../domain/typed-references.js';

/** SQL. In a shared database, the id of a stored response begins with its service and a space. */
export const isOwnAnswer = `split_part(id, ' ', 1) in (id, 'payment')`;

/** Covers the log, the view and the stored responses of these orders. Safe to repeat. */
export const eraseTypedReferences = async (database: OperatedDatabase, orderIds: readonly string[]): Promise<void> => {
  const read = (text: string, ids = orderIds): Promise<Row[]> => database.query<Row>({ text, values: [ids] });
  const events = await read(eventsSql);
  if (events.length === 0) return;
  const affectedIds = [...new Set(events.map(({ orderId }) => orderId))];
  const payments = await read(paymentsSql, affectedIds);
  const answers = await read(answersSql, affectedIds);
  for (const { orderId, value } of events) await anonymizeField(orderId, value, 'reference');
  for (const { orderId, value } of [...events, ...payments, ...answers]) await anonymizeCopies(orderId, value);
  await database.query({
    text: updateSql,
    values: [...[events, payments, answers].map((rows) => JSON.stringify(rows)), affectedIds],
  });
};

interface Row {
  readonly orderId: string;
  readonly value: Fields;
}

type Fields = Record<string, unknown>;

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

const anonymizeField = async (orderId: string, fields: Fields, name: string, prefix = ''): Promise<void> => {
  const text = fields[name];
  if (typeof text === 'string' && text.startsWith(prefix))
    fields[name] = prefix + (await anonymizeReference(orderId, text.slice(prefix.length)));
};

/** A receipt is repeated in the reasons of its decision, attempt and payment, and a surplus is repeated in its refund. */
const anonymizeCopies = async (orderId: string, fields: Fields): Promise<void> => {
  await anonymizeField(orderId, fields, 'reason', receiptPrefix);
  await anonymizeField(orderId, fields, 'receipt');
  const { reason, surplus } = fields;
  if (reason === 'not_due' && isFields(surplus)) await anonymizeField(orderId, surplus, 'reference');
  for (const inner of Object.values(fields)) if (isFields(inner)) await anonymizeCopies(orderId, inner);
};

const eventsSql = `
  select subject as "orderId", position, data as value from eventing.event_log
  where stream = any(array(select 'payment-' || unnest($1::text[])))
    and (type in ('payment.confirmation-withdrawn', 'payment.surplus-withdrawn', 'payment.refund-paid-elsewhere') or data ? 'manual'
      or (type = 'payment.confirmed' and data ->> 'attemptId' is null and data ->> 'reference' is not null))`;

const paymentsSql = `
  select order_id::text as "orderId", version, jsonb_build_object('reason', reason, 'attempts', attempts, 'refunds', refunds) as value
  from payments where order_id = any($1::uuid[])`;

// The response about one refund has the refund's id instead of the order's.
const answersSql = `
  select "orderId", id, body::json as value from eventing.answers
  join (select subject as "orderId", subject as named from unnest($1::text[]) subject
        union select subject, data ->> 'refundId' from eventing.event_log
        where stream = any(array(select 'payment-' || unnest($1::text[]))) and data ->> 'reason' = 'not_due') owners
    on named = substring(body from '"(?:orderId|id)":"([^"]+)"')
  where ${isOwnAnswer} and headers ->> 'Content-Type' like 'application/json%' and body ~ '${receiptPrefix}|"not_due"'`;

// A payment that has changed since it was read is left alone. The erasure notices its new event, and must be run again.
// Earlier releases freed credit with the transfer's reference as `refundId`. It only prevents freeing twice while the order has a debt, so it can go.
const updateSql = `
  with events as (
    update eventing.event_log set data = erased.value
    from jsonb_to_recordset($1::jsonb) as erased (position bigint, value jsonb) where event_log.position = erased.position),
  views as (
    update payments set reason = value ->> 'reason', attempts = value -> 'attempts', refunds = value -> 'refunds'
    from jsonb_to_recordset($2::jsonb) as erased ("orderId" uuid, version integer, value jsonb)
    where order_id = "orderId" and payments.version = erased.version),
  answers as (
    update eventing.answers set body = erased.value::text
    from json_to_recordset($3::json) as erased (id text, value json) where answers.id = erased.id)
  update eventing.event_log set data = data - 'refundId'
  where stream = any(array(select 'credit-' || user_id from payments where order_id = any($4::text[]::uuid[])))
    and type = 'credit.freed' and data ->> 'orderId' = any($4::text[])`;
