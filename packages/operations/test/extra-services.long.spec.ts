import { randomUUID } from 'node:crypto';
import { serviceNames } from '@ordermill/contracts/internal';
import type { JourneyResponse } from '@ordermill/contracts/library';
import { createEventing, type Eventing, PermanentError } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase, testServerUrl } from '@ordermill/testbed/eventing';
import { freePort } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { databasesOn } from '../src/index.js';
import { shopWithOrderOf } from './finished-order.js';
import { openShopConsole, type ShopConsole } from './support.js';

describe('The console with EXTRA_SERVICES', () => {
  const subject = randomUUID();
  let pool: pg.Pool;
  let inventory: Eventing<pg.PoolClient>;
  let added: Readonly<Record<string, string>>;
  let ops: ShopConsole;

  before(async () => {
    const url = await createEmptyDatabase();
    pool = new pg.Pool({ connectionString: url });
    inventory = createEventing({ service: 'inventory', database: fromPg(pool), broker: 'postgres', onError: () => undefined });
    inventory.consumer('orders', { ordered: true }).on('inventory.counted', () => {
      throw new PermanentError('no such shelf');
    });
    await inventory.start();
    const tx = await pool.connect();
    await tx.query('begin');
    await inventory.publish(tx, { type: 'inventory.counted', subject, data: { email: 'ada@example.org', shelf: 7 } });
    await tx.query('commit');
    tx.release();
    await inventory.idle();
    const neverStarted = databasesOn(testServerUrl(), { EXTRA_SERVICES: 'never-started' })['never-started'] ?? '';
    added = { inventory: url, 'never-started': neverStarted };
    ops = await openShopConsole({ databases: added, broker: 'postgres' });
  });
  after(async () => {
    await Promise.all([ops.close(), inventory.stop()]);
    await pool.end();
  });

  it('reads the database of each service in the setting', () => {
    const databases = databasesOn('postgres://db/postgres?sslmode=require', { EXTRA_SERVICES: 'inventory, gift-cards' });
    expect(databases).to.have.keys(...serviceNames, 'inventory', 'gift-cards');
    expect(databases['gift-cards']).to.equal('postgres://db/ordermill_gift-cards?sslmode=require');
    expect(() => databasesOn('postgres://db', { EXTRA_SERVICES: 'Gift/Cards' })).to.throw(/EXTRA_SERVICES: .*not a valid name/);
  });

  it('shows their dead letters in queues, problems and journeys', async () => {
    const queues = (await ops.call<{ data: object[] }>('GET', '/queues')).body.data;
    expect(queues.filter((queue) => 'role' in queue && queue.role === 'dead letters')).to.containSubset([
      { service: 'inventory.orders', ready: 1 },
    ]);
    const problems = (await ops.call('GET', '/problems')).body['data'];
    expect(problems).to.containSubset([{ service: 'inventory.orders', code: 'subjects_held', severity: 'error' }]);
    const { events, unavailable } = (await ops.call<JourneyResponse>('GET', `/journeys/${subject}`)).body;
    expect(events[0]?.deliveries).to.containSubset([{ service: 'inventory.orders', status: 'dead' }]);
    expect(unavailable).to.deep.equal(['never-started']);
  });

  it('names a service without a database as unavailable in every list', async () => {
    const lists = `queues relay activity timers audit projections schedules consumers held-subjects refused-events replays sagas problems`;
    for (const list of [...lists.split(' '), 'dead-letters', 'dead-letters/groups']) {
      const { status, body } = await ops.call('GET', `/${list}`);
      expect([status, body['unavailable']], list).to.deep.equal([200, ['never-started']]);
    }
  });

  it('erases a user from their events, skips a missing database, and waits for one that is down', async () => {
    const databases = { ...(await shopWithOrderOf('ada', subject)), ...added };
    const erase = async (more: Readonly<Record<string, string>> = {}) => {
      const shop = await openShopConsole({ databases: { ...databases, ...more }, broker: 'postgres' });
      const { body } = await shop.call('DELETE', '/users/ada');
      await shop.close();
      return body;
    };
    expect((await erase())['detail']).to.include('Redrive or discard these dead letters first: inventory.orders.');
    await ops.call('POST', '/dead-letters/discard', { service: 'inventory.orders' });
    // The erasure waits for the archive to handle newer events, and no archive runs here.
    await pool.query(`update eventing.event_log set appended_at = now() - interval '1 year'`);

    const down = await erase({ mail: `postgres://127.0.0.1:${await freePort()}/none` });
    expect(down['detail']).to.include('The database of mail may hold events about the user');
    expect(await erase()).to.deep.equal({ orders: 1, uncoveredServices: ['inventory'] });
    expect((await pool.query('select data from eventing.event_log')).rows).to.deep.equal([
      { data: { email: 'erased', shelf: 7 } },
    ]);
  });
});
