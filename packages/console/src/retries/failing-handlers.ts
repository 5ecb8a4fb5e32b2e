import type { SystemProblem } from '@ordermill/contracts/library';
import { defaultRetryPolicy, firstRows } from '@ordermill/eventing/internal';
import { withoutAccess } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { toErrorLine } from '../error-line.js';
import { counted } from '../lost-events/findings.js';
import { readRetries, retryColumns, type RetryStore, storesOf } from './stores.js';

interface FailingEvents {
  readonly consumer: string;
  readonly count: number;
  /** Null if no event fails, or if the error was not stored. */
  readonly newestError: string | null;
}

/** For each store of a consumer, as in the counts of queues. */
const maxCounted = 100_000;
const maxErrorLength = 300;

/**
 * For each consumer of a service, counts the events whose first failure was over five minutes ago, and that still wait for a retry. A retry that has
 * been due for two minutes counts only while its consumer keeps failing. Otherwise it waits for a pause, a rate limit, a stopped consumer or a
 * backlog whose handlers succeed, which are no failures.
 */
export const countFailingEvents = async (database: ServiceDatabase): Promise<readonly FailingEvents[]> => {
  const stores = await storesOf(database);
  const counts: FailingEvents[] = [];
  for (const { consumer, delays } of await database.consumers()) {
    const countsOverdue = await hasFailedRecently(database, stores, consumer, delays);
    const newestOfStores = [];
    for (const { rows } of stores) {
      const failing = `select * from (${rows}) retry
                       where indexed_due > case when $2 then '-infinity' else now() - interval '2 minutes' end
                         and first_failed_at < now() - interval '5 minutes'
                       order by indexed_due`;
      const text = `select ${retryColumns}, row_age as "rowAge", count(*) over ()::int as count
                    from (${firstRows(failing, maxCounted)}) failing order by row_age, due desc limit 1`;
      // A role that was not granted the table of retries must still see the service's other problems.
      const found = await readRetries<{ rowAge: number; count: number }>(database, {
        text,
        values: [consumer, countsOverdue],
      }).catch(withoutAccess);
      newestOfStores.push(...found);
    }
    const [newest] = newestOfStores.toSorted((a, b) => a.rowAge - b.rowAge);
    const count = newestOfStores.reduce((sum, each) => sum + each.count, 0);
    counts.push({ consumer, count, newestError: newest?.error ?? null });
  }
  return counts;
};

/**
 * Whether a delivery has failed within the last two minutes. The queues in PostgreSQL store only the time of the first failure, so a later one is
 * worked out from the retry's due time and the longest that its delay can be.
 */
const hasFailedRecently = async (
  database: ServiceDatabase,
  stores: readonly RetryStore[],
  consumer: string,
  delays: readonly number[],
): Promise<boolean> => {
  const maxDelays = delays.map((ms) => ms * (1 + defaultRetryPolicy.jitter));
  for (const { rows } of stores) {
    const waiting = `select * from (${rows}) retry where indexed_due > now() - interval '2 minutes' order by indexed_due`;
    const text = `select 1 from (${firstRows(waiting, maxCounted)}) waiting
                  where not is_running
                    and greatest(first_failed_at, due - ($2::float8[])[deliveries] * interval '1 ms') > now() - interval '2 minutes' limit 1`;
    const found = await database.query({ text, values: [consumer, maxDelays] }).catch(withoutAccess);
    if (found.length > 0) return true;
  }
  return false;
};

/** Only a warning, because the retry policy is doing what it was set to do. */
export const failingHandlers = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const failing = (await countFailingEvents(database)).filter(({ count }) => count > 0);
  return failing.map(({ consumer, count, newestError }) => {
    const failures = `Its handlers have been failing on ${counted(count, 'event')} for over five minutes, and will try again.`;
    const message =
      newestError === null ? failures : `${failures} The newest error is "${toErrorLine(newestError, maxErrorLength)}".`;
    return { service: consumer, code: 'handlers_failing', severity: 'warning', message };
  });
};
