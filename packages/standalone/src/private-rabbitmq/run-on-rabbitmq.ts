// `--rabbitmq` starts the servers, and runs a second program for the services. That program can restart while the servers keep running.
import { spawn } from 'node:child_process';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { readEnvironment } from '@ordermill/service-kit';
import { cleanEnvironment, ExplainedError, listenSettings, unlessStopping } from '@ordermill/service-kit/internal';
import { DemoFolder, virtualHost } from '../demo/folder.js';
import { writeEnvFile } from '../processes/env-file.js';
import { print } from '../processes/output.js';
import { checkPorts } from '../processes/run-processes.js';
import { appliedDefaults } from '../project/settings.js';
import { findServer } from './find-server.js';
import { PrivateServers } from './private-servers.js';

interface RabbitmqOptions {
  /** The arguments of `node` for a program that calls `runAllServices`. It gets `--servers-in FOLDER` and `--without`, or else `--demo`. */
  readonly program: readonly string[];
  readonly hasDemo: boolean;
}

/** What differs between the shop and the demo. */
interface Setup {
  readonly servers: PrivateServers;
  readonly args: readonly string[];
  readonly startServers: (server: string) => Promise<{ broker: { pages: string; login: string }; urls: Record<string, string> }>;
}

export const runOnRabbitmq = async (stopping: AbortSignal, { program, hasDemo }: RabbitmqOptions): Promise<void> => {
  const { demo, without = [] } = parseOptions(hasDemo);
  const env = cleanEnvironment(process.env);
  refuseRealShop(env);
  const { HOST, PORT } = readEnvironment(env, listenSettings);
  if (PORT === 0) throw new ExplainedError('PORT: must be a port number from 1 to 65535 with --rabbitmq');
  const dataDir = join(env['DATA_DIR'] ?? '.data', 'rabbitmq');
  const { servers, args, startServers } = demo ? setUpDemo(dataDir) : setUpShop(dataDir, without);

  const run = async (): Promise<number | string | null> => {
    await servers.takeOver();
    if (!without.includes('gateway')) await checkPorts([{ name: 'gateway', host: HOST, port: PORT }]);
    stopping.throwIfAborted();
    const { broker, urls } = await startServers(findServer(env));
    stopping.throwIfAborted();
    const file = join(servers.folder, 'servers.env');
    writeEnvFile(file, urls);
    print(`shows RabbitMQ's management pages on ${broker.pages} (${broker.login})`);
    print(`keeps ${Object.keys(urls).join(' and ')} for your own services in ${file}`);
    const child = spawn(process.execPath, [...program, ...args], {
      env: { ...readUserEnvironment(), ...urls, DATA_DIR: dataDir },
      stdio: ['ignore', 'inherit', 'inherit'],
      detached: true,
    });
    const serverFailure = Promise.race(servers.failures).then((cause) => Promise.reject(new ExplainedError(cause)));
    return Promise.race([servers.adopt(child).ended, serverFailure]);
  };
  let outcome: Awaited<ReturnType<typeof run>>;
  try {
    outcome = await unlessStopping(run(), stopping);
  } finally {
    if (stopping.aborted) print('stopping');
    await servers.stop();
  }
  // With this code, the program has printed the cause, which should stay the last line.
  if (outcome === 1) process.exit(1);
  throw new ExplainedError(`ordermill: the services ended unexpectedly (${outcome})`);
};

const setUpShop = (dataDir: string, without: readonly string[]): Setup => {
  const servers = new PrivateServers(dataDir);
  const startServers: Setup['startServers'] = async (server) => {
    print(`starting PostgreSQL and RabbitMQ in ${dataDir}`);
    const starting = [servers.startDatabase(), servers.startBroker({ server, virtualHost: '/', startsEmpty: false })] as const;
    const [databaseUrl, broker] = await Promise.all(starting);
    return { broker, urls: { DATABASE_URL: databaseUrl, AMQP_URL: broker.url } };
  };
  return { servers, startServers, args: ['--servers-in', resolve(dataDir), ...without.map((name) => `--without=${name}`)] };
};

/** The demo is one process, and starts its own PostgreSQL. Its queues lie in its folder, so that deleting the folder starts it afresh. */
const setUpDemo = (dataDir: string): Setup => {
  const folder = new DemoFolder(dataDir, { hasBroker: true });
  const servers = new PrivateServers(folder.path);
  const startServers: Setup['startServers'] = async (server) => {
    print(`starting RabbitMQ in ${folder.path}`);
    const broker = await servers.startBroker({ server, virtualHost, startsEmpty: !(await folder.isComplete()) });
    return { broker, urls: { AMQP_URL: broker.url } };
  };
  return { servers, startServers, args: ['--demo'] };
};

const parseOptions = (hasDemo: boolean): { demo?: boolean; without?: string[] } => {
  const flag = { type: 'boolean' } as const;
  const options = { rabbitmq: flag, demo: flag, without: { type: 'string', multiple: true } } as const;
  try {
    // pnpm passes the `--` of `pnpm start -- --rabbitmq` on.
    const { values } = parseArgs({ args: process.argv.slice(2).filter((arg) => arg !== '--'), options });
    if (values.demo && !hasDemo) throw new Error('Only the built-in shop has a demo');
    if (values.demo && values.without) throw new Error('The demo is one process, so it cannot leave out a service');
    return values;
  } catch (cause) {
    throw new ExplainedError(`${(cause as Error).message}\nUsage: --rabbitmq [--without NAME ... | --demo]`, { cause });
  }
};

const refuseRealShop = (env: NodeJS.ProcessEnv): void => {
  const causes = ['DATABASE_URL', 'AMQP_URL'].filter((name) => env[name]);
  if (env['NODE_ENV'] === 'production') causes.push('NODE_ENV=production');
  if (causes.length > 0)
    throw new ExplainedError(
      `ordermill: --rabbitmq starts servers of its own, for development. Unset ${causes.join(' and ')}, or leave out --rabbitmq`,
    );
};

/** Leaves out the defaults, because the second program sets them again, from code that may have changed by then. */
const readUserEnvironment = (): NodeJS.ProcessEnv => {
  const leftOut = new Set([...Object.keys(appliedDefaults), 'npm_config_rabbitmq']);
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !leftOut.has(name)));
};
