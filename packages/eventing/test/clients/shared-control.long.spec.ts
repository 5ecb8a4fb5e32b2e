import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { DataSource, type EntityManager, type EntitySubscriberInterface } from 'typeorm';
import { fromTypeOrm } from '../../src/clients/typeorm.js';
import { createEventing, type DatabaseClient, type Eventing } from '../../src/index.js';
import { migrateDatabase } from '../../src/postgres/migrate.js';

describe('A transaction that the service also controls, on a pool of one connection', () => {
  let dataSource: DataSource;
  let own: DatabaseClient<EntityManager>;
  /** As with typeorm-transactional, TypeORM begins and ends the transactions. */
  let replaced: DatabaseClient<EntityManager>;
  let eventing: Eventing<EntityManager>;

  before(async () => {
    dataSource = await new DataSource({ type: 'postgres', url: await createEmptyDatabase(), poolSize: 1 }).initialize();
    own = fromTypeOrm(dataSource);
    replaced = { ...own, transaction: (work) => dataSource.transaction(work) };
    await migrateDatabase(own);
    await dataSource.query('create table note (id integer)');
  });
  afterEach(async () => {
    dataSource.subscribers.splice(0);
    await eventing.stop();
    await dataSource.query('delete from note; delete from eventing.dead_letters');
  });
  after(() => dataSource.destroy());

  const fail = (): never => {
    throw new Error('the subscriber failed');
  };
  const loseCache = (): never => {
    throw Object.assign(new Error('the cache is gone'), { code: 'ECONNRESET' });
  };

  /** Handles one event with one attempt. The handler writes a note, and then calls `andThen`. */
  const outcomeOf = async (
    database: DatabaseClient<EntityManager>,
    subscriber: EntitySubscriberInterface,
    andThen?: (tx: EntityManager) => unknown,
  ): Promise<{ notes: number; letters: string[] }> => {
    eventing = createEventing({
      service: 'notes',
      broker: 'memory',
      database,
      retry: { attempts: 1, delays: [] },
      onError: () => undefined,
    });
    eventing.on('note.due', async (_, tx) => {
      await tx.query('insert into note values (1)');
      await andThen?.(tx);
    });
    await own.transaction((tx) => eventing.publish(tx, { type: 'note.due', subject: 'a', data: {} }));
    dataSource.subscribers.push(subscriber);
    await eventing.start();
    await eventing.idle();
    const letters = await dataSource.query<{ error: string }[]>('select error from eventing.dead_letters');
    return { notes: (await dataSource.query<unknown[]>('select from note')).length, letters: letters.map(({ error }) => error) };
  };

  for (const hook of ['beforeTransactionStart', 'afterTransactionStart', 'beforeTransactionCommit']) {
    it(`fails when ${hook} throws, even the connection error of another system`, async () =>
      expect(await outcomeOf(own, { [hook]: loseCache })).to.deep.equal({ notes: 0, letters: ['Error: the cache is gone'] }));
  }

  it('fails when a statement of afterTransactionStart fails', async () => {
    const { letters } = await outcomeOf(own, { afterTransactionStart: ({ manager }) => manager.query('select 1 / 0') });
    expect(letters.join()).to.include('division by zero');
  });

  it('is done when afterTransactionCommit throws', async () =>
    expect(await outcomeOf(own, { afterTransactionCommit: loseCache })).to.deep.equal({ notes: 1, letters: [] }));

  it('is rolled back although beforeTransactionRollback throws', async () => {
    const outcome = await outcomeOf(replaced, { beforeTransactionCommit: fail, beforeTransactionRollback: loseCache });
    expect(outcome).to.deep.equal({ notes: 0, letters: ['Error: the subscriber failed'] });
  });

  it('fails when the handler catches an SQL error, although TypeORM reports a commit', async () => {
    const { letters } = await outcomeOf(replaced, {}, (tx) => tx.query('select 1 / 0').catch(() => undefined));
    expect(letters.join()).to.include('a statement in it had failed');
  });

  it('fails when the handler rolls back and then commits another transaction', async () => {
    const { letters } = await outcomeOf(own, {}, (tx) => tx.query('rollback and chain; commit'));
    expect(letters.join()).to.include('has ended its transaction');
  });

  it('fails after a chained rollback if TypeORM ends the transaction', async () => {
    const { letters } = await outcomeOf(replaced, {}, (tx) => tx.query('rollback and chain'));
    expect(letters.join()).to.include('has ended its transaction');
  });

  it('costs no attempt if an adapter gets no new connection, whatever its error is', async () => {
    let refusals = 3;
    const refused = Object.assign(new Error('permission denied for database'), { code: '42501' });
    const transaction: typeof own.transaction = (work) =>
      (refusals -= 1) >= 0 ? Promise.reject(refused) : own.transaction(work);
    expect(await outcomeOf({ ...own, transaction }, {})).to.deep.equal({ notes: 1, letters: [] });
  });

  it('is done when the handler rolls back to a savepoint and then commits', async () => {
    const outcome = await outcomeOf(own, {}, (tx) => tx.query('savepoint own; rollback to own; commit'));
    expect(outcome).to.deep.equal({ notes: 1, letters: [] });
  });

  it('is not needed by erase, because the adapter could join the transaction of the caller', async () => {
    eventing = createEventing({ service: 'notes', broker: 'memory', database: { ...own, transaction: fail } });
    expect(await eventing.erase({ subject: 'b' })).to.deep.equal({ deleted: 0, remaining: 0 });
  });
});
