import type { FiredTimerResponse, TimerResponse, TimerTotals } from '@ordermill/contracts/library';
import { consumersWithTimers, firstRows } from '@ordermill/eventing/internal';
import type { ServiceDatabase } from '../database/service-database.js';
import type { Dated } from '../database/tables.js';
import type { Cursor } from '../http/paging.js';

// Timers of the default consumer are in eventing.timers, those of named consumers in eventing.jobs. A key is unique within its service.

export type Timer = Dated<TimerResponse, 'due'>;
export type FiredTimer = Dated<FiredTimerResponse, 'firedAt'>;

type Row<Item> = Omit<Item, 'consumer'> & { readonly consumer: string };
type TimerRow = Row<Omit<Timer, 'cron'>> & { readonly cron: Timer['cron'] | null };

// SQL: a cursor holds a Date, so the time is cut to milliseconds. A timer that is not tried again is due at infinity, which a Date cannot hold.
const due = `date_trunc('milliseconds', least(due, timestamptz '9999-12-31T23:59:59.999Z'))`;
const columns = `key, service, consumer, type, subject, ${due} as due, rounds as failures, error, cron`;
/** SQL: `rounds` alone is not enough, because a timer whose type has no handler is retried without being counted. */
export const hasFailed = '(rounds > 0 or error is not null or not isfinite(due))';
/**
 * SQL: a timer was set within the last minute, so it has not waited long even if it was set for a time in the past. Its id is a UUID of version 7,
 * which begins with the milliseconds since 1970.
 */
export const isJustSet = `abs(('x' || translate(left(id::text, 13), '-', ''))::bit(48)::bigint / 1000.0 - extract(epoch from now())) < 60`;
/** Identifies a timer in a cursor. The key is not enough, because two services can use the same key. `nameColumn` is the same in SQL. */
export const timerName = ({ key, service }: Pick<Timer, 'key' | 'service'>): string => `${key} ${service}`;
const nameColumn = `(key || ' ' || service) collate "C"`;

const common = 'key, service, type, subject, due, rounds, error';
const plainColumns = `service as consumer, ${common}, null::json as cron`;
const namedColumns = `consumer, ${common}, case when strpos(envelope, '"repeat":{') > 0 then envelope::json #> '{envelope,repeat}' end as cron`;

/** SQL: the timers of the service $1. */
const allTimers = `(select ${plainColumns} from eventing.timers where service = $1
  union all select ${namedColumns} from eventing.jobs where key is not null and service = $1) timer`;

/**
 * SQL: the timers of the service $1 that meet a condition and can be on a page of $2 timers. No index has the order of a page, so `page_end`
 * first uses the index on `due` to find when the page ends. Only the timers that are due by then need to be sorted.
 */
const firstTimers = (condition: string): string => {
  const plain = `select ${plainColumns} from eventing.timers where service = $1 and ${condition}`;
  const named = `select ${namedColumns} from eventing.jobs where key is not null and consumer = name and ${condition}`;
  const firstPlain = firstRows(`${plain} order by due`, '$2::integer');
  const firstNamed = firstRows(`${named} order by due`, '$2::integer');
  const untilPageEnd = 'and due <= (table page_end) offset 0';
  return `(with page_end as (
             select case when count(*) = $2 and max(due) < '9999-12-31' then max(due) + interval '1 millisecond' else 'infinity' end
             from (select due from ((${firstPlain}) ${unionForEachConsumer(firstNamed)}) timer order by due limit $2) first)
           select * from ((${plain} ${untilPageEnd}) ${unionForEachConsumer(`${named} ${untilPageEnd}`)}) timer) timer`;
};

/** SQL: adds the rows of a query that runs once for each consumer of the service $1. The query can refer to the consumer as `name`. */
const unionForEachConsumer = (query: string): string =>
  `union all select job.* from (${consumersWithTimers}) consumers (name), lateral (${query}) job where split_part(name, '.', 1) = $1`;

/** The API leaves out `consumer` for the default consumer, which has the name of its service. */
const withoutDefaultConsumer = <Item extends { readonly service: string }>({
  consumer,
  ...timer
}: Item & { readonly consumer: string }) => ({
  ...timer,
  ...(consumer !== timer.service && { consumer }),
});

const toTimer = ({ cron, ...row }: TimerRow): Timer => ({ ...withoutDefaultConsumer(row), ...(cron && { cron }) });

/** The next timers after the cursor, at most `limit`. With `failing`, only timers that have failed. */
export const readTimers = async (
  database: ServiceDatabase,
  limit: number,
  after: Cursor | undefined,
  failing = false,
): Promise<Timer[]> => {
  const isAfter = after ? `due >= $3 and (${due}, ${nameColumn}) > ($3, $4)` : `due >= '-infinity'`;
  // Few timers fail, so following the index would read the whole table in a slower way.
  const timers = failing ? `${allTimers} where ${hasFailed} and ${isAfter}` : firstTimers(isAfter);
  const rows = await database.query<TimerRow>({
    text: `select ${columns} from ${timers} order by ${due}, ${nameColumn} limit $2`,
    values: [database.service, limit, ...(after ? [after.time, after.key] : [])],
  });
  return rows.map(toTimer);
};

export const readTimersOf = (database: ServiceDatabase, subjects: readonly string[]): Promise<Timer[]> =>
  readWhere(database, 'subject', subjects);

export const findTimer = async (database: ServiceDatabase, key: string): Promise<Timer | undefined> =>
  (await readWhere(database, 'key', [key]))[0];

const readWhere = async (database: ServiceDatabase, column: 'subject' | 'key', values: readonly string[]): Promise<Timer[]> => {
  const rows = await database.query<TimerRow>({
    text: `select ${columns} from ${allTimers} where ${column} = any($2) order by ${due}, key collate "C" limit 100`,
    values: [database.service, values],
  });
  return rows.map(toTimer);
};

export const readTimerTotals = async (database: ServiceDatabase): Promise<Dated<TimerTotals, 'nextDue'>> => {
  const { service } = database;
  const [row] = await database.query<Omit<Dated<TimerTotals, 'nextDue'>, 'service'>>({
    text: `select count(*)::int as waiting, count(*) filter (where due < now())::int as overdue,
             count(*) filter (where ${hasFailed})::int as failing, min(due) filter (where isfinite(due)) as "nextDue"
           from ${allTimers}`,
    values: [service],
  });
  return { waiting: 0, overdue: 0, failing: 0, nextDue: null, ...row, service };
};

/** The last 100. */
export const readFiredTimers = async (database: ServiceDatabase, subjects: readonly string[]): Promise<FiredTimer[]> => {
  const rows = await database.query<Row<FiredTimer>>({
    // Ids grow with time.
    text: `select $1::text as service, consumer, key, type, subject, fired_at as "firedAt" from unnest($2::text[]) wanted, lateral (
             select * from eventing.fired_timers where subject = wanted and split_part(consumer, '.', 1) = $1 order by id desc limit 100) fired
           order by fired_at desc limit 100`,
    values: [database.service, subjects],
  });
  return rows.map(withoutDefaultConsumer);
};
