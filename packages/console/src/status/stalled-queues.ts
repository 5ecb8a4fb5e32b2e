import type { SystemProblem } from '@ordermill/contracts/library';
import { countQueues } from '@ordermill/eventing/internal';
import { isJustSet } from '../consumers/timers.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { wasHandled } from '../database/tables.js';
import { holdsOldEvent } from '../lost-events/findings.js';
import type { LossChecker } from '../lost-events/loss-checker.js';

/** A consumer that has run for a minute, and in that minute was not paused or rate-limited, and had no failed attempts. */
interface ActiveConsumer {
  readonly consumer: string;
  /** Whether it belongs to one of the shop's own services, which handle one batch after another. */
  readonly handlesBatches: boolean;
  /** Whether work has waited for a minute in its tables, or in a queue that has not become shorter. */
  readonly hasOldWork: boolean;
}

/**
 * Finds consumers whose work has waited for a minute while they finished none of it. The shop's services prefetch 400
 * events, so their queues can be empty during a stall, and only the check for lost events shows the waiting work.
 */
export const stalledQueues = async (database: ServiceDatabase, checker: LossChecker): Promise<readonly SystemProblem[]> => {
  const problems: SystemProblem[] = [];
  for (const active of await readActiveConsumers(database)) {
    const { consumer, hasOldWork, handlesBatches } = active;
    const isWaiting = hasOldWork || (handlesBatches && (await holdsOldEvent(checker, database, consumer)));
    if (!isWaiting || (await hasFinishedWork(database, active))) continue;
    // A handler that postpones its events is working, although the inbox shows nothing of it.
    const [counts] = await countQueues(database, [consumer]);
    if (counts?.postponed) continue;
    const message =
      'Its work has waited for over a minute, and none of it was finished. A handler probably hangs: check the log and what the handlers call.';
    problems.push({ service: consumer, code: 'queue_stalled', severity: 'error', message });
  }
  return problems;
};

/**
 * A service samples its queue every 15 seconds, so five samples span a minute. The queue has not moved if none of them is empty and the newest
 * is the longest. A consumer with failed attempts is left out, because it has not stalled: it is moving its work to the retries.
 */
const readActiveConsumers = (database: ServiceDatabase): Promise<readonly ActiveConsumer[]> =>
  database.query({
    text: `select consumer, running.handles_batches as "handlesBatches",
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
           where exists (select from ${await database.handledMessages()}
                         where service = $1 and handled_at > now() - $2::interval and ${wasHandled})
              or ($3 and exists (select from eventing.fired_timers where consumer = $1 and fired_at > now() - $2::interval))`,
    // The shop's services run timers apart from events, so there a fired timer does not show that events are moving.
    values: [consumer, handlesBatches ? '1 minute' : '2 minutes', !handlesBatches],
  });
  return rows.length > 0;
};
