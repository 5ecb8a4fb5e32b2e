import { setTimeout as sleep } from 'node:timers/promises';
import type { Queryable } from '../core/database-client.js';
import { groupBy } from '../core/ports.js';
import { hasOpenRuns } from '../cron/schedule-rows.js';
import type { RetryPolicy } from '../handling/retries.js';
import { readMark } from '../outbox/log-mark.js';
import { listRefusedEvents } from '../outbox/refused-events.js';
import { readRelayStatus } from '../outbox/relay-status.js';
import { hasOpenWork } from '../postgres/backlogs.js';
import { hasDueTimers } from '../postgres/timer-rows.js';
import { readInstances } from './presence.js';

/** Whether no work is left. `revision` changes whenever work has been done. */
export interface Quiet {
  readonly isIdle: boolean;
  readonly revision: string;
}

/** Work moves between services while they are looked at, so this needs two quiet looks with one revision. */
export const untilQuiet = async <Look extends Quiet>(look: () => Promise<Look>, pauseMs = 10): Promise<Look> => {
  for (let quietAt: string | undefined; ;) {
    const found = await look();
    const { isIdle, revision } = found;
    if (isIdle && quietAt === revision) return found;
    quietAt = isIdle ? revision : undefined;
    if (!isIdle) await sleep(pauseMs);
  }
};

interface Service {
  readonly service: string;
  readonly consumers: readonly string[];
  /** Undefined when no instance fires its timers. */
  readonly timers: RetryPolicy | undefined;
}

/** Whether committed events of a service have not left yet. Rejects when one cannot be published. */
export const hasPendingEvents = async (database: Queryable, service: string): Promise<boolean> => {
  if ((await readRelayStatus(database, service)).pending === 0) return false;
  const [refused] = await listRefusedEvents(database, service, 1);
  if (refused) throw new Error(`${refused.type} ${refused.id} cannot be published: ${refused.error}`);
  return true;
};

/** Whether the database has no work for a service. Rejects when an event cannot be published. */
export const hasNoStoredWork = async (database: Queryable, { service, consumers, timers }: Service): Promise<boolean> => {
  if (await hasPendingEvents(database, service)) return false;
  if (timers && (await hasDueTimers({ database, service }, timers))) return false;
  return !(await hasOpenWork(database, consumers)) && !(await hasOpenRuns(database, consumers));
};

/** Looks at the running services of a namespace, in all processes. */
export const lookAtNamespace = async (database: Queryable, namespace: string, policy: RetryPolicy): Promise<Quiet> => {
  const services = [...groupBy(await readInstances(database, namespace), ({ service }) => service)];
  const states = services.map(([service, instances]) => {
    const consumers = instances.flatMap((instance) => Object.keys(instance.consumers));
    const firesTimers = instances.some(
      (instance) => Object.hasOwn(instance.consumers, service) && instance.consumers[service]?.length,
    );
    return hasNoStoredWork(database, { service, consumers, timers: firesTimers ? policy : undefined });
  });
  return { isIdle: (await Promise.all(states)).every(Boolean), revision: (await readMark(database)).newest };
};
