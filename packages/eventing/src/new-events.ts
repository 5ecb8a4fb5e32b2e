import type { EventSchemas, SchemaOf, Schemas } from './consumer.js';
import type { NewExtensions } from './core/extensions.js';
import type { InputOf, Schema } from './core/validation.js';

export interface NewEvent<Type extends string = string, Data = object> {
  readonly type: Type;
  /** What the event is about, such as an order's id. Events of one subject are published in order. */
  readonly subject: string;
  readonly data: Data;
  /** The `id` that handlers see. A consumer handles the events of a service with equal ids once, but every timer. Default: a new UUID. */
  readonly eventId?: string | undefined;
  /** The `correlationid` that handlers see. Default: that of the event that is being handled, or a new UUID. */
  readonly correlationId?: string | undefined;
  /** CloudEvents extensions, such as `{ tenant: 'acme' }`. They replace those of the option `extensions` with the same names. */
  readonly extensions?: NewExtensions | undefined;
}

export interface NewTimer<Type extends string = string, Data = object> extends NewEvent<Type, Data> {
  /** Unique within the service: the same key replaces a timer. */
  readonly key: string;
  readonly at: Date;
  readonly inMs?: undefined;
  /** The name of a consumer of this service, which may run in another process. Default: the handlers of `eventing.on`. */
  readonly consumer?: string | undefined;
}

/** A timer that is due after a delay. */
export interface NewTimerIn<Type extends string = string, Data = object> extends Omit<NewTimer<Type, Data>, 'at' | 'inMs'> {
  /** Milliseconds from now, by the clock of the database. */
  readonly inMs: number;
  readonly at?: undefined;
}

/** The data that a schema accepts. Without a schema, any JSON object. */
export type DataToPublish<Of extends Schema | undefined> = Of extends Schema ? InputOf<Of> : object;

/** An event for `publish`. In a list of events, the data of each must fit its own type. */
export type EventToPublish<Events extends Schemas, Type extends string> = Events extends EventSchemas
  ? NewEvent<Type> & (Type extends string ? NewEvent<Type, DataToPublish<SchemaOf<Events, Type>>> : never)
  : NewEvent<Type>;
