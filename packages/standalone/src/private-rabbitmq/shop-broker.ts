// The broker of `--rabbitmq`. Unlike the brokers of tests, it keeps its data, and has management pages and a password.
import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ExplainedError } from '@ordermill/service-kit/internal';
import { keepPort } from '../processes/ports.js';
import { createNode } from './node.js';

const user = 'ordermill';
const USUAL_MANAGEMENT_PORT = 15_672;

export interface ShopBrokerOptions {
  /** The path of `rabbitmq-server`. */
  readonly server: string;
  /** Must be closed to other users, and locked. */
  readonly directory: string;
  /** Created if it is missing. */
  readonly virtualHost: string;
  /** Whether to delete the broker's data first. */
  readonly startsEmpty: boolean;
  /** Called with epmd and with the server as each starts, in a process group of its own. The caller must stop these groups later. */
  readonly adopt: (leader: ChildProcess) => void;
}

export const startShopBroker = async (options: ShopBrokerOptions): Promise<{ url: string; pages: string; login: string }> => {
  const { server, virtualHost, startsEmpty, adopt } = options;
  const directory = realpathSync(options.directory);
  // With an apostrophe RabbitMQ 3.10 hangs, and with a letter beyond Latin-1 it crashes.
  if (/'|[^ -ÿ]/.test(directory))
    throw new ExplainedError(
      `RabbitMQ cannot run in ${directory}. Set DATA_DIR to a path without apostrophes or letters beyond Latin-1`,
    );
  const passwordFile = join(directory, 'password');
  const completeFile = join(directory, 'complete');
  // An interrupted first start can leave data that RabbitMQ cannot open. No service has used that data.
  if (startsEmpty || !existsSync(completeFile)) {
    rmSync(completeFile, { force: true });
    rmSync(join(directory, 'data'), { recursive: true, force: true });
    writeFileSync(passwordFile, randomBytes(16).toString('hex'), { mode: 0o600, flush: true });
  } else refuseMovedData(readFileSync(completeFile, 'utf8'), directory);
  const password = readFileSync(passwordFile, 'utf8').trim();
  const port = await keepPort(dirname(directory), 'rabbitmq');
  const pagesPort = await keepPort(dirname(directory), 'rabbitmq-pages', { usual: USUAL_MANAGEMENT_PORT });
  const config = [
    `default_user = ${user}`,
    `default_pass = ${password}`,
    'management.tcp.ip = 127.0.0.1',
    `management.tcp.port = ${pagesPort}`,
  ];
  const profile = { name: 'ordermill@localhost', plugins: ['rabbitmq_management'], config, erlangArguments: '' };
  const broker = await createNode(server, directory, { ...profile, port, adopt });
  await broker.start();

  const pages = `http://127.0.0.1:${pagesPort}`;
  const headers = { authorization: `Basic ${btoa(`${user}:${password}`)}`, 'content-type': 'application/json' };
  const put = async (path: string, body = {}): Promise<void> => {
    const answer = await fetch(`${pages}/api/${path}`, { method: 'PUT', headers, body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(`RabbitMQ answered PUT ${path} with ${answer.status}: ${await answer.text()}`);
  };
  const host = encodeURIComponent(virtualHost);
  await put(`vhosts/${host}`);
  await put(`permissions/${host}/${user}`, { configure: '.*', write: '.*', read: '.*' });
  writeFileSync(completeFile, directory, { flush: true });
  const url = `amqp://${user}:${password}@127.0.0.1:${port}/${host}`;
  return { url, pages, login: `user ${user}, password ${password}` };
};

/** Each queue stores its absolute path. After a move, it would write to the old folder and never become ready. */
const refuseMovedData = (origin: string, directory: string): void => {
  if (origin === '' || origin === directory) return;
  const advice = `Move that folder back, or delete ${dirname(directory)} with its orders to start afresh`;
  throw new ExplainedError(`RabbitMQ's queues work only in ${dirname(origin)}, where they were created. ${advice}`);
};
