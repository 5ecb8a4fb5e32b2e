import { batched } from '../core/collections.js';
import { messageOf } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';

interface WatchdogOptions {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly name: string;
  /** Rejects unless the database accepts changes from this instance. */
  readonly probe: () => Promise<unknown>;
  /** Whether the consumer has messages in flight. */
  readonly isBusy: () => boolean;
  /** Called when `isSuspended` has changed, and at each `check` while it is true. */
  readonly onSuspension: () => void;
  readonly onError: (error: unknown) => void;
}

/** How long an instance keeps messages that it cannot handle. */
export const longestOutageMs = 15_000;
/** How long work may make no progress before `status()` reports it. */
export const stalledMs = 30_000;
const probeAfterMs = 5_000;

/**
 * Notices when a consumer makes no progress in this instance, whatever the cause, and then probes the database. After 15 seconds without a
 * working database, the consumer is suspended: it releases its messages, and takes no more until the database works again.
 */
export class Watchdog {
  isSuspended = false;
  /** When work began to wait. All times are by the clock of `performance.now()`. */
  private waitingSince = performance.now();
  private progressAt = performance.now();
  /** When the database was last known to work. */
  private workedAt = performance.now();
  /** Since when each queue or table has had work that did not arrive here. */
  private readonly backlogs = new Map<string, number>();
  private failure: { readonly error: unknown; readonly at: number } | undefined;
  /** When work in flight last failed because the database was unavailable. */
  private failedAt = -Infinity;
  private isProbing = false;
  private hasProbeFailed = false;

  constructor(private readonly options: WatchdogOptions) {}

  /** Probes the database. Never rejects. Concurrent calls share one statement. */
  readonly canWork: (_?: void) => Promise<boolean> = batched(async (callers: readonly void[]) => {
    const works = await this.options.probe().then(
      () => true,
      (error: unknown) => this.note(error),
    );
    this.hasProbeFailed = !works;
    if (works) this.workedAt = performance.now();
    return callers.map(() => works === true);
  });

  /** Call this before the consumer takes on work. If the consumer was idle, this restarts the clocks, so that idle time is not taken for a stall. */
  begin(): void {
    if (this.options.isBusy() || this.isSuspended || this.hasJustFailed) return;
    this.workedAt = performance.now();
    this.waitingSince = this.workedAt;
    this.hasProbeFailed = false;
  }

  /** Records that work has finished, or was deliberately postponed. */
  progress(): void {
    this.workedAt = performance.now();
    this.progressAt = this.workedAt;
    this.hasProbeFailed = false;
  }

  /** Records that work is deliberately waiting. Unlike `progress`, this does not prove that the database works. */
  excuse(): void {
    this.progressAt = performance.now();
  }

  /** Records that work in flight failed through no fault of its handler. */
  failed(error: unknown): void {
    this.failedAt = performance.now();
    this.note(error);
  }

  /** Keeps an error, which explains a stall if there is one. */
  note(error: unknown): void {
    this.failure = { error, at: performance.now() };
  }

  /**
   * Records that work has waited in `source` for `ms` milliseconds. Pass undefined if nothing is waiting. Pass 0 if the queue does
   * not report an age, which then counts from the first such call.
   */
  sawBacklog(source: string, ms: number | undefined): void {
    if (ms === undefined) this.backlogs.delete(source);
    else if (ms > 0 || !this.backlogs.has(source)) this.backlogs.set(source, performance.now() - ms);
  }

  /** Call it every second. */
  check(): void {
    const { isBusy, onSuspension, onError } = this.options;
    const quietMs = performance.now() - this.workedAt;
    const wasSuspended = this.isSuspended;
    const isQuiet = (wasSuspended || isBusy()) && quietMs > probeAfterMs;
    // If this process was frozen, it has not probed the database yet, so the silence proves nothing.
    const hasProbedInVain = wasSuspended || this.isProbing || this.hasProbeFailed;
    this.isSuspended = isQuiet && quietMs > longestOutageMs && hasProbedInVain;
    if (isQuiet && !this.isProbing) {
      this.isProbing = true;
      void this.canWork().then(() => (this.isProbing = false));
    }
    if (this.isSuspended && !wasSuspended) onError(new Error(this.suspension, { cause: this.failure?.error }));
    if (this.isSuspended || wasSuspended) onSuspension();
  }

  get suspension(): string {
    return `${this.options.name} cannot use the database. It has released its events, and will take no more until the database works again. ${this.lastError}`;
  }

  /**
   * Reports a stall. Call it only while no handler is running, because work that waits behind a running handler is not stalled.
   */
  problems(): readonly Problem[] {
    const isWaiting = this.isSuspended || this.hasJustFailed || this.options.isBusy();
    const since = Math.min(isWaiting ? this.waitingSince : Infinity, ...this.backlogs.values());
    const ms = performance.now() - Math.max(since, this.progressAt);
    if (ms < stalledMs) return [];
    const message = `Work of ${this.options.name} has waited for ${Math.round(ms / 1_000)} seconds, and this instance has finished none of it. ${this.lastError}`;
    return [{ code: 'stalled', message }];
  }

  /** Whether messages that an outage has postponed may still be waiting. They are redelivered within `longestOutageMs`. */
  private get hasJustFailed(): boolean {
    return this.failedAt > this.progressAt && performance.now() - this.failedAt < longestOutageMs;
  }

  private get lastError(): string {
    const { failure } = this;
    if (failure && failure.at > this.progressAt) return `Last error: ${messageOf(failure.error)}`;
    return 'There was no error. Check that the database answers, that the pool and maxTransactions have room, and that no other instance is stuck.';
  }
}
