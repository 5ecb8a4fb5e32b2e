import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import { until } from '../../src/index.js';
import { followLogs, patiently } from './kubectl.js';
import type { Order, ShopClient } from './shop.js';

const CLIENTS = 3;
const PAUSE_MS = 500;
const LONGEST_MS = 900_000;

/**
 * Places and reads orders before, during and after `disrupt`, and rejects if any request fails. Nothing is retried. Resolves with the ids of the
 * orders.
 */
export const expectNoFailedRequest = async (
  shop: ShopClient,
  order: object,
  disrupt: () => Promise<unknown>,
): Promise<readonly string[]> => {
  const accepted: string[] = [];
  const failures: string[] = [];
  let requests = 0;
  let deadline = Date.now() + LONGEST_MS;
  const isRunning = (): boolean => Date.now() < deadline;

  const placeOrders = async (): Promise<void> => {
    while (isRunning()) {
      try {
        requests += 1;
        const { id } = await shop.post<Order>('/api/orders', order);
        accepted.push(id);
        requests += 1;
        await shop.get(`/api/orders/${id}`);
      } catch (error) {
        const { message, cause } = error as Error;
        failures.push(`${new Date().toISOString()} ${message} ${cause instanceof Error ? cause.message : ''}`);
      }
      await sleep(PAUSE_MS);
    }
  };
  const untilMoreRequests = (): Promise<void> => {
    const goal = requests + 20;
    return until(() => requests >= goal, patiently('the clients have sent more requests'));
  };

  const stopLogs = followLogs();
  const clients = Array.from({ length: CLIENTS }, placeOrders);
  try {
    await untilMoreRequests();
    await disrupt();
    await untilMoreRequests();
  } finally {
    deadline = 0;
    await Promise.all([...clients, stopLogs()]);
  }
  const summary = `${failures.length} of ${requests} requests failed`;
  process.stdout.write(`      ${summary}\n`);
  expect(failures, summary).to.deep.equal([]);
  return accepted;
};
