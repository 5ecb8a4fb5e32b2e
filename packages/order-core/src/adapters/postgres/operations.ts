import { type OrderNote, type OrderResponse, orderResponse } from '@ordermill/contracts';
import { listMarkedFields, uuidPattern } from '@ordermill/contracts/internal';
import type { ErasureSql, OperatedDatabase, PersonalData } from '@ordermill/service-kit/internal';
import { toResponse } from '../../application/response.js';
import { pendingApprovalsOf } from '../../domain/holds.js';
import { approvalHoldPrefix } from '../../domain/stored-holds.js';
import type { Order } from '../../domain/order.js';
import { recordedCategories } from './recorded-streams.js';
import { approvalsCategory } from './approval-answers.js';
import { withMilestones } from './milestones.js';
import { notesCategory } from './notes.js';
import { formerPersonalColumns, fromRow, type OrderRow } from './order-view.js';
import { PostgresPaymentSummaries } from './payment-summaries.js';
import { keyOfAll, statesOf } from './search/candidates.js';

export { internalEventData } from './notes.js';

/** The categories of the streams about an order, beside its own. */
export const otherStreams: readonly string[] = [...recordedCategories, notesCategory, approvalsCategory];

/** SQL. In a shared database, the id of a stored response begins with its service and a space. */
const isOwnAnswer = `split_part(id, ' ', 1) in (id, 'order')`;

export const orderData: PersonalData = {
  rows: 'select * from orders where user_id = $1 order by created_at',
  orders: `select id::text as id, status not in ('delivered', 'cancelled') or coalesce(returns @> '[{"status": "open"}]', false) as open
           from orders where user_id = $1`,
  erase: ({ userId, pseudonym, orderIds, erased }) => {
    const changes = Object.entries({
      user_id: pseudonym,
      ...erasedColumns(erased),
      ...Object.fromEntries(formerPersonalColumns.map((column) => [column, 'null'])),
    }).map(([column, value]) => `${column} = ${value}`);
    return [
      `update orders set ${changes.join(', ')} where user_id = ${userId} and id::text = any(${orderIds})`,
      // A repeated request still gets its first response, so that it places no second order.
      `update eventing.answers set body = ${erased('body', `'order response'`)}
       where ${isOwnAnswer} and substring(body from '"id":"([^"]+)"') = any(${orderIds})`,
      String.raw`update eventing.answers set body = ${erased('body', `'note response'`)}
       where ${isOwnAnswer} and substring(body from '^\{"orderId":"([^"]+)","text":') = any(${orderIds})`,
      // The service writes the remaining keys again.
      `delete from order_keys where id = any(${orderIds}::text[]::uuid[])`,
    ];
  },
  // A replica may have read an order for its search keys already. It discards those keys when it finds that the turn was taken.
  beforeErase: ['update order_keys_turn set turn = turn + 1, complete_turn_v2 = complete_turn_v2 + 1'],
};

/** SQL: the new values of the columns with personal data. The view has a column for each such field of the response, with the same name. */
const erasedColumns = (erased: ErasureSql['erased']): Readonly<Record<string, string>> => {
  const values: Record<string, string> = {};
  for (const { path, holds, mark, isCovered } of listMarkedFields(orderResponse)) {
    if (mark?.kind !== 'personal' || isCovered) continue;
    const column = (path[0] ?? '').replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
    const { erasedAs = 'erased' } = mark;
    if (path.length > 1) values[column] = `${erased(column, `'order response'`)}::jsonb`;
    else values[column] = holds === 'object' || erasedAs === null ? 'null' : `'${erasedAs}'`;
  }
  return values;
};

/** Converts rows of `orderData.rows` to orders as the API returns them, and reads the notes about them. */
export const exportOrders = async (
  database: OperatedDatabase,
  rows: readonly object[],
): Promise<{ readonly orders: readonly OrderResponse[]; readonly notes: readonly OrderNote[] }> => {
  const orders = await withMilestones(
    database,
    rows.map((row) => fromRow(inCamelCase(row) as unknown as OrderRow)),
  );
  const payments = await new PostgresPaymentSummaries(database).of(orders);
  const notes = await database.query<Omit<OrderNote, 'createdAt'> & { readonly time: Date }>({
    text: `select subject as "orderId", data ->> 'note' as text, metadata ->> 'actor' as author, time
           from eventing.event_log where stream = any($1) order by position`,
    values: [orders.map(({ id }) => `${notesCategory}-${id}`)],
  });
  const noted = new Set(notes.map(({ orderId }) => orderId));
  return {
    orders: orders.map((order) => toResponse(order, payments.get(order.id), noted.has(order.id))),
    notes: notes.map(({ time, ...note }) => ({ ...note, createdAt: time.toISOString() })),
  };
};

const inCamelCase = (row: object): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(row).map(([name, value]) => [name.replaceAll(/_(.)/g, (_, next: string) => next.toUpperCase()), value]),
  );

/** The id of the newest order with this short number: the last eight digits of the id, in lower case. */
export const findOrderByNumber = async (database: OperatedDatabase, number: string): Promise<string | undefined> => {
  const text = 'select id::text as id from orders where right(id::text, 8) = $1 order by created_at desc limit 1';
  return (await database.query<{ id: string }>({ text, values: [number] }))[0]?.id;
};

interface UnapprovedOrders {
  /** The oldest of them, each with the services that have not answered. */
  readonly oldest: readonly { readonly id: string; readonly approvers: readonly string[] }[];
  readonly total: number;
}

/** The orders that have waited for an approval for at least `minutes`. It does not depend on today's `ORDER_APPROVALS`. */
export const listUnapprovedOrders = async (
  database: OperatedDatabase,
  { minutes, limit }: { readonly minutes: number; readonly limit: number },
): Promise<UnapprovedOrders> => {
  // The keys find the held orders without reading all orders. `order_changes` has those whose keys are not written yet. After a
  // migration it has every order, so only its newest rows are read.
  const rows = await database.query<Pick<Order, 'id' | 'status' | 'disputes'> & { readonly total: number }>({
    text: `select waiting.id, status, disputes, count(*) over ()::integer as total
           from (select id from order_keys where key = $1 and state = any($2)
                 union select id::uuid from (select id from order_changes order by position desc limit 1000) newest where id ~ $3) candidate
           cross join lateral (select id, status, disputes, created_at from orders where id = candidate.id offset 0) waiting
           where status in ('created', 'confirmed') and created_at <= now() - $4 * interval '1 minute'
             and exists (select from jsonb_each_text(disputes) hold where starts_with(hold.key, $5) and hold.value = 'open')
           order by created_at, waiting.id limit $6`,
    values: [keyOfAll, statesOf({ onHold: true }), `^${uuidPattern}$`, minutes, approvalHoldPrefix, limit],
  });
  return {
    oldest: rows.map((row) => ({ id: row.id, approvers: pendingApprovalsOf({ ...row, items: [] }) })),
    total: rows[0]?.total ?? 0,
  };
};
