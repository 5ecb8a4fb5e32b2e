import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Pool } from 'undici';

export const apiKeys = { storefront: 'omk_benchmark-storefront', warehouse: 'omk_benchmark-warehouse' };

/** How long one order took, counted from the request that placed it. */
export interface OrderTimes {
  readonly confirmedMs: number;
  readonly deliveredMs: number;
}

interface Order {
  readonly id: string;
  readonly status: string;
}

const confirmTimeoutMs = 60_000;

/** A storefront and a warehouse that call the gateway of a shop over kept connections. */
export class ShopClients {
  private readonly pool: Pool;
  /** The number of orders so far. */
  placed = 0;

  constructor(url: string) {
    this.pool = new Pool(url);
  }

  /** Each client begins its next order when its last one is delivered. */
  async completeOrders(orders: number, clients: number, pollMs: number): Promise<void> {
    const last = this.placed + orders;
    const runClient = async (): Promise<void> => {
      while (this.placed < last) await this.completeOrder(pollMs);
    };
    await Promise.all(Array.from({ length: clients }, runClient));
  }

  /** The storefront places an order and polls until it is confirmed. Then the warehouse sends and delivers it. */
  async completeOrder(pollMs: number): Promise<OrderTimes> {
    this.placed += 1;
    const number = this.placed;
    const began = performance.now();
    let order = await this.post(apiKeys.storefront, '/api/orders', buildOrder(number), { 'idempotency-key': randomUUID() });
    const path = `/api/orders/${order.id}`;
    while (order.status !== 'confirmed') {
      if (performance.now() - began > confirmTimeoutMs) throw new Error(`${path} is still ${order.status}`);
      await sleep(pollMs);
      order = await this.request({ method: 'GET', path, headers: { authorization: `Bearer ${apiKeys.storefront}` } });
    }
    const confirmedMs = performance.now() - began;
    await this.post(apiKeys.warehouse, `${path}/send`, { carrier: 'Post', trackingNumber: `PK-${number}` });
    await this.post(apiKeys.warehouse, `${path}/deliver`, {});
    return { confirmedMs, deliveredMs: performance.now() - began };
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  private post(key: string, path: string, body: object, otherHeaders: object = {}): Promise<Order> {
    const headers = { authorization: `Bearer ${key}`, 'content-type': 'application/json', ...otherHeaders };
    return this.request({ method: 'POST', path, headers, body: JSON.stringify(body) });
  }

  private async request(options: Parameters<Pool['request']>[0]): Promise<Order> {
    const { statusCode, body } = await this.pool.request(options);
    if (statusCode >= 300) throw new Error(`${options.method} ${options.path}: ${statusCode} ${await body.text()}`);
    return (await body.json()) as Order;
  }
}

/** The amount is high enough to earn a voucher. */
const buildOrder = (number: number): object => {
  const name = `Test Customer${number}`;
  return {
    description: 'Mugs and a teapot',
    reference: `WEB-${number}`,
    items: [
      { name: 'Mug', sku: 'MUG-1', price: '30.00', quantity: 2 },
      { name: 'Teapot', sku: 'POT-1', price: '70.00', quantity: 1 },
    ],
    customer: { id: `customer-${number}`, name, email: `customer-${number}@example.org` },
    shippingAddress: { name, line1: `${number} Example Street`, postalCode: '10115', city: 'Berlin', country: 'DE' },
  };
};
