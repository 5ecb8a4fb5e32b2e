import { messageOf, type Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import { instanceLock } from './schema.js';

// When the host of an instance vanishes, PostgreSQL keeps its transactions and their locks until TCP gives up, which can take hours.

/** SQL: the instance has been silent for so long that others end its transactions. */
export const isLost = `seen_at < now() - interval '60 seconds'`;

/** SQL: the transactions of handlers in the lost instances of the service $1. Each of them holds an advisory lock that names its instance. */
const lostTransactions = `
  select id, pid from eventing.instances join pg_catalog.pg_locks
    on locktype = 'advisory' and classid = ${instanceLock} and objid = hashtext(id)::oid and objsubid = 2
      and database = (select oid from pg_catalog.pg_database where datname = current_database())
  where service = $1::text and ${isLost}`;

/** Ends the transactions of a service's lost instances, and forgets the instances that have none. Resolves with a problem if it may not end them. */
export const endLostTransactions = async (database: Queryable, service: string): Promise<readonly Problem[]> => {
  const held = await database.query<{ pid: number | string }>({
    text: `with held as (${lostTransactions}),
           forgotten as (
             delete from eventing.instances where id in (
               select id from eventing.instances where service = $1::text and ${isLost} and id not in (select id from held) for update skip locked))
           select pid from held order by pid`,
    values: [service],
  });
  if (held.length === 0) return [];
  try {
    await database.query({
      text: `select pg_terminate_backend(pid) as ended from (${lostTransactions} offset 0) held`,
      values: [service],
    });
    return [];
  } catch (error) {
    const pids = held.map(({ pid }) => pid).join(', ');
    const message = `An instance of ${service} has been silent for over a minute, and its transactions still hold locks. They cannot be ended from here: ${messageOf(error)}. As a role with that privilege, run: select pg_terminate_backend(pid) from unnest(array[${pids}]) pid`;
    return [{ code: 'lost_transactions', message }];
  }
};
