import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { withChannel } from '@ordermill/testbed/eventing';
import { freePorts, mainOf, ServiceProcess } from '@ordermill/testbed';
import pg from 'pg';
import type { Bench } from './run.js';

export interface RunningService {
  readonly url: string;
  readonly pid: number;
  /** The service's own database. */
  readonly database: pg.Pool;
}

export interface ServiceProgram {
  readonly program: string;
  readonly args: readonly string[];
}

const variables = {
  AUTH_STATIC_TOKENS: 'token=user,admin=admin:admin',
  DISPATCH_DELAY_MS: '0',
  DELIVERY_DELAY_MS: '0',
  PAYMENT_POLICY: 'always',
  LOG_LEVEL: 'warn',
};

const programs = <Name extends string>(
  names: readonly Name[],
  programOf: (name: Name) => ServiceProgram,
): Record<Name, ServiceProgram> =>
  Object.fromEntries(names.map((name) => [name, programOf(name)])) as Record<Name, ServiceProgram>;

/** Ordermill's own services, as `withServices` takes them. */
export const ordermill = <Name extends string>(...names: readonly Name[]): Record<Name, ServiceProgram> =>
  programs(names, (name) => ({ program: mainOf(`${name}-service`), args: [] }));

/** A program of this package. Each service runs it with its name as the argument. */
export const baseline = <Name extends string>(file: string, ...names: readonly Name[]): Record<Name, ServiceProgram> =>
  programs(names, (name) => ({
    program: fileURLToPath(new URL(`baselines/${file}.js`, import.meta.url)),
    args: [name],
  }));

/** Runs each service as a process, on an empty database and without messages of earlier runs, until `use` has ended. */
export const withServices = async <Name extends string, Result>(
  bench: Bench,
  services: Readonly<Record<Name, ServiceProgram>>,
  use: (running: Readonly<Record<Name, RunningService>>) => Promise<Result>,
  settings: Readonly<Record<string, string>> = {},
): Promise<Result> => {
  await deleteQueues(bench.brokerUrl);
  if (!Object.hasOwn(services, 'event-store')) await discardEventsOfArchive(bench.brokerUrl);
  const running = {} as Record<Name, RunningService>;
  const processes: ServiceProcess[] = [];
  const failed = new AbortController();
  const onUnexpectedEnd = (name: string): void => failed.abort(new Error(`the ${name} service has ended`));
  for (const [name, program] of Object.entries<ServiceProgram>(services) as [Name, ServiceProgram][]) {
    const { url: DATABASE_URL, pool: database } = await createDatabase(bench, `ordermill_${name}`);
    const [port = 0] = await freePorts(1);
    const env = { ...variables, ...settings, DATABASE_URL, AMQP_URL: bench.brokerUrl };
    const started = new ServiceProcess({ ...program, name, port, env, onUnexpectedEnd });
    started.start();
    processes.push(started);
    running[name] = { url: started.url, pid: started.pid, database };
  }
  const ended = once(failed.signal, 'abort').then(() => Promise.reject(failed.signal.reason as Error));
  try {
    return await Promise.race([Promise.all(processes.map((each) => each.ready())).then(() => use(running)), ended]);
  } finally {
    await Promise.all(processes.map((each) => each.end('SIGTERM')));
    await Promise.all(Object.values<RunningService>(running).map(({ database }) => database.end()));
    await deleteQueues(bench.brokerUrl);
  }
};

/** Creates an empty database in place of one of that name. */
export const createDatabase = async ({ databaseUrl }: Bench, name: string): Promise<{ url: string; pool: pg.Pool }> => {
  const admin = new pg.Client(databaseUrl);
  await admin.connect();
  await admin.query(`drop database if exists "${name}" with (force)`);
  await admin.query(`create database "${name}"`);
  await admin.end();
  const url = new URL(databaseUrl);
  url.pathname = `/${name}`;
  // The server ends connections when the run is interrupted.
  return { url: url.href, pool: new pg.Pool({ connectionString: url.href }).on('error', () => undefined) };
};

/**
 * Ordermill's services bind the archive's queue, and restore it if it is deleted. They leave an existing queue as it is, so this one
 * keeps RabbitMQ from storing every event for an archive that does not run.
 */
const discardEventsOfArchive = (brokerUrl: string): Promise<unknown> =>
  withChannel(brokerUrl, (channel) =>
    channel.assertQueue('ordermill.event-store', { messageTtl: 0, arguments: { 'x-queue-type': 'classic' } }),
  );

const deleteQueues = (brokerUrl: string): Promise<void> =>
  withChannel(brokerUrl, async (channel) => {
    for (const name of ['order', 'payment', 'voucher', 'event-store'])
      for (const namespace of ['ordermill', 'bench']) await channel.deleteQueue(`${namespace}.${name}`);
  });
