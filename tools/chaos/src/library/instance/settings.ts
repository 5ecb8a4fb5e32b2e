// What a run tells its instances. This folder imports nothing from outside it, so that a copy runs on another build of the library.

export const clientNames = ['pg', 'typeorm', 'knex', 'kysely', 'drizzle', 'drizzle on postgres.js', 'prisma'] as const;
export type ClientName = (typeof clientNames)[number];

export interface Settings {
  /** Such as `ledger-2#5`: the fifth process of that instance. */
  readonly process: string;
  readonly service: string;
  readonly namespace: string;
  readonly client: ClientName;
  readonly databaseUrl: string;
  /** A URL, or `postgres`. */
  readonly broker: string;
  /** The module that creates a Prisma client. */
  readonly prisma: string;
  /** Of the run. It has the journal. */
  readonly directory: string;
  readonly stopTimeoutMs: number;
  readonly consumers: readonly PlannedConsumer[];
  /** Adds the saga, and the timers that renew themselves. */
  readonly hasSagas: boolean;
  /** An instance of an earlier deploy: its `sequenceConsumer` is not ordered, and its schedule has another pattern. */
  readonly isOld: boolean;
  readonly publishesLoad: boolean;
}

/** The name that a plan has for the consumer of `eventing.on`. */
export const defaultConsumer = 'default';

/** An ordered consumer that is idle when an old instance starts. `start()` refuses to turn off `ordered` while events are held. */
export const sequenceConsumer = 'sequence';

export interface RateLimit {
  readonly max: number;
  readonly perMs: number;
}

export interface PlannedConsumer {
  readonly name: string;
  readonly takesBatches: boolean;
  readonly options: {
    readonly concurrency: number;
    readonly retry: { readonly attempts: number; readonly delays: readonly number[] };
    readonly timeoutMs: number;
    readonly transaction?: false;
    readonly ordered?: true;
    readonly batchSize?: number;
    readonly prefetch?: number;
    readonly rateLimit?: RateLimit;
    readonly group?: { readonly by: string; readonly concurrency: number; readonly rateLimit: RateLimit };
    readonly priorityBy?: string;
    readonly trackJobs?: true;
  };
  readonly handlers: readonly PlannedHandler[];
  /** With it, each handler runs on a schedule that has the name of its pattern. The runs take these behaviours in turn. */
  readonly runs?: readonly EventData['behaviours'][];
}

/** The time between two runs of a schedule. */
export const runEachSeconds = 3;

export const keyOfRun = (plannedTime: number): string => `run-${plannedTime}`;
export const plannedTimeOf = (key: string): number | undefined => (key.startsWith('run-') ? Number(key.slice(4)) : undefined);

export interface PlannedHandler {
  /** Unique within its consumer, over all versions. */
  readonly name: string;
  readonly pattern: string;
}

export interface PlannedEvent {
  readonly type: string;
  readonly subject: string;
  readonly data: EventData;
}

export interface EventData {
  /** Names the event in the journal and in the tables. */
  readonly key: string;
  /** By consumer. */
  readonly behaviours: Readonly<Record<string, Behaviour>>;
  /** The handler publishes this event. */
  readonly next?: NextEvent;
  /** For an event of the saga. With `throws`, its step fails once. */
  readonly saga?: { readonly deadlineMs: number; readonly throws: boolean };
  readonly renewal?: Renewal;
  /** The extensions of a job, whose `eventId` is its key. */
  readonly job?: { readonly tenant: string; readonly priority: number };
  /** The handler cancels this job. */
  readonly cancels?: { readonly consumer: string; readonly eventId: string; readonly source: string };
}

/** A request to set or cancel the timer whose key is the subject of the event. */
export interface Renewal {
  /** Null cancels the timer. */
  readonly consumer: string | null;
  /** Whether each round sets the next one before its work, or after it. */
  readonly setsFirst: boolean;
  /** The number of calls of the first round that throw. */
  readonly failures: number;
}

export const renewalRounds = 6;
export const renewalConsumers = { requests: 'plans', named: 'renewals', withoutTransaction: 'renewal-calls' } as const;
export const renewalTypes = { requested: 'renewal.requested', due: 'renewal.due' } as const;

/** All versions have the saga, and the consumer that takes its commands. */
export const sagaConsumers = { saga: 'trip', partner: 'partner' } as const;

export const sagaTypes = {
  requested: 'trip.requested',
  reserved: 'seat.reserved',
  charged: 'card.charged',
  declined: 'card.declined',
} as const;

/** With `inMs` it is a timer, by default for the default consumer. */
export interface NextEvent extends Omit<PlannedEvent, 'subject'> {
  readonly inMs?: number;
  readonly consumer?: string;
}

export const behaviourKinds = [
  'throws',
  'throws PermanentError',
  'throws in Promise.all',
  'hides a failed statement',
  'hangs',
  'hangs in a statement',
  'writes after its timeout',
  'writes after it returns',
  'sets its role',
  'is slow',
  'throws RetryAfter',
  'throws RetryAfter, and pauses',
] as const;

export interface Behaviour {
  readonly kind: (typeof behaviourKinds)[number];
  readonly handler: string;
  /** The number of calls, over all instances, that behave so. */
  readonly times: number;
  /** A handler without a transaction does it before it calls `transaction`. */
  readonly isEarly: boolean;
  /** How long a slow call takes, if not the usual time. */
  readonly ms?: number;
}

/** The patterns and types of a plan have two words, and no `#`. */
export const handlersFor = ({ handlers }: PlannedConsumer, type: string): readonly PlannedHandler[] =>
  handlers.filter(({ pattern }) => pattern.split('.').every((word, index) => word === '*' || word === type.split('.')[index]));

/** No key or constraint hides a repeated row. The role `tenant` has no rights in the schema `eventing`. */
export const tables = `
  create table sent (position serial, key text, type text, source text, subject text, at timestamptz, due timestamptz, consumer text);
  create table effects (position serial, consumer text, handler text, key text, call text, is_late boolean, at timestamptz);
  create table saga_effects (position serial, subject text, step text, type text, count integer, process text, at timestamptz);
  create table renewal_effects (
    position serial, subject text, request text, round integer, is_cancel boolean, shift_ms float8, is_superseded boolean, process text, at timestamptz);
  create index on renewal_effects (subject);
  create table cancellations (consumer text, key text, at timestamptz);
  create role tenant;
  grant insert on effects to tenant;
  grant usage on effects_position_seq to tenant`;
