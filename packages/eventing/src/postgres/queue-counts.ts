import type { Queryable } from '../core/database-client.js';
import { isUnclaimed } from './claim-loop.js';
import { firstJobs } from './stored-messages.js';

/** The messages of a consumer in the tables. Counted up to 100,000 jobs and 5,000 subjects. */
export interface QueueCounts {
  readonly consumer: string;
  /** Due, and waiting for a place. */
  readonly waiting: number;
  /** Waiting for a retry. Those of an ordered consumer count as held instead. */
  readonly retrying: number;
  /** Waiting because of RetryAfter, with the later events of an ordered subject. */
  readonly postponed: number;
  /** Subjects of an ordered consumer whose first event has failed, and their events. */
  readonly heldSubjects: number;
  readonly heldEvents: number;
}

/** One for each consumer, in one statement. */
export const countQueues = async (database: Queryable, consumers: readonly string[]): Promise<readonly QueueCounts[]> => {
  const jobs = (condition: string): string => firstJobs(`consumer = name and ${condition}`, 100_000);
  const subjects = (condition: string): string =>
    `(select tail - head + 1 as events, postponed is not null and claim is null and due > now() as is_postponed
      from eventing.held_subjects where consumer = name and ${condition} limit 5000) subject`;
  const rows = await database.query<{ counts: string }>({
    text: `select json_build_object('consumer', name, 'waiting', due_jobs.waiting + free.waiting, 'retrying', retrying,
             'postponed', later.postponed + free.postponed, 'heldSubjects', held.subjects, 'heldEvents', held.events)::text as counts
           from json_array_elements_text($1::text::json) with ordinality consumers (name, place),
             lateral (select count(*) as waiting from ${jobs(`due <= now() and ${isUnclaimed}`)}) due_jobs,
             lateral (
               select count(error) as retrying, count(postponed) filter (where error is null) as postponed from ${jobs('due > now()')}) later,
             lateral (
               select coalesce(sum(events) filter (where not is_postponed), 0) as waiting,
                 coalesce(sum(events) filter (where is_postponed), 0) as postponed from ${subjects('error is null')}) free,
             lateral (select count(*) as subjects, coalesce(sum(events), 0) as events from ${subjects('error is not null')}) held
           order by place`,
    values: [JSON.stringify(consumers)],
  });
  return rows.map(({ counts }) => JSON.parse(counts) as QueueCounts);
};
