import { type DatabaseClient, isOpen, type Queryable, withoutNul, writeIn } from '../core/database-client.js';
import { type CloudEvent, dataSchemaOf, timerSource } from '../core/event.js';
import type { Postponed, Postponement } from '../core/ports.js';
import type { RetryPolicy } from '../handling/retries.js';
import type { ServiceLog } from '../outbox/log.js';
import type { Parameter } from '../outbox/log-mark.js';
import type { EventMetadata } from '../outbox/outbox.js';
import { claimMark, isUnclaimed } from './claim-loop.js';
import { isPaused } from './pauses.js';
import { after, arrayIn, postponedOf } from './stored-messages.js';

/** A search for recent timers leaves out those that have been due for longer. */
export const recentMs = 2_000;
const limits = { counted: 5_000, bytes: 8 * 1024 * 1024 };

/** The `causationid` of events that the handler of `event` appends. For a fired timer, it is the event that set the timer, if there was one. */
export const causationOf = ({ id, source, causationid }: CloudEvent): string | undefined =>
  source === timerSource ? causationid : id;

export interface TimersStatus {
  /** Seconds since the oldest timer that still waits was due. */
  readonly lateSeconds: number;
  /** Timers whose last attempt failed, among the next 5,000 of those due, those due soon and those stopped. `lateSeconds` leaves them out, because each failure moves the time when they are due. */
  readonly failing: number;
}

export const readTimersStatus = async ({ database, service }: ServiceLog, { delays }: RetryPolicy): Promise<TimersStatus> => {
  // A timer that has failed is due again within twice its delay. A later limit would read the many timers that are only set.
  // PostgreSQL before 17 cannot subtract the time of a stopped timer.
  const first = (condition: string): string =>
    `(select error from eventing.timers where service = $1::text and ${condition} order by due limit ${limits.counted})`;
  const [row] = await database.query<{ late: number | string | null; failing: number | string }>({
    name: 'read-timers-status',
    text: `select (select extract(epoch from now() - min(due)) from eventing.timers where service = $1::text and due < now())::float8 as late,
             (select count(error) from (${first('due <= now()')} union all ${first(`due = 'infinity'`)} union all
                ${first(`due > now() and due < now() + $2::text::float8 * interval '1 millisecond'`)}) next)::integer as failing`,
    values: [service, `${2 * Math.max(60_000, ...delays)}`],
  });
  return { lateSeconds: Number(row?.late ?? 0), failing: Number(row?.failing ?? 0) };
};

/** Milliseconds for which a due timer has waited for an instance to claim it. Undefined when none waits. */
export const findUnclaimedTimer = async ({ database, service }: ServiceLog): Promise<number | undefined> => {
  const [row] = await database.query<{ ms: number | string }>({
    text: `select (extract(epoch from now() - greatest(due, claimed_until)) * 1000)::float8 as ms from eventing.timers
           where service = $1::text and due < now() and ${isUnclaimed} order by due limit 1`,
    values: [service],
  });
  return row && Number(row.ms);
};

/** Whether a timer is due, or waits for one of the delays of `policy`. */
export const hasDueTimers = async (
  { database, service }: Pick<ServiceLog, 'database' | 'service'>,
  { delays }: RetryPolicy,
): Promise<boolean> => {
  const rows = await database.query({
    text: `select key from eventing.timers
           where service = $1::text and (due <= now() or (due < 'infinity' and error is not null and rounds between 1 and $2::integer))
             and (claimed_until > now() or not ${isPaused('$1::text')}) limit 1`,
    values: [service, delays.length],
  });
  return rows.length > 0;
};

/** The key and id of a fired timer. */
export const timerOf = ({ id, timerkey }: CloudEvent): TimerId => ({ id, key: String(timerkey) });

/** A key that is set again gets another id. */
export interface TimerId {
  readonly key: string;
  readonly id: string;
}

export interface DueTimer extends TimerId {
  readonly type: string;
  readonly subject: string;
  readonly due: Date;
  /** JSON. Null in event-sourced services, whose handlers get only the key. */
  readonly data: string | null;
  /** No attribute of an event has a name with `_`. */
  readonly metadata: Partial<EventMetadata> & { readonly _postponed?: Postponed };
  readonly failedDeliveries: number;
  /** Whether an earlier claim has expired. The process that had it may have crashed. */
  readonly reclaimed: boolean;
}

/** The event of a timer as JSON. The data is not parsed here, because a timer may wait for a place. Without `due`, it has no `time`. */
export const bodyOfTimer = (
  timer: Omit<DueTimer, 'due' | 'failedDeliveries' | 'reclaimed'> & { readonly due?: Date },
): string => {
  const { key, id, type, subject, due, data, metadata } = timer;
  const attributes: Omit<CloudEvent, 'data' | 'time'> = {
    specversion: '1.0',
    id,
    source: timerSource,
    type,
    subject,
    ...(due && { time: due.toISOString() }),
    datacontenttype: 'application/json',
    dataschema: dataSchemaOf(type, 1),
    correlationid: id,
    sequence: '0',
    timerkey: key,
    ...metadata,
  };
  return `${JSON.stringify(attributes).slice(0, -1)},"data":${data ?? JSON.stringify({ key })}}`;
};

interface Row extends Omit<DueTimer, 'key' | 'due' | 'metadata' | 'failedDeliveries'> {
  /** Null when there is no due timer. */
  readonly key: string | null;
  readonly due: number | string;
  readonly rounds: number | string;
  readonly found: number | string;
  readonly metadata: string;
  readonly next: number | string | null;
}

interface Claim {
  /** How long the claims last. */
  readonly ms: number;
  readonly limit: number;
  /** Types to leave out. */
  readonly except: readonly string[];
  /** Leaves out timers that have been due for more than 2 seconds. */
  readonly onlyRecent: boolean;
}

const isRecent = `due > now() - interval '${recentMs} milliseconds'`;

/** SQL: when the first timer without a claim is due. */
export const firstDueTimer = (service: string, parameter: Parameter, onlyRecent: boolean): string =>
  `select due from eventing.timers where service = ${parameter(service)}::text ${onlyRecent ? `and ${isRecent}` : ''}
     and ${isUnclaimed} order by due limit 1`;

/**
 * Claims due timers, and finds the milliseconds until the next one. The claim commits before the handler starts, so that it survives a crash:
 * when it has expired, any process can claim the timer again.
 */
export const claimTimers = async (
  database: Queryable,
  service: string,
  { ms, limit, except, onlyRecent }: Claim,
): Promise<{ readonly timers: readonly DueTimer[]; readonly next: number; readonly hasMore: boolean }> => {
  // The index has the rows of finished timers until the next vacuum. To read all of them each time would take long.
  const recent = onlyRecent ? `and ${isRecent}` : '';
  const rows = await database.query<Row>({
    name: onlyRecent ? 'claim-timers-recent' : 'claim-timers',
    text: `with ${claimMark} found as (
             select key, due, data, claimed_until is not null as reclaimed from eventing.timers
             where service = $1::text and due <= now() ${recent} and ${isUnclaimed}
               and type <> all ($3::text::text[])
             order by due limit $4::integer for update skip locked),
           fitting as (
             select key from (
               select key, sum(octet_length(data::text)) over (order by due rows between unbounded preceding and 1 preceding) as bytes from found) sized
             where coalesce(bytes, 0) < ${limits.bytes}),
           claimed as (
             update eventing.timers set claimed_until = now() + $2::text::float8 * interval '1 millisecond'
             where key = any (array(select key from fitting)) and coalesce(service = $1::text, false)
             returning key, id::text as id, (extract(epoch from due) * 1000)::float8 as due, type, subject, data::text as data,
               metadata::text as metadata, rounds, key = any (array(select key from found where reclaimed)) as reclaimed)
           select * from (
             select ceil(extract(epoch from min(due) - now()) * 1000)::float8 as next, (select count(*)::integer from found) as found
             from eventing.timers where service = $1::text and due > now() and due < 'infinity') soonest
           left join claimed on true`,
    values: [service, `${ms}`, arrayOf(except), limit],
  });
  const timers = rows.flatMap(({ key, rounds, next: _next, found: _found, ...row }) =>
    key === null
      ? []
      : {
          ...row,
          key,
          due: new Date(Number(row.due)),
          failedDeliveries: Number(rounds),
          metadata: JSON.parse(row.metadata) as DueTimer['metadata'],
        },
  );
  const found = Number(rows[0]?.found ?? 0);
  return { timers, next: Number(rows[0]?.next ?? Infinity), hasMore: found === limit || found > timers.length };
};

/** Extends the claims by `ms` from now. Leaves out timers whose handlers have ended, or are about to end because their rows are being written. */
export const renewTimers = async (database: Queryable, timers: readonly DueTimer[], ms: number): Promise<void> => {
  await database.query({
    name: 'renew-timers',
    text: `update eventing.timers set claimed_until = now() + $3::text::float8 * interval '1 millisecond'
           where (key, service) in (
             select key, service from eventing.timers
             where key = any (${arrayIn('$1', 'text')}) and id = any (${arrayIn('$2', 'uuid')})
               and claimed_until is not null for update skip locked)`,
    values: [arrayOf(timers.map(({ key }) => key)), arrayOf(timers.map(({ id }) => id)), `${ms}`],
  });
};

const isTimer = 'key = $1::text and id = $2::text::uuid';

/** Stops retrying a timer until an operator acts. */
export const parkTimer = async (database: Queryable, { key, id }: TimerId, error: string): Promise<void> => {
  await database.query({
    text: `update eventing.timers set due = 'infinity', claimed_until = null, error = $3::text where ${isTimer}`,
    values: [key, id, withoutNul(error)],
  });
};

export const postponeTimer = async (
  database: Queryable,
  { key, id }: TimerId,
  ms: number,
  error: string,
  isCounted: boolean,
): Promise<void> => {
  await database.query({
    text: `update eventing.timers
           set rounds = rounds + ${Number(isCounted)}, error = $4::text, claimed_until = null, due = now() + $3::text::float8 * interval '1 millisecond'
             ${isCounted ? `, metadata = metadata - '_postponed'` : ''}
           where ${isTimer}`,
    values: [key, id, `${ms}`, withoutNul(error.slice(0, 2_000))],
  });
};

export const releaseTimer = async (database: Queryable, { key, id }: TimerId, postponement?: Postponement): Promise<void> => {
  await database.query({
    text: `update eventing.timers
           set claimed_until = null, due = coalesce(${after('$3')}, due), error = case when $3::text is null then error end,
             metadata = metadata || jsonb_strip_nulls(jsonb_build_object('_postponed', $4::text::jsonb))
           where ${isTimer}`,
    values: [key, id, postponement?.ms ? `${postponement.ms}` : null, postponement ? postponedOf(postponement) : null],
  });
};

export interface TimerToSet {
  readonly key: string;
  readonly id: string;
  readonly due: Date;
  /** Takes the place of `due`, and counts by the clock of the database, which also decides when a timer fires. */
  readonly inMs?: number | undefined;
  readonly type: string;
  readonly subject: string;
  readonly data: object;
  readonly metadata: object;
}

/** SQL: when a timer is due, in whole milliseconds. The parameters get the values of `dueValuesOf`. */
export const dueOf = (at: string, inMs: string): string =>
  `to_timestamp(coalesce(floor(extract(epoch from statement_timestamp()) * 1000) + ceil(${inMs}::text::float8), ${at}::text::float8) / 1000)`;

export const dueValuesOf = ({ due, inMs }: TimerToSet): readonly (string | null)[] => [
  `${due.getTime()}`,
  inMs === undefined ? null : `${inMs}`,
];

/** Sets a timer in the caller's transaction. Replaces a timer with the same key, of any consumer. Resolves with the id of the transaction. */
export const setTimer = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  service: string,
  timer: TimerToSet,
): Promise<string | undefined> => {
  const { key, id, type, subject, data, metadata } = timer;
  const [row] = await writeIn<{ xid: string }, Tx>(database, tx, {
    text: `with replaced as (delete from eventing.jobs where ${isOpen} and key = $1::text and service = $2::text),
           written as (
             insert into eventing.timers (key, service, id, due, type, subject, data, metadata)
             select $1::text, $2::text, $3::text::uuid, ${dueOf('$4', '$5')}, $6::text, $7::text, $8::text::jsonb, $9::text::jsonb
             where ${isOpen}
             on conflict (key, service) do update set id = excluded.id, due = excluded.due, type = excluded.type,
               subject = excluded.subject, data = excluded.data, metadata = excluded.metadata, claimed_until = null, rounds = 0, error = null
             returning 1)
           select pg_current_xact_id()::text as xid from written having count(*) > 0`,
    values: [key, service, id, ...dueValuesOf(timer), type, subject, JSON.stringify(data), JSON.stringify(metadata)],
  });
  return row?.xid;
};

/** Finds a timer that waits or is being handled, and the role of the connection. Takes no lock. */
export const findTimer = async (database: Queryable, { key, id }: TimerId): Promise<{ readonly role: string } | undefined> => {
  const text = `select current_setting('role') as role from eventing.timers where ${isTimer}`;
  return (await database.query<{ role: string }>({ text, values: [key, id] }))[0];
};

/**
 * SQL: records that timers have fired, for the journeys of their subjects. It is part of the statement that deletes them. `rows` is a table or a
 * `with` query, and `consumer` the column that names their consumer.
 */
export const recordFired = (rows: string, consumer: 'service' | 'consumer'): string =>
  `insert into eventing.fired_timers (subject, id, consumer, key, type)
   select subject, id, ${consumer}, key, type from ${rows} on conflict do nothing`;

/** SQL: the columns that `recordFired` needs. */
export const firedColumns = 'subject, id, key, type';

/** Deletes a fired timer in the caller's transaction, while it has the given id. Resolves with false when there is none. */
export const deleteTimer = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  service: string,
  { key, id }: TimerId,
): Promise<boolean> => {
  const [row] = await writeIn<{ deleted: number }, Tx>(database, tx, {
    text: `with deleted as (delete from eventing.timers where ${isOpen} and ${isTimer} and service = $3::text returning service, ${firedColumns}),
           fired as (${recordFired('deleted', 'service')})
           select count(*)::integer as deleted from deleted having ${isOpen}`,
    values: [key, id, service],
  });
  return Number(row?.deleted) === 1;
};

/** Deletes the timer of any consumer in the caller's transaction. Resolves with false when there is none. */
export const cancelTimerIn = async <Tx>(database: DatabaseClient<Tx>, tx: Tx, service: string, key: string): Promise<boolean> => {
  const deleted = (table: string): string =>
    `(delete from ${table} where ${isOpen} and key = $1::text and service = $2::text returning 1)`;
  const [row] = await writeIn<{ deleted: number }, Tx>(database, tx, {
    text: `with plain as ${deleted('eventing.timers')}, named as ${deleted('eventing.jobs')}
           select count(*)::integer as deleted from (table plain union all table named) deleted having ${isOpen}`,
    values: [key, service],
  });
  return Number(row?.deleted) > 0;
};

/** Text that PostgreSQL reads as an array. */
const arrayOf = (items: readonly string[]): string => `{${items.map((item) => `"${item.replaceAll(/["\\]/g, '\\$&')}"`).join()}}`;
