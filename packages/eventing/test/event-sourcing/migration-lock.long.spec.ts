import { programOrSkip, startPgbouncer } from '@ordermill/testbed';
import { Arrivals, createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import type { QueryRunner } from 'typeorm';
import { Database } from '../../src/event-sourcing/index.js';

describe('The migration lock', () => {
  let steps: Arrivals<string>;
  const closing: (() => Promise<unknown>)[] = [];
  beforeEach(() => {
    steps = new Arrivals<string>();
  });
  afterEach(async () => {
    for (const close of closing.splice(0).toReversed()) await close();
  });

  const untilStep = (step: string) => steps.until((all) => all.includes(step));

  class IndexStock1770000000000 {
    readonly transaction = false;
    down = () => Promise.resolve();

    async up(runner: QueryRunner): Promise<void> {
      await runner.query('create table stock (sku text)');
      steps.add('migrating');
      await untilStep('waiting');
      await runner.query('create index concurrently stock_by_sku on stock (sku)');
    }
  }

  const openReplica = async (url: string, poolSize = 4): Promise<Database> => {
    const name = new URL(url).pathname.slice(1);
    const database = await Database.open({
      url,
      name,
      service: 'stock',
      entities: [],
      migrations: [IndexStock1770000000000],
      tuneSessions: false,
      poolSize,
    });
    closing.push(() => database.close());
    return database;
  };

  const connectOtherProcess = async (url: string) => {
    const client = new pg.Client(url).on('error', () => undefined);
    await client.connect();
    closing.push(() => client.end());
    return { lock: () => client.query('select pg_advisory_lock($1)', [1_868_000_001]) };
  };

  const migrateTogether = async (url: string): Promise<void> => {
    const [first, second] = [await openReplica(url, 2), await openReplica(url, 2)];
    const migrating = first.migrate();
    await untilStep('migrating');
    await Promise.all([migrating, second.migrate({ onWait: () => steps.add('waiting') })]);
    expect(steps.all).to.deep.equal(['migrating', 'waiting']);
    expect(await second.hasPendingMigrations()).to.equal(false);
  };

  it('lets a replica wait while another creates an index concurrently', async () => migrateTogether(await createEmptyDatabase()));

  it('does so behind PgBouncer in transaction mode', async function () {
    programOrSkip(this, 'pgbouncer');
    const pooler = await startPgbouncer(await createEmptyDatabase());
    closing.push(pooler.stop);
    await migrateTogether(pooler.url);
  });

  it('is released with an explanation if it takes the only connection of a pooler', async function () {
    programOrSkip(this, 'pgbouncer');
    const url = await createEmptyDatabase();
    const pooler = await startPgbouncer(url, 'transaction', 'default_pool_size = 1');
    closing.push(pooler.stop);
    const outcome = await (await openReplica(pooler.url)).migrate().catch((error: unknown) => error);
    expect(outcome).to.include({ code: 'store_unavailable' });
    expect(outcome).to.have.nested.property('cause.message').that.includes('default_pool_size');
    await (await connectOtherProcess(url)).lock();
  });

  it('waits for another process, and stops waiting when asked to', async () => {
    const url = await createEmptyDatabase();
    const [other, replica, stop] = [await connectOtherProcess(url), await openReplica(url), new AbortController()];
    await other.lock();
    const outcome = await replica.migrate({ onWait: () => stop.abort(), signal: stop.signal }).catch((error: unknown) => error);
    expect(outcome).to.have.property('name', 'AbortError');
    expect(await replica.hasPendingMigrations()).to.equal(true);
  });
});
