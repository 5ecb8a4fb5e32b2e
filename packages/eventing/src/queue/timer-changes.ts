import { type DatabaseClient, isOpen, type Queryable, writeIn } from '../core/database-client.js';
import type { Envelope } from '../core/ports.js';
import { arrayIn, arrayOf, isoTextOf } from '../postgres/sql.js';
import type { QueueTable } from './table.js';
import {
  bodyOfTimer,
  defaultTimersTable,
  envelopeOfTimer,
  namedTimersTable,
  repeats,
  recordFired,
  type TimerId,
} from './timers.js';

// Changes to timers in the transactions of users. Each change first locks the key with eventing.take_timer_key, so that transactions which use
// the same key take turns, whichever table they write to.

export interface TimerToSet extends TimerId {
  readonly due: Date;
  /** Replaces `due`, and counts by the clock of the database, which also decides when a timer fires. */
  readonly inMs?: number | undefined;
  readonly type: string;
  readonly subject: string;
  readonly data: object;
  readonly metadata: object;
  /** Whether a timer with this key stays if it is still waiting. If its handler is running, the new timer waits for that handler. */
  readonly keepsExisting?: boolean | undefined;
  /** Only for the timer of a named consumer. */
  readonly repeat?: Envelope['repeat'] | undefined;
}

/** SQL: locks the key $1 of the service $2, and deletes its timer from the given tables. It is true if there was a timer to delete. */
const takeKey = (...tables: readonly QueueTable[]): string =>
  `eventing.take_timer_key($2::text, $1::text, ${tables.includes(defaultTimersTable)}, ${tables.includes(namedTimersTable)})`;

/** SQL: when a timer is due, in whole milliseconds. */
const due = `to_timestamp(coalesce(floor(extract(epoch from statement_timestamp()) * 1000) + ceil($5::text::float8), $4::text::float8) / 1000)`;

// A timer that replaces a running one can inherit its claim, and then waits for that handler. It notes that claim in its JSON, because it
// would otherwise look like a running timer. With `ifExists: 'keep'`, the note continues with the id of the claimed timer, because that
// timer must still run even if it has only been prefetched. Otherwise constant calls could postpone a timer forever.
const underClaim = (envelope: string, keepsExisting = false): string =>
  `coalesce(left(${envelope}, -1) || ',"under":"' || jobs.claim || ${keepsExisting ? `' ' || jobs.id` : `''`} || '"}', ${envelope})`;
const waitsUnderClaim = `metadata = excluded.metadata || jsonb_strip_nulls(jsonb_build_object('_under', timers.claim || ' ' || timers.id))`;
const noteIn = (table: QueueTable): string =>
  table === namedTimersTable ? `envelope::json ->> 'under'` : `metadata ->> '_under'`;
const isUnderClaim = (table: QueueTable): string => `coalesce(starts_with(${noteIn(table)}, claim::text), false)`;
const namedWithKeys = (keys: string): string => `id = any (array(select unnest(eventing.find_timer_ids(${keys}))))`;
const endsClaim = 'metadata = excluded.metadata, claim = null, claimed_until = null';
const asNewTimer = 'rounds = 0, error = null, first_failed_at = null, postponed = null, priority = null';

/**
 * Resolves with the id of the transaction if the key has a timer that waits or repeats. That timer stays locked, so that its handler starts only after the
 * commit and sees what the transaction wrote.
 */
const keepWaitingTimer = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  service: string,
  key: string,
): Promise<string | undefined> => {
  const values = [key, service];
  await writeIn(database, tx, { text: `select ${takeKey()}::integer as deleted where ${isOpen}`, values });
  const waits = (table: QueueTable): string => `isfinite(due) and (claimed_until is null or ${isUnderClaim(table)})`;
  const [row] = await database.queryIn<{ xid: string }>(tx, {
    text: `with own as (select ${waits(defaultTimersTable)} as waits from eventing.timers where key = $1::text and service = $2::text for update),
           named as (
             select ${waits(namedTimersTable)} or ${repeats} as waits from eventing.jobs
             where ${namedWithKeys('array[$1::text]')} and coalesce(service = $2::text, false) for update)
           select pg_current_xact_id()::text as xid from (select * from own union all select * from named) timer where waits`,
    values,
  });
  return row?.xid;
};

/**
 * Sets a timer in the caller's transaction, and replaces a timer with the same key of any consumer. Resolves with the id of the transaction.
 * `consumer` is `SERVICE.NAME`, or undefined for the default consumer.
 */
export const setTimer = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  {
    service,
    consumer,
    offsetMs = 0,
  }: { readonly service: string; readonly consumer?: string | undefined; readonly offsetMs?: number },
  timer: TimerToSet,
): Promise<string | undefined> => {
  const { key, id, type, subject, metadata, inMs, keepsExisting = false, repeat } = timer;
  const kept = keepsExisting ? await keepWaitingTimer(database, tx, service, key) : undefined;
  if (kept) return kept;
  const data = JSON.stringify(timer.data);
  const values = [key, service, id, `${timer.due.getTime()}`, inMs === undefined ? null : `${inMs}`, type, subject];
  const time = isoTextOf(offsetMs === 0 ? 'due' : `(due + ${offsetMs} * interval '1 millisecond')`);
  const statement =
    consumer === undefined
      ? {
          // The row itself locks the key. Only the function sees a named timer that was committed while the insert waited.
          text: `insert into eventing.timers (key, service, id, due, type, subject, data, metadata)
                 select $1::text, $2::text, $3::text::uuid, due, $6::text, $7::text, $8::text::jsonb,
                   $9::text::jsonb || jsonb_build_object('time', ${time})
                 from ${due} due where ${isOpen}
                 on conflict (key, service) do update set id = excluded.id, due = excluded.due, type = excluded.type, subject = excluded.subject,
                   data = excluded.data, rounds = 0, error = null, ${keepsExisting ? waitsUnderClaim : endsClaim}
                 returning ${takeKey(namedTimersTable)} as replaced`,
          values: [...values, data, JSON.stringify(metadata)],
        }
      : {
          text: `insert into eventing.jobs (key, service, consumer, id, event_id, due, type, subject, body, envelope)
                 select $1::text, $2::text, $8::text, $3::text::uuid, $3::text, due, $6::text, $7::text,
                   convert_to('{"time":"' || ${time} || '",' || $9::text, 'UTF8'), $10::text
                 from ${due} due where ${isOpen} and ${takeKey(defaultTimersTable)} is not null
                 on conflict (key, service) where key is not null do update
                 set consumer = excluded.consumer, id = excluded.id, event_id = excluded.event_id, due = excluded.due, type = excluded.type,
                   subject = excluded.subject, body = excluded.body, envelope = ${underClaim('excluded.envelope', keepsExisting)}, ${asNewTimer}
                 returning 1`,
          values: [
            ...values,
            consumer,
            bodyOfTimer({ key, id, type, subject, data, metadata }).slice(1),
            envelopeOfTimer(type, repeat),
          ],
        };
  const text = `with written as (${statement.text}) select pg_current_xact_id()::text as xid from written`;
  const [row] = await writeIn<{ xid: string }, Tx>(database, tx, { ...statement, text });
  return row?.xid;
};

/** Deletes the timer of any consumer in the caller's transaction. Resolves with false when there is none. */
export const cancelTimerIn = async <Tx>(database: DatabaseClient<Tx>, tx: Tx, service: string, key: string): Promise<boolean> => {
  const [row] = await writeIn<{ deleted: number | string }, Tx>(database, tx, {
    text: `select ${takeKey(defaultTimersTable, namedTimersTable)}::integer as deleted where ${isOpen}`,
    values: [key, service],
  });
  return Number(row?.deleted) === 1;
};

/** A timer whose handler is about to run, or is running. */
export interface RunningTimer extends TimerId {
  readonly subject: string;
  readonly claim: string | null;
  /** 1 for a timer that repeats. */
  readonly repeats?: number | string;
}

/** SQL: the rows that still hold the timers whose keys are in $1 and whose ids are in $2. */
const areTimers = (table: QueueTable): string => {
  const [hasKey, hasId] = [`key = any (${arrayIn('$1', 'text')})`, `id = any (${arrayIn('$2', 'uuid')})`];
  // Only the primary key is offered to the planner, because it can misjudge the other indexes.
  return table === namedTimersTable ? `${hasId} and coalesce(${hasKey}, false)` : `${hasKey} and coalesce(${hasId}, false)`;
};

const valuesOf = (timers: readonly TimerId[]): readonly string[] => [
  arrayOf(timers.map(({ key }) => key)),
  arrayOf(timers.map(({ id }) => id)),
];

/** Finds which of the timers were neither replaced nor cancelled, and reads the connection's role. It takes no lock. */
export const findTimers = async (
  database: Queryable,
  table: QueueTable,
  timers: readonly TimerId[],
): Promise<readonly (RunningTimer & { readonly role: string })[]> => {
  const isNamed = table === namedTimersTable;
  const find = (id: string, isRepeating: string, condition: string) =>
    database.query<RunningTimer & { readonly role: string }>({
      text: `select ${id} as id, key, subject, claim::text as claim, current_setting('role') as role, (${isRepeating})::integer as repeats
             from ${table.name} where ${condition}`,
      values: valuesOf(timers),
    });
  const found = await find('id::text', isNamed ? repeats : 'false', areTimers(table));
  if (found.length === timers.length) return found;
  const [keys, keptId] = [arrayIn('$1', 'text'), `split_part(${noteIn(table)}, ' ', 2)`];
  const hasKey = isNamed ? namedWithKeys(keys) : `key = any (${keys})`;
  return [
    ...found,
    ...(await find(keptId, 'false', `${hasKey} and ${isUnderClaim(table)} and ${keptId} = any (${arrayIn('$2', 'text')})`)),
  ];
};

interface FiringOptions {
  /** Locks the key of the only timer first, for a handler that is about to set or cancel that key. */
  readonly lockFor?: { readonly service: string };
  /** Leaves the row and its claim, so that a timer which replaces it waits until the handler has ended. */
  readonly keepsRow?: boolean;
  /** Whether a timer also counts if it was replaced by one that waits under its claim. */
  readonly mayBeReplaced?: boolean;
}

/**
 * Records timers as fired in the transaction of their handler, and deletes them. Resolves with false when somebody else has cancelled or replaced
 * one. The record tells a later call in the same transaction that the handler itself has removed the timer.
 */
export const fireTimers = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  table: QueueTable,
  timers: readonly RunningTimer[],
  { lockFor, keepsRow = false, mayBeReplaced = false }: FiringOptions,
): Promise<boolean> => {
  const consumer = table === defaultTimersTable ? 'service' : 'consumer';
  const columns = `${consumer}, subject, id, key, type`;
  const hasKey = lockFor
    ? `(select eventing.take_timer_key($3::text, ($1::text::text[])[1], false, false) where ${isOpen}) is not null and`
    : '';
  const rows = `${table.name} where ${isOpen} and ${hasKey} ${areTimers(table)}`;
  const [row] = await writeIn<{ fired: number | string }, Tx>(database, tx, {
    text: `with taken as (${keepsRow ? `select ${columns} from ${rows} for update` : `delete from ${rows} returning ${columns}`}),
           fired as (${recordFired('taken', consumer)})
           select count(*)::integer as fired from taken having ${isOpen}`,
    values: [...valuesOf(timers), ...(lockFor ? [lockFor.service] : [])],
  });
  if (Number(row?.fired) === timers.length) return true;
  // Only a new statement sees what the first one has waited for.
  // When 0.2.0 replaces a timer, it resets only the lease.
  const isSuccessor = 'key = timer.key and claim = timer.claim and claimed_until is not null';
  const hasSuccessor = `exists (select from ${table.name} where ${isSuccessor} offset 0)`;
  const missing = await database.queryIn(tx, {
    text: `select key from json_to_recordset($1::text::json) as timer (key text, id uuid, subject text, claim uuid)
           where not exists (select from eventing.fired_timers where subject = timer.subject and id = timer.id offset 0)
             and not ${mayBeReplaced ? hasSuccessor : 'false'}`,
    values: [JSON.stringify(timers)],
  });
  // No later step settles a timer of the default consumer, so its successor is released here. In both tables, `findTimers` then no longer finds
  // the timer that has fired.
  if (missing.length === 0 && mayBeReplaced) {
    const [keys, fired] = [arrayIn('$2', 'text'), 'json_to_recordset($1::text::json) as timer (key text, id text, claim uuid)'];
    await database.queryIn(tx, {
      text:
        table === defaultTimersTable
          ? `update eventing.timers set claim = null, claimed_until = null from ${fired}
             where timers.key = any (${keys}) and timers.key = timer.key and timers.claim = timer.claim`
          : `update eventing.jobs set envelope = replace(envelope, ' ' || timer.id, '') from ${fired}
             where jobs.${namedWithKeys(keys)} and strpos(envelope, ' ' || timer.id) > 0`,
      values: [JSON.stringify(timers), arrayOf(timers.map(({ key }) => key))],
    });
  }
  return missing.length === 0;
};

interface NextRun {
  /** The id of the timer's present run. */
  readonly id: string;
  /** Equal to `id` if the run only moves to a later planned time. */
  readonly nextId: string;
  /** In milliseconds since 1970. */
  readonly due: number;
  readonly body: string;
}

/** Replaces a repeating timer with a later run, unless the timer was replaced or cancelled. The run inherits the claim. */
export const replaceRun = async (database: Queryable, { id, nextId, due: time, body }: NextRun): Promise<void> => {
  const isNext = id !== nextId;
  const next = `id = $2::text::uuid, event_id = $2::text, due = to_timestamp($3::text::float8 / 1000), body = convert_to($4::text, 'UTF8')`;
  const envelope = underClaim(`regexp_replace(envelope, ',"under":"[^"]*"[}]$', '}')`);
  await database.query({
    text: `with replaced as (
             update eventing.jobs set ${next} ${isNext ? `, envelope = ${envelope}, ${asNewTimer}` : ''} where id = $1::text::uuid
             returning consumer, subject, $1::text::uuid as id, key, type)
           ${isNext ? recordFired('replaced', 'consumer') : 'select 1 as one'}`,
    values: [id, nextId, `${time}`, body],
  });
};
