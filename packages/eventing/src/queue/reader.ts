import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { pauseBefore, pausedFor } from '../core/background.js';
import {
  done,
  type Failed,
  type Failure,
  type Message,
  type Outcome,
  type Problem,
  type Processor,
  type Receiver,
  release,
} from '../core/ports.js';
import { attemptsAfter } from '../engine/attempt-counts.js';
import { ByteBudget, smallBytes } from '../engine/byte-budget.js';
import { RefusedCopies } from '../engine/refused-copies.js';
import type { Watchdog } from '../engine/watchdog.js';
import type { Parameter } from '../postgres/sql.js';
import type { ClaimLoop, Source } from './claim-loop.js';
import { storeDeadLetter } from './dead-letters.js';
import { type FailingStep, noteFailure } from './failing-steps.js';
import { Gathering } from './gathering.js';
import { Lease } from './lease.js';
import { type ClaimResult, type Deferral, JobStore, type JobStoreOptions } from './store.js';
import { stateOf, withRootCause } from './stored-messages.js';
import type { Job } from './table.js';

/** Lets the readers of a consumer share one capacity. */
export interface SharedBudget {
  /** The jobs that are being claimed or handled. */
  used: number;
}

export interface QueueReaderOptions extends JobStoreOptions {
  readonly loop: ClaimLoop;
  readonly process: Processor;
  /** The maximum number of jobs that this instance may have in flight now. */
  readonly capacity: () => number;
  readonly budget?: SharedBudget | undefined;
  /** If this is given, `process` gets each job separately. Otherwise it gets one batch after another. */
  readonly hasFreeSlot?: (() => boolean) | undefined;
  /** The broker that keeps the dead letters of events. Undefined when they are stored in the database. */
  readonly broker?: (() => Pick<Receiver, 'park'> | undefined) | undefined;
  /** Runs a claim, for a table that needs more steps around it. It resolves with the milliseconds until more work is due. */
  readonly aroundClaim?: ((claim: () => Promise<number>, limit: number) => Promise<number>) | undefined;
  /** Default: a `JobStore`, which claims jobs in the order in which they became due. */
  readonly createStore?: ((options: JobStoreOptions) => JobStore) | undefined;
  /** Called once it is certain that a job has failed for good. If it resolves with false, the job ends without a dead letter. */
  readonly beforeDeadLetter?: ((message: Message, failure: Failure) => Promise<boolean>) | undefined;
  readonly onClaimed?: ((result: ClaimResult) => void) | undefined;
  readonly onSettled?: ((job: Job, outcome: Outcome) => void) | undefined;
  readonly watchdog?: Watchdog | undefined;
  readonly onError: (error: unknown) => void;
}

/** Work tends to arrive in bursts, so extra claims follow. The pause between them doubles until the poll of the loop takes over. */
const followUpMs = { first: 50, longest: 1_000 };
const lockedPauseMs = { first: 20, longest: 1_000 };
const renewLockedMs = 200;
const afterFailureMs = 1_000;
/** The maximum number of jobs that do not count towards the capacity while they wait to be settled. */
const maxExcluded = 1_000;

const mebibyte = 1024 * 1024;
const claimedBytes = new ByteBudget(64 * mebibyte);
/**
 * The number of claim statements that are running in this process. To bound memory, each may return half as many bytes as the one
 * before.
 */
let runningClaims = 0;

/** Claims the jobs of one consumer in one table, passes them to a processor, and stores their outcomes. Any number of instances can do so at once. */
export class QueueReader implements Source {
  readonly claimMs: number;
  readonly store: JobStore;
  private readonly stopping = new AbortController();
  private readonly jobs = new Set<Job>();
  private readonly lease: Lease;
  private readonly refused = new RefusedCopies();
  /** The statements that `repeat` is repeating, in the order of their first failure. */
  private readonly failingWrites = new Map<object, FailingStep>();
  private readonly finished = new Gathering<Job>((jobs) => void this.complete(jobs));
  private readonly bytes = claimedBytes.share();
  private excluded = 0;
  private unsettled = 0;
  /** How many claims in a row have found nothing, which decides the pause before the next. See `followUpMs`. */
  private emptyClaims = Infinity;
  private isStarted = false;
  private nextRenewal: NodeJS.Timeout | undefined;
  private drained: Promise<void> | undefined;
  private onLastJobEnded: (() => void) | undefined;

  constructor(readonly options: QueueReaderOptions) {
    this.claimMs = options.table.claimMs;
    this.lease = new Lease(this.claimMs, this.jobs, options.onError);
    this.store = options.createStore?.(options) ?? new JobStore(options);
    setMaxListeners(0, this.stopping.signal);
  }

  get consumer(): string {
    return this.options.consumer;
  }

  get failingWrite(): FailingStep | undefined {
    const [oldest] = this.failingWrites.values();
    return oldest;
  }

  get isSettling(): boolean {
    return this.unsettled > 0 || this.store.isSettling?.() === true;
  }

  start(): void {
    if (this.stopping.signal.aborted || this.isStarted) return;
    this.isStarted = true;
    this.store.start?.();
    this.options.loop.add(this);
  }

  /** Finishes the jobs that have begun, and releases the others. */
  drain(): Promise<void> {
    this.stopping.abort();
    this.drained ??= this.options.loop.remove(this, async () => {
      if (this.jobs.size > 0) await new Promise<void>((resolve) => (this.onLastJobEnded = resolve));
      await this.store.drain?.();
    });
    return this.drained;
  }

  /** A job was written that is due at this time, in milliseconds since 1970. By default it is due now. */
  expect(due = Date.now()): void {
    this.store.noteWritten(due);
    this.options.loop.expect(this, due - Date.now());
  }

  /** Claims as soon as there is room, although no job was written. */
  wake(): void {
    this.options.loop.expect(this, 0);
  }

  /** Like `expect`, for a timer whose transaction may not have committed yet. If it is due soon, the follow-up claims start over. */
  expectSet(due: number): void {
    // The next claim may come before the commit. If it finds nothing, it raises -1 to 0, and the shortest pause follows.
    if (due < Date.now() + followUpMs.longest) this.emptyClaims = -1;
    this.expect(due);
  }

  problems(): readonly Problem[] {
    return this.refused.problems();
  }

  /** While all slots are busy, the reader waits until one statement can claim many jobs. */
  get hasRoom(): boolean {
    const { capacity, hasFreeSlot } = this.options;
    const { room } = this;
    if (room <= 0 || !this.bytes.admits(0)) return false;
    return hasFreeSlot ? room >= capacity() / 2 || hasFreeSlot() : this.jobs.size === 0;
  }

  firstDue(parameter: Parameter, isThorough: boolean): string {
    return this.store.firstDue(parameter, isThorough);
  }

  found(due: number, _inMs: number): void {
    this.store.rewindTo(due);
  }

  claim(): Promise<number> {
    return this.options.aroundClaim?.(this.claimJobs, this.room) ?? this.claimJobs();
  }

  renew(): Promise<void> {
    return this.renewJobs([...this.jobs]);
  }

  readonly onError = (error: unknown): void => {
    this.options.watchdog?.note(error);
    this.options.onError(error);
  };

  /** Repeats a statement until it succeeds. Rejects with its error once `signal` is aborted, or when this instance cannot use the database. */
  async repeat<Result>(work: () => Promise<Result>, signal: AbortSignal = this.stopping.signal): Promise<Result> {
    try {
      for (let attempt = 0; ; attempt += 1) {
        try {
          return await work();
        } catch (error) {
          if (signal.aborted || this.options.watchdog?.isSuspended) throw error;
          this.failingWrites.set(work, noteFailure(this.failingWrites.get(work), error));
          this.onError(error);
          await pausedFor(pauseBefore(attempt, Math.random()), signal);
        }
      }
    } finally {
      this.failingWrites.delete(work);
    }
  }

  /** A renewal skips a timer that a transaction has locked. It is tried again soon, so that a short lock does not cost the claim. */
  private async renewJobs(jobs: readonly Job[]): Promise<void> {
    if (jobs.length === 0) return;
    const sentAt = performance.now();
    const endangered = this.lease.renewed(jobs, await this.store.renew(jobs), sentAt);
    if (endangered.length === 0) return;
    clearTimeout(this.nextRenewal);
    this.nextRenewal = setTimeout(() => {
      this.renewJobs(endangered.filter((job) => this.jobs.has(job))).catch(this.onError);
    }, renewLockedMs).unref();
  }

  private get room(): number {
    const { budget } = this.options;
    const capacity = this.options.capacity();
    if (capacity <= 0) return 0;
    const inFlight = this.jobs.size - Math.min(this.excluded, maxExcluded);
    // A shared budget does not count the jobs whose outcomes are being stored, so these have a limit of their own.
    return budget ? Math.min(capacity - budget.used, 2 * capacity - inFlight) : capacity - inFlight;
  }

  private useBudget(jobs: number): void {
    const { budget, loop } = this.options;
    if (!budget) return;
    budget.used += jobs;
    if (jobs < 0) loop.wake();
  }

  private readonly claimJobs = async (): Promise<number> => {
    const { hasFreeSlot, onClaimed } = this.options;
    const maxBytes = claimedBytes.isSpent ? smallBytes : Math.max(smallBytes, (8 * mebibyte) / 2 ** runningClaims);
    runningClaims += 1;
    const limit = Math.max(0, this.room);
    this.useBudget(limit);
    const sentAt = performance.now();
    let result: ClaimResult;
    try {
      result = await this.store.claim(limit, maxBytes);
    } finally {
      runningClaims -= 1;
      this.useBudget(-limit);
    }
    const { jobs, nextMs } = result;
    this.useBudget(jobs.length);
    this.lease.claimed(jobs, sentAt);
    onClaimed?.(result);
    for (const job of jobs) {
      this.jobs.add(job);
      this.bytes.add(job.message?.body.length ?? 0);
    }
    if (hasFreeSlot) for (const job of jobs) void this.handle([job]);
    else if (jobs.length > 0) void this.handle(jobs);
    this.emptyClaims = jobs.length > 0 ? 0 : this.emptyClaims + 1;
    const pause = pauseBefore(this.emptyClaims, 1, followUpMs);
    return Math.min(nextMs, pause < followUpMs.longest ? pause : Infinity);
  };

  private async handle(jobs: readonly Job[]): Promise<void> {
    const { process, onError } = this.options;
    const { signal } = this.stopping;
    const outcomes: Outcome[] = [];
    try {
      const messages = jobs.flatMap(({ message }) => message ?? []);
      outcomes.push(...(await process(messages, signal)));
    } catch (error) {
      onError(error);
      // Without a pause, the jobs would be claimed again at once.
      await pausedFor(afterFailureMs, signal);
    }
    this.useBudget(-jobs.length);
    // Only jobs with a message have an outcome, in the same order. Any job without an outcome is released.
    for (const job of jobs) this.settle(job, (job.message && outcomes.shift()) ?? release);
  }

  /** Jobs that are done share one completion, because a chain of promises for each job is slow. */
  private settle(job: Job, outcome: Outcome): void {
    this.unsettled += 1;
    this.store.handled?.(job);
    if (outcome.type !== 'done') void this.settleAlone(job, outcome);
    else if (this.options.table.isFinishedByHandler) this.forget(job, outcome);
    // The jobs of a batch end together, and the next batch of a group with limits may be waiting for their completion.
    else if (job.message?.turn !== undefined) this.finished.join(job, 0);
    else this.finished.join(job);
    this.finished.releaseIfEnough(this.jobs.size - this.unsettled);
  }

  private async complete(jobs: readonly Job[]): Promise<void> {
    if (this.options.table.isSetByUsers) {
      // Each timer may have to wait for a lock on its own row.
      await Promise.all(jobs.map((job) => this.settleAlone(job, done)));
      return;
    }
    await this.repeat(() => this.store.complete(jobs)).catch(this.options.onError);
    for (const job of jobs) this.forget(job, done);
  }

  private async settleAlone(job: Job, outcome: Outcome): Promise<void> {
    await this.settleWhenUnlocked(job, outcome).catch(this.options.onError);
    this.forget(job, outcome);
  }

  /** Call this when the job's outcome is stored, or could not be stored. */
  private forget(job: Job, outcome: Outcome): void {
    const { loop, onSettled } = this.options;
    this.unsettled -= 1;
    if (outcome.type === 'retry') loop.expect(this, outcome.delay.ms);
    else if (outcome.type === 'release' && outcome.postponement?.ms) loop.expect(this, outcome.postponement.ms);
    else if (outcome.type === 'release') {
      this.store.rewindTo(job.due / 1_000);
      loop.expect(this, followUpMs.first);
    }
    if (this.store.settled?.(job, outcome)) loop.expect(this, 0);
    onSettled?.(job, outcome);
    this.jobs.delete(job);
    this.bytes.remove(job.message?.body.length ?? 0);
    if (this.jobs.size === 0) this.onLastJobEnded?.();
    loop.wake();
  }

  /**
   * Stores a job's outcome. If a user's transaction has locked the row of a timer, this tries again until the row is free. During
   * a stop it gives up instead, and the claim expires.
   */
  private async settleWhenUnlocked(job: Job, outcome: Outcome): Promise<void> {
    const { isSetByUsers } = this.options.table;
    const { signal } = this.stopping;
    for (let attempt = 0; ; attempt += 1) {
      await this.apply(job, outcome);
      if (!isSetByUsers) return;
      const { isLocked, dueAt } = await this.repeat(() => this.store.releaseSuccessor(job));
      this.expect(dueAt);
      if (!isLocked || signal.aborted) return;
      await this.excluding(pausedFor(pauseBefore(attempt, 1, lockedPauseMs), signal));
    }
  }

  private apply(job: Job, outcome: Outcome): Promise<unknown> {
    const { store } = this;
    const { message } = job;
    if (outcome.type === 'done') return this.repeat(() => store.complete(job));
    if (outcome.type === 'release' || !message) {
      const postponement = outcome.type === 'release' ? outcome.postponement : undefined;
      const state = stateOf({ attempts: message?.attempts, postponed: (postponement ?? message)?.postponed });
      // A postponed job no longer waits for a retry.
      return this.repeat(() => store.defer({ job, state, ...(postponement?.ms && { ms: postponement.ms, error: null }) }));
    }
    if (outcome.type === 'park') return this.giveUp(job, message, outcome);
    const { delay, failure, uncounted } = outcome;
    const state = stateOf({ attempts: attemptsAfter(message, outcome), postponed: uncounted ? message.postponed : undefined });
    const deferral: Deferral = { job, state, ms: delay.ms, error: withRootCause(failure), isFailure: !uncounted };
    return this.storeFailure('the database', () => store.defer(deferral));
  }

  /**
   * Ends a job after its last failure, as the table's `afterLastFailure` says.
   *
   * If another instance has claimed the job meanwhile, that instance may still succeed, so the failure is only counted. But a job
   * that loses every claim must end too, so a failure beyond its last retry ends any claim.
   */
  private async giveUp(job: Job, message: Message, outcome: Failed & { readonly type: 'park' }): Promise<unknown> {
    const { store, options } = this;
    const { failure, isBeyondRetries: endsAnyClaim } = outcome;
    const { afterLastFailure, claimMs } = options.table;
    // Timers and runs of schedules never came through a broker, so their dead letters stay in the database.
    const broker = message.envelope?.kind ? undefined : options.broker?.();
    const write = <Result>(work: () => Promise<Result>): Promise<Result> => this.storeFailure('the dead letters', work);
    const stateAndError = { job, state: stateOf({ attempts: attemptsAfter(message, outcome) }), error: withRootCause(failure) };
    const countedFailure = { ...stateAndError, isFailure: true, endsAnyClaim };
    if (afterLastFailure === 'hold') return write(() => store.defer({ ...countedFailure, ms: Infinity }));
    const { beforeDeadLetter } = options;
    // The row names its dead letter first, so that a redrive finds it. It keeps its claim, so that a crash leaves no held row without a letter.
    const letterId = afterLastFailure === 'dead-letter' ? undefined : randomUUID();
    const isOurs = await write(() => store.defer({ ...countedFailure, ms: claimMs, keepsClaim: true, letterId }));
    if (!isOurs) return undefined;
    if (beforeDeadLetter && !(await write(() => beforeDeadLetter(message, failure))))
      return this.repeat(() => store.complete(job));
    // In the usual case, one statement replaces the job with its dead letter. Otherwise the letter is stored first, and then the row is
    // held (if it names the letter) or completed.
    if (!letterId && !broker) return this.excluding(write(() => store.deadLetter({ job, message, failure })));
    const letter = { ...failure, ...(letterId && { letterId }) };
    await this.excluding(
      write(
        () =>
          broker?.park(message, letter, this.stopping.signal) ??
          storeDeadLetter(options.database, options.consumer, message, letter),
      ),
    );
    return letterId
      ? write(() => store.defer({ ...stateAndError, ms: Infinity, letterId }))
      : this.repeat(() => store.complete(job));
  }

  /** Like `repeat`, and `problems` shows it while the failure cannot be stored. */
  private storeFailure<Result>(target: string, work: () => Promise<Result>): Promise<Result> {
    return this.repeat(async () => {
      try {
        const result = await work();
        this.refused.accepted(target);
        return result;
      } catch (error) {
        this.refused.add(target, error);
        throw error;
      }
    });
  }

  /** Excludes a job from the capacity until `waiting` settles, so that a stuck write does not block new work. */
  private excluding<Result>(waiting: Promise<Result>): Promise<Result> {
    this.excluded += 1;
    this.options.loop.wake();
    return waiting.finally(() => (this.excluded -= 1));
  }
}
