import { setTimeout as sleep } from 'node:timers/promises';
import { Pool } from 'undici';

export interface Load {
  readonly url: string;
  readonly orders: number;
  readonly connections: number;
  /** Orders per second. Default: as many as the connections allow. */
  readonly rate?: number;
}

/** Places orders over kept connections. */
export const placeOrders = async ({ url, orders, connections, rate = Infinity }: Load): Promise<void> => {
  const client = new Pool(url, { connections });
  const headers = { authorization: 'Bearer token', 'content-type': 'application/json' };
  const body = JSON.stringify({ amount: '207.00', currency: 'EUR', description: 'test top up e wallet' });
  const began = performance.now();
  let placed = 0;
  const place = async (): Promise<void> => {
    while (placed < orders) {
      const due = began + (placed * 1_000) / rate - performance.now();
      placed += 1;
      if (due > 0) await sleep(due);
      const response = await client.request({ method: 'POST', path: '/api/orders', headers, body });
      if (response.statusCode !== 201) throw new Error(`POST /api/orders: ${response.statusCode} ${await response.body.text()}`);
      await response.body.dump();
    }
  };
  await Promise.all(Array.from({ length: connections }, place));
  await client.close();
};

/** Waits until `count` returns at least `wanted`. Rejects when it has not grown for 2 minutes. */
export const reaches = async (wanted: number, count: () => Promise<number>): Promise<void> => {
  const began = performance.now();
  let [best, grownAt] = [-Infinity, began];
  while (best < wanted) {
    const now = await count();
    if (now > best) [best, grownAt] = [now, performance.now()];
    else if (performance.now() - grownAt > 120_000) throw new Error(`stopped at ${best} of ${wanted}`);
    if (best < wanted) await sleep(Math.min(100, 20 + (performance.now() - began) / 50)); // short measurements need a finer clock
  }
};
