import type { LastStep } from '../core/combined-commits.js';
import { DatabaseUnavailable, lockTimeout, type Queryable, sqlStateOf, type Statement } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { Attempt } from '../engine/attempt.js';
import { storable } from './sql.js';
import type { Transactions } from './transactions.js';

export interface InboxOptions<Tx> {
  readonly database: Queryable;
  readonly transactions: Transactions<Tx>;
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  /** The id of this instance in eventing.instances. */
  readonly instanceId: () => string;
  /** Present if the consumer tracks its jobs. Returns a last step for the transaction of a handler, or undefined if the attempt needs none. */
  readonly buildLastStep: ((attempt: Attempt, events: readonly CloudEvent[], role: string) => LastStep | undefined) | undefined;
  /** Present if the consumer tracks its jobs. Looks up which events of the attempt were cancelled, outside any transaction. */
  readonly findCancelled?: ((attempt: Attempt) => Promise<readonly CloudEvent[]>) | undefined;
}

type Key = Pick<CloudEvent, 'source' | 'id'>;
/**
 * A row that the statement of `insertRecords` returns for each record that it has added. The type is exact only for several records: the
 * statement for a single record does not select `source` and `id`, so read them only if you passed more than one.
 */
export type Added = Key & { readonly role: string; readonly isolation: string; readonly xid: string };

export interface InboxRecord extends Key {
  /** Milliseconds since 1970. */
  readonly time: string | null;
  readonly tries: number;
}

export const storedKeyOf = ({ source, id }: Key): Key => ({ source: storable(source), id: storable(id) });
const textOf = ({ source, id }: Key): string => `${source}\0${id}`;

/**
 * Usually an event has one record, under its own id. But handlers that do not share a transaction commit separately, so each gets a
 * record of its own, and a retry skips those that have succeeded. `suffix` tells these records apart: for the event `42`, the first
 * handler of `order.*` has the id `42 order.* rank 0`. See `findPendingHandlers`.
 */
export const recordOf = (event: CloudEvent, tries: number, suffix = ''): InboxRecord => {
  const time = Date.parse(event.time);
  return {
    source: storable(event.source),
    id: storable(event.id) + suffix,
    time: Number.isNaN(time) ? null : `${time}`,
    tries,
  };
};

/** One record for each suffix. For example, the last handler of an event adds its own record, and one for the whole event. */
export const recordsOf = (attempt: Attempt, event: CloudEvent, suffixes: readonly string[]): readonly InboxRecord[] =>
  suffixes.map((suffix) => recordOf(event, attempt.numberOf(event), suffix));

/** The events that have one of these keys. If a batch contains an event twice, only the first copy is returned. */
export const firstWithKeys = (events: readonly CloudEvent[], keys: readonly Key[]): readonly CloudEvent[] => {
  const unmatchedKeys = new Set(keys.map(textOf));
  return events.filter((event) => unmatchedKeys.delete(textOf(storedKeyOf(event))));
};

/** PostgreSQL's own limit is this much longer than `timeoutMs`, so that the library usually ends the transaction first. */
const serverGraceMs = 5_000;

/** The statement that adds the records which do not exist yet. With `attempt`, it also limits the time of the transaction. */
export const insertRecords = <Tx>(
  { consumer, instanceId }: InboxOptions<Tx>,
  records: readonly InboxRecord[],
  attempt?: Attempt,
  skipsCancelled = false,
): Statement => {
  const timeoutMs = attempt?.options.timeoutMs;
  const limitMs = timeoutMs === undefined ? null : `${timeoutMs + serverGraceMs}`;
  const [first, second] = records;
  if (first && !second) {
    const { source, id, time, tries } = first;
    const values = [limitMs, consumer, instanceId(), source, id, time, tries, `${skipsCancelled}`];
    return { name: 'add-event-to-inbox', text: addEvent, values };
  }
  const values = [limitMs, consumer, instanceId(), JSON.stringify(records)];
  if (skipsCancelled) return { name: 'add-jobs-to-inbox', text: addJobs, values };
  return { name: 'add-to-inbox', text: addEvents, values };
};

export const explainLock = (cause: unknown): never => {
  if (sqlStateOf(cause) !== lockTimeout) throw cause;
  throw new DatabaseUnavailable('another transaction is still handling the event, or has locked the inbox', { cause });
};

/**
 * SQL: limits the transaction to $1 milliseconds, unless $1 is null or the service has set limits of its own. The library ends a
 * transaction itself after `timeoutMs`. If it cannot, because the pool is full or the instance is cut off, PostgreSQL then does so a
 * little later. This is selected as a column of the first statement, which saves a round trip.
 */
const setTimeLimits = `concat(
  case when $1::text is not null and current_setting('statement_timeout') = '0' then set_config('statement_timeout', $1::text, true) end,
  case when $1::text is not null and current_setting('idle_in_transaction_session_timeout') = '0'
    then set_config('idle_in_transaction_session_timeout', $1::text, true) end)`;

const transactionColumns = `current_setting('role') as role, current_setting('transaction_isolation') as isolation,
  pg_current_xact_id()::text as xid, pg_backend_pid()::text as pid, ${setTimeLimits} as limits`;

// Each of these statements returns a row for each record that it has added. `add_event_to_inbox` inserts a single record, and
// returns whether it did so.
const addEvent = `select ${transactionColumns}
  where eventing.add_event_to_inbox($2::text, $3::text, $4::text, $5::text, $6::text::float8, $7::integer, $8::text::boolean)`;
const addEvents = `select added_source as source, added_id as id, ${transactionColumns}
  from eventing.add_to_inbox($2::text, $3::text, $4::text::json)`;
const addJobs = `select added_source as source, added_id as id, ${transactionColumns}
  from eventing.add_to_inbox($2::text, $3::text, eventing.without_cancelled_jobs($2::text, $4::text::json))`;
