import type { Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';

/** Below this many finished rows, a poll is only milliseconds slower. */
const harmfulRows = 10_000;

interface Row extends Record<'pid' | 'seconds' | 'dead', number | string> {
  readonly application: string;
  readonly role: string;
  readonly database: string;
  /** 1 when this role may not see the start of the transaction. */
  readonly hidden: number | string;
}

/**
 * While a transaction is open, VACUUM cannot remove the rows of finished work, which slows every queue. This names the oldest
 * transaction if it has been open for over five minutes and many such rows have piled up. Up to a fifth of a table is normal,
 * because autovacuum tolerates that. A transaction in another database matters only once it has written.
 *
 * PostgreSQL hides when the transactions of other roles began, but not their ids. The library writes a sample every 15 seconds,
 * so the first sample with a newer id gives such a transaction's minimum age.
 */
export const readOldTransactionProblems = async (database: Queryable, oldSeconds = 300): Promise<readonly Problem[]> => {
  const rows = await database.query<Row>({
    text: `with kept as materialized (
             select sum(dead)::float8 as dead
             from unnest(array['eventing.jobs', 'eventing.timers', 'eventing.held_subjects']) name, to_regclass(name) id,
               pg_stat_get_dead_tuples(id) dead
             where dead > pg_stat_get_live_tuples(id) / 5 having sum(dead) >= ${harmfulRows}),
           oldest as materialized (
             select pid, application_name, usename, datname, xact_start, greatest(age(backend_xid), age(backend_xmin)) as age
             from pg_catalog.pg_stat_activity
             where exists (select from kept) and pid <> pg_backend_pid() and usename is not null
               and (backend_xid is not null or (backend_xmin is not null and datname = current_database()))
               and pid not in (select pid from pg_catalog.pg_stat_progress_vacuum)
               and not exists (select from pg_catalog.pg_prepared_xacts where age(transaction) >= age(backend_xmin) and backend_xid is null)
               and coalesce(xact_start < now() - interval '${oldSeconds} seconds', true)
             order by age desc, age(backend_xid) desc nulls last, xact_start limit 1)
           select pid, coalesce(application_name, '') as application, usename::text as role, datname::text as database, dead,
             (xact_start is null)::integer as hidden, extract(epoch from now() - coalesce(xact_start, (
               select min(at) + interval '15 seconds' from eventing.samples
               where at > now() - interval '6 hours' and age(xmin) between 0 and oldest.age)))::float8 as seconds
           from kept, oldest`,
  });
  return rows.filter(({ seconds }) => Number(seconds) > oldSeconds).map(problemOf);
};

const problemOf = ({ pid, seconds, dead, application, role, database, hidden }: Row): Problem => {
  const age = `${Number(hidden) === 1 ? 'at least ' : ''}${Math.floor(Number(seconds) / 60)} minutes`;
  const who = `pid ${pid}, application ${JSON.stringify(application)}, role ${role}, database ${database}`;
  return {
    code: 'old_transaction',
    message: `A transaction has been open for ${age}: ${who}. It prevents VACUUM from removing ${dead} finished rows, which slows queues and timers. Let it end, or run: select pg_terminate_backend(${pid})`,
  };
};
