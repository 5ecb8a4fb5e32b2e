import type { Scheduler } from '../engine/scheduler.js';
import type { Slots } from '../engine/slots.js';
import type { SubjectLimits } from '../queue/lanes.js';
import type { SharedBudget } from '../queue/reader.js';

interface ClaimBudgetOptions {
  readonly concurrency: number;
  readonly batchSize: number;
  readonly slots: () => Slots | undefined;
  readonly scheduler: () => Scheduler;
  /** Called when the consumer may claim again. */
  readonly onResume: () => void;
}

/** A job is claimed ahead only if it is expected to start within this time. */
const soonMs = 200;
/** A job that has not started after this time returns to the queue. */
const maxWaitMs = 500;

/**
 * Decides how many jobs a consumer with `group`, `priorityBy` or `trackJobs` claims, for all its tables together.
 *
 * A claimed job that waits in this instance counts towards its group's limit, and neither another instance nor a more urgent job
 * can pass it. So the consumer claims only what its slots can run now, plus as many jobs as it has finished quickly in the last
 * 200 ms.
 */
export class ClaimBudget implements SharedBudget {
  used = 0;
  /** Whether a job has waited too long for a transaction or the rate limit. Further jobs would only wait behind it. */
  private isStalled = false;
  /** The jobs that were finished quickly in the present window of `soonMs`, and in the one before. */
  private present = 0;
  private previous = 0;
  private windowEndsAt = 0;

  constructor(private readonly options: ClaimBudgetOptions) {}

  get capacity(): number {
    const { concurrency, batchSize } = this.options;
    return this.isStalled ? 0 : concurrency * batchSize + this.ahead;
  }

  /**
   * Which jobs a claim should skip, because they would wait for their subject. Usually that is every subject with a running
   * handler. While handlers are fast, it is only those whose handler has run for `soonMs`.
   */
  readonly subjectLimits = (): SubjectLimits => {
    const { batchSize, slots } = this.options;
    const { ahead } = this;
    const since = ahead > 0 ? performance.now() - soonMs : Infinity;
    return { busySubjects: slots()?.subjectsRunningSince(since) ?? [], maxPerSubject: batchSize > 1 ? Infinity : 1 + ahead };
  };

  /** Call it when a handler starts. */
  readonly noteStart = (): void => {
    if (!this.isStalled) return;
    this.isStalled = false;
    this.options.onResume();
  };

  /** Call it when a slot has finished jobs that occupied it for `ms`. */
  readonly noteFinished = (jobs: number, ms: number): void => {
    this.moveWindow();
    if (ms < soonMs) this.present += jobs;
  };

  /** Call it every second. If claimed jobs have waited too long, whatever for, it returns them to the queue. */
  check(): void {
    const slots = this.options.slots();
    const time = performance.now() - maxWaitMs;
    if (slots?.hasWaitedSince(time)) slots.release();
    const wasStalled = this.isStalled;
    this.isStalled = this.options.scheduler().runner.recallUnstarted(time);
    if (wasStalled && !this.isStalled) this.options.onResume();
  }

  /** How many jobs may be claimed in advance. Windows that have ended are dropped first. */
  private get ahead(): number {
    this.moveWindow();
    return Math.max(this.present, this.previous);
  }

  private moveWindow(): void {
    const now = performance.now();
    if (now < this.windowEndsAt) return;
    this.previous = now < this.windowEndsAt + soonMs ? this.present : 0;
    this.present = 0;
    this.windowEndsAt = now + soonMs;
  }
}
