import { type Accounts, openAccounts } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { RebuildConnection } from '../../src/views/rebuild-connection.js';

describe('The lock of a rebuild', () => {
  const key = 1_868_000_003;
  const { signal } = new AbortController();
  let service: Accounts;
  let connection: RebuildConnection;
  /** Takes the lock for its session, as an instance of 0.5.0 does. */
  let other: pg.Client;
  const tryLock = async () => (await other.query(`select where pg_try_advisory_lock(${key})`)).rowCount === 1;

  before(async () => {
    service = await openAccounts();
  });
  beforeEach(async () => {
    connection = new RebuildConnection(service.database.url);
    other = new pg.Client(service.database.url);
    await other.connect();
  });
  afterEach(() => other.end());
  after(() => service.database.close());

  it('excludes an instance of 0.5.0 after a commit and after a failed statement', async () => {
    const attempts: boolean[] = [];
    await connection.whileLocked(signal, async () => {
      for (const text of ['select 1', 'select 1 / 0']) {
        await Promise.allSettled([connection.query(text)]);
        attempts.push(await tryLock());
      }
    });
    expect([...attempts, await tryLock()]).to.deep.equal([false, false, true]);
  });

  it('leaves the work to an instance of 0.5.0 that has it', async () => {
    expect(await tryLock()).to.equal(true);
    await connection.whileLocked(signal, () => expect.fail('worked without the lock'));
  });

  it('ends the work if another process takes it during a commit', async () => {
    let taken: Promise<unknown> | undefined;
    await connection.whileLocked(signal, async () => {
      taken = other.query(`select pg_advisory_lock(${key})`);
      const text = `select from pg_stat_activity where datname = current_database() and wait_event = 'advisory'`;
      await until(async () => (await service.database.query({ text })).length > 0);
      await connection.query('select 1');
      expect.fail('continued without the lock');
    });
    expect(await taken).to.include({ rowCount: 1 });
  });
});
