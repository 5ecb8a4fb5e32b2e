import { beginning, type Database, formatCursor, type LogCursor, parseCursor } from '@ordermill/eventing/event-sourcing';
import { invalidField } from '@ordermill/kernel';
import type { StreamStart } from '../../../application/ports/order-changes.js';
import { recordedStreams } from '../recorded-streams.js';

// A client that reconnects to the live updates sends the id of the last event that it got, and this file finds where its stream continues.
//
// The id is `CURSOR@ORIGIN`. The origin is the start time of the PostgreSQL server, because a cursor consists of that server's snapshots, which
// may mean nothing after a restore or failover. An id without an origin belongs to the first server that the database ran on.

interface Resumption extends Pick<StreamStart, 'received' | 'idOf'> {
  /** Undefined: at the end of the log. */
  readonly after: LogCursor | undefined;
}

/** `origin` is the current server. Rejects with `invalid_request` for a malformed id, and with the errors of translateError. */
export const resume = async (
  database: Database,
  userId: string,
  lastEventId: string | undefined,
  origin: string,
): Promise<Resumption> => {
  const parsedId = lastEventId ? parseId(lastEventId) : undefined;
  // Asks the server, because this replica can be behind another one, which has sent the event.
  const [server] = await database.query<Server>({
    name: 'resume-changes',
    text: `select origin = $1 as "isFirstServer", coalesce($2, origin)::text as "cursorOrigin",
             coalesce($2, origin) = pg_postmaster_start_time() as "hasMadeCursor",
             pg_snapshot_xmax($3::pg_snapshot) <= pg_snapshot_xmax(pg_current_snapshot()) as "hasReachedCursor"
           from ${firstServer}`,
    values: [origin, parsedId?.origin ?? null, (parsedId?.cursor ?? beginning).next],
  });
  const idOf = (cursor: LogCursor): string => formatCursor(cursor) + originSuffixOf(origin, server?.isFirstServer);
  if (parsedId && server && !server.hasMadeCursor)
    return { ...(await translateCursor(database, userId, parsedId, server.cursorOrigin)), idOf };
  return { after: server?.hasReachedCursor ? parsedId?.cursor : undefined, received: new Set(), idOf };
};

/** How the current server relates to the client's cursor. */
interface Server {
  readonly isFirstServer: boolean;
  readonly cursorOrigin: string;
  readonly hasMadeCursor: boolean;
  /** False for a cursor from the future. The stream then begins at the end of the log. */
  readonly hasReachedCursor: boolean;
}

/** SQL for one row with the `origin` of the first server: the one that migrated the schema to version 3, which added origins. */
const firstServer = '(select origin from eventing.schema_versions where version = 3) first_server';

/** Ids from the first server have no origin, because `translateCursor` then counts the rows without an origin as that server's. */
const originSuffixOf = (origin: string, isFirstServer = false): string => (isFirstServer ? '' : `@${origin}`);

interface EventId {
  readonly cursor: LogCursor;
  readonly origin: string | undefined;
}

const parseId = (id: string): EventId => {
  const [, text = '', origin] = /^([^@]*)(?:@(2\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z))?$/.exec(id) ?? [];
  const cursor = parseCursor(text);
  // Refuses a date that does not exist. A Date has only milliseconds, so the comparison drops the last three digits.
  const isTime = origin === undefined || new Date(origin).toJSON() === `${origin.slice(0, -4)}Z`;
  if (!cursor || !isTime) throw invalidField('Last-Event-ID', 'must be the id of an event of this stream');
  return { cursor, origin };
};

/**
 * Turns a cursor of the server `from` into one of this server, before the first change that the user has not received. The snapshots decide about
 * rows of their server. Of other rows, only those from before its start count as received.
 *
 * Three origins meet here. `origin` is the one in the client's id, if it has one. `from` ($2) is that origin, or else the first server's.
 * `log.origin` is the server that wrote a row, or null if the row has no origin.
 */
const translateCursor = async (database: Database, userId: string, { cursor, origin }: EventId, from: string) => {
  // Becomes `true` or `false` in the SQL. A row without an origin counts as a row of `from` only if the id has no origin either.
  const isIdWithoutOrigin = origin === undefined;
  const isVisibleIn = (snapshot: string): string => `
    case when coalesce(log.origin = $2::timestamptz, ${isIdWithoutOrigin}) then pg_visible_in_snapshot(log.transaction_id, ${snapshot}::text::pg_snapshot)
      else ${snapshot}::text <> '${beginning.last}' and (log.origin is null or log.appended_at < $2::timestamptz) end`;
  const [row] = await database.query<{ next: string; position: string | null; received: string[] }>({
    text: `with change as (
             select log.position, ${isVisibleIn('$3')} or (log.position <= $5::bigint and ${isVisibleIn('$4')}) as is_received
             from orders cross join lateral (
               select * from eventing.event_log where stream in ('order-' || orders.id, ${recordedStreams('orders.id')}) offset 0) log
             where orders.user_id = $1)
           select pg_current_snapshot()::text as next, (first - 1)::text as position,
             array(select position::text from change where is_received and position > first) as received
           from (select min(position) as first from change where not is_received) missed`,
    values: [userId, from, cursor.last, cursor.next, cursor.position],
  });
  // If the user has missed nothing, `position` is null, and the cursor stands at the current snapshot. Otherwise, it starts from the
  // beginning of the log and skips to `position`, just before the first missed change.
  const after = row && { last: row.position === null ? row.next : beginning.last, next: row.next, position: row.position ?? '0' };
  return { after, received: new Set(row?.received) };
};
