import type { ConsumerOptions, HandlerContext } from '../consumer.js';
import type { Attempt } from './attempt.js';
import { decodeEnvelope, roundedNumbersIn, UnreadableMessage } from '../core/codec.js';
import type { CloudEvent } from '../core/event.js';
import type { Message } from '../core/ports.js';
import { matchesTopic } from '../core/topics.js';
import { startHandlingSpan } from '../core/tracing.js';
import { checkText, InvalidValue, reservedFor, type Schema, validate } from '../core/validation.js';
import { checkFunction, defaults, policyOf } from '../options.js';
import type { TransactionInbox } from '../postgres/inbox.js';
import type { Steps } from '../postgres/transactions.js';
import type { ScheduledConsumer } from '../runtime/running-consumer.js';
import { decodeWith } from './decode.js';
import type { Handling } from './handling.js';
import { handleWithoutTransaction } from './without-transaction.js';

/** What the consumers of a service share. */
export interface HandlerService<Tx> {
  readonly service: string;
  readonly namespace: string;
  readonly handling: Handling<Tx>;
  readonly schemaOf: (type: string) => Schema | undefined;
  /** Throws while the service runs. */
  readonly checkStopped: () => void;
  readonly onError: (error: unknown) => void;
}

interface Handler {
  readonly pattern: string;
  readonly handle: (...args: readonly unknown[]) => unknown;
}

/** The retries of the default consumer end after about a minute. So it slows down in an outage, and does not park its whole queue. */
const throttleAfter = 100;

/** The handlers of one consumer. Those that match an event run in the order in which they were added. */
export class ConsumerHandlers<Tx> {
  private readonly handlers: Handler[] = [];
  private takesBatches = false;
  private readonly routingKeys = new WeakMap<CloudEvent, string>();

  constructor(
    /** `SERVICE` or `SERVICE.NAME`. */
    readonly name: string,
    readonly options: ConsumerOptions,
    private readonly shared: HandlerService<Tx>,
  ) {}

  get patterns(): readonly string[] {
    return [...new Set(this.handlers.map(({ pattern }) => pattern))];
  }

  on(type: string, handler: unknown): this {
    return this.add(type, handler, false);
  }

  onBatch(type: string, handler: unknown): this {
    if (this.options.transaction === false) throw new InvalidValue('onBatch: needs a consumer with transaction: true');
    return this.add(type, handler, true);
  }

  definition(inbox: TransactionInbox<Tx>): ScheduledConsumer {
    const { name, patterns, options, takesBatches } = this;
    const { concurrency = defaults.concurrency, batchSize = defaults.batchSize, ordered = false, exchange } = options;
    const isDefault = name === this.shared.service;
    const handle = (attempt: Attempt): Promise<unknown> => {
      if (takesBatches) return this.handleBatch(inbox, attempt);
      return options.transaction === false ? this.handleDetached(inbox, attempt) : this.handleOne(inbox, attempt);
    };
    return {
      name,
      patterns,
      inbox,
      policy: policyOf(options),
      ordered,
      exchange,
      scheduling: {
        concurrency,
        batchSize: takesBatches ? batchSize : 1,
        timeoutMs: options.timeoutMs ?? (isDefault ? undefined : defaults.timeoutMs),
        throttleAfter: isDefault && !options.retry ? throttleAfter : Infinity,
      },
      decode: (message) => this.decode(message),
      run: (attempt) => this.inSpans(attempt, () => handle(attempt)),
      ...(isDefault && { fire: (attempt) => this.inSpans(attempt, () => this.fire(inbox, attempt)) }),
    };
  }

  private add(pattern: string, handle: unknown, takesBatches: boolean): this {
    this.shared.checkStopped();
    checkText('type', pattern);
    checkFunction('handler', handle);
    if (this.handlers.length > 0 && takesBatches !== this.takesBatches)
      throw new InvalidValue(`onBatch: ${this.name} cannot have both on and onBatch handlers; add another consumer`);
    this.takesBatches = takesBatches;
    this.handlers.push({ pattern, handle: handle as Handler['handle'] });
    return this;
  }

  private decode(message: Message): CloudEvent {
    const { decode, exchange } = this.options;
    const { namespace, onError } = this.shared;
    const event = decode ? decodeWith(decode, message, exchange ?? `${namespace}.events`) : decodeEnvelope({}, message.body);
    const { type, id, source } = event;
    const owner = exchange === undefined || exchange === `${namespace}.events` ? reservedFor(type, namespace) : undefined;
    if (owner && source !== `/${owner}`)
      throw new UnreadableMessage('invalid', `source: only /${owner} may publish ${type}, not ${source}`);
    if ((decode ?? exchange) && message.envelope) this.routingKeys.set(event, message.envelope.routingKey);
    const rounded = decode || message.failedDeliveries > 0 ? [] : roundedNumbersIn(message.body);
    if (rounded.length > 0)
      onError(
        new Error(
          `${type} ${id} is handled with rounded numbers: JavaScript cannot hold ${rounded.join(', ')}. Send them as text.`,
        ),
      );
    return event;
  }

  /** Finds the handlers of an event, and checks its data. */
  private async prepare(event: CloudEvent): Promise<{ readonly handlers: readonly Handler[]; readonly checked: CloudEvent }> {
    const { type } = event;
    // In a team's own format, the type can differ from the routing key that a pattern has bound.
    const key = this.routingKeys.get(event);
    const handlers = this.handlers.filter(
      ({ pattern }) => matchesTopic(pattern, type) || (key !== undefined && matchesTopic(pattern, key)),
    );
    if (handlers.length === 0)
      throw new UnreadableMessage(
        'unknown_type',
        `no handler for "${type}" in this instance; all instances of a service need the same handlers`,
      );
    const schema = this.shared.schemaOf(type);
    if (!schema) return { handlers, checked: event };
    const data = await validate(schema, event.data).catch((error: unknown) => {
      throw new UnreadableMessage('invalid', `data of ${type}: ${String(error)}`, { cause: error });
    });
    return { handlers, checked: { ...event, data } };
  }

  private callEach(attempt: Attempt, event: CloudEvent, tx: Tx): Promise<void> {
    return attempt.timed(async () => {
      const { handlers, checked } = await this.prepare(event);
      for (const { handle } of handlers) {
        attempt.check();
        await handle({ ...checked }, tx, contextOf(attempt, event));
      }
    });
  }

  private handleOne(inbox: TransactionInbox<Tx>, attempt: Attempt): Promise<unknown> {
    const handle = (event: CloudEvent, tx: Tx): Promise<void> =>
      this.shared.handling.within(event, () => this.callEach(attempt, event, tx));
    return inbox.once(attempt.events, handle, attempt.numberOf, attempt);
  }

  private fire(inbox: TransactionInbox<Tx>, attempt: Attempt): Promise<unknown> {
    const handle = async (timers: readonly CloudEvent[], steps: Steps<Tx>): Promise<void> => {
      for (const timer of timers) await this.shared.handling.fire(steps, timer, (tx) => this.callEach(attempt, timer, tx));
    };
    return inbox.onceTogether(attempt.events, handle, attempt.numberOf, attempt);
  }

  private handleBatch(inbox: TransactionInbox<Tx>, attempt: Attempt): Promise<unknown> {
    const callAll = async (events: readonly CloudEvent[], tx: Tx): Promise<void> => {
      const prepared = await Promise.all(events.map((event) => this.prepare(event)));
      for (const handler of this.handlers) {
        const own = prepared.filter(({ handlers }) => handlers.includes(handler)).map(({ checked }) => ({ ...checked }));
        attempt.check();
        if (own.length > 0) await handler.handle(own, tx, { signal: attempt.signal });
      }
    };
    // A batch has no single cause.
    const handle = (events: readonly CloudEvent[], { call }: Steps<Tx>): Promise<void> =>
      call((tx) => attempt.timed(() => this.shared.handling.within(undefined, () => callAll(events, tx))));
    return inbox.onceTogether(attempt.events, handle, attempt.numberOf, attempt);
  }

  private async handleDetached(inbox: TransactionInbox<Tx>, attempt: Attempt): Promise<void> {
    const { handling, onError } = this.shared;
    for (const event of attempt.events) {
      if (await inbox.hasRecord(event)) continue;
      const { handlers, checked } = await this.prepare(event);
      for (const [index, { pattern, handle }] of handlers.entries()) {
        // Each handler commits by itself, so each but the last has a record of its own.
        const record = index === handlers.length - 1 ? event : { ...event, id: `${event.id} ${pattern} ${index}` };
        if (record !== event && (await inbox.hasRecord(record))) continue;
        await handleWithoutTransaction({ inbox, attempt, record, tries: attempt.numberOf(event), onError }, (transaction) =>
          handling.within(event, async () => handle({ ...checked }, Object.assign(contextOf(attempt, event), { transaction }))),
        );
      }
    }
  }

  /** Each event has a span until it is committed. The spans of a handler belong to the first one. */
  private async inSpans(attempt: Attempt, work: () => Promise<unknown>): Promise<void> {
    const spans = attempt.events.flatMap((event) => startHandlingSpan(this.name, event) ?? []);
    const attributes = { 'ordermill.service': this.shared.service };
    try {
      await (spans[0] ? attempt.unlessAbandoned(spans[0].run(work)) : work());
      for (const span of spans) span.end({ attributes });
    } catch (error) {
      for (const span of spans) span.end({ attributes, error });
      throw error;
    }
  }
}

const contextOf = (attempt: Attempt, event: CloudEvent): HandlerContext => ({
  attempt: attempt.numberOf(event),
  get signal() {
    return attempt.signal;
  },
});
