import type { Problem, Processor } from '../core/ports.js';
import { Prefetch } from '../engine/prefetch.js';
import { processorOfBatches } from '../engine/processor.js';
import { Scheduler } from '../engine/scheduler.js';
import { Slots } from '../engine/slots.js';
import { Slowdown } from '../engine/slowdown.js';
import type { Work } from '../engine/tasks.js';
import { TimerPriority } from '../engine/timer-priority.js';
import { Watchdog } from '../engine/watchdog.js';
import { probeInbox } from '../postgres/inbox.js';
import { Backpressure, type BackpressureOptions } from './backpressure.js';
import { ClaimBudget } from './claim-budget.js';
import type { ConsumerCounts } from './consumer-counts.js';
import type { ConsumerDefinition } from './sources.js';

interface Dependencies extends Pick<BackpressureOptions, 'database' | 'loop' | 'events' | 'isInMemory' | 'onChange' | 'onError'> {
  /** Whether messages of the bus wait to be stored for an ordered consumer. */
  readonly isReceiving: () => boolean;
  readonly counts: ConsumerCounts;
  /** How far tests have moved the time. */
  readonly offsetMs: () => number;
}

/** The default of `throttleAfter`, which the shop's event-sourced services use. */
const defaultThrottleAfter = 10;

/** The parts of a consumer that run its handlers and limit how much work it takes, wherever that work comes from. */
export class ConsumerEngine {
  readonly watchdog: Watchdog;
  readonly backpressure: Backpressure;
  readonly scheduler: Scheduler;
  /** Present if the consumer claims from lanes. */
  readonly budget: ClaimBudget | undefined;
  /** Both are absent for the shop's event-sourced services, which handle one batch after another. */
  readonly prefetch: Prefetch | undefined;
  readonly slots: Slots | undefined;
  private readonly concurrency: number;
  private readonly timerPriority: TimerPriority;
  private readonly slowdown: Slowdown | undefined;

  constructor(
    private readonly definition: ConsumerDefinition,
    private readonly options: Dependencies,
  ) {
    const { places: slotOptions, policy } = definition;
    this.concurrency = slotOptions?.concurrency ?? 1;
    this.timerPriority = new TimerPriority(this.concurrency * policy.immediateTries);
    this.watchdog = this.createWatchdog();
    this.backpressure = this.createBackpressure();
    this.budget = this.createBudget();
    this.slowdown = this.createSlowdown();
    this.scheduler = this.createScheduler();
    this.prefetch = slotOptions && new Prefetch(slotOptions, options.onChange);
    this.slots = this.createSlots();
  }

  /** False while the consumer is suspended, paused, or held back by the suspect of a crash. */
  get isOpen(): boolean {
    const { watchdog, backpressure } = this;
    return !watchdog.isSuspended && !backpressure.pause.isPaused && !backpressure.isHeldBack;
  }

  get isIdle(): boolean {
    return this.slots?.isIdle ?? true;
  }

  processorOf(work: Work): Processor {
    return this.slots?.processorOf(work) ?? processorOfBatches(this.scheduler, work);
  }

  /** Call it every second. */
  check(): void {
    this.watchdog.check();
    this.backpressure.check();
    this.budget?.check();
    this.slowdown?.forgetQuietTypes();
    if (this.slots) this.prefetch?.review(this.slots);
  }

  /** Releases every message whose handler has not started. */
  releaseWaiting(): void {
    this.scheduler.runner.releaseWaiting();
    this.backpressure.releaseWaiting();
  }

  /** While a handler runs, work that waits for it is not stalled. */
  problems(): readonly Problem[] {
    const stalls = this.scheduler.runner.hasRunningHandler ? [] : this.watchdog.problems();
    return [...stalls, ...this.scheduler.runner.problems(), ...(this.slowdown?.problems() ?? [])];
  }

  private createWatchdog(): Watchdog {
    const { database, isReceiving, onChange, onError } = this.options;
    return new Watchdog({
      name: this.definition.name,
      probe: () => probeInbox(database),
      isBusy: () => this.scheduler.inFlight.held > 0 || this.backpressure.postponed.isStoring || isReceiving(),
      onSuspension: onChange,
      onError,
    });
  }

  private createBackpressure(): Backpressure {
    const { name, rateLimit, events, places: slotOptions, lanes } = this.definition;
    return new Backpressure({
      ...this.options,
      consumer: name,
      rateLimit,
      watchdog: this.watchdog,
      timerPriority: this.timerPriority,
      decode: events.decode,
      slots: () => this.slots,
      sharesWork: slotOptions?.prefetch === undefined,
      storesAll: lanes !== undefined,
    });
  }

  private createBudget(): ClaimBudget | undefined {
    const { lanes, places: slotOptions } = this.definition;
    if (!lanes || !slotOptions) return undefined;
    return new ClaimBudget({
      ...slotOptions,
      slots: () => this.slots,
      scheduler: () => this.scheduler,
      onResume: () => this.options.loop.wake(),
    });
  }

  private createSlowdown(): Slowdown | undefined {
    const { name, throttleAfter: afterFailures = defaultThrottleAfter } = this.definition;
    if (afterFailures === Infinity) return undefined;
    const now = (): number => performance.now() + this.options.offsetMs();
    return new Slowdown({ name, afterFailures, concurrency: this.concurrency, now });
  }

  private createScheduler(): Scheduler {
    const { name, policy, inbox, timeoutMs, defersTimeouts } = this.definition;
    return new Scheduler({
      name,
      policy,
      inbox,
      timeoutMs,
      defersTimeouts,
      slowdown: this.slowdown,
      watchdog: this.watchdog,
      pause: this.backpressure.pause,
      limiter: this.backpressure.limiter,
      timerPriority: this.timerPriority,
      onStart: this.budget?.noteStart,
      onAttempt: this.options.counts.countAttempt,
    });
  }

  private createSlots(): Slots | undefined {
    const { places: slotOptions, batchKeyOf } = this.definition;
    if (!slotOptions || !this.prefetch) return undefined;
    return new Slots({
      ...slotOptions,
      batchKeyOf,
      scheduler: this.scheduler,
      prefetch: this.prefetch,
      timerPriority: this.timerPriority,
      onSaturation: this.options.onChange,
      onFinished: this.budget?.noteFinished,
      onError: this.options.onError,
    });
  }
}
