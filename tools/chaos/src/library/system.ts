import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { TcpProxy, urlThrough } from '@ordermill/testbed/eventing';
import { type PrivatePostgres, type PrivateRabbitmq, startPostgres, startServers } from '@ordermill/testbed';
import pg from 'pg';
import type { Random } from '../random.js';
import { type Broker, brokerOf, namespace } from './broker.js';
import { consumerInstances, consumerService, oldInstance, publisher } from './faults.js';
import { type ClientName, clientNames, type Settings, tables } from './instance/settings.js';
import { Instance } from './instances.js';
import type { BrokerPlan, Transport } from './transports.js';

/** Private servers, and instances that reach them through proxies. */
export interface LibrarySystem {
  /** No fault hits these connections. */
  readonly database: pg.Pool;
  readonly broker: Broker;
  readonly instances: readonly Instance[];
  readonly instance: (name: string) => Instance;
  readonly stop: () => Promise<void>;
}

interface SystemOptions extends Pick<Settings, 'directory' | 'prisma'> {
  readonly program: string;
  readonly broker: BrokerPlan;
  readonly random: Random;
  readonly consumersOf: (version: number) => Settings['consumers'];
  readonly onError: (process: string, problem: string) => void;
}

/** Starts the servers, but no instance yet. When it rejects, nothing is left running. */
export const startLibrarySystem = async (options: SystemOptions): Promise<LibrarySystem> => {
  const { directory, prisma, program, broker, random, consumersOf, onError } = options;
  await mkdir(join(directory, 'counters'));
  const servers = await serversFor(broker, directory);
  // A lost connection fails the next query.
  const database = new pg.Pool({ connectionString: servers.database.url }).on('error', () => undefined);
  const instances: Instance[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(instances.map((instance) => instance.close()));
    await Promise.all(
      instances.flatMap(({ proxies }) => [proxies.database.close(), proxies.rabbitmq?.close() ?? Promise.resolve()]),
    );
    await database.end();
    await servers.stop();
  };
  try {
    await database.query(tables);
    const clients = random.shuffle(clientNames);
    for (const [index, name] of [...consumerInstances, publisher, oldInstance].entries()) {
      await database.query(`create role "${name}" superuser login password '${name}'`);
      const proxies = {
        database: await TcpProxy.listen(servers.database.port),
        rabbitmq: servers.broker && (await TcpProxy.listen(servers.broker.port)),
      };
      const databaseUrl = Object.assign(new URL(urlThrough(proxies.database, servers.database)), {
        username: name,
        password: name,
      }).href;
      const service = name === publisher ? publisher : consumerService;
      const brokerUrl = proxies.rabbitmq && servers.broker && urlThrough(proxies.rabbitmq, servers.broker);
      const fixed = { service, namespace, databaseUrl, prisma, directory };
      const own = random.fork(name);
      let turn = index;
      // Each process takes another client, so that a few restarts use them all.
      const nextClient = (): ClientName => clients[(turn += consumerInstances.length) % clients.length] ?? 'pg';
      const settingsOf = (version: number, transport: Transport) => ({
        ...fixed,
        broker: brokerUrl && transport === 'rabbitmq' ? brokerUrl : 'postgres',
        consumers: name === publisher ? [] : consumersOf(version),
        hasSagas: name !== publisher,
        isOld: name === oldInstance,
        publishesLoad: name === publisher,
        client: nextClient(),
        stopTimeoutMs: own.pick([100, 500, 10_000]),
      });
      const transport = broker === 'change' ? 'postgres' : broker;
      instances.push(new Instance({ name, program, proxies, transport, settingsOf, onError }));
    }
  } catch (error) {
    await stop();
    throw error;
  }
  const instance = (name: string): Instance => {
    const found = instances.find(({ role }) => role === name);
    if (!found) throw new Error(`There is no instance ${name}`);
    return found;
  };
  return { database, broker: brokerOf(database, servers.broker), instances, instance, stop };
};

const serversFor = async (
  broker: BrokerPlan,
  directory: string,
): Promise<{ readonly database: PrivatePostgres; readonly broker?: PrivateRabbitmq; readonly stop: () => Promise<void> }> => {
  if (broker !== 'postgres') return startServers(directory);
  const database = await startPostgres(join(directory, 'database'));
  return { database, stop: database.stop };
};
