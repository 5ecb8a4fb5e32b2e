import { withDeadline } from '../core/background.js';
import type { CloudEvent } from '../core/event.js';
import type { EventBus, Inbox, Problem, Processor, Receiver, Subscription } from '../core/ports.js';
import { Places } from '../handling/places.js';
import { Prefetch, type PrefetchOptions } from '../handling/prefetch.js';
import { batchesThrottleAfter, processorOfBatches } from '../handling/processor.js';
import type { Failed, RetryPolicy } from '../handling/retries.js';
import { Scheduler, type Work } from '../handling/scheduler.js';
import { Watchdog } from '../handling/watchdog.js';
import type { ServiceLog } from '../outbox/log.js';
import { findUnclaimedSubject } from '../postgres/held-events.js';
import { countWaitingEvents, hasOpenSubjects } from '../postgres/held-subjects.js';
import { probeInbox } from '../postgres/inbox.js';
import { OrderedQueue } from '../postgres/ordered-queue.js';
import { findUnclaimedTimer } from '../postgres/timer-rows.js';
import { counterOf, type Labels, recordDuration } from './metrics.js';

export interface ConsumerDefinition {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly name: string;
  readonly patterns: readonly string[];
  readonly policy: RetryPolicy;
  readonly inbox: Pick<Inbox, 'countTry' | 'forgetTries'>;
  readonly events: Work;
  /** Handles a timer and deletes it. Needs `places`. */
  readonly timers?: Work | undefined;
  /** For handlers that can be slow. Without it, one batch follows the other, as the shop's store needs it. */
  readonly places?: PrefetchOptions;
  readonly ordered?: boolean;
  readonly exchange?: string | undefined;
  readonly timeoutMs?: number | undefined;
  readonly throttleAfter?: number;
}

interface Surroundings {
  readonly log: ServiceLog;
  readonly bus: EventBus;
  readonly onFailure: (outcome: Failed, event: CloudEvent | undefined) => void;
  readonly onError: (error: unknown) => void;
}

const batchSize = 200;
const milliseconds = { broker: 1_000, check: 1_000 };

/** Connects the queue of a consumer to its handlers. */
export class RunningConsumer {
  readonly labels: Labels;
  /** Present when timers take the places of this consumer. */
  readonly timers: { readonly process: Processor; readonly maxSlow: number; readonly isPaused: () => boolean } | undefined;
  readonly watchdog: Watchdog;
  /** Grows whenever handlers have run. */
  revision = 0;
  private readonly scheduler: Scheduler;
  private readonly process: Processor;
  private readonly prefetch: Prefetch | undefined;
  private readonly places: Places | undefined;
  private readonly ordered: OrderedQueue | undefined;
  private receiver: Receiver | undefined;
  private checking: NodeJS.Timeout | undefined;
  private drained: Promise<void> | undefined;
  private lastInQueue = 0;

  constructor(
    readonly definition: ConsumerDefinition,
    private readonly surroundings: Surroundings,
  ) {
    const { name, places, timers, throttleAfter = batchesThrottleAfter } = definition;
    const { log, onFailure, onError } = surroundings;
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
    const isBusy = (): boolean => this.scheduler.held > 0 || this.ordered?.isReceiving === true;
    const watchdog = new Watchdog({ name, probe: () => probeInbox(database), isBusy, onSuspension: this.regulate, onError });
    const scheduler = new Scheduler({ ...definition, throttleAfter, concurrency: places?.concurrency ?? 1, watchdog, onAttempt });
    const events = { ...definition.events, onOutcome };
    [this.watchdog, this.scheduler] = [watchdog, scheduler];
    if (!places) {
      this.process = processorOfBatches(scheduler, events);
      return;
    }
    this.prefetch = new Prefetch(places, this.regulate);
    this.places = new Places({ ...places, scheduler, prefetch: this.prefetch, onError });
    const process = this.places.processorOf(events);
    const isPaused = (): boolean => watchdog.isSuspended;
    this.timers = timers && { process: this.places.processorOf(timers), maxSlow: places.concurrency, isPaused };
    if (definition.ordered) {
      const capacity = (): number => this.limit;
      this.ordered = new OrderedQueue({
        ...events,
        database,
        consumer: name,
        process,
        capacity,
        hasFreePlace: () => this.places?.hasFreePlace === true,
        park: this.park,
        watchdog,
        onError,
      });
    }
    this.process = this.ordered?.receive ?? process;
  }

  get attached(): boolean {
    return (this.receiver?.attached ?? false) && !this.watchdog.isSuspended;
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
    this.checking ??= setInterval(() => this.check(), milliseconds.check).unref();
    this.receiver = await this.surroundings.bus.subscribe(subscription);
    this.regulate();
  }

  start(): void {
    this.ordered?.start();
  }

  async drain(): Promise<void> {
    clearInterval(this.checking);
    await Promise.all([this.receiver?.drain(), this.ordered?.drain()]);
    await (this.drained ??= this.scheduler.drain());
  }

  /** Returns the number of handlers that it has aborted. */
  abandon(): number {
    return this.scheduler.abandon();
  }

  /** Counts the messages that wait for a place. Resolves with null when the broker does not answer within a second. */
  waiting(): Promise<number | null> {
    const { name } = this.definition;
    const count = async (): Promise<number> =>
      (await this.inQueue()) + (this.ordered ? await countWaitingEvents(this.surroundings.log.database, name) : 0);
    return withDeadline(count(), milliseconds.broker, () => null).catch(() => null);
  }

  async isIdle(): Promise<boolean> {
    if (this.ordered && (await hasOpenSubjects(this.surroundings.log.database, this.definition.name))) return false;
    return this.places?.isIdle ?? true;
  }

  /** Tells the watchdog about work that waits and does not arrive. Never rejects. */
  async lookForBacklog(): Promise<void> {
    const { log } = this.surroundings;
    const look = async (source: string, ms: Promise<number | undefined> | undefined): Promise<void> =>
      this.watchdog.sawBacklog(source, await ms?.catch(() => undefined));
    await Promise.all([
      withDeadline(this.inQueue(), milliseconds.broker, () => undefined).catch(() => undefined),
      look('table', this.ordered && findUnclaimedSubject(log.database, this.definition.name)),
      look('timers', this.timers && findUnclaimedTimer(log)),
    ]);
  }

  problems(): readonly Problem[] {
    const { watchdog, scheduler } = this;
    const message = watchdog.isSuspended
      ? watchdog.suspension
      : (this.refusal?.message ?? `${this.definition.name} is not connected to its queue, and receives no events.`);
    return [
      ...(this.attached ? [] : [{ code: 'consumer_detached', message }]),
      ...(this.receiver?.problems?.() ?? []),
      ...(scheduler.hasRunningHandler ? scheduler.problems() : watchdog.problems()),
    ];
  }

  private get limit(): number {
    return this.watchdog.isSuspended ? 0 : (this.prefetch?.value ?? 2 * batchSize);
  }

  /** A queue that gets shorter is read by another instance. */
  private async inQueue(): Promise<number> {
    const count = await this.surroundings.bus.waiting(this.definition.name);
    this.watchdog.sawBacklog('queue', count > 0 && count >= this.lastInQueue ? 0 : undefined);
    return (this.lastInQueue = count);
  }

  private check(): void {
    this.watchdog.check();
    if (this.places) this.prefetch?.review(this.places);
  }

  /** Applies a change of the prefetch, or of the suspension. */
  private readonly regulate = (): void => {
    const { isSuspended } = this.watchdog;
    this.receiver?.limit?.(this.ordered && !isSuspended ? 2 * batchSize : this.limit);
    this.ordered?.wake();
    if (!isSuspended) return;
    this.scheduler.giveBack();
    this.places?.release();
  };

  private readonly park: NonNullable<Receiver['park']> = async (message, failure, signal) => {
    if (!this.receiver?.park) throw new Error('this bus cannot store dead letters of an ordered consumer');
    await this.receiver.park(message, failure, signal);
  };
}
