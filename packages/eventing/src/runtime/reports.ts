import type { CloudEvent } from '../core/event.js';
import type { Failure } from '../core/ports.js';
import type { Failed } from '../handling/retries.js';

// oxlint-disable-next-line no-console -- without `onError`, errors must still be visible
const printError = (error: unknown): void => console.error(error);

/** A row has the time when its transaction began, by the clock of the database. */
const republishMarginMs = 10 * 60_000;
/** Types can contain ids, and each reported one stays in memory. */
const mostUnroutedTypes = 10_000;

/** Turns what goes wrong in a service into errors for its `onError`. */
export class Reports {
  private readonly unrouted = new Set<string>();

  constructor(
    private readonly service: string,
    private readonly listener: (error: unknown) => void = printError,
  ) {}

  /** A listener that throws does not stop the service. */
  readonly onError = (error: unknown): void =>
    void Promise.resolve(error)
      .then(typeof this.listener === 'function' ? this.listener : printError)
      .catch(printError);

  readonly onFailure = (outcome: Failed, event: CloudEvent | undefined, consumer: string): void => {
    const what = event ? `${event.type} ${event.id}` : 'a message';
    const where = consumer === this.service ? '' : ` in ${consumer}`;
    const next = outcome.type === 'retry' ? `it is tried again in ${outcome.delay.ms} ms` : 'it is a dead letter now';
    this.onError(new Error(`${what} failed${where}, ${next}: ${outcome.failure.error}`, { cause: errorOf(outcome.failure) }));
  };

  readonly onTimerFailure = (failure: Failure, { key }: { readonly key: string }): void =>
    this.onError(new Error(`the timer "${key}" failed: ${failure.error}`, { cause: errorOf(failure) }));

  /** Reports the first event of each type. */
  onUnrouted({ type, id, time }: CloudEvent, hasBroker: boolean): void {
    if (this.unrouted.has(type) || this.unrouted.size >= mostUnroutedTypes) return;
    this.unrouted.add(type);
    const since = new Date(Date.parse(time) - republishMarginMs).toISOString();
    const cure = hasBroker
      ? 'no queue. Start its subscriber, or list it in `subscribers`'
      : 'no handler in this process. Add one, or set `broker`';
    const command = `npx @ordermill/eventing republish --service ${this.service} --since ${since}`;
    this.onError(
      new Error(
        `${type} ${id} reached ${cure}. If no service needs it, set reportUnrouted: false. To send it again, run: ${command}`,
      ),
    );
  }
}

/** The error of the handler, with its stack. */
const errorOf = (failure: Failure): Error => Object.assign(new Error(failure.error), failure);
