import type { TcpProxy } from '@ordermill/testbed/eventing';
import {
  freePorts,
  isSharedLayout,
  layoutSettings,
  planProcesses,
  type PrivateRabbitmq,
  ServiceProcess,
  sharedDatabase,
} from '@ordermill/testbed';
import pg from 'pg';
import { atEnd } from '../support/clean-up.js';
import { runCommand } from '../support/command-line.js';
import { startProxy, tokens } from '../support/system.js';

export const ordermill = (url: string, ...args: readonly string[]) => runCommand(url, tokens.admin, args);

export const runSql = async (serverUrl: string, database: string, ...statements: readonly string[]): Promise<void> => {
  const connectionString = new URL(`/${database}`, serverUrl).href;
  const client = new pg.Client({ connectionString, options: '-c default_transaction_read_only=off' });
  await client.connect();
  try {
    for (const statement of statements) await client.query(statement);
  } finally {
    await client.end();
  }
};

export const shopSettings = {
  ...layoutSettings,
  AUTH_STATIC_TOKENS: `${tokens.user}=demo,${tokens.admin}=admin:admin`,
  DATABASE_POOL_SIZE: '2',
  RATE_LIMIT_PER_MINUTE: '0',
  DISPATCH_DELAY_MS: '0',
  DELIVERY_DELAY_MS: '0',
  LOG_LEVEL: 'error',
};

/** A program with a proxy on each of its links. `http` is the link from the gateway. */
interface Program extends Record<'database' | 'broker' | 'http', TcpProxy> {
  readonly process: ServiceProcess;
}

/** Starts every program of a shop as the role `shop`, which is no superuser. Resolves with a function that finds a program by name. */
export const startPrograms = async (serverUrl: string, rabbitmq: PrivateRabbitmq): Promise<(name: string) => Program> => {
  await runSql(serverUrl, 'postgres', `create role shop login createdb password 'secret'`);
  if (isSharedLayout)
    await runSql(serverUrl, 'postgres', `alter database ${sharedDatabase} owner to shop`, 'alter role shop nocreatedb');
  const databaseUrl = Object.assign(new URL(serverUrl), { username: 'shop', password: 'secret' }).href;
  const ports = await freePorts(6);
  const portOf = (): number => ports.pop() ?? 0;
  const plan = planProcesses({ replicas: 1, portOf, hasWebhook: false, gateway: { host: '127.0.0.1', port: portOf() } });
  const programs = new Map<string, Program>();
  const urls: Record<string, string> = {};
  for (const planned of plan) {
    const database = await startProxy(databaseUrl);
    const broker = await startProxy(rabbitmq.url);
    const http = await startProxy(`http://127.0.0.1:${planned.port}`);
    const env = { ...shopSettings, ...planned.env, ...urls, DATABASE_URL: database.url, AMQP_URL: broker.url };
    const process = new ServiceProcess({ ...planned, env });
    process.start();
    atEnd(() => process.end('SIGKILL'));
    programs.set(planned.name, { process, database: database.proxy, broker: broker.proxy, http: http.proxy });
    urls[`${planned.name.replace('-', '_').toUpperCase()}_URL`] = new URL(http.url).origin;
  }
  await Promise.all([...programs.values()].map(({ process }) => process.ready()));
  return (name) => {
    const found = programs.get(name);
    if (!found) throw new RangeError(`there is no program ${name}`);
    return found;
  };
};
