import { awaitEveryService, type ServiceName } from '@ordermill/contracts';
import { TcpProxy } from '@ordermill/eventing/testing';
import { type Environment, type Exit, type Servers, startServers, System } from '@ordermill/testbed';
import { StrayConsumer } from './stray-consumer.js';

export interface ChaosSystemOptions {
  /** Where PostgreSQL keeps its data. */
  readonly directory: string;
  /** The token of each user is the user's name. */
  readonly users: readonly string[];
  readonly env: Environment;
  readonly onUnexpectedEnd: (name: string, exit: Exit) => void;
  readonly signal?: AbortSignal;
}

/** Private servers, and two replicas of each service that reach them through proxies. */
export interface ChaosSystem {
  readonly servers: Servers;
  readonly processes: System;
  /** One proxy for each service and server. */
  readonly proxies: Readonly<Record<'broker' | 'database', Readonly<Record<ServiceName, TcpProxy>>>>;
  readonly strayConsumer: StrayConsumer;
  readonly stop: () => Promise<void>;
}

/** Resolves when all processes are ready. When it rejects, nothing is left running. */
export const startChaosSystem = async (options: ChaosSystemOptions): Promise<ChaosSystem> => {
  const { directory, users, env, onUnexpectedEnd, signal } = options;
  const servers = await startServers(directory);
  const { database, broker } = servers;
  const proxies = {
    broker: await awaitEveryService(() => TcpProxy.listen(broker.port)),
    database: await awaitEveryService(() => TcpProxy.listen(database.port)),
  };
  const stopServers = async (): Promise<void> => {
    await Promise.all(Object.values(proxies).flatMap((each) => Object.values(each).map((proxy) => proxy.close())));
    await servers.stop();
  };
  try {
    signal?.throwIfAborted();
    const processes = await System.start({
      replicas: 2,
      env: {
        DATABASE_URL: database.url,
        AMQP_URL: broker.url,
        AUTH_STATIC_TOKENS: users.map((user) => `${user}=${user}`).join(),
        LOG_LEVEL: 'warn',
        ...env,
      },
      envOf: (service) => ({
        DATABASE_URL: through(proxies.database[service], database.url),
        AMQP_URL: through(proxies.broker[service], broker.url),
      }),
      onUnexpectedEnd,
      signal,
    });
    const stop = async (): Promise<void> => {
      await processes.end('SIGKILL');
      await stopServers();
    };
    return { servers, processes, proxies, strayConsumer: new StrayConsumer(broker.url), stop };
  } catch (error) {
    await stopServers();
    throw error;
  }
};

/** The same URL with the port of the proxy. */
export const through = ({ port }: TcpProxy, url: string): string => {
  const proxied = new URL(url);
  proxied.port = String(port);
  return proxied.href;
};
