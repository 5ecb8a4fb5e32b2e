// @ts-check
// `npm start -- --rabbitmq`: the shop on a PostgreSQL and a RabbitMQ of its own.
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { productFile } from '../build/product.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { environment, noteUnreadDotEnv } from '../shared/environment.mjs';
import { endGroup, isInterrupted, onInterrupt, startPipedGroup } from '../shared/processes.mjs';
import { freePortRange, guardChild, lockDirectory, startEmbeddedPostgres, startShopBroker, startTimeOf } from './built.mjs';
import { planServices, startServices } from './service-processes.mjs';

/** @typedef {(leader: import('node:child_process').ChildProcess) => void} Adopt */

const DRAIN_MS = 10_000;

/** @type {(line: string) => void} */
const print = (line) => console.log(`ordermill ${line}`);

/** @type {(error: unknown) => string} */
const describeError = (error) => (error instanceof Error ? error.message : String(error));

/**
 * Functions that each stop one thing. They run in reverse order, so the services end before their servers.
 * @type {(() => Promise<unknown>)[]}
 */
const stops = [];
/** @type {Promise<void> | undefined} */
let stopping;
const stopAll = () => {
  stopping ??= (async () => {
    if (isInterrupted()) print('stopping the servers');
    while (stops.length > 0) await stops.pop()?.();
  })();
  return stopping;
};

/**
 * Never resolves: the process exits.
 * @type {(isDemo: boolean) => Promise<never>}
 */
export const runOnRabbitmq = async (isDemo) => {
  onInterrupt(0, { graceMs: DRAIN_MS, cleanUp: stopAll });
  noteUnreadDotEnv();
  const variables = environment('defaults', 'embedded');
  refuseRealShop(variables);
  const problem = await runUntilFailure(variables, isDemo).catch(describeError);
  // After Ctrl-C, `onInterrupt` ends this process.
  if (isInterrupted()) await new Promise(() => {});
  console.error(`ordermill: ${problem}`);
  await stopAll();
  process.exit(1);
};

/** @type {(variables: NodeJS.ProcessEnv) => void} */
const refuseRealShop = (variables) => {
  const causes = ['DATABASE_URL', 'AMQP_URL'].filter((name) => variables[name]?.trim());
  if (variables.NODE_ENV?.trim() === 'production') causes.push('NODE_ENV=production');
  if (causes.length > 0)
    fail(`--rabbitmq starts servers of its own, for trying the shop. Unset ${causes.join(' and ')}, or leave out --rabbitmq`);
};

/**
 * Resolves with a description of what has ended.
 * @type {(variables: NodeJS.ProcessEnv, isDemo: boolean) => Promise<string>}
 */
const runUntilFailure = async (variables, isDemo) => {
  const dataDir = join(variables.DATA_DIR?.trim() ? variables.DATA_DIR : '.data', 'rabbitmq');
  // With AMQP_URL, the demo keeps its data in `demo-rabbitmq`. Its queues lie there too, so that deleting that folder starts it afresh.
  const shopFolder = isDemo ? join(dataDir, 'demo-rabbitmq') : dataDir;
  const brokerFolder = resolve(shopFolder, 'broker');
  mkdirSync(shopFolder, { recursive: true });
  const adopt = await takeOver(brokerFolder);
  // This checks the ports before the slow download. The demo is one process, so it needs only the check and not the list of processes.
  const planned = await planServices(variables, { replicas: 1, firstPort: await freePortRange(10) });
  const server = await findRabbitmq(adopt);

  print(`starting ${isDemo ? 'RabbitMQ' : 'PostgreSQL and RabbitMQ'} in ${shopFolder}`);
  const brokerOptions = isDemo
    ? { virtualHost: 'ordermill-demo', startsEmpty: !hasSamples(shopFolder) }
    : { virtualHost: '/', startsEmpty: false };
  const [database, broker] = await Promise.all([
    isDemo ? undefined : startDatabase(dataDir, variables, adopt),
    startBroker({ server, directory: brokerFolder, ...brokerOptions, adopt }),
  ]);
  if (isInterrupted()) return 'interrupted';

  if (!isDemo) print(`starting ${planned.map(({ name }) => name).join(', ')}, each as a process`);
  const env = { ...variables, DATA_DIR: dataDir, AMQP_URL: broker.url, DATABASE_URL: database?.url };
  const shop = isDemo ? startDemo(env) : startServices(planned, env);
  for (const { child } of shop.groups) adopt(child);
  stops.push(() => Promise.all(shop.groups.map((group) => group.end(DRAIN_MS))));
  const failure = Promise.race([
    shop.ended.then(({ name, outcome }) => `${name} ended unexpectedly (${outcome})`),
    broker.failure,
    ...(database ? [database.failure] : []),
  ]);
  if ((await Promise.race([failure, shop.ready])) === undefined) {
    if (!isDemo) print(`ready on http://localhost:${planned.at(-1)?.port}`);
    print(`shows RabbitMQ's management pages on ${broker.pages} (${broker.login})`);
  }
  return failure;
};

/**
 * Locks the folder, and ends the processes that a killed run has left. Returns a function that adopts a process group: the group gets SIGTERM
 * if this process is killed, and is recorded so that the next start can wait for its end.
 * @type {(folder: string) => Promise<Adopt>}
 */
const takeOver = async (folder) => {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  stops.push(
    await lockDirectory(folder).catch((/** @type {unknown} */ error) =>
      fail(`cannot start in ${folder}: ${describeError(error)}`),
    ),
  );

  const record = join(folder, 'processes');
  const lines = existsSync(record) ? readFileSync(record, 'utf8') : '';
  const ending = [...lines.matchAll(/^(\d+) (.+)$/gm)].map(async ([, pid, startTime]) => {
    // Another program may have the id by now.
    if ((await startTimeOf(Number(pid))) === startTime) await endGroup(Number(pid), DRAIN_MS);
  });
  await Promise.all(ending);
  rmSync(record, { force: true });
  return (leader) => {
    guardChild(leader, { isGroup: true });
    const { pid = 0 } = leader;
    void startTimeOf(pid).then((startTime) => startTime && appendFileSync(record, `${pid} ${startTime}\n`));
  };
};

/** @type {(adopt: Adopt) => Promise<string>} */
const findRabbitmq = async (adopt) => {
  const { child, exited } = startPipedGroup(process.execPath, [join(root, 'scripts/run/find-rabbitmq.mjs')]);
  child.stderr.pipe(process.stderr);
  adopt(child);
  const [path] = await Promise.all([text(child.stdout), exited]);
  if (path === '') throw new Error('found no RabbitMQ. Without --rabbitmq, the shop needs none');
  return path;
};

/** @type {(dataDir: string, variables: NodeJS.ProcessEnv, adopt: Adopt) => Promise<{ url: string, failure: Promise<string> }>} */
const startDatabase = async (dataDir, variables, adopt) => {
  const starting = startEmbeddedPostgres({ dataDir, log: print });
  // A start that failed has nothing to stop, and is reported below.
  stops.push(() =>
    starting.then(
      ({ stop }) => stop(),
      () => undefined,
    ),
  );
  const { url, exited } = await starting.catch((/** @type {unknown} */ error) => {
    const { cause } = /** @type {Error} */ (error);
    // The error's own text advises DATABASE_URL, which this command refuses.
    throw new Error(`PostgreSQL did not start in ${dataDir}: ${describeError(cause)}`, { cause });
  });
  await migrate({ ...variables, DATABASE_URL: url }, adopt);
  return { url, failure: exited.then(() => 'the shop cannot run without PostgreSQL') };
};

/**
 * The services would migrate their databases themselves, but meanwhile the operations API would find none, and PostgreSQL would log errors.
 * @type {(env: NodeJS.ProcessEnv, adopt: Adopt) => Promise<void>}
 */
const migrate = async (env, adopt) => {
  const { child, exited } = startPipedGroup(process.execPath, [productFile('standalone', 'main'), '--migrate'], env);
  adopt(child);
  const [output, errors, outcome] = await Promise.all([text(child.stdout), text(child.stderr), exited]);
  if (outcome !== 0) throw new Error(`the migration failed (${outcome})\n${output}${errors}`);
};

/** @type {(options: Parameters<typeof startShopBroker>[0]) => Promise<Awaited<ReturnType<typeof startShopBroker>> & { failure: Promise<string> }>} */
const startBroker = async ({ adopt, ...options }) => {
  // Settings for another RabbitMQ could replace this one's data, password or addresses.
  for (const name of Object.keys(process.env)) if (name.startsWith('RABBITMQ_')) delete process.env[name];
  /** @type {Promise<unknown>[]} */
  const endings = [];
  /** @type {Adopt} */
  const adoptServer = (leader) => {
    const { pid } = leader;
    adopt(leader);
    const ended = once(leader, 'close').catch(() => undefined);
    endings.push(ended);
    if (pid !== undefined) stops.push(() => Promise.all([endGroup(pid, DRAIN_MS), ended]));
  };
  const broker = await startShopBroker({ ...options, adopt: adoptServer });
  return {
    ...broker,
    failure: Promise.race(endings).then(() => `RabbitMQ ended unexpectedly. Its logs are in ${options.directory}`),
  };
};

/**
 * Whether the demo has finished adding its sample orders. If not, it drops its databases, so the broker must start empty too.
 * @type {(folder: string) => boolean}
 */
const hasSamples = (folder) => {
  const state = join(folder, 'samples');
  return existsSync(state) && readFileSync(state, 'utf8') === 'complete\n';
};

/**
 * As `startServices`, for the demo's one process, which starts its own PostgreSQL and prints its own address.
 * @type {(env: NodeJS.ProcessEnv) => import('./service-processes.mjs').Running}
 */
const startDemo = (env) => {
  const group = startPipedGroup(process.execPath, [productFile('standalone', 'main'), '--demo'], env);
  group.child.stderr.pipe(process.stderr);
  group.child.stdout.pipe(process.stdout);
  const ready = new Promise((settle) => {
    group.child.stdout.on('data', (output) => output.includes('ordermill ready on') && settle(undefined));
  });
  return { groups: [group], ready, ended: group.exited.then((outcome) => ({ name: 'the demo', outcome: String(outcome) })) };
};
