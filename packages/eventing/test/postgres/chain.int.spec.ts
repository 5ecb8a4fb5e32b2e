import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { type DatabaseClient, PermanentError } from '../../src/index.js';
import { terminateBackend } from '../../src/postgres/backends.js';
import { publish, untilOneWaits, withServices } from '../features/jobs/support.js';
import { countOf, gate, type Services, textOf, writeEffect } from '../support/services.js';

type Handler = (name: string, tx: pg.PoolClient) => unknown;

/**
 * Starts a consumer with the backlog a, b and c. `chained` lists the events whose transaction began with the COMMIT of the one before, which
 * shows as an answer that has a COMMIT and ends inside a transaction.
 */
const startBacklog = async (
  services: Services,
  handler: Handler = () => undefined,
  { database = services.database, concurrency = 1 } = {},
) => {
  const chained: string[] = [];
  const started: string[] = [];
  const staysOpen = new Map<unknown, boolean>();
  const shop = services.open({ database });
  shop.consumer('work', { concurrency, prefetch: 10 }).on('thing.made', async (event, tx) => {
    const { connection } = tx as unknown as pg.Client;
    const name = textOf(event);
    started.push(name);
    if (staysOpen.get(connection)) chained.push(name);
    if (!staysOpen.has(connection))
      connection.prependListener('readyForQuery', ({ status }: { status: string }) => {
        if (status === 'I') staysOpen.set(connection, false);
      });
    staysOpen.set(connection, true);
    await writeEffect(event, tx);
    await handler(name, tx);
  });
  await shop.start();
  await publish(services, shop, ['a', 'b', 'c']);
  return { shop, chained, started };
};

/** Runs `action` during the COMMIT of the event a. */
const atCommitOfA = ({ pool }: Services, action: string) =>
  pool.query(`
    create function at_commit() returns trigger language plpgsql as $$ begin ${action}; return null; end $$;
    create constraint trigger at_commit after insert on effect initially deferred
      for each row when (new.text = 'a') execute function at_commit()`);

const holdCommitOfA = async (services: Services): Promise<() => void> => {
  await atCommitOfA(services, 'perform pg_advisory_xact_lock(1)');
  const holder = await services.pool.connect();
  await holder.query('select pg_advisory_lock(1)');
  return () => holder.release(true);
};

const untilNoTransaction = ({ pool }: Services) =>
  until(async () => {
    const text = `select from pg_stat_activity where datname = current_database() and state like 'idle in transaction%'`;
    return (await pool.query(text)).rowCount === 0;
  });

describe('A COMMIT that begins the next transaction', () => {
  it(
    'passes on neither the settings nor the tx of a handler, and reports the end of its transaction',
    withServices(async (services) => {
      let earlier: pg.PoolClient | undefined;
      let hasEnded = false;
      let seen: object | undefined;
      const { chained } = await startBacklog(services, async (name, tx) => {
        if (name === 'a') {
          earlier = tx;
          void services.database.endOf?.(tx)?.then(() => (hasEnded = true));
          await tx.query(`set local app.tenant = 'a'; set local role pg_monitor; set transaction read only`);
        }
        if (name !== 'b') return;
        const { rows } = await tx.query<object>(
          `select current_setting('app.tenant') as tenant, current_setting('role') as role`,
        );
        const [late] = await Promise.allSettled([earlier?.query(`insert into effect (text) values ('late')`)]);
        seen = { ...rows[0], late: late.status, hasEnded };
      });
      expect(await services.effects(3)).to.deep.equal(['a', 'b', 'c']);
      expect(chained).to.deep.equal(['b', 'c']);
      expect(seen).to.deep.equal({ tenant: '', role: 'none', late: 'rejected', hasEnded: true });
    }),
  );

  it(
    'stays committed when the next handler fails',
    withServices(async (services) => {
      const { chained } = await startBacklog(services, (name) => {
        if (name === 'b') throw new PermanentError('no');
      });
      expect(await services.effects(2)).to.deep.equal(['a', 'c']);
      expect(chained).to.deep.equal(['b']);
      expect(await countOf(services, 'inbox')).to.equal(2);
    }),
  );

  it(
    'stays committed when the next record cannot be written',
    withServices(async (services) => {
      await services.pool.query(`
        create sequence records;
        alter table eventing.inbox add check (nextval('records') <> 2)`);
      const { started, chained } = await startBacklog(services);
      expect(await services.effects(3)).to.deep.equal(['a', 'b', 'c']);
      expect(started).to.deep.equal(['a', 'b', 'c']);
      expect(chained).to.deep.equal(['c']);
      expect(services.errors.all).to.deep.equal([]);
    }),
  );

  it(
    'counts against its own handler if it is refused',
    withServices(async (services) => {
      await services.pool.query('create sequence commits');
      await atCommitOfA(services, `if nextval('commits') = 1 then raise 'not yet'; end if`);
      const { started } = await startBacklog(services);
      expect(await services.effects(3)).to.deep.equal(['a', 'b', 'c']);
      expect(started).to.deep.equal(['a', 'a', 'b', 'c']);
      expect(await countOf(services, 'inbox where tries = 2')).to.equal(1);
    }),
  );

  it(
    'leaves the next event to another slot if it is slow',
    withServices(async (services) => {
      const release = await holdCommitOfA(services);
      const end = gate();
      const { started } = await startBacklog(services, (name) => name === 'b' && end.opened, { concurrency: 2 });
      await untilOneWaits(services);
      end.open();
      expect(await services.effects(2)).to.deep.equal(['b', 'c']);
      release();
      await services.effects(3);
      await untilNoTransaction(services);
      expect(started).to.have.members(['a', 'b', 'c']);
    }),
  );

  it(
    'rolls the next transaction back if the service has begun to stop',
    withServices(async (services) => {
      const release = await holdCommitOfA(services);
      const { shop } = await startBacklog(services);
      await untilOneWaits(services);
      const stopped = shop.stop();
      await until(async () => (await countOf(services, 'jobs where claim is null')) === 2);
      release();
      await stopped;
      await untilNoTransaction(services);
      expect(await services.effects()).to.deep.equal(['a']);
      expect(await countOf(services, 'inbox')).to.equal(1);
    }),
  );

  it(
    'does not blame a tracked job whose result has waited for longer than query_timeout',
    withServices(async (services) => {
      const pool = new pg.Pool({ connectionString: services.url, query_timeout: 2_000 });
      const shop = services.open({ database: fromPg(pool) });
      const attempts: number[] = [];
      await services.pool.query(`
        create sequence results;
        create function stall() returns trigger language plpgsql as $$
          begin
            if nextval('public.results') = 1 then perform pg_sleep(2.5); raise 'too late'; end if;
            return new;
          end $$;
        create trigger stall before insert on eventing.job_results for each row execute function stall()`);
      shop.consumer('work', { trackJobs: true }).on('thing.made', (event, tx, { attempt }) => {
        attempts.push(attempt);
        return writeEffect(event, tx).then(() => undefined);
      });
      await shop.start();
      await publish(services, shop, ['a']);
      expect(await services.effects(1)).to.deep.equal(['a']);
      await shop.stop();
      await pool.end();
      expect(attempts).to.deep.equal([1, 1]);
    }),
  );

  it(
    'ends a lost transaction only in the server process that had it',
    withServices(({ database }) =>
      database.transaction(async (tx) => {
        const { rows } = await tx.query<{ xid: string }>('select pg_current_xact_id()::text as xid');
        expect(await database.query(terminateBackend({ xid: rows[0]?.xid ?? '', pid: '1', tag: null }))).to.deep.equal([]);
      }),
    ),
  );

  it(
    'is not used on a connection that has passed maxLifetimeSeconds',
    withServices(async (services) => {
      const pool = new pg.Pool({ connectionString: services.url, maxLifetimeSeconds: 0.3 });
      const outlive: Handler = (name, tx) => name === 'a' && tx.query('select pg_sleep(0.4)');
      const { shop, chained } = await startBacklog(services, outlive, { database: fromPg(pool) });
      expect(await services.effects(3)).to.deep.equal(['a', 'b', 'c']);
      await shop.stop();
      await pool.end();
      expect(chained).not.to.include('b');
    }),
  );

  const hooks: Record<string, (pool: pg.Pool) => DatabaseClient<pg.PoolClient>> = {
    'listens to its pool': (pool) => fromPg(pool.on('acquire', () => undefined)),
    'wraps connect': (pool) => fromPg(Object.assign(pool, { connect: pool.connect.bind(pool) })),
    'wraps transaction': (pool) => {
      const adapter = fromPg(pool);
      return { ...adapter, transaction: (work, options) => adapter.transaction(work, options) };
    },
  };
  for (const [name, adapt] of Object.entries(hooks))
    it(
      `is not used if the service ${name}`,
      withServices(async (services) => {
        const { chained } = await startBacklog(services, undefined, { database: adapt(services.pool) });
        expect(await services.effects(3)).to.deep.equal(['a', 'b', 'c']);
        expect(chained).to.deep.equal([]);
      }),
    );
});
