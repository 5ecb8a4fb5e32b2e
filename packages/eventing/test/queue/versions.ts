import { listSchedules } from '../../src/features/cron/schedule-rows.js';
import { countOf, type Services, writeEffect } from '../support/services.js';

/** An instance of a version of the service that declares these settings. */
export const version = (services: Services, ordered: boolean, pattern: string) => {
  const instance = services.open().cron('collect', { pattern }, () => undefined);
  instance.consumer('stock', { ordered }).on('thing.made', writeEffect);
  return instance;
};

/** The stored settings: the number of ordered queues, and the pattern of the schedule. */
export const settings = async (services: Services) => [
  await countOf(services, 'queues where ordered'),
  (await listSchedules(services.database))[0]?.pattern,
];
