import { setTimeout as sleep } from 'node:timers/promises';
import { archiveName, releasesWith, repository, unpackRelease } from '@ordermill/testbed';
import { type Bench, compare } from '../run.js';
import type { OrderTimes } from '../shop/clients.js';
import { type RunningShop, type ShopSetup, withShop } from '../shop/shops.js';
import { atLeast, atMost, type Check, figure, figuresOf, median, ratios } from '../statistics.js';
import { cpuSeconds, memoryMb } from '../usage.js';

const release = releasesWith(archiveName).at(-1) ?? '';
const clients = 16;
const defaultOrders = 600;
/** A storefront polls rarely. Single orders are polled often, so that their delay can be measured. */
const pollMs = { storefront: 50, single: 5 };

/** The route of a real order through the gateway, beside the last release. */
export const shop = async (bench: Bench): Promise<readonly Check[]> => {
  const orders = bench.size ?? defaultOrders;
  const checks: Check[] = [];
  for (const mode of ['separate processes', 'one process'] as const) {
    const { current, released } = await compareWithRelease(bench, { mode }, 3 * orders, (running) =>
      measureLoad(running, orders),
    );
    const rates = ratios(current['orders/s'], released['orders/s']);
    const rateUnit = `× the rate of ${release}, ${mode}`;
    const delays = ratios(current['ms to confirm a single order'], released['ms to confirm a single order']);
    checks.push(
      ...figuresOf(mode, current),
      ...figuresOf(`${mode}, ${release}`, released),
      mode === 'separate processes' ? atLeast(1.5, rateUnit, rates) : figure(rateUnit, rates),
      atMost(1, `× the time of ${release} to confirm a single order, ${mode}`, delays),
    );
  }
  return checks;
};

/** How long an order takes in a quiet shop, where it may reach replicas that do not lead. */
export const replicas = async (bench: Bench): Promise<readonly Check[]> => {
  const checks: Check[] = [];
  for (const [name, count] of [
    ['one replica', 1],
    ['two replicas', 2],
  ] as const) {
    const setup = { mode: 'separate processes', replicas: count } as const;
    const { current, released } = await compareWithRelease(bench, setup, bench.size ?? 400, measureQuietShop);
    checks.push(...figuresOf(name, current), ...figuresOf(`${name}, ${release}`, released));
  }
  return checks;
};

/** Starts this version and the last release, lets V8 compile their code during `warmUp` orders, and then measures them in turns. */
const compareWithRelease = <Figure extends string>(
  bench: Bench,
  setup: Omit<ShopSetup, 'checkout'>,
  warmUp: number,
  measure: (running: RunningShop) => Promise<Record<Figure, number>>,
): Promise<Record<'current' | 'released', Record<Figure, number[]>>> =>
  withShop(bench, { ...setup, checkout: repository }, (current) =>
    withShop(bench, { ...setup, checkout: unpackRelease(release) }, async (released) => {
      for (const running of [current, released]) {
        await running.clients.completeOrders(warmUp, clients, pollMs.storefront);
        await running.postgres.waitForBackgroundWork(running.clients.placed);
      }
      return compare(bench, { current: () => measure(current), released: () => measure(released) });
    }),
  );

const measureLoad = async (running: RunningShop, orders: number) => {
  const { postgres, pids } = running;
  const readCpuSeconds = (): number => total(Object.values(pids).flat(), cpuSeconds);
  // While the other shop had its turn, this one has closed its idle connections to PostgreSQL.
  await running.clients.completeOrders(Math.ceil(orders / 4), clients, pollMs.storefront);
  await postgres.waitForBackgroundWork(running.clients.placed);
  const stopCounting = await postgres.startCounting();
  const cpuBefore = readCpuSeconds();
  const began = performance.now();
  await running.clients.completeOrders(orders, clients, pollMs.storefront);
  const seconds = (performance.now() - began) / 1_000;
  await postgres.waitForBackgroundWork(running.clients.placed);
  const cpuMs = (readCpuSeconds() - cpuBefore) * 1_000;
  const work = await stopCounting();
  const memory = {
    'MB for Ordermill': total(pids.ordermill, memoryMb),
    'MB for PostgreSQL': total(pids.postgres, memoryMb),
    'MB for RabbitMQ': total(pids.rabbitmq, memoryMb),
  };
  const singles = await completeSingleOrders(running, 15, 100);
  return {
    'orders/s': orders / seconds,
    'ms of CPU per order': cpuMs / orders,
    'ms to confirm a single order': median(singles.map(({ confirmedMs }) => confirmedMs)),
    'ms to deliver it': median(singles.map(({ deliveredMs }) => deliveredMs)),
    'statements per order': work.statements / orders,
    'messages per order': work.messages / orders,
    'index entries per order': work.indexEntries / orders,
    'kB of WAL per order': work.walBytes / orders / 1_000,
    ...memory,
  };
};

/** After a second without events, a leader polls at its longest interval. */
const measureQuietShop = async (running: RunningShop) => {
  const delays = (await completeSingleOrders(running, 9, 1_000)).map(({ confirmedMs }) => confirmedMs);
  return { 'ms to confirm, median': median(delays), 'ms to confirm, slowest': Math.max(...delays) };
};

/** The pauses grow by up to a half, so that the orders do not all arrive at the same moment between two polls. */
const completeSingleOrders = async (running: RunningShop, orders: number, pauseMs: number): Promise<readonly OrderTimes[]> => {
  const times: OrderTimes[] = [];
  for (let index = 0; index < orders; index += 1) {
    await sleep(pauseMs * (1 + index / orders / 2));
    times.push(await running.clients.completeOrder(pollMs.single));
  }
  await running.postgres.waitForBackgroundWork(running.clients.placed);
  return times;
};

const total = (pids: readonly number[], measure: (pid: number) => number): number =>
  pids.reduce((sum, pid) => sum + measure(pid), 0);
