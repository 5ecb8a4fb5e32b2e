import { type ErrorContext, type OnError, summaryOf } from '../core/errors.js';
import { type CloudEvent, timerSource } from '../core/event.js';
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
    private readonly listener: OnError = printError,
  ) {}

  /** A listener that throws does not stop the service. */
  readonly report = (error: unknown, context: ErrorContext): void => {
    const listener = typeof this.listener === 'function' ? this.listener : printError;
    void Promise.resolve()
      .then(() => listener(error, context))
      .catch(printError);
  };

  /** For errors of the service as a whole. */
  readonly onError = (error: unknown): void => this.report(error, { part: 'service' });

  readonly onFailure = (outcome: Failed, event: CloudEvent | undefined, consumer: string): void => {
    const summary = event && summaryOf(event);
    const what = summary ? `${summary.type} ${summary.id}` : 'a message';
    const where = consumer === this.service ? '' : ` in ${consumer}`;
    const next = outcome.type === 'retry' ? `it is tried again in ${outcome.delay.ms} ms` : 'it is a dead letter now';
    this.reportFailure(`${what} failed${where}, ${next}`, outcome.failure, consumer, summary);
  };

  readonly onTimerFailure = (failure: Failure, { key }: { readonly key: string }): void =>
    this.reportFailure(
      `the timer "${key}" failed`,
      failure,
      this.service,
      failure.event && { ...failure.event, source: timerSource },
    );

  /** Reports the first event of each type. */
  onUnrouted(event: CloudEvent, hasBroker: boolean): void {
    const { type, id, time } = event;
    if (this.unrouted.has(type) || this.unrouted.size >= mostUnroutedTypes) return;
    this.unrouted.add(type);
    const since = new Date(Date.parse(time) - republishMarginMs).toISOString();
    const cure = hasBroker
      ? 'no queue. Start its subscriber, or list it in `subscribers`'
      : 'no handler in this process. Add one, or set `broker`';
    const command = `npx @ordermill/eventing republish --service ${this.service} --since ${since}`;
    this.report(
      new Error(
        `${type} ${id} reached ${cure}. If no service needs it, set reportUnrouted: false. To send it again, run: ${command}`,
      ),
      { part: 'relay', event: summaryOf(event) },
    );
  }

  /** An attempt that an outage has prevented has no number. */
  private reportFailure(what: string, failure: Failure, consumer: string, event: ErrorContext['event']): void {
    const known = { ...(failure.tries > 0 && { attempt: failure.tries }), ...(event && { event }) };
    this.report(new Error(`${what}: ${failure.error}`, { cause: errorOf(failure) }), { part: 'handler', consumer, ...known });
  }
}

/** The error of the handler, with its stack. */
const errorOf = (failure: Failure): Error => Object.assign(new Error(failure.error), failure);
