import type { Queryable } from '../core/database-client.js';

// For operators. A key is unique within its service, in eventing.timers and eventing.jobs together.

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

/** Makes a timer of any consumer due, also one that has stopped or waits for a retry. Resolves with false when there is none. */
export const runTimerNow = (database: Queryable, service: string, key: string): Promise<boolean> =>
  changeTimer(database, service, key, (table) => `update ${table} set due = least(due, now())`);

/** As `cancel` of the service. Resolves with false when there is no such timer. */
export const cancelTimer = async (database: Queryable, service: string, key: string): Promise<boolean> => {
  // If the delete has to wait for a running handler, it misses a timer that this handler sets. So a delete that finds nothing is
  // repeated once.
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
