import { setTimeout as sleep } from 'node:timers/promises';
import { batched } from '../../core/collections.js';
import { isOutage, type Queryable, withDeadlines } from '../../core/database-client.js';
import { hasEnded, type JobKey, type JobRead, type JobStatus, readJobs, statusOf, type StoredJob } from './results.js';

const pausesMs = [10, 10, 20, 20, 50, 50, 50, 100, 100, 100, 100];
const maxPauseMs = 200;

/** The calls that read through one database client share their statements. */
const readers = new WeakMap<Queryable, (read: JobRead) => Promise<StoredJob>>();
/** Calls with the same pause wake up together, so that they share a statement. */
const runningPauses = new Map<number, Promise<unknown>>();

/**
 * Reads a job, and polls for up to `waitMs` until it has ended. Waiting holds no connection, and continues through an outage. `onUnknown` is called
 * once if the database does not know the consumer.
 */
export const readJob = async (
  client: Queryable,
  job: JobKey,
  waitMs = 0,
  onUnknown?: () => Promise<void>,
): Promise<JobStatus | undefined> => {
  const read = readerOf(client);
  const endsAt = performance.now() + waitMs;
  let isConsumerChecked = false;
  for (let polls = 0; ; polls += 1) {
    const isLast = performance.now() >= endsAt;
    try {
      const stored = await read({ ...job, needsQueue: isLast });
      if (!isConsumerChecked && !stored.isConsumerKnown) await onUnknown?.();
      isConsumerChecked = true;
      const status = statusOf(job, stored);
      if (isLast || hasEnded(status)) return status;
    } catch (error) {
      if (isLast || !isOutage(error)) throw error;
    }
    const pauseMs = pausesMs[polls] ?? maxPauseMs;
    const remainingMs = endsAt - performance.now();
    if (remainingMs > pauseMs) await sharedPause(pauseMs);
    else await sleep(Math.max(0, Math.ceil(remainingMs)));
  }
};

const readerOf = (client: Queryable): ((read: JobRead) => Promise<StoredJob>) => {
  const reader = readers.get(client) ?? batched((reads: readonly JobRead[]) => readJobs(withDeadlines(client), reads));
  readers.set(client, reader);
  return reader;
};

/** Resolves after at most `ms` milliseconds. */
const sharedPause = (ms: number): Promise<unknown> => {
  const pause = runningPauses.get(ms) ?? sleep(ms).then(() => runningPauses.delete(ms));
  runningPauses.set(ms, pause);
  return pause;
};
