import type { Outcome } from '../core/ports.js';
import type { AttemptRunner, AttemptRunnerOptions } from './attempt-runner.js';
import { crashed, type Crashes, maxCrashes } from './crashes.js';
import { isolate } from './isolation.js';
import { Outage } from './outage.js';
import { requeuedForSmallerBatch } from './postponements.js';
import type { Permit } from './rate-limiter.js';
import type { TasksInFlight } from './tasks-in-flight.js';
import { type DecodedTask, maxWaitForSlotMs, type Task } from './tasks.js';
import { afterOutage } from './uncounted-retries.js';

/** Takes messages through their attempts. `permit` is a share of the rate limit for the first attempt. */
type Handle = (tasks: readonly DecodedTask[], permit?: Permit) => Promise<void>;

/** A redelivered message may have crashed a process. This counts its crashes as `Crashes` describes, and dead-letters it after too many. */
export class Redeliveries {
  constructor(
    private readonly options: Pick<AttemptRunnerOptions, 'policy' | 'limiter' | 'watchdog'>,
    private readonly crashes: Crashes,
    private readonly inFlight: TasksInFlight,
    private readonly runner: AttemptRunner,
    private readonly handle: Handle,
  ) {}

  async run(tasks: readonly DecodedTask[]): Promise<void> {
    const counts = await Promise.all(
      tasks.map(async ({ task, event }) =>
        task.message.redelivered ? this.countCrashes(task, () => this.crashes.count(event.id, task.message.body)) : 0,
      ),
    );
    // Each entry is a count that includes this delivery, so only a count above 1 marks a suspect. If the count could not be stored, the entry is the
    // message's outcome instead.
    if (counts.every((count) => typeof count === 'number' && count <= 1)) return this.handle(tasks);
    for (const [index, one] of tasks.entries()) {
      const count = counts[index] ?? 0;
      if (typeof count !== 'number') await this.inFlight.finish([one], count);
      // Under a group's rate limit, the others wait for later turns. They must not form a batch again, which would crash again.
      else if (one.task.message.isTurnUsed?.()) await this.inFlight.finish([one], requeuedForSmallerBatch(one.task.message, 1));
      else await (count <= 1 ? this.handle([one]) : this.handleSuspect(one, count));
    }
  }

  private async handleSuspect(one: DecodedTask, count: number): Promise<void> {
    const { crashes } = this;
    const { limiter } = this.options;
    const { task, event } = one;
    const { body } = task.message;
    // The permit comes first, so that other work is not held back while the suspect waits for the rate limit.
    const permit = limiter && (await this.runner.waitForPermit(limiter, [one], 1));
    if (limiter && !permit) return this.inFlight.finish([one], this.inFlight.returned(task));
    const run = async (isAlone: boolean): Promise<void> => {
      one.isSuspect = true;
      const aloneCount = isAlone ? await this.countCrashes(task, () => crashes.countAlone(event.id, body)) : 0;
      if (typeof aloneCount !== 'number') return this.inFlight.finish([one], aloneCount);
      // `aloneCount` includes this run, which makes up for the one crash that was counted among other handlers. Unlike `finish`, `settle` keeps the
      // counts, because the process may end before the dead letter is stored.
      return aloneCount >= maxCrashes ? this.inFlight.settle(task, crashed, event) : this.handle([one], permit);
    };
    // A suspect that waits long for its turn is released like other work, so that another instance can take it.
    const waiting = new AbortController();
    const giveUp = (): void => waiting.abort();
    const timeout = setTimeout(giveUp, maxWaitForSlotMs);
    const { signal } = task.deadline;
    signal.addEventListener('abort', giveUp);
    if (signal.aborted) giveUp();
    const begin = (isAlone: boolean): Promise<void> =>
      waiting.signal.aborted ? Promise.resolve(this.inFlight.finish([one], this.inFlight.returned(task))) : run(isAlone);
    try {
      await isolate({ count, run: begin, endAlone: () => crashes.endAlone(event.id, body) }, waiting.signal);
    } finally {
      clearTimeout(timeout);
      signal.removeEventListener('abort', giveUp);
      permit?.close();
    }
  }

  /** Stores a count of crashes. Resolves with the count, or with the outcome of the message when the count cannot be stored. */
  private async countCrashes(task: Task, store: () => Promise<number>): Promise<number | Outcome> {
    const outage = new Outage(this.options.watchdog);
    while (!this.inFlight.isOver(task)) {
      try {
        return await store();
      } catch (error) {
        if (!(await this.runner.waitForDatabase(outage, error, task))) return afterOutage(this.options.policy, error);
      }
    }
    return this.inFlight.returned(task);
  }
}
