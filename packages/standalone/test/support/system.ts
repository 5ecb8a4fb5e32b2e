import { rm } from 'node:fs/promises';
import type { ServiceName } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import { defaultRetryPolicy, namesOf } from '@ordermill/eventing/event-sourcing';
import { TcpProxy, testServerUrl } from '@ordermill/testbed/eventing';
import {
  type Environment,
  isSharedLayout,
  layoutSettings,
  mainOf,
  type ServiceProcess,
  sharedDatabase,
  skipWithoutRabbitmq,
  startPostgres,
  startProgram,
  startRabbitmq,
  stopPrograms,
  System,
  temporaryDirectory,
} from '@ordermill/testbed';
import { connect } from 'amqplib';
import pg from 'pg';
import { atEnd, postponeCleanUp } from './clean-up.js';
import { clientOf } from './client.js';
import { runCommand } from './command-line.js';

export const tokens = {
  user: 'thisisajwttoken',
  stranger: 'thisisanotherstoken',
  leaver: 'thisisaleaverstoken',
  admin: 'thisisanadmintoken',
};

/** The DATABASE_URL of a new shop on this server. A shared shop does not create its database. */
const prepareDatabase = async (serverUrl: string): Promise<string> => {
  if (!isSharedLayout) return serverUrl;
  const server = new pg.Client(serverUrl);
  await server.connect();
  await server.query(`create database ${sharedDatabase}`);
  await server.end();
  return new URL(`/${sharedDatabase}`, serverUrl).href;
};

/** Starts a PostgreSQL server that ends with the suite, for a second shop beside the one on `sharedPostgres`. */
export const ownPostgres = async (): Promise<string> => {
  const dataDir = await temporaryDirectory('ordermill-tests-');
  atEnd(() => rm(dataDir, { recursive: true }));
  const { url, stop } = await startPostgres(dataDir);
  atEnd(stop);
  return prepareDatabase(url);
};

const dropShopDatabases = async (): Promise<void> => {
  const server = new pg.Client(testServerUrl());
  await server.connect();
  const { rows } = await server.query<{ name: string }>(`select datname as name from pg_database where datname ^@ 'ordermill_'`);
  for (const { name } of rows) await server.query(`drop database ${server.escapeIdentifier(name)} with (force)`);
  await server.end();
};

/** The running PostgreSQL server of the tests, without the databases of an earlier shop. It has room for one shop, so a shared system ends. */
export const sharedPostgres = async (): Promise<string> => {
  await endSharedSystem();
  await dropShopDatabases();
  atEnd(dropShopDatabases);
  return prepareDatabase(testServerUrl());
};

/** Starts all services in one process, which ends with the suite. Orders are sent and delivered at once. */
export const startStandalone = async (env: Environment) => {
  atEnd(stopPrograms);
  const defaults = { PORT: '0', DISPATCH_DELAY_MS: '0', DELIVERY_DELAY_MS: '0' };
  const program = startProgram(mainOf('standalone'), { ...defaults, ...layoutSettings, ...env });
  const url = await program.says(/^ordermill ready on (http:\/\/localhost:\d+)\n/m);
  return { ...program, url, client: clientOf(url) };
};

const { TEST_AMQP_URL: givenBroker } = process.env;

let broker: ReturnType<typeof startRabbitmq> | undefined;

after('stop RabbitMQ', async () => {
  await (await broker)?.kill();
});

/** Skips a suite when there is no RabbitMQ. With CI=true the suite fails instead. */
export const skipWithoutBroker = (suite: Mocha.Context): void => {
  if (givenBroker === undefined) skipWithoutRabbitmq(suite);
};

/** Provides PostgreSQL without orders and RabbitMQ without messages. Returns the environment of services that use them. */
export const startServers = async () => {
  const databaseUrl = await sharedPostgres();
  const brokerUrl = givenBroker ?? (await (broker ??= startRabbitmq())).url;
  await deleteQueues(brokerUrl);
  const env = {
    ...layoutSettings,
    DATABASE_URL: databaseUrl,
    AMQP_URL: brokerUrl,
    AUTH_STATIC_TOKENS: `${tokens.user}=demo,${tokens.stranger}=eve,${tokens.leaver}=ann+1,${tokens.admin}=admin:admin`,
    DISPATCH_DELAY_MS: '0',
    DELIVERY_DELAY_MS: '0',
  };
  return { brokerUrl, databaseUrl, env };
};

/** Deletes the queues of the built-in services. */
export const deleteQueues = async (url: string): Promise<void> => {
  const connection = await connect(url);
  const channel = await connection.createChannel();
  for (const service of [...serviceNames, 'webhook.deliveries']) {
    const { queue, deadLetters, retryQueue } = namesOf('ordermill', service);
    for (const name of [queue, deadLetters, ...defaultRetryPolicy.delays.map(retryQueue)]) await channel.deleteQueue(name);
  }
  await connection.close();
};

/** Starts a proxy in front of a server. */
export const startProxy = async (url: string): Promise<{ readonly proxy: TcpProxy; readonly url: string }> => {
  const proxied = new URL(url);
  const proxy = await TcpProxy.listen(Number(proxied.port));
  atEnd(() => proxy.close());
  proxied.port = String(proxy.port);
  return { proxy, url: proxied.href };
};

type Servers = Awaited<ReturnType<typeof startServers>>;

export interface TestSystemOptions {
  /** Processes of each service, default 1. */
  readonly replicas?: number;
  /** Starts what else the system needs, and returns more variables for all processes or for those of one service. */
  readonly prepare?: (servers: Servers) => Promise<Partial<Record<ServiceName | 'all', Environment>>>;
}

let shared:
  | { readonly options: TestSystemOptions | undefined; readonly system: TestSystem; readonly end: () => Promise<void> }
  | undefined;

const endSharedSystem = async (): Promise<void> => {
  await shared?.end();
  shared = undefined;
};

after('stop the services', endSharedSystem);

/**
 * Starts services as processes behind a gateway. Consecutive suites with the same object of options, or with none, share a system and its orders.
 */
export const startSystem = async (options?: TestSystemOptions): Promise<TestSystem> => {
  if (shared && shared.options === options) await shared.system.revive();
  else {
    const system = await startOwnSystem(options);
    shared = { options, system, end: postponeCleanUp() };
  }
  return shared.system;
};

export type TestSystem = Awaited<ReturnType<typeof startOwnSystem>>;

const startOwnSystem = async ({ replicas = 1, prepare }: TestSystemOptions = {}) => {
  const servers = await startServers();
  const own = (await prepare?.(servers)) ?? {};
  const system = await System.start({ replicas, env: { ...servers.env, ...own.all }, envOf: (service) => own[service] ?? {} });
  atEnd(() => system.end('SIGKILL'));
  const { gateway, operations, services } = system;
  const processOf = (name: ServiceName | 'operations', index = 0): ServiceProcess => {
    const found = { ...services, operations: [operations] }[name][index];
    if (!found) throw new RangeError(`${name} has no replica ${index}`);
    return found;
  };
  return {
    ...servers,
    url: gateway.url,
    urlOf: (name: ServiceName | 'operations', index?: number): string => processOf(name, index).url,
    client: clientOf(gateway.url, tokens.user),
    admin: clientOf(gateway.url, tokens.admin),
    webhooks: system.webhooks,
    /** Asks a process to stop, and resolves with its exit code. */
    stop: (name: ServiceName) => processOf(name).end('SIGTERM'),
    /** Ends a process as a crash would. */
    kill: (name: ServiceName | 'operations', index?: number) => processOf(name, index).end('SIGKILL'),
    /** Ends a process as a crash would, if it still runs, and starts it again. */
    restart: (name: ServiceName | 'operations', index?: number) => processOf(name, index).restart(),
    restartGateway: () => gateway.restart(),
    /** Starts all processes that have ended. */
    revive: async (): Promise<void> => {
      for (const each of system.processes) each.start();
      await system.ready();
    },
    /** Runs the command line as an admin. */
    ordermill: (...args: readonly string[]) => runCommand(gateway.url, tokens.admin, args),
    /** What all processes have written. */
    output: (): string => system.processes.map(({ output }) => output).join(''),
  };
};
