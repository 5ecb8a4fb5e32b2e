import { type CloudEvent, timerSource } from '../core/event.js';
import { done, type Inbox, type Outcome } from '../core/ports.js';
import { carriedAttempts, withFailedAttempts } from './attempt-counts.js';
import { AttemptRunner, type AttemptRunnerOptions, type Delivery } from './attempt-runner.js';
import { Crashes } from './crashes.js';
import { isLate } from './deadline.js';
import { chooseNextStep, type Situation } from './next-step.js';
import { afterRetryAfter, postponedBySlowdown, requeuedForSmallerBatch } from './postponements.js';
import type { Permit } from './rate-limiter.js';
import { Redeliveries } from './redeliveries.js';
import type { RetryAfter } from './retry-after.js';
import { afterError } from './retry-policy.js';
import { SlowHandlers } from './slow-handlers.js';
import type { Slowdown } from './slowdown.js';
import { TasksInFlight } from './tasks-in-flight.js';
import { type DecodedTask, hasExpiredClaim } from './tasks.js';
import { afterBookkeepingFailure, afterLock, afterOutage, failuresOf } from './uncounted-retries.js';

export interface SchedulerOptions extends AttemptRunnerOptions {
  readonly inbox: Pick<Inbox, 'countTry' | 'forgetTries'>;
  /** Without it, failures slow nothing down. It needs a source of messages that can postpone them. */
  readonly slowdown?: Slowdown | undefined;
  /**
   * If true, a message whose handler timed out skips its immediate retries, because each would hold up other work for as long
   * again. `status()` reports the timeout until the message is handled or dead-lettered.
   */
  readonly defersTimeouts?: boolean | undefined;
}

/**
 * Takes messages through their attempts, for the shop and for `createEventing`. Start reading at `handle`. A delivery is one arrival of a message
 * in this instance, and an attempt is one run of its handlers.
 *
 * - A batch is attempted as a whole, and split when it fails: into halves after an error, and into single events after a timeout. Only attempts
 *   of a single event count.
 * - Under a group's rate limit, a delivery has one call. Whatever is left after that call is requeued.
 * - A failed event is retried at once, then after each delay. Then it becomes a dead letter.
 * - Only a handler's own failure counts. Attempts during a database outage do not. If the handler succeeds but the library cannot record that,
 *   attempts do not count for the first 10 minutes.
 * - A message is postponed after RetryAfter, during a pause, while its type is slowed down, and when it has waited for too long.
 *   After RetryAfter, a batch is postponed as a whole.
 */
export class Scheduler {
  readonly inFlight: TasksInFlight;
  readonly runner: AttemptRunner;
  private readonly redeliveries: Redeliveries;
  private readonly slowHandlers: SlowHandlers;

  constructor(private readonly options: SchedulerOptions) {
    const crashes = new Crashes(options.inbox);
    this.slowHandlers = new SlowHandlers(options.name);
    this.inFlight = new TasksInFlight(options, crashes, this.slowHandlers);
    this.runner = new AttemptRunner(options, this.inFlight, this.slowHandlers);
    this.redeliveries = new Redeliveries(options, crashes, this.inFlight, this.runner, (tasks, permit) =>
      this.handle(tasks, false, permit),
    );
  }

  /** Handles events in their order, and settles each as soon as its outcome is known. */
  run(tasks: readonly DecodedTask[]): Promise<void> {
    return tasks.some(({ task }) => task.message.redelivered) ? this.redeliveries.run(tasks) : this.handle(tasks);
  }

  /**
   * Attempts a batch or a single event until each of its messages is settled. `chooseNextStep` decides what follows an attempt, and this loop
   * carries it out.
   */
  private async handle(tasks: readonly DecodedTask[], isAmongSuccesses = false, permit?: Permit): Promise<void> {
    const [first] = tasks;
    if (!first) return;
    if (hasUsedTurn(tasks)) return this.inFlight.finishEach(tasks, (task) => this.inFlight.returned(task));
    const { policy, slowdown } = this.options;
    const delays = slowdown?.hasFailures ? tasks.map((one) => slowdown.takeTurn(one)) : undefined;
    if (delays?.some((ms) => ms > 0)) return this.postponeSlowedDown(tasks, delays, permit);

    const delivery: Delivery = { tasks, first, isAmongSuccesses, failedAttempts: 0, handlerCalls: 1, permit, outage: undefined };
    for (;;) {
      const result = await this.runner.attempt(delivery);
      const step = chooseNextStep(result, this.situationOf(delivery));
      switch (step.type) {
        case 'retry-now':
          delivery.failedAttempts += 1;
          delivery.outage = undefined;
          continue;
        case 'wait-for-permit':
          delivery.handlerCalls = Math.max(delivery.handlerCalls, step.handlerCalls);
          continue;
        case 'wait-for-database':
          if (await this.runner.waitForDatabase(this.runner.trackOutage(delivery), step.error, first.task)) continue;
          return this.retryAfterOutage(delivery, step.error);
        case 'finish':
          return this.succeed(tasks);
        case 'handle-remaining':
          return this.handleRemaining(tasks, new Set(step.events));
        case 'split':
          return this.split(tasks, step.size);
        case 'requeue':
          return this.inFlight.finishEach(tasks, (task) => this.inFlight.returned(task, step.failedAttempts));
        case 'requeue-for-split':
          return this.inFlight.finishEach(tasks, ({ message }) => requeuedForSmallerBatch(message, step.size));
        case 'postpone':
          return this.postpone(delivery, step.retryAfter);
        case 'retry-after-lock':
          return this.retryUncounted(delivery, step.error, afterLock(policy, step.error));
        case 'retry-unrecorded':
          return this.retryUncounted(delivery, step.error, afterBookkeepingFailure(policy, step.error, failuresOf(first)));
        case 'fail-delivery':
          if (step.deferredTimeout) this.slowHandlers.noteTimeout(first.event, step.deferredTimeout);
          return this.failDelivery(delivery, step.error);
      }
    }
  }

  /**
   * `afterError` chooses between a retry after the next delay and a dead letter. That outcome returns to where the message came from, and
   * transports/rabbitmq/retry-publisher.ts or queue/reader.ts carries it out.
   */
  private async failDelivery({ first, failedAttempts, isAmongSuccesses }: Delivery, error: unknown): Promise<void> {
    const { policy, watchdog, slowdown } = this.options;
    const { message } = first.task;
    const isTimer = first.event.source === timerSource && !message.envelope;
    const failed = afterError(policy, error, carriedAttempts(message) + failedAttempts + 1, message, isTimer);
    // Permanent errors, and failures in a batch in which the same type also succeeded, do not suggest that all events of the type will fail.
    if (failed.failure.reason === 'exhausted' && !isAmongSuccesses) slowdown?.noteFailure(first, failed.failure.error);
    watchdog?.progress();
    await this.inFlight.finish([first], withFailedAttempts(policy, failed, message, failedAttempts));
  }

  private succeed(tasks: readonly DecodedTask[]): Promise<void> | undefined {
    this.options.slowdown?.noteSuccess(tasks);
    this.options.watchdog?.progress();
    return this.inFlight.finish(tasks, done);
  }

  private async split(tasks: readonly DecodedTask[], size: number): Promise<void> {
    for (let from = 0; from < tasks.length; from += size) await this.handle(tasks.slice(from, from + size));
  }

  private async handleRemaining(tasks: readonly DecodedTask[], remaining: ReadonlySet<CloudEvent>): Promise<void> {
    const handled = tasks.filter(({ event }) => !remaining.has(event));
    if (handled.length > 0) await this.succeed(handled);
    const handledTypes = new Set(handled.map(({ event }) => event.type));
    for (const one of tasks) if (remaining.has(one.event)) await this.handle([one], handledTypes.has(one.event.type));
  }

  /** Postpones each event that has a delay, and handles the others. */
  private async postponeSlowedDown(tasks: readonly DecodedTask[], delays: readonly number[], permit?: Permit): Promise<void> {
    this.options.watchdog?.excuse();
    const others: DecodedTask[] = [];
    for (const [index, one] of tasks.entries()) {
      const ms = delays[index] ?? 0;
      if (ms > 0) await this.inFlight.finish([one], postponedBySlowdown(one.task.message, ms));
      else others.push(one);
    }
    await this.handle(others, false, permit);
  }

  private async postpone({ tasks, failedAttempts }: Delivery, retryAfter: RetryAfter): Promise<void> {
    const { policy, pause, watchdog } = this.options;
    if (retryAfter.pauseConsumer) await pause?.extend(retryAfter.ms);
    watchdog?.progress();
    await this.inFlight.finishEach(tasks, ({ message }) => afterRetryAfter(policy, retryAfter, failedAttempts, message));
  }

  /** Each event gets its own random delay, so that the events do not form the same batch again. */
  private retryAfterOutage({ tasks, failedAttempts }: Delivery, error: unknown): Promise<void> {
    const { policy } = this.options;
    return this.inFlight.finishEach(tasks, ({ message }) =>
      withFailedAttempts(policy, afterOutage(policy, error), message, failedAttempts),
    );
  }

  private async retryUncounted({ first, failedAttempts }: Delivery, error: unknown, retry: Outcome): Promise<void> {
    const { policy, watchdog } = this.options;
    watchdog?.failed(error);
    await this.inFlight.finish([first], withFailedAttempts(policy, retry, first.task.message, failedAttempts));
  }

  private situationOf({ tasks, first, failedAttempts }: Delivery): Situation {
    const { policy, defersTimeouts = false } = this.options;
    const { message, deadline } = first.task;
    return {
      policy,
      defersTimeouts,
      batchSize: tasks.length,
      failedAttempts,
      carriedAttempts: carriedAttempts(message),
      isLate: isLate(deadline) || hasExpiredClaim(tasks),
      isTurnUsed: hasUsedTurn(tasks),
    };
  }
}

const hasUsedTurn = (tasks: readonly DecodedTask[]): boolean => tasks.some(({ task }) => task.message.isTurnUsed?.() === true);
