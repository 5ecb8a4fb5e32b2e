import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import type { CloudEvent, DatabaseClient } from '../../../src/index.js';
import { countOf, gate, textOf, transports, writeEffect } from '../../support/services.js';
import { numbered, withServices } from './support.js';

const filter = { extensions: { tenant: 'ann' } };
const eventOf = (text: string, tenant = 'ann') => ({ type: 'thing.made', subject: 's', data: { text }, extensions: { tenant } });

describe('erase, while work continues,', () => {
  const kinds = [
    ...transports.flatMap((transport) =>
      [{}, { ordered: true }, { transaction: false }].map((options) => ({ transport, options, isTimer: false })),
    ),
    ...[undefined, {}, { transaction: false }].map((options) => ({ transport: transports[1], options, isTimer: true })),
  ];

  for (const { transport, options, isTimer } of kinds)
    it(
      `lets only the running one of the ${isTimer ? 'timers' : 'events'} finish, with ${JSON.stringify(options)} ${transport}`,
      withServices(async (services) => {
        const settings = { concurrency: 1, prefetch: 10 };
        const shop = services.open(settings);
        const [calls, end] = [[] as string[], gate()];
        const begin = (event: CloudEvent): Promise<void> => {
          calls.push(textOf(event));
          return end.opened;
        };
        const consumer = options && 'work';
        const isDetached = options !== undefined && 'transaction' in options;
        if (isDetached)
          shop
            .consumer('work', { ...settings, transaction: false })
            .on('thing.made', (event, { transaction }) => begin(event).then(() => transaction((tx) => writeEffect(event, tx))));
        else
          (options ? shop.consumer('work', { ...settings, ...(options as object) }) : shop).on('thing.made', (event, tx) =>
            begin(event).then(() => writeEffect(event, tx)),
          );
        await shop.start();
        const events = [...numbered('ann', 5).map((text) => eventOf(text)), eventOf('bob', 'bob')];
        await services.database.transaction(async (tx) => {
          if (!isTimer) return shop.publish(tx, events);
          for (const [index, event] of events.entries())
            await shop.schedule(tx, { ...event, consumer, key: `${index}`, at: new Date(index) });
        });
        await until(() => calls.length === 1);
        const { remaining } = await shop.erase(filter);
        // A handler without a transaction leaves no trace in the database, unless its queue is there.
        if (transport === 'on PostgreSQL' || !isDetached) expect(remaining).to.be.above(0);
        end.open();
        expect([await services.effects(2), calls]).to.deep.equal([
          ['ann0', 'bob'],
          ['ann0', 'bob'],
        ]);
        await until(async () => (await shop.erase(filter)).remaining === 0);
        expect(services.errors.all).to.deep.equal([]);
      }, transport),
    );

  it(
    'lets a running saga receive the event that ends it',
    withServices(async (services) => {
      const shop = services.open();
      const saga = shop
        .saga('saga', { steps: ['waiting'] })
        .start('thing.made', (_, begin) => begin('waiting'))
        .on('waiting', 'thing.ended', (_, running) => running.done());
      await shop.start();
      await services.publish(shop, ['a']);
      await shop.idle();
      await shop.stop();
      await services.publish(shop, ['a'], 'thing.ended');
      await shop.erase({ subject: 'a' });
      await shop.start();
      await shop.idle();
      expect(await saga.get('a')).to.include({ step: 'done' });
    }),
  );

  for (const next of ['an event', 'a timer'])
    it(
      `counts ${next} that a handler stores behind the sweep`,
      withServices(async (services) => {
        const worker = services.open();
        const [started, end] = [gate(), gate()];
        worker.consumer('work').on('thing.made', async (_, tx) => {
          started.open();
          await end.opened;
          const step = { ...eventOf('next'), type: 'thing.continued' };
          await (next === 'an event' ? worker.publish(tx, step) : worker.schedule(tx, { ...step, key: 'next', inMs: 3_600_000 }));
        });
        await worker.start();
        await services.database.transaction((tx) => worker.publish(tx, eventOf('first')));
        await started.opened;
        await services.pool.query('delete from eventing.event_log');
        // The handler ends just before the sweep reaches its row.
        const query: DatabaseClient<pg.PoolClient>['query'] = async (statement) => {
          if (statement.text.includes('delete from eventing.jobs')) {
            end.open();
            await until(async () => (await countOf(services, 'jobs')) === 0);
          }
          return services.database.query(statement);
        };
        const web = services.open({ database: { ...services.database, query } });
        expect(await web.erase(filter)).to.deep.equal({ deleted: 0, remaining: 1 });
      }),
    );
});
