import { RabbitMqBroker } from '@ordermill/console';
import { LossChecker, listLostEvents, resendLostEvents, ServiceDatabase } from '@ordermill/console/internal';
import { archiveService, serviceNames } from '@ordermill/contracts/internal';
import { until } from '@ordermill/testbed';
import { databaseUrlOf } from './stored-state.js';
import type { ChaosSystem } from './system.js';

/**
 * Does what an operator would do once the system is idle, but without the minutes between the console's checks. Resolves with the
 * resent events, as `SERVICE EVENT-ID`. Rejects if the console reports anything that the stray consumer does not explain.
 */
export const resendWhatWasLost = async ({ servers, databaseUrl, strayConsumer }: ChaosSystem): Promise<readonly string[]> => {
  const databases = serviceNames.map((service) => new ServiceDatabase(service, databaseUrlOf(databaseUrl, service)));
  const broker = new RabbitMqBroker([servers.broker.url]);
  const keepsLog = (service: string): boolean => service !== archiveService;
  const checker = new LossChecker({ databases, broker, namespace: 'ordermill', keepsLog, intervalMs: 0 });
  const isDecided = async (): Promise<boolean> => {
    // The operations service checks too, and one of two simultaneous checks is not saved.
    await checker.check();
    await checker.check();
    const stores = (await Promise.all(databases.map((database) => checker.storesOf(database)))).flat();
    const entries = (await Promise.all(stores.map((store) => store.load()))).flatMap(({ account }) => account.entries);
    return checker.failures.size === 0 && entries.every(({ state }) => state === 'lost' || state === 'dead letter');
  };
  try {
    await until(isDecided, { goal: 'every event is accounted for', timeoutMs: 90_000 });
    const { data, logsBehind } = await listLostEvents(checker, { limit: Infinity });
    const unexplained = data.filter(({ consumer, eventId }) => !strayConsumer.taken.has(`${consumer} ${eventId}`));
    const [alarm] = [...unexplained, ...logsBehind];
    if (alarm) throw new Error(`the console reports a loss that no fault explains: ${JSON.stringify(alarm)}`);
    await resendLostEvents(checker, {}, 'chaos');
    return data.map(({ consumer, eventId }) => `${consumer} ${eventId}`);
  } finally {
    await Promise.all(databases.map((database) => database.close()));
  }
};
