import { randomBytes } from 'node:crypto';
import type { EventData, EventType } from '@ordermill/contracts';
import type { CloudEvent, EventBus } from '@ordermill/eventing/event-sourcing';
import { gatewaySchema } from '@ordermill/gateway';
import { Clock } from '@ordermill/kernel';
import { createApp, createLogger, type EmbeddedServices, type Environment, readEnvironment } from '@ordermill/service-kit';
import {
  checkEnvironment,
  cleanEnvironment,
  inProcessBus,
  logSettings,
  openDatabase,
  type Service,
  sharesDatabase,
  testShopPrefix,
} from '@ordermill/service-kit/internal';
import type { Module } from '../own-services.js';
import { checkApproversAreHere, chooseModules, createServices } from '../services.js';
import { acquireServer, nameTestDatabase } from '../temporary-databases.js';
import { buildEvent, type GivenData, recordEvents } from './events.js';
import { Failures } from './failures.js';
import { Requests, type TestRequest } from './requests.js';

export interface TestShopOptions {
  /** Results of `extendService` and `defineTypeOrmService`. Each replaces the built-in service of its name, or is added. */
  readonly services?: readonly Module[];
  /** The settings of the shop, such as `PAYMENT_POLICY` or `DATABASE_LAYOUT`. The environment of the process is not read. */
  readonly env?: Environment;
}

/** A whole shop inside a test. */
export interface TestShop {
  /** Returns a service's instance of a use case or port. The module is matched by its name. */
  readonly get: EmbeddedServices['get'];
  /** Calls a route of any service as a user, or without a sign-in. */
  fetch(path: string, request?: TestRequest): Promise<Response>;
  /**
   * Resolves when all events and due timers have been handled. It moves the clock to each retry instead of waiting for it. If a handler has
   * failed for good, it rejects with that handler's error, once.
   */
  idle(): Promise<void>;
  /** Moves the `Clock` of all services forward, runs their timers and retries in order, and then waits as `idle` does. */
  advance(ms: number): Promise<void>;
  /**
   * Delivers one of the shop's events to the added services only. Its subject is the id of an order. It resolves when no work is due, so a
   * retry keeps waiting until you call `idle` or `advance`. `sequence` is the event's number within its subject, default 1.
   */
  given<Type extends EventType>(
    type: Type,
    subject: string,
    data: GivenData<Type>,
    options?: { readonly sequence?: number },
  ): Promise<void>;
  /** The events that the services have published so far, oldest first. */
  events<Type extends EventType>(type: Type): readonly CloudEvent<EventData<Type>>[];
  events(type?: string): readonly CloudEvent[];
  /** Stops the services, and removes their databases. */
  stop(): Promise<void>;
}

/**
 * Starts the shop's services on fresh databases and without a broker. It uses the PostgreSQL server at TEST_DATABASE_URL, or starts one.
 *
 * @example
 * const shop = await startTestShop({ env: { PAYMENT_POLICY: 'always' } });
 * const order = await shop.get(orderModule, PlaceOrder).execute({ userId: 'ada', amount: '20.00' });
 * await shop.idle();
 * const response = await shop.fetch(`/api/orders/${order.id}`, { user: 'ada' });
 * await shop.stop();
 */
export const startTestShop = async ({ services = [], env = {} }: TestShopOptions = {}): Promise<TestShop> => {
  if (process.env['NODE_ENV'] === 'production')
    throw new Error('startTestShop is for tests, and is refused with NODE_ENV=production');
  const shop = new RunningTestShop();
  try {
    await shop.start(cleanEnvironment(env), services);
  } catch (error) {
    await Promise.allSettled([shop.stop()]);
    throw error;
  }
  return shop;
};

class RunningTestShop implements TestShop {
  private readonly requests = new Requests();
  private readonly stopping = new AbortController();
  /** What `stop` does, in reverse order. */
  private readonly cleanUps: (() => Promise<unknown>)[] = [];
  private services: readonly Service[] = [];
  private failures = new Failures([]);
  private listEvents = (): readonly CloudEvent[] => [];
  /** A second connection to the shop's bus. None of the shop's own services has subscribed through it, so it reaches only the added ones. */
  private busOfGiven: EventBus | undefined;
  private stopped: Promise<void> | undefined;

  async start(env: Environment, own: readonly Module[]): Promise<void> {
    const modules = chooseModules(env, own, 'startTestShop');
    checkEnvironment(
      env,
      modules.map(({ settings }) => settings),
    );
    checkApproversAreHere(env, modules);
    const log = createLogger(readEnvironment(env, logSettings('warn')).LOG_LEVEL);
    const id = randomBytes(6).toString('hex');
    const nameDatabase = (service: string): string => nameTestDatabase(id, service, env);

    const server = await acquireServer();
    this.cleanUps.push(() => server.release(modules.map(({ name }) => nameDatabase(name))));

    const openBus = (): EventBus => inProcessBus((name) => this.find(name).database, log, testShopPrefix + id);
    const bus = openBus();
    const { authenticate } = this.requests;
    const options = { env, databaseUrl: server.url, bus, authenticate, log, stopping: this.stopping.signal };
    if (sharesDatabase(env)) {
      // A test shop has no gateway, but a service must not take the name of one of its tables.
      const database = await openDatabase(gatewaySchema, { ...options, databaseName: nameDatabase(gatewaySchema.name) });
      await database.close();
    }
    const services = Object.values(await createServices(options, modules, nameDatabase));
    this.services = services;
    this.failures = new Failures(services);
    this.busOfGiven = openBus();
    this.cleanUps.push(
      () => Promise.all(services.map((service) => service.close())),
      () => Promise.all([bus.close(), this.busOfGiven?.close()]),
      () => Promise.all(services.map((service) => service.drain())),
      () => this.requests.close(),
    );

    this.listEvents = await recordEvents(bus);
    await Promise.all(services.map((service) => service.attach()));
    for (const service of services) service.start();
    const middleware = services.flatMap(({ routes }) => routes);
    await this.requests.listen(createApp({ service: 'test shop', log, ready: () => this.find('order').ready(), middleware }));
  }

  readonly get: EmbeddedServices['get'] = (module, token) => this.find(module.name).get(token);

  async fetch(path: string, request?: TestRequest): Promise<Response> {
    this.checkRunning();
    return this.requests.fetch(path, request);
  }

  idle(): Promise<void> {
    return this.advance(0);
  }

  async advance(ms: number): Promise<void> {
    this.checkRunning();
    if (!Number.isSafeInteger(ms) || ms < 0) throw new RangeError(`advance needs whole milliseconds from 0, not ${String(ms)}`);
    await this.find('order').advance?.(ms, { untilIdle: true });
    await this.failures.throwForDeadLetters();
    await this.failures.throwForFailedTimers();
  }

  async given<Type extends EventType>(type: Type, subject: string, data: GivenData<Type>, { sequence = 1 } = {}): Promise<void> {
    this.checkRunning();
    const order = this.find('order');
    const event = buildEvent(type, subject, data, order.get(Clock).now(), sequence);
    const handleDueWork = async (): Promise<void> => order.advance?.(0, { untilIdle: false });
    // The bus confirms a failing event only after its retries, unless the clock takes these over meanwhile.
    await Promise.all([this.busOfGiven?.publish(event), handleDueWork()]);
    await handleDueWork();
    await this.failures.throwForDeadLetters();
  }

  events<Type extends EventType>(type: Type): readonly CloudEvent<EventData<Type>>[];
  events(type?: string): readonly CloudEvent[];
  events(type?: string): readonly CloudEvent[] {
    return this.listEvents().filter((event) => type === undefined || event.type === type);
  }

  stop(): Promise<void> {
    this.stopped ??= this.cleanUp();
    return this.stopped;
  }

  /** Runs every step even if one fails, so that no server or connection is left. */
  private async cleanUp(): Promise<void> {
    this.stopping.abort();
    const errors: unknown[] = [];
    for (const step of this.cleanUps.toReversed()) await step().catch((error: unknown) => errors.push(error));
    if (errors.length > 0)
      throw new AggregateError(errors, `The test shop did not stop cleanly: ${errors.map(String).join('; ')}`);
  }

  private find(name: string): Service {
    const service = this.services.find((candidate) => candidate.name === name);
    if (!service) throw new RangeError(`There is no service "${name}". Add it to the services of startTestShop`);
    return service;
  }

  private checkRunning(): void {
    if (this.stopping.signal.aborted) throw new Error('The test shop has stopped');
  }
}
