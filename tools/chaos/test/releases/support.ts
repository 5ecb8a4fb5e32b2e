import { serviceNames } from '@ordermill/contracts/internal';
import { defaultRetryPolicy, namesOf } from '@ordermill/eventing/event-sourcing';
import { withChannel } from '@ordermill/testbed/eventing';
import { type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq, stopPrograms, stopTestPostgres } from '@ordermill/testbed';
import { expect } from 'chai';
import { type QuickPostgres, startQuickPostgres } from '../support/postgres.js';
import { itSideBySide } from '../support/side-by-side.js';
import type { ServerUrls } from './dumps.js';

/** A test of an update, which runs on empty servers. */
export interface Update {
  readonly title: string;
  readonly run: (servers: ServerUrls) => Promise<void>;
}

const maxSideBySide = 4;

const databases: Promise<QuickPostgres>[] = [];
let broker: PrivateRabbitmq | undefined;

after('stop the servers of the upgrade tests', () => Promise.all([stopTestPostgres(), broker?.kill()]));

const databaseUrlAt = async (position: number): Promise<string> => {
  databases[position] ??= startQuickPostgres();
  return (await databases[position]).url;
};

/** Defines tests of which several run at once, in a suite that has called `useServers`. Each has its own PostgreSQL, because dumps name their databases. */
export const itUpdates = (updates: readonly Update[]): void => {
  const cases = updates.map(({ title, run }, index) => ({
    title,
    run: async () => run({ databaseUrl: await databaseUrlAt(index % maxSideBySide) }),
  }));
  for (let first = 0; first < cases.length; first += maxSideBySide) itSideBySide(cases.slice(first, first + maxSideBySide));
};

/** The same test with RabbitMQ. There is only one broker, so tests that run at once must differ in the names of their queues. */
export const onRabbitmq = ({ title, run }: Update): Update => ({
  title: `on RabbitMQ ${title}`,
  run: (servers) => run({ ...servers, brokerUrl: broker?.url ?? expect.fail('RabbitMQ has not started.') }),
});

/** Gives a suite the servers that the specs of this folder share. They are empty before each test. */
export const useServers = (): { readonly databaseUrl: string; readonly brokerUrl: string } => {
  const urls = { databaseUrl: '', brokerUrl: '' };

  before(async function () {
    skipWithoutRabbitmq(this);
    urls.databaseUrl = await databaseUrlAt(0);
    broker ??= await startRabbitmq();
    urls.brokerUrl = broker.url;
  });
  afterEach(async () => {
    await stopPrograms();
    await Promise.all(databases.map(async (database) => (await database).empty()));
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
