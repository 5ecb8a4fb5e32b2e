import { placeOrders } from '../load.js';
import { type Bench, compare } from '../run.js';
import { baseline, ordermill, type ServiceProgram, withServices } from '../services.js';
import { atLeast, type Check, ratios } from '../statistics.js';

/** `POST /api/orders` on the order service alone, over 64 connections. */
export const place = async (bench: Bench): Promise<readonly Check[]> => {
  const orders = bench.size ?? 3_000;
  const measure = (services: { order: ServiceProgram }) =>
    withServices(bench, services, async ({ order: { url } }) => {
      await placeOrders({ url, orders: Math.ceil(orders / 4), connections: 64 });
      const began = performance.now();
      await placeOrders({ url, orders, connections: 64 });
      return { 'orders/s': (orders * 1_000) / (performance.now() - began) };
    });
  const results = await compare(bench, {
    Ordermill: () => measure(ordermill('order')),
    'Koa and one insert': () => measure(baseline('inserted-orders', 'order')),
  });
  return [atLeast(0.5, '× Koa and one insert', ratios(results.Ordermill['orders/s'], results['Koa and one insert']['orders/s']))];
};
