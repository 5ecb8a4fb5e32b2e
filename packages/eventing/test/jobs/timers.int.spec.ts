import { expect } from 'chai';
import { PermanentError } from '../../src/index.js';
import { countOf, gate, textOf, writeEffect } from '../support/services.js';
import { until } from '../support/test-log.js';
import { withServices } from './support.js';

const hour = 3_600_000;

describe("A timer with ifExists: 'keep'", () => {
  for (const consumer of [undefined, 'named'])
    it(
      `stays while it waits, and runs after a running one, ${consumer ? 'with' : 'without'} a consumer`,
      withServices(async (services) => {
        const shop = services.open();
        const [calls, end] = [[] as string[], gate()];
        (consumer ? shop.consumer(consumer) : shop).on('due', async (event, tx) => {
          calls.push(`${textOf(event)} begins`);
          await end.opened;
          await writeEffect(event, tx);
          calls.push(`${textOf(event)} ends`);
        });
        const timerOf = (text: string, inMs: number) =>
          ({ consumer, key: 'sync', ifExists: 'keep', inMs, type: 'due', subject: text, data: { text } }) as const;
        const keep = (text: string, inMs: number) =>
          services.database.transaction((tx) => shop.schedule(tx, timerOf(text, inMs)));
        await shop.start();
        await keep('first', hour);
        await services.database.transaction(async (tx) => {
          await shop.schedule(tx, timerOf('ignored', 0));
          const table = consumer ? 'jobs' : 'timers';
          const { rowCount } = await services.pool.query(`select from eventing.${table} for update skip locked`);
          expect(rowCount, 'the timer cannot start before the commit').to.equal(0);
        });
        await services.pool.query('update eventing.jobs set due = now(); update eventing.timers set due = now()');
        await until(() => calls.length === 1);
        await keep('second', 0);
        await keep('ignored', 0);
        end.open();
        await shop.idle();
        expect(calls).to.deep.equal(['first begins', 'first ends', 'second begins', 'second ends']);
        expect([await services.effects(), services.errors.all]).to.deep.equal([['first', 'second'], []]);
      }),
    );

  for (const options of [undefined, {}, { transaction: false }])
    it(
      `runs although it is set again while it waits for a slot, with the consumer options ${JSON.stringify(options)}`,
      withServices(async (services) => {
        const shop = services.open({ concurrency: 1 });
        const [calls, end] = [[] as string[], gate()];
        const consumer = options && 'named';
        (consumer ? shop.consumer(consumer, { ...(options as object), concurrency: 1 }) : shop).on('due', async (event) => {
          calls.push(textOf(event));
          await end.opened;
        });
        const keep = (key: string, text: string, inMs: number) =>
          services.database.transaction((tx) =>
            shop.schedule(tx, { consumer, key, ifExists: 'keep', inMs, type: 'due', subject: key, data: { text } }),
          );
        await shop.start();
        await keep('other', 'busy', 0);
        await until(() => calls.length === 1);
        await keep('sync', 'first', 0);
        await until(async () => (await countOf(services, `${consumer ? 'jobs' : 'timers'} where claim is not null`)) === 2);
        await keep('sync', 'second', hour);
        end.open();
        await shop.idle();
        expect(calls).to.deep.equal(['busy', 'first']);
        await shop.advance(2 * hour);
        expect([calls, services.errors.all]).to.deep.equal([['busy', 'first', 'second'], []]);
      }),
    );
});

describe('A timer with cron', () => {
  const timer = {
    consumer: 'work',
    key: 'report',
    type: 'due',
    subject: 'a',
    data: { text: 'a' },
    extensions: { tenant: 'acme' },
  };
  // The next planned time is about half an hour away, whenever the test runs.
  const hourly = () => ({ pattern: `${(new Date().getUTCMinutes() + 30) % 60} * * * *` });

  for (const options of [{}, { transaction: false }, { group: { by: 'tenant', concurrency: 1 } }])
    it(
      `repeats after successes, dead letters and gaps until it is cancelled, with ${JSON.stringify(options)}`,
      withServices(async (services) => {
        const shop = services.open();
        const runs: { time: number; id: string; what: string }[] = [];
        shop.consumer('work', options as object).on('due', (event) => {
          if (
            runs.push({ time: Date.parse(event.time), id: event.id, what: `${textOf(event)} ${String(event['tenant'])}` }) === 2
          )
            throw new PermanentError('no');
        });
        await shop.start();
        await services.database.transaction((tx) => shop.schedule(tx, { ...timer, cron: hourly() }));
        await shop.advance(3 * hour);
        await shop.pause('work');
        await shop.advance(5 * hour);
        await shop.resume('work');
        await shop.advance(hour);
        expect(await services.database.transaction((tx) => shop.cancel(tx, 'report'))).to.equal(true);
        await shop.advance(2 * hour);
        const first = runs[0]?.time ?? NaN;
        expect(first % 60_000).to.equal(0);
        expect(runs.map(({ time }) => (time - first) / hour)).to.deep.equal([0, 1, 2, 7, 8]);
        expect(new Set(runs.map(({ id }) => id)).size).to.equal(5);
        expect([...new Set(runs.map(({ what }) => what))]).to.deep.equal(['a acme']);
        expect(await services.deadLetters('shop.work', 1)).to.deep.equal(['a rejected']);
        expect(await countOf(services, 'jobs')).to.equal(0);
      }),
    );

  it(
    "stays with ifExists: 'keep' and is erased, also during a run",
    withServices(async (services) => {
      const shop = services.open();
      const [started, end] = [gate(), gate()];
      shop.consumer('work').on('due', (event, tx) => (started.open(), end.opened.then(() => writeEffect(event, tx))));
      await shop.start();
      const set = (more: object) =>
        services.database.transaction((tx) => shop.schedule(tx, { ...timer, cron: { pattern: '* * * * * *' }, ...more }));
      await set({});
      await started.opened;
      await set({ ifExists: 'keep', extensions: { tenant: 'other' } });
      expect(await shop.erase({ extensions: { tenant: 'acme' } })).to.deep.equal({ deleted: 1, remaining: 0 });
      end.open();
      await shop.idle();
      expect([await services.effects(), await countOf(services, 'jobs')]).to.deep.equal([[], 0]);
    }),
  );

  it(
    'ends when its handler cancels it, and refuses invalid times',
    withServices(async (services) => {
      const shop = services.open();
      shop.consumer('work').on('due', (event, tx) => writeEffect(event, tx).then(() => shop.cancel(tx, 'report')));
      const set = (more: object) =>
        services.database.transaction((tx) => shop.schedule(tx, { ...timer, cron: hourly(), ...more }));
      await shop.start();
      await set({});
      await shop.advance(3 * hour);
      expect([await services.effects(), await countOf(services, 'jobs')]).to.deep.equal([['a'], 0]);
      const refused = {
        'cron: give only one': { inMs: 1 },
        'consumer: ': { consumer: undefined },
        'cron.pattern': { cron: { pattern: '61 * * * *' } },
        'cron.timeZone': { cron: { pattern: '* * * * *', timeZone: 'Mars' } },
        'ifExists: ': { ifExists: 'skip' },
      };
      for (const [message, more] of Object.entries(refused))
        expect(await set(more).catch(String)).to.include(`InvalidValue: ${message}`);
    }),
  );
});
