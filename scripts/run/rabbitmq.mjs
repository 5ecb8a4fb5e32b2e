// `npm start -- --rabbitmq`: the shop on a PostgreSQL and a RabbitMQ of its own.
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { bootstrapProduct } from '../build/bootstrap.mjs';
import { importProduct, productFile } from '../build/product.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { endGroup, isInterrupted, onInterrupt, startGroup } from '../shared/processes.mjs';
import { DRAIN_MS, planServices, startServices } from './service-processes.mjs';

const print = (line) => console.log(`ordermill ${line}`);

/** Functions that each stop one thing. They run in reverse order, so the services end before their servers. */
const stops = [];
let stopping;
const stopAll = () => {
  stopping ??= (async () => {
    while (stops.length > 0) await stops.pop()();
  })();
  return stopping;
};

/** Never resolves: the process exits. */
export const runOnRabbitmq = async ({ isDemo }) => {
  onInterrupt(0, { graceMs: DRAIN_MS, cleanUp: stopAll });
  await bootstrapProduct();
  const { environment, noteUnreadDotEnv } = await import('../shared/environment.mjs');
  noteUnreadDotEnv();
  const variables = environment('defaults', 'embedded');
  refuseRealShop(variables);
  const problem = await runUntilFailure(variables, isDemo).catch((error) => error.message);
  // After Ctrl-C, `onInterrupt` ends this process.
  if (isInterrupted()) await new Promise(() => {});
  console.error(`ordermill: ${problem}`);
  await stopAll();
  process.exit(1);
};

const refuseRealShop = (variables) => {
  const causes = ['DATABASE_URL', 'AMQP_URL'].filter((name) => variables[name]?.trim());
  if (variables.NODE_ENV?.trim() === 'production') causes.push('NODE_ENV=production');
  if (causes.length > 0)
    fail(`--rabbitmq starts servers of its own, for trying the shop. Unset ${causes.join(' and ')}, or leave out --rabbitmq`);
};

/** Resolves with a description of what has ended. */
const runUntilFailure = async (variables, isDemo) => {
  const { freePortRange } = await importProduct('testbed', 'free-ports');
  const folder = join(variables.DATA_DIR?.trim() ? variables.DATA_DIR : '.data', 'rabbitmq');
  const brokerFolder = resolve(folder, 'broker');
  mkdirSync(folder, { recursive: true });
  const adopt = await takeOver(brokerFolder);
  // The demo needs no plan, but a taken port should stop it before the download too.
  const planned = await planServices(variables, { replicas: 1, firstPort: await freePortRange(10) });
  const server = await findRabbitmq(adopt);

  print(`starting ${isDemo ? 'RabbitMQ' : 'PostgreSQL and RabbitMQ'} in ${folder}`);
  const host = isDemo
    ? { virtualHost: 'ordermill-demo', startsEmpty: !hasSamples(folder) }
    : { virtualHost: '/', startsEmpty: false };
  const [database, broker] = await Promise.all([
    isDemo ? undefined : startDatabase(folder),
    startBroker({ server, directory: brokerFolder, ...host }, adopt),
  ]);
  if (isInterrupted()) return 'interrupted';

  if (!isDemo) print(`starting ${planned.map(({ name }) => name).join(', ')}, each as a process`);
  const env = { ...variables, DATA_DIR: folder, AMQP_URL: broker.url, DATABASE_URL: database?.url };
  const shop = isDemo ? startDemo(env) : await startServices(planned, env);
  for (const { child } of shop.groups) adopt(child);
  stops.push(() => Promise.all(shop.groups.map((group) => group.end(DRAIN_MS))));
  const failure = Promise.race([
    shop.ended.then(({ name, outcome }) => `${name} ended unexpectedly (${outcome})`),
    broker.failure,
    ...(database ? [database.failure] : []),
  ]);
  if ((await Promise.race([failure, shop.ready])) === undefined) {
    if (!isDemo) print(`ready on http://localhost:${planned.at(-1).port}`);
    print(`shows RabbitMQ's own pages on ${broker.pages} (${broker.login})`);
  }
  return failure;
};

/**
 * Locks the folder, and ends the processes that a killed run has left. Returns a function that adopts a process group: the group gets SIGTERM
 * if this process is killed, and is recorded so that the next start can wait for its end.
 */
const takeOver = async (folder) => {
  const { lockDirectory } = await importProduct('standalone', 'embedded-postgres/data-directory');
  const { startTimeOf } = await importProduct('standalone', 'embedded-postgres/processes');
  const { guardChild } = await importProduct('testbed', 'guard');
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  stops.push(await lockDirectory(folder).catch((error) => fail(`cannot start in ${folder}: ${error.message}`)));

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
    void startTimeOf(leader.pid).then((startTime) => startTime && appendFileSync(record, `${leader.pid} ${startTime}\n`));
  };
};

const findRabbitmq = async (adopt) => {
  const { child, exited } = startGroup(process.execPath, [join(root, 'scripts/run/find-rabbitmq.mjs')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  adopt(child);
  const [path] = await Promise.all([text(child.stdout), exited]);
  if (path === '') throw new Error('found no RabbitMQ. Without --rabbitmq, the shop needs none');
  return path;
};

const startDatabase = async (dataDir) => {
  const { startEmbeddedPostgres } = await importProduct('standalone', 'embedded-postgres');
  const starting = startEmbeddedPostgres({ dataDir, log: print });
  // A start that failed has nothing to stop, and is reported below.
  stops.push(() =>
    starting.then(
      ({ stop }) => stop(),
      () => undefined,
    ),
  );
  const { url, exited } = await starting;
  return { url, failure: exited.then(() => 'the shop cannot run without PostgreSQL') };
};

const startBroker = async (options, adopt) => {
  const { startShopBroker } = await importProduct('testbed', 'rabbitmq/shop-broker');
  // Settings for another RabbitMQ could replace this one's data, password or addresses.
  for (const name of Object.keys(process.env)) if (name.startsWith('RABBITMQ_')) delete process.env[name];
  const endings = [];
  const adoptServer = (leader) => {
    adopt(leader);
    const ended = once(leader, 'close').catch(() => undefined);
    endings.push(ended);
    if (leader.pid !== undefined) stops.push(() => Promise.all([endGroup(leader.pid, DRAIN_MS), ended]));
  };
  const broker = await startShopBroker({ ...options, adopt: adoptServer });
  return {
    ...broker,
    failure: Promise.race(endings).then(() => `RabbitMQ ended unexpectedly. Its logs are in ${options.directory}`),
  };
};

/** A demo that has no samples yet, or whose folder was deleted, must not find the messages of an earlier one. */
const hasSamples = (folder) => {
  const state = join(folder, 'demo-rabbitmq/samples');
  return existsSync(state) && readFileSync(state, 'utf8') === 'complete\n';
};

/** As `startServices`, for the demo's one process, which starts its own PostgreSQL and prints its own address. */
const startDemo = (env) => {
  const group = startGroup(process.execPath, [productFile('standalone', 'main'), '--demo'], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  group.child.stdout.pipe(process.stdout);
  const ready = new Promise((settle) => {
    group.child.stdout.on('data', (output) => output.includes('ordermill ready on') && settle());
  });
  return { groups: [group], ready, ended: group.exited.then((outcome) => ({ name: 'the demo', outcome })) };
};
