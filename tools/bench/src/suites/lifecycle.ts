import { setTimeout as sleep } from 'node:timers/promises';
import { type Bench, compare } from '../run.js';
import { placeOrders, reaches } from '../load.js';
import { baseline, ordermill, type RunningService, type ServiceProgram, withServices } from '../services.js';
import { atLeast, atMost, type Check, figure, ratios } from '../statistics.js';
import { cpuSeconds } from '../usage.js';

const steadySeconds = 2;

/** From `POST /api/orders` to the delivered order and its voucher, with three services as processes. */
export const lifecycle = async (bench: Bench): Promise<readonly Check[]> => {
  const orders = bench.size ?? 2_400;
  const results = await compare(bench, {
    Ordermill: () => run(bench, orders, ordermill('order', 'payment', 'voucher')),
    'by hand in batches': () => run(bench, orders * 2, baseline('batched-orders', 'order', 'payment', 'voucher')),
    textbook: () => run(bench, Math.ceil(orders / 8), baseline('textbook-orders', 'order', 'payment', 'voucher')),
  });
  const { Ordermill, textbook, 'by hand in batches': batches } = results;
  return [
    figure('orders/s', Ordermill['orders/s'], 0),
    atLeast(0.5, '× by hand in batches', ratios(Ordermill['orders/s'], batches['orders/s'])),
    atLeast(5, '× textbook', ratios(Ordermill['orders/s'], textbook['orders/s'])),
    figure('ms of CPU for an order, servers included', Ordermill['ms CPU per order'], 1),
    figure('ms of CPU by hand in batches', batches['ms CPU per order'], 1),
    atMost(40, 'ms to delivery at half the rate, p50', Ordermill['ms p50'], 0),
    atMost(250, 'ms p99', Ordermill['ms p99'], 0),
  ];
};

const run = (bench: Bench, orders: number, services: Record<'order' | 'payment' | 'voucher', ServiceProgram>) =>
  withServices(bench, services, async (running) => {
    const complete = orderFlow(running);
    await complete(Math.ceil(orders / 2)); // until V8 has compiled the code
    const cpu = cpuSeconds(process.pid);
    const seconds = await complete(orders);
    const cpuMs = ((cpuSeconds(process.pid) - cpu) * 1_000) / orders;
    const rate = orders / seconds;
    await sleep(1_000); // the services finish what the orders have left
    const since = new Date();
    await complete(Math.ceil((rate / 2) * steadySeconds), rate / 2);
    const { rows } = await running.order.database.query<{ ms: number[] }>(
      `select percentile_cont(array[0.5, 0.99]) within group (order by extract(epoch from updated_at - created_at) * 1000) as ms
       from orders where created_at > $1`,
      [since],
    );
    const [p50 = Number.NaN, p99 = Number.NaN] = rows[0]?.ms ?? [];
    return { 'orders/s': rate, 'ms CPU per order': cpuMs, 'ms p50': p50, 'ms p99': p99 };
  });

/** Returns a function that places orders, waits until all are delivered and have their voucher, and returns the seconds that it took. */
export const orderFlow = ({ order, voucher }: Record<'order' | 'voucher', RunningService>) => {
  let placed = 0;
  const count = async ({ database }: RunningService, rows: string): Promise<number> =>
    Number((await database.query<{ count: string }>(`select count(*) from ${rows}`)).rows[0]?.count);
  const finished = async (): Promise<number> => {
    const open = await count(order, `orders where status in ('created', 'confirmed', 'sent')`);
    return open > 0 ? placed - open : count(voucher, 'vouchers');
  };
  return async (orders: number, rate?: number): Promise<number> => {
    const began = performance.now();
    placed += orders;
    await placeOrders({ url: order.url, orders, connections: 32, ...(rate && { rate }) });
    await reaches(placed, finished);
    return (performance.now() - began) / 1_000;
  };
};
