import type {
  ConsumerOptions,
  EventSchemas,
  EventToHandle,
  HandlerContext,
  HandlingOptions,
  SchemaOf,
  Schemas,
} from '../consumer.js';
import type { WithExtensions } from '../core/extensions.js';
import type { InputOf, OutputOf, Schema } from '../core/validation.js';
import type { Middleware } from '../handling/middleware.js';
import type { DataToPublish } from '../new-events.js';
import type { EventOf, KnownPattern } from '../strict.js';

/** Options of a saga. The others are those of its consumer. */
export interface SagaOptions<Step extends string = string, State extends Schema | undefined = Schema | undefined>
  extends HandlingOptions, Pick<ConsumerOptions, 'ordered'> {
  /** The steps in which it waits for events. `done` and `failed` always exist. */
  readonly steps: readonly Step[];
  /** Checks and types the state, which is a JSON object. Without it, any object is valid. */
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

/** Handlers with one row for each subject. A step is one transaction, and the steps of a subject never overlap. */
export interface Saga<
  Tx,
  Events extends Schemas = undefined,
  Step extends string = string,
  State extends Schema | undefined = undefined,
> {
  /** The first event of this type for a subject starts its saga, if the handler calls `begin`. A second start is ignored and reported. */
  start<Type extends string>(
    type: Type,
    handler: (event: WithExtensions<EventToHandle<Events, Type>>, begin: BeginSaga<Tx, Events, Step, State>) => unknown,
  ): this;
  /** Adds the handler for a type or pattern in a step, or after the end. An event without a handler in the present step waits for a later one. */
  on<At extends Step | 'done' | 'failed', Type extends string>(
    step: At,
    type: Type,
    handler: (
      event: WithExtensions<EventToHandle<Events, Type>>,
      saga: [At] extends [Step] ? RunningSaga<Tx, Events, Step, State> : EndedSaga<Tx, Events, State>,
    ) => unknown,
  ): this;
  /** Runs when the deadline has passed, in any step. Without it, the saga then fails. */
  onDeadline(handler: (saga: RunningSaga<Tx, Events, Step, State>) => unknown): this;
  /** As `use` of the service, for this saga only. */
  use(middleware: Middleware<Tx>): this;
  /** Undefined unless the saga of this subject has started. Works without `start` of the service. */
  get(subject: string): Promise<SagaStatus<Step, State> | undefined>;
  /** Those that have been in their step the longest come first. */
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

/** What every handler of a saga gets. Its calls take effect when the handler has ended, in the handler's transaction. */
export interface SagaContext<
  Tx,
  Events extends Schemas,
  State extends Schema | undefined,
  Strict extends boolean = false,
> extends HandlerContext {
  readonly subject: string;
  /** As its schema returns it. Only `goTo` changes it. */
  readonly state: StateToRead<State>;
  /** The transaction of this step. */
  readonly tx: Tx;
  /** Publishes an event with the subject of the saga, and with the extensions of the event that has started it. */
  publish<Type extends SagaTypes<Events, Strict>>(type: Type, data: DataToPublish<SchemaOf<Events, Type>>): this;
}

/** A saga in one of its own steps. */
export interface RunningSaga<
  Tx,
  Events extends Schemas,
  Step extends string,
  State extends Schema | undefined,
  Strict extends boolean = false,
> extends SagaContext<Tx, Events, State, Strict> {
  readonly step: Step;
  /** Changes the step, and the fields of the state that `change` names. The step can be the present one. */
  goTo(step: Step, change?: Partial<StateToStore<State>>): this;
  /** Stores an event that is published if the saga fails. */
  undoWith<Type extends SagaTypes<Events, Strict>>(type: Type, data: DataToPublish<SchemaOf<Events, Type>>): this;
  /** Replaces the deadline, which holds over changes of step. Null removes it. */
  deadline(ms: number | null): this;
  /** Ends the saga in the step `done`. */
  done(): EndedSaga<Tx, Events, State, Strict>;
  /** Ends the saga in the step `failed`, and publishes what `undoWith` has stored, newest first. */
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
  /** Why it has failed. */
  readonly reason: string | null;
}

/** What `get` of a saga returns. */
export interface SagaStatus<Step extends string = string, State extends Schema | undefined = undefined> {
  readonly step: Step | 'done' | 'failed';
  /** As its schema returns it. A state that the schema refuses is given as it is stored. */
  readonly state: StateToRead<State>;
  readonly deadline: Date | null;
  /** Why it has failed. */
  readonly reason: string | null;
}

/** Options of `list` of a saga. */
export interface SagaListOptions<Step extends string = string> {
  /** Default: all steps, `done` and `failed` too. */
  readonly step?: Step | 'done' | 'failed' | undefined;
  /** The least time in the present step. */
  readonly olderThanMs?: number | undefined;
  /** 1 to 1,000. Default 100. */
  readonly limit?: number | undefined;
  /** The `nextCursor` of the page before. */
  readonly cursor?: string | null | undefined;
}

/** What `list` of a saga returns. */
export interface SagaPage<Step extends string = string, State extends Schema | undefined = undefined> {
  /** `since` is when the saga reached its step. */
  readonly data: readonly (SagaStatus<Step, State> & { readonly subject: string; readonly since: Date })[];
  /** A page can be short: only null ends the list. */
  readonly nextCursor: string | null;
}
