import { type Queryable, queryJson } from '../../core/database-client.js';
import type { Expiry } from '../../outbox/retention.js';
import { isAlive } from '../../postgres/instances.js';
import { isoTextOf, isUnclaimed, literalOf, millisecondsOf } from '../../postgres/sql.js';
import { type ScheduleDefinition, timesOf } from './planned-times.js';

// A row of eventing.schedules keeps its pending planned times in `runs`. The first of them is running, or waiting until `retry_at`. `next_run` is
// only considered when `runs` is empty. So the runs of a schedule never overlap, and a run that has started is finished after any restart.

export interface NamedSchedule extends ScheduleDefinition {
  readonly name: string;
}

/** A schedule as operators see it. Times are ISO 8601. */
export interface StoredSchedule extends NamedSchedule {
  readonly service: string;
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  /** `dormant`: no running instance declares it. `due`: a run waits for an instance or a slot. */
  readonly state: 'waiting' | 'due' | 'running' | 'retrying' | 'dormant';
  /** When a handler is next due, also for a retry. Null when the pattern matches no future time. */
  readonly nextRun: string | null;
  /** The planned time of the run that is due, running or retrying. */
  readonly currentRun: string | null;
  /** Why the current run failed. */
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
/** SQL: the parameter is a JSON list of names. */
export const hasNameIn = (parameter: string): string => `name in (select json_array_elements_text(${parameter}::text::json))`;

/** SQL: a live instance declares the schedule. */
const isDeclared = `exists (
  select from eventing.instances where instances.schedules -> schedules.consumer @> to_jsonb(schedules.name) and ${isAlive})`;

/**
 * Stores the definitions of an instance. A changed definition applies from now, or from its overdue planned time if it has one. A
 * schedule that was dormant for 30 days counts as new.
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

/**
 * Finds the schedules that an instance must declare again: it is the newest live instance that has them, and the stored definition
 * either differs or needs refreshing so that it does not expire.
 */
export const findOutdated = async <Own extends NamedSchedule & { readonly consumer: string }>(
  database: Queryable,
  instanceId: string,
  schedules: readonly Own[],
): Promise<readonly Own[]> => {
  const own = schedules.map(({ consumer, name, pattern, timeZone, missed }, index) => ({
    index,
    consumer,
    name,
    pattern,
    zone: timeZone,
    missed,
  }));
  const rows = await database.query<{ index: number | string }>({
    text: `select index from json_to_recordset($2::text::json) as own (index integer, consumer text, name text, pattern text, zone text, missed text)
           where not exists (
               select from eventing.schedules where (consumer, name, pattern, time_zone, missed) = (own.consumer, own.name, own.pattern, own.zone, own.missed)
                 and declared_at > now() - interval '1 hour')
             and $1::text = (
               select id from eventing.instances where schedules -> own.consumer @> to_jsonb(own.name) and ${isAlive}
               order by started_at desc, id desc limit 1)`,
    values: [instanceId, JSON.stringify(own)],
  });
  return rows.flatMap(({ index }) => schedules[Number(index)] ?? []);
};

export const dormantSchedules = (service: string): Expiry => ({
  table: 'eventing.schedules',
  column: 'declared_at',
  ms: dormantMs,
  condition: `service = ${literalOf(service)}`,
});

/** Queues a planned time again. Resolves with false if there is no such schedule. */
export const addRun = (database: Queryable, consumer: string, name: string, time: string, offsetMs = 0): Promise<boolean> =>
  changeSchedule(database, `runs = runs || ($3::text::timestamptz - ${offsetMs} * interval '1 millisecond')`, [
    consumer,
    name,
    time,
  ]);

/** At most 1,000 schedules, by consumer and name. By default those of all services. */
export const listSchedules = (database: Queryable, service?: string): Promise<readonly StoredSchedule[]> =>
  queryJson(database, {
    text: `select json_build_object('service', service, 'consumer', consumer, 'name', name, 'pattern', pattern, 'timeZone', time_zone,
             'missed', missed,
             'state', case when not ${isUnclaimed} then 'running' when not ${isDeclared} then 'dormant' when ${dueAt} <= now() then 'due'
               when retry_at is not null then 'retrying' else 'waiting' end,
             'nextRun', ${isoTextOf(`coalesce(case when ${isUnclaimed} then retry_at end, next_run)`)}, 'currentRun', ${isoTextOf('runs[1]')}, 'error', error,
             'lastRun', ${isoTextOf('last_run')}, 'lastEndedAt', ${isoTextOf('last_ended_at')}, 'lastError', last_error,
             'lastResult', case when last_error is not null then 'failed' when last_run is not null then 'succeeded' end)::text as schedule
           from eventing.schedules where service = coalesce($1::text, service) order by consumer, name limit 1000`,
    values: [service ?? null],
  });

/**
 * Adds a run that is planned for now, after any run in progress. If a run is already waiting, that run skips its delay instead.
 * Resolves with false if there is no such schedule.
 */
export const runScheduleNow = (database: Queryable, consumer: string, name: string): Promise<boolean> =>
  changeSchedule(
    database,
    `retry_at = null,
     runs = case when cardinality(runs) > (claim is not null)::integer then runs else runs || date_trunc('milliseconds', now()) end`,
    [consumer, name],
  );

/**
 * Resolves with whether the schedule exists. The update is wrapped in a SELECT, because TypeORM returns the rows of an UPDATE in
 * another form.
 */
const changeSchedule = async (database: Queryable, changes: string, values: readonly string[]): Promise<boolean> => {
  const text = `with changed as (update eventing.schedules set ${changes} where consumer = $1::text and name = $2::text returning name)
                select name from changed`;
  return (await database.query({ text, values })).length > 0;
};
