import { connectorOf } from '../clients/pg-connection.js';
import type { EventSchemas } from '../consumer.js';
import { type DatabaseClient, type Queryable, withDeadlines } from '../core/database-client.js';
import { type EventBus, RefusedEvent } from '../core/ports.js';
import { dormantSchedules } from '../cron/schedule-rows.js';
import type { HandlerList } from '../handling/handlers.js';
import { brokerUrlsOf, defaults, type EventingOptions, policyOf, transportOf, withSubscribers } from '../options.js';
import type { ServiceLog } from '../outbox/log.js';
import { publishedEvents } from '../outbox/retention.js';
import { crashCounts, TransactionInbox } from '../postgres/inbox.js';
import { checkSchema, migrateDatabase, readSchemaVersion, schemaVersions } from '../postgres/schema.js';
import { Transactions } from '../postgres/transactions.js';
import { expiriesOfSagas } from '../sagas/saga-rows.js';
import { PostgresBus } from '../transports/postgres/bus.js';
import type { QueueDefinition } from '../transports/postgres/queues.js';
import { RabbitMqEventBus, type RabbitMqOptions } from '../transports/rabbitmq/bus.js';
import type { Reports } from './reports.js';
import type { ConsumerDefinition } from './running-consumer.js';
import { Runtime, type RuntimeOptions } from './runtime.js';

export type BusOptions = Pick<RabbitMqOptions, 'encode' | 'onUnrouted'> & { readonly onError: (error: unknown) => void };

/** What `createEventing` has gathered before it starts. */
interface Parts<Tx> {
  readonly options: EventingOptions<Tx, EventSchemas | undefined>;
  readonly namespace: string;
  readonly log: ServiceLog;
  readonly consumers: readonly HandlerList<Tx>[];
  readonly reports: Reports;
  readonly listen: RuntimeOptions['listen'];
  readonly busOptions: BusOptions;
  /** Opens the bus of a service without `broker`. */
  readonly joinProcess: () => EventBus;
  readonly isStopping: () => boolean;
  readonly offsetMs: () => number;
}

const confirmMs = { broker: 6_000, inProcess: 2_000 };
/** The retries of the default consumer end after about a minute. So it slows down when all events fail, and does not park its whole queue. */
const throttleAfter = 100;

/** Opens the bus of a service, and puts its runtime together. */
export const assemble = <Tx>(parts: Parts<Tx>): { readonly bus: EventBus; readonly runtime: Runtime } => {
  const { options, namespace, log, reports, busOptions } = parts;
  const { eventsMs = defaults.eventsMs, inboxMs = defaults.inboxMs } = options.retention ?? {};
  const consumers = parts.consumers.filter(({ isEmpty }) => !isEmpty);
  const places = consumers.map(({ options: { transaction = true, concurrency = 0 } }) => (transaction ? concurrency : 0));
  const limit = options.maxTransactions ?? Math.max(defaults.concurrency, ...places);
  const database = withDeadlines(log.database);
  const transactions = new Transactions(options.database, database, limit, (error, attempt) =>
    reports.report(error, { part: 'consumer', ...attempt.context }),
  );
  const transport = transportOf(options);
  const tables =
    transport === 'process'
      ? undefined
      : new PostgresBus({ database, namespace, isBesideBroker: transport === 'rabbitmq', ...busOptions });
  const bus = openRabbitMq(parts) ?? tables ?? parts.joinProcess();
  const runtime = new Runtime({
    log,
    namespace,
    bus,
    tables,
    encode: options.encode,
    listen: parts.listen,
    presence: { transport, subscribers: transport === 'postgres' ? queuesOf(options) : [] },
    consumers: consumers.map((consumer) => definitionOf(consumer, log.service, database, transactions)),
    policy: policyOf(options),
    offsetMs: parts.offsetMs,
    inboxMs,
    expiries: [publishedEvents(log.service, eventsMs), dormantSchedules(log.service), ...expiriesOfSagas(log.service, inboxMs)],
    longestConfirmMs: tables ? confirmMs.broker : confirmMs.inProcess,
    onFailure: reports.onFailure,
    onTimerFailure: reports.onTimerFailure,
    // While services of this process stop, they refuse events. These are published after the next start.
    onError: (error, part, consumer) => {
      if (part === 'relay' && parts.isStopping()) return;
      const event = error instanceof RefusedEvent && error.event && { ...error.event, source: `/${log.service}` };
      reports.report(error, { part, ...(consumer && { consumer }), ...(event && { event }) });
    },
  });
  return { bus, runtime };
};

const openRabbitMq = <Tx>({ options, namespace, busOptions }: Parts<Tx>): EventBus | undefined => {
  const { service, subscribers, tls } = options;
  const urls = brokerUrlsOf(options);
  // Each consumer declares its own retry queues.
  const topology = withSubscribers({ namespace, services: {}, retryDelays: [] }, subscribers);
  return urls && new RabbitMqEventBus({ urls, tls, topology, name: service, ...busOptions });
};

const queuesOf = ({ subscribers = {} }: Pick<EventingOptions<unknown, undefined>, 'subscribers'>): readonly QueueDefinition[] =>
  Object.entries(subscribers).map(([consumer, queue]) => ({ consumer, ...('patterns' in queue ? queue : { patterns: queue }) }));

const definitionOf = <Tx>(
  handlers: HandlerList<Tx>,
  service: string,
  database: Queryable,
  transactions: Transactions<Tx>,
): ConsumerDefinition => {
  const { name, patterns, options, batchSize } = handlers;
  const { concurrency = defaults.concurrency, ordered = false, exchange, prefetch, rateLimit, batchBy } = options;
  const inbox = new TransactionInbox(database, transactions, name);
  const isDefault = name === service;
  return {
    name,
    patterns,
    policy: policyOf(options),
    inbox: crashCounts(database, name),
    events: handlers.events(inbox),
    timers: isDefault && patterns.length > 0 ? handlers.timers(inbox) : undefined,
    namedTimers: isDefault ? undefined : handlers.namedTimers(inbox, database),
    schedules: handlers.schedules(inbox),
    places: { concurrency, batchSize, prefetch },
    batchBy,
    ordered,
    exchange,
    rateLimit,
    timeoutMs: options.timeoutMs ?? (isDefault ? undefined : defaults.timeoutMs),
    throttleAfter: isDefault && !options.retry ? throttleAfter : Infinity,
  };
};

/** How the service opens its connection for wake-ups, if at all. */
export const listenOf = <Tx>({ listen, database }: EventingOptions<Tx, EventSchemas | undefined>): RuntimeOptions['listen'] => {
  if (listen) return { connect: connectorOf(listen), isChosen: true };
  const connect = database.openConnection?.bind(database);
  return listen === false || !connect ? undefined : { connect, isChosen: false };
};

/** Migrates the schema if that is allowed. Rejects when it is behind or damaged. */
export const prepareSchema = async <Tx>(client: DatabaseClient<Tx>, mayMigrate: boolean): Promise<void> => {
  const database = withDeadlines(client);
  const version = await readSchemaVersion((statement) => database.query(statement));
  if (version >= schemaVersions.length) return checkSchema((statement) => database.query(statement));
  if (!mayMigrate)
    throw new Error(
      `The schema eventing has version ${version}, and ${schemaVersions.length} is needed. Run: npx @ordermill/eventing migrate`,
    );
  await migrateDatabase(client);
};
