import { messageOf, type Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';

// When the host of an instance vanishes, PostgreSQL keeps its transactions and their locks until TCP gives up, which can take
// hours. So other instances end those transactions once the heartbeats have stopped.
//
// An instance whose pool is full misses its heartbeats too. It then sends statements in its open transactions instead, and those
// count as heartbeats.

/** The first key of the advisory locks that tie the transactions of handlers to their instance. It is part of schema version 6. */
const instanceLock = 1_868_000_006;

/** SQL: the transactions of handlers in the instances of the service $1. Each of them holds an advisory lock that names its instance. */
const transactions = `
  select id, pid, seen_at, query_start, coalesce(state = 'active' and wait_event_type is distinct from 'Client', false) as is_busy
  from eventing.instances
  join pg_catalog.pg_locks on locktype = 'advisory' and classid = ${instanceLock} and objid = hashtext(id)::oid and objsubid = 2
    and database = (select oid from pg_catalog.pg_database where datname = current_database())
  left join pg_catalog.pg_stat_activity using (pid)
  where service = $1::text`;

/** SQL: the instance has been silent for $2 milliseconds. */
const isSilent = `seen_at < now() - $2::text::float8 * interval '1 millisecond'`;

/**
 * SQL: the transactions of silent instances. A connection that is running a statement cannot send another, so it is spared for
 * now.
 */
const lostTransactions = `select pid from (${transactions}) held where ${isSilent} and not is_busy`;

/**
 * Ends the transactions of a service's instances that have been silent for `silentMs`, and deletes the rows of silent instances without
 * transactions. Resolves with a problem if this role may not end the transactions.
 */
export const endLostTransactions = async (
  database: Queryable,
  service: string,
  silentMs = 60_000,
): Promise<readonly Problem[]> => {
  // First count the latest statement in each instance's transactions as a heartbeat.
  await database.query({
    text: `update eventing.instances set seen_at = sign.at
           from (select id, max(query_start) as at from (${transactions}) held group by id) sign
           where instances.id = sign.id and seen_at < sign.at
             and instances.id in (select id from eventing.instances where service = $1::text for update skip locked)`,
    values: [service],
  });
  const values = [service, `${silentMs}`];
  const held = await database.query<{ pid: number | string }>({
    text: `with forgotten as (
             delete from eventing.instances where id in (
               select id from eventing.instances where service = $1::text and ${isSilent} and id not in (select id from (${transactions}) held)
               for update skip locked))
           ${lostTransactions} order by pid`,
    values,
  });
  if (held.length === 0) return [];
  try {
    await database.query({
      text: `select pg_terminate_backend(pid) as ended from (${lostTransactions} offset 0) lost`,
      values,
    });
    return [];
  } catch (error) {
    const pids = held.map(({ pid }) => pid).join(', ');
    const message = `An instance of ${service} has been silent for over a minute, and its transactions still hold locks. They cannot be ended from here: ${messageOf(error)}. As a role with that privilege, run: select pg_terminate_backend(pid) from unnest(array[${pids}]) pid`;
    return [{ code: 'lost_transactions', message }];
  }
};
