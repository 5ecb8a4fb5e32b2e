// The broker of `npm start -- --rabbitmq`. Unlike the brokers of tests, it keeps its data, and has management pages and a password.
import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { preferPort } from '../free-ports.js';
import { localRabbitmq } from './local.js';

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
  /** Gets each process, and must end it. */
  readonly adopt: (leader: ChildProcess) => void;
}

export const startShopBroker = async (options: ShopBrokerOptions): Promise<{ url: string; pages: string; login: string }> => {
  const { server, directory, virtualHost, startsEmpty, adopt } = options;
  const passwordFile = join(directory, 'password');
  const completeFile = join(directory, 'complete');
  // An interrupted first start can leave data that RabbitMQ cannot open. No service has used that data.
  if (startsEmpty || !existsSync(completeFile)) {
    rmSync(completeFile, { force: true });
    rmSync(join(directory, 'data'), { recursive: true, force: true });
    writeFileSync(passwordFile, randomBytes(16).toString('hex'), { mode: 0o600, flush: true });
  }
  const password = readFileSync(passwordFile, 'utf8').trim();
  const port = await preferPort(USUAL_MANAGEMENT_PORT);
  const config = [
    `default_user = ${user}`,
    `default_pass = ${password}`,
    'management.tcp.ip = 127.0.0.1',
    `management.tcp.port = ${port}`,
  ];
  const profile = { name: 'ordermill@localhost', plugins: ['rabbitmq_management'], config, erlangArguments: '', adopt };
  const broker = await localRabbitmq(server, directory, { profile });
  await broker.start();

  const pages = `http://127.0.0.1:${port}`;
  const headers = { authorization: `Basic ${btoa(`${user}:${password}`)}`, 'content-type': 'application/json' };
  const put = async (path: string, body = {}): Promise<void> => {
    const answer = await fetch(`${pages}/api/${path}`, { method: 'PUT', headers, body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(`RabbitMQ answered PUT ${path} with ${answer.status}: ${await answer.text()}`);
  };
  const host = encodeURIComponent(virtualHost);
  await put(`vhosts/${host}`);
  await put(`permissions/${host}/${user}`, { configure: '.*', write: '.*', read: '.*' });
  writeFileSync(completeFile, '', { flush: true });
  const url = `amqp://${user}:${password}@127.0.0.1:${broker.port}/${host}`;
  return { url, pages, login: `user ${user}, password ${password}` };
};
