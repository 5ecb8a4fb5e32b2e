import { randomUUID } from 'node:crypto';
import { eventually, lastRelease, mainOf, repository, startProgram, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { inherit, releasesOf } from './dumps.js';
import { card, earlySharedOrders, mugs, query, unfinishedOrders, unfinishedSharedOrders } from './shop-scenario.js';
import { rebuildViews, shopUpdateFrom, untilDelivered } from './shop-updates.js';
import { type Shop, startShop, untilStatus } from './shop.js';
import { itUpdates, onRabbitmq, useServers } from './support.js';

describe('The shop after an update', () => {
  const servers = useServers();
  const fromDumps = [unfinishedOrders, unfinishedSharedOrders, earlySharedOrders].flatMap((scenario) =>
    releasesOf(scenario).map((release) => shopUpdateFrom(scenario, release)),
  );

  itUpdates([onRabbitmq(shopUpdateFrom(unfinishedOrders, lastRelease)), ...fromDumps]);

  it('rebuilds the orders of 0.4.0, and empties the columns in which that release kept what it searched', async () => {
    const withoutBroker = { databaseUrl: servers.databaseUrl };
    await inherit({ name: 'searched-order' }, '0.4.0', withoutBroker);
    const readSearched = () =>
      query(
        withoutBroker,
        'order',
        `select num_nonnulls(search_reference, search_email, search_name) as count from orders where reference = 'WEB-1'`,
      );

    const shop = await startShop(repository, { DATABASE_URL: servers.databaseUrl });
    expect(await readSearched()).to.deep.equal([{ count: 3 }]);
    await rebuildViews(shop);
    expect(await readSearched()).to.deep.equal([{ count: 0 }]);
  });

  it(`migrates while ${lastRelease} runs, works beside it, and can go back to it`, async () => {
    const env = { DATABASE_URL: servers.databaseUrl, AMQP_URL: servers.brokerUrl, IDEMPOTENCY_SECRET: 'the same for both' };
    const accepted: string[] = [];
    const order = async (placing: Shop, paying: Shop): Promise<void> => {
      for (let count = 0; count < 5; count += 1) accepted.push(await placing.place({ items: [{ name: 'tea', price: 207 }] }));
      const request = ['/api/orders', { amount: 207, paymentMode: 'manual' }, randomUUID()] as const;
      const { body } = await placing.call(...request);
      accepted.push(body.id);
      expect(await paying.call(...request)).to.deep.equal({ status: 201, isReplayed: true, body });
      await untilStatus(paying, `/api/payments/${body.id}`, 'pending');
      expect(await paying.call(`/api/payments/pay/${body.id}`, card)).to.include({ status: 200 });
    };
    const old = await startShop(unpackRelease(lastRelease), env);
    await order(old, old);
    expect(await startProgram(mainOf('order-service'), env, ['--migrate']).exited).to.equal(0);
    const [shop] = await Promise.all([startShop(repository, env), order(old, old)]);
    await Promise.all([order(old, shop), order(shop, old)]);
    await old.end('SIGTERM');
    await order(shop, shop);
    const back = await startShop(unpackRelease(lastRelease), env);
    await order(back, shop);
    await shop.end('SIGKILL');
    await order(back, back);
    await untilDelivered(servers, accepted);
    expect((await back.call('/api/ops/dead-letters')).body.data).to.deep.equal([]);
  });

  it(`continues the orders, parcels and returns that ${lastRelease} changes beside it`, async () => {
    const env = { DATABASE_URL: servers.databaseUrl, AMQP_URL: servers.brokerUrl, FULFILMENT: 'manual' };
    const old = await startShop(unpackRelease(lastRelease), env);
    const shop = await startShop(repository, env);
    const path = `/api/orders/${await shop.place({ items: mugs })}`;
    await untilStatus(shop, path, 'confirmed');
    await old.call(`${path}/send`, { trackingNumber: 'PX1' });
    expect((await shop.call(path)).body).to.nested.include({ 'items[0].sent': 3, 'parcels[0].trackingNumber': 'PX1' });
    await shop.call(`${path}/deliver`, {});
    expect((await old.call(`${path}/deliver`, {})).body).to.include({ status: 'delivered', version: 4 });

    const split = `/api/orders/${await old.place({ items: mugs })}`;
    await untilStatus(old, split, 'confirmed');
    for (const change of ['parcels', 'cancellations', 'returns'])
      expect((await old.call(`${split}/${change}`, { lines: [{ line: 0, quantity: 1 }] })).status, change).to.be.below(300);
    expect((await shop.call(split)).body).to.nested.include({
      fulfilment: 'partial',
      'items[0].sent': 1,
      'items[0].cancelled': 1,
    });
    expect((await shop.call('/api/orders?all=true&returns=open')).body.data).to.have.length(1);
    for (const change of ['parcels', 'parcels/1/deliver', 'parcels/2/deliver', 'returns/1/receive'])
      expect((await shop.call(`${split}/${change}`, {})).status, change).to.be.below(300);
    const finished = { status: 'delivered', 'items[0].sent': 2, 'items[0].returned': 1, 'payment.refunded': '138.00' };
    for (const reader of [shop, old])
      await eventually(async () => expect((await reader.call(split)).body).to.nested.include(finished));
  });
});
