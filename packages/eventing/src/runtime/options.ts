import type { ConnectionOptions as TlsOptions } from 'node:tls';
import type { NewTimer } from '../consumers/new-events.js';
import { consumerChecks, defaults, handlingChecks } from '../consumers/options.js';
import {
  aFlag,
  aName,
  anObject,
  anything,
  aSchema,
  type Check,
  checkFields,
  checkFunction,
  type Checks,
  consumerName,
  dayMs,
  listOf,
  mustBe,
  onlyFields,
  wholeNumber,
} from '../core/checks.js';
import { isVersioned } from '../core/event-types.js';
import type { DatabaseClient } from '../core/database-client.js';
import type { ErrorContext } from '../core/errors.js';
import type { CloudEvent } from '../core/event.js';
import type { NewExtensions } from '../core/extensions.js';
import { isDate } from '../core/realms.js';
import { checkService, checkText, InvalidValue, reservedFor } from '../core/validation.js';
import type { ConsumerOptions, EventSchemas, HandlingOptions } from '../engine/consumer-types.js';
import type { EncodedMessage } from '../transports/rabbitmq/encode.js';
import type { Topology } from '../transports/rabbitmq/topology.js';
import { parseBrokerUrls } from '../transports/rabbitmq/urls.js';

/** The options of `createEventing`. */
export interface EventingOptions<Tx, Events extends EventSchemas | undefined> extends HandlingOptions {
  /**
   * The name of the service. It appears in the queue name `NAMESPACE.SERVICE` and the event source `/SERVICE`. All instances of a
   * service must register the same handlers.
   */
  readonly service: string;
  /** An adapter for your database client, such as `fromPg(pool)`. */
  readonly database: DatabaseClient<Tx>;
  /**
   * Where events wait for their handlers. The default, `'postgres'`, has queues in the service's database. For RabbitMQ, pass its URL,
   * or for a cluster several URLs as an array or separated by commas. With `'memory'`, events reach only services in one process.
   */
  readonly broker?: string | readonly string[] | undefined;
  /**
   * A database URL that bypasses any pooler, on which processes wake each other with LISTEN/NOTIFY. It needs the package `pg`.
   * With `fromPg`, the default is the pool's settings. Pass `false` to rely on polling.
   *
   * @remarks
   * - A wake-up is sent after your transaction has committed, never inside it.
   * - If the connection goes through a pooler in transaction mode, the instance cannot be woken, but it can still wake others. To
   *   detect such a pooler, it briefly opens a second connection.
   * - If the connection is lost, work only starts a little later. The library reconnects, and calls `onError` once if that fails
   *   three times in a row.
   */
  readonly listen?: string | false | undefined;
  /** Node's TLS options, for `amqps://`. */
  readonly tls?: TlsOptions | undefined;
  /** The prefix of the exchange and queue names. The default, `ordermill`, reserves the service names and event types of Ordermill's shop. */
  readonly namespace?: string | undefined;
  /** Queues to declare and bind before this service publishes, so that events wait for a subscriber that has never run. Ignored with `broker: 'memory'`. */
  readonly subscribers?: Subscribers | undefined;
  /**
   * Schemas by event type. They validate and type the data in `publish`, `schedule` and `on`. A type without a schema accepts any
   * JSON object. When the data of a type changes, give it `{ data, version, upcasters }` instead of a plain schema.
   */
  readonly events?: Events;
  /**
   * If true, a type that is missing from `events` is a compile error, and an `InvalidValue` at run time. A pattern then matches
   * only the types in `events`.
   */
  readonly strict?: boolean | undefined;
  /** Called by each `publish` and `schedule`. Returns extensions to add, such as the tenant of the current request. */
  readonly extensions?: (() => NewExtensions | undefined) | undefined;
  /**
   * Converts an event to a message in your own format. Return undefined to send the event as a CloudEvent.
   *
   * @remarks
   * With `broker: 'postgres'` there are no other exchanges, so a message for another exchange reaches no queue. An ordered
   * consumer then keeps the order by the source and subject of the original event.
   */
  // oxlint-disable-next-line typescript/no-explicit-any -- the function says what it expects
  readonly encode?: ((event: CloudEvent<any>) => EncodedMessage | undefined) | undefined;
  /**
   * The maximum number of handler transactions open at once, across all consumers. Your pool needs two more connections than this.
   * Default: the largest `concurrency` of a consumer that uses transactions, and at least 6.
   */
  readonly maxTransactions?: number | undefined;
  /** How long to keep published events (`eventsMs`, default 7 days) and inbox records (`inboxMs`, default 30 days), in milliseconds. */
  readonly retention?: { readonly eventsMs?: number | undefined; readonly inboxMs?: number | undefined } | undefined;
  /** If an event reaches no queue, `onError` is told, once per type. Pass false to only count such events. Default true. */
  readonly reportUnrouted?: boolean | undefined;
  /** Set this to false if a deploy step migrates the schema `eventing`. `start` then rejects if the schema is out of date. Default true. */
  readonly migrate?: boolean | undefined;
  /**
   * Receives the errors of background work. A failing handler is reported after its immediate attempts. Default: `console.error`.
   */
  readonly onError?: ((error: unknown, context: ErrorContext) => void) | undefined;
}

/** The patterns of each subscriber, keyed by `SERVICE` or `SERVICE.CONSUMER`. `ordered` and `exchange` must match the options of that consumer. */
export type Subscribers = Readonly<
  Record<
    string,
    | readonly string[]
    | { readonly patterns: readonly string[]; readonly ordered?: boolean | undefined; readonly exchange?: string | undefined }
  >
>;

/** Throws InvalidValue for an invalid option. Unknown options are returned as errors to report. */
export const checkOptions = <Tx>(options: EventingOptions<Tx, EventSchemas | undefined>): readonly Error[] => {
  const reported = checkFields('', options, serviceChecks);
  checkService(options.service, options.namespace);
  if (typeof (options.database as Partial<DatabaseClient> | undefined)?.queryIn !== 'function')
    throw new InvalidValue('database: must be fromPg(pool), fromTypeOrm(dataSource) or the like');
  if (options.strict && !options.events) throw new InvalidValue('strict: needs the option events');
  if (brokerUrlsOf(options)?.some((url) => options.tls && !/^amqps:/i.test(url)))
    throw new InvalidValue('tls: needs a broker URL that begins with amqps://');
  for (const queue of listSubscribers(options.subscribers))
    checkExchange(`subscribers.${queue.consumer}.exchange`, options, queue);
  return reported;
};

/** Throws InvalidValue for a bad name, and for a bad or unknown option. */
export const checkConsumer = (name: string, options: ConsumerOptions, service: BrokerOption = {}): void => {
  consumerName('name', name);
  onlyFields(consumerChecks)('', options);
  checkExchange('exchange', service, options);
  const unordered = (['group', 'priorityBy'] as const).find((option) => options[option] !== undefined);
  if (unordered && options.ordered)
    throw new InvalidValue(
      `${unordered}: cannot be combined with ordered, because it changes the order in which events are handled`,
    );
};

const lastTime = Date.parse('9999-12-31T00:00:00Z');

/** Returns when the timer is due. Throws InvalidValue for an invalid key, time or consumer. */
export const checkTimer = ({ key, at, inMs, consumer, ifExists }: Partial<Record<keyof NewTimer, unknown>>): Date => {
  checkText('key', key);
  if (ifExists !== undefined && ifExists !== 'replace' && ifExists !== 'keep')
    throw new InvalidValue(`ifExists: must be 'replace' or 'keep'`);
  if (consumer !== undefined) consumerName('consumer', consumer);
  if (at !== undefined && inMs !== undefined) throw new InvalidValue('inMs: give either at or inMs, not both');
  if (inMs === undefined) {
    if (isDate(at) && at.getTime() >= 0 && at.getTime() <= lastTime) return new Date(at);
    throw new InvalidValue('at: must be a Date from the year 1970 to 9999');
  }
  const due = typeof inMs === 'number' ? Math.ceil(Date.now() + inMs) : NaN;
  if (due >= 0 && due <= lastTime) return new Date(due);
  throw new InvalidValue('inMs: must be a number of milliseconds that gives a due time in the years 1970 to 9999');
};

/** The options of `stop`. */
export interface StopOptions {
  /** How many milliseconds to wait for running handlers. After that they are aborted, and their events are delivered again. Default 10,000. */
  readonly timeoutMs?: number | undefined;
}

/** `stop` may be used as a listener, so `options` can be the name of a signal, for example. Throws InvalidValue for an invalid `timeoutMs`. */
export const stopTimeoutOf = (options: unknown): number => {
  const { timeoutMs = defaults.stopMs }: StopOptions = typeof options === 'object' && options !== null ? options : {};
  wholeNumber(0, 14 * dayMs)('timeoutMs', timeoutMs);
  return timeoutMs;
};

/** Throws InvalidValue for a bad or unknown option of `pause`. */
export const checkPause = (options: unknown): void => onlyFields({ forMs: wholeNumber(0, 36_500 * dayMs) })('', options);

/** Throws InvalidValue for a bad argument of `advance`. */
export const checkAdvance = (ms: unknown): void => wholeNumber(0, 36_500 * dayMs)('ms', ms);

type BrokerOption = Pick<EventingOptions<unknown, undefined>, 'broker'>;

export const transportOf = ({ broker }: BrokerOption): 'process' | 'postgres' | 'rabbitmq' => {
  if (broker === 'memory') return 'process';
  return !broker || broker === 'postgres' ? 'postgres' : 'rabbitmq';
};

/** Undefined without RabbitMQ. */
export const brokerUrlsOf = ({ broker }: BrokerOption): readonly string[] | undefined =>
  broker && transportOf({ broker }) === 'rabbitmq' ? parseBrokerUrls(broker) : undefined;

/** Throws InvalidValue if a service that has not chosen its broker handles events of the shop, which never uses queues in PostgreSQL. */
export const checkReachable = ({ broker }: BrokerOption, namespace: string, patterns: readonly string[]): void => {
  const ofShop = patterns.find((pattern) => reservedFor(pattern, namespace));
  if (!broker && ofShop !== undefined)
    throw new InvalidValue(
      `broker: ${ofShop} comes from Ordermill's shop, whose events do not reach the default, 'postgres'. Pass the shop's RabbitMQ URL, or 'memory' if the shop runs in this process. If your service is not part of a shop, set the option namespace to a name of your own`,
    );
};

/** Throws InvalidValue if an exchange is given with `broker: 'postgres'`, which has no exchanges. */
const checkExchange = (option: string, options: BrokerOption, { exchange }: { readonly exchange?: string | undefined }): void => {
  if (exchange !== undefined && transportOf(options) === 'postgres')
    throw new InvalidValue(`${option}: needs RabbitMQ, or broker: 'memory' in a test, and broker is 'postgres'`);
};

type Subscriber = Exclude<Subscribers[string], readonly string[]> & { readonly consumer: string };

/** A subscriber is given as a list of patterns, or as an object with `patterns`. This returns each one as an object. */
export const listSubscribers = (subscribers: Subscribers = {}): readonly Subscriber[] =>
  Object.entries(subscribers).map(([consumer, queue]) => ({ consumer, ...('patterns' in queue ? queue : { patterns: queue }) }));

/** Adds the queues of subscribers. Throws InvalidValue for a bad one. */
export const withSubscribers = (topology: Topology, subscribers: Subscribers = {}): Topology => {
  subscriberQueues('subscribers', subscribers);
  const services = new Map(Object.entries(topology.services));
  const ordered = [...(topology.ordered ?? [])];
  const exchanges = new Map(Object.entries(topology.exchanges ?? {}));
  for (const queue of listSubscribers(subscribers)) {
    const { consumer, patterns, exchange } = queue;
    if (exchange !== undefined) exchanges.set(consumer, exchange);
    services.set(consumer, [...(services.get(consumer) ?? []), ...patterns]);
    if (queue.ordered) ordered.push(consumer);
  }
  return { ...topology, services: Object.fromEntries(services), ordered, exchanges: Object.fromEntries(exchanges) };
};

const schemas: Check = (option, value) => {
  anObject(option, value);
  for (const [type, schema] of Object.entries(value as object)) if (!isVersioned(schema)) aSchema(`${option}.${type}`, schema);
};

const subscriberQueues: Check = (option, value) => {
  anObject(option, value);
  const patterns = listOf(1_000, checkText);
  for (const [name, queue] of Object.entries(value as Record<string, unknown>)) {
    const path = `${option}.${name}`;
    const [service, ...consumer] = name.split('.');
    aName(path, service);
    if (consumer.length > 0) consumerName(path, consumer.join('.'));
    const hasOptions = typeof queue === 'object' && queue !== null && 'patterns' in queue;
    if (hasOptions) onlyFields({ patterns: anything, ordered: aFlag, exchange: checkText })(path, queue);
    patterns(path, hasOptions ? queue.patterns : queue);
  }
};

const serviceChecks: Checks<EventingOptions<unknown, undefined>> = {
  service: anything,
  database: anything,
  broker: anything,
  events: schemas,
  strict: aFlag,
  extensions: checkFunction,
  migrate: aFlag,
  onError: checkFunction,
  listen: mustBe(
    'false, or a URL that begins with postgres://',
    (value) => value === false || value === '' || (typeof value === 'string' && /^(postgres(ql)?|socket):/i.test(value)),
  ),
  tls: anObject,
  namespace: (option, value) => {
    aName(option, value);
    if (value === 'amq') throw new InvalidValue(`${option}: RabbitMQ reserves "amq"; choose another name`);
  },
  subscribers: subscriberQueues,
  encode: checkFunction,
  maxTransactions: wholeNumber(1, 10_000),
  retention: onlyFields({ eventsMs: wholeNumber(0, 36_500 * dayMs), inboxMs: wholeNumber(1, 36_500 * dayMs) }),
  reportUnrouted: aFlag,
  ...handlingChecks,
};
