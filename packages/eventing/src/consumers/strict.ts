import type { DataToPublish, EventToPublish, TimerToSchedule } from './new-events.js';
import type { WithExtensions } from '../core/extensions.js';
import type {
  BatchContext,
  ContextWithoutTransaction,
  EventConsumer,
  EventConsumerWithoutTransaction,
  EventSchemas,
  EventToHandle,
  JobContext,
  SchemaOf,
} from '../engine/consumer-types.js';

/**
 * `true` if the pattern matches the type, and otherwise `never`. End both with a dot:
 * `PatternMatches<'order.*.', 'order.paid.'>`.
 */
export type PatternMatches<Pattern, Type> = Pattern extends `${infer First}.${infer Rest}`
  ? First extends '#'
    ? PatternMatches<Rest, Type> | (Type extends `${string}.${infer Others}` ? PatternMatches<Pattern, Others> : never)
    : Type extends `${First extends '*' ? string : First}.${infer Others}`
      ? PatternMatches<Rest, Others>
      : never
  : Type extends ''
    ? true
    : never;

/** The types of `events` that a pattern matches. */
export type TypesOf<Events extends EventSchemas, Pattern extends string = '#'> = {
  [Type in keyof Events & string]: true extends PatternMatches<`${Pattern}.`, `${Type}.`> ? Type : never;
}[keyof Events & string];

/** `Pattern` if it matches a type in `events`. Otherwise all known types, so that the compiler suggests them. */
export type KnownPattern<Events extends EventSchemas, Pattern extends string> = Pattern extends unknown
  ? [string extends Pattern ? never : TypesOf<Events, Pattern>] extends [never]
    ? keyof Events & string
    : Pattern
  : never;

/**
 * The event that a handler of a strict service receives, such as `EventOf<typeof events, 'invoice.created'>`. For a pattern, it is
 * the union of the matching events.
 */
export type EventOf<Events extends EventSchemas, Pattern extends string = '#'> = {
  [Type in keyof Events & string]: WithExtensions<EventToHandle<Events, Type> & { readonly type: Type }>;
}[TypesOf<Events, Pattern>];

/** An event for `publish` of a strict service. */
export type NewEventOf<Events extends EventSchemas, Type extends string> = { readonly type: keyof Events } & EventToPublish<
  Events,
  Type
>;

/** A timer for `schedule` of a strict service. */
export type NewTimerOf<Events extends EventSchemas, Type extends string> = { readonly type: keyof Events } & TimerToSchedule<
  Type,
  DataToPublish<SchemaOf<Events, Type>>
>;

/** A consumer of a strict service. */
export interface StrictConsumer<Tx, Events extends EventSchemas> extends EventConsumer<Tx, Events> {
  on<Type extends keyof Events & string>(
    type: Type,
    handler: (event: EventOf<Events, Type>, tx: Tx, context: JobContext) => unknown,
  ): this;
  on<Pattern extends string>(
    type: KnownPattern<Events, Pattern>,
    handler: (event: EventOf<Events, Pattern>, tx: Tx, context: JobContext) => unknown,
  ): this;
  onBatch<Type extends keyof Events & string>(
    type: Type,
    handler: (events: EventOf<Events, Type>[], tx: Tx, context: BatchContext) => unknown,
  ): this;
  onBatch<Pattern extends string>(
    type: KnownPattern<Events, Pattern>,
    handler: (events: EventOf<Events, Pattern>[], tx: Tx, context: BatchContext) => unknown,
  ): this;
}

/** A consumer of a strict service with `transaction: false`. */
export interface StrictConsumerWithoutTransaction<Tx, Events extends EventSchemas> extends EventConsumerWithoutTransaction<
  Tx,
  Events
> {
  on<Type extends keyof Events & string>(
    type: Type,
    handler: (event: EventOf<Events, Type>, context: ContextWithoutTransaction<Tx> & JobContext) => unknown,
  ): this;
  on<Pattern extends string>(
    type: KnownPattern<Events, Pattern>,
    handler: (event: EventOf<Events, Pattern>, context: ContextWithoutTransaction<Tx> & JobContext) => unknown,
  ): this;
}
