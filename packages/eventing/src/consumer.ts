import type { CloudEvent } from './core/event.js';
import type { NewExtensions, WithExtensions } from './core/extensions.js';
import type { MessageProperties } from './core/ports.js';
import type { OutputOf, Schema } from './core/validation.js';
import type { Middleware } from './handling/middleware.js';

/** Schemas of event data by event type. */
export type EventSchemas = Readonly<Record<string, Schema>>;

/** The type of the option `events`. */
export type Schemas = EventSchemas | undefined;
/** The schema of a type, or undefined. */
export type SchemaOf<Events extends Schemas, Type extends string> = Events extends EventSchemas
  ? Type extends keyof Events
    ? Events[Type]
    : undefined
  : undefined;
/** The data that a schema returns. */
// oxlint-disable-next-line typescript/no-explicit-any -- without a schema the handler says what it expects
export type DataToHandle<Of extends Schema | undefined> = Of extends Schema ? OutputOf<Of> : any;
/** The event that a handler gets, such as `EventToHandle<typeof events, 'invoice.created'>`. Without a schema, its data is `any`. */
export type EventToHandle<Events extends Schemas, Type extends string> = CloudEvent<DataToHandle<SchemaOf<Events, Type>>>;

export interface RetryOptions {
  /** Calls without a pause, and as many again after each delay: 1 to 100. Default 3. */
  readonly attempts?: number | undefined;
  /** Up to 100 delays in milliseconds, each at most 14 days. They vary by 20 %. Default `[1000, 10000, 60000]`. */
  readonly delays?: readonly number[] | undefined;
}

export interface RateLimit {
  /** Handler calls: 1 to 1,000,000,000. */
  readonly max: number;
  /** From 1 millisecond to 31 days. */
  readonly perMs: number;
}

/** Options of every consumer. `createEventing` takes them for the default consumer. */
export interface HandlingOptions {
  /** Handler calls at once in one instance: 1 to 10,000. Default 6. */
  readonly concurrency?: number | undefined;
  /** How often a failing handler runs before its event becomes a dead letter. */
  readonly retry?: RetryOptions | undefined;
  /** Aborts `signal`, rolls back, and counts as a failed attempt. Default 60,000; none for the default consumer. */
  readonly timeoutMs?: number | undefined;
  /** Events that one instance takes ahead, running ones included: 1 to 20,000. Default: twice what its places hold, and more while events are fast. */
  readonly prefetch?: number | undefined;
  /** At most `max` handler calls begin in any `perMs`, over all instances, retries included. Other events wait. Default: no limit. */
  readonly rateLimit?: RateLimit | undefined;
}

export interface ConsumerOptions extends HandlingOptions {
  /** False: handlers hold no connection, and can run again after a crash. Default true. */
  readonly transaction?: boolean | undefined;
  /** The most events for one call of an `onBatch` handler: 1 to 10,000. Default 100. */
  readonly batchSize?: number | undefined;
  /** Names of extensions, such as `['tenant']`. A batch holds only events with equal values for them. */
  readonly batchBy?: readonly string[] | undefined;
  /** Events of one source and subject take effect in the order in which they were published. Default false. */
  readonly ordered?: boolean | undefined;
  /** An exchange that exists. The patterns of the handlers are bound to it. Default: the exchange of the namespace. */
  readonly exchange?: string | undefined;
  /** Reads a message of your own format. It can run several times for one message. If it throws, the message is a dead letter. */
  readonly decode?: ((message: ReceivedMessage) => DecodedEvent) | undefined;
}

/** A message as it was first published, also after a retry or redrive. */
export interface ReceivedMessage {
  readonly body: Buffer;
  readonly routingKey: string;
  readonly properties: MessageProperties & { readonly headers: Readonly<Record<string, unknown>> };
}

export interface DecodedEvent {
  /** With `source`, it identifies the event. A message without one is a dead letter. */
  readonly id: string | undefined;
  readonly type: string;
  readonly data: unknown;
  /** Default: the id. */
  readonly subject?: string | undefined;
  /** Default: `/` and the name of the exchange. */
  readonly source?: string | undefined;
  /** Default: now. */
  readonly time?: string | Date | undefined;
  /** Such as a tenant from a header. */
  readonly extensions?: NewExtensions | undefined;
}

export interface CronOptions {
  /** Five fields, or six with seconds first. */
  readonly pattern: string;
  /** Such as `Europe/Berlin`. Default UTC. */
  readonly timeZone?: string | undefined;
  /** What runs after a gap: the last missed time (default), the last 100 in order, or none. */
  readonly missed?: 'latest' | 'all' | 'skip' | undefined;
}

/** The run of a schedule. `time` is its planned time, and `type` and `subject` are the name of the schedule. */
export type CronEvent = CloudEvent<Record<string, never>>;

export interface BatchContext {
  /** Aborted after `timeoutMs`, and when `stop` has waited in vain. Pass it to calls of other systems. */
  readonly signal: AbortSignal;
}

export interface HandlerContext extends BatchContext {
  /** Counts from 1 over all deliveries of the event. */
  readonly attempt: number;
}

export interface ContextWithoutTransaction<Tx> extends HandlerContext {
  /**
   * Commits `work` with the record that the event was handled, so that `work` takes effect once. Call it at most once, as the last step.
   * Resolves with undefined, without running `work`, when another instance has handled the event meanwhile.
   */
  readonly transaction: <Result>(work: (tx: Tx) => Result | PromiseLike<Result>) => Promise<Result | undefined>;
}

/** Handlers with their own queue, inbox records, retries and dead letters. They are all added by `on`, or all by `onBatch`. */
export interface EventConsumer<Tx, Events extends Schemas = undefined> {
  /** As `on` of the service. */
  on<Type extends string>(
    type: Type,
    handler: (event: WithExtensions<EventToHandle<Events, Type>>, tx: Tx, context: HandlerContext) => unknown,
  ): this;
  /** Adds a handler for the events that have gathered, without repeats, in one transaction. A batch that fails is split. */
  onBatch<Type extends string>(
    type: Type,
    handler: (events: WithExtensions<EventToHandle<Events, Type>>[], tx: Tx, context: BatchContext) => unknown,
  ): this;
  /** As `cron` of the service, with the options of this consumer. */
  cron(name: string, options: CronOptions, handler: (event: CronEvent, tx: Tx, context: HandlerContext) => unknown): this;
  /** As `use` of the service, for this consumer only. */
  use(middleware: Middleware<Tx>): this;
}

/** A consumer with `transaction: false`. */
export interface EventConsumerWithoutTransaction<Tx, Events extends Schemas = undefined> {
  /** Adds a handler that holds no connection. An event that was handled before is not passed to it. */
  on<Type extends string>(
    type: Type,
    handler: (event: WithExtensions<EventToHandle<Events, Type>>, context: ContextWithoutTransaction<Tx>) => unknown,
  ): this;
  /** As `cron` of the service, with the options of this consumer. */
  cron(name: string, options: CronOptions, handler: (event: CronEvent, context: ContextWithoutTransaction<Tx>) => unknown): this;
  /** As `use` of the service, for this consumer only. Where several handlers match an event, it wraps each of them. */
  use(middleware: Middleware<Tx>): this;
}
