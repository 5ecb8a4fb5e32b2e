import { pauseBefore, pausedFor } from '../core/background.js';
import { ConnectionLost, isLocked, isOutage } from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import { withGivenId } from '../core/extensions.js';
import type { Failure, Inbox, Message, Outcome, Problem } from '../core/ports.js';
import { Attempt, type AttemptOptions, HandlerTimeout, stoppingError } from './attempt.js';
import { Crashes } from './crashes.js';
import { countRunning, heldBackMs, isolate, untilNotHeldBack } from './isolation.js';
import { Outage } from './outage.js';
import type { Permit, RateLimiter } from './rate-limiter.js';
import {
  afterError,
  afterLock,
  afterOutage,
  afterRetryAfter,
  attemptsBefore,
  crashed,
  crashesBeforeParking,
  type Deadline,
  done,
  type Failed,
  isLate,
  isOver,
  pauses,
  permanentReason,
  release,
  requeued,
  retriedForever,
  type RetryPolicy,
  triesOf,
} from './retries.js';
import { retryAfterIn } from './retry-after.js';
import type { Turns } from './turns.js';

export interface SchedulerOptions extends AttemptOptions {
  readonly policy: RetryPolicy;
  readonly inbox: Pick<Inbox, 'countTry' | 'forgetTries'>;
  /** Failed events in a row after which events are handled one by one, with a growing pause before each. */
  readonly throttleAfter: number;
  /**
   * Whether a message whose handler timed out skips its immediate retries, each of which would hold up other work for as long again. The
   * timeout is a problem of the consumer until the message is handled or dead-lettered.
   */
  readonly defersTimeouts?: boolean | undefined;
  /** How many calls of `run` overlap. Default 1. */
  readonly concurrency?: number;
  readonly limiter?: RateLimiter<readonly DecodedTask[]> | undefined;
  readonly turns?: Turns | undefined;
  /** Called when the first handler of an attempt starts. */
  readonly onStart?: (() => void) | undefined;
  /** Called after every attempt. */
  readonly onAttempt?: ((seconds: number) => void) | undefined;
}

/** How the messages of one origin are read and handled. */
export interface Work {
  readonly decode: (message: Message) => CloudEvent;
  /** Resolves when the events of the attempt are recorded as handled. If it resolves with events, those are still to be handled. */
  readonly run: (attempt: Attempt) => Promise<readonly CloudEvent[] | undefined>;
  /** Called with the outcome of every message. `event` is undefined when it cannot be read. */
  readonly onOutcome?: ((outcome: Outcome, event: CloudEvent | undefined) => void) | undefined;
  /** For timers and runs of schedules, which go before events as far as `Turns` allows. Their failures slow nothing down. */
  readonly isUrgent?: boolean;
  /** If present, only these failures end the work. After any other, it is retried forever. */
  readonly finalReasons?: readonly Failure['reason'][];
}

/** A message in flight. */
export interface Task {
  readonly work: Work;
  readonly message: Message;
  readonly deadline: Deadline;
  /** Since when it has waited in this process, by the clock of `performance.now()`. */
  readonly since: number;
  /** Set when the message is to return to its queue before its next attempt. */
  isRecalled?: true;
  /** Undefined once the message is settled. */
  resolve: ((outcome: Outcome) => void) | undefined;
}

export interface DecodedTask {
  readonly task: Task;
  readonly event: CloudEvent;
  isSuspect?: true;
  wasTried?: true;
}

/** The maximum total size of the messages in a batch. A single message may be larger. */
export const mostBatchBytes = 8 * 1024 * 1024;

const slowMs = 60_000;
/** How long a timeout is reported, in case another instance gets the retry. It covers the last default delay and another timeout. */
const timeoutReportMs = 150_000;

/** After this long without a slot, work is released so that another instance can take it. */
export const longestWaitForSlotMs = 10_000;

/**
 * Decides what happens to messages, for the shop and for `createEventing`.
 *
 * - A batch is attempted as a whole, and split when it fails. Only attempts of a single event count.
 * - A failed event is retried at once, then after each delay. Then it becomes a dead letter.
 * - Only a handler's own failure counts. During an outage the work is repeated.
 * - A message is postponed after RetryAfter, during a pause, and when it has waited for too long. A batch is postponed as a whole.
 * - An attempt begins when it has a slot of the rate limit.
 * - A redelivered message may have crashed a process. See `Crashes`.
 */
export class Scheduler {
  /** The number of messages that are not settled. */
  held = 0;
  private readonly attempts = new Map<Attempt, readonly DecodedTask[]>();
  private readonly crashes: Crashes;
  private readonly watched = new WeakSet<AbortSignal>();
  private failuresInARow = 0;
  /** The events that timed out and wait for their retry, by id, the newest last. */
  private readonly timeouts = new Map<string, { readonly message: string; readonly at: number }>();
  private onEnd: (() => void) | undefined;

  constructor(private readonly options: SchedulerOptions) {
    this.crashes = new Crashes(options.inbox);
  }

  /** Accepts messages, and passes them to `begin`. Resolves when each has its outcome. */
  accept(
    work: Work,
    messages: readonly Message[],
    deadlineOf: (message: Message) => Deadline,
    begin: (tasks: readonly Task[], reject: (error: unknown) => void) => void,
  ): Promise<readonly Outcome[]> {
    return new Promise((resolve, reject) => {
      const outcomes: Outcome[] = [];
      let open = messages.length;
      if (open === 0) return resolve(outcomes);
      this.options.watchdog?.begin();
      this.held += open;
      this.options.turns?.arrived(work.isUrgent === true, open);
      const now = performance.now();
      const taskOf = (message: Message, index: number): Task => ({
        work,
        message,
        deadline: deadlineOf(message),
        since: message.receivedAt ?? now,
        resolve: (outcome) => {
          outcomes[index] = outcome;
          open -= 1;
          if (open === 0) resolve(outcomes);
        },
      });
      begin(messages.map(taskOf), reject);
    });
  }

  /** Returns undefined if the message was settled instead, because it cannot be read or cannot be handled now. */
  read(task: Task): DecodedTask | undefined {
    let outcome: Outcome;
    try {
      if (!this.isOver(task)) return { task, event: task.work.decode(task.message) };
      outcome = this.returned(task);
    } catch (error) {
      outcome = afterError(this.options.policy, error, 1, task.message);
    }
    this.settle(task, outcome);
    return undefined;
  }

  /** Handles events in their order, and settles each as soon as its outcome is known. */
  run(tasks: readonly DecodedTask[]): Promise<void> {
    return tasks.some(({ task }) => task.message.redelivered) ? this.handleRedelivered(tasks) : this.handle(tasks);
  }

  settle(task: Task, decided: Outcome, event?: CloudEvent): void {
    const { resolve, work } = task;
    if (!resolve) return;
    const outcome = work.finalReasons ? retriedForever(this.options.policy, decided, work.finalReasons) : decided;
    this.options.turns?.settled(work.isUrgent === true);
    task.resolve = undefined;
    this.held -= 1;
    const hasEnded = outcome.type === 'done' || outcome.type === 'park';
    if (hasEnded && event) this.timeouts.delete(event.id);
    if ('failure' in outcome && event) {
      const { id, type, subject } = withGivenId(event);
      resolve({ ...outcome, failure: { ...outcome.failure, event: { id, type, subject } } });
    } else resolve(outcome);
    task.work.onOutcome?.(outcome, event);
  }

  /** The outcome of a message that this instance stops handling after `failed` attempts. It returns to the bus only if it cannot be stored. */
  returned({ message, deadline }: Task, failed = 0): Outcome {
    const { pause, watchdog } = this.options;
    // During a stop, the message is stored only if there are failed attempts to remember.
    return !pause || (deadline.signal.aborted && failed === 0) || watchdog?.isSuspended ? release : requeued(message, failed);
  }

  get hasAttempts(): boolean {
    return this.attempts.size > 0;
  }

  get hasRunningHandler(): boolean {
    return [...this.attempts.keys()].some(({ isRunning }) => isRunning);
  }

  problems(): readonly Problem[] {
    return [...this.attempts.keys()].flatMap(({ begunAt = Infinity, isRunning, events: [event] }) => {
      const ms = performance.now() - begunAt;
      if (!event || !isRunning || ms <= slowMs) return [];
      const message = `A handler of ${this.options.name} has run for ${Math.round(ms / 1_000)} seconds on ${describeEvent(event)}. To limit that, set timeoutMs.`;
      return { code: 'slow_handler', message };
    });
  }

  timeoutProblems(): readonly Problem[] {
    for (const [id, { at }] of this.timeouts) if (performance.now() - at > timeoutReportMs) this.timeouts.delete(id);
    const newest = [...this.timeouts.values()].at(-1);
    return newest ? [{ code: 'handler_timeout', message: newest.message }] : [];
  }

  private noteTimeout(event: CloudEvent, error: HandlerTimeout): void {
    const message = `A handler of ${this.options.name} was given up on ${describeEvent(event)}: ${error.message}. It will be retried. Check what it waits for, or raise the limit.`;
    this.timeouts.delete(event.id);
    this.timeouts.set(event.id, { message, at: performance.now() });
  }

  /** Releases the messages of attempts that wait for the database. The attempts continue; if one commits after all, the inbox removes the repeat. */
  releaseWaiting(): void {
    for (const [{ isWaiting }, tasks] of this.attempts) if (isWaiting) for (const { task } of tasks) this.settle(task, release);
  }

  /**
   * Returns the messages to their queue that have waited for a transaction or the rate limit since before `time`. The first of each wait stays,
   * because the consumer would otherwise lose its place in the line. Returns whether one has stayed.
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

  private isOver(task: Task): boolean {
    const { watchdog, pause } = this.options;
    return (
      !task.resolve ||
      task.isRecalled === true ||
      isOver(task.deadline) ||
      watchdog?.isSuspended === true ||
      pause?.isPaused === true
    );
  }

  /** Resolves with undefined when the messages are to be returned. */
  private waitForPermit(
    limiter: RateLimiter<readonly DecodedTask[]>,
    tasks: readonly DecodedTask[],
    calls: number,
  ): Promise<Permit | undefined> {
    const signals = tasks.map(({ task }) => task.deadline.signal);
    if (tasks.some(({ task }) => this.isOver(task))) return Promise.resolve(undefined);
    for (const signal of signals) {
      if (this.watched.has(signal)) continue;
      this.watched.add(signal);
      signal.addEventListener('abort', () =>
        limiter.cancel((waiting) => waiting.some(({ task }) => task.deadline.signal === signal)),
      );
    }
    return limiter.take(tasks, calls, tasks[0]?.task.work.isUrgent);
  }

  /** Resolves when no suspect holds back other work any more, or when the task should be released instead. */
  private async waitForSuspects(task: Task): Promise<void> {
    const endsAt = performance.now() + longestWaitForSlotMs;
    while (heldBackMs() !== undefined && !this.isOver(task) && performance.now() < endsAt) await untilNotHeldBack(250);
  }

  private async handleRedelivered(tasks: readonly DecodedTask[]): Promise<void> {
    const counts = await Promise.all(
      tasks.map(async ({ task, event }) =>
        task.message.redelivered ? this.count(task, () => this.crashes.count(event.id, task.message.body)) : 0,
      ),
    );
    if (counts.every((count) => typeof count === 'number' && count <= 1)) return this.handle(tasks);
    for (const [index, one] of tasks.entries()) {
      const count = counts[index] ?? 0;
      if (typeof count !== 'number') await this.finish([one], count);
      else await (count <= 1 ? this.handle([one]) : this.handleSuspect(one, count));
    }
  }

  private async handleSuspect(one: DecodedTask, count: number): Promise<void> {
    const { crashes } = this;
    const { limiter } = this.options;
    const { task, event } = one;
    const { body } = task.message;
    // The permit comes first, so that other work is not held back while the suspect waits for the rate limit.
    const permit = limiter && (await this.waitForPermit(limiter, [one], 1));
    if (limiter && !permit) return this.finish([one], this.returned(task));
    const run = async (isAlone: boolean): Promise<void> => {
      one.isSuspect = true;
      const alone = isAlone ? await this.count(task, () => crashes.countAlone(event.id, body)) : 0;
      if (typeof alone !== 'number') return this.finish([one], alone);
      // The first counted crash happened among other handlers. The counts stay, because the process may end before the dead letter is stored.
      return alone >= crashesBeforeParking ? this.settle(task, crashed, event) : this.handle([one], false, permit);
    };
    // A suspect that waits long for its turn is released like other work, so that another instance can take it.
    const waiting = new AbortController();
    const giveUp = (): void => waiting.abort();
    const timeout = setTimeout(giveUp, longestWaitForSlotMs);
    const { signal } = task.deadline;
    signal.addEventListener('abort', giveUp);
    if (signal.aborted) giveUp();
    const begin = (isAlone: boolean): Promise<void> =>
      waiting.signal.aborted ? Promise.resolve(this.finish([one], this.returned(task))) : run(isAlone);
    try {
      await isolate({ count, run: begin, endAlone: () => crashes.endAlone(event.id, body) }, waiting.signal);
    } finally {
      clearTimeout(timeout);
      signal.removeEventListener('abort', giveUp);
      permit?.close();
    }
  }

  /** Resolves with the count, or with the outcome of the message when it cannot be stored. */
  private async count(task: Task, store: () => Promise<number>): Promise<number | Outcome> {
    for (const outage = new Outage(this.options.watchdog); !this.isOver(task);) {
      try {
        return await store();
      } catch (error) {
        const outcome = await this.waitOut(outage, error, task);
        if (outcome) return outcome;
      }
    }
    return this.returned(task);
  }

  /** `isAmongSuccesses`: others of their batch were handled, so their failures do not slow down the consumer. */
  private async handle(tasks: readonly DecodedTask[], isAmongSuccesses = false, granted?: Permit): Promise<void> {
    const [first] = tasks;
    if (!first) return;
    const { policy, throttleAfter, concurrency = 1, watchdog, limiter, pause } = this.options;
    const { task, event } = first;
    const isAlone = tasks.length === 1;
    const excess = Math.floor((this.failuresInARow - throttleAfter) / concurrency);
    if (excess >= 0 && !isAlone) return this.split(tasks, 1);
    if (excess >= 0) await pausedFor(pauseBefore(excess, 1, pauses), task.deadline.signal);
    let outcome: Outcome | undefined;
    let outage: Outage | undefined;
    for (let number = 1, calls = 1, early = granted; !outcome; early = undefined) {
      const permit = early ?? (limiter && (await this.waitForPermit(limiter, tasks, calls)));
      const isHeldBack = (): boolean => !first.isSuspect && heldBackMs() !== undefined;
      if (isHeldBack()) await this.waitForSuspects(task);
      if (this.isOver(task) || (limiter && !permit) || isHeldBack()) {
        permit?.close();
        return this.finishEach(tasks, (one) => this.returned(one, number - 1));
      }
      const began = performance.now();
      const attempt = this.begin(tasks, task, number);
      attempt.permit = permit;
      try {
        for (const one of tasks) refresh(one);
        const remaining = await task.work.run(attempt);
        this.end(attempt, began);
        if (remaining?.length) return await this.handleRemaining(tasks, new Set(remaining));
        outcome = done;
      } catch (error) {
        this.end(attempt, began, error);
        const retryAfter = pause && !permanentReason(error) ? retryAfterIn(error) : undefined;
        if (attempt.isCommitted) outcome = done;
        else if (attempt.heldBack) calls = Math.max(calls, attempt.heldBack);
        else if (retryAfter) {
          if (retryAfter.pauseConsumer) await pause?.extend(retryAfter.ms);
          watchdog?.progress();
          return this.finishEach(tasks, ({ message }) => afterRetryAfter(policy, retryAfter, number - 1, message));
        }
        // Each half would wait for the lock again.
        else if (isLocked(error)) {
          if (!isAlone) return this.split(tasks, 1);
          watchdog?.failed(error);
          outcome = this.withFailed(afterLock(policy, error), task, number - 1);
        } else if (await this.isOutage(error, attempt, (outage ??= new Outage(watchdog, began)))) {
          outcome = await this.waitOut(outage, error, task);
          // Each event gets its own delay, so that they do not form the same batch again.
          if (outcome) return this.finishEach(tasks, (one) => this.withFailed(afterOutage(policy, error), one, number - 1));
        }
        // Each half with the bad event would cost another timeout.
        else if (!isAlone) return this.split(tasks, error instanceof HandlerTimeout ? 1 : Math.ceil(tasks.length / 2));
        else if (this.endsDelivery(error, task, number)) {
          if (this.isDeferredTimeout(error)) this.noteTimeout(event, error);
          const isTimer = event.source === timerSource && !task.message.envelope;
          const failed = afterError(policy, error, triesOf(task.message) + number, task.message, isTimer);
          outcome = this.withFailed(failed, task, number - 1);
          if (failed.failure.reason === 'exhausted' && !task.work.isUrgent && !isAmongSuccesses) this.failuresInARow += 1;
          watchdog?.progress();
        } else if (task.message.onStart) outcome = this.returned(task, number);
        else [number, outage] = [number + 1, undefined];
      }
    }
    const finishing = this.finish(tasks, outcome);
    if (finishing) await finishing;
  }

  /** Whether the failed attempt `number` is the last of this delivery. */
  private endsDelivery(error: unknown, { message, deadline }: Task, number: number): boolean {
    if (permanentReason(error) || this.isDeferredTimeout(error) || isLate(deadline)) return true;
    return triesOf(message) + number >= this.options.policy.immediateTries;
  }

  /** A policy without delays has only its immediate retries. */
  private isDeferredTimeout(error: unknown): error is HandlerTimeout {
    return error instanceof HandlerTimeout && this.options.defersTimeouts === true && this.options.policy.delays.length > 0;
  }

  /** A delivery that does not count must still pass on the attempts that failed in it, or else their numbers would be used again. */
  private withFailed(outcome: Outcome, { message }: Task, failed: number): Outcome {
    if (failed === 0 || outcome.type !== 'retry' || !outcome.uncounted) return outcome;
    return { ...outcome, attempts: attemptsBefore(this.options.policy, message) + failed };
  }

  private async split(tasks: readonly DecodedTask[], size: number): Promise<void> {
    for (let from = 0; from < tasks.length; from += size) await this.handle(tasks.slice(from, from + size));
  }

  private async handleRemaining(tasks: readonly DecodedTask[], remaining: ReadonlySet<CloudEvent>): Promise<void> {
    const handled = tasks.filter(({ event }) => !remaining.has(event));
    if (handled.length > 0) await this.finish(handled, done);
    for (const one of tasks) if (remaining.has(one.event)) await this.handle([one], handled.length > 0);
  }

  private begin(tasks: readonly DecodedTask[], { deadline, message, work }: Task, number: number): Attempt {
    const numberOf = (one: Message): number => attemptsBefore(this.options.policy, one) + triesOf(one) + number;
    const numbers = tasks.length > 1 ? new Map(tasks.map(({ task, event }) => [event, numberOf(task.message)])) : undefined;
    const events = tasks.map(({ event }) => event);
    const attempt = new Attempt(events, (event) => numbers?.get(event) ?? numberOf(message), deadline, this.options);
    const { delays, immediateTries } = this.options.policy;
    const isLastDelivery = message.failedDeliveries >= delays.length && !work.finalReasons;
    attempt.progress = {
      isLastAttempt: isLastDelivery && triesOf(message) + number >= immediateTries,
      postponements: number === 1 ? (message.postponed?.times ?? 0) : 0,
    };
    const { onStart } = this.options;
    if (onStart)
      attempt.onStart = () => {
        for (const { task } of tasks) task.message.onStart?.();
        onStart();
      };
    this.attempts.set(attempt, tasks);
    this.options.turns?.called(work.isUrgent === true, numberOf(message) > 1);
    countRunning(1);
    return attempt;
  }

  private end(attempt: Attempt, began: number, error?: unknown): void {
    if (!this.attempts.delete(attempt)) return;
    countRunning(-1);
    // Its handler may still wait for a connection that was lost.
    if (attempt.isRunning && error instanceof Error) attempt.abandon(error);
    attempt.permit?.close();
    attempt.end(error);
    this.onEnd?.();
    this.options.onAttempt?.((performance.now() - began) / 1_000);
  }

  /** Whether an attempt failed because the database was unavailable, and not through its own fault. */
  private async isOutage(error: unknown, attempt: Attempt, outage: Outage): Promise<boolean> {
    // One event of a batch may be what ends the connection.
    if (error instanceof ConnectionLost && attempt.events.length > 1) return (await this.options.watchdog?.canWork()) !== true;
    if (isOutage(error)) return outage.explains(error);
    if (attempt.hasFailedByItself || attempt.events.length > 1 || permanentReason(error)) return false;
    return (await this.options.watchdog?.canWork()) === false;
  }

  /** Resolves with undefined when it is time for another attempt. A message that fails while others can be handled is postponed, to free its slot. */
  private async waitOut(outage: Outage, error: unknown, task: Task): Promise<Failed | undefined> {
    if (this.isOver(task)) return undefined;
    this.options.watchdog?.failed(error);
    if (await outage.isOfThisStep()) return afterOutage(this.options.policy, error);
    await outage.pause(task.deadline.signal);
    return undefined;
  }

  private async finishEach(tasks: readonly DecodedTask[], outcomeOf: (task: Task) => Outcome): Promise<void> {
    await Promise.all(tasks.map(async (one) => this.finish([one], outcomeOf(one.task))));
  }

  /** Returns a promise only when there are counts of crashes to delete. */
  private finish(tasks: readonly DecodedTask[], outcome: Outcome): Promise<void> | undefined {
    if (outcome === done) {
      this.failuresInARow = 0;
      this.options.watchdog?.progress();
    }
    const forgetting: Promise<void>[] = [];
    for (const { task, event, isSuspect = false } of tasks) {
      const { redelivered, body } = task.message;
      if (!redelivered) this.settle(task, outcome, event);
      else forgetting.push(this.crashes.forget(event.id, body, isSuspect).then(() => this.settle(task, outcome, event)));
    }
    return forgetting.length > 0 ? Promise.all(forgetting).then(() => undefined) : undefined;
  }
}

const describeEvent = ({ type, id, subject }: CloudEvent): string => `${type} ${id} (subject ${subject})`;

/** A handler may have changed the data of its event. The rollback does not undo that, so every further attempt reads the message again. */
const refresh = (one: DecodedTask): void => {
  if (one.wasTried) Object.assign(one.event, { data: one.task.work.decode(one.task.message).data });
  one.wasTried = true;
};
