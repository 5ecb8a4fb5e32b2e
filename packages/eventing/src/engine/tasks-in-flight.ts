import type { CloudEvent } from '../core/event.js';
import { withGivenId } from '../core/extensions.js';
import { type Message, type Outcome, release, type RetryPolicy } from '../core/ports.js';
import type { AttemptOptions } from './attempt.js';
import type { Crashes } from './crashes.js';
import { type Deadline, isOver } from './deadline.js';
import { isFailed } from './failures.js';
import { requeued } from './postponements.js';
import { afterError, retriedForever } from './retry-policy.js';
import type { SlowHandlers } from './slow-handlers.js';
import type { DecodedTask, Task, Work } from './tasks.js';
import type { TimerPriority } from './timer-priority.js';

interface TasksInFlightOptions extends Pick<AttemptOptions, 'watchdog' | 'pause'> {
  readonly policy: RetryPolicy;
  readonly timerPriority?: TimerPriority | undefined;
}

/** Keeps the messages of a consumer from their arrival until they are settled, which hands their outcome back to the bus or table. */
export class TasksInFlight {
  /** The number of messages that are not settled. */
  held = 0;

  constructor(
    private readonly options: TasksInFlightOptions,
    private readonly crashes: Crashes,
    private readonly slowHandlers: SlowHandlers,
  ) {}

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
      this.options.timerPriority?.noteArrived(work.isUrgent === true, open);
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

  /** Decodes a message. If it is unreadable or cannot be handled now, settles it instead and returns undefined. */
  decodeOrSettle(task: Task): DecodedTask | undefined {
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

  /** Whether no further attempt may begin for a message. */
  isOver(task: Task): boolean {
    const { watchdog, pause } = this.options;
    return (
      !task.resolve ||
      task.isRecalled === true ||
      isOver(task.deadline) ||
      watchdog?.isSuspended === true ||
      pause?.isPaused === true
    );
  }

  /**
   * Settles messages after their handlers have run. A redelivered message has a crash count, which is deleted first, and only
   * then does this return a promise.
   */
  finish(tasks: readonly DecodedTask[], outcome: Outcome): Promise<void> | undefined {
    const forgetting: Promise<void>[] = [];
    for (const { task, event, isSuspect = false } of tasks) {
      const { redelivered, body } = task.message;
      if (!redelivered) this.settle(task, outcome, event);
      else forgetting.push(this.crashes.forget(event.id, body, isSuspect).then(() => this.settle(task, outcome, event)));
    }
    return forgetting.length > 0 ? Promise.all(forgetting).then(() => undefined) : undefined;
  }

  async finishEach(tasks: readonly DecodedTask[], outcomeOf: (task: Task) => Outcome): Promise<void> {
    await Promise.all(tasks.map(async (one) => this.finish([one], outcomeOf(one.task))));
  }

  /** Hands a message's outcome back to its bus or table. A second call for the same message does nothing. */
  settle(task: Task, decided: Outcome, event?: CloudEvent): void {
    const { resolve, work } = task;
    if (!resolve) return;
    const outcome = work.finalReasons ? retriedForever(this.options.policy, decided, work.finalReasons) : decided;
    this.options.timerPriority?.noteSettled(work.isUrgent === true);
    task.resolve = undefined;
    this.held -= 1;
    const hasEnded = outcome.type === 'done' || outcome.type === 'park';
    if (hasEnded && event) this.slowHandlers.forgetTimeout(event);
    if (isFailed(outcome) && event) {
      const { id, source, type, subject } = withGivenId(event);
      resolve({ ...outcome, failure: { ...outcome.failure, event: { id, source, type, subject } } });
    } else resolve(outcome);
    task.work.onOutcome?.(outcome, event);
  }

  /**
   * The outcome for a message that this instance stops handling after `failedAttempts`. The message moves to PostgreSQL with its
   * counts if that is possible, and otherwise returns to the bus.
   */
  returned({ message, deadline }: Task, failedAttempts = 0): Outcome {
    const { pause, watchdog } = this.options;
    if (!pause || watchdog?.isSuspended) return release;
    // During a stop, the message is stored only if there are failed attempts to remember.
    if (deadline.signal.aborted && failedAttempts === 0) return release;
    return requeued(message, failedAttempts);
  }
}
