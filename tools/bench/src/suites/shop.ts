import { setTimeout as sleep } from 'node:timers/promises';
import { lastRelease as release, repository, unpackRelease } from '@ordermill/testbed';
import { type Bench, compare } from '../run.js';
import type { OrderTimes } from '../shop/clients.js';
import { type RunningShop, type ShopSetup, withShop } from '../shop/shops.js';
import { atLeast, atMost, type Check, figuresOf, median, ratios, unpublished } from '../statistics.js';
import { cpuSeconds, memoryMb } from '../usage.js';

/** Each client mostly waits for its next poll, so fewer would leave a fast machine idle. */
const clients = 64;
const defaultOrders = 1_000;
/** A storefront polls rarely. Single orders are polled often, so that their delay can be measured. */
const pollMs = { storefront: 50, single: 5 };

/** The route of a real order through the gateway. It should be no slower than in the last release, and hardly slower in one database. */
export const shop = async (bench: Bench): Promise<readonly Check[]> => {
  const orders = bench.size ?? defaultOrders;
  const checks: Check[] = [];
  for (const mode of ['separate processes', 'one process'] as const) {
    const setups = { ...listSetups(bench, { mode }), shared: { mode, checkout: repository, isShared: true } };
    const { current, shared, released, pooled } = await measureShops(bench, setups, 2 * orders, (running) =>
      measureLoad(running, orders),
    );
    checks.push(...figuresOf(mode, current));
    if (shared) {
      const rates = ratios(shared['orders/s'], current['orders/s']);
      const memory = ratios(totalMemory(shared), totalMemory(current));
      checks.push(
        ...figuresOf(`${mode}, one database`, shared),
        ...unpublished([
          atLeast(0.95, `× the rate with separate databases, ${mode}`, rates),
          atMost(1, `× the memory with separate databases, ${mode}`, memory),
        ]),
      );
    }
    if (pooled) {
      const share = ratios(pooled['orders/s'], current['orders/s']);
      checks.push(...unpublished(figuresOf(`${mode}, behind PgBouncer`, { ...pooled, '× the direct rate': share })));
    }
    if (!released) continue;
    const rates = ratios(current['orders/s'], released['orders/s']);
    const delays = ratios(current['ms to confirm a single order'], released['ms to confirm a single order']);
    checks.push(
      ...unpublished([
        ...figuresOf(`${mode}, ${release}`, released),
        atLeast(1, `× the rate of ${release}, ${mode}`, rates),
        atMost(1, `× the memory of ${release}, ${mode}`, ratios(current['MB for Ordermill'], released['MB for Ordermill'])),
        atMost(1, `× the time of ${release} to confirm a single order, ${mode}`, delays),
      ]),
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
    const setups = listSetups(bench, { mode: 'separate processes', replicas: count });
    const { current, released, pooled } = await measureShops(bench, setups, bench.size ?? 400, measureQuietShop);
    checks.push(...figuresOf(name, current));
    if (pooled) checks.push(...unpublished(figuresOf(`${name}, behind PgBouncer`, pooled)));
    if (released) checks.push(...unpublished(figuresOf(`${name}, ${release}`, released)));
  }
  return checks;
};

type ByShop<Value> = Record<'current', Value> & Partial<Record<'shared' | 'released' | 'pooled', Value>>;

/** This version, and the shops that the options compare it with. */
const listSetups = (bench: Bench, setup: Omit<ShopSetup, 'checkout'>): ByShop<ShopSetup> => ({
  current: { ...setup, checkout: repository },
  ...(bench.lastRelease && { released: { ...setup, checkout: unpackRelease(release) } }),
  ...(bench.pooler && { pooled: { ...setup, checkout: repository, isPooled: true } }),
});

/** For each round. RabbitMQ is left out, because the layout of the databases does not affect it. */
const totalMemory = (figures: Record<'MB for Ordermill' | 'MB for PostgreSQL', readonly number[]>): number[] =>
  figures['MB for Ordermill'].map((megabytes, round) => megabytes + (figures['MB for PostgreSQL'][round] ?? NaN));

/** Starts the shops, lets V8 compile their code during `warmUpOrders`, and measures them in turns. */
const measureShops = <Figure extends string>(
  bench: Bench,
  setups: ByShop<ShopSetup>,
  warmUpOrders: number,
  measure: (running: RunningShop) => Promise<Record<Figure, number>>,
): Promise<ByShop<Record<Figure, number[]>>> => {
  const turns: Record<string, () => Promise<Record<Figure, number>>> = {};
  const startAndCompare = ([next, ...rest]: readonly [string, ShopSetup][]): Promise<object> => {
    if (!next) return compare(bench, turns);
    const [name, shopSetup] = next;
    return withShop(bench, shopSetup, async (running) => {
      await warmUp(running, warmUpOrders);
      turns[name] = () => measure(running);
      return startAndCompare(rest);
    });
  };
  return startAndCompare(Object.entries(setups)) as Promise<ByShop<Record<Figure, number[]>>>;
};

const warmUp = async (running: RunningShop, orders: number): Promise<void> => {
  await running.clients.completeOrders(orders, clients, pollMs.storefront);
  await running.postgres.waitForBackgroundWork(running.clients.placed);
};

const measureLoad = async (running: RunningShop, orders: number) => {
  const { postgres, pids } = running;
  const readCpuSeconds = (): number => total(Object.values(pids).flat(), cpuSeconds);
  // If another shop had its turn, this one has meanwhile closed its idle connections to PostgreSQL.
  await warmUp(running, Math.ceil(orders / 4));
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
