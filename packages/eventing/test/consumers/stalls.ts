import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import type { ConsumerOptions } from '../../src/index.js';
import { type Services, subjects, textOf } from '../support/services.js';

const kinds: Record<string, Omit<ConsumerOptions, 'transaction'>> = {
  plain: {},
  ordered: { ordered: true },
  limited: { rateLimit: { max: 100, perMs: 100 } },
  grouped: { group: { by: 'subject', concurrency: 1 } },
  spaced: { group: { by: 'subject', rateLimit: { max: 100, perMs: 100 } } },
  urgent: { priorityBy: 'priority' },
  tracked: { trackJobs: true },
};
const eventCount = 5;

/** The functions without which work stops, by the beginning of their names. */
export const brokenSteps = {
  claiming: '^claim_',
  polling: '^first_due_',
  sorting: '^sort_jobs',
  finishing: '^finish_',
};

/** Renames functions as a careless administrator might, and resolves with a function that restores them. */
const breakFunctions = async (pool: pg.Pool, pattern: string): Promise<() => Promise<unknown>> => {
  const { rows } = await pool.query<{ name: string; types: string }>(
    `select proname as name, pg_get_function_identity_arguments(oid) as types from pg_proc
     where pronamespace = 'eventing'::regnamespace and proname ~ $1`,
    [pattern],
  );
  expect(rows).not.to.have.length(0);
  await pool.query(rows.map(({ name, types }) => `alter function eventing.${name}(${types}) rename to lost_${name}`).join(';'));
  return () =>
    pool.query(rows.map(({ name, types }) => `alter function eventing.lost_${name}(${types}) rename to ${name}`).join(';'));
};

/** Gives every kind of consumer work while some functions are broken. Each must finish its work, or be named by `status()`. */
export const expectWorkOrProblem = async (services: Services, pattern: string): Promise<void> => {
  const eventing = services.open({ broker: 'postgres' });
  const record = (consumer: string) => (event: { data: unknown }, tx: pg.PoolClient) =>
    tx.query('insert into effect (text) values ($1)', [`${consumer} ${textOf(event)}`]);
  for (const [name, options] of Object.entries(kinds)) eventing.consumer(name, options).on('thing.made', record(`shop.${name}`));
  eventing.consumer('batched').onBatch('thing.made', async (events, tx) => {
    for (const event of events) await record('shop.batched')(event, tx);
  });
  eventing.on('thing.due', record('shop'));
  eventing.consumer('timers').on('thing.due', record('shop.timers'));
  eventing.consumer('grouped-timers', kinds.grouped).on('thing.due', record('shop.grouped-timers'));
  let runs = 0;
  eventing.consumer('schedules').cron('tick', { pattern: '* * * * * *' }, () => void (runs += 1));
  await eventing.start();

  const restore = await breakFunctions(services.pool, pattern);
  const runsBefore = runs;
  const timerConsumers = [undefined, 'timers', 'grouped-timers'];
  await services.publish(eventing, subjects(eventCount));
  await services.database.transaction(async (tx) => {
    for (const consumer of timerConsumers)
      for (const text of subjects(eventCount))
        await eventing.schedule(tx, {
          key: `${consumer} ${text}`,
          at: new Date(),
          type: 'thing.due',
          subject: text,
          data: { text },
          consumer,
        });
  });

  const consumers = ['shop', ...[...Object.keys(kinds), 'batched', 'timers', 'grouped-timers'].map((name) => `shop.${name}`)];
  await until(
    async () => {
      const effects = await services.effects();
      const stalls = (await eventing.status()).problems.filter(
        ({ code, message }) => code === 'stalled' && message.includes('does not exist'),
      );
      const isExplained = (consumer: string) =>
        stalls.some(({ message }) => message.includes(` ${consumer} `) || message.includes('look for due work'));
      const hasFinished = (consumer: string) => effects.filter((text) => text.startsWith(`${consumer} `)).length === eventCount;
      const areSchedulesFine = runs > runsBefore + 2 || isExplained('shop.schedules');
      return (
        stalls.length > 0 && areSchedulesFine && consumers.every((consumer) => hasFinished(consumer) || isExplained(consumer))
      );
    },
    { pauseMs: 500 },
  );

  await restore();
  await until(
    () => eventing.status(),
    ({ problems }) => problems.length === 0,
    { pauseMs: 500 },
  );
  const effects = await services.effects(consumers.length * eventCount);
  expect(effects).to.have.members(consumers.flatMap((consumer) => subjects(eventCount).map((text) => `${consumer} ${text}`)));
};
