import { expect } from 'chai';
import { sharedPostgres, startStandalone } from '../support/system.js';
import { expectInOrder, startStorefront } from './storefront.js';

export const order = { amount: '207.00', description: 'test für Müller' };

/** Starts a standalone, and the storefront that receives its webhooks. */
export const startShop = async () => {
  const storefront = await startStorefront();
  const WEBHOOK_TYPES = 'order.*,order.sent,voucher.*,stock.#,payment.refund-failed';
  const env = { ...storefront.env, DATABASE_URL: await sharedPostgres(), WEBHOOK_TYPES };
  return { ...(await startStandalone(env)), storefront, env };
};

export type Shop = Awaited<ReturnType<typeof startShop>>;

/** Delivers orders while the receiver hangs, ends the shop, and expects the next shop to post their events. Resolves with that shop. */
export const expectWebhooksAfterRestart = async (shop: Shop, count: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<Shop> => {
  const { storefront, client } = shop;
  storefront.answer(() => 'hang');
  const ids: string[] = [];
  while (ids.length < count) ids.push((await client.place(order)).id);
  for (const id of ids) expect(await client.reaching(id)).to.include({ status: 'delivered' });
  shop.child.kill(signal);
  expect(await shop.exited).to.equal(signal === 'SIGTERM' ? 0 : signal);
  expect(shop.stderr()).not.to.contain('did not end in time');
  storefront.answer(() => 204);
  const next = await startStandalone(shop.env);
  for (const id of ids) await expectInOrder(storefront, id);
  return { ...shop, ...next };
};
