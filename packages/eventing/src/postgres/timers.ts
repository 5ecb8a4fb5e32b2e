import { Signal } from '../core/background.js';
import { decodeEnvelope } from '../core/codec.js';
import { type CloudEvent, dataSchemaOf, timerSource } from '../core/event.js';
import type { Failure, Inbox, Message, Outcome, Processor } from '../core/ports.js';
import { createProcessor } from '../handling/processor.js';
import type { RetryPolicy } from '../handling/retries.js';
import type { ServiceLog } from '../outbox/log.js';
import { endSilentStatements } from './silent-statements.js';
import {
  claimMark,
  claimTimers,
  type DueTimer,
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
}

/** Timers whose handlers take the places of a consumer. `process` also deletes each timer that it has handled. */
interface ScheduledTimersOptions extends Omit<TimersOptions, 'inbox' | 'begin' | 'handle'> {
  readonly process: Processor;
  /** While this many timers are in hand, no others are claimed. */
  readonly maxSlow: number;
  /** No timers are claimed while this is true. */
  readonly isPaused?: () => boolean;
}

const milliseconds = { longestWait: 1_000, uncommitted: 50, fullSearch: 500, retry: 1_000, claim: 3_500 };
// All slow timers of one claim run in parallel. While `maxSlow` or more run, no others of their types are claimed.
const maxClaimed = { slow: 50, fast: 500 };
/** A claim whose result has not arrived after this many times its duration is ended. By default, its process has given it up by then. */
const silentAfterClaims = 6;

/** Fires the durable timers of one service. Several processes can do this at the same time. */
export class Timers {
  private readonly signal = new Signal();
  private readonly stopping = new AbortController();
  private readonly process: Processor;
  private readonly maxSlow: number;
  /** Groups of slow timers that are being fired. */
  private readonly slow = new Map<readonly DueTimer[], Promise<void>>();
  private reclaimed: Promise<void> | undefined;
  private running: Promise<void> | undefined;
  /** When the next timer is due, as far as this process knows, in milliseconds since 1970. */
  private nextAt = Infinity;
  /** When the next search for all due timers may begin. In between, only recent ones are searched. */
  private searchAllAt = -Infinity;
  /** As `searchAllAt`, for a search that must pass over the due timers of busy types. */
  private searchPastBusyAt = -Infinity;
  private readonly claimed = new Set<DueTimer>();
  private renewal: NodeJS.Timeout | undefined;
  private checkedClaimsAt = performance.now();

  constructor(private readonly options: TimersOptions | ScheduledTimersOptions) {
    options.log.onCommit(({ nextTimer }) => this.expect(nextTimer));
    this.process = 'process' in options ? options.process : processorOf(options);
    this.maxSlow = 'process' in options ? options.maxSlow : 4;
  }

  start(): void {
    this.running ??= this.run();
  }

  /** Claims no more timers, and finishes those that are being handled. */
  async drain(): Promise<void> {
    this.stopping.abort();
    this.signal.notify();
    await this.running;
    await Promise.all(this.slow.values());
  }

  status(): Promise<TimersStatus> {
    return readTimersStatus(this.options.log, this.options.policy);
  }

  private async run(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      const isExpecting = this.nextAt <= Date.now();
      if (isExpecting) this.nextAt = Infinity;
      let wait = milliseconds.longestWait;
      try {
        // The transaction that has set the expected timer may not have committed yet.
        if (!(await this.fireDue()) && isExpecting) wait = milliseconds.uncommitted;
        await this.endSilentClaims();
      } catch (error) {
        this.options.onError?.(error);
      }
      await this.signal.wait(Math.min(this.nextAt - Date.now(), wait));
    }
  }

  /** A claim that waits for its process locks its timers, and all other claims skip them. */
  private async endSilentClaims(): Promise<void> {
    const { log, claimMs = milliseconds.claim } = this.options;
    const ms = silentAfterClaims * claimMs;
    if (performance.now() - this.checkedClaimsAt < ms) return;
    this.checkedClaimsAt = performance.now();
    await endSilentStatements(log.database, {
      text: `strpos(query, $1::text) > 0 and query_start < now() - $2::text::float8 * interval '1 millisecond'`,
      values: [claimMark, `${ms}`],
    });
  }

  /** Wakes `run` at this time, in milliseconds since 1970. */
  private expect(at: number): void {
    // Half of the time, because the clock of the database may differ.
    if (at < Date.now() - recentMs / 2) this.searchAllAt = -Infinity;
    if (at >= this.nextAt) return;
    this.nextAt = at;
    this.signal.notify();
  }

  /** Resolves with false when no timer was due. */
  private async fireDue(): Promise<boolean> {
    const { options } = this;
    const { log, claimMs: ms = milliseconds.claim } = options;
    const isFull = this.slow.size >= this.maxSlow;
    // The end of a timer in hand wakes `run`.
    if ('process' in options && (isFull || options.isPaused?.())) return true;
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
    this.nextAt = Math.min(this.nextAt, Date.now() + (hasMore ? 0 : next));
    const slow = timers.filter(({ type }) => isSlow?.(type));
    for (const timer of slow) if (!timer.reclaimed) void this.fireBeside([timer]);
    // A reclaimed timer may have crashed a process. So that it harms no other, these are fired one by one.
    const reclaimed = slow.filter((timer) => timer.reclaimed);
    if (reclaimed.length > 0) this.reclaimed = this.fireBeside(reclaimed, this.reclaimed);
    await this.fire(timers.filter((timer) => !slow.includes(timer)));
    return timers.length > 0;
  }

  /** Fires slow timers while others are claimed. Never rejects. */
  private fireBeside(timers: readonly DueTimer[], after?: Promise<void>): Promise<void> {
    const firing = this.fire(timers, after)
      .catch((error: unknown) => this.options.onError?.(error))
      .finally(() => {
        const wasFull = this.slow.size >= this.maxSlow;
        this.slow.delete(timers);
        if (wasFull && this.slow.size < this.maxSlow) this.expect(0); // others of these types may be due
      });
    this.slow.set(timers, firing);
    return firing;
  }

  private async fire(timers: readonly DueTimer[], after?: Promise<void>): Promise<void> {
    if (timers.length === 0) return;
    const { claimMs = milliseconds.claim } = this.options;
    for (const timer of timers) this.claimed.add(timer);
    // A handler may take longer than a claim lasts.
    this.renewal ??= setInterval(() => void this.renew(claimMs), claimMs / 3);
    try {
      await after;
      const outcomes = await this.process(timers.map(toMessage), this.stopping.signal);
      await Promise.all(timers.map((timer, index) => this.settle(timer, outcomes[index])));
    } finally {
      for (const timer of timers) this.claimed.delete(timer);
      if (this.claimed.size === 0) {
        clearInterval(this.renewal);
        this.renewal = undefined;
      }
    }
  }

  private async renew(ms: number): Promise<void> {
    await renewTimers(this.options.log.database, [...this.claimed], ms).catch((error: unknown) => this.options.onError?.(error));
  }

  private async settle(timer: DueTimer, outcome: Outcome | undefined): Promise<void> {
    const { log, policy, parksRejected = false, onFailure } = this.options;
    if (outcome?.type === 'done') return;
    if (outcome?.type !== 'retry' && outcome?.type !== 'park') return releaseTimer(log.database, timer);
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

/** The data is not parsed here, because a timer may wait for a place. */
const toMessage = ({ key, id, type, subject, due, data, metadata, failedDeliveries, reclaimed }: DueTimer): Message => {
  const attributes: Omit<CloudEvent, 'data'> = {
    specversion: '1.0',
    id,
    source: timerSource,
    type,
    subject,
    time: due.toISOString(),
    datacontenttype: 'application/json',
    dataschema: dataSchemaOf(type, 1),
    correlationid: id,
    sequence: '0',
    timerkey: key,
    ...metadata,
  };
  const body = Buffer.from(`${JSON.stringify(attributes).slice(0, -1)},"data":${data ?? JSON.stringify({ key })}}`);
  return { failedDeliveries, redelivered: reclaimed, body };
};
