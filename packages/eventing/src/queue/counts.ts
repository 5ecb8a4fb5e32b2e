import type { Queryable } from '../core/database-client.js';
import { maxSlowedDownMs } from '../engine/slowdown.js';
import { isPaused } from '../postgres/pauses.js';
import { millisecondsUntil, type Parameter, statementOf } from '../postgres/sql.js';
import { eventsTable } from './events.js';
import { orderedTable } from './ordered.js';
import { type QueueTable, usualClaimMs } from './table.js';
import { defaultTimersTable, namedTimersTable } from './timers.js';

/** The jobs of a consumer in the tables. Counted up to 100,000 jobs and 5,000 subjects. */
export interface QueueCounts {
  readonly consumer: string;
  /** Due and waiting for a slot, or held back because their type is slowed down. */
  readonly waiting: number;
  /** Waiting for a retry. Those of an ordered consumer count as held instead. */
  readonly retrying: number;
  /** Waiting because of RetryAfter, with the later events of an ordered subject. */
  readonly postponed: number;
  /** Subjects of an ordered consumer whose first event has failed, and their events. */
  readonly heldSubjects: number;
  readonly heldEvents: number;
}

/** The tables that every service has. Features add their own. */
export const queueTables: readonly QueueTable[] = [eventsTable, orderedTable, namedTimersTable, defaultTimersTable];

/**
 * Reads one JSON value for each consumer, in one statement. `value` can use the consumer's name as `wanted`.
 *
 * The estimated cost of a count grows with its table, until PostgreSQL compiles the statement with JIT, which takes far longer than running it.
 * Taking one row of a long series makes the planner divide that estimate by the length of the series. Only the first row is ever computed.
 */
const readForEach = async <Value>(database: Queryable, consumers: readonly string[], value: string): Promise<Value[]> => {
  const rows = await database.query<{ value: string }>({
    text: `select value
           from json_array_elements_text($1::text::json) with ordinality consumers (consumer_name, place),
             lateral (select (${value})::text as value, generate_series(1, 1000000000) from coalesce(consumer_name) wanted limit 1) first_row
           order by place`,
    values: [JSON.stringify(consumers)],
  });
  return rows.map((row) => JSON.parse(row.value) as Value);
};

// Each count reads a limited number of rows in the order of an index. `limit (select N)` hides the limit from the planner, which then follows the
// index even without statistics.

const maxJobs = 100_000;
const maxSubjects = 5_000;

/** SQL: whether a job that is due later waits only because its type is slowed down. See engine/slowdown.ts. */
const isSlowedDown = `error is null and postponed like '%"isSlowedDown":true%'`;

/** SQL: the number of such events of the consumer `wanted`. No event is postponed for longer than this interval. */
const selectSlowedDown = (limit: number): string => `
  select count(*) filter (where ${isSlowedDown}) from (
    select error, postponed from eventing.jobs
    where consumer = wanted and key is null and due > now() and due <= now() + interval '${maxSlowedDownMs} milliseconds'
    order by due limit (select ${limit})) later_events`;

/**
 * SQL: the events and named timers of the consumer `wanted` that are due, the events that are slowed down, and the events behind a running event
 * of an ordered subject.
 */
const selectWaiting = (jobLimit: number, subjectLimit: number): string => `
  select
    (select count(*) from (
       select from eventing.jobs
       where consumer = wanted and key is null and due <= now() and (claimed_until is null or claimed_until < now())
       order by due limit (select ${jobLimit})) due_events)
    + (${selectSlowedDown(jobLimit)})
    + (select count(*) from (
       select from eventing.jobs
       where consumer = wanted and key is not null and due <= now() and (claimed_until is null or claimed_until < now())
       order by due limit (select ${jobLimit})) due_timers)
    + (select coalesce(sum(tail - head + 1), 0) from (
       select head, tail from eventing.held_subjects
       where consumer = wanted and due <= now()
       order by due limit (select ${subjectLimit})) due_subjects)
    + (select coalesce(sum(tail - head) filter (where claim is not null and error is null), 0) from (
       select head, tail, claim, error from eventing.held_subjects
       where consumer = wanted and due > now() and due <= now() + interval '${usualClaimMs} milliseconds'
       order by due limit (select ${subjectLimit})) running_subjects)`;

/** SQL: the `QueueCounts` of the consumer `wanted`. */
const selectCounts = `
  with later as (
    (select 1 as size, claim, error, postponed, error is not null as is_retrying from eventing.jobs
     where consumer = wanted and key is null and due > now()
     order by due limit (select ${maxJobs}))
    union all
    (select 1 as size, claim, error, postponed, error is not null as is_retrying from eventing.jobs
     where consumer = wanted and key is not null and due > now()
     order by due limit (select ${maxJobs}))
    union all
    (select tail - head + 1 as size, claim, error, postponed, false as is_retrying from eventing.held_subjects
     where consumer = wanted and due > now()
     order by due limit (select ${maxSubjects}))),
  held as (
    select head, tail from eventing.held_subjects
    where consumer = wanted and error is not null
    order by letter_id limit (select ${maxSubjects}))
  select json_build_object('consumer', wanted, 'waiting', (${selectWaiting(maxJobs, maxSubjects)}),
    'retrying', retrying, 'postponed', postponed, 'heldSubjects', subjects, 'heldEvents', events)
  from
    (select count(*) filter (where is_retrying) as retrying,
       coalesce(sum(size) filter (where postponed is not null and error is null and claim is null and not (${isSlowedDown})), 0) as postponed
     from later) later_counts,
    (select count(*) as subjects, coalesce(sum(tail - head + 1), 0) as events from held) held_counts`;

/** For each consumer, the number of jobs that wait for a slot. */
export const countWaiting = (database: Queryable, consumers: readonly string[], limit = maxJobs): Promise<readonly number[]> =>
  readForEach(database, consumers, selectWaiting(limit, Math.min(limit, maxSubjects)));

/** One for each consumer, in one statement. */
export const countQueues = (database: Queryable, consumers: readonly string[]): Promise<readonly QueueCounts[]> =>
  readForEach(database, consumers, selectCounts);

/** SQL: the name under which a table stores the rows of the consumer `wanted`. */
const ownerIn = ({ consumerSuffix = '' }: QueueTable): string => `wanted || '${consumerSuffix}'`;

/** For each consumer and each `kind` of table: the milliseconds for which the first due job has been waiting for a claim, or null. */
export const readWaitingMs = (
  database: Queryable,
  tables: readonly QueueTable[],
  consumers: readonly string[],
): Promise<readonly Readonly<Record<string, number | null>>[]> => {
  const fields = tables.map(
    (table) => `'${table.kind}', -${millisecondsUntil(`eventing.waiting_since_${table.functions}(${ownerIn(table)})`)}`,
  );
  return readForEach(database, consumers, `json_build_object(${fields.join(', ')})`);
};

/** Whether a consumer still has an event that was due `agoMs` ago, or an ordered subject that is due. Running jobs count. */
export const hasEventsFrom = async (database: Queryable, consumer: string, agoMs: number): Promise<boolean> => {
  const [hasEvents = false] = await readForEach<boolean>(
    database,
    [consumer],
    `coalesce(
       (select true from eventing.jobs
        where consumer = wanted and key is null and due <= now() - interval '1 millisecond' * ${Math.floor(agoMs)} order by due limit 1),
       (select true from eventing.held_subjects
        where consumer = wanted and due <= now() + interval '${usualClaimMs} milliseconds' and (due <= now() or claim is not null)
        order by due limit 1),
       false)`,
  );
  return hasEvents;
};

/**
 * Whether one of the consumers has a job that is running, is due, is slowed down, or will be retried without an operator. Paused jobs and those
 * postponed by RetryAfter do not count. `delays` is the number of delays in the retry policy of the service.
 */
export const hasOpenJobs = async (
  database: Queryable,
  tables: readonly QueueTable[],
  consumers: readonly string[],
  delays: number,
): Promise<boolean> => {
  const found = tables.map(
    (table) =>
      `eventing.has_open_${table.functions}(${ownerIn(table)}, ${isPaused('wanted')}, ${table.maxFailedDeliveries?.(delays) ?? 'null'})`,
  );
  const hasSlowedDown = `(not ${isPaused('wanted')} and (${selectSlowedDown(maxJobs)}) > 0)`;
  return (await readForEach<boolean>(database, consumers, [...found, hasSlowedDown].join(' or '))).includes(true);
};

/**
 * The milliseconds until one of a consumer's readers has a job and the consumer is not paused: 0 or less when it has one now, Infinity when none
 * is stored. A job that is retried forever counts only once it is due.
 */
export const readMsUntilDue = async (
  database: Queryable,
  consumer: string,
  readers: readonly { readonly table: QueueTable; readonly reader: (parameter: Parameter) => string }[],
  delays: number,
): Promise<number> => {
  const statement = statementOf((parameter) => {
    const times = readers.map(
      ({ table, reader }) =>
        `eventing.next_work_${table.functions}(${reader(parameter)}, ${table.maxFailedDeliveries?.(delays) ?? 'null'}),`,
    );
    const endOfPause = `(select until from eventing.pauses where consumer = ${parameter(consumer)}::text)`;
    return `select ${millisecondsUntil('due')} as ms from greatest(least(${times.join(' ')} timestamptz 'infinity'), ${endOfPause}) due
            where isfinite(due)`;
  });
  const [row] = await database.query<{ ms: number | string }>(statement);
  return Number(row?.ms ?? Infinity);
};
