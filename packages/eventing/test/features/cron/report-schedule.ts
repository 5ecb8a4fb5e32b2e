import type pg from 'pg';
import { listSchedules } from '../../../src/event-sourcing/internal.js';
import type { StoredSchedule } from '../../../src/features/cron/schedule-rows.js';
import type { CronEvent, CronOptions } from '../../../src/index.js';
import type { Services } from '../../support/services.js';

const now = new Date();

/** A planned time of `yearly`: 0 is the latest, and 1 the next. Both are about half a year away, so neither passes during a test. */
export const yearlyRun = (offset: number): string =>
  new Date(Date.UTC(now.getUTCFullYear() + offset, now.getUTCMonth() - 6)).toISOString();

export const yearly = { pattern: `0 0 1 ${new Date(yearlyRun(0)).getUTCMonth() + 1} *` };

export const writeTime = ({ time }: CronEvent, tx: pg.PoolClient) => tx.query('insert into effect (text) values ($1)', [time]);

export const stored = async (services: Services): Promise<StoredSchedule | undefined> =>
  (await listSchedules(services.database, 'shop'))[0];

/** Starts an instance that declares the schedule `report`. */
export const start = async (services: Services, options: CronOptions = yearly) => {
  const shop = services.open().cron('report', options, writeTime);
  await shop.start();
  return shop;
};
