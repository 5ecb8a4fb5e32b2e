import { pauseBefore, pausedFor } from '../core/background.js';
import { type DatabaseClient, isOpen, type Queryable, writeIn } from '../core/database-client.js';
import { gathered } from '../core/gathered.js';
import type { Outcome } from '../core/ports.js';
import { type Job, Jobs } from './jobs.js';
import { after, arrayIn, envelopeOf, isoTextOf } from './stored-messages.js';
import type { Settling } from './table-queue.js';
import { bodyOfTimer, dueOf, dueValuesOf, type TimerId, type TimerToSet, firedColumns, recordFired } from './timer-rows.js';

// The timer of a named consumer is a row of eventing.jobs with `service` and `key`. Its `id` is that of its event. Set again, the row gets
// another id, so the outcome of the earlier timer no longer changes it. It keeps its claim, so the new timer waits for a handler that runs.

/** Sets a timer in the caller's transaction. Replaces a timer with the same key, of any consumer. Resolves with the id of the transaction. */
export const setNamedTimer = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  { service, consumer, offsetMs = 0 }: { readonly service: string; readonly consumer: string; readonly offsetMs?: number },
  timer: TimerToSet,
): Promise<string | undefined> => {
  const { key, id, type, subject, data, metadata } = timer;
  const fields = bodyOfTimer({ key, id, type, subject, data: JSON.stringify(data), metadata }).slice(1);
  const envelope = envelopeOf({ envelope: { exchange: '', routingKey: type, properties: {}, kind: 'timer' } });
  const time = offsetMs === 0 ? 'due' : `(due + ${offsetMs} * interval '1 millisecond')`;
  const [row] = await writeIn<{ xid: string }, Tx>(database, tx, {
    text: `with replaced as (delete from eventing.timers where ${isOpen} and key = $1::text and service = $2::text),
           written as (
             insert into eventing.jobs (key, service, consumer, id, event_id, due, type, subject, body, envelope)
             select $1::text, $2::text, $3::text, $4::text::uuid, $4::text, due, $7::text, $8::text,
               convert_to('{"time":"' || ${isoTextOf(time)} || '",' || $9::text, 'UTF8'), $10::text
             from ${dueOf('$5', '$6')} due where ${isOpen}
             on conflict (key, service) where key is not null do update
             set consumer = excluded.consumer, id = excluded.id, event_id = excluded.event_id, due = excluded.due, type = excluded.type,
               subject = excluded.subject, body = excluded.body, envelope = excluded.envelope, rounds = 0, error = null,
               first_failed_at = null, postponed = null
             returning 1)
           select pg_current_xact_id()::text as xid from written`,
    values: [key, service, consumer, id, ...dueValuesOf(timer), type, subject, fields, envelope],
  });
  return row?.xid;
};

/** A timer that has been neither replaced nor cancelled. */
export interface ClaimedTimer extends TimerId {
  readonly claim: string | null;
}

/** Finds those of the timers that still are set, and the role of the connection. Takes no lock. */
export const findNamedTimers = (
  database: Queryable,
  ids: readonly string[],
): Promise<readonly (ClaimedTimer & { readonly role: string })[]> =>
  database.query({
    text: `select id::text as id, key, claim::text as claim, current_setting('role') as role
           from eventing.jobs where id = any ($1::text::uuid[])`,
    values: [`{${ids.join()}}`],
  });

/** Deletes timers in the transaction of their handler. Resolves with false when one was cancelled meanwhile. One that was set again stays. */
export const deleteNamedTimers = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  service: string,
  timers: readonly ClaimedTimer[],
): Promise<boolean> => {
  const [row] = await writeIn<{ ids: string }, Tx>(database, tx, {
    text: `with deleted as (delete from eventing.jobs where ${isOpen} and id = any (${arrayIn('$1', 'uuid')}) returning consumer, ${firedColumns}),
           fired as (${recordFired('deleted', 'consumer')})
           select coalesce(string_agg(id::text, ','), '') as ids from deleted having ${isOpen}`,
    values: [`{${timers.map(({ id }) => id).join()}}`],
  });
  const deleted = new Set(row?.ids.split(','));
  const others = timers.filter(({ id }) => !deleted.has(id));
  if (others.length === 0) return true;
  // Only a new statement sees what the first one has waited for.
  const text = `select key from ${withClaims}`;
  return (await database.queryIn(tx, { text, values: valuesOf(service, others) })).length === others.length;
};

/** SQL: the rows that have these keys and claims, whatever their ids. The array and `coalesce` keep the planner from reading all timers. */
const withClaims = `json_to_recordset($2::text::json) as timer (key text, claim uuid, was uuid)
  join eventing.jobs using (key, claim)
  where jobs.key = any (array(select json_array_elements($2::text::json) ->> 'key')) and coalesce(service = $1::text, false)`;

const valuesOf = (service: string, timers: readonly (Job | ClaimedTimer)[]): readonly string[] => [
  service,
  JSON.stringify(timers.map(({ id, key, claim }) => ({ key, claim, was: id }))),
];

const lockedPauses = { first: 20, longest: 1_000 };

/** The timers of one named consumer. A transaction of the service can lock their rows for long, so no statement waits for a row. */
export class NamedTimers extends Jobs {
  constructor(
    database: Queryable,
    private readonly service: string,
    consumer: string,
    /** Called with the time of a timer that has waited for the handler of its predecessor. */
    private readonly onReleased: (due: number) => void,
  ) {
    super(database, consumer, 'named-timers');
  }

  override renew(timers: readonly Job[], ms: number): Promise<unknown> {
    return this.database.query({
      text: `update eventing.jobs set claimed_until = ${after('$3')}
             where id = any (array(select id from ${withClaims} for update of jobs skip locked))`,
      values: [...valuesOf(this.service, timers), `${ms}`],
    });
  }

  /** At a stop, the claim of a locked row is left to expire. */
  override async settle(timer: Job, outcome: Outcome, steps: Settling): Promise<void> {
    for (let tries = 0; ; tries += 1) {
      await super.settle(timer, outcome, steps);
      if (!(await steps.repeat(() => this.releaseReplaced(timer))) || steps.signal.aborted) return;
      await steps.aside(pausedFor(pauseBefore(tries, 1, lockedPauses), steps.signal));
    }
  }

  /** Resolves with whether the row still has the claim, because it is locked. */
  private readonly releaseReplaced = gathered(async (timers: readonly Job[]): Promise<readonly boolean[]> => {
    const rows = await this.database.query<{ was: string; due: number | string | null }>({
      text: `with released as (
               update eventing.jobs set claim = null, claimed_until = null
               where id = any (array(select id from ${withClaims} and id <> was for update of jobs skip locked)) returning id, due)
             select was::text as was, (select extract(epoch from due) * 1000 from released where released.id = jobs.id)::float8 as due
             from ${withClaims}`,
      values: valuesOf(this.service, timers),
    });
    for (const { due } of rows) if (due !== null) this.onReleased(Number(due));
    const locked = new Set(rows.flatMap(({ was, due }) => (due === null ? was : [])));
    return timers.map(({ id }) => locked.has(id));
  });
}
