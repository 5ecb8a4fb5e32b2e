import { withDeadline } from '../core/background.js';
import type { Problem, RetryPolicy } from '../core/ports.js';
import { isError } from '../core/realms.js';
import { toMessage } from '../core/thrown.js';
import type { ServiceLog } from '../outbox/log.js';
import { readRelayProblems, readRelayStatus } from '../outbox/relay-status.js';
import { readOldTransactionProblems } from '../postgres/old-transactions.js';
import { listPauses } from '../postgres/pauses.js';
import { isRateLimited } from '../postgres/rates.js';
import { explainMissingSchema } from '../postgres/schema-errors.js';
import { readHeldProblems } from '../queue/held-subjects.js';
import { readTimersStatus, type TimersStatus } from '../queue/timer-status.js';

/** What `status` and `start` resolve with. */
export interface EventingStatus {
  /** True if this instance has started, is not stopping, and can reach its database and its broker. Use it for readiness probes. */
  readonly ready: boolean;
  /** Whether this instance is attached to its queues, so that events can arrive. */
  readonly attached: boolean;
  /** The number of events that are committed but not yet published. The count stops at 5,000. */
  readonly pending: number;
  /** The age of the oldest unpublished event, in seconds. */
  readonly lagSeconds: number;
  /** The names of the paused consumers. The default consumer has the name of the service. */
  readonly paused: readonly string[];
  /** Everything that is stuck, refused or disconnected. The list is empty when the service is healthy. */
  readonly problems: readonly Problem[];
}

/** What the database knows of a service, whether it runs or not. */
export interface StoredStatus {
  /** Absent when it cannot be read. */
  readonly relay?: { readonly pending: number; readonly lagSeconds: number };
  readonly timers?: TimersStatus;
  /** `SERVICE` or `SERVICE.NAME` of each paused consumer. */
  readonly paused?: readonly string[];
  readonly problems: readonly Problem[];
}

/** Probes and scrapers usually wait 10 seconds. */
const timeoutMs = 8_000;
const maxLateSeconds = 60;

/** Never rejects: if the database cannot be read, that is returned as a problem. */
export const readStoredStatus = async (log: ServiceLog, policy: RetryPolicy): Promise<StoredStatus> => {
  const { database, service } = log;
  // `read` fills this step by step, so that the values it has read survive a later failure or the timeout.
  let known: Omit<StoredStatus, 'problems'> = {};
  const read = async (): Promise<readonly Problem[]> => {
    known = { relay: await readRelayStatus(database, service) };
    const paused = (await listPauses(database, service)).map(({ consumer }) => consumer);
    const stored = await readTimersStatus(log, policy);
    // A timer is not late if a pause or the rate limit is holding it back.
    const areHeldBack = stored.lateSeconds > 0 && (paused.includes(service) || (await isRateLimited(database, service)));
    const timers = areHeldBack ? { ...stored, lateSeconds: 0 } : stored;
    known = { ...known, timers, paused };
    const problems = [...(await readRelayProblems(database, service)), ...problemsOfTimers(timers)];
    const text = `select consumer from eventing.consumers where service = $1::text and ordered
                    and exists (select from eventing.held_subjects where consumer = consumers.consumer and error is not null) order by consumer`;
    for (const { consumer } of await database.query<{ consumer: string }>({ text, values: [service] }))
      problems.push(...(await readHeldProblems(database, consumer)));
    return [...problems, ...(await readOldTransactionProblems(database))];
  };
  const problems = await withDeadline(read().catch(explain), timeoutMs, () =>
    unavailable(`no answer within ${timeoutMs / 1_000} seconds`),
  );
  return { ...known, problems };
};

const problemsOfTimers = (timers: TimersStatus): readonly Problem[] => {
  const failing = `Timers whose last attempt failed: ${timers.failing}. The console and the table eventing.timers show their errors.`;
  const late = `A timer has been due for ${Math.round(timers.lateSeconds)} seconds. Check that an instance is running and has added a handler for it with eventing.on.`;
  return [
    ...(timers.failing > 0 ? [{ code: 'timers_failing', message: failing }] : []),
    ...(timers.lateSeconds > maxLateSeconds ? [{ code: 'timers_late', message: late }] : []),
  ];
};

const unavailable = (reason: string): readonly Problem[] => [
  { code: 'database_unavailable', message: `The database cannot be read: ${reason}` },
];

/** `explainMissingSchema` always throws: a new error if the schema is incomplete, and otherwise the error that it was given. */
const explain = (error: unknown): readonly Problem[] => {
  try {
    return explainMissingSchema(error);
  } catch (explained) {
    if (explained !== error) return [{ code: 'schema_incomplete', message: toMessage(explained) }];
    return unavailable(toMessage(isError(error) ? (error.cause ?? error) : error));
  }
};
