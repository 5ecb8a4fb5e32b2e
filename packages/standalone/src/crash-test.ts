import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { OrderResponse, PaymentResponse, VoucherResponse } from '@ordermill/contracts';
import type { CrashTest } from '@ordermill/contracts/library';
import { isError } from '@ordermill/kernel';
import { clusterIn } from './embedded-postgres/data-directory.js';
import { removeLeftovers } from './embedded-postgres/server.js';

const main = fileURLToPath(new URL('main.js', import.meta.url));
const token = 'crash-test';
const orders = 20;
const milliseconds = { start: 60_000, delivery: 30_000, poll: 100 };

/**
 * Shows what a crash does. Starts a copy of this system with its own data, places 20 orders, kills the process while it handles them, starts it
 * again, and counts what was delivered, lost and done twice.
 */
export class CrashTestRunner {
  private state: CrashTest | undefined;
  private running: Promise<void> | undefined;
  private readonly stopping = new AbortController();

  last(): CrashTest | undefined {
    return this.state;
  }

  start(): CrashTest {
    this.running ??= this.run().finally(() => (this.running = undefined));
    return this.state ?? initial;
  }

  async close(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  private async run(): Promise<void> {
    this.state = initial;
    const dataDir = await mkdtemp(join(tmpdir(), 'ordermill-crash-test-'));
    await chmod(dataDir, 0o711); // for the user that runs PostgreSQL when this process runs as root
    let copy: Copy | undefined;
    try {
      this.step('Starting a copy of the system');
      copy = await startCopy(dataDir, this.stopping.signal);
      this.step(`Placing ${orders} orders`);
      const placed = await Promise.all(Array.from({ length: orders }, () => place(copy?.url ?? '')));
      this.step('Killing the process (kill -9)');
      await copy.kill('SIGKILL');
      this.step('Starting it again');
      copy = await startCopy(dataDir, this.stopping.signal);
      this.step('Waiting for all deliveries');
      const { url } = copy;
      const late = performance.now() + milliseconds.delivery;
      for (let isComplete = false; !isComplete && performance.now() < late; await sleep(milliseconds.poll)) {
        const { delivered, twice, vouchers } = await count(url, placed);
        isComplete = delivered === orders && vouchers === orders;
        this.state = { ...this.state, delivered, twice };
      }
      this.state = { ...this.state, status: 'done', step: 'Done', lost: orders - this.state.delivered };
    } catch (error) {
      this.state = { ...this.state, status: 'failed', error: isError(error) ? error.message : String(error) };
    } finally {
      await copy?.kill('SIGTERM');
      // A killed copy leaves its PostgreSQL behind.
      await removeLeftovers(clusterIn(join(dataDir, 'postgres')), () => undefined).catch(() => undefined);
      await rm(dataDir, { recursive: true, force: true, maxRetries: 10 });
    }
  }

  private step(step: string): void {
    this.state = { ...(this.state ?? initial), step };
  }
}

const initial: CrashTest = { status: 'running', step: 'Starting', orders, delivered: 0, lost: 0, twice: 0, error: null };

interface Copy {
  readonly url: string;
  kill(signal: NodeJS.Signals): Promise<void>;
}

const startCopy = async (dataDir: string, stopping: AbortSignal): Promise<Copy> => {
  stopping.throwIfAborted();
  const own = { DATA_DIR: dataDir, HOST: '127.0.0.1', PORT: '0', AUTH_MODE: 'static', AUTH_STATIC_TOKENS: `${token}=crash-test` };
  const delays = { DISPATCH_DELAY_MS: '300', DELIVERY_DELAY_MS: '300', RATE_LIMIT_PER_MINUTE: '0', LOG_LEVEL: 'silent' };
  const { PATH, HOME, TMPDIR } = process.env;
  const env = { PATH, HOME, TMPDIR, ...own, ...delays };
  const child = spawn(process.execPath, [main], { env, stdio: ['ignore', 'pipe', 'ignore'] });
  const kill = async (signal: NodeJS.Signals): Promise<void> => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await once(child, 'exit');
  };
  stopping.addEventListener('abort', () => void kill('SIGTERM'), { once: true });
  const late = setTimeout(() => child.kill('SIGKILL'), milliseconds.start);
  try {
    return { url: await readyUrl(child), kill };
  } finally {
    clearTimeout(late);
  }
};

const readyUrl = async ({ stdout }: ChildProcess): Promise<string> => {
  if (stdout)
    for await (const line of createInterface({ input: stdout })) {
      const url = /ready on http:\/\/localhost:(\d+)/.exec(line)?.[1];
      if (url) return `http://127.0.0.1:${url}`;
    }
  throw new Error('The copy of the system did not start.');
};

const request = async <Body>(url: string, body?: object): Promise<Body> => {
  const response = await fetch(url, {
    method: body ? 'POST' : 'GET',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    ...(body ? { body: JSON.stringify(body) } : {}),
  });
  if (!response.ok) throw new Error(`${new URL(url).pathname} answered ${response.status}`);
  return (await response.json()) as Body;
};

const place = async (url: string): Promise<string> => {
  const { id } = await request<OrderResponse>(`${url}/api/orders`, { amount: '207.00', description: 'test: crash' });
  return id;
};

const count = async (url: string, placed: readonly string[]) => {
  const [found, payments, vouchers] = await Promise.all([
    request<{ data: readonly OrderResponse[] }>(`${url}/api/orders?limit=100`),
    request<{ data: readonly PaymentResponse[] }>(`${url}/api/payments?limit=100`),
    request<{ data: readonly VoucherResponse[] }>(`${url}/api/vouchers?limit=100`),
  ]);
  const delivered = found.data.filter(({ id, status }) => placed.includes(id) && status === 'delivered').length;
  const isTwice = (orderId: string): boolean =>
    payments.data.some((payment) => payment.orderId === orderId && payment.attempts.length > 1) ||
    vouchers.data.filter((voucher) => voucher.orderId === orderId).length > 1;
  return { delivered, twice: placed.filter(isTwice).length, vouchers: vouchers.data.length };
};
