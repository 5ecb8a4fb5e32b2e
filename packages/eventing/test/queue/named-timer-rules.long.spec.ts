import { setImmediate as nextTurn } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { z } from 'zod';
import { createEventing, type DatabaseClient, type Eventing, InvalidValue } from '../../src/index.js';
import { gate, Services, subjects, textOf, writeEffect } from '../support/services.js';
import { hour, listNamedTimers, once, setTimers, timer, timerKeys, withHandler } from './mail-timers.js';

describe('A timer of a named consumer', () => {
  let services: Services;
  let shop: Eventing<pg.PoolClient>;
  afterEach(() => services.close());

  const set = (...timers: ReturnType<typeof timer>[]) => setTimers(services, shop, ...timers);
  const keys = () => timerKeys(services);
  const cancel = (key: string): Promise<boolean> => services.database.transaction((tx) => shop.cancel(tx, key));
  const untilClaimed = (count: number): Promise<void> =>
    until(async () => (await listNamedTimers(services)).filter(({ isRunning }) => isRunning).length === count);

  describe('on its own', () => {
    beforeEach(async function () {
      services = await Services.create(this, 'on PostgreSQL');
      shop = services.open();
    });

    it('shares its key with the timers of all consumers', async () => {
      for (const consumer of [shop, shop.consumer('mail'), shop.consumer('sms')]) consumer.on('mail.due', writeEffect);
      await shop.start();
      await set(timer('a1', hour, null), timer('b1', hour), timer('c1', hour), timer('d1', hour), timer('e1', hour, null));
      await set(timer('a2'), timer('b2', 0, null), timer('c2', 0, 'sms'));
      expect([await cancel('d'), await cancel('e'), await cancel('d')]).to.deep.equal([true, true, false]);
      await shop.idle();
      expect(await services.effects()).to.have.members(['a2', 'b2', 'c2']);
      for (const key of 'abc') expect(await cancel(key)).to.equal(false);
    });

    it('refuses a bad time, consumer or data, and writes nothing', async () => {
      const typed = createEventing({
        service: 'shop',
        database: services.database,
        events: { 'mail.due': z.object({ text: z.string() }) },
      });
      await shop.start();
      const refusals = {
        'inMs: give either': { at: new Date() },
        'inMs: must be': { inMs: Number.NaN },
        'inMs: must be a number': { inMs: '5' },
        'inMs: must be a number of': { inMs: 1e16 },
        'at: must be a Date': { inMs: undefined },
        'consumer: must be a name': { consumer: 'shop.mail' },
        'consumer: must be': { consumer: '' },
      };
      await services.database.transaction(async (tx) => {
        const errorOf = (setting: Promise<void>) => setting.catch((error: unknown) => error);
        for (const [message, fields] of Object.entries(refusals)) {
          const error = await errorOf(shop.schedule(tx, { ...timer('a1'), ...(fields as object) }));
          expect(error).to.be.instanceOf(InvalidValue).with.property('message').that.includes(message);
        }
        const bad = typed.schedule(tx, {
          consumer: 'mail',
          key: 'a',
          inMs: 0,
          type: 'mail.due',
          subject: 'a',
          // @ts-expect-error the schema wants text
          data: { text: 1 },
        });
        expect(await errorOf(bad)).to.be.instanceOf(InvalidValue);
      });
      expect(await keys()).to.deep.equal([]);
    });

    it('waits for a consumer that has never run, and shows', async () => {
      await shop.start();
      await set(timer('a1', -60_000, 'mial'), timer('b1', hour, 'later'));
      const { problems } = await shop.status();
      expect(problems.map(({ code }) => code)).to.deep.equal(['consumer_missing']);
      expect(problems[0]?.message).to.include('shop.mial');
    });

    it('has the retries of its consumer, ends as its dead letter, and is not decoded after a redrive', async () => {
      const attempts: number[] = [];
      const options = { retry: { attempts: 2, delays: [10] }, decode: () => ({ id: undefined, type: '', data: {} }) };
      shop.consumer('mail', options).on('mail.due', (event, tx, { attempt }) => {
        if (attempts.push(attempt) <= 4) throw new Error('no');
        return writeEffect(event, tx);
      });
      await shop.start();
      await set(timer('a1'));
      await shop.idle();
      expect([attempts, await services.deadLetters('shop.mail', 1), await keys()]).to.deep.equal([
        [1, 2, 3, 4],
        ['a exhausted'],
        [],
      ]);
      await services.pool.query(`insert into eventing.jobs (consumer, event_id, type, subject, body, envelope)
                                 select service, event_id, type, subject, body, envelope from eventing.dead_letters`);
      await shop.stop();
      await shop.start();
      expect(await services.effects(1)).to.deep.equal(['a1']);
    });

    it('can be set again and cancelled by its own handler', async () => {
      const results: boolean[] = [];
      shop.consumer('mail', { retry: once }).on('mail.due', async (event, tx) => {
        await writeEffect(event, tx);
        if (textOf(event) === 'a1') await shop.schedule(tx, timer('a2'));
        else results.push(await shop.cancel(tx, 'a'));
      });
      shop.consumer('sms', { transaction: false, retry: once }).on('mail.due', (event, { transaction }) =>
        transaction(async (tx) => {
          await writeEffect(event, tx);
          await (textOf(event) === 'b1' ? shop.schedule(tx, timer('b2', 0, 'sms')) : shop.cancel(tx, 'b'));
        }),
      );
      await shop.start();
      await set(timer('a1'), timer('b1', 0, 'sms'));
      await shop.idle();
      expect(await services.effects()).to.have.members(['a1', 'a2', 'b1', 'b2']);
      expect([results, services.errors.all]).to.deep.equal([[false], []]);
    });

    for (const transaction of [true, false] as const) {
      it(`does not begin when it was replaced or cancelled after its claim, with transaction: ${transaction}`, async () => {
        const [steps, { open: go, opened }] = [[] as string[], gate()];
        await withHandler(shop, transaction, steps, opened);
        await set(timer('a1', -3), timer('b1'), timer('c1'));
        await untilClaimed(3);
        await until(() => steps.length > 0);
        await set(timer('b2'));
        expect([await cancel('c'), await cancel('a')]).to.deep.equal([true, true]);
        go();
        await until(() => steps.includes('end b2'));
        await shop.idle();
        expect(steps).to.deep.equal(['begin a1', 'end a1', 'begin b2', 'end b2']);
        expect(await services.effects()).to.deep.equal(transaction ? ['b2'] : ['a1', 'b2']);
        expect(services.errors.all).to.deep.equal([]);
      });
    }

    it('holds up no other timer while a transaction has locked its row', async () => {
      const { open: go, opened } = gate();
      const begun: string[] = [];
      shop.consumer('mail', { transaction: false, retry: { attempts: 1, delays: [10] } }).on('mail.due', async (event) => {
        begun.push(textOf(event));
        await opened;
        if (event.subject.startsWith('bad')) throw new Error('no');
      });
      await shop.start();
      await set(timer('good1'), timer('bad1'));
      await until(() => begun.length === 2);
      const rollback = new Error('rollback');
      const locking = services.database.transaction(async (tx) => {
        await shop.schedule(tx, timer('good2'));
        await shop.cancel(tx, 'bad');
        go();
        await set(timer('other1'), timer('bad-other1'));
        await until(async () => (await keys()).length === 2);
        throw rollback;
      });
      expect(await locking.catch((error: unknown) => error)).to.equal(rollback);
      await shop.idle();
      expect(begun).to.have.members(['good1', 'bad1', 'bad1', 'other1', 'bad-other1', 'bad-other1']);
      expect(await services.deadLetters('shop.mail', 2)).to.deep.equal(['bad-other exhausted', 'bad exhausted']);
    });

    it('comes in batches of timers only, and a cancelled one costs the others nothing', async () => {
      const batches: string[][] = [];
      shop.consumer('mail', { concurrency: 1, ordered: true, retry: once }).onBatch('mail.due', async (events, tx) => {
        if (batches.push(events.map(textOf)) === 1) {
          await cancel('b');
          await services.publish(shop, ['x1', 'y1'], 'mail.due');
        }
        for (const event of events) await writeEffect(event, tx);
      });
      await shop.start();
      await set(timer('a1', -3), timer('b1', -2), timer('c1', -1));
      await shop.idle();
      expect(batches[0]).to.have.members(['a1', 'b1', 'c1']);
      expect(await services.effects()).to.have.members(['a1', 'c1', 'x1', 'y1']);
      expect(services.errors.all).to.deep.equal([]);
    });

    it('passes a backlog of events', async () => {
      const { open: go, opened } = gate();
      let calls = 0;
      // The database shows a claim before its answer has reached the worker.
      const answered = gate();
      const query: DatabaseClient['query'] = async <Row extends object>(statement: Parameters<DatabaseClient['query']>[0]) => {
        const rows = await services.database.query<Row>(statement);
        if (statement.name?.startsWith('claim') && JSON.stringify(rows).includes('"key":"a"')) answered.open();
        return rows;
      };
      shop = services.open({ database: { ...services.database, query } });
      shop.consumer('mail', { concurrency: 1, prefetch: 4 }).on('mail.due', async (event, tx) => {
        calls += 1;
        await opened;
        await writeEffect(event, tx);
      });
      await shop.start();
      await services.publish(shop, subjects(20), 'mail.due');
      await until(() => calls > 0);
      await set(timer('a1'));
      await answered.opened;
      await nextTurn();
      go();
      expect((await services.effects(21)).indexOf('a1')).to.be.below(4);
    });
  });
});
