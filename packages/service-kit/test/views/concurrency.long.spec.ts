import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import pg from 'pg';
import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import { fillLog, progressOf, reaching, rebuilderOf, requestRebuild, truth } from '../support/rebuilding.js';

const program = fileURLToPath(new URL('../support/rebuilding-program.js', import.meta.url));

describe('A rebuild during other work', () => {
  let service: Accounts;
  let replica: Accounts;
  let child: ChildProcess | undefined;
  const running: ReturnType<typeof rebuilderOf>[] = [];

  beforeEach(async () => {
    service = await openAccounts();
    replica = await openAccounts(service.name);
  });
  afterEach(async () => {
    child?.kill('SIGKILL');
    await Promise.all(running.splice(0).map(({ rebuilder }) => rebuilder.drain()));
    await Promise.all([service.database.close(), replica.database.close()]);
  });

  const start = (on: Accounts, onFold?: (folded: number) => void) => {
    const started = rebuilderOf(on, onFold);
    running.push(started);
    started.rebuilder.start();
    return started;
  };
  const expectTrue = async () => expect(await service.balances()).to.deep.equal(await truth(service));

  it('loses and repeats no event that is written during a rebuild, and readers always see their own writes', async () => {
    await fillLog(service, 3_000, 2);
    const { errors } = start(replica);
    await requestRebuild(service);
    await reaching(service, 'done');

    const over = new AbortController();
    let written = 0;
    let slowest = 0;
    const timed = async <T>(work: () => Promise<T>): Promise<T> => {
      const began = performance.now();
      const result = await work();
      slowest = Math.max(slowest, performance.now() - began);
      return result;
    };
    const writers = Array.from({ length: 6 }, async (_, writer) => {
      const { accounts } = writer % 2 ? service : replica;
      for (let n = 0; !over.signal.aborted; n += 1, written += 1) {
        const id = n % 3 === 0 ? `b-${writer}-${n}` : `a-${String(((writer * 7_919 + n * 13) % 3_000) + 1).padStart(6, '0')}`;
        await timed(() => accounts.change(id, () => [credit(1)]));
      }
    });
    const readers = Array.from({ length: 2 }, async (_, reader) => {
      const id = `watched-${reader}`;
      for (let balance = 1; !over.signal.aborted; balance += 1) {
        await timed(() => service.accounts.change(id, () => [credit(1)]));
        const text = 'select balance from accounts where id = $1';
        const query = { text, values: [id], ...(reader ? { name: 'read-balance' } : {}) };
        const [row] = await timed(() => service.database.query<{ balance: number }>(query));
        expect(row, `balance ${balance}`).to.deep.equal({ balance });
      }
    });
    const rebuildings = async (): Promise<void> => {
      for (let round = 0; round < 5; round += 1) {
        await requestRebuild(service);
        expect(await reaching(service, 'done', 'failed')).to.include({ status: 'done', error: null });
      }
    };
    await Promise.race([Promise.all([...writers, ...readers]), rebuildings()]);
    over.abort();
    await Promise.all([...writers, ...readers]);
    expect(written).to.be.above(100);
    expect(slowest).to.be.below(5_000);
    expect(errors).to.deep.equal([]);
    await expectTrue();
  });

  it('waits for a transaction that uses the view without blocking others, and includes its changes', async () => {
    await fillLog(service, 10, 1);
    const holder = new pg.Client({ connectionString: service.database.url });
    await holder.connect();
    try {
      await holder.query('begin');
      await holder.query(`insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
        select 'account-late', 1, gen_random_uuid(), type, 1, 'x', now(), data, metadata, false from eventing.event_log limit 1`);
      await holder.query(`insert into accounts values ('late', 1)`);
      start(service);
      await requestRebuild(service);
      await reaching(service, 'swapping');
      for (let n = 0; n < 5; n += 1) {
        await service.accounts.change(`later-${n}`, () => [credit(1)]);
        await service.balances();
      }
      expect(await progressOf(service)).to.include({ status: 'swapping' });
      await holder.query('commit');
      // An event that is committed between two looks at the log may be read twice.
      expect((await reaching(service, 'done')).eventsRead).to.be.at.least(16);
    } finally {
      await holder.end();
    }
    await expectTrue();
  });

  /** A row that exists only if the second process continues with the table of the first. */
  const mark = () => service.database.query({ text: `insert into accounts_rebuild values ('mark', 1)` });
  const balancesWithMark = async () => [...(await truth(service)), { id: 'mark', balance: 1 }];

  it('continues after a kill -9', async () => {
    await fillLog(service, 5_000, 1);
    await requestRebuild(service);
    const env = { ...process.env, DATABASE_NAME: service.name, KILL_AFTER: '2500' };
    child = spawn(process.execPath, [program], { env, stdio: 'inherit' });
    expect(await once(child, 'exit')).to.deep.equal([null, 'SIGKILL']);
    const left = await progressOf(service);
    expect(left?.status).to.equal('building');
    expect(left?.eventsRead).to.be.within(1_000, 2_500);
    await service.accounts.change('a-000001', () => [credit(1)]);
    await mark();
    let folded = 0;
    start(replica, (before) => (folded = before + 1));
    expect(await reaching(service, 'done')).to.deep.include({ startedAt: left?.startedAt, eventsRead: 5_002, streams: 5_001 });
    expect(folded).to.equal(5_001 - (left?.streams ?? 0));
    expect(await service.balances()).to.deep.equal(await balancesWithMark());
  });

  it('begins again on another server, whose transaction ids mean something else', async () => {
    await fillLog(service, 2_000, 1);
    await requestRebuild(service);
    await new Promise<void>((resolve) => {
      const { rebuilder } = start(service, (folded) => folded === 0 && resolve(rebuilder.drain()));
    });
    await service.accounts.change('a-000001', () => [credit(1)]);
    await service.database.query({ text: `update eventing.rebuilds set origin = '2020-01-01Z'` });
    await service.database.query({
      text: `update eventing.event_log set origin = '2020-01-01Z', transaction_id = case when version = 1 then '9000000000' else '3' end::xid8`,
    });
    start(replica);
    await reaching(service, 'done');
    expect(await service.balances()).to.deep.equal(await truth(service));
  });

  it('runs in one replica, and in the other when the first stops', async () => {
    await fillLog(service, 5_000, 1);
    const folds = { first: 0, second: 0 };
    let stopped: Promise<void> | undefined;
    const first = start(service, () => {
      folds.first += 1;
      if (folds.first === 2_500) stopped = first.rebuilder.drain();
    });
    await requestRebuild(service);
    await reaching(service, 'building');
    const second = start(replica, () => void (folds.second += 1));
    expect(await reaching(service, 'done')).to.include({ eventsRead: 5_000, streams: 5_000 });
    await stopped;
    expect(folds.second).to.be.within(2_500, 4_000);
    expect([...first.errors, ...second.errors]).to.deep.equal([]);
    await expectTrue();
  });

  it('starts again when the unfinished table is gone', async () => {
    await fillLog(service, 3_000, 1);
    const first = start(service, (folded) => {
      if (folded === 1_500) void first.rebuilder.drain();
    });
    await requestRebuild(service);
    await reaching(service, 'building');
    await first.rebuilder.drain();
    await service.database.query({ text: 'drop table accounts_rebuild' });
    start(replica);
    expect(await reaching(service, 'done')).to.include({ eventsRead: 3_000 });
    await expectTrue();
  });
});
