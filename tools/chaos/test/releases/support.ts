import { serviceNames } from '@ordermill/contracts';
import { defaultRetryPolicy, namesOf } from '@ordermill/eventing/event-sourcing';
import { withChannel } from '@ordermill/eventing/testing';
import { type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq, stopPrograms, stopTestPostgres } from '@ordermill/testbed';
import { type QuickPostgres, startQuickPostgres } from '../support/postgres.js';

let database: QuickPostgres | undefined;
let broker: PrivateRabbitmq | undefined;

after('stop the servers of the upgrade tests', () => Promise.all([stopTestPostgres(), broker?.kill()]));

/** Gives a suite the servers that the specs of this folder share. They are empty before each test. */
export const useServers = (): { readonly databaseUrl: string; readonly brokerUrl: string } => {
  const urls = { databaseUrl: '', brokerUrl: '' };

  before(async function () {
    skipWithoutRabbitmq(this);
    database ??= await startQuickPostgres();
    broker ??= await startRabbitmq();
    urls.databaseUrl = database.url;
    urls.brokerUrl = broker.url;
  });
  afterEach(async () => {
    await stopPrograms();
    await database?.empty();
    await withChannel(urls.brokerUrl, async (channel) => {
      await channel.deleteExchange('ordermill.shop');
      await channel.deleteExchange('ordermill.events');
      for (const service of [...serviceNames, 'billing']) {
        const { queue, deadLetters, retryQueue } = namesOf('ordermill', service);
        for (const name of [queue, deadLetters, ...defaultRetryPolicy.delays.map(retryQueue)]) await channel.deleteQueue(name);
      }
    });
  });
  return urls;
};
