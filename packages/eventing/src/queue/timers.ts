import { type CloudEvent, dataSchemaOf, timerSource } from '../core/event.js';
import type { Envelope } from '../core/ports.js';
import { envelopeOf, readMessage } from './stored-messages.js';
import { type QueueTable, usualClaimMs } from './table.js';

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
  // `data` is JSON already, so it is spliced in before the closing brace.
  return `${JSON.stringify(attributes).slice(0, -1)},"data":${data ?? JSON.stringify({ key })}}`;
};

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
  kind: 'named-timers',
  name: 'eventing.jobs',
  functions: 'named_timers',
  claimMs: usualClaimMs,
  isSetByUsers: true,
  hasKeyIn: (keys) => `id = any (array(select unnest(eventing.find_timer_ids(${keys}))))`,
  afterLastFailure: 'dead-letter',
  toMessage: readMessage,
  moveTimes: (earlier) => `update eventing.jobs set ${earlier('due', 'first_failed_at')} where key is not null`,
};

/** The timers of the default consumer. They never become dead letters, and the handler's transaction deletes them. */
export const defaultTimersTable: QueueTable = {
  kind: 'timers',
  name: 'eventing.timers',
  functions: 'timers',
  // After a crash, another process fires the timers within 5 seconds.
  claimMs: 3_500,
  isSetByUsers: true,
  hasKeyIn: (keys) => `key = any (${keys})`,
  isFinishedByHandler: true,
  afterLastFailure: 'hold',
  maxFailedDeliveries: (delays) => delays,
  toMessage: ({ key, id, due, body: data, envelope }, { offsetMs }) => {
    const fields = JSON.parse(envelope) as Pick<TimerFields, 'type' | 'subject' | 'metadata'>;
    return { body: Buffer.from(bodyOfTimer({ ...fields, key, id, data, due: new Date(Number(due) / 1_000 + offsetMs) })) };
  },
  moveTimes: (earlier) => `update eventing.timers set ${earlier('due')}`,
};
