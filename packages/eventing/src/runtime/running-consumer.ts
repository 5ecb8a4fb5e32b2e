import type { RateLimit } from '../consumer.js';
import { withDeadline } from '../core/background.js';
import type { CloudEvent } from '../core/event.js';
import type { EventBus, Inbox, Problem, Processor, Receiver, Subscription } from '../core/ports.js';
import { type DeclaredSchedule, Schedules } from '../cron/schedules.js';
import { Places } from '../handling/places.js';
import { Prefetch, type PrefetchOptions } from '../handling/prefetch.js';
import { batchesThrottleAfter, processorOfBatches } from '../handling/processor.js';
import { done, type Failed, release, type RetryPolicy } from '../handling/retries.js';
import { Scheduler, type Work } from '../handling/scheduler.js';
import { Watchdog } from '../handling/watchdog.js';
import type { ServiceLog } from '../outbox/log.js';
import type { Backlog } from '../postgres/backlogs.js';
import type { ClaimLoop } from '../postgres/claim-loop.js';
import { storeDeadLetter } from '../postgres/dead-letters.js';
import { probeInbox } from '../postgres/inbox.js';
import { type Job, Jobs } from '../postgres/jobs.js';
import { readMsUntilDue } from '../postgres/moved-time.js';
import { NamedTimers } from '../postgres/named-timers.js';
import { OrderedQueue } from '../postgres/ordered-queue.js';
import { TableQueue } from '../postgres/table-queue.js';
import { findUnclaimedTimer } from '../postgres/timer-rows.js';
import { isCopiedTo } from '../transports/rabbitmq/messages.js';
import { Flow } from './flow.js';
import { counterOf, type Labels, recordDuration } from './metrics.js';

export interface ConsumerDefinition {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly name: string;
  /** Empty when it has only schedules. Then it needs no queue, and leaves events and timers to other instances. */
  readonly patterns: readonly string[];
  readonly policy: RetryPolicy;
  readonly inbox: Pick<Inbox, 'countTry' | 'forgetTries'>;
  readonly events: Work;
  /** Handles a timer and deletes it. Needs `places`. */
  readonly timers?: Work | undefined;
  /** As `timers`, for a named consumer. */
  readonly namedTimers?: Work | undefined;
  /** Need `places`. */
  readonly schedules?: readonly DeclaredSchedule[];
  /** For handlers that can be slow. Without it, one batch follows the other, as the shop's store needs it. */
  readonly places?: PrefetchOptions;
  /** Needs `places`. */
  readonly batchBy?: readonly string[] | undefined;
  readonly ordered?: boolean;
  readonly exchange?: string | undefined;
  readonly timeoutMs?: number | undefined;
  readonly throttleAfter?: number;
  /** Needs `places`. */
  readonly rateLimit?: RateLimit | undefined;
}

interface Surroundings {
  readonly log: ServiceLog;
  /** Undefined when all events come through the tables. */
  readonly bus: EventBus | undefined;
  readonly loop: ClaimLoop;
  /** Whether relays fill its tables. Then an instance with other options can have made them ordered. */
  readonly isFilled: boolean;
  /** The id of its queue in the database. */
  readonly queueId: () => string | undefined;
  /** How far tests have moved the time. */
  readonly offsetMs: () => number;
  readonly readBacklog: (consumer: string) => Promise<Backlog>;
  readonly onFailure: (outcome: Failed, event: CloudEvent | undefined) => void;
  readonly onError: (error: unknown) => void;
}

/** What keeps a consumer in one instance from working, and for how many milliseconds. */
export interface Outlook {
  readonly consumer: string;
  readonly isBusy: boolean;
  /** Until stored work is due, and a pause has ended. */
  readonly dueMs: number;
  /** Until the rate limit has a slot for the work in hand. */
  readonly limitedMs: number;
}

const batchSize = 200;
const milliseconds = { broker: 1_000, check: 1_000 };

/** Connects a consumer's handlers to its queue on the bus, and to its tables. */
export class RunningConsumer {
  readonly labels: Labels;
  /** Present when timers take the places of this consumer. */
  readonly timers: { readonly process: Processor; readonly maxSlow: number; readonly isPaused: () => boolean } | undefined;
  readonly watchdog: Watchdog;
  readonly flow: Flow;
  /** Grows whenever handlers have run. */
  revision = 0;
  readonly schedules: Schedules;
  private readonly scheduler: Scheduler;
  private readonly process: Processor;
  private readonly prefetch: Prefetch | undefined;
  private readonly places: Places | undefined;
  private readonly ordered: OrderedQueue | undefined;
  private readonly jobs: TableQueue<Job>;
  private readonly namedTimers: TableQueue<Job> | undefined;
  private receiver: Receiver | undefined;
  private checking: NodeJS.Timeout | undefined;
  private drained: Promise<void> | undefined;
  private lastInQueue = 0;

  constructor(
    readonly definition: ConsumerDefinition,
    private readonly surroundings: Surroundings,
  ) {
    const {
      name,
      places,
      batchBy,
      timers,
      namedTimers,
      schedules: declared = [],
      throttleAfter = batchesThrottleAfter,
    } = definition;
    const { log, loop, isFilled, offsetMs, onFailure, onError } = surroundings;
    const { service, database } = log;
    this.labels = name === service ? { service } : { service, consumer: name };
    const counter = (outcome: string) => counterOf('ordermill_messages_total', { ...this.labels, outcome });
    const counters = { done: counter('done'), retry: counter('retry'), park: counter('park'), release: counter('release') };
    const onOutcome: Work['onOutcome'] = (outcome, event) => {
      counters[outcome.type].value += 1;
      if ('failure' in outcome) onFailure(outcome, event);
    };
    const onAttempt = (seconds: number): void => {
      this.revision += 1;
      recordDuration(this.labels, seconds);
    };
    const isBusy = (): boolean => this.scheduler.held > 0 || this.flow.overflow.isStoring || this.ordered?.isReceiving === true;
    const watchdog = new Watchdog({ name, probe: () => probeInbox(database), isBusy, onSuspension: this.regulate, onError });
    const events = { ...definition.events, onOutcome };
    this.flow = new Flow({
      database,
      loop,
      consumer: name,
      rateLimit: definition.rateLimit,
      decode: events.decode,
      watchdog,
      places: () => this.places,
      jobs: () => this.jobs,
      isInMemory: () => this.receiver?.isInMemory === true,
      onChange: this.regulate,
      onError,
    });
    const { pause, limiter, overflow } = this.flow;
    const concurrency = places?.concurrency ?? 1;
    const scheduler = new Scheduler({ ...definition, throttleAfter, concurrency, watchdog, pause, limiter, onAttempt });
    [this.watchdog, this.scheduler] = [watchdog, scheduler];
    this.prefetch = places && new Prefetch(places, this.regulate);
    const own = places && this.prefetch && new Places({ ...places, batchBy, scheduler, prefetch: this.prefetch, onError });
    const process = own?.processorOf(events) ?? processorOfBatches(scheduler, events);
    const isPaused = (): boolean => this.limit === 0;
    const hasFreePlace = own && ((): boolean => own.hasFreePlace);
    const reading = { loop, process, capacity: () => this.limit, hasFreePlace, watchdog, onError };
    this.places = own;
    this.timers = own && timers && { process: own.processorOf(timers), maxSlow: places.concurrency, isPaused };
    const processorOf = (work: Work): Processor => own?.processorOf({ ...work, onOutcome }) ?? process;
    this.schedules = new Schedules({ ...reading, database, consumer: name, declared, offsetMs, processorOf });
    const jobs = new Jobs(database, name, this.hasHandlers ? 'jobs' : 'redriven-runs', {
      onClaimed: (time) => overflow.reach(time),
      broker: () => (this.receiver?.isInMemory ? undefined : this.receiver),
    });
    this.jobs = new TableQueue(jobs, { ...reading, process: this.schedules.withRedrives(process) });
    if (namedTimers && this.hasHandlers) {
      const table = new NamedTimers(database, service, name, (due) => this.expectTimer(due));
      this.namedTimers = new TableQueue(table, { ...reading, process: processorOf(namedTimers) });
      log.onCommit(({ nextTimer, consumer }) => void (consumer === name && this.expectTimer(nextTimer)));
    }
    if (own && this.hasHandlers && (definition.ordered === true || (isFilled && name !== service)))
      this.ordered = new OrderedQueue({ ...events, ...reading, database, consumer: name, park: this.park });
    this.process = this.withoutCopies(definition.ordered && this.ordered ? this.ordered.receive : overflow.around(process));
  }

  get attached(): boolean {
    const isReceiving = this.bus ? this.receiver?.attached === true : this.jobs.attached;
    return isReceiving && !this.watchdog.isSuspended;
  }

  get refusal(): Error | undefined {
    return this.receiver?.refusal;
  }

  async attach(): Promise<void> {
    const { name, patterns, policy, ordered = false, exchange } = this.definition;
    const subscription: Subscription = {
      service: name,
      patterns,
      process: this.process,
      batchSize,
      retryDelays: policy.delays,
      ordered,
      ...(exchange !== undefined && { exchange }),
      ...(this.prefetch && !ordered && { prefetch: this.prefetch.value }),
    };
    await this.flow.pause.start();
    // It was drained meanwhile.
    if (!this.jobs.attached) return;
    this.checking ??= setInterval(() => this.check(), milliseconds.check).unref();
    this.receiver = await this.bus?.subscribe(subscription);
    this.regulate();
  }

  start(): void {
    for (const part of [this.jobs, this.namedTimers, this.schedules]) part?.start();
    this.ordered?.queue.start();
  }

  /** Messages that are due now were added to its tables. */
  expect(): void {
    (this.definition.ordered && this.ordered ? this.ordered.queue : this.jobs).expect();
  }

  /** A timer of this named consumer is due at this time, in milliseconds since 1970. */
  expectTimer(due: number): void {
    this.namedTimers?.expect(due);
  }

  async drain(): Promise<void> {
    clearInterval(this.checking);
    const parts = [this.receiver, this.jobs, this.namedTimers, this.schedules, this.ordered?.queue, this.flow.pause];
    await Promise.all(parts.map(async (part) => part?.drain()));
    await (this.drained ??= this.scheduler.drain());
    await this.flow.limiter?.drain();
  }

  /** Returns the number of handlers that it has aborted. */
  abandon(): number {
    return this.scheduler.abandon();
  }

  /** Counts the messages that wait for a place. Resolves with null when the broker does not answer within a second. */
  waiting(): Promise<number | null> {
    const { name } = this.definition;
    const count = async (): Promise<number> => {
      const [inQueue, { waiting }] = await Promise.all([this.inQueue(), this.surroundings.readBacklog(name)]);
      return inQueue + waiting;
    };
    return withDeadline(count(), milliseconds.broker, () => null).catch(() => null);
  }

  get isIdle(): boolean {
    return this.places?.isIdle ?? true;
  }

  /** Moves the retries that wait in memory to the database. */
  async storeRetries(): Promise<void> {
    await this.receiver?.handOverRetries?.(this.flow.overflow.storeRetries);
  }

  /** For `advance`, which can move only the times in the database. */
  async lookAhead(): Promise<Outlook> {
    const { definition, flow, hasHandlers, surroundings } = this;
    const { name: consumer, policy } = definition;
    await this.storeRetries();
    const limitedMs = (await flow.limiter?.askNow()) ?? 0;
    const isBusy = surroundings.loop.isSettling || (limitedMs > 0 ? this.scheduler.hasAttempts : !this.isIdle);
    const work = { consumer, hasHandlers, schedules: this.schedules.names, timerDelays: this.timers && policy.delays.length };
    return { consumer, isBusy, limitedMs, dueMs: isBusy ? 0 : await readMsUntilDue(surroundings.log.database, work) };
  }

  /** Tells the watchdog about work that waits and does not arrive. Never rejects. */
  async lookForBacklog(): Promise<void> {
    if (!this.hasHandlers) return;
    const { log, readBacklog } = this.surroundings;
    const look = async (source: string, ms: Promise<number | undefined> | undefined): Promise<void> =>
      this.watchdog.sawBacklog(source, await ms?.catch(() => undefined));
    await Promise.all([
      withDeadline(this.inQueue(), milliseconds.broker, () => undefined).catch(() => undefined),
      look(
        'table',
        readBacklog(this.definition.name).then(({ unclaimedMs }) => unclaimedMs),
      ),
      look('timers', this.timers && findUnclaimedTimer(log)),
    ]);
  }

  problems(): readonly Problem[] {
    const { watchdog, scheduler } = this;
    const message = watchdog.isSuspended
      ? watchdog.suspension
      : (this.refusal?.message ?? `${this.definition.name} is not connected to its queue, and receives no events.`);
    // Each knows of copies that are refused. The receiver also stores the dead letters of the tables, and names its queue.
    const readers = [this.receiver, this.jobs, this.namedTimers, this.schedules, this.ordered?.queue];
    return [
      ...(this.attached ? [] : [{ code: 'consumer_detached', message }]),
      ...(readers.map((reader) => reader?.problems?.() ?? []).find((found) => found.length > 0) ?? []),
      ...(scheduler.hasRunningHandler ? scheduler.problems() : watchdog.problems()),
    ];
  }

  private get limit(): number {
    return this.watchdog.isSuspended || this.flow.pause.isPaused ? 0 : (this.prefetch?.value ?? batchSize);
  }

  /** A broker keeps the messages that this consumer cannot take. Those in memory, and those of an ordered consumer, go on to the tables. */
  private get limitOfBus(): number {
    if (this.watchdog.isSuspended) return 0;
    if (this.definition.ordered) return 2 * batchSize;
    if (this.flow.isDiverting) return this.receiver?.isInMemory ? batchSize : 0;
    return this.prefetch?.value ?? 2 * batchSize;
  }

  private get hasHandlers(): boolean {
    return this.definition.patterns.length > 0;
  }

  private get bus(): EventBus | undefined {
    return this.hasHandlers ? this.surroundings.bus : undefined;
  }

  /** A queue that gets shorter is read by another instance. */
  private async inQueue(): Promise<number> {
    const count = (await this.bus?.waiting(this.definition.name)) ?? 0;
    this.watchdog.sawBacklog('queue', count > 0 && count >= this.lastInQueue ? 0 : undefined);
    return (this.lastInQueue = count);
  }

  private check(): void {
    this.watchdog.check();
    this.flow.check();
    if (this.places) this.prefetch?.review(this.places);
  }

  /** Applies a change of the prefetch, the suspension or the flow. */
  private readonly regulate = (): void => {
    this.receiver?.limit?.(this.limitOfBus);
    this.surroundings.loop.wake();
    if (!this.watchdog.isSuspended) return;
    this.scheduler.giveBack();
    this.flow.giveBack();
  };

  /** While a consumer changes to RabbitMQ, a message can say that the tables have it too. Two instances must not handle both at once. */
  private withoutCopies(process: Processor): Processor {
    return (messages, signal) => {
      const queue = this.surroundings.queueId();
      if (!messages.some((message) => isCopiedTo(message, queue))) return process(messages, signal);
      const fresh = messages.filter((message) => !isCopiedTo(message, queue));
      return process(fresh, signal).then((outcomes) =>
        messages.map((message) => (fresh.includes(message) ? (outcomes[fresh.indexOf(message)] ?? release) : done)),
      );
    };
  }

  private readonly park: NonNullable<Receiver['park']> = async (message, failure, signal) => {
    if (this.receiver?.park) await this.receiver.park(message, failure, signal);
    else await storeDeadLetter(this.surroundings.log.database, this.definition.name, message, failure);
  };
}
