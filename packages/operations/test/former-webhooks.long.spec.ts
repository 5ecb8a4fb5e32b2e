import { randomUUID } from 'node:crypto';
import { createEventing } from '@ordermill/eventing';
import { databaseOfUrl } from '@ordermill/eventing/internal';
import { fromPg } from '@ordermill/eventing/pg';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { shopWithOrderOf } from './finished-order.js';
import { openShopConsole } from './support.js';

describe('Erasure in a shop that has turned its webhooks off', () => {
  const closers: (() => Promise<unknown>)[] = [];
  after(() => Promise.all(closers.map((close) => close())));

  it('is refused while the database of that service has an undelivered event', async () => {
    const urls = await shopWithOrderOf('ada', randomUUID());
    const prefix = databaseOfUrl(urls['order'] ?? '');
    const server = new pg.Pool({ connectionString: testServerUrl() });
    closers.push(() => server.end());
    await server.query(`create database "${prefix}_order" template "${prefix}"`);
    const databases = { ...urls, order: new URL(`${prefix}_order`, testServerUrl()).href };
    await server.query(`create database "${prefix}_webhook"`);

    const pool = new pg.Pool({ connectionString: new URL(`${prefix}_webhook`, testServerUrl()).href });
    const webhook = createEventing({ service: 'webhook', database: fromPg(pool), broker: 'postgres', onError: () => undefined });
    closers.push(() => webhook.stop().then(() => pool.end()));
    webhook.consumer('deliveries', { ordered: true }).on('parcel.signed', () => {
      throw new Error('The receiver is down');
    });
    await webhook.start();
    const tx = await pool.connect();
    try {
      await tx.query('begin');
      await webhook.publish(tx, { type: 'parcel.signed', subject: 'order', data: { userId: 'ada' } });
      await tx.query('commit');
    } finally {
      tx.release();
    }
    await until(
      () => pool.query('select from eventing.held_subjects where error is not null'),
      ({ rowCount }) => rowCount === 1,
    );
    await webhook.stop();

    const ops = await openShopConsole({ databases, broker: 'none' });
    closers.push(() => ops.close());
    const erase = async () => (await ops.call('DELETE', '/users/ada')).body;
    expect((await erase())['detail']).to.include('undelivered ones may be about the user: webhook.deliveries');
    await pool.query('truncate eventing.held_events, eventing.held_subjects, eventing.jobs');
    expect(await erase()).to.deep.equal({ orders: 1 });
  });
});
