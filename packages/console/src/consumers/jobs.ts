import type { JobList, JobResponse, JobsQuery } from '@ordermill/contracts/library';
import { cancelJobIn, type Queryable, readJob, type Statement } from '@ordermill/eventing/internal';
import type { ServiceDatabase } from '../database/service-database.js';

type Group = Omit<JobList['groups'][number], 'group'> & { readonly group: string | null };

/** Whether the consumer had `trackJobs` at its last start. */
export const isTracked = async (database: ServiceDatabase, consumer: string): Promise<boolean> => {
  const text = 'select from eventing.consumers where consumer = $1 and results_ms > 0';
  return (await database.query({ text, values: [consumer] })).length > 0;
};

/**
 * SQL: the waiting and running events of the consumer $1, from its queue and from the subjects that it holds in order. An event that holds its
 * subject as a dead letter is left out.
 */
const jobs = `(
  select event_id, type, subject, error, due, 0 as position_in_subject, coalesce(claimed_until > now(), false) as is_running,
    coalesce(source, '/' || service) as source, group_key, priority
  from eventing.jobs where consumer = $1 and key is null
  union all
  select event_id, type, subject, case when position = head then error end as error, due, position as position_in_subject,
    position = head and claim is not null and due > now() as is_running, source, null as group_key, null as priority
  from eventing.held_subjects join eventing.held_events on subject_id = id
  where consumer = $1 and (position > head or isfinite(due))) job`;

const maxGroups = 10;
const order = 'order by is_running desc, priority desc nulls last, due, position_in_subject';

/** Reads the consumer's whole backlog twice, because the largest groups cannot be found from a part of it. */
export const readJobs = async (database: ServiceDatabase, consumer: string, { search, limit }: JobsQuery): Promise<JobList> => {
  const tracked = await isTracked(database, consumer);
  const isCancelled = `exists (select from eventing.job_results
    where event_id = first.event_id and source = first.source and consumer = $1 and state = 'cancelled')`;
  return database.transaction(async (tx) => {
    // Compiling these statements would take longer than running them.
    await tx.query({ text: 'set local jit = off' });
    // The total is the largest row, so it comes first. One more of the rows may be for the jobs that have no group.
    const [total, ...groups] = await tx.query<Group>({
      text: `with counts as materialized (
               select group_key, count(*) filter (where is_running) as running, count(*) filter (where not is_running) as waiting
               from ${jobs} group by group_key)
             select group_key as "group", running::int, waiting::int from (
               select null as group_key, coalesce(sum(running), 0) as running, coalesce(sum(waiting), 0) as waiting from counts
               union all table counts) counted
             order by running + waiting desc, group_key nulls first limit ${maxGroups + 2}`,
      values: [consumer],
    });
    const data = await tx.query<JobResponse>({
      text: `select event_id as "eventId", source, type, subject, group_key as "group", priority, error,
               case when ${tracked ? isCancelled : 'false'} then 'cancelled' when is_running then 'running' else 'waiting' end as state
             from (select * from ${jobs} where $2 in ('', event_id, subject, group_key) ${order} limit $3) first ${order}`,
      values: [consumer, search ?? '', limit],
    });
    const named = groups.flatMap(({ group, ...counts }) => (group === null ? [] : { group, ...counts }));
    // Without the option `group`, all jobs are in the group with the empty name.
    const shown = named.some(({ group }) => group !== '') ? named.slice(0, maxGroups) : [];
    return { tracked, running: total?.running ?? 0, waiting: total?.waiting ?? 0, groups: shown, data };
  });
};

/** Resolves with false if the job has ended or is unknown. The library's `cancelJob` accepts an unknown id, but here it is probably a typo. */
export const cancelStoredJob = async (tx: Queryable, job: Parameters<typeof readJob>[1]): Promise<boolean> => {
  const status = await readJob(tx, job);
  if (status === undefined) return false;
  // The library asks its client to run each statement in the transaction, and here the transaction can run it itself.
  const client = { queryIn: <Row extends object>(own: Queryable, statement: Statement) => own.query<Row>(statement) };
  return cancelJobIn(client, tx, job);
};
