import { expect } from 'chai';
import pg from 'pg';
import { type Environment, eventually, until } from '../../src/index.js';
import { backupGuide, type Closers, installShop, owner, type ProductionShop, publicUrl, readBlock } from './production-shop.js';

describe('A production shop that follows "Go live", with a private CA, one database and 20 connections', () => {
  const closers: Closers = [];
  let shop: ProductionShop;

  before(async function () {
    shop = await installShop(this, closers);
    await shop.fillIn({ DATABASE_URL: shop.directUrl('live') });
    await shop.start();
  });
  after(async () => {
    for (const close of closers.toReversed()) await close();
  });

  const completeOrder = async (): Promise<string> => {
    const id = await shop.place();
    await shop.pay(id);
    await shop.deliver(id);
    return id;
  };

  const countConnections = async (): Promise<number> =>
    (await shop.server.query(`select from pg_stat_activity where usename = 'shop' and application_name <> 'pg_dump'`)).rows
      .length;

  const listPaidPages = (id: string) => shop.stripe.sessions.of(id).filter(({ status }) => status === 'complete');

  /** The types of the events in the restored log, by order. */
  const readHistories = async (): Promise<readonly { id: string; types: string[] }[]> => {
    const restored = new pg.Pool({ connectionString: new URL('restored', shop.serverUrl).href });
    const { rows } = await restored.query<{ id: string; types: string[] }>(
      `select subject as id, array_agg(type) as types from eventing.event_log
         where starts_with(type, service || '.') group by subject having bool_or(type = 'order.created')`,
    );
    await restored.end();
    return rows;
  };

  it('delivers an order that was paid at Stripe, and sends its webhooks', async () => {
    const id = await completeOrder();
    await eventually(() => expect(shop.received.get(id)).to.include.members(['order.delivered', 'voucher.issued']));
    await shop.expectCleanStatus();
  });

  it('signs in its admin', async () => {
    // Node reads the CA only when it starts, so the browser's part runs in another process.
    const CODE = `
        import { signInWithOpenId } from '${import.meta.resolve('../support/providers.js')}';
        console.log(JSON.stringify(await signInWithOpenId('${publicUrl}', '${shop.url}', '${owner}')));`;
    const headers = JSON.parse(await shop.runWithSettings('node --input-type=module -e "$CODE"', { CODE })) as Environment;
    expect(await fetch(`${shop.url}/api/ops/projections`, { headers })).to.have.property('status', 200);
  });

  it('restores a backup that was made under traffic, and each order gets its money and its voucher once', async () => {
    const open = await shop.place();
    const counts: number[] = [];
    const done = new AbortController();
    const keepOrdering = async (): Promise<void> => {
      while (!done.signal.aborted) await completeOrder();
    };
    const keepCounting = () =>
      until(async () => {
        counts.push(await countConnections());
        return done.signal.aborted;
      });
    const backUp = async (): Promise<void> => {
      await completeOrder();
      await shop.runWithSettings(await readBlock(backupGuide, 'ordermill backup'));
    };
    await Promise.all([backUp().finally(() => done.abort()), keepCounting(), ...Array.from({ length: 8 }, keepOrdering)]);
    expect(Math.max(...counts)).to.be.within(6, 18);
    await shop.stop();

    await shop.fillIn({ DATABASE_URL: shop.directUrl('restored') });
    await shop.runWithSettings(await readBlock(backupGuide, 'ordermill restore shop.dump\n'));
    const orders = (await readHistories()).map(({ id }) => id);
    expect(orders).to.include(open).and.have.length.above(9);
    await shop.fillIn({ DATABASE_URL: shop.pooledUrl('restored') });
    await shop.start();

    // After five minutes, the shop would find these payments by itself.
    for (const page of orders.flatMap(listPaidPages)) shop.stripe.webhooks.announce('checkout.session.completed', page);
    await eventually(() => Promise.all(orders.map((id) => shop.call(shop.keys.admin, `/api/payments/${id}`))));
    await shop.stripe.webhooks.deliver();
    for (const id of orders) if (listPaidPages(id).length === 0) await shop.pay(id);
    await Promise.all(orders.map(shop.deliver));

    await until(readHistories, (histories) => histories.every(({ types }) => types.includes('voucher.unlocked')));
    await shop.expectCleanStatus();
    for (const { id, types } of await readHistories()) {
      expect(listPaidPages(id), id).to.have.length(1);
      const effects = types.filter((type) => /^payment\.(confirmed|refund)|^voucher\.issued/.test(type));
      expect(effects, id).to.have.members(['payment.confirmed', 'voucher.issued']);
    }
  });
});
