import Module from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { programOrSkip, startPgbouncer, until } from '@ordermill/testbed';
import { TcpProxy } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import sinon from 'sinon';
import { fromPg } from '../../src/clients/pg.js';
import { Signal } from '../../src/core/background.js';
import { createEventing, type DatabaseClient, type Statement } from '../../src/index.js';
import { LogSignal } from '../../src/outbox/log-signal.js';
import { onKnex } from '../support/client-services.js';
import { PostgresCluster } from '../support/postgres-cluster.js';
import { Services, subjects, transports, writeEffect } from '../support/services.js';

const type = 'thing.made';

/** Its polls for queues and timers find nothing. A follower also never gets the lease. */
const withoutPolls = <Tx>(database: DatabaseClient<Tx>, role?: 'follower'): DatabaseClient<Tx> => ({
  ...database,
  query: (statement) => {
    if (statement.name?.startsWith('poll')) return Promise.resolve([]);
    if (role && statement.name === 'lead-relay') return Promise.resolve([{ leader: null, origin: null }] as never[]);
    return database.query(statement);
  },
});

/** Records the statements on the connection for wake-ups, and how often it is opened. */
const recording = <Tx>(database: DatabaseClient<Tx>) => {
  const seen = { statements: [] as string[], opened: 0, closed: 0 };
  const openConnection: DatabaseClient['openConnection'] = (events) => {
    const connection = database.openConnection?.(events);
    if (!connection) throw new Error('the client opens no connection');
    seen.opened += 1;
    return {
      query: (statement) => (seen.statements.push(statement.text), connection.query(statement)),
      get processId() {
        return connection.processId;
      },
      close: () => ((seen.closed += 1), connection.close()),
    };
  };
  return { seen, database: { ...database, openConnection } };
};

describe('wake-ups', () => {
  let services: Services;
  const ends: (() => Promise<unknown>)[] = [];

  afterEach(async () => {
    sinon.restore();
    await services.close();
    for (const end of ends.splice(0).toReversed()) await end();
  });

  const poolOf = (config: pg.PoolConfig): pg.Pool => {
    const pool = new pg.Pool(config);
    ends.push(() => pool.end());
    return pool;
  };

  /** The sessions that have last run LISTEN. */
  const listeners = async (): Promise<number[]> => {
    const text = `select pid from pg_stat_activity where datname = current_database() and query like 'listen %' and state = 'idle'`;
    return (await services.pool.query<{ pid: number }>(text)).rows.map(({ pid }) => pid);
  };

  /** Starts the leader of `shop`, which reads its log only when it is woken, and resolves when it waits. */
  const startLeader = async (options: Parameters<Services['open']>[0] = {}): Promise<void> => {
    const waits = sinon.stub(LogSignal.prototype, 'wait').callsFake(function (this: LogSignal) {
      return Signal.prototype.wait.call(this, 3_600_000);
    });
    const before = await listeners();
    await services.open(options).start();
    await until(async () => waits.called && (await listeners()).length > before.length);
  };

  const startWorker = async (options: Parameters<Services['open']>[0] = {}) => {
    const worker = services.open({ service: 'billing', database: withoutPolls(services.database), ...options });
    await worker.on(type, writeEffect).start();
    return worker;
  };

  for (const transport of transports.slice(1))
    it(`take an event from a follower to the leader and to a handler, ${transport}`, async function () {
      services = await Services.create(this, transport);
      const { seen, database } = recording(services.database);
      await startLeader({ database });
      await startWorker();
      const follower = services.open({ database: withoutPolls(services.database, 'follower') });
      await follower.start();
      await services.publish(follower, ['a1']);
      expect(await services.effects(1)).to.deep.equal(['a1']);
      expect(services.errors.all).to.deep.equal([]);
      const wakeups = seen.statements.filter((text) => text.includes('pg_notify') && text.includes('wakeup'));
      expect(wakeups, 'the statement that copies the event also notifies').to.deep.equal([]);
    });

  it('wait for the commit of a client that cannot tell it, with `listen`', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    await startLeader();
    await startWorker({ listen: services.url });
    const knex = onKnex(services.url);
    const { namespace, url: listen } = services;
    const database = withoutPolls(knex.database, 'follower');
    const follower = createEventing({ service: 'shop', namespace, broker: 'postgres', database, listen });
    ends.push(() => follower.stop().then(() => knex.close()));
    await follower.start();
    await database.transaction(async (tx) => {
      await follower.publish(tx, { type, subject: 'a', data: { text: 'a1' } });
      await tx.raw('select pg_sleep(0.1)');
    });
    expect(await services.effects(1)).to.deep.equal(['a1']);
  });

  it('fire the timer of an instance without handlers, also without a broker', async function () {
    services = await Services.create(this);
    await startWorker({ service: 'shop' });
    const web = services.open();
    await web.start();
    const timer = { key: 'k', at: new Date(Date.now() + 100), type, subject: 'a', data: { text: 'a1' } };
    await services.database.transaction((tx) => web.schedule(tx, timer));
    expect(await services.effects(1)).to.deep.equal(['a1']);
  });

  it('are merged, and come from one connection that exists from start() to stop()', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    await startLeader();
    await startWorker();
    const { seen, database } = recording(withoutPolls(services.database, 'follower'));
    const follower = services.open({ database });
    await follower.status();
    expect(seen.opened).to.equal(0);
    await follower.start();
    await database.transaction(async (tx) => {
      for (const text of subjects(20)) await follower.publish(tx, { type, subject: text, data: { text } });
    });
    await services.effects(20);
    await follower.stop();
    expect(seen.statements.filter((text) => text.includes('pg_notify') && text.includes('wakeup'))).to.have.length.within(1, 3);
    expect(seen).to.include({ opened: 1, closed: 1 });
  });

  it("use their own connection if the pool's role may not notify", async function () {
    services = await Services.create(this, 'on PostgreSQL');
    await startWorker();
    const role = services.namespace;
    await services.pool.query(`create role ${role}; grant usage on schema eventing to ${role};
      grant all on all tables in schema eventing to ${role}; revoke execute on function pg_notify from public`);
    const database = fromPg(poolOf({ connectionString: services.url, options: `-c role=${role}` }));
    const shop = services.open({ database, listen: services.url });
    await shop.start();
    await services.publish(shop, ['a1']);
    expect(await services.effects(1)).to.deep.equal(['a1']);
    expect(services.errors.all).to.deep.equal([]);
  });

  it("do not stop publishing while another program's notifying commit is stuck", async function () {
    programOrSkip(this, 'initdb');
    services = await Services.create(this, 'on PostgreSQL');
    const cluster = await PostgresCluster.create();
    ends.push(() => cluster.remove());
    await cluster.configure({ synchronous_standby_names: 'absent', synchronous_commit: 'local' });
    const pool = poolOf({ connectionString: (await cluster.start()).url });
    await pool.query('create table other (n integer)');
    const database = fromPg(pool);
    let handled = 0;
    const shop = services.open({ database }).on(type, () => void (handled += 1));
    await shop.start();
    const stuck = pool.query('begin; set local synchronous_commit = on; insert into other values (1); notify other; commit');
    const waiting = `from pg_stat_activity where wait_event = 'SyncRep'`;
    try {
      await until(async () => (await pool.query(`select ${waiting}`)).rowCount === 1);
      await database.transaction((tx) => shop.publish(tx, { type, subject: 'a', data: {} }));
      await until(() => handled > 0);
    } finally {
      await pool.query(`select pg_cancel_backend(pid) ${waiting}`);
      await stuck;
    }
    expect(handled).to.equal(1);
  });

  it('open no connection with `listen: false`, and refuse an invalid URL', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const { seen, database } = recording(services.database);
    await services.open({ database, listen: false }).start();
    expect(seen.opened).to.equal(0);
    for (const listen of [true, 'localhost', 'amqp://localhost'])
      expect(() => services.open({ listen: listen as string })).to.throw('listen: must be false, or a URL');
  });

  it('refuse to start with `listen` when the package pg is missing', async function () {
    services = await Services.create(this);
    sinon.stub(Module.prototype, 'require').callThrough().withArgs('pg').throws(new Error("Cannot find module 'pg'"));
    const error = await services.open({ listen: services.url }).start().catch(String);
    expect(error).to.equal('Error: listen: needs the package pg. Run: npm install pg');
  });

  it('log in as the pool does, and again after the connection was ended', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const { hostname: host, port, username: user, password } = new URL(services.url);
    const pool = poolOf({ host, port: Number(port), user, database: services.namespace, password: () => password });
    await startWorker({ database: withoutPolls(fromPg(pool)) });
    await until(async () => (await listeners()).length === 1);
    const [first] = await listeners();
    await services.pool.query('select pg_terminate_backend($1)', [first]);
    await until(async () => (await listeners()).some((pid) => pid !== first));
    const shop = services.open();
    await shop.start();
    await services.publish(shop, ['a1']);
    expect(await services.effects(1)).to.deep.equal(['a1']);
    expect(services.errors.all).to.deep.equal([]);
  });

  describe('on a faulty connection', () => {
    const throughProxy = async (test: Mocha.Context) => {
      services = await Services.create(test, 'on PostgreSQL');
      const proxy = await TcpProxy.listen(Number(new URL(services.url).port));
      ends.push(() => proxy.close());
      const url = Object.assign(new URL(services.url), { port: proxy.port }).href;
      const { seen, database } = recording(fromPg(poolOf({ connectionString: url })));
      const worker = services.open({
        service: 'billing',
        database: { ...services.database, openConnection: database.openConnection },
      });
      return { proxy, seen, worker: worker.on(type, writeEffect) };
    };

    it('leave the work to polls while it is refused, and report that once', async function () {
      const { proxy, seen, worker } = await throughProxy(this);
      proxy.refuse();
      await worker.start();
      await services.publish(worker, ['a1']);
      await services.effects(1);
      await until(() => seen.closed >= 5);
      proxy.accept();
      await until(async () => (await listeners()).length === 1);
      expect(services.errors.all).to.have.length(1);
      expect(services.errors.all[0]).to.contain('The connection for wake-ups failed');
    });

    it('replace it when it is silent, and stop while the next one hangs', async function () {
      const { proxy, seen, worker } = await throughProxy(this);
      await worker.start();
      await until(async () => (await listeners()).length === 1);
      proxy.freeze();
      await services.publish(worker, ['a1']);
      await services.effects(1);
      await until(() => seen.opened === 2);
      await worker.stop();
      expect(seen.closed).to.equal(seen.opened);
    });
  });

  it('do not listen behind PgBouncer in transaction mode, and do in session mode', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    programOrSkip(this, 'pgbouncer');
    const pgbouncer = await startPgbouncer(services.url);
    ends.push(pgbouncer.stop);
    const { seen, database } = recording(fromPg(poolOf({ connectionString: pgbouncer.urlOf('transaction') })));
    const shop = services.open({ database }).on(type, writeEffect);
    await shop.start();
    await startWorker({ listen: pgbouncer.urlOf('session') });
    await until(async () => (await listeners()).length === 1 && seen.closed === 1);
    await services.publish(shop, ['a1']);
    expect(await services.effects(2)).to.deep.equal(['a1', 'a1']);
    expect(seen.statements.filter((text) => text.startsWith('listen'))).to.deep.equal([]);
    expect(services.errors.all).to.deep.equal([]);
    await services.open({ service: 'mail', listen: pgbouncer.urlOf('transaction') }).start();
    await until(() => services.errors.all.length > 0);
    expect(services.errors.all[0]).to.contain('pooler in transaction mode');
  });

  it('keep an idle process with 50 consumers at 5 statements a second', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const { seen, database } = recording(services.database);
    const query = (statement: Statement) => (seen.statements.push(statement.text), database.query<never>(statement));
    const eventing = services.open({ database: { ...database, query } });
    for (let n = 0; n < 50; n += 1) eventing.consumer(`c${n}`, { ordered: n % 2 === 0 }).on(type, writeEffect);
    await eventing.start();
    const polls = (): number => seen.statements.filter((text) => text.includes('with ordinality first')).length;
    await until(() => polls() >= 3);
    const [before, began] = [seen.statements.length, performance.now()];
    await sleep(5_000);
    const statements = seen.statements.slice(before);
    expect(statements.length / ((performance.now() - began) / 1_000), statements.join('\n')).to.be.within(0.1, 5);
  });
});
