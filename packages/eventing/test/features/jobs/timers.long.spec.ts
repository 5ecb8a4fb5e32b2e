import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { removeConsumer } from '../../../src/features.js';
import { PermanentError } from '../../../src/index.js';
import { countOf, gate, textOf, writeEffect } from '../../support/services.js';
import { untilOneWaits, withServices } from './support.js';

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
        await keep('ignored', 0);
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

  for (const consumer of [undefined, 'named']) {
    const kind = `${consumer ? 'with' : 'without'} a consumer`;
    const timerOf = (text: string, inMs: number) =>
      ({ consumer, key: 'sync', ifExists: 'keep', inMs, type: 'due', subject: 'a', data: { text } }) as const;

    it(
      `is not delayed by an open transaction that keeps it, and runs again for that one, ${kind}`,
      withServices(async (services) => {
        const shop = services.open();
        (consumer ? shop.consumer(consumer) : shop).on('due', writeEffect);
        await shop.prepare();
        await services.database.transaction((tx) => shop.schedule(tx, timerOf('first', 0)));
        await services.database.transaction(async (tx) => {
          await shop.schedule(tx, timerOf('second', 0));
          await shop.start();
          expect(await services.effects(1)).to.deep.equal(['first']);
        });
        expect(await services.effects(2)).to.deep.equal(['first', 'second']);
      }),
    );

    it(
      `follows the order of the calls in one transaction, ${kind}`,
      withServices(async (services) => {
        const shop = services.open();
        (consumer ? shop.consumer(consumer) : shop).on('due', writeEffect);
        await shop.start();
        const keep = (tx: pg.PoolClient, text: string) => shop.schedule(tx, timerOf(text, hour));
        const replace = (tx: pg.PoolClient, text: string) => shop.schedule(tx, { ...timerOf(text, hour), ifExists: 'replace' });
        const transactions: ((tx: pg.PoolClient) => Promise<unknown>)[] = [
          (tx) => keep(tx, 'kept').then(() => keep(tx, 'no')),
          (tx) => keep(tx, 'no').then(() => replace(tx, 'replaced')),
          (tx) => replace(tx, 'set first').then(() => keep(tx, 'no')),
          async (tx) => {
            await keep(tx, 'no');
            expect(await shop.cancel(tx, 'sync')).to.equal(true);
          },
        ];
        for (const work of transactions) {
          await services.database.transaction(work);
          await shop.advance(2 * hour);
        }
        expect(await services.effects()).to.deep.equal(['kept', 'replaced', 'set first']);
        expect(await countOf(services, 'timer_requests')).to.equal(0);
      }),
    );

    it(
      `takes its turn at the call, so that transactions which change keys in a fixed order do not deadlock, ${kind}`,
      withServices(async (services) => {
        const shop = services.open();
        (consumer ? shop.consumer(consumer) : shop).on('due', writeEffect);
        await shop.prepare();
        const keep = (tx: pg.PoolClient) => shop.schedule(tx, timerOf('kept', hour));
        const replace = (tx: pg.PoolClient) => shop.schedule(tx, { ...timerOf('replaced', hour), ifExists: 'replace' });
        const cancel = (tx: pg.PoolClient) => shop.cancel(tx, 'sync');
        for (const change of [keep, replace, cancel]) {
          let later: Promise<unknown> | undefined;
          await services.database.transaction(async (tx) => {
            await keep(tx);
            await shop.cancel(tx, 'other');
            later = services.database.transaction((other) => change(other).then(() => shop.cancel(other, 'other')));
            await untilOneWaits(services);
          });
          await later;
        }
        expect(await countOf(services, consumer ? 'jobs' : 'timers')).to.equal(0);
      }),
    );
  }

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
    'is not moved by advance while its group is being freed, which would hide its lane from later claims',
    withServices(async (services) => {
      const running = new Set<{ kind: string }>();
      const overlaps: string[] = [];
      const query: typeof services.database.query = async (statement) => {
        const kind = /claim_lanes|insert into eventing\.clock/.exec(statement.text)?.[0];
        if (!kind) return services.database.query(statement);
        for (const other of running) if (other.kind !== kind) overlaps.push(`${kind} during ${other.kind}`);
        const entry = { kind };
        running.add(entry);
        try {
          await sleep(100);
          return await services.database.query(statement);
        } finally {
          running.delete(entry);
        }
      };
      const shop = services.open({ database: { ...services.database, query } });
      // A paused consumer claims nothing, so it frees the group with a statement of its own.
      shop.consumer('work', { group: { by: 'tenant', concurrency: 1 } }).on('due', () => shop.pause('work'));
      await shop.start();
      await services.database.transaction((tx) => shop.schedule(tx, { ...timer, cron: hourly() }));
      for (let run = 0; run < 3; run += 1) {
        await shop.advance(hour);
        expect(overlaps).to.deep.equal([]);
        await shop.resume('work');
      }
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
      const filter = { extensions: { tenant: 'acme' } };
      expect(await shop.erase(filter)).to.deep.equal({ deleted: 0, remaining: 1 });
      end.open();
      await until(async () => (await countOf(services, 'jobs')) === 0);
      expect([await services.effects(), (await shop.erase(filter)).remaining]).to.deep.equal([['a'], 0]);
    }),
  );

  for (const [state, group] of ['is due', 'waits for a retry', 'is running'].flatMap((one) => [[one], [one, 'tenant']]))
    it(
      `keeps a run that ${state} when it is set again with the same pattern, and takes the new data, ${group ? 'with' : 'without'} groups`,
      withServices(async (services) => {
        const shop = services.open();
        const cron = hourly();
        const set = (text: string) =>
          services.database.transaction((tx) => shop.schedule(tx, { ...timer, cron, data: { text, id: 'x', time: 'y' } }));
        const runs: { time: number; text: string }[] = [];
        const options = { retry: { attempts: 1, delays: [hour / 10] }, ...(group && { group: { by: group, concurrency: 1 } }) };
        shop.consumer('work', options).on('due', async (event) => {
          const isFirst = runs.push({ time: Date.parse(event.time), text: textOf(event) }) === 1;
          expect(event.data).to.include({ id: 'x', time: 'y' });
          if (isFirst && state === 'is running') await set('new');
          if (isFirst && state !== 'is due') throw new Error('no');
        });
        await shop.start();
        await set('old');
        if (state === 'is due') await shop.pause('work');
        await shop.advance(hour / 2 + 60_000);
        if (state !== 'is running') await set('new');
        await shop.resume('work');
        await shop.advance(hour);
        const seen = runs.map(({ time, text }) => `${(time - (runs[0]?.time ?? NaN)) / hour} ${text}`);
        expect(seen).to.deep.equal([...(state === 'is due' ? [] : ['0 old']), '0 new', '1 new']);
      }),
    );

  it(
    'drops a due run when it is set again with another zone',
    withServices(async (services) => {
      const shop = services.open();
      shop.consumer('work').on('due', writeEffect);
      const { pattern } = hourly();
      const set = (timeZone: string) =>
        services.database.transaction((tx) => shop.schedule(tx, { ...timer, cron: { pattern, timeZone } }));
      await shop.start();
      await set('UTC');
      await shop.pause('work');
      await shop.advance(0.75 * hour);
      await set('Europe/Berlin');
      await shop.resume('work');
      await shop.idle();
      expect(await services.effects()).to.deep.equal([]);
    }),
  );

  it(
    'is cancelled, replaced or kept by a call that meets the change to its next run',
    withServices(async (services) => {
      const shop = services.open();
      await shop.prepare();
      const once = { ...timer, inMs: hour };
      const calls: [call: (tx: pg.PoolClient) => Promise<unknown>, stored: number[]][] = [
        [(tx) => shop.cancel(tx, 'report'), [0, 0]],
        [(tx) => shop.schedule(tx, { ...once, consumer: undefined }), [0, 1]],
        [(tx) => shop.schedule(tx, { ...once, consumer: undefined, ifExists: 'keep' }), [1, 0]],
      ];
      for (const [call, stored] of calls) {
        await services.database.transaction((tx) => shop.schedule(tx, { ...timer, cron: hourly() }));
        let calling: Promise<unknown> | undefined;
        await services.database.transaction(async (tx) => {
          await tx.query(`select eventing.replace_run(id, gen_random_uuid(), 0, '') from eventing.jobs`);
          calling = services.database.transaction(call);
          await untilOneWaits(services);
        });
        await calling;
        expect([await countOf(services, 'jobs'), await countOf(services, 'timers')]).to.deep.equal(stored);
      }
    }),
  );

  it(
    "keeps repeating when its own handler sets its key with ifExists: 'keep'",
    withServices(async (services) => {
      const shop = services.open();
      shop.consumer('work').on('due', async (event, tx) => {
        await writeEffect(event, tx);
        await shop.schedule(tx, { ...timer, inMs: 100 * hour, ifExists: 'keep' });
      });
      await shop.start();
      await services.database.transaction((tx) => shop.schedule(tx, { ...timer, cron: hourly() }));
      for (let run = 0; run < 3; run += 1) await shop.advance(hour);
      expect([await services.effects(), await countOf(services, 'jobs')]).to.deep.equal([['a', 'a', 'a'], 1]);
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

describe('A waiting timer', () => {
  for (const consumer of [undefined, 'named'])
    it(
      `prevents the removal of its subscription, ${consumer ? 'with' : 'without'} a consumer`,
      withServices(async (services) => {
        const shop = services.open();
        (consumer ? shop.consumer(consumer) : shop).on('due', writeEffect);
        await shop.start();
        await services.database.transaction((tx) =>
          shop.schedule(tx, { consumer, key: 'a', inMs: hour, type: 'due', subject: 'a', data: {} }),
        );
        await shop.stop();
        const name = consumer ? 'shop.named' : 'shop';
        for (const pattern of ['due', undefined])
          expect(await removeConsumer(services.database, name, { pattern }).catch(String)).to.include(`waiting for ${name}: 1`);
        expect(await removeConsumer(services.database, name, { force: true })).to.equal(1);
        expect((await countOf(services, 'jobs')) + (await countOf(services, 'timers'))).to.equal(0);
      }),
    );
});
