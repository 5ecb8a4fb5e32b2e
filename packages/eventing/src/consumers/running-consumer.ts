import { withDeadline } from '../core/background.js';
import type { CloudEvent } from '../core/event.js';
import { counterOf, type Labels, type Reading, recordDuration } from '../core/metrics.js';
import type { EventBus, Problem, Processor, Receiver, Subscription } from '../core/ports.js';
import { Prefetch } from '../engine/prefetch.js';
import { batchesThrottleAfter, processorOfBatches } from '../engine/processor.js';
import { done, type Failed, release } from '../engine/retries.js';
import { Scheduler, type Work } from '../engine/scheduler.js';
import { Slots } from '../engine/slots.js';
import { Turns } from '../engine/turns.js';
import { Watchdog } from '../engine/watchdog.js';
import type { ServiceLog } from '../outbox/log.js';
import { probeInbox } from '../postgres/inbox.js';
import type { ClaimLoop } from '../queue/claim-loop.js';
import { readMsUntilDue } from '../queue/counts.js';
import { eventsTable } from '../queue/events.js';
import { orderedTable } from '../queue/ordered.js';
import { QueueReader } from '../queue/reader.js';
import type { QueueTable } from '../queue/table.js';
import { isCopiedTo } from '../transports/rabbitmq/messages.js';
import { beforeDeadLetterOf, withBeforeDeadLetter } from './before-dead-letters.js';
import { CatchUp } from './catch-up.js';
import { ClaimBudget } from './claim-budget.js';
import type { TimersOptions } from './event-sourced-timers.js';
import { Flow } from './flow.js';
import { OrderedIntake } from './ordered-intake.js';
import { type ConsumerContext, type ConsumerDefinition, type ConsumerExtension, sourcesOf, type WorkSource } from './sources.js';

interface Dependencies {
  readonly log: ServiceLog;
  readonly namespace: string;
  /** Undefined when all events come through the tables. */
  readonly bus: EventBus | undefined;
  readonly loop: ClaimLoop;
  /** Whether relays write to the consumer's tables. If so, an instance with other options may have made its queue ordered. */
  readonly isFilled: boolean;
  /** The id of its queue in the database. */
  readonly queueId: () => string | undefined;
  /** How far tests have moved the time. */
  readonly offsetMs: () => number;
  /** Asks the features what they add to the consumer. */
  readonly extend: (consumer: ConsumerContext) => readonly ConsumerExtension[];
  /** Like the functions of the same names in queue/counts.ts, but the consumers of a service share one statement. */
  readonly countWaiting: (consumer: string) => Promise<number>;
  readonly readWaitingMs: (consumer: string) => Promise<Readonly<Record<string, number | null>>>;
  readonly onFailure: (outcome: Failed, event: CloudEvent | undefined) => void;
  readonly onTimerFailure: TimersOptions['onFailure'];
  readonly onError: (error: unknown) => void;
}

/** How long a consumer in one instance has nothing to do, in milliseconds, and why. */
export interface NextDue {
  readonly consumer: string;
  readonly isBusy: boolean;
  /** Until stored work is due, and a pause has ended. */
  readonly dueMs: number;
  /** Until the rate limit allows the work that is in flight. */
  readonly limitedMs: number;
}

const batchSize = 200;
const milliseconds = { broker: 1_000, check: 1_000 };

/** Connects a consumer's handlers to its queue on the bus, and to a reader for each of its tables. */
export class RunningConsumer {
  readonly labels: Labels;
  readonly watchdog: Watchdog;
  readonly flow: Flow;
  /** Increases whenever handlers have run. */
  revision = 0;
  private readonly scheduler: Scheduler;
  private readonly prefetch: Prefetch | undefined;
  private readonly slots: Slots | undefined;
  private readonly budget: ClaimBudget | undefined;
  private readonly readers: ReadonlyMap<WorkSource, QueueReader>;
  private readonly intake: OrderedIntake | undefined;
  private readonly catchUp: CatchUp | undefined;
  /** Takes the messages of the bus. */
  private readonly receive: Processor;
  private receiver: Receiver | undefined;
  private checking: NodeJS.Timeout | undefined;
  private isDraining = false;
  private drained: Promise<void> | undefined;
  private lastInQueue = 0;

  constructor(
    readonly definition: ConsumerDefinition,
    private readonly dependencies: Dependencies,
  ) {
    const {
      name: consumer,
      places,
      policy,
      batchBy,
      rateLimit,
      deadlineTypes = [],
      throttleAfter = batchesThrottleAfter,
    } = definition;
    const { log, namespace, loop, offsetMs, onTimerFailure, onError } = dependencies;
    const { service, database } = log;
    const onChange = this.applyLimits;
    const concurrency = places?.concurrency ?? 1;
    const turns = new Turns(concurrency * policy.immediateTries);
    this.labels = consumer === service ? { service } : { service, consumer };
    const onOutcome = this.outcomeListener();
    const events = { ...definition.events, onOutcome };

    const isBusy = (): boolean => this.scheduler.held > 0 || this.flow.overflow.isStoring || this.intake?.isReceiving === true;
    const watchdog = (this.watchdog = new Watchdog({
      name: consumer,
      probe: () => probeInbox(database),
      isBusy,
      onSuspension: onChange,
      onError,
    }));
    const common = { database, consumer, loop, watchdog, onError };
    this.flow = new Flow({
      ...common,
      rateLimit,
      turns,
      decode: events.decode,
      slots: () => this.slots,
      sharesWork: places?.prefetch === undefined,
      events: () => this.readerOf(eventsTable),
      isInMemory: () => this.receiver?.isInMemory === true,
      storesAll: definition.lanes !== undefined,
      onChange,
    });
    const { pause, limiter, overflow } = this.flow;
    this.budget =
      definition.lanes &&
      places &&
      new ClaimBudget({ ...places, slots: () => this.slots, scheduler: () => this.scheduler, onResume: () => loop.wake() });
    const { budget } = this;
    const scheduler = (this.scheduler = new Scheduler({
      ...definition,
      throttleAfter,
      concurrency,
      watchdog,
      pause,
      limiter,
      turns,
      onStart: budget?.noteStart,
      onAttempt: this.onAttempt,
    }));
    const prefetch = (this.prefetch = places && new Prefetch(places, onChange));
    const slots = (this.slots =
      places &&
      prefetch &&
      new Slots({
        ...places,
        batchBy,
        scheduler,
        prefetch,
        turns,
        onSaturation: onChange,
        onFinished: budget?.noteFinished,
        onError,
      }));
    const isOpen = (): boolean => !watchdog.isSuspended && !pause.isPaused && !this.flow.isHeldBack;
    const catchUp = (this.catchUp =
      deadlineTypes.length > 0
        ? new CatchUp({
            database,
            namespace,
            service,
            consumer,
            bus: this.bus,
            deadlineTypes,
            isOpen,
            isAttached: () => this.attached,
          })
        : undefined);

    // Work that is retried forever reports its failures as timer failures, once they are stored.
    const processorOf = (work: Work): Processor => {
      const counted = { ...work, onOutcome: work.finalReasons ? this.outcomeListener(false) : onOutcome };
      return slots?.processorOf(counted) ?? processorOfBatches(scheduler, counted);
    };
    const process = processorOf(events);
    const context: ConsumerContext = {
      definition,
      process,
      processorOf,
      expect: (table) => this.readerOf(table)?.expect(),
      beforeDeadLetter: async (message, failure) => (await beforeDeadLetter?.(message, failure)) ?? true,
      watchdog,
      onError,
    };
    const extensions = dependencies.extend(context);
    const beforeDeadLetter = beforeDeadLetterOf(extensions);
    const readsOrdered = slots !== undefined && (definition.ordered === true || (dependencies.isFilled && consumer !== service));
    const reading = {
      ...common,
      offsetMs,
      capacity: () => this.limit,
      budget,
      beforeDeadLetter,
      hasFreeSlot: slots && ((): boolean => slots.hasFreeSlot),
      broker: () => (this.receiver?.isInMemory ? undefined : this.receiver),
    };
    const sources = sourcesOf(context, {
      extensions,
      loop,
      budget,
      wake: (table) => this.readerOf(table)?.wake(),
      readsOrdered,
      overflow,
      catchUp,
      onTimerFailure,
    });
    this.readers = new Map(sources.map((source) => [source, new QueueReader({ ...reading, ...source })]));

    const ordered = definition.ordered ? this.readerOf(orderedTable) : undefined;
    this.intake = ordered && new OrderedIntake({ ...events, reader: ordered, watchdog });
    const ofBus = beforeDeadLetter ? withBeforeDeadLetter(process, beforeDeadLetter, policy, onError) : process;
    const receive = this.withoutCopies(this.intake?.receive ?? overflow.around(ofBus));
    this.receive = catchUp?.aroundEvents(receive) ?? receive;
    log.onCommit(({ nextTimer, consumer: owner = service }) => void (owner === consumer && this.expect('timers', nextTimer)));
  }

  get attached(): boolean {
    const isReceiving = this.bus ? this.receiver?.attached === true : !this.isDraining;
    return isReceiving && !this.watchdog.isSuspended;
  }

  get refusal(): Error | undefined {
    return this.receiver?.refusal;
  }

  async attach(): Promise<void> {
    const { name, patterns, policy, ordered = false, exchange, lanes } = this.definition;
    const subscription: Subscription = {
      service: name,
      patterns,
      process: this.receive,
      batchSize,
      retryDelays: policy.delays,
      ordered,
      ...(exchange !== undefined && { exchange }),
      ...(this.prefetch && !ordered && { prefetch: lanes ? this.limitOfBus : this.prefetch.value }),
    };
    await this.flow.pause.start();
    if (this.isDraining) return;
    this.checking ??= setInterval(() => this.check(), milliseconds.check).unref();
    this.receiver = await this.bus?.subscribe(subscription);
    this.applyLimits();
  }

  start(): void {
    for (const reader of this.readers.values()) reader.start();
  }

  /** Events were added to its tables, or a timer was set. `due` is in milliseconds since 1970. */
  expect(kind: 'queue' | 'timers', due = Date.now()): void {
    for (const [{ wakesOn }, reader] of this.readers) {
      if (wakesOn !== kind) continue;
      if (kind === 'timers') reader.expectSet(due);
      else reader.expect();
    }
  }

  async drain(): Promise<void> {
    this.isDraining = true;
    clearInterval(this.checking);
    await Promise.all([this.receiver, this.flow.pause, ...this.readers.values()].map(async (part) => part?.drain()));
    await (this.drained ??= this.scheduler.drain());
    await this.flow.limiter?.drain();
  }

  /** Returns the number of handlers that it has aborted. */
  abandon(): number {
    return this.scheduler.abandon();
  }

  /** Counts the messages that wait for a slot. Resolves with null when the broker or the database does not answer within a second. */
  waiting(): Promise<number | null> {
    const counts = Promise.all([this.inQueue(), this.dependencies.countWaiting(this.definition.name)]);
    return withDeadline(
      counts.then(([inQueue, stored]) => inQueue + stored),
      milliseconds.broker,
      () => null,
    ).catch(() => null);
  }

  get isIdle(): boolean {
    return this.slots?.isIdle ?? true;
  }

  /** Moves the retries that wait in memory to the database. */
  async storeRetries(): Promise<void> {
    await this.receiver?.handOverRetries?.(this.flow.overflow.storeRetries);
  }

  /** For `advance`, which can move only the times in the database. */
  async lookAhead(): Promise<NextDue> {
    const { name: consumer, policy } = this.definition;
    const { log, loop } = this.dependencies;
    await this.storeRetries();
    const limitedMs = (await this.flow.limiter?.askNow()) ?? 0;
    const isBusy = loop.isSettling || (limitedMs > 0 ? this.scheduler.hasAttempts : !this.isIdle);
    const readers = [...this.readers].map(([{ table }, { store }]) => ({ table, reader: store.reader.bind(store) }));
    return {
      consumer,
      isBusy,
      limitedMs,
      dueMs: isBusy ? 0 : await readMsUntilDue(log.database, consumer, readers, policy.delays.length),
    };
  }

  /** Tells the watchdog about work that is waiting in a queue or table but is not reaching this instance. Never rejects. */
  async lookForBacklog(): Promise<void> {
    if (!this.hasHandlers) return;
    const [waitingMs] = await Promise.all([
      this.dependencies.readWaitingMs(this.definition.name).catch(() => undefined),
      withDeadline(this.inQueue(), milliseconds.broker, () => undefined).catch(() => undefined),
    ]);
    // In lanes, a due job may be waiting for its group's limits.
    for (const { table, createStore } of this.readers.keys())
      if (!createStore) this.watchdog.sawBacklog(table.kind, waitingMs?.[table.kind] ?? undefined);
  }

  problems(): readonly Problem[] {
    const { watchdog, scheduler } = this;
    const { name } = this.definition;
    const detached = watchdog.isSuspended
      ? watchdog.suspension
      : (this.refusal?.message ?? `${name} is not connected to its queue, and receives no events.`);
    const heldBack = `${name} is not taking work in this instance, because an event that was running during a crash has to run alone to find out whether it caused the crash. Other instances continue.`;
    // The receiver and the readers can all report refused copies. The receiver comes first, because it also stores the readers' dead
    // letters and its message names the queue.
    const refusals = [this.receiver, ...this.readers.values()].map((reader) => reader?.problems?.() ?? []);
    return [
      ...(this.attached ? [] : [{ code: 'consumer_detached', message: detached }]),
      ...(this.flow.isHeldBack ? [{ code: 'crash_isolation', message: heldBack }] : []),
      ...(refusals.find((found) => found.length > 0) ?? []),
      ...(scheduler.hasRunningHandler ? scheduler.problems() : watchdog.problems()),
      ...scheduler.timeoutProblems(),
    ];
  }

  private readerOf(table: QueueTable): QueueReader | undefined {
    return [...this.readers.values()].find(({ options }) => options.table === table);
  }

  private get limit(): number {
    if (this.watchdog.isSuspended || this.flow.isClosed) return 0;
    return Math.min(this.prefetch?.value ?? batchSize, this.budget?.capacity ?? Infinity);
  }

  /**
   * The prefetch for the bus. A broker keeps the messages that this consumer cannot take, but messages in memory and those of a
   * consumer that stores all its messages must still flow into the tables.
   */
  private get limitOfBus(): number {
    if (this.watchdog.isSuspended) return 0;
    if (this.definition.ordered === true || this.definition.lanes) return 2 * batchSize;
    if (this.flow.isDiverting) return this.receiver?.isInMemory ? batchSize : 0;
    return this.prefetch?.value ?? 2 * batchSize;
  }

  private get hasHandlers(): boolean {
    return this.definition.patterns.length > 0;
  }

  private get bus(): EventBus | undefined {
    return this.hasHandlers ? this.dependencies.bus : undefined;
  }

  /** Counts the messages in the queue. A shrinking queue is not a backlog, because another instance is reading it. */
  private async inQueue(): Promise<number> {
    const count = (await this.bus?.waiting(this.definition.name)) ?? 0;
    this.watchdog.sawBacklog('queue', count > 0 && count >= this.lastInQueue ? 0 : undefined);
    return (this.lastInQueue = count);
  }

  private check(): void {
    this.watchdog.check();
    this.flow.check();
    this.budget?.check();
    this.catchUp?.check();
    if (this.slots) this.prefetch?.review(this.slots);
  }

  private outcomeListener(reportsFailures = true): Work['onOutcome'] {
    const counter = (outcome: string): Reading => counterOf('ordermill_messages_total', { ...this.labels, outcome });
    const counters = { done: counter('done'), retry: counter('retry'), park: counter('park'), release: counter('release') };
    return (outcome, event) => {
      counters[outcome.type].value += 1;
      if (reportsFailures && 'failure' in outcome) this.dependencies.onFailure(outcome, event);
    };
  }

  private readonly onAttempt = (seconds: number): void => {
    this.revision += 1;
    recordDuration(this.labels, seconds);
  };

  /** Applies a change of the prefetch, the suspension or the flow. */
  private readonly applyLimits = (): void => {
    this.receiver?.limit?.(this.limitOfBus);
    this.dependencies.loop.wake();
    this.catchUp?.check();
    if (!this.watchdog.isSuspended) return;
    this.scheduler.releaseWaiting();
    this.flow.releaseWaiting();
  };

  /**
   * While a consumer is switching to RabbitMQ, an event can be both in its tables and on the broker. This skips the broker's copy,
   * so that two instances do not handle both copies at once.
   */
  private withoutCopies(process: Processor): Processor {
    return (messages, signal) => {
      const queue = this.dependencies.queueId();
      if (!messages.some((message) => isCopiedTo(message, queue))) return process(messages, signal);
      const fresh = messages.filter((message) => !isCopiedTo(message, queue));
      return process(fresh, signal).then((outcomes) =>
        messages.map((message) => (fresh.includes(message) ? (outcomes[fresh.indexOf(message)] ?? release) : done)),
      );
    };
  }
}
