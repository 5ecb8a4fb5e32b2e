import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { readOldTransactionProblems } from '../../src/postgres/old-transactions.js';
import { Services } from '../support/services.js';

describe('an old transaction', () => {
  let services: Services;
  let report: pg.Client;
  let pid: number | undefined;

  /** Transactions of other tests on this server can be older still, and would be named instead. */
  const isOldest = async (): Promise<boolean> => {
    const text = `select from pg_stat_activity where age(backend_xid) >= (select age(backend_xmin) from pg_stat_activity where pid = $1)`;
    return (await services.pool.query(text, [pid])).rowCount === 0;
  };

  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const eventing = services.open();
    await eventing.start();
    await eventing.stop();
    report = new pg.Client({ connectionString: services.url, application_name: 'nightly "report"' });
    await report.connect();
    await report.query('begin isolation level repeatable read');
    pid = (await report.query<{ pid: number }>('select pg_backend_pid() as pid')).rows[0]?.pid;
    await until(isOldest);
  });

  afterEach(async () => {
    await report.end();
    await services.close();
  });

  /** A session reports its counts at the latest when it ends. */
  const finishJobs = async (): Promise<void> => {
    const client = new pg.Client(services.url);
    await client.connect();
    await client.query(`insert into eventing.jobs (consumer, event_id, type, subject, body, envelope)
                        select 'shop', n, '', '', '', '' from generate_series(1, 10000) n; delete from eventing.jobs`);
    await client.end();
    const text = `select from pg_stat_user_tables where relname = 'jobs' and n_dead_tup >= 10000`;
    await until(async () => (await services.pool.query(text)).rowCount === 1);
  };

  it('is named only while it is old and keeps many finished rows', async () => {
    const read = (seconds?: number) => readOldTransactionProblems(services.database, seconds);
    expect(await read(0)).to.deep.equal([]);
    await finishJobs();
    expect(await read()).to.deep.equal([]);
    const [problem] = await read(0);
    expect(problem?.message).to.contain(`0 minutes: pid ${pid}, application "nightly \\"report\\""`);
    await report.query('commit');
    expect(JSON.stringify(await read(0))).not.to.contain(`pid ${pid},`);
  });

  it('shows in the status of a role that may not see when it began', async () => {
    const role = services.namespace;
    await services.pool.query(`create role ${role} login password 'secret'; grant usage on schema eventing to ${role};
                               grant select on all tables in schema eventing to ${role}`);
    const pool = new pg.Pool({
      connectionString: Object.assign(new URL(services.url), { username: role, password: 'secret' }).href,
    });
    try {
      const eventing = services.open({ database: fromPg(pool) });
      const problems = async () => (await eventing.status()).problems.filter(({ code }) => code !== 'consumer_missing');
      await finishJobs();
      expect(await problems()).to.deep.equal([]);
      await services.pool
        .query(`insert into eventing.samples (consumer, at, service, pending, lag_seconds, failed, dead_letters, unrouted)
                                 values ('shop', now() - interval '7.5 minutes', 'shop', 0, 0, 0, 0, 0)`);
      const [problem] = await problems();
      expect(problem?.code).to.equal('old_transaction');
      expect(problem?.message).to.contain(`at least 7 minutes: pid ${pid},`).and.contain(`pg_terminate_backend(${pid})`);
    } finally {
      await pool.end();
    }
  });
});
