import { encodeEvent } from '../../core/codec.js';
import { type Queryable, queryJson } from '../../core/database-client.js';
import { dataSchemaOf, scheduleSource } from '../../core/event.js';
import { isUnclaimed, millisecondsOf, uuidOf } from '../../postgres/sql.js';
import { type QueueTable, usualClaimMs } from '../../queue/table.js';
import { planOf, type ScheduleDefinition } from './planned-times.js';
import { dueAt, hasNameIn } from './schedule-rows.js';

/** The runs of schedules. A row stands for a schedule, and its job is the first of its planned `runs`. */
export const runsTable: QueueTable = {
  kind: 'runs',
  name: 'eventing.schedules',
  functions: 'runs',
  claimMs: usualClaimMs,
  afterLastFailure: 'dead-letter',
  // Every instance builds the same event for a planned time.
  toMessage: ({ key: name, id: time }, { consumer, offsetMs }) => {
    const planned = new Date(Number(time) + offsetMs).toISOString();
    const id = uuidOf(JSON.stringify([consumer, name, planned]));
    const body = encodeEvent({
      specversion: '1.0',
      id,
      source: scheduleSource,
      type: name,
      subject: name,
      time: planned,
      datacontenttype: 'application/json',
      dataschema: dataSchemaOf(name, 1),
      correlationid: id,
      sequence: '0',
      data: {},
    });
    return { body, envelope: { exchange: '', routingKey: name, properties: {}, kind: 'schedule' } };
  },
  moveTimes: (earlier, interval) =>
    `update eventing.schedules set ${earlier('next_run', 'retry_at', 'first_failed_at', 'last_run', 'last_ended_at')},
       runs = array(select run - ${interval} from unnest(runs) with ordinality planned (run, place) order by place)
     where (consumer, name) in (select consumer, name from eventing.schedules order by consumer, name for update)`,
};

interface PlanningOptions {
  readonly database: Queryable;
  readonly consumer: string;
  /** The schedules that this instance declares. */
  readonly names: readonly string[];
  /** How far tests have moved the time. Patterns and events use the moved time, while rows use the database's time. */
  readonly offsetMs: number;
  /** Called for a definition that this instance cannot read, such as a zone that only a newer Node.js knows. */
  readonly onUnreadable: (error: Error) => void;
}

interface Found extends ScheduleDefinition {
  readonly name: string;
  readonly version: string;
  readonly hasRuns: boolean;
  readonly due: number;
  readonly now: number;
}

/**
 * Turns the planned times that are due into runs, for at most `limit` schedules. It uses the stored definition, not this instance's
 * own. Resolves with the milliseconds until a schedule is due, or with 0 if one may have a run now.
 */
export const planRuns = async (
  { database, consumer, names, offsetMs, onUnreadable }: PlanningOptions,
  limit: number,
): Promise<number> => {
  const rows = await queryJson<Found>(database, {
    text: `select json_build_object('name', name, 'version', xmin::text, 'pattern', pattern, 'timeZone', time_zone, 'missed', missed,
             'hasRuns', cardinality(runs) > 0, 'due', ${millisecondsOf(dueAt)}, 'now', floor(extract(epoch from now()) * 1000))::text as found
           from eventing.schedules where consumer = $1::text and ${hasNameIn('$2')} and ${isUnclaimed} and isfinite(${dueAt})
           order by ${dueAt}`,
    values: [consumer, JSON.stringify(names)],
  });
  const plans: object[] = [];
  let nextMs = Infinity;
  let dueSchedules = 0;
  for (const found of rows) {
    const { name, version, due, now } = found;
    try {
      const needsPlan = due <= now && !found.hasRuns;
      if (needsPlan && dueSchedules < limit) {
        const { runs, next } = planOf(found, due + offsetMs, now + offsetMs);
        plans.push({ name, version, runs: runs.map((time) => time - offsetMs), next: `${next - offsetMs}` });
      }
      if (due <= now) dueSchedules += 1;
      nextMs = Math.min(nextMs, Math.max(0, due - now));
    } catch (cause) {
      onUnreadable(new Error(`This instance cannot plan the schedule "${name}": ${String(cause)}`, { cause }));
    }
  }
  // A row that has changed since it was read is left to the next poll.
  if (plans.length > 0)
    await database.query({
      text: `with plan as (
               select name, plan.runs, plan.next from json_to_recordset($2::text::json) as plan (name text, version text, runs float8[], next float8)
               join eventing.schedules using (name) where consumer = $1::text and schedules.xmin::text = version for update of schedules skip locked)
             update eventing.schedules
             set runs = array(select to_timestamp(time / 1000) from unnest(plan.runs) time order by time), next_run = to_timestamp(plan.next / 1000)
             from plan where consumer = $1::text and schedules.name = plan.name`,
      values: [consumer, JSON.stringify(plans)],
    });
  return nextMs;
};
