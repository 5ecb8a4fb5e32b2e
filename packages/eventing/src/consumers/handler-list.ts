import { checkFunction } from '../core/checks.js';
import { decodeEnvelope, roundedNumbersIn, UnreadableMessage } from '../core/codec.js';
import { contextOf, type OnError } from '../core/errors.js';
import type { CloudEvent } from '../core/event.js';
import type { Message } from '../core/ports.js';
import { checkText, InvalidValue, reservedFor } from '../core/validation.js';
import type { Attempt } from '../engine/attempt.js';
import type { ConsumerOptions, HandlerContext } from '../engine/consumer-types.js';
import { type CallService, type Handler, HandlerInvoker } from '../engine/handler-invoker.js';
import type { KeyGuard } from '../engine/handler-scope.js';
import type { Middleware } from '../engine/middleware.js';
import type { Work } from '../engine/tasks.js';
import type { TransactionInbox } from '../postgres/inbox.js';
import { decodeWith } from './decode.js';
import { defaults } from './options.js';
import type { TimerRunner } from './timer-runner.js';
import { findPendingHandlers, handleWithoutTransaction, recordThroughOutage, wholeEvent } from './without-transaction.js';

/** What the consumers of a service share. */
export interface HandlerService<Tx> extends CallService<Tx> {
  readonly service: string;
  /** Throws while the service runs. */
  readonly checkStopped: () => void;
  readonly onError: OnError;
}

export const timersWork: Omit<Work, 'run'> = { decode: ({ body }) => decodeEnvelope({}, body), isUrgent: true };

/** The handlers of one consumer, and the work that they do for its events and timers. */
export class HandlerList<Tx> {
  private readonly invoker: HandlerInvoker<Tx>;
  private readonly reported = new WeakSet<Message>();

  constructor(
    /** `SERVICE` or `SERVICE.NAME`. */
    readonly name: string,
    readonly options: ConsumerOptions,
    private readonly shared: HandlerService<Tx>,
    /** The types of the timers that are deadlines for events. See `CatchUp`. */
    readonly deadlineTypes: readonly string[] = [],
  ) {
    // With the exchange of another namespace, the consumer receives that namespace's events, such as those of a shop.
    const namespace = options.exchange?.replace(/\.events$/, '') ?? shared.namespace;
    this.invoker = new HandlerInvoker(name, { ...shared, namespace });
  }

  get patterns(): readonly string[] {
    return [...new Set(this.invoker.handlers.flatMap(({ bindings }) => bindings))];
  }

  on(type: string, handler: unknown): void {
    this.add(type, handler, false);
  }

  onBatch(type: string, handler: unknown): void {
    if (this.options.transaction === false) throw new InvalidValue('onBatch: needs a consumer with transaction: true');
    this.add(type, handler, true);
  }

  use(middleware: Middleware<Tx>): void {
    this.shared.checkStopped();
    checkFunction('middleware', middleware);
    this.shared.middleware.push({ middleware, consumer: this.name });
  }

  /** Adds one handler for all events and timers of a consumer. `bindings` are its patterns, and the caller can add more until the start. */
  onAll(bindings: readonly string[], handler: (event: CloudEvent, tx: Tx, context: HandlerContext) => unknown): void {
    this.invoker.handlers.push({ pattern: '#', bindings, handle: handler as Handler['handle'] });
  }

  /** Skips the events of this pattern that have no handler. It does not bind the pattern. */
  ignore(pattern: string): void {
    this.invoker.ignored.push(pattern);
  }

  /** The maximum number of events per call. */
  get batchSize(): number {
    return this.invoker.takesBatches ? (this.options.batchSize ?? defaults.batchSize) : 1;
  }

  /** Handles the messages of the queue. */
  events(inbox: TransactionInbox<Tx>): Work {
    const run = (attempt: Attempt): Promise<undefined> =>
      this.options.transaction === false
        ? this.runPendingHandlers(inbox, attempt)
        : inbox.once(attempt, (fresh, transaction) =>
            transaction.call((tx) => this.invoker.callWithTransaction(attempt, fresh, tx)),
          );
    return { decode: (message) => this.decode(message), run: inSpans(run), nameHandlers: this.nameHandlers };
  }

  /** Handles the timers of a table, except those that were replaced or cancelled. */
  timers(inbox: TransactionInbox<Tx>, runner: TimerRunner<Tx>): Work {
    const run: Work['run'] = (attempt) =>
      this.options.transaction === false
        ? runner.withoutTransaction(attempt, (guard, onTransaction) =>
            this.runPendingHandlers(inbox, attempt, { guard, onTransaction }),
          )
        : runner.withTransaction(inbox, attempt, (events, tx, guard) =>
            this.invoker.callWithTransaction(attempt, events, tx, guard),
          );
    return { ...timersWork, run: inSpans(run), nameHandlers: this.nameHandlers };
  }

  /** The handlers of a batch start together. If a rate limit does not allow that, events with different handlers get different batches. */
  private get nameHandlers(): Work['nameHandlers'] {
    const { invoker, options } = this;
    const maxAtOnce = options.group?.rateLimit ? 1 : (options.rateLimit?.max ?? Infinity);
    if (!invoker.takesBatches || invoker.handlers.length <= maxAtOnce) return undefined;
    return (event) => JSON.stringify(invoker.matching(event).map(({ pattern }) => pattern));
  }

  private add(pattern: string, handle: unknown, takesBatches: boolean): void {
    this.shared.checkStopped();
    checkText('type', pattern);
    checkFunction('handler', handle);
    if (this.invoker.handlers.length > 0 && takesBatches !== this.invoker.takesBatches)
      throw new InvalidValue(`onBatch: ${this.name} cannot have both on and onBatch handlers; add another consumer`);
    const known = this.shared.types.bindingsOf(pattern);
    // In a custom message format, the routing key can differ from the type.
    const bindings = (this.options.decode ?? this.options.exchange) ? [pattern] : known;
    this.invoker.takesBatches = takesBatches;
    this.invoker.handlers.push({ pattern, bindings, handle: handle as Handler['handle'] });
  }

  private decode(message: Message): CloudEvent {
    const { decode, exchange } = this.options;
    const { namespace } = this.shared;
    // A timer or a run of a schedule only arrives here when its dead letter was redriven.
    if (message.envelope?.kind === 'timer') return timersWork.decode(message);
    if (message.envelope?.kind === 'schedule')
      throw new UnreadableMessage('invalid', 'this run belongs to a schedule that does not exist');
    const event = decode ? decodeWith(decode, message, exchange ?? `${namespace}.events`) : decodeEnvelope({}, message.body);
    const { type, source } = event;
    const usesNamespaceExchange = exchange === undefined || exchange === `${namespace}.events`;
    const owner = usesNamespaceExchange ? reservedFor(type, namespace) : undefined;
    if (owner && source !== `/${owner}`)
      throw new UnreadableMessage('invalid', `source: only /${owner} may publish ${type}, not ${source}`);
    if ((decode ?? exchange) && message.envelope) this.invoker.routingKeys.set(event, message.envelope.routingKey);
    if (!decode && message.failedDeliveries === 0) this.reportRoundedNumbers(message, event);
    return event;
  }

  /** A message that waits for a slot may be decoded again, so `reported` keeps it from being reported twice. */
  private reportRoundedNumbers(message: Message, event: CloudEvent): void {
    const rounded = this.reported.has(message) ? [] : roundedNumbersIn(message.body);
    if (rounded.length === 0) return;
    this.reported.add(message);
    const text = `${event.type} ${event.id} is handled with rounded numbers: JavaScript cannot hold ${rounded.join(', ')}. Send them as text.`;
    this.shared.onError(new Error(text), { part: 'consumer', consumer: this.name, ...contextOf(event) });
  }

  /** For `transaction: false`: runs each matching handler that has not handled the event yet, one after another. */
  private async runPendingHandlers(
    inbox: TransactionInbox<Tx>,
    attempt: Attempt,
    timer?: { readonly guard: KeyGuard<Tx>; readonly onTransaction: (tx: Tx) => void },
  ): Promise<undefined> {
    const onError = (error: unknown): void => this.shared.onError(error, { part: 'handler', ...attempt.context });
    for (const event of attempt.events) {
      const handlers = this.invoker.matching(event);
      const patterns = handlers.map(({ pattern }) => pattern);
      for (;;) {
        // The records are read again before each handler, because another instance may have continued with the event.
        const pending = await findPendingHandlers(inbox, event, patterns);
        if (!pending) break;
        const [handler] = pending;
        const checked = await this.invoker.prepare(event, handlers);
        // Every handler has its record, so only the record of the whole event is missing.
        if (!handler) {
          await recordThroughOutage(inbox, attempt, event, [wholeEvent]);
          break;
        }
        const prepared = { event: checked.event, handlers: handlers.slice(handler.index, handler.index + 1) };
        await handleWithoutTransaction(
          { inbox, attempt, event, handler, onError, onTransaction: timer?.onTransaction },
          (transaction, onHandlerEnd) =>
            this.invoker.callWithoutTransaction(attempt, event, prepared, { transaction, onHandlerEnd, guard: timer?.guard }),
        );
        if (handler.isLast) break;
      }
    }
    return undefined;
  }
}

/** Each event has a span until it is committed. The spans of the library's statements and of a batch belong to the first event. */
const inSpans =
  (run: Work['run']): Work['run'] =>
  (attempt) => {
    const [first, ...others] = attempt.events;
    for (const event of others) attempt.inSpan(event, () => undefined);
    return first ? attempt.inSpan(first, () => run(attempt)) : run(attempt);
  };
