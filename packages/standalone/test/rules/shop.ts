import type { ServiceName } from '@ordermill/contracts';
import { Database } from '@ordermill/eventing/event-sourcing';
import { expect } from 'chai';
import { startTestShop } from '../../src/testing/index.js';
import { createClient } from '../support/client.js';

export const dayMs = 86_400_000;
export const deliveryMs = 3_600_000;

const start = async () => {
  const delays = { DISPATCH_DELAY_MS: String(dayMs), DELIVERY_DELAY_MS: String(deliveryMs) };
  const shop = await startTestShop({ env: { ...delays, VOUCHER_TTL_DAYS: '30' } });
  const signIn = (user: string, roles: readonly string[] = []) =>
    createClient((path, options = {}) =>
      shop.fetch(path, { ...options, user, roles, headers: { 'content-type': 'application/json', ...options.headers } }),
    );
  const client = signIn('demo');
  const admin = signIn('admin', ['admin']);
  return {
    client,
    admin,
    idle: () => shop.idle(),
    advance: (ms: number) => shop.advance(ms),
    stop: () => shop.stop(),
    query: <Row extends object>(name: ServiceName, text: string, ...values: unknown[]) =>
      shop.get({ name }, Database).query<Row>({ text, values }),
    /** Places an order. Like `send` and `cancel`, it resolves when the shop has handled all that follows. */
    place: async (order: object = {}): Promise<string> => {
      const { id } = await client.place({ amount: '207.00', description: 'test', ...order });
      await shop.idle();
      return id;
    },
    send: async (id: string): Promise<void> => {
      expect((await admin.call(`/api/orders/${id}/send`, { method: 'POST' })).status).to.equal(200);
      await shop.idle();
    },
    cancel: async (id: string): Promise<void> => {
      expect((await client.call(`/api/orders/${id}`, { method: 'DELETE' })).status).to.equal(200);
      await shop.idle();
    },
  };
};

export type Shop = Awaited<ReturnType<typeof start>>;

let shared: Promise<Shop> | undefined;

/** The test shop that the specs of this folder share. An order waits until a test sends it or moves the clock. */
export const theShop = (): Promise<Shop> => (shared ??= start());

after('stop the shop', async () => (await shared)?.stop());

/** Delivers a new order, and returns the code of the voucher that it earns. */
export const earnVoucher = async (shop: Shop): Promise<string> => {
  const id = await shop.place();
  await shop.send(id);
  await shop.advance(deliveryMs);
  const [voucher] = await shop.client.vouchersOf(id);
  return voucher?.code ?? expect.fail('no voucher was earned');
};
