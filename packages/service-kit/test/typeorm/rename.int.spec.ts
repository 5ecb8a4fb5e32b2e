import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Arrivals } from '@ordermill/eventing/testing';
import { repository, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { defineTypeOrmService, type ShopEventing, TypeOrmUnitOfWork } from '../../src/index.js';
import { failureOf, startHost, stopHosts } from '../support/host.js';

describe('An added service that is renamed', () => {
  afterEach(stopHosts);

  it('is sent to the guide, whose SQL keeps its timers, sagas and inbox', async () => {
    const heard = new Arrivals<string>();
    let eventing!: ShopEventing;
    const named = (name: string) =>
      defineTypeOrmService({
        name,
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
    const first = await startHost([before]);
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

    const database = first.services[0]?.database ?? '';
    const start = () => startHost([], { services: [{ module: after, database }] });
    expect(await failureOf(start)).to.match(
      /belongs to the service 'inventory'.*renamed.*add-your-own-service.md#rename-a-service/,
    );

    const guide = await readFile(join(repository, 'docs/guides/extending/add-your-own-service.md'), 'utf8');
    const client = new pg.Client(database);
    await client.connect();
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
