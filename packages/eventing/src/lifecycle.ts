import { AsyncResource } from 'node:async_hooks';
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { assemble, type BusOptions, listenOf, prepareSchema, type Setup } from './assembly.js';
import { defaults, policyOf } from './consumers/options.js';
import { unlessAborted, withDeadline } from './core/background.js';
import { shortNameOf } from './core/consumer-names.js';
import { DatabaseUnavailable, type Queryable, untilAborted, withDeadlines } from './core/database-client.js';
import type { CloudEvent } from './core/event.js';
import { type EventBus, isConnected, type Problem } from './core/ports.js';
import { InvalidValue } from './core/validation.js';
import type { ServiceRuntime } from './features.js';
import type { ServiceLog, Written } from './outbox/log.js';
import { listKnownConsumers } from './postgres/pauses.js';
import { explainMissingSchema } from './postgres/schema-errors.js';
import { PostgresDeadLetterStore } from './queue/dead-letters.js';
import { checkNoneHeld } from './queue/held-subjects.js';
import type { Clock } from './runtime/clock.js';
import { hosts } from './runtime/hosts.js';
import { MissingConsumers } from './runtime/missing-consumers.js';
import { checkReachable } from './runtime/options.js';
import { type EventingStatus, readStoredStatus } from './runtime/status.js';
import { InProcessEventBus } from './transports/in-process/bus.js';

/** What `start` has opened. */
interface Running {
  readonly bus: EventBus | undefined;
  readonly runtime: ServiceRuntime;
  /** Aborting it ends the library's own statements. */
  readonly statementsAbort: AbortController;
}

const attachTimeoutMs = 10_000;
const attachPollMs = 20;
const missingConsumersTimeoutMs = 3_000;
/** How long `shutDown` waits after it has aborted the handlers, ended its statements, and destroyed the connections to the broker. */
const graceMs = { afterAbort: 3_000, afterStatements: 2_000, afterBroker: 10_000 };

/** The database is not read for this status, because it may be what has blocked the start. */
const interruptedStatus = (): EventingStatus => {
  const problems = [{ code: 'start_interrupted', message: 'stop() was called before start() had finished' }];
  return { ready: false, attached: false, pending: 0, lagSeconds: 0, paused: [], problems };
};

/** The asynchronous context in which the library was loaded. It belongs to no request. */
const outsideRequests = new AsyncResource('eventing');

/** Starts and stops a service of `createEventing`. Each start assembles a new runtime. */
export class Lifecycle<Tx> {
  /** If `stop` interrupts the start, this resolves with what the start has opened so far. */
  running: Promise<Running | undefined> | undefined;
  /** Counts the calls of `stop`, so that a `start` that is waiting for one `stop` notices another and gives up. */
  stops = 0;
  private readonly listeners: ((written: Written) => void)[] = [];
  /** `stop` aborts it, and replaces it for later calls of `prepare` and `start`. */
  private stopping = new AbortController();
  private prepared: Promise<unknown> | undefined;
  /** Set while a start has finished and `stop` has not been called. */
  private started: Running | undefined;
  private local: InProcessEventBus | undefined;
  private runtime: ServiceRuntime | undefined;
  private stopped: Promise<void> | undefined;
  /** Runs the library's own statements. They reject once the service has stopped. */
  private statements: Queryable;

  constructor(
    private readonly eventing: object,
    private readonly setup: Pick<Setup<Tx>, 'options' | 'namespace' | 'consumers' | 'reports'>,
    private readonly clock: Clock,
  ) {
    this.statements = setup.options.database;
    if (setup.options.broker === 'memory') this.local = this.joinProcess();
  }

  prepare(): Promise<void> {
    const preparing = prepareSchema(this.setup, this.stopping.signal);
    this.prepared = Promise.allSettled([preparing]);
    return preparing;
  }

  async start(): Promise<EventingStatus> {
    const { stops } = this;
    if (this.stopped) await this.stopped;
    if (this.stops !== stops) return interruptedStatus();
    // Handlers inherit the async context of `run`. If a request starts the service, they must not inherit that request's tenant.
    this.running ??= this.setup.options.extensions ? outsideRequests.runInAsyncScope(() => this.run()) : this.run();
    try {
      await this.running;
    } catch (error) {
      this.running = undefined;
      throw error;
    }
    if (this.stops !== stops) return interruptedStatus();
    const status = await this.status(untilAborted(this.setup.options.database, this.stopping.signal));
    return this.stops === stops ? status : interruptedStatus();
  }

  async stop(timeoutMs: number): Promise<void> {
    this.stopping.abort();
    this.stopping = new AbortController();
    this.started = undefined;
    this.stops += 1;
    const stop = async (): Promise<void> => {
      const [running] = await Promise.all([this.running?.catch(() => undefined), this.prepared]);
      this.running = undefined;
      this.clock.leave();
      if (running) await shutDown(running, timeoutMs, this.setup.reports.onError);
      // An interrupted start may have joined the clock meanwhile.
      this.clock.leave();
    };
    this.stopped ??= stop().finally(() => {
      this.stopped = undefined;
    });
    await this.stopped;
  }

  async status(database: Queryable = this.setup.options.database): Promise<EventingStatus> {
    const { options, namespace } = this.setup;
    const runtime = this.started?.runtime;
    const log = this.logOn(withDeadlines(database));
    const missing = (): Promise<readonly Problem[]> =>
      withDeadline(new MissingConsumers(log, namespace).problems(), missingConsumersTimeoutMs, () => []).catch(() => []);
    const [{ relay, paused = [], problems }, own] = await Promise.all([
      readStoredStatus(log, policyOf(options)),
      runtime?.monitor.findProblems() ?? missing(),
    ]);
    const { pending = 0, lagSeconds = 0 } = relay ?? {};
    const all = [...own, ...problems];
    const canConnect =
      relay !== undefined && !all.some(({ code }) => code === 'database_unavailable' || code === 'broker_disconnected');
    const ready = runtime !== undefined && runtime === this.started?.runtime && canConnect;
    return { ready, attached: runtime?.attached ?? false, pending, lagSeconds, paused: paused.map(shortNameOf), problems: all };
  }

  async changePause(name: unknown, change: (database: Queryable, consumer: string) => Promise<unknown>): Promise<void> {
    const log = this.logOn(withDeadlines(this.setup.options.database));
    const own = this.setup.consumers.map((consumer) => consumer.name);
    const consumer = await findConsumer(log, own, name).catch(explainMissingSchema);
    await change(log.database, consumer).catch(explainMissingSchema);
    await this.runtime?.readPause(consumer);
  }

  onWritten(written: Written): void {
    for (const listener of this.listeners) listener(written);
  }

  private async run(): Promise<Running | undefined> {
    const { options, namespace, consumers, reports } = this.setup;
    const { signal } = this.stopping;
    this.listeners.length = 0;
    const hasEmptyBroker = 'broker' in options && !options.broker;
    if (hasEmptyBroker && process.env['NODE_ENV'] === 'production')
      reports.onError(
        new Error('broker is empty, so events reach only services in this database. Is its environment variable set?'),
      );
    const host = hosts.get(this.eventing);
    host?.onClock?.(this.clock);
    host?.onConsumers(consumers.map(({ handlers }) => handlers));
    checkReachable(
      options,
      namespace,
      consumers.flatMap(({ handlers }) => handlers.patterns),
    );
    const listen = listenOf(options);
    let running: Running | undefined;
    try {
      await prepareSchema(this.setup, signal);
      // The first consumer is the default one, which cannot be ordered.
      for (const { name, handlers } of consumers.slice(1))
        if (!handlers.options.ordered && handlers.patterns.length > 0)
          await checkNoneHeld(withDeadlines(untilAborted(options.database, signal)), name, options.broker !== 'memory');
      signal.throwIfAborted();
      running = this.open(listen, signal);
      const { runtime } = running;
      await unlessAborted(signal, () => this.clock.join(runtime));
      await unlessAborted(signal, () => runtime.attach());
      await waitUntilAttached(running, signal);
      await unlessAborted(signal, () => runtime.register());
      signal.throwIfAborted();
      if (host) host.deferStart(() => runtime.start());
      else runtime.start();
      this.started = running;
      return running;
    } catch (error) {
      if (signal.aborted) return running;
      this.clock.leave();
      if (running) await shutDown(running, defaults.stopMs, reports.onError);
      throw error;
    }
  }

  private open(listen: Setup<Tx>['listen'], stopping: AbortSignal): Running {
    const statementsAbort = new AbortController();
    const database = untilAborted(this.setup.options.database, statementsAbort.signal);
    // During startup, statements get the signal of `stop` without waiting for its timeout, because blocked ones may hold the connections that it needs.
    const signal = AbortSignal.any([stopping, statementsAbort.signal]);
    setMaxListeners(Infinity, signal);
    const isStarting = (): boolean => this.started === undefined && !stopping.aborted;
    this.statements = { query: (statement) => database.query(isStarting() ? { ...statement, signal } : statement) };
    const { bus, runtime } = assemble({
      ...this.setup,
      log: this.logOn(this.statements),
      listen,
      busOptions: this.busOptions(),
      joinProcess: () => this.local ?? this.joinProcess(),
      isStopping: () => stopping.aborted,
      offsetMs: () => this.clock.offsetMs,
      host: hosts.get(this.eventing),
    });
    this.runtime = runtime;
    this.local = undefined;
    return { bus, runtime, statementsAbort };
  }

  /** From now on, other services of this process wait for this one to start before they publish events that it handles. */
  private joinProcess(): InProcessEventBus {
    const { options, namespace, consumers } = this.setup;
    const ownExchange = `${namespace}.events`;
    const bindings = () =>
      consumers.map(({ handlers }) => ({ exchange: handlers.options.exchange ?? ownExchange, patterns: handlers.patterns }));
    const service = { name: `${namespace}.${options.service}`, bindings };
    const deadLetters = new PostgresDeadLetterStore(() => withDeadlines(this.statements));
    return new InProcessEventBus(deadLetters, { namespace, service, ...this.busOptions() });
  }

  private busOptions(): BusOptions {
    const { options, reports } = this.setup;
    const { encode, broker, reportUnrouted = true } = options;
    const onUnrouted = (event: CloudEvent): void => {
      this.runtime?.countUnrouted();
      if (reportUnrouted) reports.onUnrouted(event, broker !== 'memory');
    };
    return { encode, onUnrouted, onError: (error) => reports.report(error, { part: 'broker' }) };
  }

  private logOn(database: Queryable): ServiceLog {
    return { service: this.setup.options.service, database, onCommit: (listener) => void this.listeners.push(listener) };
  }
}

/** Waits until the bus routes events to the queues. If the broker is down, the service starts after the timeout, and attaches later. */
const waitUntilAttached = async ({ runtime, bus }: Running, signal: AbortSignal): Promise<void> => {
  const deadline = performance.now() + attachTimeoutMs;
  for (;;) {
    if (runtime.refusal) throw runtime.refusal;
    const isAttached = runtime.attached && isConnected(bus);
    if (isAttached || performance.now() > deadline) return;
    await sleep(attachPollMs, undefined, { signal });
  }
};

/** Stops a service in stages. Each deadline gives up on one thing: first on handlers, then on an unresponsive database, then on the broker. */
const shutDown = async (running: Running, timeoutMs: number, onError: (error: unknown) => void): Promise<void> => {
  const { runtime, bus, statementsAbort } = running;
  const finish = async (): Promise<void> => {
    await runtime.drain().catch(onError);
    await bus?.close();
    await runtime.relay.drain();
  };
  const finished = finish();
  await withDeadline(finished, timeoutMs, () => {
    const aborted = runtime.abandon();
    if (aborted > 0)
      onError(
        new Error(`stop() timed out after ${timeoutMs} ms. Aborted handlers: ${aborted}. Their events will be delivered again.`),
      );
  });
  await withDeadline(finished, graceMs.afterAbort, () => undefined);
  statementsAbort.abort(new DatabaseUnavailable('the service has stopped'));
  await withDeadline(finished, graceMs.afterStatements, () => bus?.destroy?.());
  await withDeadline(finished, graceMs.afterBroker, () =>
    onError(new Error('stop() could not close the connections to the broker')),
  );
};

/**
 * Resolves a short or full name to `SERVICE` or `SERVICE.NAME`. Rejects with InvalidValue unless the consumer is in `own`, or the
 * database knows it from another instance.
 */
const findConsumer = async ({ database, service }: ServiceLog, own: readonly string[], name: unknown): Promise<string> => {
  if (name === undefined) return service;
  if (typeof name !== 'string')
    throw new InvalidValue(`name: must be the name of a consumer, or undefined for the default one, not ${inspect(name)}`);
  const known = new Set([...own, ...(await listKnownConsumers(database, service))]);
  const found = [`${service}.${name}`, name].find((consumer) => known.has(consumer));
  if (found) return found;
  throw new InvalidValue(
    `name: no instance of ${service} has had a consumer "${name}". Consumers: ${[...known].map(shortNameOf).join(', ')}`,
  );
};
