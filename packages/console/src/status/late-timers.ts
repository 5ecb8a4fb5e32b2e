import type { SystemProblem } from '@ordermill/contracts/library';
import { isRateLimited } from '@ordermill/eventing/internal';
import { isJustSet } from '../consumers/timers.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { counted } from '../lost-events/findings.js';

interface OverdueTimer {
  readonly type: string;
  readonly seconds: number;
  readonly isClaimed: boolean;
}

/**
 * Reports a timer that has been due for over a minute, unless a pause or a rate limit makes it wait on purpose. While the service runs, a timer
 * is not late either if it was only just set, or if it waits in a backlog that is moving.
 */
export const lateTimers = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const { service } = database;
  const isRunning = (await database.instances()).length > 0;
  const [oldest] = await database.query<OverdueTimer>({
    text: `select type, extract(epoch from now() - due)::int as seconds, coalesce(claimed_until > now(), false) as "isClaimed"
           from eventing.timers where service = $1 and due < now() - interval '1 minute' and not ($2 and ${isJustSet})
           order by due limit 1`,
    values: [service, isRunning],
  });
  if (!oldest || (await database.pauses()).some(({ consumer }) => consumer === service)) return [];
  if (await isRateLimited(database, service).catch(() => false)) return [];
  if (isRunning && (await isBacklogMoving(database, oldest))) return [];
  const message = `A timer of the type ${oldest.type} has been due for ${counted(oldest.seconds, 'second')}. Check that an instance is running, and that it has a handler that does not hang.`;
  return [{ service, code: 'timers_late', severity: 'error', message }];
};

/**
 * Whether timers have fired lately. If the oldest timer is not claimed, perhaps no instance handles its type, so only timers of that type count.
 * The search goes back two minutes, because `fired_at` is the start of the handler's transaction, and a slow handler can take a minute.
 */
const isBacklogMoving = async (database: ServiceDatabase, { type, isClaimed }: OverdueTimer): Promise<boolean> => {
  const rows = await database.query({
    text: `select 1 as found from eventing.fired_timers
           where consumer = $1 and fired_at > now() - interval '2 minutes' and (type = $2 or $3) limit 1`,
    values: [database.service, type, isClaimed],
  });
  return rows.length > 0;
};
