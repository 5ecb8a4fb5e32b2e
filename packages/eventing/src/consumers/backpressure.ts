import { randomUUID } from 'node:crypto';
import type { Queryable } from '../core/database-client.js';
import type { RateLimit } from '../engine/consumer-types.js';
import { heldBackMs } from '../engine/isolation.js';
import { RateLimiter } from '../engine/rate-limiter.js';
import type { Slots } from '../engine/slots.js';
import { type DecodedTask, maxWaitForSlotMs, type Work } from '../engine/tasks.js';
import type { TimerPriority } from '../engine/timer-priority.js';
import type { Watchdog } from '../engine/watchdog.js';
import { tokensOf } from '../postgres/rates.js';
import type { ClaimLoop } from '../queue/claim-loop.js';
import type { QueueReader } from '../queue/reader.js';
import { PauseSwitch } from './pause-switch.js';
import { PostponedMessageStore } from './postponed-message-store.js';

export interface BackpressureOptions extends Pick<Work, 'decode'> {
  readonly database: Queryable;
  readonly loop: ClaimLoop;
  readonly consumer: string;
  readonly rateLimit: RateLimit | undefined;
  readonly watchdog: Watchdog;
  readonly timerPriority: TimerPriority;
  readonly slots: () => Slots | undefined;
  /** Whether work that waits too long for a slot is left to other instances. False if the user has set `prefetch`. */
  readonly sharesWork: boolean;
  /** The reader of eventing.jobs, where postponed messages wait. */
  readonly events: () => QueueReader | undefined;
  /** Whether the messages of its bus wait in the memory of this process. */
  readonly isInMemory: () => boolean;
  /** Whether every message of the bus is stored before it is handled. */
  readonly storesAll: boolean;
  /** Called when the consumer may take more or fewer messages. */
  readonly onChange: () => void;
  readonly onError: (error: unknown) => void;
}

/** How long a message may wait in an instance. After that, all waiting messages are released together, so that they keep their order. */
const longestWaitMs = { limited: 15_000, inMemory: 30_000, otherwise: 300_000 };

/** Timers and runs of schedules are not released from the rate limiter, because a backlog of events could then overtake them again and again. */
const areEvents = (tasks: readonly DecodedTask[]): boolean => tasks[0]?.task.work.isUrgent !== true;

/** Holds back a consumer's work while it is paused, rate-limited or slow. Messages that would wait long are moved to PostgreSQL. */
export class Backpressure {
  readonly pause: PauseSwitch;
  readonly limiter: RateLimiter<readonly DecodedTask[]> | undefined;
  readonly postponed: PostponedMessageStore;
  /** True once a crash suspect has run alone for so long that this consumer should leave its work to other instances. */
  isHeldBack = false;

  constructor(private readonly options: BackpressureOptions) {
    const { database, consumer, rateLimit, watchdog } = options;
    this.pause = new PauseSwitch({ ...options, onChange: () => this.followPause() });
    this.postponed = new PostponedMessageStore({ ...options, isDiverting: () => this.isDiverting });
    this.limiter =
      rateLimit &&
      new RateLimiter({
        ...rateLimit,
        tokens: tokensOf(database, consumer, randomUUID(), rateLimit),
        favoursUrgent: () => options.timerPriority.favoursTimers,
        onFull: () => watchdog.progress(),
        onError: (error) => {
          watchdog.failed(error);
          options.onError(error);
        },
      });
  }

  /** Whether the consumer takes no work now. */
  get isClosed(): boolean {
    return this.pause.isPaused || this.isHeldBack || this.options.slots()?.isSaturated === true;
  }

  /** Whether the messages that the bus delivers now are moved to the table. */
  get isDiverting(): boolean {
    const { storesAll, isInMemory } = this.options;
    return storesAll || this.isClosed || this.postponed.isBehind || (this.limiter !== undefined && isInMemory());
  }

  /** Call it every second. */
  check(): void {
    const { limiter, options } = this;
    this.followIsolation();
    if ((this.pause.isPaused || this.isHeldBack) && !this.postponed.isStoring) options.watchdog.excuse();
    // Only a claim clears `isBehind`, and polling triggers none while the table is empty.
    if (this.postponed.isBehind) options.events()?.expect();
    if (options.sharesWork) options.slots()?.shed(performance.now() - maxWaitForSlotMs);
    const cutoff = performance.now() - this.maxWaitMs;
    const isLateInLimiter =
      limiter?.waiting.some((tasks) => areEvents(tasks) && tasks.some(({ task }) => task.since < cutoff)) === true;
    if (isLateInLimiter || options.slots()?.hasWaitedSince(cutoff)) this.releaseWaiting(areEvents);
  }

  /** Releases the messages that wait for a slot or for the rate limit. */
  releaseWaiting(leavesLimiter: (tasks: readonly DecodedTask[]) => boolean = () => true): void {
    this.limiter?.cancel(leavesLimiter);
    this.options.slots()?.release();
  }

  private get maxWaitMs(): number {
    if (this.limiter) return longestWaitMs.limited;
    return this.options.isInMemory() ? longestWaitMs.inMemory : longestWaitMs.otherwise;
  }

  private followIsolation(): void {
    const wasHeldBack = this.isHeldBack;
    this.isHeldBack = (heldBackMs() ?? 0) > maxWaitForSlotMs;
    if (this.isHeldBack === wasHeldBack) return;
    if (this.isHeldBack) this.releaseWaiting();
    this.options.onChange();
  }

  private followPause(): void {
    this.options.watchdog.excuse();
    if (this.pause.isPaused) this.releaseWaiting();
    else this.postponed.fallBehind();
    this.options.onChange();
  }
}
