import { type Bench, compare } from '../run.js';
import { ordermill, withServices } from '../services.js';
import { atMost, type Check, median, ratios } from '../statistics.js';
import { memoryMb } from '../usage.js';
import { orderFlow } from './lifecycle.js';

const reads = 50;

/** The same work after few and after many orders. */
export const growth = (bench: Bench): Promise<readonly Check[]> =>
  withServices(bench, ordermill('order', 'payment', 'voucher'), async (running) => {
    const complete = orderFlow(running);
    const { url, pid } = running.order;
    const get = async (path: string, token = 'token'): Promise<unknown> => {
      const response = await fetch(`${url}/api/orders${path}`, { headers: { authorization: `Bearer ${token}` } });
      if (!response.ok) throw new Error(`GET /api/orders${path}: ${response.status}`);
      return path.startsWith('/export') ? response.text() : response.json();
    };
    const time = async (path: string, token?: string): Promise<number> => {
      const times: number[] = [];
      for (let read = 0; read < reads; read += 1) {
        const began = performance.now();
        await get(path, token);
        times.push(performance.now() - began);
      }
      return median(times);
    };

    const many = bench.size ?? 30_000;
    const sample = Math.ceil(many / 10 / bench.rounds);
    let placed = 0;
    const measureAt = async (orders: number) => {
      const before = Math.max(orders - placed, 0);
      await complete(before);
      placed += before + sample * bench.rounds;
      const { data } = (await get('?limit=100')) as { data: { id: string; createdAt: string }[] };
      const exported = `/export?createdFrom=${data.at(-1)?.createdAt}&createdTo=${data[0]?.createdAt}`;
      bench.print(`  after ${orders} orders`);
      const { Ordermill } = await compare(bench, {
        Ordermill: async () => ({
          'ms an order': ((await complete(sample)) * 1_000) / sample,
          'ms a list': await time('?limit=20'),
          'ms a history': await time(`/${data[0]?.id}/history`),
          'ms a search': await time(`?search=${data[0]?.id.slice(-8)}&paymentStatus=confirmed`, 'admin'),
          'ms an export': await time(exported, 'admin'),
          MB: memoryMb(pid),
        }),
      });
      return Ordermill;
    };

    const few = await measureAt(Math.ceil(many / 10));
    const checks: Check[] = [];
    for (const orders of bench.long ? [many, 10 * many] : [many]) {
      const later = await measureAt(orders);
      const after = `after ${orders.toLocaleString('en-US')} orders`;
      checks.push(
        ...(['an order', 'a list', 'a history', 'a search', 'an export'] as const).map((what) =>
          atMost(1.2, `× the time of ${what} ${after}`, ratios(later[`ms ${what}`], few[`ms ${what}`])),
        ),
        atMost(
          50,
          `MB more in the order service ${after}`,
          later.MB.map((mb) => mb - median(few.MB)),
          0,
        ),
      );
    }
    return checks;
  });
