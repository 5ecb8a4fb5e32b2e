import { setImmediate as nextTurn } from 'node:timers/promises';
import { Signal } from '../core/background.js';
import { nameOf, type Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import { endSilentStatements } from '../postgres/silent-statements.js';
import { type Parameter, statementOf } from '../postgres/sql.js';
import { type FailingStep, noteFailure, problemsOfStep } from './failing-steps.js';

/** Work that waits in a table. A claim commits before the work begins, and any process can claim it again when it has expired. */
export interface Source {
  /** `SERVICE` or `SERVICE.NAME`, if the work belongs to a consumer. */
  readonly consumer?: string;
  /** How long a claim lasts, in milliseconds. */
  readonly claimMs: number;
  /** While it is false, `claim` is not called. Call `wake` of the loop when it turns true. */
  readonly hasRoom: boolean;
  /** Whether the source is storing the outcome of work. */
  readonly isSettling?: boolean;
  /** The statement that has been failing for the longest time while the source stores work or its outcome. */
  readonly failingWrite?: FailingStep | undefined;
  /**
   * SQL: a query for the time when the first unclaimed work is due. Unless `isThorough`, it may leave out work that is long
   * overdue. It is called once at the start of each poll, so a source may note that a poll has begun.
   */
  firstDue(parameter: Parameter, isThorough: boolean): string;
  /** Called with the result of `firstDue`, in milliseconds since 1970, and with how long that is from now. */
  found?(due: number, inMs: number): void;
  /** Claims due work and begins it. Resolves with the milliseconds until more is due, or Infinity. Calls do not overlap. */
  claim(): Promise<number>;
  /** Extends the claims of its jobs in flight. Two calls may overlap. */
  renew(): Promise<unknown>;
  readonly onError: (error: unknown) => void;
}

interface State {
  /** Grows with each source that is added. */
  readonly position: number;
  /** By the clock of `performance.now()`. */
  dueAt: number;
  claiming?: Promise<void> | undefined;
  /** Present until a claim succeeds again. */
  failingClaim?: FailingStep | undefined;
  readonly renewal: NodeJS.Timeout;
}

/** Every statement that claims has this comment, so that it shows in `pg_stat_activity`. */
export const claimTag = '/* eventing claims */';

const pollMs = 1_000;
/**
 * A usual poll looks only at work that is newer than each source's cursor. A thorough poll looks at all of it. It then also scans
 * the finished rows that an old transaction retains, so thorough polls may take only 1/20 of the time.
 */
const thoroughShare = 20;
/** Only a thorough poll finds expired claims. If it had to wait for a connection, that must not delay the next one for minutes. */
const longestThoroughPauseMs = 3_000;
/** A claim statement is terminated if it hangs for this many times `claimMs`. By default, its process has given up on it by then. */
const silentAfterClaims = 6;
/** A renewal does not wait for one that got no answer. But more than two at once would fill the pool while the database is blocked. */
const maxRenewals = 2;

/** Tells all sources of a service when to claim, and renews their claims. One statement per second finds the due work of all sources. */
export class ClaimLoop {
  private readonly sources = new Map<Source, State>();
  private readonly signal = new Signal();
  private isRunning = false;
  private added = 0;
  private holds = 0;
  private polling: Promise<void> | undefined;
  private failingPoll: FailingStep | undefined;
  private pollAt = 0;
  private thoroughAt = 0;
  private checkedClaimsAt = performance.now();

  constructor(
    private readonly database: Queryable,
    /** Called when a poll fails. It is tried again. */
    private readonly onError: (error: unknown) => void,
    /** While it is false, all work is left to other instances. */
    private readonly mayClaim: () => boolean = () => true,
  ) {}

  /** Adds a source, which claims at once. */
  add(source: Source): void {
    let renewals = 0;
    const renew = (): void => {
      if (renewals === maxRenewals) return;
      renewals += 1;
      void source
        .renew()
        .catch(source.onError)
        .then(() => (renewals -= 1));
    };
    this.added += 1;
    // Renewing three times per claim lets a claim survive one failed renewal.
    this.sources.set(source, { position: this.added, dueAt: 0, renewal: setInterval(renew, source.claimMs / 3) });
    this.wake();
    if (!this.isRunning) void this.run();
  }

  /** Removes a source. Its claims are still renewed until `finish` has resolved. */
  async remove(source: Source, finish: () => Promise<unknown>): Promise<void> {
    const state = this.sources.get(source);
    this.sources.delete(source);
    this.wake();
    await state?.claiming;
    await finish().finally(() => clearInterval(state?.renewal));
    if (this.sources.size === 0) await this.polling;
  }

  /** Work of a source is due in `ms` milliseconds. */
  expect(source: Source, ms: number): void {
    const state = this.sources.get(source);
    const at = performance.now() + ms;
    if (!state || at >= state.dueAt) return;
    state.dueAt = at;
    this.wake();
  }

  wake(): void {
    this.signal.notify();
  }

  get isSettling(): boolean {
    return [...this.sources.keys()].some(({ isSettling }) => isSettling);
  }

  /** The statements that keep failing, of whatever kind of work. A consumer is named once for each step, although it has several sources. */
  problems(): readonly Problem[] {
    const steps = new Map([['This instance could not look for due work', this.failingPoll]]);
    const add = (what: string, step: FailingStep | undefined): void => {
      if (step && step.since < (steps.get(what)?.since ?? Infinity)) steps.set(what, step);
    };
    for (const [source, { claiming, failingClaim }] of this.sources) {
      const owner = source.consumer ?? 'this service';
      // A source without room, such as a paused one, does not repeat its claim.
      if (source.hasRoom || claiming) add(`This instance could not claim the work of ${owner}`, failingClaim);
      add(`This instance could not store the work of ${owner} or its outcome`, source.failingWrite);
    }
    return [...steps].flatMap(([what, step]) => problemsOfStep(what, step));
  }

  /** For `advance`: neither claims nor polls until `goOn` is called. Resolves when running claims and polls have ended. */
  async hold(): Promise<void> {
    this.holds += 1;
    await Promise.all([this.polling, ...[...this.sources.values()].map(async ({ claiming }) => claiming)]);
  }

  /** Resumes after `hold`, with a thorough poll, because due times may have changed. */
  goOn(): void {
    this.holds -= 1;
    this.pollAt = 0;
    this.thoroughAt = 0;
    this.wake();
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    this.pollAt = performance.now() + pollMs;
    // Sources that are added together, and slots that become free together, share one pass of the loop.
    for (await nextTurn(); this.sources.size > 0; await nextTurn()) {
      if (this.holds > 0) {
        await this.signal.wait(pollMs);
        continue;
      }
      const now = performance.now();
      if (now >= this.pollAt) {
        this.pollAt = now + pollMs;
        this.polling ??= this.poll().then(() => (this.polling = undefined));
      }
      let next = this.pollAt;
      for (const [source, state] of this.sources) {
        if (state.claiming || !source.hasRoom || !this.mayClaim()) continue;
        if (state.dueAt <= now) state.claiming = this.claim(source, state);
        else next = Math.min(next, state.dueAt);
      }
      await this.signal.wait(next - now);
    }
    this.isRunning = false;
  }

  /** After a failure, the claim is repeated once a poll has shown that the database answers. */
  private async claim(source: Source, state: State): Promise<void> {
    state.dueAt = Infinity;
    try {
      this.expect(source, await source.claim());
      state.failingClaim = undefined;
    } catch (error) {
      state.failingClaim = noteFailure(state.failingClaim, error);
      source.onError(error);
    }
    state.claiming = undefined;
    // This moves the source to the end of the map. Sources that share a budget must take turns, because the first to claim gets
    // all of it.
    if (this.sources.delete(source)) this.sources.set(source, state);
    this.wake();
  }

  private async poll(): Promise<void> {
    try {
      await this.findDueWork();
      this.failingPoll = undefined;
    } catch (error) {
      this.failingPoll = noteFailure(this.failingPoll, error);
      this.onError(error);
      return;
    }
    for (const [source, { failingClaim }] of this.sources) if (failingClaim) this.expect(source, 0);
    const claimMs = Math.min(...[...this.sources.keys()].map((source) => source.claimMs));
    await this.endSilentClaims(silentAfterClaims * claimMs).catch(this.onError);
  }

  private async findDueWork(): Promise<void> {
    // A fixed order keeps the text of the statement the same, and so its plan.
    const sources = [...this.sources].toSorted(([, a], [, b]) => a.position - b.position).map(([source]) => source);
    const began = performance.now();
    const isThorough = began >= this.thoroughAt;
    const { text, values } = statementOf((parameter) => {
      const times = sources.map((source) => `(${source.firstDue(parameter, isThorough)})`);
      return `select place::integer as place, (extract(epoch from due) * 1000)::float8 as due,
                (extract(epoch from due - now()) * 1000)::float8 as ms
              from unnest(array[${times.join(', ')}]::timestamptz[]) with ordinality first (due, place) where isfinite(due)`;
    });
    const rows = await this.database.query<Record<'place' | 'due' | 'ms', number | string>>({
      name: nameOf('poll', text),
      text,
      values,
    });
    const ended = performance.now();
    if (isThorough) this.thoroughAt = Math.min(began + thoroughShare * (ended - began), ended + longestThoroughPauseMs);
    for (const { place: ordinal, due, ms } of rows) {
      const source = sources[Number(ordinal) - 1];
      source?.found?.(Number(due), Number(ms));
      if (source) this.expect(source, Math.ceil(Number(ms)));
    }
  }

  /** A claim statement whose client hangs keeps its rows locked, so all other claims would skip them. */
  private async endSilentClaims(ms: number): Promise<void> {
    if (performance.now() - this.checkedClaimsAt < ms) return;
    this.checkedClaimsAt = performance.now();
    await endSilentStatements(this.database, {
      text: `strpos(query, $1::text) > 0 and query_start < now() - $2::text::float8 * interval '1 millisecond'`,
      values: [claimTag, `${ms}`],
    });
  }
}
