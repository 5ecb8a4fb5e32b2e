import type { Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import { countUnread } from './log.js';
import { describeRefusal, listRefusedEvents, refusedPositions } from './refused-events.js';
import { readStoredRelay } from './relay-checkpoint.js';

/** The events of a service that are committed and not published. */
export interface Backlog {
  /** Counted up to 5,000. */
  readonly pending: number;
  /** Age of the oldest of them in seconds. */
  readonly lagSeconds: number;
}

/** The backlog of a service, refused events included, and whether any process publishes it. Needs no running relay. */
export const readRelayStatus = async (database: Queryable, service: string): Promise<Backlog & { readonly leading: boolean }> => {
  const { checkpoint, leading, isMigrated } = await readStoredRelay(database, service);
  const { pending, lagSeconds } = await countUnread(database, service, checkpoint, isMigrated ? refusedPositions : undefined);
  return { leading, pending, lagSeconds };
};

// A lease changes hands within 6 seconds.
const seconds = { withoutLeader: 10, behind: 60 };
const mostNamed = 10;

/** What keeps events of a service from leaving. Names the 10 oldest refused events. Needs no running relay. */
export const readRelayProblems = async (database: Queryable, service: string): Promise<readonly Problem[]> => {
  const { checkpoint, leading, isMigrated } = await readStoredRelay(database, service);
  const { lagSeconds } = await countUnread(database, service, checkpoint);
  const refused = isMigrated ? await listRefusedEvents(database, service, mostNamed) : [];
  const problems = refused.map((event) => ({ code: 'event_refused', message: describeRefusal(service, event) }));
  const waited = `An event of ${service} has waited for ${Math.round(lagSeconds)} seconds`;
  if (!leading && lagSeconds > seconds.withoutLeader)
    problems.push({
      code: 'no_relay',
      message: `${waited}, and no process publishes. Start an instance of the service that can reach the broker.`,
    });
  if (leading && lagSeconds > seconds.behind)
    problems.push({ code: 'relay_behind', message: `${waited}. Check the alarms of the broker, and the errors of the service.` });
  return problems;
};
