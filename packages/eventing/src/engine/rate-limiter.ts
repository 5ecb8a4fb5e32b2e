import { pauseBefore, Signal } from '../core/background.js';
import type { RateLimit } from './consumer-types.js';

/** Reports the rate-limit tokens that an instance has used, and requests more. */
export interface TokenRequest {
  /** Calls that have begun since the last request, the last of them `agoMs` ago. */
  readonly begun: number;
  readonly agoMs: number;
  /** The number of tokens that the instance keeps. It returns all others. */
  readonly held: number;
  /** The number of additional tokens that it wants. It gets none unless at least `least` are free. */
  readonly wanted: number;
  readonly least: number;
  /** How long the instance may use its tokens. */
  readonly leaseMs: number;
}

/** `nextMs`: until another token is free. `isShared`: another instance holds tokens, and may return them sooner. */
export type RequestTokens = (
  request: TokenRequest,
) => Promise<{ readonly granted: number; readonly nextMs: number; readonly isShared: boolean }>;

interface RateLimiterOptions extends RateLimit {
  readonly tokens: RequestTokens;
  /** Whether urgent work goes next while other work is waiting too. Default: always. */
  readonly favoursUrgent?: () => boolean;
  /** Called when calls must wait for the limit. */
  readonly onFull: () => void;
  readonly onError: (error: unknown) => void;
}

/** The tokens of one attempt. */
export interface Permit {
  /** Whether the permit has enough tokens for this many calls. If `handlerCalls` exceeds the limit, holding all `max` tokens is enough. */
  covers(handlerCalls: number): boolean;
  /** Uses a token for a call that starts now. Returns false if the tokens have expired, in which case the call must not start. */
  use(): boolean;
  /** Returns the tokens that are left. */
  close(): void;
}

interface Waiter<Work> {
  readonly work: Work;
  readonly handlerCalls: number;
  readonly isUrgent: boolean;
  readonly resolve: (permit: Permit | undefined) => void;
}

/**
 * An instance that lacks tokens asks again within `longestWait`, or within `shared` if another instance holds some. It reports used tokens within
 * `report`.
 */
const milliseconds = { lease: 3_000, longestWait: 4_000, shared: 250, report: 100 };

/**
 * Lets at most `max` calls begin in any window of `perMs`, across all instances.
 *
 * - There are `max` tokens, and each call needs one. A token becomes free again `perMs` after its call has begun.
 * - An instance leases tokens from the database, and reports when it has used them. If no report comes, for example after a
 *   crash, a token counts as used at the end of its lease.
 * - An instance and the database exchange only durations, so their clocks may differ. Latency only makes a token count for
 *   longer.
 */
export class RateLimiter<Work> {
  private readonly waiters: Waiter<Work>[] = [];
  /** The tokens that each permit has left. Permits whose lease has expired are missing. */
  private readonly permits = new Map<Permit, number>();
  private readonly signal = new Signal();
  /** Calls of `askNow` that wait for the next request. */
  private readonly asking: ((ms: number) => void)[] = [];
  /** The number of calls that have begun since the last request. */
  private begun = 0;
  /** All times are by the clock of `performance.now()`. */
  private begunAt = 0;
  private leaseEndsAt = 0;
  /** When it is worth asking for tokens again. */
  private freeAt = 0;
  private requestAt = Infinity;
  private failures = 0;
  private isDraining = false;
  private running: Promise<void> | undefined;

  constructor(private readonly options: RateLimiterOptions) {}

  /** The work that waits, in its order. */
  get waiting(): readonly Work[] {
    return this.waiters.map(({ work }) => work);
  }

  /** Waits for the tokens of this many handler calls. Resolves with undefined when it is cancelled. */
  take(work: Work, handlerCalls: number, isUrgent = false): Promise<Permit | undefined> {
    return new Promise((resolve) => {
      this.waiters.push({ work, handlerCalls: Math.min(handlerCalls, this.options.max), isUrgent, resolve });
      this.requestIn(this.freeAt - performance.now());
    });
  }

  cancel(matches: (work: Work) => boolean): void {
    for (const waiter of this.waiters.splice(0))
      if (matches(waiter.work)) waiter.resolve(undefined);
      else this.waiters.push(waiter);
  }

  /** Sends a request at once. Resolves with how many milliseconds the limit now blocks all work of this instance. */
  askNow(): Promise<number> {
    if (!this.running) return Promise.resolve(0);
    return new Promise((resolve) => {
      this.asking.push(resolve);
      this.requestIn(0);
    });
  }

  /** Reports what is left to report. Never rejects. */
  async drain(): Promise<void> {
    this.isDraining = true;
    this.signal.notify();
    await this.running;
  }

  private get next(): Waiter<Work> | undefined {
    const prefersUrgent = this.options.favoursUrgent?.() ?? true;
    return this.waiters.find((waiter) => waiter.isUrgent === prefersUrgent) ?? this.waiters[0];
  }

  /** Schedules the next request to the database, unless one is due sooner. */
  private requestIn(ms: number): void {
    const at = performance.now() + ms;
    if (at >= this.requestAt) return;
    this.requestAt = at;
    this.signal.notify();
    this.running ??= this.run();
  }

  /** Sends requests until none is scheduled. `requestIn` and `drain` change `requestAt` and `isDraining` meanwhile, and wake the loop. */
  private async run(): Promise<void> {
    // Calls of `take` in the same tick share the first request.
    await Promise.resolve();
    while (this.requestAt < Infinity) {
      const ms = this.requestAt - performance.now();
      if (ms > 0 && !this.isDraining) await this.signal.wait(Math.ceil(ms));
      else await this.request();
    }
    this.running = undefined;
  }

  private async request(): Promise<void> {
    const { tokens, max, perMs, onFull, onError } = this.options;
    const { begun, waiters } = this;
    const asking = this.asking.splice(0);
    let blockedMs = 0;
    const sentAt = performance.now();
    const wanted = Math.min(max, sum(waiters.map(({ handlerCalls }) => handlerCalls)));
    const asked = {
      begun,
      agoMs: sentAt - this.begunAt,
      wanted,
      least: this.next?.handlerCalls ?? 0,
      leaseMs: milliseconds.lease,
    };
    this.dropExpired();
    this.requestAt = Infinity;
    this.begun = 0;
    this.freeAt = 0;
    try {
      const { granted, nextMs, isShared } = await tokens({ ...asked, held: sum(this.permits.values()) });
      this.dropExpired();
      this.leaseEndsAt = sentAt + milliseconds.lease;
      this.failures = 0;
      this.grant(granted);
      if (granted < wanted) {
        // Another instance may return its tokens early, so ask again about four times per window.
        const sharedMs = isShared ? Math.min(Math.max(perMs / 4, 5), milliseconds.shared) : Infinity;
        this.freeAt = performance.now() + Math.min(nextMs, sharedMs, milliseconds.longestWait);
        if (this.permits.size === 0 && this.begun === 0) blockedMs = nextMs;
        onFull();
      }
    } catch (error) {
      this.begun += begun;
      this.failures += 1;
      this.freeAt = performance.now() + pauseBefore(this.failures, 1);
      onError(error);
    }
    for (const resolve of asking) resolve(blockedMs);
    if (this.isDraining) return;
    if (this.waiters.length > 0) this.requestIn(this.freeAt - performance.now());
    // Each request renews the lease, so send one well before the open permits expire.
    if (this.permits.size > 0) this.requestIn(milliseconds.lease / 3);
  }

  private grant(tokens: number): void {
    let left = tokens;
    for (let next = this.next; next && next.handlerCalls <= left; next = this.next) {
      this.waiters.splice(this.waiters.indexOf(next), 1);
      left -= next.handlerCalls;
      next.resolve(this.permitOf(next.handlerCalls));
    }
    // The report returns the tokens that no waiter could use.
    if (left > 0) this.report();
  }

  private permitOf(handlerCalls: number): Permit {
    const { permits } = this;
    let left = handlerCalls;
    const permit: Permit = {
      covers: (needed) => left >= Math.min(needed, this.options.max),
      use: () => {
        this.dropExpired();
        if (left > 0 && !permits.has(permit)) return false;
        left -= 1;
        if (left > 0) permits.set(permit, left);
        else permits.delete(permit);
        this.begun += 1;
        // By the next microtask the call has certainly started, even if the process was suspended in between.
        queueMicrotask(() => (this.begunAt = performance.now()));
        this.begunAt = performance.now();
        this.report();
        return true;
      },
      close: () => {
        if (permits.delete(permit)) this.report();
      },
    };
    permits.set(permit, handlerCalls);
    return permit;
  }

  /** Schedules a report. It waits at most 1% of the window, because calls that are reported together count from the time of the last one. */
  private report(): void {
    this.requestIn(Math.min(this.options.perMs / 100, milliseconds.report));
  }

  private dropExpired(): void {
    if (performance.now() >= this.leaseEndsAt) this.permits.clear();
  }
}

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, number) => total + number, 0);
