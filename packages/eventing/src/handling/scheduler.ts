import { Attempt, HandlerTimeout, stoppingError } from './attempt.js';
import { pauseBefore, pausedFor } from '../core/background.js';
import { type CrashCounts, crashKeyOf, runAlone, runningSuspect } from './crashes.js';
import { isLocked } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { Message, Outcome, Problem, Processor } from '../core/ports.js';
import {
  afterError,
  afterLock,
  crashed,
  crashesBeforeParking,
  type Deadline,
  done,
  type Failed,
  isLate,
  pauses,
  permanentReason,
  release,
  repeatDuringOutage,
  type RetryPolicy,
  unlessOutage,
} from './retries.js';

export interface Scheduling {
  /** The number of places. */
  readonly concurrency: number;
  /** The most events in one place. */
  readonly batchSize: number;
  readonly timeoutMs: number | undefined;
  /** Failed events in a row after which each place pauses before its next event. */
  readonly throttleAfter: number;
}

interface SchedulerOptions extends Scheduling {
  readonly name: string;
  readonly policy: RetryPolicy;
  readonly crashes: CrashCounts;
  /** Called after every attempt. */
  readonly onAttempt?: (seconds: number) => void;
}

/** How the messages of one origin are read and handled. */
export interface Work {
  readonly decode: (message: Message) => CloudEvent;
  /** Resolves when the events of the attempt are recorded as handled. */
  readonly run: (attempt: Attempt) => Promise<void>;
  readonly onFailure?: (outcome: Failed, event: CloudEvent | undefined) => void;
  /** Takes a free place before other work does. */
  readonly isUrgent?: boolean;
}

interface Job {
  readonly work: Work;
  readonly message: Message;
  readonly event: CloudEvent;
  readonly deadline: Deadline;
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (error: unknown) => void;
}

const slowMs = 60_000;

/**
 * Gives the messages of a consumer to its places.
 *
 * - A free place takes the next message at once, or as many as have gathered.
 * - A subject is in one place at a time, and its messages begin in the order of their arrival.
 * - Each message is settled as soon as its own outcome is known.
 */
export class Scheduler {
  /** The waiting jobs of each subject that waits or has a place. */
  private readonly subjects = new Map<string, Job[]>();
  /** Subjects that wait for a place. */
  private readonly ready = { urgent: [] as string[], others: [] as string[] };
  private readonly attempts = new Set<Attempt>();
  private readonly watched = new WeakSet<AbortSignal>();
  private occupied = 0;
  private isGathering = false;
  private failuresInARow = 0;

  constructor(private readonly options: SchedulerOptions) {}

  /** The returned processor can be called again before it has resolved. */
  processorOf(work: Work): Processor {
    return (messages, signal) => {
      if (!this.watched.has(signal)) signal.addEventListener('abort', () => this.releaseWaiting(signal), { once: true });
      this.watched.add(signal);
      return Promise.all(messages.map((message) => this.add(work, message, { signal, endsAt: message.releaseAt ?? Infinity })));
    };
  }

  get isIdle(): boolean {
    return this.subjects.size === 0;
  }

  problems(): readonly Problem[] {
    return [...this.attempts].flatMap(({ begunAt = Infinity, events: [event] }) => {
      const ms = performance.now() - begunAt;
      if (!event || ms <= slowMs) return [];
      const what = `${event.type} ${event.id} (subject ${event.subject})`;
      const message = `A handler of ${this.options.name} has run for ${Math.round(ms / 1_000)} seconds on ${what}. To limit that, set timeoutMs.`;
      return { code: 'slow_handler', message };
    });
  }

  /** After a stop: gives up the handlers that still run, and releases their messages. Handlers without a timeout are never given up. */
  abandon(): void {
    if (this.options.timeoutMs !== undefined) for (const attempt of this.attempts) attempt.abandon(stoppingError());
  }

  private add(work: Work, message: Message, deadline: Deadline): Promise<Outcome> {
    if (deadline.signal.aborted) return Promise.resolve(release);
    let event: CloudEvent;
    try {
      event = work.decode(message);
    } catch (error) {
      const outcome = afterError(this.options.policy, error, 1, message);
      work.onFailure?.(outcome, undefined);
      return Promise.resolve(outcome);
    }
    return new Promise((resolve, reject) => {
      const job = { work, message, event, deadline, resolve, reject };
      const waiting = this.subjects.get(event.subject);
      if (waiting) return void waiting.push(job);
      this.subjects.set(event.subject, [job]);
      this.lineUp(event.subject);
      this.gather();
    });
  }

  private lineUp(subject: string): void {
    const next = this.subjects.get(subject)?.[0];
    if (next) this.ready[next.work.isUrgent ? 'urgent' : 'others'].push(subject);
    else this.subjects.delete(subject);
  }

  private releaseWaiting(signal: AbortSignal): void {
    for (const waiting of this.subjects.values())
      for (const job of waiting.splice(0))
        if (job.deadline.signal === signal) job.resolve(release);
        else waiting.push(job);
  }

  /** Messages of one turn of the event loop share a batch. */
  private gather(): void {
    if (this.options.batchSize === 1) return this.fillPlaces();
    if (!this.isGathering) setImmediate(() => this.fillPlaces());
    this.isGathering = true;
  }

  private fillPlaces(): void {
    this.isGathering = false;
    while (this.occupied < this.options.concurrency) {
      const jobs = this.take();
      if (jobs.length === 0) return;
      void this.occupy(jobs);
    }
  }

  private take(): readonly Job[] {
    const { batchSize } = this.options;
    const jobs: Job[] = [];
    while (jobs.length < batchSize) {
      const subject = this.ready.urgent.shift() ?? this.ready.others.shift();
      if (subject === undefined) break;
      const taken = this.subjects.get(subject)?.splice(0, batchSize - jobs.length) ?? [];
      if (taken.length === 0) this.subjects.delete(subject);
      jobs.push(...taken);
    }
    return jobs;
  }

  private async occupy(jobs: readonly Job[]): Promise<void> {
    const { concurrency, throttleAfter } = this.options;
    this.occupied += 1;
    try {
      const excess = Math.floor((this.failuresInARow - throttleAfter) / concurrency);
      if (excess >= 0 && jobs[0]) await pausedFor(pauseBefore(excess, 1, pauses), jobs[0].deadline.signal);
      while (runningSuspect()) await runningSuspect();
      await (jobs.some(({ message }) => message.redelivered) ? this.handleRedelivered(jobs) : this.handle(jobs));
    } catch (error) {
      for (const { reject } of jobs) reject(error);
    }
    this.occupied -= 1;
    for (const subject of new Set(jobs.map(({ event }) => event.subject))) this.lineUp(subject);
    this.fillPlaces();
  }

  /** See `CrashCounts`. */
  private async handleRedelivered(jobs: readonly Job[]): Promise<void> {
    const { crashes } = this.options;
    const count = async ({ message, event, deadline }: Job): Promise<number | undefined> =>
      message.redelivered ? repeatDuringOutage(() => crashes.countTry(crashKeyOf(event.id, message.body)), deadline) : 0;
    const counts = await Promise.all(jobs.map(count));
    if (counts.every((tries = 0) => tries <= 1)) return this.handle(jobs);
    for (const job of jobs)
      await runAlone(async () => {
        const tries =
          (await repeatDuringOutage(() => crashes.countTryAlone(crashKeyOf(job.event.id, job.message.body)), job.deadline)) ?? 0;
        // The first counted crash was not alone.
        await (tries >= crashesBeforeParking ? this.settle(job, crashed) : this.handle([job]));
      });
  }

  /** Splits a batch that fails, until the bad event is alone. Only attempts of an event alone count. */
  private async handle(jobs: readonly Job[]): Promise<void> {
    const [first] = jobs;
    if (!first) return;
    if (jobs.length === 1) return this.settle(first, await this.tryAlone(first));
    let outcome: Outcome;
    try {
      outcome = await this.attempt(first, jobs, 1);
    } catch (error) {
      // Each half with the bad event would cost another timeout.
      const size = error instanceof HandlerTimeout ? 1 : Math.ceil(jobs.length / 2);
      for (let from = 0; from < jobs.length; from += size) await this.handle(jobs.slice(from, from + size));
      return;
    }
    await Promise.all(jobs.map((job) => this.settle(job, outcome)));
  }

  private async tryAlone(job: Job): Promise<Outcome> {
    const { policy } = this.options;
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.attempt(job, [job], tries);
      } catch (error) {
        if (isLocked(error)) return afterLock(policy, error);
        if (permanentReason(error) || tries >= policy.immediateTries || isLate(job.deadline))
          return afterError(policy, error, tries, job.message);
      }
    }
  }

  /** Resolves with `done`, or with `release` when the delivery ends first. Rejects with the error of the handler. */
  private async attempt({ work, deadline }: Job, jobs: readonly Job[], tries: number): Promise<Outcome> {
    const { policy, timeoutMs, onAttempt } = this.options;
    const numbers = new Map(jobs.map(({ event, message }) => [event, message.failedDeliveries * policy.immediateTries + tries]));
    const run = async (): Promise<Outcome> => {
      const attempt = new Attempt([...numbers.keys()], (event) => numbers.get(event) ?? tries, deadline.signal, timeoutMs);
      const began = performance.now();
      this.attempts.add(attempt);
      try {
        await attempt.unlessAbandoned(work.run(attempt));
        return done;
      } catch (error) {
        if (attempt.isCommitted) return done;
        throw error;
      } finally {
        this.attempts.delete(attempt);
        onAttempt?.((performance.now() - began) / 1_000);
      }
    };
    return (await repeatDuringOutage(run, deadline)) ?? release;
  }

  private async settle({ work, message, event, deadline, resolve }: Job, outcome: Outcome): Promise<void> {
    // A crashed message keeps its counts, because the process may end before the dead letter is stored.
    if (message.redelivered && outcome !== crashed)
      await this.options.crashes.forgetTries(crashKeyOf(event.id, message.body)).catch(unlessOutage);
    if (outcome === done) this.failuresInARow = 0;
    if (!('failure' in outcome)) {
      resolve(outcome);
      // Later messages of the subject must not overtake one that has waited for too long.
      if (outcome === release && isLate(deadline))
        for (const later of this.subjects.get(event.subject)?.splice(0) ?? []) later.resolve(release);
      return;
    }
    if (outcome.failure.reason === 'exhausted' && !work.isUrgent) this.failuresInARow += 1;
    work.onFailure?.(outcome, event);
    const { id, type, subject } = event;
    resolve({ ...outcome, failure: { ...outcome.failure, event: { id, type, subject } } });
  }
}
