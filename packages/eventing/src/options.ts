import type { ConnectionOptions as TlsOptions } from 'node:tls';
import type { ConsumerOptions, CronOptions, EventSchemas, HandlingOptions } from './consumer.js';
import type { DatabaseClient } from './core/database-client.js';
import type { ErrorContext } from './core/errors.js';
import type { CloudEvent } from './core/event.js';
import { checkExtensionName, type NewExtensions } from './core/extensions.js';
import { defaultRetryPolicy, type RetryPolicy } from './handling/retries.js';
import { checkService, checkText, InvalidValue } from './core/validation.js';
import { isEnd, notStarted } from './sagas/names.js';
import type { SagaOptions } from './sagas/saga.js';
import type { EncodedMessage } from './transports/rabbitmq/encode.js';
import type { Topology } from './transports/rabbitmq/topology.js';
import { parseBrokerUrls } from './transports/rabbitmq/urls.js';

export interface EventingOptions<Tx, Events extends EventSchemas | undefined> extends HandlingOptions {
  /** Names the queue `NAMESPACE.SERVICE` and the source `/SERVICE`. All instances of a service register the same handlers. */
  readonly service: string;
  /** The service's own client, such as `fromPg(pool)`. */
  readonly database: DatabaseClient<Tx>;
  /** `'postgres'` for queues in the service's database. Or the URL of RabbitMQ, or several of a cluster, as a list or with commas between them. Without it events travel within the process. */
  readonly broker?: string | readonly string[] | undefined;
  /** A URL of the same database without a pooler, for the connection on which processes wake each other. Needs the package `pg`. Default: with `fromPg`, the settings of the pool. False: processes only poll. */
  readonly listen?: string | false | undefined;
  /** Node's TLS options, for `amqps://`. */
  readonly tls?: TlsOptions | undefined;
  /** The prefix of the exchange and the queues. Default `ordermill`, which reserves the names and types of Ordermill's services. */
  readonly namespace?: string | undefined;
  /** Queues that are declared and bound before this service publishes. Their events wait for a service that has never run. Needs `broker`. */
  readonly subscribers?: Subscribers | undefined;
  /** Schemas that check and type the data in `publish`, `schedule` and `on`. Data of other types is any JSON object. */
  readonly events?: Events;
  /** True: a type that `events` lacks does not compile, and is an `InvalidValue`. A pattern stands for the types of `events` that it matches. */
  readonly strict?: boolean | undefined;
  /** Called in each `publish` and `schedule`. Returns extensions for their events, such as the tenant of the request. */
  readonly extensions?: (() => NewExtensions | undefined) | undefined;
  /** Returns the message for an event in your own format, or undefined for a CloudEvent. */
  // oxlint-disable-next-line typescript/no-explicit-any -- the function says what it expects
  readonly encode?: ((event: CloudEvent<any>) => EncodedMessage | undefined) | undefined;
  /** The most transactions of all consumers together. The pool needs two more. Default: the largest `concurrency` with transactions, at least 6. */
  readonly maxTransactions?: number | undefined;
  /** Milliseconds for which published events and inbox records are kept. Default 7 and 30 days. */
  readonly retention?: { readonly eventsMs?: number | undefined; readonly inboxMs?: number | undefined } | undefined;
  /** False: events that reach no queue are only counted. Default true. */
  readonly reportUnrouted?: boolean | undefined;
  /** False when a deploy step migrates the schema `eventing`: `start` then rejects while it is behind. */
  readonly migrate?: boolean | undefined;
  /** Called when the immediate attempts to handle an event have failed, and with all other errors. Default: `console.error`. */
  readonly onError?: ((error: unknown, context: ErrorContext) => void) | undefined;
}

/** Patterns by `SERVICE` or `SERVICE.CONSUMER`. `ordered` and `exchange` are those of the consumer. */
export type Subscribers = Readonly<
  Record<
    string,
    | readonly string[]
    | { readonly patterns: readonly string[]; readonly ordered?: boolean | undefined; readonly exchange?: string | undefined }
  >
>;

const dayMs = 86_400_000;

export const defaults = {
  namespace: 'ordermill',
  concurrency: 6,
  timeoutMs: 60_000,
  stopMs: 10_000,
  batchSize: 100,
  eventsMs: 7 * dayMs,
  inboxMs: 30 * dayMs,
};

/** Throws InvalidValue for a bad option. Returns an error for each unknown one, and for bad values that earlier releases accept. */
export const checkOptions = <Tx>(options: EventingOptions<Tx, EventSchemas | undefined>): readonly Error[] => {
  const reported = checkFields('', options, serviceChecks);
  checkService(options.service, options.namespace);
  if (typeof (options.database as Partial<DatabaseClient> | undefined)?.queryIn !== 'function')
    throw new InvalidValue('database: must be fromPg(pool), fromTypeOrm(dataSource) or the like');
  if (options.strict && !options.events) throw new InvalidValue('strict: needs the option events');
  if (brokerUrlsOf(options)?.some((url) => options.tls && !/^amqps:/i.test(url)))
    throw new InvalidValue('tls: needs a broker URL that begins with amqps://');
  for (const [name, queue] of Object.entries(options.subscribers ?? {}))
    if ('patterns' in queue) checkExchange(`subscribers.${name}.exchange`, options, queue);
  return reported;
};

/** Throws InvalidValue for a bad name, and for a bad or unknown option. */
export const checkConsumer = (name: string, options: ConsumerOptions, service: BrokerOption = {}): void => {
  consumerName('name', name);
  only(consumerChecks)('', options);
  checkExchange('exchange', service, options);
};

/** Throws InvalidValue for a bad name, and for an option that is unknown or has the wrong type. */
export const checkCron = (name: string, options: CronOptions): void => {
  checkText('name', name);
  only(cronChecks)('', options);
  aPattern('pattern', options.pattern);
};

/** Throws InvalidValue for a bad name, and for a bad or unknown option. */
export const checkSaga = (name: string, options: SagaOptions): void => {
  consumerName('name', name);
  only({ steps: anything, state: aSchema, ...handlingChecks, ordered: flag })('', options);
  listOf(1_000, checkText)('steps', options.steps);
  if (options.steps.length === 0) throw new InvalidValue('steps: must name at least one step');
  const taken = options.steps.find((step) => isEnd(step) || step === notStarted);
  if (taken) throw new InvalidValue(`steps: every saga has the step "${taken}"; choose another name`);
};

const lastTime = Date.parse('9999-12-31T00:00:00Z');

/** When a timer is due. Throws InvalidValue for a bad key, time or consumer. */
export const checkTimer = ({ key, at, inMs, consumer }: Partial<Record<'key' | 'at' | 'inMs' | 'consumer', unknown>>): Date => {
  checkText('key', key);
  if (consumer !== undefined) consumerName('consumer', consumer);
  if (at !== undefined && inMs !== undefined) throw new InvalidValue('inMs: give either at or inMs, not both');
  if (inMs === undefined) {
    if (at instanceof Date && at.getTime() >= 0 && at.getTime() <= lastTime) return new Date(at);
    throw new InvalidValue('at: must be a Date from the year 1970 to 9999');
  }
  const due = typeof inMs === 'number' ? Math.ceil(Date.now() + inMs) : NaN;
  if (due >= 0 && due <= lastTime) return new Date(due);
  throw new InvalidValue('inMs: must be a number of milliseconds that ends in the years 1970 to 9999');
};

export interface StopOptions {
  /** How long to wait for running handlers. Then they are aborted, and their events come again. Default 10,000. */
  readonly timeoutMs?: number | undefined;
}

/** `stop` is also used as a listener, and then gets the name of a signal or the like. Throws InvalidValue for a bad `timeoutMs`. */
export const stopTimeoutOf = (options: unknown): number => {
  const { timeoutMs = defaults.stopMs }: StopOptions = typeof options === 'object' && options !== null ? options : {};
  whole(0, 14 * dayMs)('timeoutMs', timeoutMs);
  return timeoutMs;
};

/** Throws InvalidValue for a bad or unknown option of `pause`. */
export const checkPause = (options: unknown): void => void only({ forMs: whole(0, 36_500 * dayMs) })('', options);

/** Throws InvalidValue for a bad argument of `advance`. */
export const checkAdvance = (ms: unknown): void => void whole(0, 36_500 * dayMs)('ms', ms);

type BrokerOption = Pick<EventingOptions<unknown, undefined>, 'broker'>;

export const transportOf = ({ broker }: BrokerOption): 'process' | 'postgres' | 'rabbitmq' => {
  if (!broker) return 'process';
  return broker === 'postgres' ? broker : 'rabbitmq';
};

/** Undefined without RabbitMQ. */
export const brokerUrlsOf = ({ broker }: BrokerOption): readonly string[] | undefined =>
  broker && broker !== 'postgres' ? parseBrokerUrls(broker) : undefined;

/** Throws InvalidValue for an exchange where there is none. */
const checkExchange = (option: string, options: BrokerOption, { exchange }: { readonly exchange?: string | undefined }): void => {
  if (exchange !== undefined && transportOf(options) === 'postgres')
    throw new InvalidValue(`${option}: needs RabbitMQ, and broker is 'postgres'`);
};

export const policyOf = ({ retry }: HandlingOptions): RetryPolicy => ({
  ...defaultRetryPolicy,
  immediateTries: retry?.attempts ?? defaultRetryPolicy.immediateTries,
  delays: retry?.delays ?? defaultRetryPolicy.delays,
});

/** Adds the queues of subscribers. Throws InvalidValue for a bad one. */
export const withSubscribers = (topology: Topology, subscribers: Subscribers = {}): Topology => {
  subscriberQueues('subscribers', subscribers);
  const services = new Map(Object.entries(topology.services));
  const ordered = [...(topology.ordered ?? [])];
  const exchanges = new Map(Object.entries(topology.exchanges ?? {}));
  for (const [name, queue] of Object.entries(subscribers)) {
    if ('patterns' in queue && queue.exchange !== undefined) exchanges.set(name, queue.exchange);
    services.set(name, [...(services.get(name) ?? []), ...('patterns' in queue ? queue.patterns : queue)]);
    if ('patterns' in queue && queue.ordered) ordered.push(name);
  }
  return { ...topology, services: Object.fromEntries(services), ordered, exchanges: Object.fromEntries(exchanges) };
};

/** Throws an error that refuses the options, or returns one that is only reported. */
type Check = (option: string, value: unknown) => Error | void;
type Checks<Options = Record<string, unknown>> = Readonly<Record<keyof Options, Check>>;

const mustBe =
  (what: string, isValid: (value: unknown) => boolean): Check =>
  (option, value) => {
    if (!isValid(value)) throw new InvalidValue(`${option || 'options'}: must be ${what}`);
  };

const whole = (least: number, most: number): Check =>
  mustBe(
    `a whole number from ${least} to ${most}`,
    (value) => Number.isInteger(value) && Number(value) >= least && Number(value) <= most,
  );

const listOf =
  (most: number, check: Check): Check =>
  (option, value) => {
    if (!Array.isArray(value) || value.length > most)
      throw new InvalidValue(`${option}: must be a list of at most ${most} values`);
    for (const [index, item] of value.entries()) check(`${option}[${index}]`, item);
  };

const anything: Check = () => undefined;
const flag = mustBe('true or false', (value) => typeof value === 'boolean');
const anObject = mustBe('an object', (value) => typeof value === 'object' && value !== null && !Array.isArray(value));
export const checkFunction = mustBe('a function', (value) => typeof value === 'function');
const aName = mustBe(
  'a name of up to 63 letters, digits, "-" and "_"',
  (value) => typeof value === 'string' && /^[a-z\d][\w-]{0,62}$/i.test(value),
);

const consumerName: Check = (option, value) => {
  aName(option, value);
  if (value === 'dlq' || value === 'retry')
    throw new InvalidValue(`${option}: "${value}" names other queues of the service; choose another name`);
};

/** For options that earlier releases do not check. Their programs must still start. */
const tolerated =
  (check: Check): Check =>
  (option, value) => {
    try {
      return check(option, value);
    } catch (error) {
      return error as InvalidValue;
    }
  };

const aSchema = mustBe(
  'a Standard Schema, such as z.object({ … })',
  (value) => value === undefined || '~standard' in Object(value),
);

const schemas: Check = (option, value) => {
  anObject(option, value);
  for (const [type, schema] of Object.entries(value as object)) aSchema(`${option}.${type}`, schema);
};

/** Returns an error for each unknown field, and those that the checks return. */
const checkFields = (option: string, value: unknown, checks: Checks): readonly Error[] => {
  anObject(option, value);
  return Object.entries(value as object).flatMap(([name, field]) => {
    const path = option ? `${option}.${name}` : name;
    if (!Object.hasOwn(checks, name))
      return new InvalidValue(`${path}: is not an option. Options: ${Object.keys(checks).join(', ')}`);
    return field === undefined ? [] : (checks[name]?.(path, field) ?? []);
  });
};

const only =
  (checks: Checks): Check =>
  (option, value) => {
    const [unknown] = checkFields(option, value, checks);
    if (unknown) throw unknown;
  };

/** As `only`, and no field may be missing. */
const all =
  (checks: Checks): Check =>
  (option, value) => {
    only(checks)(option, value);
    for (const [name, check] of Object.entries(checks)) check(`${option}.${name}`, (value as Record<string, unknown>)[name]);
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
    if (hasOptions) only({ patterns: anything, ordered: flag, exchange: checkText })(path, queue);
    patterns(path, hasOptions ? queue.patterns : queue);
  }
};

const handlingChecks: Checks<HandlingOptions> = {
  concurrency: whole(1, 10_000),
  retry: only({ attempts: whole(1, 100), delays: listOf(100, whole(0, 14 * dayMs)) }),
  timeoutMs: whole(1, 14 * dayMs),
  prefetch: whole(1, 20_000),
  rateLimit: all({ max: whole(1, 1_000_000_000), perMs: whole(1, 31 * dayMs) }),
};

const consumerChecks: Checks<ConsumerOptions> = {
  ...handlingChecks,
  transaction: flag,
  batchSize: whole(1, 10_000),
  batchBy: listOf(32, checkExtensionName),
  ordered: flag,
  exchange: checkText,
  decode: checkFunction,
};

const aPattern = mustBe('text, such as "30 2 * * *"', (value) => typeof value === 'string');

const cronChecks: Checks<CronOptions> = {
  pattern: anything,
  timeZone: checkText,
  missed: mustBe("'latest', 'all' or 'skip'", (value) => value === 'latest' || value === 'all' || value === 'skip'),
};

const serviceChecks: Checks<EventingOptions<unknown, undefined>> = {
  service: anything,
  database: anything,
  broker: anything,
  events: tolerated(schemas),
  strict: flag,
  extensions: checkFunction,
  migrate: tolerated(flag),
  onError: tolerated(checkFunction),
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
  maxTransactions: whole(1, 10_000),
  retention: only({ eventsMs: whole(0, 36_500 * dayMs), inboxMs: whole(1, 36_500 * dayMs) }),
  reportUnrouted: flag,
  ...handlingChecks,
};
