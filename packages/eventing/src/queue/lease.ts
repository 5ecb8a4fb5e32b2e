import { DatabaseUnavailable } from '../core/database-client.js';
import type { Claim } from '../core/ports.js';
import type { Job } from './table.js';

/**
 * A handler can itself prevent the renewals, by blocking the event loop or by holding the pool's last connection. So after this
 * many lapses in one instance, a job may finish without its claim, because it would otherwise start again for ever.
 */
const maxLapses = 3;
const maxRememberedJobs = 10_000;

interface LeasedClaim extends Claim {
  /** When a running attempt must stop. It is later than `expiresAt` while the attempt's own transaction locks the row. */
  lapsesAt: number;
  state: 'renewed' | 'locked' | 'lapsed';
}

/** Tracks when the claim of each job of a reader could expire, and tells the job's attempt once that time has passed. */
export class Lease {
  /** When the timeout fires. All times are by the clock of `performance.now()`. */
  private checksAt = Infinity;
  private timeout: NodeJS.Timeout | undefined;
  /** How often the claim of a job has lapsed, by the job's id. */
  private readonly lapseCounts = new Map<string, number>();

  constructor(
    private readonly claimMs: number,
    private readonly inFlight: ReadonlySet<Job>,
    private readonly onLapse: (error: Error) => void,
  ) {}

  /** A claim counts from when its statement was sent, because the database may have run it at any time since. */
  claimed(jobs: readonly Job[], sentAt: number): void {
    const expiresAt = sentAt + this.claimMs;
    for (const { id, message } of jobs) {
      const claim: LeasedClaim = { expiresAt, lapsesAt: expiresAt, state: 'renewed' };
      if (message && (this.lapseCounts.get(id) ?? 0) < maxLapses) Object.assign(message, { claim });
    }
    if (jobs.length > 0) this.checkAt(expiresAt);
  }

  /** The renewal has skipped the `locked` jobs. Returns those of them whose claims will lapse unless another renewal succeeds. */
  renewed(jobs: readonly Job[], locked: ReadonlySet<Job>, sentAt: number): readonly Job[] {
    const endangered: Job[] = [];
    for (const job of jobs) {
      const claim = validClaimOf(job);
      if (!claim) continue;
      const isLocked = locked.has(job);
      // No other instance can claim a row that the handler has locked itself, for example by setting its own timer again.
      const isSafe = !isLocked || claim.attempt?.lockedTimerKeys?.has(job.key) === true;
      claim.state = isSafe ? 'renewed' : 'locked';
      if (!isLocked) claim.expiresAt = Math.max(claim.expiresAt, sentAt + this.claimMs);
      if (isSafe) claim.lapsesAt = Math.max(claim.lapsesAt, sentAt + this.claimMs);
      else endangered.push(job);
    }
    return endangered;
  }

  private checkAt(time: number): void {
    if (time >= this.checksAt) return;
    this.checksAt = time;
    clearTimeout(this.timeout);
    this.timeout = setTimeout(() => this.check(), Math.max(0, time - performance.now())).unref();
  }

  private check(): void {
    const now = performance.now();
    let next = Infinity;
    let outage: Error | undefined;
    for (const job of this.inFlight) {
      const claim = validClaimOf(job);
      if (!claim) continue;
      if (claim.lapsesAt > now) next = Math.min(next, claim.lapsesAt);
      // A lock is no error of this instance, so only the handler learns of it.
      else if (claim.state === 'locked') this.lapse(job, claim, lapseError('another transaction has locked the timer'));
      else {
        outage ??= lapseError('a claim could not be renewed in time');
        this.lapse(job, claim, outage);
      }
    }
    this.checksAt = Infinity;
    this.checkAt(next);
    if (outage) this.onLapse(outage);
  }

  private lapse({ id }: Job, claim: LeasedClaim, reason: Error): void {
    if (this.lapseCounts.size > maxRememberedJobs) this.lapseCounts.clear();
    this.lapseCounts.set(id, (this.lapseCounts.get(id) ?? 0) + 1);
    claim.state = 'lapsed';
    claim.attempt?.noteLapse(reason);
  }
}

const validClaimOf = ({ message }: Job): LeasedClaim | undefined => {
  const claim = message?.claim as LeasedClaim | undefined;
  return claim?.state === 'lapsed' ? undefined : claim;
};

const lapseError = (cause: string): Error => new DatabaseUnavailable(`${cause}, so another instance may take over its work`);
