import { until } from '@ordermill/testbed';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { CompiledQuery, type DatabaseConnection, PostgresDriver } from 'kysely';
import pg from 'pg';
import sinon from 'sinon';
import { fromPg } from '../../src/clients/pg.js';
import { LogSignal } from '../../src/outbox/log-signal.js';
import * as services from '../support/client-services.js';
import { Services, writeEffect } from '../support/services.js';
import { behavesAsDatabaseClient } from './behaviour.js';
import { survivesKills } from './kills.js';
import type { Service } from './service.js';

const module = new URL('../support/client-services.js', import.meta.url).href;

describe('database clients', () => {
  for (const [name, connect] of Object.entries(services))
    behavesAsDatabaseClient(name, connect as (url: string) => Promise<Service<unknown>>, {
      withConsumers: true,
    });

  // clients.long.spec.ts kills processes with the other clients.
  survivesKills('onPg', { module, name: 'onPg' });

  describe('before pg 8.21', () => {
    const prototype = pg.Client.prototype as { getTransactionStatus?: unknown };
    const { getTransactionStatus } = prototype;
    before(() => delete prototype.getTransactionStatus);
    after(() => (prototype.getTransactionStatus = getTransactionStatus));

    behavesAsDatabaseClient('onPg', services.onPg);
  });

  describe('before Kysely 0.29.8', () => {
    const prototype = PostgresDriver.prototype as { commitTransaction: unknown };
    const { commitTransaction } = prototype;
    before(() => {
      prototype.commitTransaction = async (connection: DatabaseConnection) =>
        void (await connection.executeQuery(CompiledQuery.raw('commit')));
    });
    after(() => (prototype.commitTransaction = commitTransaction));

    behavesAsDatabaseClient('onKysely', services.onKysely);
  });
});

describe('fromPg', () => {
  it('reports the end of a transaction, but not that of a savepoint, with one listener for all wrappers of a client', async () => {
    const pool = new pg.Pool({ connectionString: testServerUrl(), max: 1 });
    const database = fromPg(pool);
    const tx = await pool.connect();
    const listeners = () => (tx as unknown as pg.Client).connection.listenerCount('readyForQuery');
    const own = listeners();
    for (const last of ['commit', 'rollback']) {
      expect(database.endOf?.(tx)).to.equal(undefined);
      await tx.query('begin');
      let ended = 0;
      const ends = Array.from({ length: 20 }, async () => {
        await database.endOf?.(Object.create(tx) as pg.PoolClient);
        ended += 1;
      });
      await tx.query('savepoint one');
      await tx.query('select 1 / 0').catch(() => undefined);
      await tx.query('rollback to one');
      expect([ended, listeners()]).to.deep.equal([0, own + 1]);
      await tx.query(last);
      await Promise.all(ends);
      expect(listeners()).to.equal(own);
    }
    tx.release();
    await pool.end();
  });

  it('wakes the relay after the commit, and not before', async function () {
    const system = await Services.create(this);
    const eventing = system.open().on('thing.*', writeEffect);
    await eventing.start();
    await system.publish(eventing, ['a']);
    await eventing.idle(); // the relay leads
    const notifyOf = sinon.spy(LogSignal.prototype, 'notifyOf');
    try {
      await system.database.transaction(async (tx) => {
        await eventing.publish(tx, { type: 'thing.made', subject: 'b', data: { text: 'b' } });
        await tx.query('select 1');
        expect(notifyOf.args).to.deep.equal([]);
      });
      expect(await system.effects(2)).to.deep.equal(['a', 'b']);
      expect(notifyOf.args.map(([{ isOpen }]) => isOpen)).to.deep.equal([false]);
    } finally {
      notifyOf.restore();
      await system.close();
    }
  });

  it('gives the pool no error when the server has ended a connection that was abandoned', async () => {
    const pool = new pg.Pool({ connectionString: testServerUrl() });
    const errors: unknown[] = [];
    pool.on('error', (error) => errors.push(error));
    const tx = await pool.connect();
    const { rows } = await tx.query<{ pid: number }>('select pg_backend_pid() as pid');
    const pids = rows.map(({ pid }) => pid);
    // The server's last message is read only after the release.
    const { stream } = (tx as unknown as pg.Client).connection;
    stream.pause();
    await pool.query('select pg_terminate_backend($1)', pids);
    await until(() => stream.readableLength > 0);
    const closed = new Promise((resolve) => stream.once('close', resolve));
    await fromPg(pool).abandon?.(tx, Promise.resolve());
    tx.release();
    stream.resume();
    await closed;
    await pool.end();
    expect(errors).to.deep.equal([]);
  });

  it('keeps its connection after an SQL error', async () => {
    const pool = new pg.Pool({ connectionString: testServerUrl(), max: 1 });
    const database = fromPg(pool);
    const backend = () => database.query({ text: 'select pg_backend_pid() as pid' });
    const before = await backend();
    await database.query({ text: 'select 1 / 0 as x' }).catch(() => undefined);
    await database.transaction((tx) => tx.query('select 1 / 0 as x')).catch(() => undefined);
    expect(await backend()).to.deep.equal(before);
    await pool.end();
  });
});
