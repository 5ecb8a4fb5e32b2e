import { expect } from 'chai';
import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import {
  cancelRebuild,
  fillLog,
  progressOf,
  reaching,
  rebuilderOf,
  requestRebuild,
  structure,
  truth,
} from '../support/rebuilding.js';

describe('A rebuild', () => {
  let service: Accounts;
  const running: ReturnType<typeof rebuilderOf>[] = [];

  beforeEach(async () => {
    service = await openAccounts();
  });
  afterEach(async () => {
    await Promise.all(running.splice(0).map(({ rebuilder }) => rebuilder.drain()));
    await service.database.close();
  });

  const start = (onFold?: (folded: number) => void) => {
    const started = rebuilderOf(service, onFold);
    running.push(started);
    started.rebuilder.start();
    return started;
  };
  const tables = () =>
    service.database.query({ text: `select 1 from pg_class where relname like 'accounts%' and relkind = 'r'` });

  it('corrects a wrong view, and keeps the structure of its table', async () => {
    for (const id of ['a', 'b', 'c']) await service.accounts.change(id, () => [credit(1), credit(2)]);
    const { database } = service;
    for (const text of [
      'alter table accounts set (fillfactor = 70)',
      'grant select on accounts to public',
      'grant update (balance) on accounts to public',
    ])
      await database.query({ text });
    const [right, made] = [await service.balances(), await structure(service)];
    await database.query({ text: `update accounts set balance = 99 where id = 'a'` });
    await database.query({ text: `delete from accounts where id = 'b'` });
    await database.query({ text: `insert into accounts values ('ghost', 1)` });

    start();
    const id = await requestRebuild(service);
    const done = await reaching(service, 'done');
    expect(done).to.include({ id, eventsRead: 6, eventsTotal: 6, streams: 3, error: null });
    expect(done.startedAt?.getTime()).to.be.at.most(done.finishedAt?.getTime() ?? 0);
    expect(await service.balances()).to.deep.equal(right);
    expect(await structure(service)).to.deep.equal(made);
    expect(await tables()).to.have.length(1);
  });

  it('folds streams that are longer than one read', async () => {
    await fillLog(service, 5, 900);
    for (let more = 0; more < 4; more += 1)
      await service.accounts.change('z-long', () => Array.from({ length: 700 }, () => credit(1)));
    start();
    await requestRebuild(service);
    expect(await reaching(service, 'done')).to.include({ eventsRead: 7_300, streams: 6 });
    expect(await service.balances()).to.deep.equal(await truth(service));
  });

  it('fails when an event cannot be read, keeps the view, and succeeds after a new request', async () => {
    await fillLog(service, 3, 1);
    const setType = (type: string) =>
      service.database.query({
        text: `update eventing.event_log set type = $1 where stream = 'account-a-000002'`,
        values: [type],
      });
    await setType('account.forgotten');
    start();
    await requestRebuild(service);
    const failed = await reaching(service, 'failed');
    expect(failed.error).to.include('the log holds "account.forgotten"');
    expect(failed.finishedAt).to.be.an.instanceOf(Date);
    expect(await service.balances()).to.deep.equal([]);
    expect(await tables()).to.have.length(1);
    await setType('account.credited');
    await requestRebuild(service);
    expect(await reaching(service, 'done')).to.include({ error: null });
    expect(await service.balances()).to.deep.equal(await truth(service));
  });

  it('fails when other objects depend on the table', async () => {
    await service.database.query({
      text: `create function nothing() returns trigger language plpgsql as $$ begin return new; end $$;
             create trigger told after insert on accounts for each row execute function nothing()`,
    });
    await service.database.query({ text: 'create view rich as select * from accounts' });
    start();
    await requestRebuild(service);
    const { error } = await reaching(service, 'failed');
    expect(error).to.equal('"accounts" has objects that a new table would lose: trigger told, view rich');
  });

  it('fails when a migration changes the table meanwhile', async () => {
    await fillLog(service, 2, 1);
    let migrated: Promise<unknown> | undefined;
    // The lock keeps the rebuild from ending before the migration has committed.
    const migration = await service.database.pool.connect();
    await migration.query('begin; lock table accounts in access share mode');
    const text = 'alter table accounts add column name text; commit';
    start(() => void (migrated ??= migration.query(text).finally(() => migration.release())));
    await requestRebuild(service);
    const { error } = await reaching(service, 'failed', 'done');
    await migrated;
    expect(error).to.include('a migration has changed "accounts" meanwhile');
    expect(await tables()).to.have.length(1);
  });

  it('keeps the view when it is cancelled', async () => {
    await fillLog(service, 2_000, 1);
    let cancelling: Promise<unknown> | undefined;
    start((folded) => {
      if (folded === 500) cancelling = cancelRebuild(service);
    });
    await requestRebuild(service);
    const { finishedAt } = await reaching(service, 'cancelled', 'done');
    await cancelling;
    expect(finishedAt).to.be.an.instanceOf(Date);
    expect(await progressOf(service)).to.include({ status: 'cancelled' });
    expect(await service.balances()).to.deep.equal([]);
    expect(await tables()).to.have.length(1);
  });
});
