import { adviseCommand } from '../core/advice.js';
import { contextOf, type ErrorContext, type OnError } from '../core/errors.js';
import type { CloudEvent } from '../core/event.js';
import type { Failed, Failure } from '../core/ports.js';

// oxlint-disable-next-line no-console -- without `onError`, errors must still be visible
const printError = (error: unknown): void => console.error(error);

/** A row's time is the start of its transaction by the database's clock, so it can be earlier than the event's time. */
const republishMarginMs = 10 * 60_000;
/** Limits the memory for reported types, because types can contain ids. */
const maxUnroutedTypes = 10_000;

/** Turns what goes wrong in a service into errors for its `onError`. */
export class Reports {
  private readonly unrouted = new Set<string>();

  constructor(
    private readonly service: string,
    private readonly listener: OnError = printError,
  ) {}

  /** A listener that throws does not stop the service. */
  readonly report = (error: unknown, context: ErrorContext): void => {
    const { listener } = this;
    void Promise.resolve()
      .then(() => listener(error, context))
      .catch(printError);
  };

  /** For errors of the service as a whole. */
  readonly onError = (error: unknown): void => this.report(error, { part: 'service' });

  readonly onFailure = (outcome: Failed, event: CloudEvent | undefined, consumer: string): void => {
    const context = event && contextOf(event);
    const what = context ? `${context.event.type} ${context.event.id}` : 'a message';
    const where = consumer === this.service ? '' : ` in ${consumer}`;
    const next = outcome.type === 'retry' ? `it will be retried in ${outcome.delay.ms} ms` : 'it is a dead letter now';
    this.reportFailure(`${what} failed${where}, ${next}`, outcome.failure, consumer, context);
  };

  readonly onTimerFailure = (failure: Failure, { key, event }: { readonly key: string; readonly event?: CloudEvent }): void =>
    this.reportFailure(`the timer "${key}" failed`, failure, this.service, event && contextOf(event));

  /** Reports the first event of each type. */
  onUnrouted(event: CloudEvent, hasBroker: boolean): void {
    const { type, id, time } = event;
    if (this.unrouted.has(type) || this.unrouted.size >= maxUnroutedTypes) return;
    this.unrouted.add(type);
    const since = new Date(Date.parse(time) - republishMarginMs).toISOString();
    const advice = hasBroker
      ? "no queue. Start its subscriber, or list it in `subscribers`. A subscriber with another database needs RabbitMQ, or broker: 'memory' if it runs in this process"
      : 'no handler in this process. Add one, or choose another `broker`';
    const command = adviseCommand(`republish --service ${this.service} --since ${since}`);
    this.report(
      new Error(
        `${type} ${id} reached ${advice}. If no service needs it, set reportUnrouted: false. To send it again, run: ${command}`,
      ),
      { part: 'relay', ...contextOf(event) },
    );
  }

  /** An attempt that was prevented by an outage has no number. */
  private reportFailure(what: string, failure: Failure, consumer: string, about: Partial<ErrorContext> | undefined): void {
    const known = { ...(failure.tries > 0 && { attempt: failure.tries }), ...about };
    this.report(new Error(`${what}: ${failure.error}`, { cause: errorOf(failure) }), { part: 'handler', consumer, ...known });
  }
}

/** The error of the handler, with its stack. */
const errorOf = (failure: Failure): Error => Object.assign(new Error(failure.error), failure);
