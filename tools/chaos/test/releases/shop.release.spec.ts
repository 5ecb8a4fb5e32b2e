import { randomUUID } from 'node:crypto';
import { eventually, repository, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { olderReleases } from './dumps.js';
import { card, killDuring, unfinishedOrders, unfinishedSharedOrders, untilFound } from './shop-scenario.js';
import { shopUpdateFrom } from './shop-updates.js';
import { type Shop, startShop, untilStatus } from './shop.js';
import { itUpdates, onRabbitmq, useServers } from './support.js';

describe('The shop after an update', () => {
  const servers = useServers();

  // A dump has no messages of RabbitMQ, so these tests have to run each release. They run one at a time, because all shops use the same queues.
  for (const release of olderReleases) itUpdates([onRabbitmq(shopUpdateFrom(unfinishedOrders, release))]);
  for (const release of unfinishedSharedOrders.releases) itUpdates([onRabbitmq(shopUpdateFrom(unfinishedSharedOrders, release))]);

  it('reports a payment of a till that c1d40ef did not apply, until it is recorded', async () => {
    const env = { DATABASE_URL: servers.databaseUrl };
    const old = await startShop(unpackRelease('c1d40ef'), env);
    const [applied, stored] = [await old.place({ paymentMode: 'manual' }), await old.place({ paymentMode: 'manual' })];
    const decision = { policy: 'till', reason: 'cash', seed: null };
    const data = { userId: 'ada', amount: '207.00', currency: 'EUR', decision, attemptId: null, reference: null };
    const pay = (shop: Shop, subject: string) =>
      shop.call('/api/events', {
        specversion: '1.0',
        id: randomUUID(),
        source: '/till',
        type: 'payment.confirmed',
        subject,
        data,
      });
    const untilRecorded = (id: string) =>
      untilFound(
        servers,
        'event-store',
        `select from archive where subject = '${id}' and source = '/payment' and type = 'payment.confirmed'`,
      );
    await untilStatus(old, `/api/payments/${stored}`, 'pending');
    expect(await pay(old, applied)).to.include({ status: 201 });
    await untilRecorded(applied);
    await killDuring(servers, old, 'event-store', 'payment.confirmed', () => pay(old, stored));

    const shop = await startShop(repository, env);
    await eventually(() => expect(shop.output()).to.include(`POST /api/payments/${stored}/confirm`));
    expect(await pay(shop, stored)).to.include({ status: 403 });
    expect(await shop.call(`/api/payments/${stored}/confirm`, { reference: 'till' })).to.include({ status: 200 });
    await untilStatus(shop, `/api/orders/${stored}`, 'delivered');
    expect(await shop.call(`/api/payments/pay/${stored}`, card)).to.include({ status: 409 });
    await untilRecorded(stored);
    await shop.end('SIGTERM');
    expect(shop.output()).to.not.include(`${applied}/confirm`);

    const restarted = await startShop(repository, env);
    await restarted.end('SIGTERM');
    expect(restarted.output()).to.not.include('was not applied');
    // As tools/releases/dc502a1/upgrading.md says, there is no way back to c1d40ef.
    expect(await startShop(unpackRelease('c1d40ef'), env).catch(String)).to.include('already exists');
  });
});
