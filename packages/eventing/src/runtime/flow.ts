import { randomUUID } from 'node:crypto';
import type { RateLimit } from '../consumer.js';
import type { Queryable } from '../core/database-client.js';
import type { Places } from '../handling/places.js';
import { RateLimiter } from '../handling/rate-limiter.js';
import type { ReadJob, Work } from '../handling/scheduler.js';
import type { Watchdog } from '../handling/watchdog.js';
import type { ClaimLoop } from '../postgres/claim-loop.js';
import type { Job } from '../postgres/jobs.js';
import { slotsOf } from '../postgres/rates.js';
import type { TableQueue } from '../postgres/table-queue.js';
import { Overflow } from './overflow.js';
import { PauseSwitch } from './pause-switch.js';

interface FlowOptions extends Pick<Work, 'decode'> {
  readonly database: Queryable;
  readonly loop: ClaimLoop;
  readonly consumer: string;
  readonly rateLimit: RateLimit | undefined;
  readonly watchdog: Watchdog;
  readonly places: () => Places | undefined;
  readonly jobs: () => TableQueue<Job>;
  /** Whether the messages of its bus wait in the memory of this process. */
  readonly isInMemory: () => boolean;
  /** Called when the consumer may take more or fewer messages. */
  readonly onChange: () => void;
  readonly onError: (error: unknown) => void;
}

/** How long a message may wait in an instance. Then all that wait are given back, so that they keep their order. */
const longestWaitMs = { limited: 15_000, inMemory: 30_000, otherwise: 300_000 };

/** Timers and runs of schedules keep their turn at the rate limit. Otherwise a backlog of events could pass them again and again. */
const areEvents = (jobs: readonly ReadJob[]): boolean => jobs[0]?.job.work.isUrgent !== true;

/** Holds back the work of a consumer: during its pause, for its rate limit, and while it is slow. What waits for long waits in PostgreSQL. */
export class Flow {
  readonly pause: PauseSwitch;
  readonly limiter: RateLimiter<readonly ReadJob[]> | undefined;
  readonly overflow: Overflow;

  constructor(private readonly options: FlowOptions) {
    const { database, consumer, rateLimit, watchdog } = options;
    this.pause = new PauseSwitch({ ...options, onChange: () => this.followPause() });
    this.overflow = new Overflow({ ...options, isDiverting: () => this.isDiverting });
    this.limiter =
      rateLimit &&
      new RateLimiter({
        ...rateLimit,
        slots: slotsOf(database, consumer, randomUUID(), rateLimit),
        onFull: () => watchdog.progress(),
        onError: (error) => {
          watchdog.failed(error);
          options.onError(error);
        },
      });
  }

  /** Whether the messages that the bus delivers now are moved to the table. */
  get isDiverting(): boolean {
    return this.pause.isPaused || this.overflow.isBehind || (this.limiter !== undefined && this.options.isInMemory());
  }

  /** Call it every second. */
  check(): void {
    const { limiter, options } = this;
    if (this.pause.isPaused && !this.overflow.isStoring) options.watchdog.excuse();
    // Only a claim ends that state. After one that has failed, no poll asks for another if the table is empty.
    if (this.overflow.isBehind) options.jobs().expect();
    const time = performance.now() - longestWaitMs[limiter ? 'limited' : options.isInMemory() ? 'inMemory' : 'otherwise'];
    const isLate = limiter?.waiting.some((jobs) => areEvents(jobs) && jobs.some(({ job }) => job.since < time)) === true;
    if (isLate || options.places()?.hasWaitedSince(time)) this.giveBack(areEvents);
  }

  /** Returns the messages that wait for a place or for the rate limit. */
  giveBack(leavesLimiter: (jobs: readonly ReadJob[]) => boolean = () => true): void {
    this.limiter?.cancel(leavesLimiter);
    this.options.places()?.release();
  }

  private followPause(): void {
    this.options.watchdog.excuse();
    if (this.pause.isPaused) this.giveBack();
    else this.overflow.fallBehind();
    this.options.onChange();
  }
}
