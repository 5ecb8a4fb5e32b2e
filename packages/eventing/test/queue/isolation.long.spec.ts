import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { longestStatementMs, type Queryable, sqlStateOf, withDeadlines } from '../../src/core/database-client.js';
import { countOf, Services, subjects, writeEffect } from '../support/services.js';

describe('A statement that keeps meeting concurrent changes', () => {
  it('is repeated at once the first time, and then lets the event loop run between its tries', async () => {
    const query = sinon.stub().rejects(Object.assign(new Error('could not serialize access'), { code: '40001' }));
    query.onCall(9).resolves([{ n: 1 }]);
    const answer = withDeadlines({ query }).query({ text: 'select 1 as n' });
    expect(await nextTurn().then(() => query.callCount)).to.be.within(2, 9);
    expect(await answer).to.deep.equal([{ n: 1 }]);
  });

  it('is not repeated after its deadline', async () => {
    const query = sinon.stub().rejects(Object.assign(new Error('could not serialize access'), { code: '40001' }));
    const clock = sinon.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const answer = withDeadlines({ query }).query({ text: 'select 1' }).catch(String);
    clock.tick(longestStatementMs);
    clock.restore();
    expect(await answer).to.contain('did not answer');
    const tries = query.callCount;
    await sleep(20);
    expect(query.callCount).to.equal(tries);
  });
});

describe('A claim under repeatable read', () => {
  it('cannot delete a lane as empty that has received a job since its snapshot', async function () {
    const services = await Services.create(this, 'on PostgreSQL', { isMigrated: false });
    const claimer = await services.pool.connect();
    const request = {
      consumer: 'shop.work',
      is_timers: false,
      claim: randomUUID(),
      lease_ms: 6_000,
      max_jobs: 1,
      max_bytes: 1_000,
      max_per_turn: 1,
      max_per_subject: 1,
      has_unique_ids: false,
      busy_subjects: [],
      freed_groups: [],
      returned_groups: [],
      starts: [],
    };
    const claim = {
      text: 'select eventing.claim_lanes(json_populate_record(null::eventing.lane_request, $1))',
      values: [request],
    };
    const outcomes: unknown[] = [];
    const query: Queryable['query'] = async (statement) => {
      if (!statement.name?.startsWith('sort-')) return services.database.query(statement);
      await claimer.query(`select eventing.open_lanes('shop.work', '{a}', '{0}', array[now()])`);
      await claimer.query('begin isolation level repeatable read; select from eventing.group_lanes');
      await services.database.query(statement);
      outcomes.push(await claimer.query(claim).then(() => 'claimed', sqlStateOf));
      await claimer.query('rollback');
      return [];
    };
    try {
      const eventing = services.open({ database: { ...services.database, query } });
      eventing.consumer('work', { group: { by: 'subject' } }).on('thing.made', writeEffect);
      await eventing.start();
      await services.publish(eventing, ['a1']);
      expect(await services.effects(1)).to.deep.equal(['a1']);
      expect(outcomes).to.deep.equal(['40001']);
    } finally {
      claimer.release();
      await services.close();
    }
  });
});

for (const isolation of ['repeatable read', 'serializable'])
  describe(`A database whose transactions default to ${isolation}`, () => {
    let services: Services;
    beforeEach(async function () {
      services = await Services.create(this, 'on PostgreSQL', { isMigrated: false });
      await services.pool.query(`alter database ${services.namespace} set default_transaction_isolation = '${isolation}'`);
      (await services.pool.connect()).release(true);
    });
    afterEach(() => services.close());

    const retry = { delays: [0, 10, 20, 50, 100, 200] };
    const instance = () => {
      const eventing = services.open().cron('collect', { pattern: '0 1 1 1 *' }, () => undefined);
      eventing.consumer('stock', { retry, rateLimit: { max: 1_000, perMs: 100 } }).on('thing.made', writeEffect);
      eventing.consumer('history', { retry, ordered: true }).on('thing.made', writeEffect);
      return eventing;
    };

    /** Runs `work` while another transaction changes the rows of a table, and commits that change once `work` waits for it. */
    const duringChange = async (table: string, column: string, work: () => Promise<unknown>) => {
      const other = await services.pool.connect();
      await other.query(`begin isolation level read committed; update eventing.${table} set ${column} = ${column}`);
      const working = work();
      const blocked = 'select from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))';
      await until(async () => (await other.query(blocked)).rowCount !== 0);
      await other.query('commit');
      other.release();
      await working;
    };

    it('starts an instance while another one registers', async () => {
      await instance().start();
      await duringChange('consumers', 'started_at', () => instance().start());
      expect(services.errors.all).to.deep.equal([]);
    });

    it('pauses a consumer while another instance does', async () => {
      const eventing = instance();
      await eventing.start();
      await eventing.pause('stock');
      await duringChange('pauses', 'consumer', () => eventing.pause('stock'));
      expect(await countOf(services, 'pauses')).to.equal(1);
    });

    it('handles each event once on instances that start together', async () => {
      const [first, others] = [instance(), [instance(), instance()]];
      await Promise.all([first, ...others].map((eventing) => eventing.start()));
      // Under SERIALIZABLE, any transaction of an application can fail with a conflict, and the application must repeat it.
      const publish = (): Promise<void> =>
        services.publish(first, subjects(20)).catch((error: unknown) => {
          if (sqlStateOf(error) !== '40001') throw error;
          return publish();
        });
      await publish();
      await first.idle();
      expect(await services.effects(40)).to.have.members([...subjects(20), ...subjects(20)]);
    });
  });
