import { withDeadline } from '../core/background.js';
import type { Problem } from '../core/ports.js';
import type { RetryPolicy } from '../handling/retries.js';
import { readHeldProblems } from '../postgres/held-subjects.js';
import { readOldTransactionProblems } from '../postgres/old-transactions.js';
import type { ServiceLog } from '../outbox/log.js';
import { readRelayProblems, readRelayStatus } from '../outbox/relay-status.js';
import { listPauses } from '../postgres/pauses.js';
import { isRateLimited } from '../postgres/rates.js';
import { explainMissingSchema } from '../postgres/schema.js';
import { readTimersStatus, type TimersStatus } from '../postgres/timer-rows.js';

export interface EventingStatus {
  /** This instance has started, is not stopping, and reaches its database and its broker. For readiness probes. */
  readonly ready: boolean;
  /** Whether events can arrive. */
  readonly attached: boolean;
  /** Events that are committed and not yet published, counted up to 5,000. */
  readonly pending: number;
  /** Age of the oldest of them in seconds. */
  readonly lagSeconds: number;
  /** The names of the paused consumers. The default consumer has the name of the service. */
  readonly paused: readonly string[];
  /** Empty only when nothing is stuck, refused or disconnected. */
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
const longestMs = 8_000;
const lateSeconds = 60;

/** Never rejects: a database that cannot be read is a problem. */
export const readStoredStatus = async (log: ServiceLog, policy: RetryPolicy): Promise<StoredStatus> => {
  const { database, service } = log;
  let known: Omit<StoredStatus, 'problems'> = {};
  const read = async (): Promise<readonly Problem[]> => {
    known = { relay: await readRelayStatus(database, service) };
    const paused = (await listPauses(database, service)).map(({ consumer }) => consumer);
    const stored = await readTimersStatus(log, policy);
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
  const problems = await withDeadline(read().catch(explain), longestMs, () =>
    unavailable(`no answer within ${longestMs / 1_000} seconds`),
  );
  return { ...known, problems };
};

const problemsOfTimers = (timers: TimersStatus): readonly Problem[] => {
  const failing = `Timers whose last attempt failed: ${timers.failing}. The console and the table eventing.timers show their errors.`;
  const late = `A timer has been due for ${Math.round(timers.lateSeconds)} seconds. Check that an instance runs with a handler of eventing.on for it.`;
  return [
    ...(timers.failing > 0 ? [{ code: 'timers_failing', message: failing }] : []),
    ...(timers.lateSeconds > lateSeconds ? [{ code: 'timers_late', message: late }] : []),
  ];
};

const unavailable = (reason: string): readonly Problem[] => [
  { code: 'database_unavailable', message: `The database cannot be read: ${reason}` },
];

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

const explain = (error: unknown): readonly Problem[] => {
  try {
    return explainMissingSchema(error);
  } catch (explained) {
    if (explained !== error) return [{ code: 'schema_incomplete', message: messageOf(explained) }];
    return unavailable(messageOf(error instanceof Error ? (error.cause ?? error) : error));
  }
};
