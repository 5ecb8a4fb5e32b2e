import type { Queryable } from '../core/database-client.js';
import { isUnclaimed } from './claim-loop.js';
import { isPaused } from './pauses.js';
import { firstJobs } from './stored-messages.js';

/** What waits for a consumer in eventing.jobs and in the tables of ordered consumers. */
export interface Backlog {
  /** Messages that are due, and wait for a free place. Counted up to 100,000 jobs and 5,000 subjects. */
  readonly waiting: number;
  /** Milliseconds for which the first of them has waited for an instance to claim it. Undefined when none waits. */
  readonly unclaimedMs: number | undefined;
}

/** One for each consumer, in one statement. */
export const readBacklogs = async (database: Queryable, consumers: readonly string[]): Promise<readonly Backlog[]> => {
  const isDue = `consumer = name and due <= now() and ${isUnclaimed}`;
  const rows = await database.query<{ waiting: number | string; ms: number | string | null }>({
    text: `select ((select count(*) from ${firstJobs(isDue, 100_000)}) + (
               select coalesce(sum(tail - head + 1), 0)
               from (select head, tail from eventing.held_subjects where consumer = name and error is null limit 5000) held))::float8 as waiting,
             (extract(epoch from now() - least(
               (select greatest(due, claimed_until) from ${firstJobs(isDue, 1)}),
               (select due from eventing.held_subjects where consumer = name and due <= now() order by due limit 1))) * 1000)::float8 as ms
           from json_array_elements_text($1::text::json) with ordinality consumers (name, place) order by place`,
    values: [JSON.stringify(consumers)],
  });
  return rows.map(({ waiting, ms }) => ({ waiting: Number(waiting), unclaimedMs: ms === null ? undefined : Number(ms) }));
};

/** Whether one of the consumers has a message that is due, or that will be tried again without an operator. Paused and postponed ones do not count. */
export const hasOpenWork = async (database: Queryable, consumers: readonly string[]): Promise<boolean> => {
  const isOwn = 'consumer in (select json_array_elements_text($1::text::json))';
  const rows = await database.query({
    text: `select 1 as found
           where exists (select from eventing.jobs where ${isOwn} and (due <= now() or error is not null)
                and (claimed_until > now() or not ${isPaused('jobs.consumer')}))
              or exists (select from eventing.held_subjects held where ${isOwn} and due < 'infinity' and (
                (claim is not null and due > now()) or ((due <= now() or error is not null) and not ${isPaused('held.consumer')})))`,
    values: [JSON.stringify(consumers)],
  });
  return rows.length > 0;
};
