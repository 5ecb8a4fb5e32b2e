import type { DataToPublish } from '../../consumers/new-events.js';
import type { WithExtensions } from '../../core/extensions.js';
import type { InputOf, OutputOf, Schema } from '../../core/validation.js';
import type {
  ConsumerOptions,
  EventSchemas,
  EventToHandle,
  HandlerContext,
  HandlingOptions,
  SchemaOf,
  Schemas,
} from '../../engine/consumer-types.js';
import type { Middleware } from '../../engine/middleware.js';
import type { EventOf, KnownPattern } from '../../consumers/strict.js';

/** The options of `eventing.saga`. The inherited options apply to the saga's consumer. */
export interface SagaOptions<Step extends string = string, State extends Schema | undefined = Schema | undefined>
  extends HandlingOptions, Pick<ConsumerOptions, 'ordered'> {
  /** The names of the steps in which the saga waits for events. The final steps `done` and `failed` always exist. */
  readonly steps: readonly Step[];
  /**
   * A schema that validates and types the state, which is a JSON object. Without a schema, any object is valid.
   *
   * @remarks
   * Any Standard Schema works. The state is stored as JSON, so a date becomes text, and a `Map`, `Set`, `BigInt`, `NaN` or
   * `Infinity` fails the step with an `InvalidValue`.
   *
   * The schema's defaults are not stored, so a default that changes, such as a new id, fails the step too. Pass such values
   * yourself.
   */
  readonly state?: State;
}

/** The state that `begin` and `goTo` take. */
// oxlint-disable-next-line typescript/no-explicit-any -- without a schema the handler says what it expects
export type StateToStore<State extends Schema | undefined> = State extends Schema ? InputOf<State> : Record<string, any>;

/** The state that a handler reads. */
export type StateToRead<State extends Schema | undefined> = Readonly<
  State extends Schema ? OutputOf<State> : StateToStore<undefined>
>;

/** The types that a saga can publish. `Strict` is the option `strict` of the service. */
export type SagaTypes<Events extends Schemas, Strict extends boolean> = Strict extends true ? keyof Events & string : string;

/** A process that keeps a step and a state for each subject. Each handler runs in one transaction, and the handlers of one subject never overlap. */
export interface Saga<
  Tx,
  Events extends Schemas = undefined,
  Step extends string = string,
  State extends Schema | undefined = undefined,
> {
  /**
   * Adds a handler that starts the saga of the event's subject by calling `begin`. A second start for the same subject is ignored
   * and reported.
   *
   * @remarks
   * If the event should start no saga, return without calling `begin`.
   */
  start<Type extends string>(
    type: Type,
    handler: (event: WithExtensions<EventToHandle<Events, Type>>, begin: BeginSaga<Tx, Events, Step, State>) => unknown,
  ): this;
  /**
   * Adds a handler for an event type or pattern in one step, which can also be `done` or `failed`. An event that has no handler
   * in the current step is kept for a later step.
   *
   * @remarks
   * - Such an early event is kept for as long as its saga runs. When a step can handle it, it gets a transaction of its own.
   * - If its handler fails, the early event is retried and dead-lettered as usual, and other early events continue. It also stays
   *   stored, so it is tried again at the next change of step.
   * - When the saga ends, its remaining early events and all later events go to the handlers for `done` or `failed`. Without
   *   a handler, a saga that is done only counts them. If the saga has failed, an answer that it has not handled before becomes a
   *   dead letter, because it may report work that must be undone.
   * - If an event finds no saga and is older than `retention.inboxMs`, its saga may have ended and expired, so `onError` is told.
   */
  on<At extends Step | 'done' | 'failed', Type extends string>(
    step: At,
    type: Type,
    handler: (
      event: WithExtensions<EventToHandle<Events, Type>>,
      saga: [At] extends [Step] ? RunningSaga<Tx, Events, Step, State> : EndedSaga<Tx, Events, State>,
    ) => unknown,
  ): this;
  /**
   * Sets the handler that runs when the deadline passes, in any step. Without this handler, the saga fails at its deadline.
   *
   * @remarks
   * After a start, an outage or a pause, a punctual answer may still be in the queue, so deadlines wait until the saga has caught
   * up. If several instances read from RabbitMQ, deadlines wait 3 more seconds, because another instance may have prefetched the
   * answer.
   */
  onDeadline(handler: (saga: RunningSaga<Tx, Events, Step, State>) => unknown): this;
  /** Adds middleware like `eventing.use`, for this saga only. */
  use(middleware: Middleware<Tx>): this;
  /** Reads the saga of a subject, or resolves with undefined if it has not started. Works without `eventing.start`. */
  get(subject: string): Promise<SagaStatus<Step, State> | undefined>;
  /** Lists sagas one page at a time, beginning with those that have been in their current step the longest. */
  list(filter?: SagaListOptions<Step>): Promise<SagaPage<Step, State>>;
}

/** A saga of a strict service. */
export interface StrictSaga<
  Tx,
  Events extends EventSchemas,
  Step extends string = string,
  State extends Schema | undefined = undefined,
> extends Saga<Tx, Events, Step, State> {
  start<Type extends keyof Events & string>(
    type: Type,
    handler: (event: EventOf<Events, Type>, begin: BeginSaga<Tx, Events, Step, State, true>) => unknown,
  ): this;
  start<Pattern extends string>(
    type: KnownPattern<Events, Pattern>,
    handler: (event: EventOf<Events, Pattern>, begin: BeginSaga<Tx, Events, Step, State, true>) => unknown,
  ): this;
  on<At extends Step | 'done' | 'failed', Type extends keyof Events & string>(
    step: At,
    type: Type,
    handler: (
      event: EventOf<Events, Type>,
      saga: [At] extends [Step] ? RunningSaga<Tx, Events, Step, State, true> : EndedSaga<Tx, Events, State, true>,
    ) => unknown,
  ): this;
  on<At extends Step | 'done' | 'failed', Pattern extends string>(
    step: At,
    type: KnownPattern<Events, Pattern>,
    handler: (
      event: EventOf<Events, Pattern>,
      saga: [At] extends [Step] ? RunningSaga<Tx, Events, Step, State, true> : EndedSaga<Tx, Events, State, true>,
    ) => unknown,
  ): this;
  onDeadline(handler: (saga: RunningSaga<Tx, Events, Step, State, true>) => unknown): this;
}

/** Starts the saga in a step, with its first state. */
export type BeginSaga<
  Tx,
  Events extends Schemas,
  Step extends string,
  State extends Schema | undefined,
  Strict extends boolean = false,
> = (
  step: Step,
  ...state: Partial<StateToStore<State>> extends StateToStore<State>
    ? [state?: StateToStore<State>]
    : [state: StateToStore<State>]
) => RunningSaga<Tx, Events, Step, State, Strict>;

/** What every handler of a saga receives. Calls of its methods take effect after the handler has returned, in the handler's transaction. */
export interface SagaContext<
  Tx,
  Events extends Schemas,
  State extends Schema | undefined,
  Strict extends boolean = false,
> extends HandlerContext {
  readonly subject: string;
  /** The current state, as its schema returns it. Use `goTo` to change it. */
  readonly state: StateToRead<State>;
  /** The transaction of this step. */
  readonly tx: Tx;
  /** Publishes an event with the saga's subject, and with the extensions of the event that started the saga. */
  publish<Type extends SagaTypes<Events, Strict>>(type: Type, data: DataToPublish<SchemaOf<Events, Type>>): this;
}

/** A saga that has started and not yet ended. */
export interface RunningSaga<
  Tx,
  Events extends Schemas,
  Step extends string,
  State extends Schema | undefined,
  Strict extends boolean = false,
> extends SagaContext<Tx, Events, State, Strict> {
  readonly step: Step;
  /** Moves the saga to a step, and merges `change` into the state. To change only the state, pass the current step. */
  goTo(step: Step, change?: Partial<StateToStore<State>>): this;
  /** Stores a compensating event, which is published if the saga fails. */
  undoWith<Type extends SagaTypes<Events, Strict>>(type: Type, data: DataToPublish<SchemaOf<Events, Type>>): this;
  /** Sets the deadline to `ms` milliseconds from now, replacing any earlier one. It stays in force when the step changes. Pass null to remove it. */
  deadline(ms: number | null): this;
  /** Ends the saga in the step `done`. */
  done(): EndedSaga<Tx, Events, State, Strict>;
  /** Ends the saga in the step `failed`, and publishes the events stored with `undoWith`, newest first. */
  fail(reason: string): EndedSaga<Tx, Events, State, Strict>;
}

/** A saga that has ended. It can still publish, and write with `tx`. */
export interface EndedSaga<
  Tx,
  Events extends Schemas,
  State extends Schema | undefined,
  Strict extends boolean = false,
> extends SagaContext<Tx, Events, State, Strict> {
  readonly step: 'done' | 'failed';
  /** Why the saga failed, or null if it did not fail. */
  readonly reason: string | null;
}

/** What `saga.get` returns. */
export interface SagaStatus<Step extends string = string, State extends Schema | undefined = undefined> {
  readonly step: Step | 'done' | 'failed';
  /** The state as its schema returns it. If the schema rejects the stored state, it is returned unchanged. */
  readonly state: StateToRead<State>;
  readonly deadline: Date | null;
  /** Why the saga failed, or null if it did not fail. */
  readonly reason: string | null;
}

/** The options of `saga.list`. */
export interface SagaListOptions<Step extends string = string> {
  /** Lists only the sagas in this step. Default: all steps, including `done` and `failed`. */
  readonly step?: Step | 'done' | 'failed' | undefined;
  /** Lists only the sagas that have been in their current step for at least this many milliseconds. */
  readonly olderThanMs?: number | undefined;
  /** The maximum size of the page: 1 to 1,000. Default 100. */
  readonly limit?: number | undefined;
  /** The `nextCursor` of the previous page. */
  readonly cursor?: string | null | undefined;
}

/** What `saga.list` returns. */
export interface SagaPage<Step extends string = string, State extends Schema | undefined = undefined> {
  /** The sagas on this page. `since` is when each saga reached its current step. */
  readonly data: readonly (SagaStatus<Step, State> & { readonly subject: string; readonly since: Date })[];
  /** The cursor of the next page, or null on the last page. A page with fewer sagas than `limit` is not necessarily the last. */
  readonly nextCursor: string | null;
}
