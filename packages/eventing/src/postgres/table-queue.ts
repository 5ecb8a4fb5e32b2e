import { setMaxListeners } from 'node:events';
import { pauseBefore, pausedFor } from '../core/background.js';
import type { Message, Outcome, Problem, Processor } from '../core/ports.js';
import { release } from '../handling/retries.js';
import type { Watchdog } from '../handling/watchdog.js';
import type { Parameter } from '../outbox/log-mark.js';
import { RefusedCopies } from '../transports/refused-copies.js';
import type { ClaimLoop, Source } from './claim-loop.js';

export interface Claim {
  /** Undefined when there is nothing to handle yet. The claim is released. */
  readonly message: Message | undefined;
}

/** The statements on the rows of one consumer. */
export interface Table<Claimed extends Claim> extends Pick<Source, 'firstDue' | 'found'> {
  /** Claims at most `limit` due rows, and about 8 MiB, for `ms` milliseconds. `next`: the milliseconds until more are due, or Infinity. */
  claim(limit: number, ms: number): Promise<{ readonly claims: readonly Claimed[]; readonly next: number }>;
  renew(claims: readonly Claimed[], ms: number): Promise<unknown>;
  /** Stores an outcome. The claim is renewed until this settles. */
  settle(claimed: Claimed, outcome: Outcome, steps: Settling): Promise<unknown>;
}

export interface Settling {
  /** Aborted when the queue drains. */
  readonly signal: AbortSignal;
  /** Repeats `work` until it succeeds. Rejects with its error once aborted, or when this instance gives back its events. */
  readonly repeat: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** While `waiting` lasts, the claim takes no room. */
  readonly aside: (waiting: Promise<unknown>) => Promise<unknown>;
}

export interface TableQueueOptions {
  readonly loop: ClaimLoop;
  readonly process: Processor;
  /** The most messages that this instance has in hand now. */
  readonly capacity: () => number;
  /** With it, `process` gets each message alone. Without it, one batch follows the other. */
  readonly hasFreePlace?: (() => boolean) | undefined;
  readonly watchdog?: Watchdog | undefined;
  readonly onError: (error: unknown) => void;
}

export const claimMs = 9_000;
/** After work, more usually follows. The pause between claims doubles, until the poll of the loop takes over. */
const following = { first: 50, longest: 1_000 };
const afterFailureMs = 1_000;
const mostAside = 1_000;
const mostClaimedBytes = 64 * 1024 * 1024;

/** Claims the messages of a table, hands them to a processor, and stores their outcomes. Any number of instances can do so at once. */
export class TableQueue<Claimed extends Claim> implements Source {
  readonly claimMs = claimMs;
  private readonly stopping = new AbortController();
  private readonly claims = new Set<Claimed>();
  private readonly working = new Set<Promise<void>>();
  private readonly settling: Settling;
  private readonly refused = new RefusedCopies();
  private aside = 0;
  private unsettled = 0;
  private bytes = 0;
  private misses = Infinity;
  private drained: Promise<void> | undefined;

  constructor(
    private readonly table: Table<Claimed>,
    private readonly options: TableQueueOptions,
  ) {
    const { signal } = this.stopping;
    setMaxListeners(0, signal);
    this.settling = { signal, repeat: (work) => this.repeat(work, signal), aside: (waiting) => this.setAside(waiting) };
  }

  get attached(): boolean {
    return !this.stopping.signal.aborted;
  }

  get isSettling(): boolean {
    return this.unsettled > 0;
  }

  start(): void {
    if (this.attached) this.options.loop.add(this);
  }

  /** Finishes the messages that have begun, and releases the others. */
  drain(): Promise<void> {
    this.stopping.abort();
    return (this.drained ??= this.options.loop.remove(this, () => Promise.all(this.working)));
  }

  /** A row was written that is due at this time, in milliseconds since 1970. By default it is due now. */
  expect(due = Date.now()): void {
    const ms = due - Date.now();
    this.found(due, ms);
    this.options.loop.expect(this, ms);
  }

  problems(): readonly Problem[] {
    return this.refused.problems();
  }

  /** While all places are busy, this waits until one statement can claim many. */
  get hasRoom(): boolean {
    const { capacity, hasFreePlace } = this.options;
    const { room } = this;
    if (room <= 0 || this.bytes >= mostClaimedBytes) return false;
    return hasFreePlace ? room >= capacity() / 2 || hasFreePlace() : this.claims.size === 0;
  }

  firstDue(parameter: Parameter, isThorough: boolean): string {
    return this.table.firstDue(parameter, isThorough);
  }

  found(due: number, inMs: number): void {
    this.table.found?.(due, inMs);
  }

  async claim(): Promise<number> {
    const { claims, next } = await this.table.claim(this.room, claimMs);
    for (const claimed of claims) {
      this.claims.add(claimed);
      this.bytes += claimed.message?.body.length ?? 0;
    }
    if (this.options.hasFreePlace) for (const claimed of claims) this.begin([claimed]);
    else if (claims.length > 0) this.begin(claims);
    this.misses = claims.length > 0 ? 0 : this.misses + 1;
    const pause = pauseBefore(this.misses, 1, following);
    return Math.min(next, pause < following.longest ? pause : Infinity);
  }

  async renew(): Promise<void> {
    if (this.claims.size > 0) await this.table.renew([...this.claims], claimMs);
  }

  readonly onError = (error: unknown): void => {
    this.options.watchdog?.note(error);
    this.options.onError(error);
  };

  /** As `repeat` of `Settling`, with another signal. */
  async repeat<Result>(work: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    for (let attempt = 0; ; attempt += 1) {
      try {
        return await work();
      } catch (error) {
        if (signal.aborted || this.options.watchdog?.isSuspended) throw error;
        this.onError(error);
        await pausedFor(pauseBefore(attempt, Math.random()), signal);
      }
    }
  }

  private get room(): number {
    const capacity = this.options.capacity();
    return capacity > 0 ? capacity - this.claims.size + Math.min(this.aside, mostAside) : 0;
  }

  private begin(claims: readonly Claimed[]): void {
    const working = this.handle(claims).then(() => {
      this.working.delete(working);
      for (const claimed of claims) {
        this.claims.delete(claimed);
        this.bytes -= claimed.message?.body.length ?? 0;
      }
      this.options.loop.wake();
    });
    this.working.add(working);
  }

  private async handle(claims: readonly Claimed[]): Promise<void> {
    const { process, onError } = this.options;
    const { signal } = this.stopping;
    const messages = claims.flatMap(({ message }) => message ?? []);
    const outcomes: Outcome[] = [];
    try {
      outcomes.push(...(await process(messages, signal)));
    } catch (error) {
      onError(error);
      // Without a pause, the messages would be claimed again at once.
      await pausedFor(afterFailureMs, signal);
    }
    await Promise.all(claims.map((claimed) => this.settle(claimed, (claimed.message && outcomes.shift()) ?? release)));
  }

  private async settle(claimed: Claimed, outcome: Outcome): Promise<void> {
    const steps = 'failure' in outcome ? this.showingRefusals(outcome.type) : this.settling;
    this.unsettled += 1;
    await this.table.settle(claimed, outcome, steps).catch(this.options.onError);
    this.unsettled -= 1;
    if (outcome.type === 'retry') this.options.loop.expect(this, outcome.delay.ms);
    else if (outcome.type === 'release') {
      const ms = outcome.postponement?.ms ?? 0;
      this.options.loop.expect(this, ms > 0 ? ms : following.first);
    }
  }

  /** For a retry or a dead letter: `problems` shows it while it cannot be stored. */
  private showingRefusals(type: 'retry' | 'park'): Settling {
    const target = type === 'park' ? 'the dead letters' : 'the database';
    const noting = async <Result>(work: () => Promise<Result>): Promise<Result> => {
      try {
        const result = await work();
        this.refused.accepted(target);
        return result;
      } catch (error) {
        this.refused.add(target, error);
        throw error;
      }
    };
    return { ...this.settling, repeat: (work) => this.settling.repeat(() => noting(work)) };
  }

  private setAside(waiting: Promise<unknown>): Promise<unknown> {
    this.aside += 1;
    this.options.loop.wake();
    return waiting.finally(() => (this.aside -= 1));
  }
}
