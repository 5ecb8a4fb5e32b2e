import { DatabaseUnavailable } from '../core/database-client.js';
import { type ErrorContext, summaryOf } from '../core/errors.js';
import type { CloudEvent } from '../core/event.js';
import { type RunningSpan, startHandlingSpan } from '../core/tracing.js';
import type { Permit } from './rate-limiter.js';
import { type Deadline, isLate } from './retries.js';
import type { Watchdog } from './watchdog.js';

/** A handler has run for longer than `timeoutMs`. */
export class HandlerTimeout extends Error {
  override readonly name = 'HandlerTimeout';
}

export const stoppingError = (): Error => new DatabaseUnavailable('the service is stopping');

export interface AttemptOptions {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly name: string;
  readonly timeoutMs?: number | undefined;
  /** Without it, work is repeated during an outage until its delivery ends. */
  readonly watchdog?: Watchdog | undefined;
  /** With it, messages can be postponed. `extend` pauses the consumer, and never rejects. */
  readonly pause?: { readonly isPaused: boolean; extend(ms: number): Promise<void> } | undefined;
}

/** One try to handle an event, or a batch. Its time runs only while a handler does, not during the steps of the library. */
export class Attempt {
  /** When the first handler began, by the clock of `performance.now()`. */
  begunAt: number | undefined;
  /** Why the handler was abandoned. */
  reason: Error | undefined;
  /** The events are recorded as handled, although the handler may still run. */
  isCommitted = false;
  /** The connection has answered after the handler had failed, so the failure is no outage. */
  hasFailedByItself = false;
  /** Its slots of the rate limit, if the consumer has one. */
  permit: Permit | undefined;
  /** The number of handler calls that a pause or the rate limit has prevented. The attempt does not count as failed. */
  heldBack: number | undefined;
  private calls = 0;
  private hasEntered = false;
  private controller: AbortController | undefined;
  private readonly listeners: ((reason: Error) => void)[] = [];
  private timeout: NodeJS.Timeout | undefined;
  private endsAt = Infinity;
  private pausedAt: number | undefined;
  private spans: Map<CloudEvent, { readonly span: RunningSpan; error?: unknown }> | undefined;

  constructor(
    readonly events: readonly CloudEvent[],
    /** Counts from 1 over all deliveries of an event. */
    readonly numberOf: (event: CloudEvent) => number,
    readonly deadline: Deadline,
    readonly options: AttemptOptions,
  ) {}

  /** Created at its first use, because that is slow and most handlers need none. */
  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.reason) this.controller.abort(this.reason);
    return this.controller.signal;
  }

  /** For `onError`. A batch has no single event. */
  get context(): Omit<ErrorContext, 'part'> {
    const [event, other] = this.events;
    return { consumer: this.options.name, ...(event && !other && { attempt: this.numberOf(event), event: summaryOf(event) }) };
  }

  /** Whether a handler runs, and does not wait for the library. */
  get isRunning(): boolean {
    return this.calls > 0 && this.pausedAt === undefined;
  }

  /** Whether it waits for the database before any handler has begun, or in the `transaction` of one. */
  get isWaiting(): boolean {
    return this.begunAt === undefined || this.pausedAt !== undefined;
  }

  /** Whether the broker needs the messages back. */
  get isLate(): boolean {
    return isLate(this.deadline);
  }

  /** Throws when no more work of this attempt may begin. */
  check(): void {
    if (this.reason) throw this.reason;
    if (this.begunAt === undefined && this.deadline.signal.aborted) throw stoppingError();
  }

  /** Call it before handlers that commit together. Throws unless all of them may begin. */
  admit(countCalls: () => number): void {
    const isPaused = !this.hasEntered && this.options.pause?.isPaused === true;
    if (isPaused || this.permit?.covers(countCalls()) === false) this.holdBack(countCalls());
  }

  /** Call it right before each of them. */
  enter(): void {
    this.check();
    if (this.permit?.use() === false) this.holdBack(1);
    this.hasEntered = true;
  }

  /**
   * Every handler is called here: of events and timers, of `createEventing` and of the shop. It runs in the span of `event` and against the clock.
   * Rejects at once when the attempt is abandoned.
   */
  call<Result>(event: CloudEvent, handler: () => Result | PromiseLike<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.check();
      const now = performance.now();
      if (this.events.length > 1 && this.isLate) throw new Error('the delivery takes too long');
      this.begunAt ??= now;
      this.calls += 1;
      this.startClock(now + (this.options.timeoutMs ?? Infinity), now);
      const fail = (error: unknown): void => {
        this.endCall(event, error);
        // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- a handler can throw anything
        reject(error);
      };
      const succeed = (result: Result): void => {
        this.endCall(event, undefined);
        resolve(result);
      };
      this.listeners.push(reject);
      try {
        Promise.resolve(this.inSpan(event, handler)).then(succeed, fail);
      } catch (error) {
        fail(error);
      }
    });
  }

  /** Spans of `work` belong to that of `event`, which lasts until `end`. */
  inSpan<Result>(event: CloudEvent, work: () => Result): Result {
    const span = this.spans?.get(event)?.span ?? startHandlingSpan(this.options.name, event);
    if (!span) return work();
    (this.spans ??= new Map()).set(event, { span });
    return span.run(work);
  }

  /** Stops the clock while a handler waits for the library. */
  pause(): void {
    this.pausedAt ??= performance.now();
  }

  /** Returns whether the clock stood. */
  resume(): boolean {
    if (this.pausedAt === undefined) return false;
    const now = performance.now();
    this.endsAt += now - this.pausedAt;
    this.pausedAt = undefined;
    if (!this.timeout && this.calls > 0) this.startClock(this.endsAt, now);
    return true;
  }

  /** Listeners are called before `signal` aborts, so a handler finds its transaction closed by then. */
  onAbandon(listener: (reason: Error) => void): void {
    this.listeners.push(listener);
  }

  abandon(reason: Error): void {
    if (this.reason) return;
    this.reason = reason;
    clearTimeout(this.timeout);
    for (const listener of this.listeners) listener(reason);
    this.controller?.abort(reason);
  }

  /** Ends the spans, with the error of each event's own handler or else with that of the attempt. */
  end(error?: unknown): void {
    if (this.spans) for (const { span, error: own } of this.spans.values()) span.end({ error: own ?? error });
  }

  private holdBack(calls: number): never {
    this.heldBack = calls;
    throw new Error('the consumer is paused, or has reached its rate limit');
  }

  private startClock(endsAt: number, now: number): void {
    this.endsAt = endsAt;
    if (endsAt === Infinity || this.reason) return;
    this.timeout = setTimeout(() => this.checkClock(), Math.ceil(endsAt - now));
  }

  private checkClock(): void {
    const now = performance.now();
    this.timeout = undefined;
    if (this.pausedAt !== undefined) return;
    if (now < this.endsAt) return this.startClock(this.endsAt, now);
    this.abandon(new HandlerTimeout(`the handler timed out after ${this.options.timeoutMs} ms (timeoutMs)`));
  }

  private endCall(event: CloudEvent, error: unknown): void {
    this.calls -= 1;
    clearTimeout(this.timeout);
    const traced = this.spans?.get(event);
    if (traced) traced.error = error;
  }
}
