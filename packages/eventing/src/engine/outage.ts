import { pauseBefore, pausedFor } from '../core/background.js';
import { ConnectionLost } from '../core/database-client.js';
import { longestOutageMs, type Watchdog } from './watchdog.js';

const pauseMs = { first: 100, longest: 2_000 };
const slowMs = 1_000;
/** This many failures in a row are needed before the step is blamed instead of the database. */
const enoughFailures = 3;

/** Tracks consecutive failures of one step while the database is unavailable. They do not count as attempts. */
export class Outage {
  private pauses = 0;
  /** How often in a row a handler has lost its connection after `slowMs`, although the database was working. */
  private slowLosses = 0;

  constructor(
    private readonly watchdog: Watchdog | undefined,
    /** By the clock of `performance.now()`. */
    private readonly since = performance.now(),
  ) {}

  /** Call it with each error that looks like an outage. It may probe the database. */
  async recordFailure(error: unknown): Promise<void> {
    const isSlowLoss = error instanceof ConnectionLost && error.handlerMs >= slowMs && (await this.watchdog?.canWork()) === true;
    this.slowLosses = isSlowLoss ? this.slowLosses + 1 : 0;
  }

  /**
   * If a slow handler keeps losing its connection while the database works, a pooler or a proxy is limiting the length of its
   * transactions. The database is not down, so the failure counts as an attempt.
   */
  get isCausedBySlowHandler(): boolean {
    return this.slowLosses >= enoughFailures;
  }

  /** Whether this step has kept failing for 15 seconds even though the database works. */
  async affectsOnlyThisStep(): Promise<boolean> {
    // `pauses` does not include the present failure yet.
    const isLong = this.pauses + 1 >= enoughFailures && performance.now() - this.since > longestOutageMs;
    return isLong && this.slowLosses === 0 && (await this.watchdog?.canWork()) === true;
  }

  /** Resolves when it is time to retry. */
  pause(signal: AbortSignal): Promise<void> {
    const ms = pauseBefore(this.pauses, 1, pauseMs);
    this.pauses += 1;
    return pausedFor(ms, signal);
  }
}
