import { type DatabaseClient, isOpen, type Queryable, writeIn } from '../core/database-client.js';
import type { Envelope } from '../core/ports.js';
import { arrayOf } from '../postgres/sql.js';
import type { QueueTable } from './table.js';
import { bodyOfTimer, envelopeOfTimer, namedTimersTable, type TimerId } from './timers.js';

// Changes to timers in the transactions of users and handlers. The rules are in postgres/functions/timer-changes.sql.

export interface TimerToSet extends TimerId {
  readonly due: Date;
  /** Replaces `due`, and counts by the clock of the database, which also decides when a timer fires. */
  readonly inMs?: number | undefined;
  readonly type: string;
  readonly subject: string;
  readonly data: object;
  readonly metadata: object;
  /** Whether a timer with this key stays if it is still waiting at the commit. If its handler is running, the new timer waits for that handler. */
  readonly keepsExisting?: boolean | undefined;
  /** Only for the timer of a named consumer. */
  readonly repeat?: Envelope['repeat'] | undefined;
}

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
  const data = JSON.stringify(timer.data);
  // A timer of the default consumer has columns for its data and metadata. A named consumer's timer is stored as a whole message.
  const content =
    consumer === undefined
      ? { data, attributes: JSON.stringify(metadata), envelope: null }
      : {
          data: null,
          attributes: bodyOfTimer({ key, id, type, subject, data, metadata }),
          envelope: envelopeOfTimer(type, repeat),
        };
  const [row] = await writeIn<{ xid: string }, Tx>(database, tx, {
    name: 'set-timer',
    text: `select eventing.set_timer($1::text, $2::text, $3::text, $4::text::uuid, $5::text::float8, $6::text::float8, $7::text::float8,
               $8::text, $9::text, $10::text, $11::text, $12::text, $13::text::boolean)::text as written,
             pg_current_xact_id()::text as xid
           where ${isOpen}`,
    values: [
      service,
      key,
      consumer ?? null,
      id,
      `${timer.due.getTime()}`,
      inMs === undefined ? null : `${inMs}`,
      `${offsetMs}`,
      type,
      subject,
      content.data,
      content.attributes,
      content.envelope,
      `${keepsExisting}`,
    ],
  });
  return row?.xid;
};

/** Deletes the timer of any consumer in the caller's transaction. Resolves with false when there is none. */
export const cancelTimerIn = async <Tx>(database: DatabaseClient<Tx>, tx: Tx, service: string, key: string): Promise<boolean> => {
  const [row] = await writeIn<{ deleted: number | string }, Tx>(database, tx, {
    name: 'cancel-timer',
    text: `select eventing.cancel_timer($1::text, $2::text)::integer as deleted where ${isOpen}`,
    values: [service, key],
  });
  return Number(row?.deleted) === 1;
};

/** A timer whose handler is about to run, or is running. */
export interface RunningTimer extends TimerId {
  readonly subject: string;
  readonly claim: string | null;
  /** 1 for a timer that repeats. */
  readonly repeats: number | string;
}

/** Finds which of the timers were neither replaced nor cancelled, and reads the connection's role. It takes no lock. */
export const findTimers = (
  database: Queryable,
  table: QueueTable,
  timers: readonly TimerId[],
): Promise<readonly (RunningTimer & { readonly role: string })[]> => {
  const find = table === namedTimersTable ? 'find_named_timers' : 'find_default_timers';
  return database.query({
    name: find,
    text: `select timer_id as id, timer_key as key, timer_subject as subject, timer_claim::text as claim, is_repeating::integer as repeats,
             current_setting('role') as role
           from eventing.${find}($1::text::text[], $2::text::text[])`,
    values: [arrayOf(timers.map(({ key }) => key)), arrayOf(timers.map(({ id }) => id))],
  });
};

export interface TimerToFire extends RunningTimer {
  /** Leaves the row of a named consumer's timer: for its next run, or so that a timer which replaces it waits until the handler has ended. */
  readonly keepsRow: boolean;
  /** Whether the timer also counts if it was replaced by one that waits under its claim. */
  readonly mayBeReplaced: boolean;
}

/**
 * Records timers as fired in the transaction of their handler, and deletes them. Resolves with false when somebody else has cancelled or replaced
 * one.
 */
export const fireTimers = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  table: QueueTable,
  timers: readonly TimerToFire[],
): Promise<boolean> => {
  const fire =
    table === namedTimersTable
      ? 'fire_named_timer(key, id, subject, claim, "mayBeReplaced", "keepsRow")'
      : 'fire_default_timer(key, id, subject, claim, "mayBeReplaced")';
  const [row] = await writeIn<{ fired: number | string }, Tx>(database, tx, {
    name: `fire-${table.kind}`,
    text: `select bool_and(eventing.${fire})::integer as fired
           from json_to_recordset($1::text::json) as timer (key text, id uuid, subject text, claim uuid, "mayBeReplaced" boolean, "keepsRow" boolean)
           where ${isOpen} having count(*) > 0`,
    values: [JSON.stringify(timers)],
  });
  return Number(row?.fired) === 1;
};

/** Locks a key until the caller's transaction ends. */
export const lockTimerKey = async <Tx>(database: DatabaseClient<Tx>, tx: Tx, service: string, key: string): Promise<void> => {
  await writeIn(database, tx, {
    name: 'lock-timer-key',
    text: `select eventing.lock_timer_requests($1::text, $2::text)::text as locked,
             eventing.take_timer_key($1::text, $2::text, false, false)::integer as deleted
           where ${isOpen}`,
    values: [service, key],
  });
};

interface NextRun {
  /** The id of the timer's present run. */
  readonly id: string;
  /** Equal to `id` if the run only moves to a later planned time. */
  readonly nextId: string;
  /** By the clock of the database, in milliseconds since 1970. */
  readonly due: number;
  /** The `time` of its event. */
  readonly time: string;
}

/** Replaces a repeating timer with a later run, unless the timer was replaced or cancelled. The run inherits the claim. */
export const replaceRun = async (database: Queryable, { id, nextId, due, time }: NextRun): Promise<void> => {
  await database.query({
    name: 'replace-run',
    text: 'select eventing.replace_run($1::text::uuid, $2::text::uuid, $3::text::float8, $4::text)::text as replaced',
    values: [id, nextId, `${due}`, time],
  });
};
