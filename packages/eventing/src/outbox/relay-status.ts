import type { Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import { countUnread } from './log.js';
import { describeRefusal, explainRefusal, listRefusedEvents, refusedPositions } from './refused-events.js';
import { readStoredRelay } from './relay-checkpoint.js';

/** The events of a service that are committed and not published. */
export interface Backlog {
  /** Counted up to 5,000. */
  readonly pending: number;
  /** Age of the oldest of them in seconds. Without a broker, events that handlers already have do not count. */
  readonly lagSeconds: number;
}

/** The backlog of a service, refused events included, and whether any process publishes it. Needs no running relay. */
export const readRelayStatus = async (database: Queryable, service: string): Promise<Backlog & { readonly leading: boolean }> => {
  const { checkpoint, handed: handedUpTo, leading } = await readStoredRelay(database, service);
  const unread = await countUnread(database, service, checkpoint, refusedPositions);
  // Without a broker, the lag leaves out the events up to `handedUpTo`, a checkpoint of what the leader's own handlers already have.
  const { lagSeconds } = handedUpTo ? await countUnread(database, service, handedUpTo, refusedPositions) : unread;
  return { leading, pending: unread.pending, lagSeconds };
};

// A lease changes hands within 6 seconds.
const seconds = { withoutLeader: 10, behind: 60 };
const maxNamed = 10;

/** The problems that keep a service's events from being published, including its 10 oldest refused events. Needs no running relay. */
export const readRelayProblems = async (
  database: Queryable,
  service: string,
  { offersDiscard = true } = {},
): Promise<readonly Problem[]> => {
  const { checkpoint, handed: handedUpTo, leading } = await readStoredRelay(database, service);
  const { lagSeconds, isWhole } = await countUnread(database, service, handedUpTo ?? checkpoint);
  const refused = await listRefusedEvents(database, service, maxNamed);
  const problems = refused.map((event) => ({
    code: 'event_refused',
    message: offersDiscard ? describeRefusal(service, event) : explainRefusal(event),
  }));
  const waited = `An event of ${service} has waited for ${Math.round(lagSeconds)} seconds`;
  // The database does not know whether a service has a broker.
  const noRelayAdvice = 'no process publishes. Start an instance of the service, or check the problems that its status() shows.';
  const behindAdvice = handedUpTo
    ? 'Its process has reached the limit of unfinished events. Check whether its handlers are slow, or whether an old event is waiting for a retry.'
    : 'Check the errors of the service, and the problems that its status() shows.';
  if (!leading && lagSeconds > seconds.withoutLeader)
    problems.push({ code: 'no_relay', message: `${waited}, and ${noRelayAdvice}` });
  else if (!leading && !isWhole)
    problems.push({
      code: 'no_relay',
      message: `Events of ${service} may wait behind a million other rows, and ${noRelayAdvice}`,
    });
  if (leading && lagSeconds > seconds.behind) problems.push({ code: 'relay_behind', message: `${waited}. ${behindAdvice}` });
  return problems;
};
