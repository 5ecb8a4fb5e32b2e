import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { endLostTransactions } from '../../src/postgres/lost-instances.js';
import { gate, Services, writeEffect } from '../support/services.js';
import { settings, version } from './versions.js';

describe('Instances that share a database', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
  });
  afterEach(() => services.close());

  it('return to their own settings when a canary has gone', async () => {
    const [usual, canary] = [version(services, false, '0 1 * * *'), version(services, true, '0 2 * * *')];
    usual.consumer('lost', { trackJobs: true }).on('other.made', writeEffect);
    usual.consumer('tried').on('other.made', writeEffect);
    canary.consumer('lost', { retry: { delays: [7] } }).on('other.made', writeEffect);
    canary.consumer('tried', { trackJobs: true }).on('other.made', writeEffect);
    const consumers = async (condition: string) => {
      const text = `select consumer from eventing.consumers where ${condition} order by 1`;
      return (await services.pool.query<{ consumer: string }>(text)).rows.map(({ consumer }) => consumer).join();
    };
    await usual.start();
    await canary.start();
    expect(await settings(services)).to.deep.equal([1, '0 2 * * *']);
    expect(await consumers('results_ms > 0')).to.equal('shop.lost,shop.tried');
    await canary.stop();
    await until(async () => (await settings(services)).join() === '0,0 1 * * *');
    expect([await consumers('results_ms > 0'), await consumers(`ordered or delays = '[7]'`)]).to.deep.equal(['shop.lost', '']);
  });

  it('spare the transactions of one whose pool is full, whether they are idle or busy', async () => {
    const pool = new pg.Pool({ connectionString: services.url, max: 2 });
    const [worker, web] = [services.open({ database: fromPg(pool) }), services.open()];
    const end = gate();
    const blocker = await services.pool.connect();
    await blocker.query('begin; select pg_advisory_xact_lock(1)');
    let calls = 0;
    worker.on('thing.made', async (event, tx) => {
      calls += 1;
      await (event.subject === 'idle' ? end.opened : tx.query('select pg_advisory_xact_lock(1)'));
      await writeEffect(event, tx);
    });
    await web.start();
    await worker.start();
    await services.publish(web, ['idle', 'busy']);
    const text = `select from pg_stat_activity
                  where datname = current_database() and state = 'idle in transaction' and query_start > xact_start + interval '5 s'`;
    await until(async () => (await services.pool.query(text)).rowCount === 1);
    await endLostTransactions(services.database, 'shop', 5_000);
    end.open();
    await blocker.query('commit');
    blocker.release();
    expect([(await services.effects(2)).toSorted(), calls]).to.deep.equal([['busy', 'idle'], 2]);
    await worker.stop();
    await pool.end();
  });
});
