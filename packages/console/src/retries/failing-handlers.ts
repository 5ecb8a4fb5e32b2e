import type { SystemProblem } from '@ordermill/contracts/library';
import { firstRows } from '@ordermill/eventing/internal';
import { withoutAccess } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { counted } from '../lost-events/findings.js';
import { readRetries, retryColumns, storesOf } from './stores.js';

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
 * been due for two minutes is not counted, because it waits for a pause, a rate limit, a backlog or a stopped consumer, which are no failures.
 */
export const countFailingEvents = async (database: ServiceDatabase): Promise<readonly FailingEvents[]> => {
  const stores = await storesOf(database);
  const counts: FailingEvents[] = [];
  for (const { consumer } of await database.consumers()) {
    const newestOfStores = [];
    for (const { rows } of stores) {
      const failing = `select * from (${rows}) retry
                       where indexed_due > now() - interval '2 minutes' and first_failed_at < now() - interval '5 minutes'
                       order by indexed_due`;
      const text = `select ${retryColumns}, row_age as "rowAge", count(*) over ()::int as count
                    from (${firstRows(failing, maxCounted)}) failing order by row_age, due desc limit 1`;
      // A role that was not granted the table of retries must still see the service's other problems.
      const found = await readRetries<{ rowAge: number; count: number }>(database, { text, values: [consumer] }).catch(
        withoutAccess,
      );
      newestOfStores.push(...found);
    }
    const [newest] = newestOfStores.toSorted((a, b) => a.rowAge - b.rowAge);
    const count = newestOfStores.reduce((sum, each) => sum + each.count, 0);
    counts.push({ consumer, count, newestError: newest?.error ?? null });
  }
  return counts;
};

/** Only a warning, because the retry policy is doing what it was set to do. */
export const failingHandlers = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const failing = (await countFailingEvents(database)).filter(({ count }) => count > 0);
  return failing.map(({ consumer, count, newestError }) => {
    const failures = `Its handlers have been failing on ${counted(count, 'event')} for over five minutes, and will try again.`;
    const message = newestError === null ? failures : `${failures} The newest error is "${shorten(newestError)}".`;
    return { service: consumer, code: 'handlers_failing', severity: 'warning', message };
  });
};

/** The start of the first line. It counts whole characters, so that it does not cut an emoji in half. */
const shorten = (error: string): string => {
  const [firstLine = ''] = error.split('\n');
  return Array.from(firstLine).slice(0, maxErrorLength).join('');
};
