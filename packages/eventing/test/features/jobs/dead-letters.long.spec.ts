import { expect } from 'chai';
import type pg from 'pg';
import { z } from 'zod';
import { runScheduleNow } from '../../../src/features/cron/schedule-rows.js';
import { type DeadLetterHandler, PermanentError } from '../../../src/index.js';
import { moveLettersToJobs } from '../../../src/queue/dead-letters.js';
import { transports } from '../../support/services.js';
import { publish, withServices } from './support.js';

const fail = () => Promise.reject(new PermanentError('corrupt'));

const record =
  (name: string): DeadLetterHandler<pg.PoolClient> =>
  ({ subject }, tx, { reason, error }) =>
    tx.query('insert into effect (text) values ($1)', [`${name} ${subject} ${reason} ${error.slice(0, 7)}`]);

describe('onDeadLetter', () => {
  for (const transport of transports)
    it(
      `is called with a transaction, inside middleware, for every kind of consumer and of work, ${transport}`,
      withServices(async (services) => {
        const publisher = services.open({ service: 'other' });
        const shop = services.open({ events: { 'thing.typed': z.object({ count: z.number() }) } as never });
        const wrapped = new Set<string>();
        shop.use(({ consumer, tx }, next) => (tx && wrapped.add(consumer), next()));
        shop.on('thing.typed', fail).onDeadLetter(record('default'));
        shop.consumer('detached', { transaction: false }).on('thing.made', fail).onDeadLetter(record('detached'));
        shop.consumer('ordered', { ordered: true }).on('thing.made', fail).onDeadLetter(record('ordered'));
        shop
          .consumer('grouped', { group: { by: 'tenant' } })
          .on('thing.made', fail)
          .onDeadLetter(record('grouped'));
        shop.consumer('batches').onBatch('thing.made', fail).onDeadLetter(record('batches'));
        shop.consumer('cron').cron('nightly', { pattern: '0 0 29 2 *' }, fail).onDeadLetter(record('cron'));
        await shop.start();
        await publisher.start();
        await publish(services, shop, ['a', 'b']);
        await services.publish(publisher, ['c'], 'thing.typed');
        await services.database.transaction((tx) =>
          shop.schedule(tx, { consumer: 'detached', key: 't', inMs: 0, type: 'thing.made', subject: 't', data: {} }),
        );
        await runScheduleNow(services.database, 'shop.cron', 'nightly');
        const ofEvents = ['detached', 'ordered', 'grouped', 'batches'].flatMap((name) => [`${name} a`, `${name} b`]);
        expect(await services.effects(11)).to.have.members([
          ...[...ofEvents, 'detached t', 'cron nightly'].map((what) => `${what} rejected corrupt`),
          'default c invalid data of',
        ]);
        expect(await services.deadLetters('shop.grouped', 2)).to.have.members(['a rejected', 'b rejected']);
        expect([...wrapped]).to.include('shop.detached');
      }, transport),
    );

  it(
    'is retried until it succeeds, and takes effect once for each dead letter',
    withServices(async (services) => {
      const shop = services.open();
      let calls = 0;
      shop
        .consumer('work', { retry: { attempts: 1, delays: [] } })
        .on('thing.made', fail)
        .onDeadLetter(async (event, tx, context) => {
          await record('work')(event, tx, context);
          if ((calls += 1) < 4) throw new PermanentError('not yet');
        });
      await shop.start();
      await publish(services, shop, ['a']);
      await shop.advance(30_000);
      expect(calls).to.equal(3);
      await shop.advance(60_000);
      expect(await services.effects()).to.deep.equal(['work a rejected corrupt']);
      expect(services.errors.all.join()).to.match(
        /onDeadLetter.* in 1000 ms.*onDeadLetter.* in 10000 ms.*onDeadLetter.* in 60000 ms/,
      );
      // The same delivery fails again, as after a crash before its dead letter was stored.
      await services.pool.query(`
        insert into eventing.jobs (consumer, event_id, type, subject, body, envelope)
        select service, event_id, type, subject, body, envelope from eventing.dead_letters`);
      await shop.idle();
      expect(await services.effects()).to.have.length(1);
      const { rows } = await services.pool.query<{ id: string }>('select letter_id as id from eventing.dead_letters');
      await moveLettersToJobs(services.database, 'shop.work', [rows[0]?.id ?? '']);
      await shop.idle();
      expect(await services.effects()).to.have.length(2);
    }),
  );
});
