import { setMaxListeners } from 'node:events';
import type { ConsumerExtension } from '../../consumers/sources.js';
import type { Queryable } from '../../core/database-client.js';
import type { OnError } from '../../core/errors.js';
import type { Work } from '../../engine/tasks.js';
import type { Expiry } from '../../outbox/retention.js';
import { literalOf } from '../../postgres/sql.js';
import { tracksJobs } from '../../runtime/consumer-settings.js';
import type { Feature, Part } from '../../runtime/parts.js';
import { noticesOf, noticesSuffix, noticesTable } from './notices.js';
import type { Tracker } from './tracker.js';

/** What a consumer declares with `trackJobs` and `onDeadLetter`. */
export interface JobsOfConsumer {
  readonly name: string;
  readonly tracker?: Tracker | undefined;
  readonly resultsMs?: number | undefined;
  readonly notices?: Work | undefined;
}

/** Records the results of tracked jobs, and calls `onDeadLetter`. */
export const jobsFeatures = (consumers: readonly JobsOfConsumer[], inboxMs: number, onError: OnError): readonly Feature[] => {
  const find = (name: string): JobsOfConsumer | undefined => consumers.find((consumer) => consumer.name === name);
  const tracking: Feature = ({ log }): Part => {
    const stopping = new AbortController();
    setMaxListeners(0, stopping.signal); // each consumer adds a listener
    let following: Promise<unknown> | undefined;
    return {
      expiries: [
        resultsExpiry(log.service, inboxMs, Math.min(inboxMs, ...consumers.map(({ resultsMs }) => resultsMs ?? Infinity))),
        ratesExpiry(log.service),
      ],
      namesOf: (consumer) => (find(consumer)?.tracker ? [tracksJobs] : []),
      extend: ({ definition: { name, events } }): ConsumerExtension | undefined => {
        const tracker = find(name)?.tracker;
        return (
          tracker && {
            sources: [],
            beforeDeadLetter: (message, failure) => tracker.recordFailure(events.decode, message, failure),
          }
        );
      },
      start: () => {
        following ??= Promise.all(consumers.map(async ({ tracker }) => tracker?.follow(stopping.signal)));
      },
      drain: async () => {
        stopping.abort();
        await following;
      },
    };
  };
  const notifying: Feature = ({ log }) => ({
    queueTables: [noticesTable],
    extend: (consumer) => {
      const work = find(consumer.definition.name)?.notices;
      return work && noticesOf(log.database, consumer, work, onError);
    },
  });
  // Tracking comes first, because a cancelled job gets no notice.
  return [tracking, notifying];
};

/** A cancellation is kept as long as an inbox record, because it must keep a late copy of the event from running. */
const resultsExpiry = (service: string, inboxMs: number, shortestMs: number): Expiry => ({
  table: 'eventing.job_results',
  column: 'ended_at',
  ms: shortestMs,
  condition: `split_part(consumer, '.', 1) = ${literalOf(service)} and ended_at < now() - interval '1 millisecond' * greatest(
    coalesce((select nullif(results_ms, 0) from eventing.consumers where consumer = job_results.consumer), ${inboxMs}),
    case when state = 'cancelled' then ${inboxMs} end)`,
});

/** Expires the rows that say when a group may start its next job, a minute after that time. */
const ratesExpiry = (service: string): Expiry => ({
  table: 'eventing.group_rates',
  column: 'not_before',
  ms: 60_000,
  condition: `split_part(consumer, '.', 1) = ${literalOf(service)}`,
});

/** Deletes the results and the pending calls of `onDeadLetter` of a consumer that is removed. */
export const removeJobs = async (database: Queryable, consumer: string): Promise<void> => {
  await database.query({
    text: `with results as (delete from eventing.job_results where consumer = $1::text)
           delete from eventing.jobs where consumer = $1::text || '${noticesSuffix}' and key is null`,
    values: [consumer],
  });
};
