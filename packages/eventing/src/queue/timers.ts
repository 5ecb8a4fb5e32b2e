import { type CloudEvent, dataSchemaOf, timerSource } from '../core/event.js';
import type { Envelope } from '../core/ports.js';
import { isHandledLive } from '../postgres/instances.js';
import { isoTextOf } from '../postgres/sql.js';
import { jobsColumns } from './events.js';
import { envelopeOf } from './stored-messages.js';
import type { QueueTable } from './table.js';

// The timers of the default consumer are rows of eventing.timers. Those of named consumers are rows of eventing.jobs with `service` and `key`. A
// key is unique within its service over both tables. A timer's `id` is its event's id, and a key that is set again gets another id.

/** A key that is set again gets another id. */
export interface TimerId {
  readonly key: string;
  readonly id: string;
}

/** The key and id of a fired timer. */
export const timerOf = ({ id, timerkey }: CloudEvent): TimerId => ({ id, key: String(timerkey) });

interface TimerFields extends TimerId {
  readonly type: string;
  readonly subject: string;
  /** JSON. Null in event-sourced services, whose handlers get only the key. */
  readonly data: string | null;
  /** Each field becomes an attribute of the event. */
  readonly metadata: object;
}

/** The event of a timer as JSON. The data is not parsed here, because a timer may wait for a slot. Without `due`, it has no `time`. */
export const bodyOfTimer = ({ key, id, type, subject, due, data, metadata }: TimerFields & { readonly due?: Date }): string => {
  const attributes: Omit<CloudEvent, 'data' | 'time'> = {
    specversion: '1.0',
    id,
    source: timerSource,
    type,
    subject,
    ...(due && { time: due.toISOString() }),
    datacontenttype: 'application/json',
    dataschema: dataSchemaOf(type, 1),
    correlationid: id,
    sequence: '0',
    timerkey: key,
    ...metadata,
  };
  return `${JSON.stringify(attributes).slice(0, -1)},"data":${data ?? JSON.stringify({ key })}}`;
};

/** SQL: the row of eventing.jobs is a timer with `cron`. */
export const repeats = `(key is not null and strpos(envelope, '"repeat":{') > 0)`;

/** The column `envelope` of a timer in eventing.jobs. */
export const envelopeOfTimer = (type: string, repeat?: Envelope['repeat']): string =>
  envelopeOf({ envelope: { exchange: '', routingKey: type, properties: {}, kind: 'timer', ...(repeat && { repeat }) } });

/**
 * SQL: records that timers have fired, for the journeys of their subjects. `rows` is a table or a `with` query, and `consumer` the column that
 * names their consumer.
 */
export const recordFired = (rows: string, consumer: 'service' | 'consumer'): string =>
  `insert into eventing.fired_timers (subject, id, consumer, key, type)
   select subject, id, ${consumer}, key, type from ${rows} on conflict do nothing`;

/** A timer that is set again keeps the claim of the timer that it replaces, so it waits for a handler that is still running. */
export const namedTimersTable: QueueTable = {
  ...jobsColumns,
  kind: 'named-timers',
  of: (consumer) => `consumer = ${consumer} and key is not null`,
  key: 'key',
  keyType: 'text',
  hasKeyIn: (keys) => `id = any (array(select unnest(eventing.find_timer_ids(${keys}))))`,
  isSetByUsers: true,
  finish: (condition) =>
    `finished as (delete from eventing.jobs where ${condition} returning consumer, subject, id, key, type),
     fired as (${recordFired('finished', 'consumer')})`,
  moveTimes: (earlier) => `update eventing.jobs set ${earlier('due', 'first_failed_at')} where key is not null`,
};

interface TimerRow extends Omit<TimerFields, 'metadata'> {
  readonly metadata: string;
  /** In microseconds since 1970. */
  readonly due: number | string;
}

/** SQL: the time of a row as the service sees it after `advance`, in the form of `toISOString`. */
const plannedTime = (due: string): string =>
  isoTextOf(`(${due} + coalesce((select offset_ms from eventing.clock), 0) * interval '1 millisecond')`);

/**
 * The timers of the default consumer. They never become dead letters, and the handler's transaction deletes them. `metadata` also holds the
 * planned time and the state, because 0.2.0 would not reset new columns when it replaces a timer. No attribute of an event has a name with `_`.
 */
export const defaultTimersTable: QueueTable = {
  kind: 'timers',
  name: 'eventing.timers',
  of: (consumer) => `service = ${consumer}`,
  key: 'key',
  keyType: 'text',
  jobId: 'id::text',
  due: 'due',
  retryAt: 'due',
  lease: 'claimed_until',
  // After a crash, another process fires the timers within 5 seconds.
  claimMs: 3_500,
  isSetByUsers: true,
  bytes: 'octet_length(data::text)',
  columns: `type, subject, data::text as data, (metadata - '_postponed' - '_under')::text as metadata`,
  toMessage: (row: TimerRow, { offsetMs }) => {
    const due = new Date(Number(row.due) / 1_000 + offsetMs);
    return { body: Buffer.from(bodyOfTimer({ ...row, due, metadata: JSON.parse(row.metadata) as object })) };
  },
  state: `(metadata -> '_postponed')::text`,
  // Event-sourced services and 0.2.0 store no planned time, so it is saved before `due` changes.
  setState: (state) =>
    `metadata = jsonb_build_object('time', ${plannedTime('due')}) || (metadata - '_postponed')
       || jsonb_strip_nulls(jsonb_build_object('_postponed', (${state})::jsonb))`,
  afterLastFailure: 'hold',
  isRetrying: (delays) => `rounds between 1 and ${delays}`,
  isWanted: (consumer) => isHandledLive(consumer),
  moveTimes: (earlier) => `update eventing.timers set ${earlier('due')}`,
};
