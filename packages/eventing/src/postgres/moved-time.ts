import type { Queryable } from '../core/database-client.js';
import { dueAt, isAmong } from '../cron/schedule-rows.js';
import { currentOrigin, statementOf } from '../outbox/log-mark.js';

// The clock of PostgreSQL cannot be set. So `advance` brings the stored times closer instead, and no other statement knows of it. A stored time
// plus the offset in eventing.clock is the time that the service sees.

export interface StoredClock {
  /** Equal for all connections to one schema, until that is dropped. */
  readonly schemaId: string;
  readonly offsetMs: number;
}

export const readClock = async (database: Queryable): Promise<StoredClock> => {
  const [row] = await database.query<{ id: string; ms: number | string }>({
    text: `select concat_ws(' ', ${currentOrigin}, current_database(), 'eventing.clock'::regclass::oid) as id,
             coalesce(max(offset_ms), 0)::float8 as ms from eventing.clock`,
  });
  return { schemaId: row?.id ?? '', offsetMs: Number(row?.ms ?? 0) };
};

const earlier = (time: string): string => `${time} - $1::text::float8 * interval '1 millisecond'`;
const setEarlier = (...columns: readonly string[]): string =>
  columns.map((column) => `${column} = ${earlier(column)}`).join(', ');

/** Lets `ms` milliseconds pass for all services of a database, and stores the offset that results. Claims stay as they are. */
export const moveStoredTimes = async (database: Queryable, ms: number, offsetMs: number): Promise<void> => {
  // The `due` of a claimed subject is the end of its claim. Rows are locked in the order in which renewals lock them.
  await database.query({
    text: `with timers as (update eventing.timers set ${setEarlier('due')}),
           jobs as (update eventing.jobs set ${setEarlier('due', 'first_failed_at')}),
           subjects as (
             update eventing.held_subjects set due = case when claim is null then ${earlier('due')} else due end, ${setEarlier('first_failed_at')}
             where id = any (array(select id from eventing.held_subjects order by consumer, source, subject for update))),
           schedules as (
             update eventing.schedules set ${setEarlier('next_run', 'retry_at', 'first_failed_at', 'last_run', 'last_ended_at')},
               runs = array(select ${earlier('run')} from unnest(runs) with ordinality planned (run, place) order by place)
             where (consumer, name) in (select consumer, name from eventing.schedules order by consumer, name for update)),
           sagas as (update eventing.sagas set ${setEarlier('since', 'deadline')} where started_at is not null),
           pauses as (update eventing.pauses set ${setEarlier('since', 'until')}),
           rates as (
             update eventing.rates set slots = (
               select coalesce(jsonb_agg(entry || jsonb_build_object('at', (entry ->> 'at')::float8 - $1::text::float8)), '[]')
               from jsonb_array_elements(slots) entry)),
           clock as (insert into eventing.clock (offset_ms) values ($2::text::bigint) on conflict (id) do update set offset_ms = excluded.offset_ms)
           select 1 as one`,
    values: [`${ms}`, `${offsetMs}`],
  });
};

/** The stored work that one instance takes for a consumer. */
export interface OwnWork {
  readonly consumer: string;
  readonly hasHandlers: boolean;
  readonly schedules: readonly string[];
  /** The number of retry delays of the default consumer's timers. Undefined when it fires none. */
  readonly timerDelays: number | undefined;
}

/**
 * The milliseconds until a consumer has work and is not paused: 0 or less when it has some now, Infinity when none is stored. A timer that has
 * failed after its last delay is tried for ever, so it counts only once it is due.
 */
export const readMsUntilDue = async (database: Queryable, work: OwnWork): Promise<number> => {
  const statement = statementOf((parameter) => {
    const consumer = `${parameter(work.consumer)}::text`;
    const times = [
      `select min(${dueAt}) from eventing.schedules where consumer = ${consumer} and ${isAmong(parameter(JSON.stringify(work.schedules)))}`,
    ];
    if (work.hasHandlers)
      times.push(
        `select min(due) from eventing.jobs where consumer = ${consumer}`,
        `select min(case when claim is null then due else now() end) from eventing.held_subjects where consumer = ${consumer} and isfinite(due)`,
      );
    if (work.timerDelays !== undefined)
      times.push(`select min(due) from eventing.timers where service = ${consumer}
                    and (due <= now() or error is null or rounds between 1 and ${parameter(work.timerDelays)}::integer)`);
    return `select (extract(epoch from due - now()) * 1000)::float8 as ms
            from greatest(least((${times.join('), (')}), 'infinity'), (select until from eventing.pauses where consumer = ${consumer})) due
            where isfinite(due)`;
  });
  const [row] = await database.query<{ ms: number | string }>(statement);
  return Number(row?.ms ?? Infinity);
};
