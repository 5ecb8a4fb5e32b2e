import { pauseBefore, pausedFor } from '../core/background.js';
import { ConnectionLost, isOutage } from '../core/database-client.js';
import { longestOutageMs, type Watchdog } from './watchdog.js';

const pauses = { first: 100, longest: 2_000 };
const slowMs = 1_000;
const enoughFailures = 3;

/** Tracks consecutive failures of one step while the database is unavailable. They do not count as attempts. */
export class Outage {
  private failures = 0;
  private slowLosses = 0;

  constructor(
    private readonly watchdog: Watchdog | undefined,
    /** By the clock of `performance.now()`. */
    private readonly since = performance.now(),
  ) {}

  /**
   * Whether an outage explains the error. It does not if a slow handler keeps losing its connection while the database works,
   * because then a pooler or a proxy is limiting the length of its transactions.
   */
  async explains(error: unknown): Promise<boolean> {
    if (!isOutage(error)) return false;
    const isSlowLoss = error instanceof ConnectionLost && error.handlerMs >= slowMs && (await this.watchdog?.canWork()) === true;
    this.slowLosses = isSlowLoss ? this.slowLosses + 1 : 0;
    return this.slowLosses < enoughFailures;
  }

  /** Whether this step has kept failing for 15 seconds even though the database works. */
  async isOfThisStep(): Promise<boolean> {
    const isLong = this.failures + 1 >= enoughFailures && performance.now() - this.since > longestOutageMs;
    return isLong && this.slowLosses === 0 && (await this.watchdog?.canWork()) === true;
  }

  /** Resolves when it is time to retry. */
  pause(signal: AbortSignal): Promise<void> {
    this.failures += 1;
    return pausedFor(pauseBefore(this.failures - 1, 1, pauses), signal);
  }
}
