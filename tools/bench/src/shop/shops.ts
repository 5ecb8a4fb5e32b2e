import { createHash, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { type Environment, freePort, ServiceProcess, startPgbouncer, startRabbitmq, System } from '@ordermill/testbed';
import type { Bench } from '../run.js';
import { apiKeys, ShopClients } from './clients.js';
import { CountingPostgres } from './counting-postgres.js';

export interface ShopSetup {
  /** The built checkout whose programs run. */
  readonly checkout: string;
  readonly mode: 'separate processes' | 'one process';
  /** Processes of each service, if they are separate. Default 1. */
  readonly replicas?: number;
  /** Connects through PgBouncer in transaction mode, whose CPU time and memory count as PostgreSQL's. */
  readonly isPooled?: boolean;
  /** Keeps the whole shop in one database. */
  readonly isShared?: boolean;
  /** `NODE_OPTIONS` of the shop's processes. */
  readonly nodeOptions?: string;
}

export interface RunningShop {
  readonly clients: ShopClients;
  readonly postgres: CountingPostgres;
  /** The ids of its processes. A shop in one process has no RabbitMQ. */
  readonly pids: Readonly<Record<'ordermill' | 'postgres' | 'rabbitmq', readonly number[]>>;
}

/** The settings of a shop with a storefront and a warehouse. It logs and counts requests, as a shop in production does. */
const settings = {
  API_KEYS: Object.entries(apiKeys)
    .map(([role, key]) => `${role}:${role}:${createHash('sha256').update(key).digest('hex')}`)
    .join(','),
  AUTH_STATIC_TOKENS: 'admin=admin:admin',
  ORDER_PLACEMENT: 'storefront',
  FULFILMENT: 'manual',
  PAYMENT_POLICY: 'always',
  LOG_LEVEL: 'info',
  RATE_LIMIT_PER_MINUTE: '1000000',
};

/** Runs a whole shop until `use` has ended. It has servers of its own, so that two shops can stay warm while they take turns. */
export const withShop = async <Result>(
  bench: Pick<Bench, 'directory' | 'signal'>,
  setup: ShopSetup,
  use: (shop: RunningShop) => Promise<Result>,
): Promise<Result> => {
  const stops: (() => Promise<unknown>)[] = [];
  try {
    const postgres = await CountingPostgres.start(join(bench.directory, randomUUID()), setup.isShared ?? false);
    stops.push(() => postgres.stop());
    const pooler = setup.isPooled ? await startPgbouncer(postgres.url) : undefined;
    if (pooler) stops.push(pooler.stop);
    const broker = setup.mode === 'separate processes' ? await startRabbitmq() : undefined;
    if (broker) stops.push(() => broker.kill());

    const env = {
      ...settings,
      DATABASE_URL: (pooler ?? postgres).url,
      ...(setup.isShared && { DATABASE_LAYOUT: 'shared' }),
      ...(setup.nodeOptions && { NODE_OPTIONS: setup.nodeOptions }),
    };
    const { gateway, processes } = broker
      ? await System.start({ ...setup, env: { ...env, AMQP_URL: broker.url }, signal: bench.signal })
      : await startOneProcess(setup.checkout, env, bench.signal);
    stops.push(() => Promise.all(processes.map((each) => each.end('SIGTERM'))));
    const clients = new ShopClients(gateway.url);
    stops.push(() => clients.close());

    const pids = {
      ordermill: processes.map(({ pid }) => pid),
      postgres: [await postgres.readPid(), ...(pooler ? [pooler.pid] : [])],
      rabbitmq: broker ? [Number(await broker.rabbitmqctl('eval', 'list_to_integer(os:getpid()).'))] : [],
    };
    return await use({ clients, postgres, pids });
  } finally {
    for (const stop of stops.toReversed()) await stop();
  }
};

const startOneProcess = async (
  checkout: string,
  env: Environment,
  signal: AbortSignal,
): Promise<Pick<System, 'gateway' | 'processes'>> => {
  const program = join(checkout, 'packages/standalone/dist/src/main.js');
  const standalone = new ServiceProcess({ name: 'standalone', program, port: await freePort(), env });
  standalone.start();
  await standalone.ready(signal);
  return { gateway: standalone, processes: [standalone] };
};
