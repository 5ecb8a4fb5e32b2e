import { failEachStatement, programOrSkip, startPgbouncer, until } from '@ordermill/testbed';
import { Arrivals, createEmptyDatabase, TcpProxy, testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import type { QueryRunner } from 'typeorm';
import { fromPg } from '../../src/clients/pg.js';
import { Database, type Migration } from '../../src/event-sourcing/index.js';
import { migrateDatabase } from '../../src/postgres/migrate.js';
import { gate } from '../support/services.js';

const migration = (name: string, up: (runner: QueryRunner) => Promise<unknown>, transaction = true): Migration =>
  class {
    name = name;
    transaction = transaction;
    up = up;
    down = () => Promise.resolve();
  };

const createPrice = migration('CreatePrice1770000000000', (runner) => runner.query('create table price as select 100 as cents'));
const raisePrice = (before: (runner: QueryRunner) => Promise<unknown>, transaction = true) =>
  migration(
    'RaisePrice1770000000001',
    async (runner) => {
      await before(runner);
      await runner.query('update price set cents = cents + 10');
    },
    transaction,
  );

const open = (url: string, migrations: Migration[]): Promise<Database> =>
  Database.open({ url, name: new URL(url).pathname.slice(1), service: 'prices', entities: [], migrations, tuneSessions: false });

const failureOf = (work: Promise<unknown>): Promise<unknown> => work.catch((error: unknown) => error);

const lockHolder = `select pid from pg_locks where locktype = 'advisory' and objid = 1868000001 and granted
  and database = (select oid from pg_database where datname = current_database())`;

describe('A migration that is interrupted', () => {
  let url: string;
  let admin: pg.Client;
  let steps: Arrivals<string>;
  const closing: (() => Promise<unknown>)[] = [];
  beforeEach(async () => {
    url = await createEmptyDatabase();
    steps = new Arrivals<string>();
    admin = new pg.Client(url);
    await admin.connect();
  });
  afterEach(async () => {
    await admin.end();
    for (const close of closing.splice(0).toReversed()) await close();
  });

  const openReplica = async (migrations: Migration[], through = url): Promise<Database> => {
    const database = await open(through, [createPrice, ...migrations]);
    closing.push(() => database.close());
    return database;
  };
  const openProxy = async (target = url, intercept?: Parameters<typeof TcpProxy.listen>[1]) => {
    const proxy = await TcpProxy.listen(Number(new URL(target).port), intercept);
    closing.push(() => proxy.close());
    return { proxy, through: Object.assign(new URL(target), { port: proxy.port }).href };
  };
  const untilStep = (step: string) => steps.until((all) => all.includes(step));
  const readPrices = async () => (await admin.query<{ cents: number }>('table price')).rows.map(({ cents }) => cents);
  const waitFor = (step: string) => async (runner: QueryRunner) => {
    await runner.query('select');
    steps.add('began');
    await untilStep(step);
  };
  const loseLock = async () => {
    await admin.query(`select pg_terminate_backend(pid) from (${lockHolder}) holder`);
    await until(async () => (await admin.query(lockHolder)).rowCount === 0);
  };

  it("keeps the lock's connection busy, so that no proxy takes it for idle", async () => {
    const migrating = (await openReplica([raisePrice(waitFor('seen'))])).migrate();
    await untilStep('began');
    const starts = new Set<unknown>();
    await until(async () => {
      const { rows } = await admin.query(
        `select query_start::text, backend_xmin from pg_stat_activity where pid = (${lockHolder})`,
      );
      expect(rows).to.have.nested.property('[0].backend_xmin', null);
      return starts.add(JSON.stringify(rows)).size === 3;
    });
    steps.add('seen');
    await migrating;
  });

  it('lets another replica wait although the lock is lost, and begins no further migration without the lock', async () => {
    const migrationsOf = (replica: string) => [
      raisePrice(waitFor('waiting')),
      migration('Next1770000000002', () => Promise.resolve(steps.add(`next in ${replica}`))),
    ];
    const first = failureOf((await openReplica(migrationsOf('first'))).migrate());
    await untilStep('began');
    await loseLock();
    await (await openReplica(migrationsOf('second'))).migrate({ onWait: () => steps.add('waiting') });
    expect(await first).to.include({ code: 'store_unavailable' });
    expect(steps.all).to.deep.equal(['began', 'waiting', 'next in second']);
    expect(await readPrices()).to.deep.equal([110]);
  });

  // An earlier release calls TypeORM directly, and does not notice that its lock is gone.
  for (const winner of ['this', 'an earlier'])
    it(`takes effect once if ${winner} release commits it while the other runs it too`, async () => {
      const [own, earlier] = [gate(), gate()];
      const replicaWith = ({ opened }: typeof own) => openReplica([raisePrice(() => (steps.add('began'), opened))]);
      const migrating = failureOf((await replicaWith(own)).migrate());
      await untilStep('began');
      const migratingEarlier = failureOf((await replicaWith(earlier)).dataSource.runMigrations());
      await steps.until((all) => all.length === 2);
      if (winner === 'this') {
        own.open();
        expect(await migrating).to.equal(undefined);
        earlier.open();
        expect(await migratingEarlier).to.include({ code: '23505' });
      } else {
        earlier.open();
        expect(await migratingEarlier).to.have.lengthOf(1);
        own.open();
        expect(await migrating).to.include({ code: 'store_unavailable' });
      }
      expect(await readPrices()).to.deep.equal([110]);
    });

  it("fails with the cause, and is not taken for a lost lock, if the list's sequence is behind", async () => {
    await (await openReplica([])).migrate();
    await admin.query('alter sequence migrations_id_seq restart');
    const failure = await failureOf((await openReplica([raisePrice(() => Promise.resolve())])).migrate());
    expect(failure).to.not.include({ code: 'store_unavailable' });
    expect(String((failure as Error).cause)).to.include('PK_');
  });

  it('runs in a database that already lists a migration twice', async () => {
    await admin.query(`
      create table price as select 100 as cents;
      create table migrations (id serial primary key, timestamp bigint not null, name varchar not null);
      insert into migrations (timestamp, name) select 1770000000000, 'CreatePrice1770000000000' from generate_series(1, 2)`);
    await (await openReplica([raisePrice(() => Promise.resolve())])).migrate();
    expect(await readPrices()).to.deep.equal([110]);
  });

  for (const { title, transaction, hasPooler } of [
    { title: 'in a transaction', transaction: true, hasPooler: false },
    { title: 'without a transaction', transaction: false, hasPooler: false },
    { title: 'without a transaction, behind PgBouncer', transaction: false, hasPooler: true },
  ])
    it(`is named when it is cut, and does not begin again while the server still runs it ${title}`, async function () {
      if (hasPooler) programOrSkip(this, 'pgbouncer');
      const pooler = hasPooler ? await startPgbouncer(url) : undefined;
      if (pooler) closing.push(pooler.stop);
      const { proxy, through } = await openProxy(pooler?.url);
      const longStatement = (runner: QueryRunner) => (steps.add('began'), runner.query('select pg_advisory_xact_lock(7)'));
      const replica = await openReplica([raisePrice(longStatement, transaction)], through);
      await admin.query('select pg_advisory_lock(7)');
      const first = failureOf(replica.migrate());
      const running = `select from pg_stat_activity where datname = current_database() and wait_event = 'advisory'`;
      await until(async () => (await admin.query(running)).rowCount === 1);
      proxy.cut();
      expect(await first).to.include({ code: 'store_unavailable' });
      expect(await first)
        .to.have.nested.property('cause.message')
        .that.matches(/RaisePrice1770000000001 lost its connection.*idle timeout.*--migrate/);
      await until(async () => (await admin.query(lockHolder)).rowCount === 0 && replica.pool.totalCount === 0);
      const second = replica.migrate({ onWait: () => steps.add('waiting') });
      await steps.until((all) => all.length === 2);
      await admin.query('select pg_advisory_unlock(7)');
      await second;
      expect(steps.all).to.deep.equal(['began', 'waiting', 'began']);
      expect(await readPrices()).to.deep.equal([110]);
    });

  it('ends its own lock and transaction if the server has not noticed that their connections are gone', async () => {
    const { proxy, through } = await openProxy();
    const replica = await openReplica([raisePrice(waitFor('cut'))], through);
    const first = failureOf(replica.migrate());
    await untilStep('began');
    proxy.cutClients();
    steps.add('cut');
    expect(await first).to.include({ code: 'store_unavailable' });
    await until(() => replica.pool.totalCount === 0);
    await replica.migrate();
    expect(await readPrices()).to.deep.equal([110]);
  });

  it("says what to do if it is the library's own", async () => {
    const { proxy, through } = await openProxy(url, () => ({
      fromClient: (bytes) => {
        if (!bytes.includes('do $$')) return [bytes];
        proxy.cut();
        return [];
      },
    }));
    const pool = new pg.Pool({ connectionString: through });
    closing.push(() => pool.end());
    expect(await failureOf(migrateDatabase(fromPg(pool))))
      .to.have.property('message')
      .that.matches(/schema eventing lost its connection.*idle timeout.*eventing migrate$/);
    await until(async () => (await admin.query(`select where pg_try_advisory_xact_lock(1868000004)`)).rowCount === 1);
    expect(await failureOf((await openReplica([], through)).migrate()))
      .to.have.nested.property('cause.message')
      .that.matches(/schema eventing lost its connection.*--migrate$/);
  });

  it('takes effect once with two replicas, at whichever statement one connection of the first is cut', async () => {
    // The pause is long enough for the lock's connection to send a statement in the middle of the migration.
    const migrations = [createPrice, raisePrice((runner) => runner.query('select pg_sleep(0.6)'))];
    const migrateOnce = async (through: string): Promise<void> => {
      const database = await open(through, migrations);
      try {
        await database.migrate();
      } finally {
        await database.close();
      }
    };
    const statements = await failEachStatement(
      { serverUrl: testServerUrl(), fault: 'cut-one', concurrency: 6 },
      async (proxy) => {
        const direct = await createEmptyDatabase();
        const first = { hasEnded: false };
        const migrating = migrateOnce(proxy.through(direct))
          .catch((error: unknown) => {
            expect(error).to.include({ code: 'store_unavailable' });
            return migrateOnce(proxy.through(direct));
          })
          .finally(() => (first.hasEnded = true));
        const second = until(() => first.hasEnded || proxy.failedAt !== undefined).then(() => migrateOnce(direct));
        await Promise.all([migrating, second]);
        const database = await open(direct, migrations);
        const text = `select cents, (select count(*)::integer from migrations where name like 'Raise%') as listed from price`;
        const rows = await database.query({ text });
        await database.close();
        expect(rows).to.deep.equal([{ cents: 110, listed: 1 }]);
      },
    );
    // The lock's connection sends only a comment, which the proxy leaves out.
    expect(statements).to.include.members(['', 'update price set cents = cents + 10', 'COMMIT']);
  });
});
