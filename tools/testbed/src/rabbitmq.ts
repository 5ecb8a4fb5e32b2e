import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from './free-ports.js';
import { guard } from './guard.js';
import { describeMissing, findProgram, requireProgram } from './programs/provide.js';
import { dockerRabbitmq, dockerWorks } from './rabbitmq/docker.js';
import { type Broker, loadNodes, localRabbitmq, type PrivateRabbitmq } from './rabbitmq/local.js';
import { skipBecause } from './skips.js';

export interface ClusterNode extends PrivateRabbitmq {
  /** The node name, as rabbitmqctl shows it. */
  readonly name: string;
}

export interface PrivateCluster {
  readonly nodes: readonly ClusterNode[];
  /** Ends all nodes at once. */
  readonly stop: () => Promise<void>;
}

export const canStartRabbitmq = (): boolean => findProgram('rabbitmq-server') !== undefined || dockerWorks();

/** Skips a suite when neither a binary nor Docker can start RabbitMQ. With CI=true the suite fails instead. */
export const skipWithoutRabbitmq = (suite: Mocha.Context): void => {
  if (!canStartRabbitmq() && process.env['CI'] !== 'true') skipBecause(suite, describeMissing('rabbitmq-server'));
};

const newDirectory = () => mkdtempSync(join(tmpdir(), 'ordermill-rabbitmq-'));

const publicOf = ({ port, start, stop, kill, rabbitmqctl }: Broker): PrivateRabbitmq => ({
  url: `amqp://guest:guest@127.0.0.1:${port}`,
  port,
  start,
  stop,
  kill,
  rabbitmqctl,
});

interface BrokerOptions {
  /** Where to keep the data, instead of a temporary folder. */
  readonly baseDir?: string;
  /** The path of another `rabbitmq-server`. */
  readonly server?: string | undefined;
}

/** Rejects when no broker can start, or when it does not answer in time. */
export const startRabbitmq = async ({
  baseDir,
  server = findProgram('rabbitmq-server'),
}: BrokerOptions = {}): Promise<PrivateRabbitmq> => {
  const directory = baseDir ?? newDirectory();
  const needsDocker = server === undefined && dockerWorks();
  const node = needsDocker ? await dockerRabbitmq() : await localRabbitmq(server ?? requireProgram('rabbitmq-server'), directory);
  endWithProcess([node], directory, { keep: baseDir !== undefined });
  await node.start();
  return publicOf(node);
};

export const startCluster = async ({ size = 3 } = {}): Promise<PrivateCluster> => {
  const directory = newDirectory();
  const { nodes, epmd, start } = await localCluster(directory, size);
  endWithProcess([...nodes, epmd], directory, { keep: false });
  const stop = async () => {
    await Promise.all(nodes.map(({ kill }) => kill()));
    await epmd.kill();
  };
  try {
    await start();
  } catch (error) {
    await stop();
    throw error;
  }
  return { nodes: nodes.map((node) => ({ ...publicOf(node), name: node.name })), stop };
};

/** A cluster of local brokers. They share epmd and a cookie. */
const localCluster = async (baseDir: string, size: number) => {
  const server = requireProgram('rabbitmq-server');
  const epmdPort = await freePort();
  const newNode = (index: number) => localRabbitmq(server, join(baseDir, String(index)), { home: baseDir, epmd: epmdPort });
  const first = await newNode(0);
  const others = await Promise.all(Array.from({ length: size - 1 }, (_, index) => newNode(index + 1)));
  const nodes = [first, ...others] as const;
  const epmd = (await loadNodes()).startSharedEpmd(server, epmdPort, join(baseDir, 'epmd.pid'));
  const start = async () => {
    await epmd.ready;
    await first.start(); // alone, because it creates the cookie
    await Promise.all(others.map((node) => node.start()));
    for (const { rabbitmqctl } of others) {
      await rabbitmqctl('stop_app');
      await rabbitmqctl('join_cluster', first.name);
      await rabbitmqctl('start_app');
    }
    await first.rabbitmqctl('await_online_nodes', String(size));
  };
  return { nodes, epmd, start };
};

/** Kills the nodes and deletes their data when this process ends. `guard` does this after a crash. */
const endWithProcess = (
  nodes: readonly Pick<Broker, 'killNow'>[],
  directory: string,
  { keep }: { readonly keep: boolean },
): void => {
  guard(directory, { signal: 'KILL', keep });
  process.once('exit', () => {
    for (const { killNow } of nodes) killNow();
    try {
      if (!keep) rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
    } catch (error) {
      // A node that has not ended yet can still write. `guard` deletes the rest.
      if ((error as NodeJS.ErrnoException).code !== 'ENOTEMPTY') throw error;
    }
  });
};
