import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import {
  type Environment,
  freePorts,
  mainOf,
  type PrivateRabbitmq,
  programOrSkip,
  requireProgram,
  skipWithoutRabbitmq,
  startProgram,
  startRabbitmq,
  System,
  until,
} from '@ordermill/testbed';
import { expect } from 'chai';
import { checkServices } from '../src/checks.js';
import { deliveredWithVoucher } from '../src/histories.js';
import { untilIdle } from '../src/idle.js';
import { clientOf } from '../src/orders.js';
import { Recorder } from '../src/recorder.js';
import { readArchive, readServices } from '../src/stored-state.js';

const run = promisify(execFile);
/** Spreads the orders, so that a fault meets them in different states. */
const orderPauseMs = 200;

const postgresProgram = (name: string): string => join(dirname(requireProgram('initdb')), name);

interface RunningShop {
  readonly url: string;
  readonly kill: () => Promise<unknown>;
}

export const startServices = async (env: Environment) => {
  const system = await System.start({ env });
  return { url: system.gateway.url, kill: () => system.end('SIGKILL'), payment: system.services.payment[0] };
};

export const startStandalone = async (env: Environment): Promise<RunningShop> => {
  const { child, exited, says } = startProgram(mainOf('standalone'), { ...env, PORT: '0' });
  const kill = () => {
    child.kill('SIGKILL');
    return exited;
  };
  return { url: await says(/ready on (\S+)/), kill };
};

/** Gives a suite a backup that was made while orders were placed, and whose server is lost. */
export const useBackup = () => {
  const stops: (() => Promise<unknown>)[] = [];
  const stopLater = <Running>(running: Running, stop: (running: Running) => Promise<unknown>): Running => {
    stops.unshift(() => stop(running));
    return running;
  };
  let directory: string;
  let backup: string;
  let broker: PrivateRabbitmq;
  let began: string;
  /** Ids of the orders that were accepted before the backup began, and of all. */
  const accepted = { before: [] as string[], all: [] as string[] };
  /** Ids of the events that were published before the server was lost. */
  const published = new Set<string>();

  const start = async <Shop extends RunningShop>(
    startShop: (env: Environment) => Promise<Shop>,
    databaseUrl: string,
    amqpUrl: string,
  ) => {
    const recorder = stopLater(await Recorder.start(amqpUrl), (each) => each.stop());
    const env = {
      DATABASE_URL: databaseUrl,
      AMQP_URL: amqpUrl,
      AUTH_STATIC_TOKENS: 'demo=demo',
      LOG_LEVEL: 'warn',
      DISPATCH_DELAY_MS: '300',
      DELIVERY_DELAY_MS: '700',
    };
    const shop = stopLater(await startShop(env), (each) => each.kill());
    const client = clientOf(shop.url, 'demo');
    const place = async (): Promise<string> => {
      const answer = await client.place({ amount: 207, description: 'test' });
      return answer?.id ?? expect.fail(`no order was placed: ${answer?.text}`);
    };
    return { recorder, shop, place };
  };

  before(async function () {
    skipWithoutRabbitmq(this);
    programOrSkip(this, 'initdb');
    began = new Date().toISOString();
    directory = await mkdtemp(join(tmpdir(), 'ordermill-backup-'));
    backup = join(directory, 'backup');
    await run('chmod', ['755', directory]);
    const home = join(directory, 'lost');
    await initialise(home);
    const server = stopLater(await startServer(home), (each) => each.destroy());
    broker = stopLater(await startRabbitmq(), (each) => each.kill());
    const { recorder, shop, place } = await start(startServices, server.url, broker.url);

    const placeMore = async (count: number): Promise<void> => {
      for (let placed = 0; placed < count; placed += 1) {
        accepted.all.push(await place());
        await sleep(orderPauseMs);
      }
    };
    const untilPublished = (type: string, orders: readonly string[]) =>
      until(
        () => orders.filter((id) => !recorder.events.some((event) => event.type === type && event.subject === id)),
        (missing) => missing.length === 0,
        { goal: `no order lacks ${type}` },
      );

    await placeMore(5);
    await untilPublished('order.delivered', accepted.all);
    await placeMore(5);
    // At the backup's instant RabbitMQ has received events that no database knows as handled.
    const { payment } = shop;
    await payment?.end('SIGKILL');
    await placeMore(5);
    await untilPublished('order.created', accepted.all);
    accepted.before.push(...accepted.all);
    const backingUp = run(process.execPath, [mainOf('cli'), 'backup', backup], {
      env: { ...process.env, PATH: `${dirname(requireProgram('initdb'))}:${process.env['PATH']}`, DATABASE_URL: server.url },
    });
    await Promise.all([backingUp, placeMore(20)]);
    payment?.start();
    await placeMore(5);
    await untilPublished('payment.confirmed', accepted.all);
    // When the server is lost, the queues have events of orders that are newer than the backup.
    await payment?.end('SIGKILL');
    await placeMore(5);
    await untilPublished('order.created', accepted.all);

    await server.destroy();
    await rm(home, { recursive: true });
    await shop.kill();
    await recorder.stop();
    for (const { id } of recorder.events) published.add(id);
  });
  after(async () => {
    for (const stop of stops) await stop();
    if (directory) await rm(directory, { recursive: true, force: true });
  });

  /** Restores the backup with an empty virtual host of the new or else the old broker, and checks everything that is stored afterwards. */
  const restore = async (startShop: (env: Environment) => Promise<RunningShop>, newBroker?: PrivateRabbitmq): Promise<void> => {
    const { url, rabbitmqctl } = newBroker ?? broker;
    const name = 'restored';
    await rabbitmqctl('add_vhost', name);
    await rabbitmqctl('set_permissions', '-p', name, 'guest', '.*', '.*', '.*');
    const home = join(directory, name);
    await cp(backup, home, { recursive: true });
    await handOver(home);
    const server = stopLater(await startServer(home), (each) => each.destroy());
    await run(process.execPath, [mainOf('cli'), 'restore-queues', '--since', began], {
      env: { DATABASE_URL: server.url, AMQP_URL: `${url}/${name}` },
    });
    const { recorder, shop, place } = await start(startShop, server.url, `${url}/${name}`);
    const later = await place();
    const servers = {
      database: server,
      broker: { rabbitmqctl: (...args: readonly string[]) => rabbitmqctl(...args, '-p', name) },
    };
    await untilIdle({ servers, longestMs: 180_000, signal: new AbortController().signal });

    const services = await readServices(server.url);
    const archived = await readArchive(server.url);
    const expected = () => [deliveredWithVoucher];
    const findings = checkServices(services, {
      accepted: [...accepted.before, later],
      expected,
      published: recorder.events,
      archived,
    });
    const events = services.flatMap((service) => service.events);
    const orders = events.filter(({ type }) => type === 'order.created').map(({ subject }) => subject);
    const repeated = recorder.events.filter(({ id }) => published.has(id));
    expect(findings).to.deep.equal([]);
    expect([...accepted.all, later]).to.include.members(orders);
    expect(accepted.all.length).to.be.greaterThan(orders.length);
    expect(repeated.map(({ subject }) => subject)).to.include.members(accepted.before);
    await shop.kill();
  };

  return { restore };
};

/** PostgreSQL does not run as root. */
const user = async () => {
  if (process.getuid?.() !== 0) return {};
  const [uid = 0, gid = 0] = await Promise.all(['-u', '-g'].map(async (id) => Number((await run('id', [id, 'nobody'])).stdout)));
  return { uid, gid };
};

const handOver = async (home: string): Promise<void> => {
  if (process.getuid?.() === 0) await run('chown', ['-R', 'nobody:', home]);
};

const password = 'p@ss word';

const initialise = async (home: string): Promise<void> => {
  await mkdir(home, { mode: 0o700 });
  const file = `${home}.password`;
  await writeFile(file, password);
  await handOver(home);
  const options = [
    '--username=postgres',
    `--pwfile=${file}`,
    '--auth=scram-sha-256',
    '--encoding=UTF8',
    '--locale=C',
    '--no-sync',
  ];
  await run(postgresProgram('initdb'), ['-D', home, ...options], { ...(await user()), cwd: '/' });
};

const startServer = async (home: string) => {
  const [port = 0] = await freePorts(1);
  const settings = { port, listen_addresses: '127.0.0.1', unix_socket_directories: '', max_connections: 200, fsync: 'off' };
  const options = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  const server = spawn(postgresProgram('postgres'), ['-D', home, ...options], {
    ...(await user()),
    cwd: '/',
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(server, 'exit');
  let log = '';
  const ready = new Promise<void>((resolve) => {
    server.stderr.setEncoding('utf8').on('data', (text: string) => {
      log += text;
      if (log.includes('ready to accept connections')) resolve();
    });
  });
  await Promise.race([ready, exited.then(() => Promise.reject(new Error(`PostgreSQL did not start:\n${log}`)))]);
  const destroy = async (): Promise<void> => {
    server.kill('SIGQUIT');
    await exited;
  };
  return { url: `postgres://postgres:${encodeURIComponent(password)}@127.0.0.1:${port}/postgres`, destroy };
};
