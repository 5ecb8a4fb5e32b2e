import { BookkeepingFailed, ConnectionLost, isLocked, isOutage } from '../core/database-client.js';
import { type Message, type Problem, release, type RetryPolicy } from '../core/ports.js';
import { isError } from '../core/realms.js';
import { attemptsBefore, carriedAttempts } from './attempt-counts.js';
import { Attempt, type AttemptOptions, HandlerTimeout, stoppingError } from './attempt.js';
import { permanentReason } from './failures.js';
import { countRunning, heldBackMs, untilNotHeldBack } from './isolation.js';
import type { AttemptResult } from './next-step.js';
import { Outage } from './outage.js';
import type { Permit, RateLimiter } from './rate-limiter.js';
import { retryAfterIn } from './retry-after.js';
import type { SlowHandlers } from './slow-handlers.js';
import type { TasksInFlight } from './tasks-in-flight.js';
import { type DecodedTask, hasExpiredClaim, maxWaitForSlotMs, type Task } from './tasks.js';
import type { TimerPriority } from './timer-priority.js';
import { failuresOf, isInGracePeriod } from './uncounted-retries.js';

export interface AttemptRunnerOptions extends AttemptOptions {
  readonly policy: RetryPolicy;
  readonly limiter?: RateLimiter<readonly DecodedTask[]> | undefined;
  readonly timerPriority?: TimerPriority | undefined;
  /** Called when the first handler of an attempt starts. */
  readonly onStart?: (() => void) | undefined;
  /** Called after every attempt. */
  readonly onAttempt?: ((seconds: number) => void) | undefined;
}

/** One delivery of a batch or a single event, which can have several attempts. */
export interface Delivery {
  readonly tasks: readonly DecodedTask[];
  readonly first: DecodedTask;
  /** Whether other events of its type were handled in its batch. Its failure then does not slow down that type. */
  readonly isAmongSuccesses: boolean;
  /** The attempts that the handler has failed. One that met an outage, a pause or the rate limit does not count. */
  failedAttempts: number;
  /** How many handler calls the next attempt needs from the rate limit. */
  handlerCalls: number;
  /** A share of the rate limit that was granted in advance, for the first attempt. */
  permit: Permit | undefined;
  /** The failures of the database since the last attempt that counted. */
  outage: Outage | undefined;
}

/** Runs one attempt of a delivery, and finds out how it ended. It knows the attempts that are running, so it can also end them early. */
export class AttemptRunner {
  private readonly attempts = new Map<Attempt, readonly DecodedTask[]>();
  private readonly watched = new WeakSet<AbortSignal>();
  private onEnd: (() => void) | undefined;

  constructor(
    private readonly options: AttemptRunnerOptions,
    private readonly inFlight: TasksInFlight,
    private readonly slowHandlers: SlowHandlers,
  ) {}

  /** Waits until the rate limit and the isolation of suspects allow an attempt, and then runs it. Without a wait, it begins synchronously. */
  async attempt(delivery: Delivery): Promise<AttemptResult> {
    const { limiter } = this.options;
    const { tasks, first, handlerCalls } = delivery;
    const permit = delivery.permit ?? (limiter && (await this.waitForPermit(limiter, tasks, handlerCalls)));
    delivery.permit = undefined;
    if (mustYieldToSuspects(first)) await this.waitForSuspects(first.task);
    const lacksPermit = limiter && !permit;
    // The wait for suspects has a time limit, so they may still be running.
    if (this.inFlight.isOver(first.task) || hasExpiredClaim(tasks) || lacksPermit || mustYieldToSuspects(first)) {
      permit?.close();
      return { type: 'not-started' };
    }

    const began = performance.now();
    const attempt = this.begin(delivery, permit);
    try {
      for (const one of tasks) restoreData(one);
      const remaining = await first.task.work.run(attempt);
      this.end(attempt, began);
      return remaining?.length ? { type: 'partly-handled', remaining } : { type: 'handled' };
    } catch (error) {
      this.end(attempt, began, error);
      return this.assessFailure(error, attempt, delivery, began);
    }
  }

  /** Begins to track an outage for the delivery, unless one is tracked already. */
  trackOutage(delivery: Delivery, since?: number): Outage {
    delivery.outage ??= new Outage(this.options.watchdog, since);
    return delivery.outage;
  }

  /**
   * Pauses before a failed step is repeated, unless the task is over. Resolves with false if the step keeps failing while other work succeeds,
   * because the message should then free its slot. Otherwise it resolves with true.
   */
  async waitForDatabase(outage: Outage, error: unknown, task: Task): Promise<boolean> {
    if (this.inFlight.isOver(task)) return true;
    this.options.watchdog?.failed(error);
    if (await outage.affectsOnlyThisStep()) return false;
    await outage.pause(task.deadline.signal);
    return true;
  }

  /** Waits for the rate limit. Resolves with undefined if the messages must be requeued instead. */
  waitForPermit(
    limiter: RateLimiter<readonly DecodedTask[]>,
    tasks: readonly DecodedTask[],
    handlerCalls: number,
  ): Promise<Permit | undefined> {
    const signals = tasks.map(({ task }) => task.deadline.signal);
    if (tasks.some(({ task }) => this.inFlight.isOver(task))) return Promise.resolve(undefined);
    for (const signal of signals) {
      if (this.watched.has(signal)) continue;
      this.watched.add(signal);
      signal.addEventListener('abort', () =>
        limiter.cancel((waiting) => waiting.some(({ task }) => task.deadline.signal === signal)),
      );
    }
    return limiter.take(tasks, handlerCalls, tasks[0]?.task.work.isUrgent);
  }

  get hasAttempts(): boolean {
    return this.attempts.size > 0;
  }

  get hasRunningHandler(): boolean {
    return [...this.attempts.keys()].some(({ isRunning }) => isRunning);
  }

  problems(): readonly Problem[] {
    return this.slowHandlers.problems(this.attempts.keys());
  }

  /** Releases the messages of attempts that wait for the database. The attempts continue; if one commits after all, the inbox removes the repeat. */
  releaseWaiting(): void {
    for (const [{ isWaiting }, tasks] of this.attempts)
      if (isWaiting) for (const { task } of tasks) this.inFlight.settle(task, release);
  }

  /**
   * Requeues the messages that have waited for a transaction or for the rate limit since before `time`. The first message in each
   * of these two lines keeps waiting, because the consumer would otherwise lose its turn. Returns whether a message still waits.
   */
  recallUnstarted(time: number): boolean {
    const { limiter } = this.options;
    const hasWaited = (tasks: readonly DecodedTask[]): boolean => tasks.some(({ task }) => task.since < time);
    const forTransaction = [...this.attempts].filter(([{ stopWaiting }, tasks]) => stopWaiting && hasWaited(tasks));
    for (const [attempt, tasks] of forTransaction.slice(1)) {
      for (const { task } of tasks) task.isRecalled = true;
      attempt.stopWaiting?.();
    }
    const forPermit = limiter?.waiting.filter(hasWaited) ?? [];
    const recalled = new Set(forPermit.slice(1));
    limiter?.cancel((tasks) => recalled.has(tasks));
    return forTransaction.length + forPermit.length > 0;
  }

  /** Resolves when no attempt is left, including those whose messages were released. Only one call may wait. */
  async drain(): Promise<void> {
    while (this.attempts.size > 0) await new Promise<void>((resolve) => (this.onEnd = resolve));
  }

  /** At a stop: ends all attempts, which releases their messages. Returns the number of handlers that were running. */
  abandon(): number {
    const attempts = [...this.attempts.keys()];
    const running = attempts.filter(({ isRunning }) => isRunning);
    for (const attempt of attempts) attempt.abandon(stoppingError());
    return running.length;
  }

  /**
   * Finds the cause of an attempt's error, and records it if it may be an outage. Only the last three results use up an attempt.
   */
  private async assessFailure(error: unknown, attempt: Attempt, delivery: Delivery, began: number): Promise<AttemptResult> {
    if (attempt.isCommitted) return { type: 'handled' };
    if (attempt.isEndedByLapse || attempt.lacksTurn) return { type: 'not-started' };
    if (attempt.heldBack) return { type: 'held-back', handlerCalls: attempt.heldBack };
    const isPermanent = permanentReason(error) !== undefined;
    const retryAfter = this.options.pause && !isPermanent ? retryAfterIn(error) : undefined;
    if (retryAfter) return { type: 'retry-after', retryAfter };
    if (isLocked(error)) return { type: 'locked', error };
    const outage = this.trackOutage(delivery, began);
    if (isOutage(error) && !isLostBatch(error, attempt)) await outage.recordFailure(error);
    if (await this.isCausedByOutage(error, attempt, outage)) return { type: 'outage', error };
    if (error instanceof BookkeepingFailed && isInGracePeriod(this.options.policy, failuresOf(delivery.first)))
      return { type: 'unrecorded', error };
    if (isPermanent) return { type: 'failed-permanently', error };
    if (error instanceof HandlerTimeout) return { type: 'timed-out', error };
    return { type: 'failed', error };
  }

  private begin({ tasks, first, failedAttempts }: Delivery, permit: Permit | undefined): Attempt {
    const { policy, timerPriority, onStart } = this.options;
    const { deadline, message, work } = first.task;
    const numberSinceDelay = (one: Message): number => carriedAttempts(one) + failedAttempts + 1;
    const numberOf = (one: Message): number => attemptsBefore(policy, one) + numberSinceDelay(one);
    const numbers = tasks.length > 1 ? new Map(tasks.map(({ task, event }) => [event, numberOf(task.message)])) : undefined;
    const events = tasks.map(({ event }) => event);
    const attempt = new Attempt(events, (event) => numbers?.get(event) ?? numberOf(message), deadline, this.options);
    const isLastDelivery = message.failedDeliveries >= policy.delays.length && !work.finalReasons;
    attempt.permit = permit;
    // A timer cannot wait between its handlers, because the first may have replaced it.
    attempt.needsTurnPerHandler = message.onStart !== undefined && !work.isUrgent;
    attempt.reserveNext = first.reserveNext;
    attempt.progress = {
      isLastAttempt: isLastDelivery && numberSinceDelay(message) >= policy.immediateTries,
      postponements: failedAttempts === 0 ? (message.postponed?.times ?? 0) : 0,
    };
    const noteStart = (): void => {
      for (const { task } of tasks) task.message.onStart?.();
      onStart?.();
    };
    if (onStart) attempt.onStart = noteStart;
    this.attempts.set(attempt, tasks);
    for (const { task } of tasks) if (task.message.claim) task.message.claim.attempt = attempt;
    timerPriority?.noteAttempt(work.isUrgent === true, numberOf(message) > 1);
    countRunning(1);
    return attempt;
  }

  private end(attempt: Attempt, began: number, error?: unknown): void {
    const tasks = this.attempts.get(attempt);
    if (!tasks) return;
    this.attempts.delete(attempt);
    // A claim lives long enough to reach V8's old generation, where it would keep the attempt in memory.
    for (const { task } of tasks) if (task.message.claim) task.message.claim.attempt = undefined;
    countRunning(-1);
    // Its handler may still wait for a connection that was lost.
    if (attempt.isRunning && isError(error)) attempt.abandon(error);
    attempt.permit?.close();
    attempt.end(error);
    this.onEnd?.();
    this.options.onAttempt?.((performance.now() - began) / 1_000);
  }

  /** Whether an attempt failed because the database was unavailable, and not through its own fault. */
  private async isCausedByOutage(error: unknown, attempt: Attempt, outage: Outage): Promise<boolean> {
    if (isLostBatch(error, attempt)) return (await this.options.watchdog?.canWork()) !== true;
    if (isOutage(error)) return !outage.isCausedBySlowHandler;
    if (attempt.hasFailedByItself || attempt.events.length > 1 || permanentReason(error)) return false;
    // A handler can hide an outage behind an error of its own, so the watchdog probes the database.
    return (await this.options.watchdog?.canWork()) === false;
  }

  /** Resolves when no suspect holds back other work any more, or when the task should be released instead. */
  private async waitForSuspects(task: Task): Promise<void> {
    const endsAt = performance.now() + maxWaitForSlotMs;
    while (heldBackMs() !== undefined && !this.inFlight.isOver(task) && performance.now() < endsAt) await untilNotHeldBack(250);
  }
}

/** One event of a batch may be what ends the connection, so the batch is split unless the database is really down. */
const isLostBatch = (error: unknown, { events }: Attempt): boolean => error instanceof ConnectionLost && events.length > 1;

const mustYieldToSuspects = ({ isSuspect }: DecodedTask): boolean => !isSuspect && heldBackMs() !== undefined;

/** A handler may have changed the data of its event. The rollback does not undo that, so every further attempt reads the message again. */
const restoreData = (one: DecodedTask): void => {
  if (one.wasAttempted) Object.assign(one.event, { data: one.task.work.decode(one.task.message).data });
  one.wasAttempted = true;
};
