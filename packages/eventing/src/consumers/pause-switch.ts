import type { Queryable } from '../core/database-client.js';
import { endOfPause, extendPause, readPauseMs } from '../postgres/pauses.js';
import type { Parameter } from '../postgres/sql.js';
import type { ClaimLoop, Source } from '../queue/claim-loop.js';
import { usualClaimMs } from '../queue/table.js';

interface PauseSwitchOptions {
  readonly database: Queryable;
  readonly loop: ClaimLoop;
  readonly consumer: string;
  /** Called when `isPaused` has changed. */
  readonly onChange: () => void;
  readonly onError: (error: unknown) => void;
}

/**
 * Tracks the stored pause of a consumer. To save a statement each second, it joins the claim loop's poll as a source that never
 * has work: `firstDue` asks when the pause ends, and `found` receives the answer.
 */
export class PauseSwitch implements Source {
  readonly claimMs = usualClaimMs;
  readonly hasRoom = false;
  isPaused = false;
  /** By the clock of `performance.now()`. */
  private endsAt = 0;
  private ending: NodeJS.Timeout | undefined;
  /** The number of reads and writes of the pause that are running. A poll that overlaps one may be outdated, so it is ignored. */
  private statements = 0;
  private isPollValid = false;
  private isDrained = false;

  constructor(private readonly options: PauseSwitchOptions) {}

  async start(): Promise<void> {
    await this.refresh();
    if (!this.isDrained) this.options.loop.add(this);
  }

  async drain(): Promise<void> {
    this.isDrained = true;
    clearTimeout(this.ending);
    await this.options.loop.remove(this, () => Promise.resolve());
  }

  /** Reads the pause now. */
  async refresh(): Promise<void> {
    const { database, consumer } = this.options;
    const ms = await this.withoutPolls(readPauseMs(database, consumer));
    // While another statement runs, "not paused" may be outdated, because that statement may be storing a pause.
    if (this.statements === 0 || ms > 0) this.set(ms);
  }

  /** Pauses this instance at once, and then stores the pause for the others. Never shortens an existing pause, and never rejects. */
  async extend(ms: number): Promise<void> {
    const { database, consumer, onError } = this.options;
    this.set(Math.max(ms, this.endsAt - performance.now()));
    await this.withoutPolls(extendPause(database, consumer, ms)).catch(onError);
  }

  firstDue(parameter: Parameter): string {
    this.isPollValid = this.statements === 0;
    return endOfPause(`${parameter(this.options.consumer)}::text`);
  }

  found(_due: number, inMs: number): void {
    if (this.isPollValid) this.set(inMs);
  }

  claim(): Promise<number> {
    return Promise.resolve(Infinity);
  }

  renew(): Promise<void> {
    return Promise.resolve();
  }

  readonly onError = (error: unknown): void => this.options.onError(error);

  private withoutPolls<Result>(statement: Promise<Result>): Promise<Result> {
    this.statements += 1;
    this.isPollValid = false;
    return statement.finally(() => (this.statements -= 1));
  }

  private set(ms: number): void {
    const wasPaused = this.isPaused;
    this.isPaused = ms > 0;
    this.endsAt = performance.now() + ms;
    clearTimeout(this.ending);
    // A longer pause needs no timer yet, because later polls will see its end coming.
    if (this.isPaused && ms < 60_000 && !this.isDrained) this.ending = setTimeout(() => this.set(0), Math.ceil(ms));
    if (this.isPaused !== wasPaused) this.options.onChange();
  }
}
