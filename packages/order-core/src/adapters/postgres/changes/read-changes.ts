import type { OrderStatus } from '@ordermill/contracts';
import { orderStatusAfter } from '@ordermill/contracts/internal';
import { beginning, cursorAt, type Database, type LogCursor, type LogPlace } from '@ordermill/eventing/event-sourcing';
import type { ChangePage, OrderChange } from '../../../application/ports/order-changes.js';
import { recordedStreams } from '../recorded-streams.js';

type Queried = Pick<Database, 'query'>;

interface Row extends Omit<OrderChange, 'status'> {
  /** The type of the newest event that changed the status. */
  readonly newest: string | null;
}

const isAboutOrder = `log.stream in ('order-' || log.subject, ${recordedStreams('log.subject')})`;

/**
 * SQL: converts rows of the log to changes. `entries` selects these rows, each with the `user_id` of its order.
 * `+ 0` keeps PostgreSQL from using the index of positions, so that it looks up the order's stream.
 */
const changesIn = (entries: string): string => `
  with entry as materialized (${entries})
  select log.transaction_id::text as "transactionId", log.position::text, log.type, log.time, log.subject as "orderId",
    log.user_id as "userId", newest.type as newest, coalesce(newest.version, 0) as version
  from entry log left join lateral (
    select max(own.version) as version,
      (array_agg(own.type order by own.version desc) filter (where own.type in ('${Object.keys(orderStatusAfter).join("', '")}')))[1] as type
    from eventing.event_log own where own.stream = 'order-' || log.subject and own.position + 0 <= log.position) newest on true
  order by log.position`;

const toChange = ({ newest, ...change }: Row): OrderChange => ({ ...change, status: statusAfter[newest ?? ''] ?? 'created' });

const statusAfter: Readonly<Record<string, OrderStatus>> = orderStatusAfter;

/** Turns entries of the log into changes, in the same order. Rejects with the errors of translateError. */
export const changesOf = async (database: Queried, entries: readonly LogPlace[]): Promise<readonly OrderChange[]> => {
  const rows = await database.query<Row>({
    name: 'read-changes',
    text: changesIn(`
      select log.*, orders.user_id from eventing.event_log log join orders on orders.id = log.subject::uuid
      where log.position = any($1::bigint[]) and ${isAboutOrder}`),
    values: [entries.map(({ position }) => position)],
  });
  return rows.map(toChange);
};

/**
 * SQL: rows that are visible in snapshot `$2` but not in `$1`, after position `$3`. The transaction ids of an earlier server mean nothing here: its
 * rows are visible in every snapshot but the beginning.
 */
const unread = `
  case when log.origin <> pg_postmaster_start_time() or log.transaction_id >= pg_snapshot_xmax(pg_current_snapshot())
    then $1::pg_snapshot::text = '${beginning.last}'
    else pg_visible_in_snapshot(log.transaction_id, $2::pg_snapshot) and not pg_visible_in_snapshot(log.transaction_id, $1::pg_snapshot) end
  and log.position > $3::bigint`;

const betweenSnapshots =
  'log.transaction_id >= pg_snapshot_xmin($1::pg_snapshot) and log.transaction_id < pg_snapshot_xmax($2::pg_snapshot)';

/**
 * SQL: reads the unread part of the log. Fast if this part is small, or if the user has many orders. The first page uses the index of transaction
 * ids; `+ 0` keeps PostgreSQL from scanning the index of positions from its start. `offset 0` makes it look up the order of each row, because
 * without statistics, as after a restore, it would compare every row with every order of the user.
 */
const changesFromLog = (isFirstPage: boolean): string =>
  changesIn(`
    select log.*, orders.user_id from eventing.event_log log
      cross join lateral (select user_id from orders where id = log.subject::uuid offset 0) orders
    where ${isFirstPage ? `${betweenSnapshots} and` : ''} ${unread} and ${isAboutOrder} and orders.user_id = $4
    order by log.position ${isFirstPage ? '+ 0' : ''} limit $5`);

/** SQL: reads the streams of each order. Fast if the user has few orders, even if much of the log is unread. */
const changesFromStreams = changesIn(`
  select log.*, orders.user_id
  from orders cross join unnest(array['order-' || orders.id, ${recordedStreams('orders.id')}]) own (stream)
    cross join lateral (select * from eventing.event_log log where log.stream = own.stream and ${unread} offset 0) log
  where orders.user_id = $4
  order by log.position limit $5`);

/** A reader is far behind with more unread rows than `unread`, and a user has many orders with more than `orders`. */
const limits = { unread: 2_000, orders: 1_000 };

/** What decides between the two statements. */
interface Plan {
  readonly snapshot: string;
  readonly isFarBehind: boolean;
  readonly hasManyOrders: boolean;
}

/** The next changes of one user's orders after a cursor in the log. Rejects with the errors of translateError. */
export const readChangesOf = async (
  database: Queried,
  userId: string,
  { after, limit }: { readonly after: LogCursor; readonly limit: number },
): Promise<ChangePage> => {
  const [plan] = await database.query<Plan>({
    name: 'plan-changes',
    text: `select pg_current_snapshot()::text as snapshot,
             exists (select from eventing.event_log where transaction_id >= pg_snapshot_xmin($1::pg_snapshot)
                     order by event_log.transaction_id, event_log.position offset ${limits.unread}) as "isFarBehind",
             exists (select from orders where user_id = $2 offset ${limits.orders}) as "hasManyOrders"`,
    values: [after.last, userId],
  });
  // A reader finishes the changes up to one snapshot before it moves on to the current one.
  const hasFinishedSnapshot = after.last === after.next;
  const next = plan && hasFinishedSnapshot ? plan.snapshot : after.next;
  const isFirstPage = after.position === '0' && after.last !== beginning.last;
  // An unnamed statement: PostgreSQL plans it each time, with current statistics.
  const rows = await database.query<Row>({
    text: plan?.isFarBehind && !plan.hasManyOrders ? changesFromStreams : changesFromLog(isFirstPage),
    values: [after.last, next, after.position, userId, limit],
  });
  const lastRow = rows.at(-1);
  const reached = lastRow && rows.length === limit ? { last: after.last, next, position: lastRow.position } : cursorAt(next);
  return { changes: rows.map(toChange), reached };
};
