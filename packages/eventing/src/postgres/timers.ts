import { decodeEnvelope } from '../core/codec.js';
import type { CloudEvent } from '../core/event.js';
import type { Failure, Inbox, Message, Outcome, Processor } from '../core/ports.js';
import { createProcessor } from '../handling/processor.js';
import type { RetryPolicy } from '../handling/retries.js';
import type { ServiceLog } from '../outbox/log.js';
import type { Parameter } from '../outbox/log-mark.js';
import { ClaimLoop, type Source } from './claim-loop.js';
import {
  bodyOfTimer,
  claimTimers,
  type DueTimer,
  firstDueTimer,
  parkTimer,
  postponeTimer,
  readTimersStatus,
  recentMs,
  releaseTimer,
  renewTimers,
  type TimerId,
  timerOf,
  type TimersStatus,
} from './timer-rows.js';

/** What a handler receives when a timer is due. */
export type FiredTimer = CloudEvent<{ readonly key: string }>;

export interface TimersOptions {
  readonly log: ServiceLog;
  readonly inbox: Inbox;
  /** Called before the handler, in its transaction. Resolves with false when the timer was cancelled, or fired by another process. */
  readonly begin: (timer: TimerId) => Promise<boolean>;
  /** Its changes and the deletion of the timer commit together. */
  readonly handle: (timer: CloudEvent) => Promise<unknown>;
  /** Whether timers of a type may take long. They run beside the others, which do not wait for them. */
  readonly isSlow?: (type: string) => boolean;
  /** Whether a permanent error stops a timer. Default false: it is tried again after the last delay of `policy`. */
  readonly parksRejected?: boolean;
  readonly policy: RetryPolicy;
  /**
   * How long a claim lasts in milliseconds, default 3,500. After a crash, another process fires the timers at most 1,500 ms after the claim has
   * expired.
   */
  readonly claimMs?: number;
  readonly onFailure?: (failure: Failure, timer: { readonly key: string; readonly failedDeliveries: number }) => void;
  /** Called when the timers cannot be read; they are tried again. */
  readonly onError?: (error: unknown) => void;
  /** Shared with other work of the service. Default: a loop of its own. */
  readonly loop?: ClaimLoop;
  /** No timers are claimed while this is true. */
  readonly isPaused?: () => boolean;
  /** How far tests have moved the time. */
  readonly offsetMs?: () => number;
}

/** Timers whose handlers take the places of a consumer. `process` also deletes each timer that it has handled. */
interface ScheduledTimersOptions extends Omit<TimersOptions, 'inbox' | 'begin' | 'handle'> {
  readonly process: Processor;
  /** While this many timers are in hand, no others are claimed. */
  readonly maxSlow: number;
}

const milliseconds = { uncommitted: 50, fullSearch: 500, retry: 1_000, claim: 3_500 };
// All slow timers of one claim run in parallel. While `maxSlow` or more run, no others of their types are claimed.
const maxClaimed = { slow: 50, fast: 500 };

/** Fires the durable timers of one service. Several processes can do this at the same time. */
export class Timers implements Source {
  readonly claimMs: number;
  private readonly loop: ClaimLoop;
  private readonly stopping = new AbortController();
  private readonly process: Processor;
  private readonly maxSlow: number;
  /** Groups of slow timers that are being fired. */
  private readonly slow = new Map<readonly DueTimer[], Promise<void>>();
  private reclaimed: Promise<void> | undefined;
  private isStarted = false;
  private drained: Promise<void> | undefined;
  /** When the first of the timers that this process has set is due, in milliseconds since 1970. */
  private expectedAt = Infinity;
  /** When the next search for all due timers may begin. In between, only recent ones are searched. */
  private searchAllAt = -Infinity;
  /** As `searchAllAt`, for a search that must pass over the due timers of busy types. */
  private searchPastBusyAt = -Infinity;
  private readonly claimed = new Set<DueTimer>();
  private unsettled = 0;

  constructor(private readonly options: TimersOptions | ScheduledTimersOptions) {
    this.claimMs = options.claimMs ?? milliseconds.claim;
    this.loop = options.loop ?? new ClaimLoop(options.log.database, this.onError);
    options.log.onCommit(({ nextTimer, consumer }) => void (consumer === undefined && this.expectSet(nextTimer)));
    this.process = 'process' in options ? options.process : processorOf(options);
    this.maxSlow = 'process' in options ? options.maxSlow : 4;
  }

  start(): void {
    if (!this.isStarted && !this.stopping.signal.aborted) this.loop.add(this);
    this.isStarted = true;
  }

  /** Claims no more timers, and finishes those that are being handled. */
  async drain(): Promise<void> {
    this.stopping.abort();
    await (this.drained ??= this.loop.remove(this, () => Promise.all(this.slow.values())));
  }

  /** A timer was set that is due at this time, in milliseconds since 1970. */
  expectSet(due: number): void {
    this.expectedAt = Math.min(this.expectedAt, due);
    this.expect(due);
  }

  status(): Promise<TimersStatus> {
    return readTimersStatus(this.options.log, this.options.policy);
  }

  get hasRoom(): boolean {
    const { options } = this;
    return options.isPaused?.() !== true && (!('process' in options) || this.slow.size < this.maxSlow);
  }

  get isSettling(): boolean {
    return this.unsettled > 0;
  }

  firstDue(parameter: Parameter, isThorough: boolean): string {
    return firstDueTimer(this.options.log.service, parameter, !isThorough);
  }

  found(_due: number, inMs: number): void {
    // Half of the time, because the clock of the database may differ.
    if (inMs < -recentMs / 2) this.searchAllAt = -Infinity;
  }

  async claim(): Promise<number> {
    const isExpecting = this.expectedAt <= Date.now();
    if (isExpecting) this.expectedAt = Infinity;
    const { hasFired, nextAt } = await this.fireDue();
    // The transaction that has set the expected timer may not have committed yet.
    return Math.min(
      Math.min(nextAt, this.expectedAt) - Date.now(),
      isExpecting && !hasFired ? milliseconds.uncommitted : Infinity,
    );
  }

  async renew(): Promise<void> {
    if (this.claimed.size > 0) await renewTimers(this.options.log.database, [...this.claimed], this.claimMs);
  }

  readonly onError = (error: unknown): void => this.options.onError?.(error);

  /** Claims again at this time, in milliseconds since 1970. */
  private expect(at: number): void {
    this.found(at, at - Date.now());
    this.loop.expect(this, at - Date.now());
  }

  /** `nextAt` is when the next timer is due, in milliseconds since 1970. */
  private async fireDue(): Promise<{ readonly hasFired: boolean; readonly nextAt: number }> {
    const { options, claimMs: ms } = this;
    const { log } = options;
    const isFull = this.slow.size >= this.maxSlow;
    const isSlow = options.isSlow ?? ('process' in options ? (): boolean => true : undefined);
    const except = isFull ? [...new Set([...this.slow.keys()].flat().map(({ type }) => type))] : [];
    const limit = isSlow ? maxClaimed.slow : maxClaimed.fast;
    const began = performance.now();
    const onlyRecent = began < (isFull ? this.searchPastBusyAt : this.searchAllAt);
    if (!onlyRecent) this.searchAllAt = began + milliseconds.fullSearch;
    const { timers, next, hasMore } = await claimTimers(log.database, log.service, { ms, except, limit, onlyRecent });
    // A search takes long while an old transaction keeps VACUUM from removing finished timers, and when it passes over many.
    const pause = 20 * (performance.now() - began);
    if (!onlyRecent && isFull) this.searchPastBusyAt = began + (hasMore ? 0 : milliseconds.fullSearch + pause);
    if (hasMore) this.searchAllAt = -Infinity;
    else if (!onlyRecent && Number.isFinite(this.searchAllAt)) this.searchAllAt += pause;
    const nextAt = Date.now() + (hasMore ? 0 : next);
    const slow = timers.filter(({ type }) => isSlow?.(type));
    for (const timer of slow) if (!timer.reclaimed) void this.fireBeside([timer]);
    // A reclaimed timer may have crashed a process. So that it harms no other, these are fired one by one.
    const reclaimed = slow.filter((timer) => timer.reclaimed);
    if (reclaimed.length > 0) this.reclaimed = this.fireBeside(reclaimed, this.reclaimed);
    await this.fire(timers.filter((timer) => !slow.includes(timer)));
    return { hasFired: timers.length > 0, nextAt };
  }

  /** Fires slow timers while others are claimed. Never rejects. */
  private fireBeside(timers: readonly DueTimer[], after?: Promise<void>): Promise<void> {
    const firing = this.fire(timers, after)
      .catch(this.onError)
      .finally(() => {
        const wasFull = this.slow.size >= this.maxSlow;
        this.slow.delete(timers);
        if (wasFull && this.slow.size < this.maxSlow) this.expect(0); // others of these types may be due
        this.loop.wake();
      });
    this.slow.set(timers, firing);
    return firing;
  }

  private async fire(timers: readonly DueTimer[], after?: Promise<void>): Promise<void> {
    if (timers.length === 0) return;
    for (const timer of timers) this.claimed.add(timer);
    try {
      const offsetMs = this.options.offsetMs?.() ?? 0;
      await after;
      const messages = timers.map((timer) => toMessage(timer, offsetMs));
      const outcomes = await this.process(messages, this.stopping.signal);
      this.unsettled += 1;
      await Promise.all(timers.map((timer, index) => this.settle(timer, outcomes[index]))).finally(() => (this.unsettled -= 1));
    } finally {
      for (const timer of timers) this.claimed.delete(timer);
    }
  }

  private async settle(timer: DueTimer, outcome: Outcome | undefined): Promise<void> {
    const { log, policy, parksRejected = false, onFailure } = this.options;
    if (outcome?.type === 'done') return;
    if (outcome?.type !== 'retry' && outcome?.type !== 'park') {
      await releaseTimer(log.database, timer, outcome?.postponement);
      return outcome?.postponement && this.expect(Date.now() + outcome.postponement.ms);
    }
    const { reason, error } = outcome.failure;
    const last = Math.max(policy.delays.at(-1) ?? 0, milliseconds.retry);
    if (reason === 'crashed' || (reason === 'rejected' && parksRejected)) await parkTimer(log.database, timer, error);
    else {
      const delay = outcome.type === 'retry' ? outcome.delay.ms : last;
      const isCounted = !(outcome.type === 'retry' && outcome.uncounted);
      await postponeTimer(log.database, timer, delay, error, isCounted);
      this.expect(Date.now() + delay);
    }
    onFailure?.(outcome.failure, timer);
  }
}

const processorOf = (options: TimersOptions): Processor => {
  const handle = async (timer: CloudEvent): Promise<void> => {
    if (await options.begin(timerOf(timer))) await options.handle(timer);
  };
  return createProcessor({ catalog: {}, handle, inbox: options.inbox, policy: options.policy, decode: decodeEnvelope });
};

const toMessage = ({ metadata: { _postponed: postponed, ...metadata }, ...timer }: DueTimer, offsetMs: number): Message => ({
  failedDeliveries: timer.failedDeliveries,
  redelivered: timer.reclaimed,
  postponed,
  body: Buffer.from(bodyOfTimer({ ...timer, due: new Date(timer.due.getTime() + offsetMs), metadata })),
});
