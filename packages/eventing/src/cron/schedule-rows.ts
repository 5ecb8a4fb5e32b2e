import type { Queryable } from '../core/database-client.js';
import type { Expiry } from '../outbox/retention.js';
import { isUnclaimed } from '../postgres/claim-loop.js';
import { isPaused } from '../postgres/pauses.js';
import { isoTextOf } from '../postgres/stored-messages.js';
import { isAlive } from '../runtime/presence.js';
import { type ScheduleDefinition, timesOf } from './planned-times.js';

// A row of eventing.schedules has the planned times that wait in `runs`. The first of them is running, or waits until `retry_at`. Only when `runs`
// is empty is `next_run` looked at. So the runs of a name never overlap, and a run that has begun is finished after any restart.

export interface NamedSchedule extends ScheduleDefinition {
  readonly name: string;
}

/** A schedule as operators see it. Times are ISO 8601. */
export interface StoredSchedule extends NamedSchedule {
  readonly service: string;
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  /** `dormant`: no running instance declares it. `due`: a run waits for an instance or a place. */
  readonly state: 'waiting' | 'due' | 'running' | 'retrying' | 'dormant';
  /** When a handler is next due, also for a retry. Null when the pattern matches no more. */
  readonly nextRun: string | null;
  /** The planned time of the run that is due, running or retrying. */
  readonly currentRun: string | null;
  /** Why the current run has failed. */
  readonly error: string | null;
  /** The planned time of the last run that has ended. */
  readonly lastRun: string | null;
  readonly lastEndedAt: string | null;
  /** `failed`: it is a dead letter. */
  readonly lastResult: 'succeeded' | 'failed' | null;
  readonly lastError: string | null;
}

const dormantMs = 30 * 86_400_000;

/** SQL: when a schedule has work. */
export const dueAt = 'coalesce(retry_at, runs[1], next_run)';
/** SQL */
export const millisecondsOf = (time: string): string => `round(extract(epoch from ${time}) * 1000)::float8`;
/** SQL: the parameter is a JSON list of names. */
export const isAmong = (parameter: string): string => `name in (select json_array_elements_text(${parameter}::text::json))`;

const isDeclared = `exists (
  select from eventing.instances where instances.schedules -> schedules.consumer @> to_jsonb(schedules.name) and ${isAlive})`;

/**
 * Stores the definitions of an instance that starts. A changed one counts from now, or from the time that is overdue. A schedule that was dormant
 * for 30 days counts as new.
 */
export const declareSchedules = async (
  database: Queryable,
  consumer: string,
  schedules: readonly NamedSchedule[],
  offsetMs = 0,
): Promise<void> => {
  const isKept = `schedules.declared_at > now() - interval '${dormantMs / 1_000} seconds'`;
  const starts = await database.query<{ after: number | string }>({
    text: `select ${millisecondsOf(`least(now(), next_run - interval '1 millisecond')`)} as after
           from json_array_elements_text($2::text::json) with ordinality declared (name, place)
           left join eventing.schedules on consumer = $1::text and schedules.name = declared.name and ${isKept} order by place`,
    values: [consumer, JSON.stringify(schedules.map(({ name }) => name))],
  });
  const rows = schedules.map(({ name, pattern, timeZone, missed }, index) => {
    const next = timesOf({ pattern, timeZone })(Number(starts[index]?.after) + offsetMs) - offsetMs;
    return { name, pattern, time_zone: timeZone, missed, next: `${next}` };
  });
  await database.query({
    text: `insert into eventing.schedules (consumer, service, name, pattern, time_zone, missed, next_run)
           select $1::text, split_part($1::text, '.', 1), name, pattern, time_zone, missed, to_timestamp(next / 1000)
           from json_to_recordset($2::text::json) as declared (name text, pattern text, time_zone text, missed text, next float8) order by name
           on conflict (consumer, name) do update
           set pattern = excluded.pattern, time_zone = excluded.time_zone, missed = excluded.missed, declared_at = now(),
             next_run = case when (schedules.pattern, schedules.time_zone) = (excluded.pattern, excluded.time_zone) and ${isKept}
               then schedules.next_run else excluded.next_run end`,
    values: [consumer, JSON.stringify(rows)],
  });
};

/** Keeps schedules that still are declared from being deleted. */
export const keepSchedules = async (database: Queryable, consumer: string, names: readonly string[]): Promise<void> => {
  await database.query({
    text: `update eventing.schedules set declared_at = now() where (consumer, name) in (
             select consumer, name from eventing.schedules where consumer = $1::text and ${isAmong('$2')} for update skip locked)`,
    values: [consumer, JSON.stringify(names)],
  });
};

export const dormantSchedules = (service: string): Expiry => ({
  table: 'eventing.schedules',
  column: 'declared_at',
  ms: dormantMs,
  condition: `service = '${service.replaceAll("'", "''")}'`,
});

/** Lines up a planned time again. Resolves with false when there is no such schedule. */
export const addRun = (database: Queryable, consumer: string, name: string, time: string, offsetMs = 0): Promise<boolean> =>
  changeSchedule(database, `runs = runs || ($3::text::timestamptz - ${offsetMs} * interval '1 millisecond')`, [
    consumer,
    name,
    time,
  ]);

/** Whether a schedule of these consumers is due or will be tried again. Dormant, paused and postponed ones do not count. */
export const hasOpenRuns = async (database: Queryable, consumers: readonly string[]): Promise<boolean> => {
  const rows = await database.query({
    text: `select name from eventing.schedules where consumer in (select json_array_elements_text($1::text::json))
             and (${dueAt} <= now() or error is not null) and ${isDeclared}
             and (claimed_until > now() or not ${isPaused('schedules.consumer')}) limit 1`,
    values: [JSON.stringify(consumers)],
  });
  return rows.length > 0;
};

/** At most 1,000 schedules, by consumer and name. By default those of all services. */
export const listSchedules = async (database: Queryable, service?: string): Promise<readonly StoredSchedule[]> => {
  const rows = await database.query<{ schedule: string }>({
    text: `select json_build_object('service', service, 'consumer', consumer, 'name', name, 'pattern', pattern, 'timeZone', time_zone,
             'missed', missed,
             'state', case when not ${isUnclaimed} then 'running' when not ${isDeclared} then 'dormant' when ${dueAt} <= now() then 'due'
               when retry_at is not null then 'retrying' else 'waiting' end,
             'nextRun', ${isoTextOf('coalesce(retry_at, next_run)')}, 'currentRun', ${isoTextOf('runs[1]')}, 'error', error,
             'lastRun', ${isoTextOf('last_run')}, 'lastEndedAt', ${isoTextOf('last_ended_at')}, 'lastError', last_error,
             'lastResult', case when last_error is not null then 'failed' when last_run is not null then 'succeeded' end)::text as schedule
           from eventing.schedules where service = coalesce($1::text, service) order by consumer, name limit 1000`,
    values: [service ?? null],
  });
  return rows.map(({ schedule }) => JSON.parse(schedule) as StoredSchedule);
};

/**
 * Adds a run with the present as its planned time. It follows one that is running. A run that waits already takes its place, and skips its delay.
 * Resolves with false when there is no such schedule.
 */
export const runScheduleNow = (database: Queryable, consumer: string, name: string): Promise<boolean> =>
  changeSchedule(
    database,
    `retry_at = null,
     runs = case when cardinality(runs) > (claim is not null)::integer then runs else runs || date_trunc('milliseconds', now()) end`,
    [consumer, name],
  );

/** TypeORM returns rows in this form only for a SELECT. */
const changeSchedule = async (database: Queryable, changes: string, values: readonly string[]): Promise<boolean> => {
  const text = `with changed as (update eventing.schedules set ${changes} where consumer = $1::text and name = $2::text returning name)
                select name from changed`;
  return (await database.query({ text, values })).length > 0;
};
