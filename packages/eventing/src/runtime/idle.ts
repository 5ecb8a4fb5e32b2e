import { setTimeout as sleep } from 'node:timers/promises';
import { groupBy } from '../core/collections.js';
import type { Queryable } from '../core/database-client.js';
import { readMark } from '../outbox/log-mark.js';
import { listRefusedEvents } from '../outbox/refused-events.js';
import { readRelayStatus } from '../outbox/relay-status.js';
import { readInstances } from '../postgres/instances.js';

/** Whether no work is left. `revision` changes whenever work has been done. */
export interface Quiet {
  readonly isIdle: boolean;
  readonly revision: string;
}

/** Work can move between services while they are being checked, so this waits for two idle checks in a row with the same revision. */
export const untilQuiet = async <Look extends Quiet>(look: () => Promise<Look>, pauseMs = 10): Promise<Look> => {
  for (let quietAt: string | undefined; ;) {
    const found = await look();
    const { isIdle, revision } = found;
    if (isIdle && quietAt === revision) return found;
    quietAt = isIdle ? revision : undefined;
    if (!isIdle) await sleep(pauseMs);
  }
};

/** Whether a service has committed events that are not published yet. Rejects if one of them was refused. */
export const hasPendingEvents = async (database: Queryable, service: string): Promise<boolean> => {
  if ((await readRelayStatus(database, service)).pending === 0) return false;
  const [refused] = await listRefusedEvents(database, service, 1);
  if (refused) throw new Error(`${refused.type} ${refused.id} cannot be published: ${refused.error}`);
  return true;
};

/** Looks at the running services of a namespace, in all processes. */
export const lookAtNamespace = async (
  database: Queryable,
  namespace: string,
  isIdle: (service: string, consumers: readonly string[]) => Promise<boolean>,
): Promise<Quiet> => {
  const services = [...groupBy(await readInstances(database, namespace), ({ service }) => service)];
  const states = services.map(([service, instances]) =>
    isIdle(service, [...new Set(instances.flatMap(({ consumers }) => Object.keys(consumers)))]),
  );
  return { isIdle: (await Promise.all(states)).every(Boolean), revision: (await readMark(database)).newest };
};
