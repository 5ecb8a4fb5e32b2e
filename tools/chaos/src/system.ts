import type { ServiceName } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import { TcpProxy, urlThrough } from '@ordermill/testbed/eventing';
import { type Environment, type Exit, type Servers, startServers, System } from '@ordermill/testbed';
import { createSharedDatabase } from './stored-state.js';
import { StrayConsumer } from './stray-consumer.js';

export interface ChaosSystemOptions {
  /** Where PostgreSQL keeps its data. */
  readonly directory: string;
  /** The token of each user is the user's name. */
  readonly users: readonly string[];
  readonly env: Environment;
  /** Keeps the whole shop in one database. */
  readonly isShared?: boolean | undefined;
  readonly onUnexpectedEnd: (name: string, exit: Exit) => void;
  readonly signal?: AbortSignal;
}

/** Private servers, and two replicas of each service that reach them through proxies. */
export interface ChaosSystem {
  readonly servers: Servers;
  /** The shop's DATABASE_URL, without a proxy. */
  readonly databaseUrl: string;
  readonly processes: System;
  /** One proxy for each service and server. */
  readonly proxies: Readonly<Record<'broker' | 'database', Readonly<Record<ServiceName, TcpProxy>>>>;
  readonly strayConsumer: StrayConsumer;
  readonly stop: () => Promise<void>;
}

const startProxies = async (port: number): Promise<Record<ServiceName, TcpProxy>> => {
  const entries = await Promise.all(serviceNames.map(async (name) => [name, await TcpProxy.listen(port)] as const));
  return Object.fromEntries(entries) as Record<ServiceName, TcpProxy>;
};

/** Resolves when all processes are ready. When it rejects, nothing is left running. */
export const startChaosSystem = async (options: ChaosSystemOptions): Promise<ChaosSystem> => {
  const { directory, users, env, isShared, onUnexpectedEnd, signal } = options;
  const servers = await startServers(directory);
  const { database, broker } = servers;
  const proxies = {
    broker: await startProxies(broker.port),
    database: await startProxies(database.port),
  };
  const stopServers = async (): Promise<void> => {
    await Promise.all(Object.values(proxies).flatMap((each) => Object.values(each).map((proxy) => proxy.close())));
    await servers.stop();
  };
  try {
    signal?.throwIfAborted();
    const databaseUrl = isShared ? await createSharedDatabase(database.url) : database.url;
    const processes = await System.start({
      replicas: 2,
      env: {
        DATABASE_URL: databaseUrl,
        DATABASE_LAYOUT: isShared ? 'shared' : 'separate',
        AMQP_URL: broker.url,
        AUTH_STATIC_TOKENS: users.map((user) => `${user}=${user}`).join(),
        LOG_LEVEL: 'warn',
        ...env,
      },
      envOf: (service) => ({
        DATABASE_URL: urlThrough(proxies.database[service], { url: databaseUrl }),
        AMQP_URL: urlThrough(proxies.broker[service], broker),
      }),
      onUnexpectedEnd,
      signal,
    });
    const stop = async (): Promise<void> => {
      await processes.end('SIGKILL');
      await stopServers();
    };
    return { servers, databaseUrl, processes, proxies, strayConsumer: new StrayConsumer(broker.url), stop };
  } catch (error) {
    await stopServers();
    throw error;
  }
};
