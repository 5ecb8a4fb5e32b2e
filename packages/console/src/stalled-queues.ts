import type { SystemProblem } from '@ordermill/contracts/library';
import { countQueues, eventColumns, type EventRow, matchesTopic, toPublishedEvent } from '@ordermill/eventing/internal';
import type { ServiceDatabase } from './service-database.js';
import { isJustSet } from './timers.js';

/** A consumer that has been running for a minute, and has had no reason to hold back its work. */
interface ActiveConsumer {
  readonly consumer: string;
  readonly patterns: readonly string[];
  readonly startedAt: Date;
  /** Whether it belongs to one of the shop's own services, which handle one batch after another. */
  readonly handlesBatches: boolean;
  /** Whether work has waited for a minute in its tables, or in a queue that has not become shorter. */
  readonly hasOldWork: boolean;
}

/**
 * Finds consumers whose work has waited for a minute while they finished none of it. It needs no help from their instances, which may be
 * stuck or of an earlier release. `publishers` are the databases of the services that publish through RabbitMQ.
 */
export const stalledQueues = async (
  database: ServiceDatabase,
  publishers: readonly ServiceDatabase[],
): Promise<readonly SystemProblem[]> => {
  const problems: SystemProblem[] = [];
  for (const active of await readActiveConsumers(database)) {
    const { consumer, hasOldWork, handlesBatches } = active;
    const mayHideWork = handlesBatches && publishers.length > 0;
    if (!(hasOldWork || mayHideWork) || (await hasFinishedWork(database, active))) continue;
    if (!hasOldWork && !(await hasPrefetchedEvent(database, active, publishers))) continue;
    // Postponing an event moves the queue, but leaves no other trace.
    const [counts] = await countQueues(database, [consumer]);
    if (counts?.postponed) continue;
    const message =
      'Its work has waited for over a minute, and none of it was finished. A handler probably hangs: check the log and what the handlers call.';
    problems.push({ service: consumer, code: 'queue_stalled', severity: 'error', message });
  }
  return problems;
};

/** Samples are taken every 15 seconds, so five of them span a minute. A consumer whose attempts fail is moving its work to the retries. */
const readActiveConsumers = (database: ServiceDatabase): Promise<readonly ActiveConsumer[]> =>
  database.queryOptional({
    text: `select consumer, patterns, started_at as "startedAt", running.handles_batches as "handlesBatches",
             exists (select from eventing.jobs where consumer = known.consumer and key is null and due < minute_ago)
             or exists (select from eventing.jobs where consumer = known.consumer and key is not null and due < minute_ago and not ${isJustSet})
             or exists (select from eventing.held_subjects where consumer = known.consumer and due < minute_ago)
             or (select count(*) filter (where waiting > 0) = 5 and (array_agg(waiting order by at desc))[1] >= max(waiting)
                 from (select at, waiting from eventing.samples
                       where consumer = known.consumer and at > now() - interval '90 seconds' order by at desc limit 5) newest
                ) as "hasOldWork"
           from eventing.consumers known,
             lateral (select now() - interval '1 minute' as minute_ago) times,
             lateral (select bool_and(transport = 'own') as handles_batches from eventing.instances
                      where instances.consumers -> known.consumer <> '[]' and seen_at > now() - interval '30 seconds'
                      having count(*) > 0) running
           where service = $1 and started_at < minute_ago
             and not exists (select from eventing.pauses where consumer = known.consumer and until > minute_ago)
             and not exists (select from eventing.operations
                             where at > minute_ago and action = 'resume' and letter_id = $1 || ':' || known.consumer)
             and not exists (select from eventing.rates where consumer = known.consumer and used_at > minute_ago)
             and not exists (select from eventing.group_rates
                             where consumer = known.consumer and not_before > minute_ago and isfinite(not_before))
             and not exists (select from eventing.samples
                             where consumer = known.consumer and at > now() - interval '75 seconds' and failed > 0)
           order by consumer collate "C"`,
    values: [database.service],
  });

/**
 * The shop's services record when a handler ended. Other services record when its transaction began, which for a slow handler can be a minute
 * earlier.
 */
const hasFinishedWork = async (database: ServiceDatabase, { consumer, handlesBatches }: ActiveConsumer): Promise<boolean> => {
  const rows = await database.query({
    text: `select 1 as found
           where exists (select from ${await database.handledMessages()} where service = $1 and handled_at > now() - $2::interval)
              or ($3 and exists (select from eventing.fired_timers where consumer = $1 and fired_at > now() - $2::interval))`,
    // Timers of the shop's services do not share the slots of their events.
    values: [consumer, handlesBatches ? '1 minute' : '2 minutes', !handlesBatches],
  });
  return rows.length > 0;
};

/**
 * The shop's services prefetch 400 events, which RabbitMQ leaves out of the length of a queue. So this takes the newest event of each publisher
 * that is a minute old, and looks for it in the consumer's inbox.
 */
const hasPrefetchedEvent = async (
  database: ServiceDatabase,
  { consumer, patterns, startedAt }: ActiveConsumer,
  publishers: readonly ServiceDatabase[],
): Promise<boolean> => {
  for (const publisher of publishers) {
    // If a publisher is down or behind, other problems say so.
    const events = await readNewestOfEachType(publisher, startedAt).catch(() => []);
    const row = events.find(({ type }) => patterns.some((pattern) => matchesTopic(pattern, type)));
    if (!row) continue;
    const { source, id } = toPublishedEvent(row);
    const traces = await database.query({
      text: `select 1 as found
             where exists (select from ${await database.handledMessages()} where source = $2 and id = $3 and service = $1)
                or exists (select from eventing.samples where consumer = $1 and at > $4::timestamptz - interval '15 seconds' and failed > 0)`,
      values: [consumer, source, id, row.appendedAt],
    });
    if (traces.length === 0 && (await publisher.relay()).lagSeconds < 10) return true;
  }
  return false;
};

/** Newest first. It reads only the end of the log, because more events than that would show in the length of the queue. */
const readNewestOfEachType = (publisher: ServiceDatabase, since: Date): Promise<(EventRow & { readonly appendedAt: Date })[]> =>
  publisher.query({
    text: `select ${eventColumns}, appended_at as "appendedAt" from (
             select distinct on (type) * from (select * from eventing.event_log order by transaction_id desc, position desc limit 2000) tail
             where service = $1 and not internal
               and appended_at between greatest($2::timestamptz, now() - interval '1 day') and now() - interval '1 minute'
             order by type, appended_at desc) event_log
           order by appended_at desc`,
    values: [publisher.service, since],
  });
