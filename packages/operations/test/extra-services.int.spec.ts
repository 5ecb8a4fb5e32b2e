import { randomUUID } from 'node:crypto';
import { type JourneyResponse, serviceNames } from '@ordermill/contracts';
import { createEventing, type Eventing, PermanentError } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase, testServerUrl } from '@ordermill/eventing/testing';
import { expect } from 'chai';
import pg from 'pg';
import { databasesOn } from '../src/index.js';
import { openShopConsole, type ShopConsole } from './support.js';

describe('The console with EXTRA_SERVICES', () => {
  const subject = randomUUID();
  let pool: pg.Pool;
  let inventory: Eventing<pg.PoolClient>;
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
    await inventory.publish(tx, { type: 'inventory.counted', subject, data: {} });
    await tx.query('commit');
    tx.release();
    await inventory.idle();
    const neverStarted = databasesOn(testServerUrl(), { EXTRA_SERVICES: 'never-started' })['never-started'] ?? '';
    ops = await openShopConsole({ databases: { inventory: url, 'never-started': neverStarted }, broker: 'postgres' });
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
    const lists = `relay activity timers audit projections schedules consumers held-subjects refused-events replays sagas problems`;
    for (const list of [...lists.split(' '), 'dead-letters', 'dead-letters/groups']) {
      const { status, body } = await ops.call('GET', `/${list}`);
      expect([status, body['unavailable']], list).to.deep.equal([200, ['never-started']]);
    }
  });
});
