import type { Job } from './table.js';

/** The fields of eventing.start_report. */
interface StartReport {
  readonly group_key: string;
  readonly turn: string;
  /** Null if no handler was called. */
  readonly ago_ms: number | null;
}

/** The jobs of one group that were claimed for one handler call. */
interface Turn {
  readonly group: string;
  readonly unsettled: Set<Job>;
}

/**
 * A group's rate limit spaces the starts of its handlers, so the database must learn when each one started. This collects these
 * reports for the next claim, including those of turns that ended without a call. The group gets no further turn until its report
 * has arrived. See postgres/functions/group-rates.sql.
 */
export class StartReports {
  private readonly unstarted = new Map<string, Turn>();
  /** By turn. `startedAt` is on the clock of `performance.now()`. */
  private readonly reports = new Map<string, { readonly group: string; readonly startedAt: number | undefined }>();

  constructor(private readonly onReport: (group: string) => void) {}

  /** Returns the job with a message that tells when its handler starts. */
  follow(claimed: Job, turnId: string): Job {
    const turn = this.unstarted.get(turnId) ?? { group: claimed.group ?? '', unsettled: new Set<Job>() };
    const onStart = (): void => this.report(turnId, turn, 'starting');
    const isTurnUsed = (): boolean => this.unstarted.get(turnId) !== turn;
    const job = { ...claimed, message: claimed.message && { ...claimed.message, onStart, isTurnUsed } };
    turn.unsettled.add(job);
    this.unstarted.set(turnId, turn);
    return job;
  }

  settled(job: Job): void {
    for (const [turnId, turn] of this.unstarted)
      if (turn.unsettled.delete(job) && turn.unsettled.size === 0) this.report(turnId, turn, 'unused');
  }

  unsent(): readonly StartReport[] {
    const now = performance.now();
    return [...this.reports].map(([turn, { group, startedAt }]) => {
      return { group_key: group, turn, ago_ms: startedAt === undefined ? null : now - startedAt };
    });
  }

  markSent(reports: readonly StartReport[]): void {
    for (const { turn } of reports) this.reports.delete(turn);
  }

  private report(turnId: string, turn: Turn, state: 'starting' | 'unused'): void {
    if (this.unstarted.get(turnId) !== turn) return;
    this.unstarted.delete(turnId);
    const record = (startedAt?: number): void => {
      this.reports.set(turnId, { group: turn.group, startedAt });
      this.onReport(turn.group);
    };
    // By the next microtask the handler has certainly started, even if the process was suspended in between.
    if (state === 'starting') queueMicrotask(() => record(performance.now()));
    else record();
  }
}
