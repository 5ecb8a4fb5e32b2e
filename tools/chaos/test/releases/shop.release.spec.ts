import { randomUUID } from 'node:crypto';
import { eventually, repository } from '@ordermill/testbed';
import { expect } from 'chai';
import { inherit, releasesOf, type Scenario } from './dumps.js';
import { card, unfinishedOrders, unfinishedSharedOrders, untilFound } from './shop-scenario.js';
import { shopUpdateFrom } from './shop-updates.js';
import { type Shop, startShop, untilStatus } from './shop.js';
import { itUpdates, onRabbitmq, useServers } from './support.js';

/** Two orders that a till has paid through the archive. The shop was killed before it applied the second payment. */
const tillPayments: Scenario<{ applied: string; stored: string }> = { name: 'till-payments' };

describe('The shop after an update', () => {
  const servers = useServers();

  // They run one at a time, because all shops use the same queues.
  for (const scenario of [unfinishedOrders, unfinishedSharedOrders])
    for (const release of releasesOf(scenario)) itUpdates([onRabbitmq(shopUpdateFrom(scenario, release))]);

  it('reports a payment of a till that c1d40ef did not apply, until it is recorded', async () => {
    const env = { DATABASE_URL: servers.databaseUrl };
    const { applied, stored } = await inherit(tillPayments, 'c1d40ef', { databaseUrl: servers.databaseUrl });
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
  });
});
