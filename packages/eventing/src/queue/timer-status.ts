import type { RetryPolicy } from '../engine/retries.js';
import type { ServiceLog } from '../outbox/log.js';

const mostCounted = 5_000;

export interface TimersStatus {
  /** Seconds since the oldest timer that still waits was due. */
  readonly lateSeconds: number;
  /** Timers whose last attempt failed, among the next 5,000 of those due, those due soon and those stopped. `lateSeconds` leaves them out, because each failure moves the time when they are due. */
  readonly failing: number;
}

export const readTimersStatus = async ({ database, service }: ServiceLog, { delays }: RetryPolicy): Promise<TimersStatus> => {
  // A timer that has failed is due again within twice its delay. A later limit would read the many timers that have never run.
  // PostgreSQL before 17 cannot subtract the time of a stopped timer.
  const first = (condition: string): string =>
    `(select error from eventing.timers where service = $1::text and ${condition} order by due limit ${mostCounted})`;
  const [row] = await database.query<{ late: number | string | null; failing: number | string }>({
    name: 'read-timers-status',
    text: `select (select extract(epoch from now() - min(due)) from eventing.timers where service = $1::text and due < now())::float8 as late,
             (select count(error) from (${first('due <= now()')} union all ${first(`due = 'infinity'`)} union all
                ${first(`due > now() and due < now() + $2::text::float8 * interval '1 millisecond'`)}) next)::integer as failing`,
    values: [service, `${2 * Math.max(60_000, ...delays)}`],
  });
  return { lateSeconds: Number(row?.late ?? 0), failing: Number(row?.failing ?? 0) };
};
