import { DatabaseUnavailable } from '../core/database-client.js';
import type { Job } from './table.js';

/**
 * A handler can itself prevent the renewals, by blocking the event loop or by holding the pool's last connection. So after this
 * many lapses in one instance, a job may finish without its claim, because it would otherwise start again for ever.
 */
const maxLapses = 3;
const maxRememberedJobs = 10_000;

/** Tracks the earliest time at which a claim of a reader's jobs could expire, and aborts `claimLapsed` of their messages once that time has passed. */
export class Lease {
  private lapse = new AbortController();
  /** When the statement was sent that last confirmed the oldest claim, by the clock of `performance.now()`. */
  private confirmedAt = Infinity;
  private timeout: NodeJS.Timeout | undefined;
  /** How often the claim of a job has lapsed, by the job's id. */
  private readonly lapseCounts = new Map<string, number>();

  constructor(
    private readonly claimMs: number,
    private readonly inFlight: ReadonlySet<Job>,
    private readonly onLapse: (error: Error) => void,
  ) {}

  claimed(jobs: readonly Job[], sentAt: number): void {
    for (const { id, message } of jobs)
      if (message && (this.lapseCounts.get(id) ?? 0) < maxLapses) Object.assign(message, { claimLapsed: this.lapse.signal });
    if (jobs.length > 0 && sentAt < this.confirmedAt) this.confirm(sentAt);
  }

  renewed(sentAt: number): void {
    if (sentAt > this.confirmedAt) this.confirm(sentAt);
  }

  private confirm(sentAt: number): void {
    this.confirmedAt = sentAt;
    clearTimeout(this.timeout);
    this.timeout = setTimeout(() => this.expire(), Math.max(0, sentAt + this.claimMs - performance.now())).unref();
  }

  private expire(): void {
    const { lapse } = this;
    this.lapse = new AbortController();
    this.confirmedAt = Infinity;
    const jobs = [...this.inFlight].filter(({ message }) => message?.claimLapsed === lapse.signal);
    if (jobs.length === 0) return;
    if (this.lapseCounts.size > maxRememberedJobs) this.lapseCounts.clear();
    for (const { id } of jobs) this.lapseCounts.set(id, (this.lapseCounts.get(id) ?? 0) + 1);
    const error = new DatabaseUnavailable('a claim could not be renewed in time, so another instance may take over its work');
    lapse.abort(error);
    this.onLapse(error);
  }
}
