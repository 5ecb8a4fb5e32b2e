import type { Queryable } from '../core/database-client.js';
import { isoTextOf, isUnclaimed } from '../postgres/sql.js';

// For operators. A key is unique within its service, in eventing.timers and eventing.jobs together.

/** The timer of a named consumer. */
export interface StoredTimer {
  readonly service: string;
  /** `SERVICE.NAME`. */
  readonly consumer: string;
  readonly key: string;
  /** The id of its event. */
  readonly id: string;
  readonly type: string;
  readonly subject: string;
  /** ISO 8601. After a failure, the time of the next attempt. */
  readonly due: string;
  readonly isRunning: boolean;
  /** Deliveries that have failed. */
  readonly rounds: number;
  readonly error: string | null;
}

export interface TimerFilter {
  readonly service?: string | undefined;
  readonly consumer?: string | undefined;
  readonly subject?: string | undefined;
  /** Default 100. */
  readonly limit?: number | undefined;
}

/**
 * SQL: a query for the consumers that have timers. It reads one index entry for each consumer. It avoids `min`, which can read
 * all entries if the statistics are outdated.
 */
export const consumersWithTimers = `
  with recursive found (consumer) as (
    (select consumer from eventing.jobs where key is not null order by consumer limit 1)
    union all
    select (select consumer from eventing.jobs where key is not null and consumer > found.consumer order by consumer limit 1)
    from found where consumer is not null)
  select consumer from found where consumer is not null`;

/** Lists the timers of named consumers, the earliest first. */
export const listNamedTimers = async (database: Queryable, filter: TimerFilter = {}): Promise<readonly StoredTimer[]> => {
  const { service = null, consumer = null, subject = null, limit = 100 } = filter;
  const rows = await database.query<{ timer: string }>({
    text: `select json_build_object('service', service, 'consumer', name, 'key', key, 'id', id, 'type', type, 'subject', subject,
             'due', ${isoTextOf('due')}, 'isRunning', not ${isUnclaimed},
             'rounds', rounds, 'error', error)::text as timer
           from (${consumersWithTimers}) consumers (name), lateral (
             select service, key, id, type, subject, due, claimed_until, rounds, error from eventing.jobs
             where consumer = name and key is not null and subject = coalesce($3::text, subject) order by due, id limit $4::integer) timer
           where name = coalesce($2::text, name) and coalesce(split_part(name, '.', 1) = $1::text, true)
           order by due, id limit $4::integer`,
    values: [service, consumer, subject, limit],
  });
  return rows.map(({ timer }) => JSON.parse(timer) as StoredTimer);
};

/** Makes a timer of any consumer due, also one that has stopped or waits for a retry. Resolves with false when there is none. */
export const runTimerNow = (database: Queryable, service: string, key: string): Promise<boolean> =>
  changeTimer(database, service, key, (table) => `update ${table} set due = least(due, now())`);

/** As `cancel` of the service. Resolves with false when there is no such timer. */
export const cancelTimer = async (database: Queryable, service: string, key: string): Promise<boolean> => {
  // If the delete has to wait for a running handler, it misses a timer that this handler sets. So a delete that finds nothing is
  // repeated once. eventing.take_timer_key would avoid that, but operators also work on older schemas that lack it.
  const remove = (): Promise<boolean> => changeTimer(database, service, key, (table) => `delete from ${table}`);
  return (await remove()) || remove();
};

const changeTimer = async (
  database: Queryable,
  service: string,
  key: string,
  change: (table: string) => string,
): Promise<boolean> => {
  const changed = (table: string): string => `(${change(table)} where key = $1::text and service = $2::text returning key)`;
  const rows = await database.query({
    text: `with plain as ${changed('eventing.timers')}, named as ${changed('eventing.jobs')} table plain union all table named`,
    values: [key, service],
  });
  return rows.length > 0;
};
