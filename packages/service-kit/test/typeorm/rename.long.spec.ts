import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Arrivals, createEmptyDatabase } from '@ordermill/testbed/eventing';
import { repository, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import type { MigrationInterface, QueryRunner } from 'typeorm';
import { defineTypeOrmService, type ShopEventing, type TypeOrmService, TypeOrmUnitOfWork } from '../../src/index.js';
import { bareService, failureOf, startHost, stopHosts } from '../support/host.js';

class Shelves1770000000000 implements MigrationInterface {
  up = (runner: QueryRunner) => runner.query('create table shelves (id text)');
  down = (runner: QueryRunner) => runner.query('drop table shelves');
}

describe('An added service that is renamed', () => {
  afterEach(stopHosts);

  for (const DATABASE_LAYOUT of ['separate', 'shared'])
    it(`is sent to the guide, whose SQL keeps its tables, timers, sagas and inbox in ${DATABASE_LAYOUT} databases`, async () => {
      const heard = new Arrivals<string>();
      let eventing!: ShopEventing;
      const named = (name: string) =>
        defineTypeOrmService({
          name,
          migrations: [Shelves1770000000000],
          adapters: (_get, own) => {
            eventing = own;
            own.on('shelf.due', ({ subject }) => heard.add(`timer ${subject}`));
            own.consumer('counts', { ordered: true }).on('shelf.due', ({ subject }) => heard.add(`timer ${subject}`));
            own
              .saga('refill', { steps: ['ordered'] })
              .start('shelf.emptied', (_event, begin) => begin('ordered', {}))
              .on('ordered', 'shelf.filled', ({ subject }, saga) => {
                heard.add(`early ${subject}`);
                return saga.done();
              });
          },
        });
      const [before, after] = [named('inventory'), named('stock')];
      const database = await createEmptyDatabase();
      const neighbours = DATABASE_LAYOUT === 'shared' ? [bareService('order')] : [];
      const startAs = (service: TypeOrmService) =>
        startHost([], { services: [...neighbours, service].map((module) => ({ module, database })), env: { DATABASE_LAYOUT } });
      const first = await startAs(before);
      const old = first.get(before, TypeOrmUnitOfWork);
      await old.run(async () => {
        await eventing.schedule(old.manager, { key: 'a', type: 'shelf.due', subject: 'a', data: {}, inMs: 3_600_000 });
        await eventing.schedule(old.manager, {
          key: 'b',
          type: 'shelf.due',
          subject: 'b',
          data: {},
          inMs: 3_600_000,
          consumer: 'counts',
        });
        await old.publish({ type: 'shelf.filled', subject: 'c', data: {} });
      });
      await until(async () => (await old.manager.query<unknown[]>('select from eventing.saga_events')).length > 0);
      await stopHosts();

      const start = () => startAs(after);
      expect(await failureOf(start)).to.match(
        /(belongs to the service 'inventory'|services inventory and stock).*renamed.*add-your-own-service.md#rename-a-service/,
      );

      const guide = await readFile(join(repository, 'docs/guides/extending/add-your-own-service.md'), 'utf8');
      const client = new pg.Client(database);
      await client.connect();
      await client.query(`create view eventing.handled_messages as select 'event-store' as service`);
      await client.query(/```sql\n(do [^`]+)```/.exec(guide)?.[1] ?? '');
      await client.query('update eventing.timers set due = now(); update eventing.jobs set due = now()');
      const inbox = await client.query('select distinct service from eventing.inbox');
      await client.end();
      expect(inbox.rows).to.deep.equal([{ service: 'stock.refill' }]);

      const renamed = (await start()).get(after, TypeOrmUnitOfWork);
      await renamed.run(() => renamed.publish({ type: 'shelf.emptied', subject: 'c', data: {} }));
      await heard.until((all) => all.length === 3);
      expect(heard.all).to.have.members(['timer a', 'timer b', 'early c']);
    });
});
