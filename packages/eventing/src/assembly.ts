import { connectorOf } from './clients/pg-connection.js';
import { defaults, policyOf } from './consumers/options.js';
import type { ConsumerDefinition } from './consumers/sources.js';
import { TimerRunner } from './consumers/timer-runner.js';
import { adviseCommand } from './core/advice.js';
import { type DatabaseClient, type Queryable, untilAborted, withDeadlines } from './core/database-client.js';
import { batchKeyBy } from './core/extensions.js';
import { type EventBus, RefusedEvent } from './core/ports.js';
import type { DeclaredSchedule } from './features/cron/schedules.js';
import type { DeclaredConsumer } from './declared-consumer.js';
import type { EventSchemas } from './engine/consumer-types.js';
import { ServiceRuntime } from './features.js';
import type { JobsOfConsumer } from './features/jobs/feature.js';
import { noticesWorkOf } from './features/jobs/notices.js';
import { Tracker } from './features/jobs/tracker.js';
import type { ServiceLog } from './outbox/log.js';
import { publishedEvents } from './outbox/retention.js';
import { crashCounts } from './postgres/crash-counts.js';
import { TransactionInbox } from './postgres/inbox.js';
import { migrateDatabase } from './postgres/migrate.js';
import { canRestore, findMissing, throwIfDamaged } from './postgres/schema-damage.js';
import { explainMissingSchema } from './postgres/schema-errors.js';
import { type Execute, readSchemaVersion, schemaVersions } from './postgres/schema.js';
import { Transactions } from './postgres/transactions.js';
import { defaultTimersTable, namedTimersTable } from './queue/timers.js';
import type { Host } from './runtime/hosts.js';
import { brokerUrlsOf, type EventingOptions, listSubscribers, transportOf, withSubscribers } from './runtime/options.js';
import type { Reports } from './runtime/reports.js';
import type { RuntimeOptions } from './runtime/runtime.js';
import { PostgresBus } from './transports/postgres/bus.js';
import { RabbitMqEventBus, type RabbitMqOptions } from './transports/rabbitmq/bus.js';

export type BusOptions = Pick<RabbitMqOptions, 'encode' | 'onUnrouted'> & { readonly onError: (error: unknown) => void };

/** What `createEventing` has collected before it starts. */
export interface Setup<Tx> {
  readonly options: EventingOptions<Tx, EventSchemas | undefined>;
  readonly namespace: string;
  readonly log: ServiceLog;
  readonly consumers: readonly DeclaredConsumer<Tx>[];
  readonly reports: Reports;
  readonly listen: RuntimeOptions['listen'];
  readonly busOptions: BusOptions;
  /** Opens the bus of a service with `broker: 'memory'`. */
  readonly joinProcess: () => EventBus;
  readonly isStopping: () => boolean;
  readonly offsetMs: () => number;
  readonly host: Host | undefined;
}

const confirmMs = { broker: 6_000, inProcess: 2_000 };
/**
 * The default retries end after about a minute. After this many failures in a row, the default consumer slows down for that event
 * type, so that a fault does not dead-letter all its events.
 */
const throttleAfter = 100;

/** Opens the bus of a service, and puts its runtime together. */
export const assemble = <Tx>(setup: Setup<Tx>): { readonly bus: EventBus | undefined; readonly runtime: ServiceRuntime } => {
  const { options, namespace, log, reports, busOptions } = setup;
  const { eventsMs = defaults.eventsMs, inboxMs = defaults.inboxMs } = options.retention ?? {};
  const consumers = setup.consumers.filter(({ isEmpty }) => !isEmpty);
  const transactional = consumers.filter(({ handlers }) => handlers.options.transaction !== false);
  const slots = transactional.map(({ handlers }) => handlers.options.concurrency ?? 0);
  const limit = options.maxTransactions ?? Math.max(defaults.concurrency, ...slots);
  const database = withDeadlines(log.database);
  const transactions = new Transactions(options.database, database, limit, (error, attempt) =>
    reports.report(error, { part: 'consumer', ...attempt.context }),
  );
  const transport = transportOf(options);
  const postgresBus =
    transport === 'process'
      ? undefined
      : new PostgresBus({ database, namespace, isBesideBroker: transport === 'rabbitmq', ...busOptions });
  const bus = transport === 'process' ? setup.joinProcess() : openRabbitMq(setup);
  const inboxOf: Stores<Tx>['inboxOf'] = (consumer, tracker) =>
    new TransactionInbox({
      database,
      transactions,
      consumer,
      instanceId: () => runtime.relay.id,
      buildLastStep: tracker?.buildLastStep,
      findCancelled: tracker?.findCancelled,
    });
  const stores = { client: options.database, database, service: log.service, inboxOf, inboxMs };
  const runtime: ServiceRuntime = new ServiceRuntime({
    log,
    namespace,
    bus,
    tables: postgresBus,
    encode: options.encode,
    listen: setup.listen,
    precedence: setup.host?.precedence,
    presence: {
      transport,
      subscribers: transport === 'postgres' ? listSubscribers(options.subscribers) : [],
      onLate: () => transactions.showLife(),
    },
    consumers: consumers.map((consumer) => ({ ...definitionOf(consumer, stores), defersTimeouts: setup.host !== undefined })),
    policy: policyOf(options),
    offsetMs: setup.offsetMs,
    inboxMs,
    expiries: [publishedEvents(log.service, eventsMs)],
    onSagaError: reports.report,
    longestConfirmMs: postgresBus ? confirmMs.broker : confirmMs.inProcess,
    onFailure: reports.onFailure,
    onTimerFailure: reports.onTimerFailure,
    // Services in this process refuse events while they stop. Those events are published after the next start, so this is not reported.
    onError: (error, part, consumer) => {
      if (part === 'relay' && setup.isStopping()) return;
      const event = error instanceof RefusedEvent && error.event && { ...error.event, source: `/${log.service}` };
      reports.report(error, { part, ...(consumer && { consumer }), ...(event && { event }) });
    },
  });
  return { bus, runtime };
};

const openRabbitMq = <Tx>({ options, namespace, busOptions }: Setup<Tx>): EventBus | undefined => {
  const { service, subscribers, tls } = options;
  const urls = brokerUrlsOf(options);
  // Each consumer declares its own retry queues.
  const topology = withSubscribers({ namespace, services: {}, retryDelays: [] }, subscribers);
  return urls && new RabbitMqEventBus({ urls, tls, topology, name: service, ...busOptions });
};

interface Stores<Tx> {
  readonly client: DatabaseClient<Tx>;
  readonly database: Queryable;
  readonly service: string;
  readonly inboxOf: (consumer: string, tracker: Tracker | undefined) => TransactionInbox<Tx>;
  readonly inboxMs: number;
}

const definitionOf = <Tx>(
  { handlers, schedules, deadLetterHandler: handler, shared }: DeclaredConsumer<Tx>,
  stores: Stores<Tx>,
): ConsumerDefinition & JobsOfConsumer & { readonly schedules: readonly DeclaredSchedule[] } => {
  const { name, patterns, options, batchSize, deadlineTypes } = handlers;
  const { concurrency = defaults.concurrency, ordered = false, exchange, prefetch, rateLimit, batchBy } = options;
  const { group, priorityBy, trackJobs = false, transaction: hasTransaction = true } = options;
  const isDefault = name === stores.service;
  const tracker = trackJobs ? new Tracker({ ...stores, consumer: name, hasTransaction, onError: shared.onError }) : undefined;
  const inbox = stores.inboxOf(name, tracker);
  const events = handlers.events(inbox);
  const timers = handlers.timers(inbox, new TimerRunner({ ...stores, table: isDefault ? defaultTimersTable : namedTimersTable }));
  return {
    name,
    patterns,
    policy: policyOf(options),
    inbox: crashCounts(stores.database, name),
    events: tracker?.around(events) ?? events,
    tracker,
    resultsMs: tracker && (typeof trackJobs === 'object' ? trackJobs.keepMs : stores.inboxMs),
    notices: handler && noticesWorkOf({ consumer: name, handler, shared, inbox, decode: events.decode }),
    // Groups, priorities and job tracking need lanes, except in an ordered consumer, which has tables of its own.
    lanes: !ordered && (group ?? priorityBy ?? tracker) ? { group, priorityBy, trackJobs } : undefined,
    ...(isDefault ? { timers } : { namedTimers: timers }),
    deadlineTypes,
    schedules: schedules.withWork(inbox),
    places: { concurrency, batchSize, prefetch },
    batchKeyOf: batchSize > 1 ? batchKeyBy(batchBy, group?.by) : undefined,
    ordered,
    exchange,
    hasDecode: options.decode !== undefined,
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

/** Migrates or restores the schema if that is allowed. Rejects when it is behind or damaged. */
export const prepareSchema = async <Tx>(
  { options, reports }: Pick<Setup<Tx>, 'options' | 'reports'>,
  signal: AbortSignal,
): Promise<void> => {
  const database = withDeadlines(untilAborted(options.database, signal));
  const onWait = (): void => reports.onError(new Error('Waiting for another process, which is migrating the schema eventing'));
  const run: Execute = (statement) => database.query(statement);
  const version = await readSchemaVersion(run);
  const isBehind = version < schemaVersions.length;
  const missing = isBehind ? [] : await findMissing(run);
  if (options.migrate !== false && (isBehind || canRestore(version, missing)))
    await migrateDatabase(options.database, signal, onWait);
  else if (!isBehind) throwIfDamaged(version, missing);
  else
    throw new Error(
      `The schema eventing has version ${version}, and ${schemaVersions.length} is needed. Run: ${adviseCommand('migrate')}`,
    );
  // A trigger repairs the positions before the first event of each session, but seed scripts turn triggers off.
  await run({ text: 'select eventing.repair_positions()::text as repaired' }).catch(explainMissingSchema);
};
