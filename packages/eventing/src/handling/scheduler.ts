import { pauseBefore, pausedFor } from '../core/background.js';
import { ConnectionLost, isLocked, isOutage } from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import { withGivenId } from '../core/extensions.js';
import type { Inbox, Message, Outcome, Problem } from '../core/ports.js';
import { Attempt, type AttemptOptions, HandlerTimeout, stoppingError } from './attempt.js';
import { Crashes, runAlone, runningSuspect } from './crashes.js';
import { Outage } from './outage.js';
import type { Permit, RateLimiter } from './rate-limiter.js';
import {
  afterError,
  afterLock,
  afterOutage,
  afterRetryAfter,
  crashed,
  crashesBeforeParking,
  type Deadline,
  done,
  type Failed,
  givenBack,
  isLate,
  isOver,
  pauses,
  permanentReason,
  release,
  type RetryPolicy,
  triesOf,
} from './retries.js';
import { retryAfterIn } from './retry-after.js';

export interface SchedulerOptions extends AttemptOptions {
  readonly policy: RetryPolicy;
  readonly inbox: Pick<Inbox, 'countTry' | 'forgetTries'>;
  /** Failed events in a row after which events are handled one by one, with a growing pause before each. */
  readonly throttleAfter: number;
  /** How many calls of `run` overlap. Default 1. */
  readonly concurrency?: number;
  readonly limiter?: RateLimiter<readonly ReadJob[]> | undefined;
  /** Called after every attempt. */
  readonly onAttempt?: ((seconds: number) => void) | undefined;
}

/** How the messages of one origin are read and handled. */
export interface Work {
  readonly decode: (message: Message) => CloudEvent;
  /** Resolves when the events of the attempt are recorded as handled, but for those that it resolves with. */
  readonly run: (attempt: Attempt) => Promise<readonly CloudEvent[] | undefined>;
  /** Called with the outcome of every message. `event` is undefined when it cannot be read. */
  readonly onOutcome?: ((outcome: Outcome, event: CloudEvent | undefined) => void) | undefined;
  /** Takes a free place before other work does. Its failures slow nothing down. */
  readonly isUrgent?: boolean;
}

/** A message in hand. */
export interface Job {
  readonly work: Work;
  readonly message: Message;
  readonly deadline: Deadline;
  /** Since when it has waited in this process, by the clock of `performance.now()`. */
  readonly since: number;
  /** Undefined once the message is settled. */
  resolve: ((outcome: Outcome) => void) | undefined;
}

export interface ReadJob {
  readonly job: Job;
  readonly event: CloudEvent;
  isSuspect?: true;
  wasTried?: true;
}

/** The most bytes of the messages of one attempt, unless it has only one. */
export const mostBatchBytes = 8 * 1024 * 1024;

const slowMs = 60_000;

/**
 * Decides what happens to messages, for the shop and for `createEventing`.
 *
 * - A batch is tried together, and split when it fails. Only attempts of an event alone count.
 * - A failed event is tried again at once, then after each delay. Then it becomes a dead letter.
 * - Only a handler's own failure counts. During an outage the work is repeated.
 * - A message is postponed after RetryAfter, during a pause, and when it has waited for too long. A batch is postponed as a whole.
 * - An attempt begins when it has a slot of the rate limit.
 * - A redelivered message may have crashed a process. See `Crashes`.
 */
export class Scheduler {
  /** The number of messages that are not settled. */
  held = 0;
  private readonly attempts = new Map<Attempt, readonly ReadJob[]>();
  private readonly crashes: Crashes;
  private readonly watched = new WeakSet<AbortSignal>();
  private failuresInARow = 0;
  private onEnd: (() => void) | undefined;

  constructor(private readonly options: SchedulerOptions) {
    this.crashes = new Crashes(options.inbox);
  }

  /** Takes messages in hand, and passes them to `begin`. Resolves when each has its outcome. */
  accept(
    work: Work,
    messages: readonly Message[],
    deadlineOf: (message: Message) => Deadline,
    begin: (jobs: readonly Job[], reject: (error: unknown) => void) => void,
  ): Promise<readonly Outcome[]> {
    return new Promise((resolve, reject) => {
      const outcomes: Outcome[] = [];
      let open = messages.length;
      if (open === 0) return resolve(outcomes);
      this.options.watchdog?.begin();
      this.held += open;
      const now = performance.now();
      const jobOf = (message: Message, index: number): Job => ({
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
      begin(messages.map(jobOf), reject);
    });
  }

  /** Returns undefined when that has settled the message: it cannot be read, or cannot be handled now. */
  read(job: Job): ReadJob | undefined {
    let outcome: Outcome;
    try {
      if (!this.isOver(job)) return { job, event: job.work.decode(job.message) };
      outcome = this.returned(job);
    } catch (error) {
      outcome = afterError(this.options.policy, error, 1, job.message);
    }
    this.settle(job, outcome);
    return undefined;
  }

  /** Handles events in their order, and settles each as soon as its outcome is known. */
  run(jobs: readonly ReadJob[]): Promise<void> {
    if (runningSuspect() ?? jobs.some(({ job }) => job.message.redelivered)) return this.handleCarefully(jobs);
    return this.handle(jobs);
  }

  settle(job: Job, outcome: Outcome, event?: CloudEvent): void {
    const { resolve } = job;
    if (!resolve) return;
    job.resolve = undefined;
    this.held -= 1;
    if ('failure' in outcome && event) {
      const { id, type, subject } = withGivenId(event);
      resolve({ ...outcome, failure: { ...outcome.failure, event: { id, type, subject } } });
    } else resolve(outcome);
    job.work.onOutcome?.(outcome, event);
  }

  /** The outcome of a message that this instance does not go on with, after `failed` attempts. The bus gets it back only if it cannot be stored. */
  returned({ message, deadline }: Job, failed = 0): Outcome {
    const { pause, watchdog } = this.options;
    return !pause || deadline.signal.aborted || watchdog?.isSuspended ? release : givenBack(message, failed);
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
      const what = `${event.type} ${event.id} (subject ${event.subject})`;
      const message = `A handler of ${this.options.name} has run for ${Math.round(ms / 1_000)} seconds on ${what}. To limit that, set timeoutMs.`;
      return { code: 'slow_handler', message };
    });
  }

  /** Releases the messages of attempts that wait for the database. These go on: if one commits after all, the inbox removes the repeat. */
  giveBack(): void {
    for (const [{ isWaiting }, jobs] of this.attempts) if (isWaiting) for (const { job } of jobs) this.settle(job, release);
  }

  /** Resolves when no attempt is left, also none whose messages were given back. Only one call may wait. */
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

  private isOver(job: Job): boolean {
    const { watchdog, pause } = this.options;
    return !job.resolve || isOver(job.deadline) || watchdog?.isSuspended === true || pause?.isPaused === true;
  }

  /** Resolves with undefined when the messages are to be returned. */
  private waitForSlots(
    limiter: RateLimiter<readonly ReadJob[]>,
    jobs: readonly ReadJob[],
    calls: number,
  ): Promise<Permit | undefined> {
    const signals = jobs.map(({ job }) => job.deadline.signal);
    if (jobs.some(({ job }) => this.isOver(job))) return Promise.resolve(undefined);
    for (const signal of signals) {
      if (this.watched.has(signal)) continue;
      this.watched.add(signal);
      signal.addEventListener('abort', () =>
        limiter.cancel((waiting) => waiting.some(({ job }) => job.deadline.signal === signal)),
      );
    }
    return limiter.take(jobs, calls, jobs[0]?.job.work.isUrgent);
  }

  private async handleCarefully(jobs: readonly ReadJob[]): Promise<void> {
    const { crashes } = this;
    const { limiter } = this.options;
    while (runningSuspect()) await runningSuspect();
    const counts = await Promise.all(
      jobs.map(async ({ job, event }) =>
        job.message.redelivered ? this.count(job, () => crashes.count(event.id, job.message.body)) : 0,
      ),
    );
    if (counts.every((count) => typeof count === 'number' && count <= 1)) return this.handle(jobs);
    for (const [index, one] of jobs.entries()) {
      const { job, event } = one;
      const handleSuspect = async (permit?: Permit): Promise<void> => {
        one.isSuspect = true;
        const count = await this.count(job, () => crashes.countAlone(event.id, job.message.body));
        if (typeof count !== 'number') return this.finish([one], count);
        // The first counted crash was not alone. The counts stay, because the process may end before the dead letter is stored.
        return count >= crashesBeforeParking ? this.settle(job, crashed, event) : this.handle([one], false, permit);
      };
      const count = counts[index] ?? 0;
      if (typeof count !== 'number') await this.finish([one], count);
      else if (count <= 1) await this.handle([one]);
      else {
        // A crash while it waits for a slot is not its own.
        const permit = limiter && (await this.waitForSlots(limiter, [one], 1));
        if (limiter && !permit) await this.finish([one], this.returned(job));
        else await runAlone(() => handleSuspect(permit), job.deadline.signal).finally(() => permit?.close());
      }
    }
  }

  /** Resolves with the count, or with the outcome of the message when it cannot be stored. */
  private async count(job: Job, store: () => Promise<number>): Promise<number | Outcome> {
    for (const outage = new Outage(this.options.watchdog); !this.isOver(job);) {
      try {
        return await store();
      } catch (error) {
        const outcome = await this.waitOut(outage, error, job);
        if (outcome) return outcome;
      }
    }
    return this.returned(job);
  }

  /** `isAmongSuccesses`: others of their batch were handled, so their failures do not slow down the consumer. */
  private async handle(jobs: readonly ReadJob[], isAmongSuccesses = false, granted?: Permit): Promise<void> {
    const [first] = jobs;
    if (!first) return;
    const { policy, throttleAfter, concurrency = 1, watchdog, limiter, pause } = this.options;
    const { job, event } = first;
    const isAlone = jobs.length === 1;
    const excess = Math.floor((this.failuresInARow - throttleAfter) / concurrency);
    if (excess >= 0 && !isAlone) return this.split(jobs, 1);
    if (excess >= 0) await pausedFor(pauseBefore(excess, 1, pauses), job.deadline.signal);
    let outcome: Outcome | undefined;
    let outage: Outage | undefined;
    for (let number = 1, calls = 1, early = granted; !outcome; early = undefined) {
      const permit = early ?? (limiter && (await this.waitForSlots(limiter, jobs, calls)));
      if (this.isOver(job) || (limiter && !permit)) {
        permit?.close();
        return this.finishEach(jobs, (one) => this.returned(one, number - 1));
      }
      const began = performance.now();
      const attempt = this.begin(jobs, job, number);
      attempt.permit = permit;
      try {
        for (const one of jobs) refresh(one);
        const remaining = await job.work.run(attempt);
        this.end(attempt, began);
        if (remaining?.length) return await this.handleRemaining(jobs, new Set(remaining));
        outcome = done;
      } catch (error) {
        this.end(attempt, began, error);
        const retryAfter = pause && !permanentReason(error) ? retryAfterIn(error) : undefined;
        if (attempt.isCommitted) outcome = done;
        else if (attempt.heldBack) calls = Math.max(calls, attempt.heldBack);
        else if (retryAfter) {
          if (retryAfter.pauseConsumer) await pause?.extend(retryAfter.ms);
          watchdog?.progress();
          return this.finishEach(jobs, ({ message }) => afterRetryAfter(policy, retryAfter, number - 1, message));
        }
        // Each half would wait for the lock again.
        else if (isLocked(error)) {
          if (!isAlone) return this.split(jobs, 1);
          watchdog?.failed(error);
          outcome = afterLock(policy, error);
        } else if (await this.isOutage(error, attempt, (outage ??= new Outage(watchdog, began)))) {
          outcome = await this.waitOut(outage, error, job);
          // Each gets a delay of its own, so that they do not gather again.
          if (outcome) return this.finishEach(jobs, () => afterOutage(policy, error));
        }
        // Each half with the bad event would cost another timeout.
        else if (!isAlone) return this.split(jobs, error instanceof HandlerTimeout ? 1 : Math.ceil(jobs.length / 2));
        else if (permanentReason(error) || triesOf(job.message) + number >= policy.immediateTries || isLate(job.deadline)) {
          const isTimer = event.source === timerSource && !job.message.envelope;
          outcome = afterError(policy, error, triesOf(job.message) + number, job.message, isTimer);
          if (outcome.failure.reason === 'exhausted' && !job.work.isUrgent && !isAmongSuccesses) this.failuresInARow += 1;
          watchdog?.progress();
        } else [number, outage] = [number + 1, undefined];
      }
    }
    const finishing = this.finish(jobs, outcome);
    if (finishing) await finishing;
  }

  private async split(jobs: readonly ReadJob[], size: number): Promise<void> {
    for (let from = 0; from < jobs.length; from += size) await this.handle(jobs.slice(from, from + size));
  }

  private async handleRemaining(jobs: readonly ReadJob[], remaining: ReadonlySet<CloudEvent>): Promise<void> {
    const handled = jobs.filter(({ event }) => !remaining.has(event));
    if (handled.length > 0) await this.finish(handled, done);
    for (const one of jobs) if (remaining.has(one.event)) await this.handle([one], handled.length > 0);
  }

  private begin(jobs: readonly ReadJob[], { deadline, message }: Job, number: number): Attempt {
    const numberOf = (one: Message): number => one.failedDeliveries * this.options.policy.immediateTries + triesOf(one) + number;
    const numbers = jobs.length > 1 ? new Map(jobs.map(({ job, event }) => [event, numberOf(job.message)])) : undefined;
    const events = jobs.map(({ event }) => event);
    const attempt = new Attempt(events, (event) => numbers?.get(event) ?? numberOf(message), deadline, this.options);
    this.attempts.set(attempt, jobs);
    return attempt;
  }

  private end(attempt: Attempt, began: number, error?: unknown): void {
    if (!this.attempts.delete(attempt)) return;
    // Its handler may still wait for a connection that was lost.
    if (attempt.isRunning && error instanceof Error) attempt.abandon(error);
    attempt.permit?.close();
    attempt.end(error);
    this.onEnd?.();
    this.options.onAttempt?.((performance.now() - began) / 1_000);
  }

  /** Whether an attempt has failed for want of the database, and not by itself. */
  private async isOutage(error: unknown, attempt: Attempt, outage: Outage): Promise<boolean> {
    // One event of a batch may be what ends the connection.
    if (error instanceof ConnectionLost && attempt.events.length > 1) return (await this.options.watchdog?.canWork()) !== true;
    if (isOutage(error)) return outage.explains(error);
    if (attempt.hasFailedByItself || attempt.events.length > 1 || permanentReason(error)) return false;
    return (await this.options.watchdog?.canWork()) === false;
  }

  /** Resolves with undefined when it is time for another try. A message that fails while others can be handled is put off, and holds no place. */
  private async waitOut(outage: Outage, error: unknown, job: Job): Promise<Failed | undefined> {
    if (this.isOver(job)) return undefined;
    this.options.watchdog?.failed(error);
    if (await outage.isOfThisStep()) return afterOutage(this.options.policy, error);
    await outage.pause(job.deadline.signal);
    return undefined;
  }

  private async finishEach(jobs: readonly ReadJob[], outcomeOf: (job: Job) => Outcome): Promise<void> {
    await Promise.all(jobs.map(async (one) => this.finish([one], outcomeOf(one.job))));
  }

  /** Returns a promise only when there are counts of crashes to delete. */
  private finish(jobs: readonly ReadJob[], outcome: Outcome): Promise<void> | undefined {
    if (outcome === done) {
      this.failuresInARow = 0;
      this.options.watchdog?.progress();
    }
    const forgetting: Promise<void>[] = [];
    for (const { job, event, isSuspect = false } of jobs) {
      const { redelivered, body } = job.message;
      if (!redelivered) this.settle(job, outcome, event);
      else forgetting.push(this.crashes.forget(event.id, body, isSuspect).then(() => this.settle(job, outcome, event)));
    }
    return forgetting.length > 0 ? Promise.all(forgetting).then(() => undefined) : undefined;
  }
}

/** A handler may have changed the data of its event. The rollback does not undo that, so every further attempt reads the message again. */
const refresh = (one: ReadJob): void => {
  if (one.wasTried) Object.assign(one.event, { data: one.job.work.decode(one.job.message).data });
  one.wasTried = true;
};
