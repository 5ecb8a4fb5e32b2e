import type { Queryable } from '../core/database-client.js';
import { isPaused } from '../postgres/pauses.js';
import { firstRows, millisecondsUntil, type Parameter, statementOf } from '../postgres/sql.js';
import { eventsTable } from './events.js';
import { orderedTable } from './ordered.js';
import { isFree, isRunning, type QueueTable } from './table.js';
import { defaultTimersTable, namedTimersTable } from './timers.js';

/** The jobs of a consumer in the tables. Counted up to 100,000 jobs and 5,000 subjects. */
export interface QueueCounts {
  readonly consumer: string;
  /** Due, and waiting for a slot. */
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

/** The tables that `QueueCounts` covers. Timers without a consumer and schedules have metrics of their own. */
const countedTables = [eventsTable, orderedTable, namedTimersTable];

/** Reads one JSON value for each consumer, in one statement. `value` can use the consumer's name as `wanted`. */
const readForEach = async <Value>(database: Queryable, consumers: readonly string[], value: string): Promise<Value[]> => {
  // The planner expects 100 elements and would multiply its estimate, which turns on JIT. After this condition it expects one.
  const rows = await database.query<{ value: string }>({
    text: `select (${value})::text as value from json_array_elements_text($1::text::json) with ordinality consumers (wanted, place)
           where place * 0 = 0 order by place`,
    values: [JSON.stringify(consumers)],
  });
  return rows.map((row) => JSON.parse(row.value) as Value);
};

/** SQL: the first rows of the consumer `wanted` that meet a condition. */
const firstOf = (table: QueueTable, condition: string, limit: number, order = table.due): string => {
  const rows = `select ${table.size ?? 1} as size, claim, error, ${table.state} as state from ${table.name}
                where ${table.of('wanted')} and ${condition} order by ${order}`;
  const most = table.size ? Math.min(limit, 5_000) : limit;
  // Each level divides the estimated cost by ten, which keeps even a count of 100,000 rows below the threshold of JIT.
  const limited = (query: string): string => `(${firstRows(query, most)}) job`;
  return limited(`select * from ${limited(`select * from ${limited(rows)}`)}`);
};

const isWaiting = (table: QueueTable): string => `${table.due} <= now() and ${isFree(table)}`;

/** SQL: the due jobs, and those behind a running job in the same row. */
const countWaitingIn = (table: QueueTable, limit: number): string => {
  const due = `(select coalesce(sum(size), 0) from ${firstOf(table, isWaiting(table), limit)})`;
  if (!table.size) return due;
  const mayRun = `due > now() and due <= now() + interval '${table.claimMs} milliseconds'`;
  return `${due} + (select coalesce(sum(size - 1) filter (where claim is not null and error is null), 0) from ${firstOf(table, mayRun, limit)})`;
};

/** For each consumer, the number of jobs that wait for a slot. */
export const countWaiting = (database: Queryable, consumers: readonly string[], limit = 100_000): Promise<readonly number[]> =>
  readForEach(database, consumers, countedTables.map((table) => countWaitingIn(table, limit)).join(' + '));

/** One for each consumer, in one statement. */
export const countQueues = (database: Queryable, consumers: readonly string[]): Promise<readonly QueueCounts[]> => {
  const limit = 100_000;
  const later = countedTables.map(
    (table) => `select count(error) ${table.afterLastFailure === 'dead-letter' ? '' : '* 0'} as retrying,
                  sum(size) filter (where state is not null and error is null and claim is null) as postponed
                from ${firstOf(table, `${table.due} > now()`, limit)}`,
  );
  return readForEach(
    database,
    consumers,
    `select json_build_object('consumer', wanted, 'waiting', ${countedTables.map((table) => countWaitingIn(table, limit)).join(' + ')},
       'retrying', retrying, 'postponed', postponed, 'heldSubjects', subjects, 'heldEvents', events)
     from (select sum(retrying) as retrying, coalesce(sum(postponed), 0) as postponed from (${later.join(' union all ')}) counts) later, (
       select count(*) as subjects, coalesce(sum(size), 0) as events from ${firstOf(orderedTable, 'error is not null', limit, 'letter_id')}) held`,
  );
};

/** For each consumer and each `kind` of table: the milliseconds for which the first due job has been waiting for a claim, or null. */
export const readWaitingMs = (
  database: Queryable,
  tables: readonly QueueTable[],
  consumers: readonly string[],
): Promise<readonly Readonly<Record<string, number | null>>[]> => {
  const fields = tables.map(
    (table) => `'${table.kind}', (
      select -${millisecondsUntil(`greatest(${table.due}, ${table.lease})`)} from ${table.name}
      where ${table.of('wanted')} and ${isWaiting(table)} and ${table.isWanted?.('wanted') ?? 'true'} order by ${table.due} limit 1)`,
  );
  return readForEach(database, consumers, `json_build_object(${fields.join(', ')})`);
};

/** Whether a consumer still has a job in these tables that was due `agoMs` ago, or has followed such a job in its row. Running jobs count. */
export const hasJobsFrom = async (
  database: Queryable,
  tables: readonly QueueTable[],
  consumer: string,
  agoMs: number,
): Promise<boolean> => {
  const found = tables.map((table) => {
    const condition = table.size
      ? `due <= now() + interval '${table.claimMs} milliseconds' and (due <= now() or claim is not null)`
      : `${table.due} <= now() - interval '1 millisecond' * ${Math.floor(agoMs)}`;
    return `(select true from ${table.name} where ${table.of('wanted')} and ${condition} order by ${table.due} limit 1)`;
  });
  const [hasJobs = false] = await readForEach<boolean>(database, [consumer], `coalesce(${found.join(', ')}, false)`);
  return hasJobs;
};

const willRetry = ({ isRetrying }: QueueTable, delays: number): string =>
  `(error is not null and ${isRetrying?.(delays) ?? 'true'})`;

/**
 * Whether one of the consumers has a job that is running, is due, or will be retried without an operator. Paused and postponed jobs do not count.
 * `delays` is the number of delays in the retry policy of the service.
 */
export const hasOpenJobs = async (
  database: Queryable,
  tables: readonly QueueTable[],
  consumers: readonly string[],
  delays: number,
): Promise<boolean> => {
  const found = tables.map(
    (table) => `exists (
      select from ${table.name} where ${table.of('wanted')} and ${table.isWanted?.('wanted') ?? 'true'} and isfinite(${table.due})
        and (${isRunning(table)} or ((${table.due} <= now() or ${willRetry(table, delays)}) and not ${isPaused('wanted')})))`,
  );
  return (await readForEach<boolean>(database, consumers, found.join(' or '))).includes(true);
};

/**
 * The milliseconds until one of a consumer's readers has a job and the consumer is not paused: 0 or less when it has one now, Infinity when none
 * is stored. A job that is retried forever counts only once it is due.
 */
export const readMsUntilDue = async (
  database: Queryable,
  consumer: string,
  readers: readonly { readonly table: QueueTable; readonly rows: (parameter: Parameter) => string }[],
  delays: number,
): Promise<number> => {
  const statement = statementOf((parameter) => {
    const times = readers.map(
      ({ table, rows }) => `(
        select min(${table.lease === 'due' ? 'case when claim is null then due else now() end' : `greatest(${table.due}, ${table.notBefore ?? 'null'})`}) from ${rows(parameter)}
          and (${table.due} <= now() or error is null or ${willRetry(table, delays)})),`,
    );
    const endOfPause = `(select until from eventing.pauses where consumer = ${parameter(consumer)}::text)`;
    return `select ${millisecondsUntil('due')} as ms from greatest(least(${times.join(' ')} timestamptz 'infinity'), ${endOfPause}) due
            where isfinite(due)`;
  });
  const [row] = await database.query<{ ms: number | string }>(statement);
  return Number(row?.ms ?? Infinity);
};
