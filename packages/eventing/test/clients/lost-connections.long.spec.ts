import { until } from '@ordermill/testbed';
import { createEmptyDatabase, TcpProxy } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { createEventing } from '../../src/index.js';
import { onDrizzle, onKnex, onKysely, onPg, onTypeOrm } from '../support/client-services.js';
import type { Connect } from './attempts.js';

const clients = { onPg, onTypeOrm, onKnex, onKysely, onDrizzle } as unknown as Record<string, Connect>;

describe('A connection that is lost without the server noticing', () => {
  const closing: (() => Promise<unknown>)[] = [];
  afterEach(async () => {
    for (const close of closing.splice(0).toReversed()) await close();
  });

  /** Resets the clients' ends of all connections at each statement for which `isLostAt` is true. */
  const loseAt = async (url: string, isLostAt: (text: string) => boolean): Promise<string> => {
    const proxy: TcpProxy = await TcpProxy.listen(Number(new URL(url).port), () => ({
      fromClient: (bytes) => {
        if (!isLostAt(bytes.toString('latin1'))) return [bytes];
        proxy.cutClients();
        return [];
      },
    }));
    closing.push(() => proxy.close());
    return Object.assign(new URL(url), { port: proxy.port }).href;
  };

  for (const [name, connect] of Object.entries(clients))
    it(`at the ROLLBACK of a failed handler leaves no locks behind, ${name}`, async () => {
      const url = await createEmptyDatabase();
      const admin = new pg.Pool({ connectionString: url });
      closing.push(() => admin.end());
      await admin.query('create table stock as select 10 as count');
      const state = { hasFailed: false, isLost: false };
      const isFirstRollback = (text: string) => state.hasFailed && !state.isLost && (state.isLost = /rollback/i.test(text));
      const service = await connect(await loseAt(url, isFirstRollback));
      closing.push(service.close);
      const eventing = createEventing({
        service: 'depot',
        database: service.database,
        broker: 'postgres',
        onError: () => undefined,
      });
      closing.push(() => eventing.stop());
      eventing.on('item.sold', async (_, tx) => {
        await service.run(tx, 'update stock set count = count - 1');
        if (state.hasFailed) return;
        state.hasFailed = true;
        throw new Error('as planned');
      });
      await eventing.start();
      await service.database.transaction((tx) => eventing.publish(tx, { type: 'item.sold', subject: 'a', data: {} }));
      await until(async () => (await admin.query('select from stock where count = 9')).rowCount === 1);
      expect(state.isLost).to.equal(true);
    });

  it("at the BEGIN of Drizzle's db.transaction() returns to the pool", async () => {
    let isFailing = true;
    const service = onDrizzle(await loseAt(await createEmptyDatabase(), (text) => isFailing && text.includes('begin')));
    const begin = () => service.begin(async (tx) => void (await service.run(tx, 'select')));
    const pool = (service.others['db'] as { $client: pg.Pool }).$client;
    expect(await begin().catch((error: unknown) => error)).to.be.an('error');
    expect(pool.totalCount).to.equal(0);
    isFailing = false;
    await begin();
    expect([pool.totalCount, pool.idleCount]).to.deep.equal([1, 1]);
    await service.close();
  });

  it("at the ROLLBACK of Drizzle's db.transaction(), which times out, is not used again", async () => {
    const service = onDrizzle(`${await createEmptyDatabase()}?query_timeout=300`);
    closing.push(service.close);
    const pool = (service.others['db'] as { $client: pg.Pool }).$client;
    const failureOf = (text: string) =>
      service.begin(async (tx) => void (await service.run(tx, text))).catch((error: unknown) => error);
    expect(await failureOf('select pg_sleep(20)')).to.be.an('error');
    expect(pool.totalCount).to.equal(0);
  });
});
