import { DatabaseUnavailable } from '../core/database-client.js';
import { contextOf, type ErrorContext } from '../core/errors.js';
import type { CloudEvent } from '../core/event.js';
import type { Message } from '../core/ports.js';
import { toReadable } from '../core/thrown.js';
import { type RunningSpan, startHandlingSpan } from '../core/tracing.js';
import { type Deadline, isLate } from './deadline.js';
import type { Permit } from './rate-limiter.js';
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
  /** Without a watchdog, work is retried during an outage until the delivery's deadline. */
  readonly watchdog?: Watchdog | undefined;
  /** If present, messages can be postponed. `extend` pauses the consumer, and never rejects. */
  readonly pause?: { readonly isPaused: boolean; extend(ms: number): Promise<void> } | undefined;
}

export type MessageTest = (message: Message, event: CloudEvent) => boolean;

/**
 * Reserves the next waiting event for the caller's slot, and returns it. Both that event and the slot's current one must pass
 * `test`. See postgres/chain.ts.
 */
export type ReserveNext = (test: MessageTest) => CloudEvent | undefined;

/**
 * One attempt to handle an event or a batch. Its timeout counts only while a handler runs, and not during the library's own
 * steps.
 */
export class Attempt {
  /** When the first handler began, by the clock of `performance.now()`. */
  begunAt: number | undefined;
  /** Why the handler was abandoned. */
  reason: Error | undefined;
  /** Set if the claim on an event has lapsed. */
  lapse: Error | undefined;
  /** The keys of the attempt's timers whose rows its own transaction has locked. */
  lockedTimerKeys: Set<string> | undefined;
  /** The events are recorded as handled, although the handler may still run. */
  isCommitted = false;
  /** The connection still responded after the handler failed, so the failure was not an outage. */
  hasFailedByItself = false;
  /** The attempt's share of the rate limit, if the consumer has one. */
  permit: Permit | undefined;
  /** The number of handler calls that a pause or the rate limit has prevented. The attempt does not count as failed. */
  heldBack: number | undefined;
  /** Called when the first handler starts. */
  onStart: (() => void) | undefined;
  /** Whether each handler that commits separately needs a turn of its group. */
  needsTurnPerHandler = false;
  /** Set when a handler was not called for that reason. The attempt does not count as failed. */
  lacksTurn = false;
  /** While the attempt waits for a free transaction, this function ends the wait. */
  stopWaiting: (() => void) | undefined;
  reserveNext: ReserveNext | undefined;
  /** What a handler of a single event is told about the earlier attempts. */
  progress = { isLastAttempt: false, postponements: 0 };
  /** What the last handler returned. */
  result: unknown;
  private runningHandlers = 0;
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

  /** Created on first use, because an AbortController is slow to create and most handlers never read it. */
  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.lapse) this.noteLapse(this.lapse);
    if (this.reason) this.controller.abort(this.reason);
    return this.controller.signal;
  }

  /** For `onError`. A batch has no single event. */
  get context(): Omit<ErrorContext, 'part'> {
    const [event, other] = this.events;
    return { consumer: this.options.name, ...(event && !other && { attempt: this.numberOf(event), ...contextOf(event) }) };
  }

  /** Whether a handler is running its own code, as opposed to waiting for the library. */
  get isRunning(): boolean {
    return this.runningHandlers > 0 && this.pausedAt === undefined;
  }

  /** Whether the attempt is waiting for the database: before any handler has started, or inside a handler's call of `transaction`. */
  get isWaiting(): boolean {
    return this.begunAt === undefined || this.pausedAt !== undefined;
  }

  /** Whether the delivery's deadline has passed, so that the messages must be returned to the broker. */
  get isLate(): boolean {
    return isLate(this.deadline);
  }

  /** Whether a lapsed claim has aborted the handler or kept it from starting. An error is then not the handler's own. */
  get isEndedByLapse(): boolean {
    return this.lapse !== undefined && (this.reason === this.lapse || this.begunAt === undefined);
  }

  /** Throws when no more work of this attempt may begin. */
  check(): void {
    if (this.reason) throw this.reason;
    if (this.begunAt === undefined && this.lapse) throw this.lapse;
    if (this.begunAt === undefined && this.deadline.signal.aborted) throw stoppingError();
  }

  /** Call this before a group of handlers that commit together. Throws if a pause or a rate limit prevents any of them from starting. */
  admit(countHandlerCalls: () => number): void {
    const isPaused = !this.hasEntered && this.options.pause?.isPaused === true;
    this.lacksTurn = this.hasEntered && this.needsTurnPerHandler;
    if (isPaused || this.lacksTurn || this.permit?.covers(countHandlerCalls()) === false) this.holdBack(countHandlerCalls());
  }

  /** Call this right before each handler of the group. */
  enter(): void {
    this.check();
    if (this.permit?.use() === false) this.holdBack(1);
    if (!this.hasEntered) this.onStart?.();
    this.hasEntered = true;
  }

  /**
   * Calls a handler in the span of `event` and under the timeout. All handlers go through here, for events and timers, in the
   * library and in the shop. Rejects at once when the attempt is abandoned.
   */
  call<Result>(event: CloudEvent, handler: () => Result | PromiseLike<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.check();
      const now = performance.now();
      if (this.events.length > 1 && this.isLate) throw new Error('the delivery took too long');
      this.begunAt ??= now;
      this.runningHandlers += 1;
      this.startClock(now + (this.options.timeoutMs ?? Infinity), now);
      const fail = (thrown: unknown): void => {
        const error = toReadable(thrown);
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

  /** Runs `work` in the span of `event`, which stays open until `end`. */
  inSpan<Result>(event: CloudEvent, work: () => Result): Result {
    const span = this.spans?.get(event)?.span ?? startHandlingSpan(this.options.name, event);
    if (!span) return work();
    this.spans ??= new Map();
    this.spans.set(event, { span });
    return span.run(work);
  }

  /** Pauses the timeout while a handler waits for the library. */
  pause(): void {
    this.pausedAt ??= performance.now();
  }

  /** Resumes the timeout. Returns whether it was paused. */
  resume(): boolean {
    if (this.pausedAt === undefined) return false;
    const now = performance.now();
    this.endsAt += now - this.pausedAt;
    this.pausedAt = undefined;
    if (!this.timeout && this.runningHandlers > 0) this.startClock(this.endsAt, now);
    return true;
  }

  /** Listeners are called before `signal` aborts, so a handler finds its transaction closed by then. */
  onAbandon(listener: (reason: Error) => void): void {
    this.listeners.push(listener);
  }

  /** A signal for the library's own waits. Reading `signal` instead would suggest that the handler can be stopped. */
  watchAbandonment(): AbortSignal {
    const controller = new AbortController();
    this.onAbandon(() => controller.abort());
    return controller.signal;
  }

  /**
   * A handler that has not read its `signal` cannot be stopped, so it may finish. One that has may return early, which must not count.
   * But one that only waits for its transaction has made its calls to other systems, and abandoning it would repeat them.
   */
  noteLapse(reason: Error): void {
    this.lapse ??= reason;
    if (this.controller && this.isRunning) this.abandon(this.lapse);
  }

  abandon(reason: Error): void {
    if (this.reason) return;
    this.reason = reason;
    clearTimeout(this.timeout);
    for (const listener of this.listeners) listener(reason);
    this.controller?.abort(reason);
  }

  /** Ends each event's span, with the error of its own handler or else with the error of the attempt. */
  end(error?: unknown): void {
    if (this.spans) for (const { span, error: own } of this.spans.values()) span.end({ error: own ?? error });
  }

  private holdBack(handlerCalls: number): never {
    this.heldBack = handlerCalls;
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
    this.runningHandlers -= 1;
    clearTimeout(this.timeout);
    const traced = this.spans?.get(event);
    if (traced) traced.error = error;
  }
}
