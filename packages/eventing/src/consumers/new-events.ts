import type { NewExtensions } from '../core/extensions.js';
import type { InputOf, Schema } from '../core/validation.js';
import type { CronOptions, EventSchemas, SchemaOf, Schemas } from '../engine/consumer-types.js';

/** An event to publish. */
export interface NewEvent<Type extends string = string, Data = object> {
  readonly type: Type;
  /** What the event is about, such as the id of an order. Events with the same subject are published in order. */
  readonly subject: string;
  readonly data: Data;
  /**
   * The `id` that handlers see. If a service publishes two events with the same `eventId`, each consumer handles only the first.
   * Timers are not deduplicated in this way. Default: a new UUID.
   */
  readonly eventId?: string | undefined;
  /** The `correlationid` that handlers see. Default: that of the event being handled, or a new UUID outside a handler. */
  readonly correlationId?: string | undefined;
  /** CloudEvents extensions, such as `{ tenant: 'acme' }`. They override those from the service's option `extensions`. */
  readonly extensions?: NewExtensions | undefined;
}

/** A timer that is due at a given time. */
export interface NewTimer<Type extends string = string, Data = object> extends NewEvent<Type, Data> {
  /** Identifies the timer within the service. Scheduling the same key again replaces the timer. */
  readonly key: string;
  /** When the timer is due. */
  readonly at: Date;
  readonly inMs?: undefined;
  /** The consumer of this service that handles the timer. It may run in another process. Default: the handlers added with `eventing.on`. */
  readonly consumer?: string | undefined;
  /**
   * If the key already has a timer, `'replace'` (the default) replaces it, and `'keep'` leaves it waiting. With `'keep'`, if its
   * handler is already running, the new timer runs afterwards.
   *
   * @remarks
   * If the existing timer repeats, `'keep'` leaves it even while its handler runs. With `'keep'`, the existing timer is locked
   * only when you commit, so your open transaction does not delay it.
   */
  readonly ifExists?: 'replace' | 'keep' | undefined;
}

/**
 * A timer that repeats until it is cancelled or replaced.
 *
 * @remarks
 * In each run, the handler gets the timer's data and extensions, and `event.time` is the run's planned time.
 */
export interface NewRepeatingTimer<Type extends string = string, Data = object> extends Omit<
  NewTimer<Type, Data>,
  'at' | 'consumer'
> {
  /** The planned times, as for `eventing.cron`. */
  readonly cron: Pick<CronOptions, 'pattern' | 'timeZone'>;
  /** The consumer of this service that handles the runs. It may run in another process. */
  readonly consumer: string;
  readonly at?: undefined;
}

/** A timer of any kind. */
export type TimerToSchedule<Type extends string = string, Data = object> =
  | NewTimer<Type, Data>
  | NewTimerIn<Type, Data>
  | NewRepeatingTimer<Type, Data>;

/** A timer that is due after a delay. */
export interface NewTimerIn<Type extends string = string, Data = object> extends Omit<NewTimer<Type, Data>, 'at' | 'inMs'> {
  /** The delay in milliseconds, measured by the clock of the database. */
  readonly inMs: number;
  readonly at?: undefined;
}

/** The data that a schema accepts. Without a schema, any JSON object. */
export type DataToPublish<Of extends Schema | undefined> = Of extends Schema ? InputOf<Of> : object;

/** An event for `publish`. In a list of events, the data of each must fit its own type. */
export type EventToPublish<Events extends Schemas, Type extends string> = Events extends EventSchemas
  ? NewEvent<Type> & (Type extends string ? NewEvent<Type, DataToPublish<SchemaOf<Events, Type>>> : never)
  : NewEvent<Type>;
