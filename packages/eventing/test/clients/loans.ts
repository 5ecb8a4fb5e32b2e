import { expect } from 'chai';
import type pg from 'pg';
import { type DatabaseClient, TransactionRequiredError } from '../../src/core/database-client.js';
import { endBackends } from '../support/test-log.js';
import type { Service } from './service.js';

/** Runs a handler as eventing does: on a lent transaction, after the record of its event. That record is the note 0. */
export const handle = <Tx, Result>(
  database: DatabaseClient<Tx>,
  handler: (tx: Tx) => Promise<Result>,
  afterwards?: (tx: Tx) => Promise<unknown>,
): Promise<Result> =>
  database.transaction(async (tx) => {
    await database.queryIn(tx, {
      text: 'with written as (insert into note (id) values (0) returning id) select id from written',
    });
    const loan = database.lend?.(tx) ?? expect.fail('the client lends nothing');
    try {
      return await handler(loan.tx);
    } finally {
      loan.close();
      await afterwards?.(tx);
    }
  });

export const failureOf = (work: PromiseLike<unknown>): Promise<unknown> =>
  Promise.resolve(work).then(
    () => expect.fail('resolved'),
    (error: unknown) => error,
  );

interface Setting<Tx> {
  readonly service: Service<Tx>;
  readonly server: pg.Client;
  readonly notes: () => Promise<number[]>;
}

/** What every client does with the transaction of a handler, and with a connection that eventing cannot use. */
export const lendsTransactions = <Tx>(setting: () => Setting<Tx>): void => {
  const reason = new Error('no');
  const write = { text: 'with written as (insert into note (id) values (7) returning id) select id from written' };
  const backendOf = async (tx: Tx) =>
    (await setting().service.database.queryIn<{ pid: number }>(tx, { text: 'select pg_backend_pid() as pid' }))[0]?.pid;

  it('rejects a nested transaction that asks for stricter isolation, at any depth, and lets the handler continue', async () => {
    const { service, notes } = setting();
    const { nestAt, insert } = service;
    if (!nestAt) return;
    const expectRejected = async (tx: Tx): Promise<void> => {
      const failure = await failureOf(nestAt(tx, 'serializable', async (inner) => insert(inner, 9)));
      expect(String(failure)).to.contain('is a savepoint in a transaction that is read committed');
    };
    await handle(service.database, async (tx) => {
      await expectRejected(tx);
      await nestAt(tx, 'read committed', async (inner) => {
        await insert(inner, 1);
        await expectRejected(inner);
      });
    });
    expect(await notes()).to.deep.equal([0, 1]);
  });

  for (const end of ['returned', 'thrown']) {
    it(`refuses every use of a transaction whose handler has ${end}, and keeps the connection`, async () => {
      const { service, server, notes } = setting();
      const { database } = service;
      const uses: (() => PromiseLike<unknown>)[] = [];
      let lent: Tx;
      let backend: number | undefined;
      const refuseAll = async (): Promise<void> => {
        for (const use of uses) expect(await failureOf(use())).to.be.instanceOf(Error);
        expect(await failureOf(database.queryIn(lent, write))).to.be.instanceOf(TransactionRequiredError);
      };
      const handler = async (tx: Tx): Promise<void> => {
        lent = tx;
        await service.prepare(tx, 1)();
        await service.nest(tx, async (inner) => {
          await service.insert(inner, 2);
          uses.push(() => service.insert(inner, 3));
        });
        uses.push(() => service.insert(tx, 4), service.prepare(tx, 5));
        uses.push(() => service.nest(tx, async (inner) => void (await service.insert(inner, 6))));
        if (end === 'thrown') throw reason;
      };
      const outcome = await handle(database, handler, async (tx) => {
        await refuseAll();
        backend = await backendOf(tx);
      }).catch((error: unknown) => error);
      expect(outcome).to.equal(end === 'thrown' ? reason : undefined);
      await refuseAll();
      // Both connections serve other handlers now.
      await database.transaction(() => database.transaction(refuseAll));
      expect(await notes()).to.deep.equal(end === 'thrown' ? [] : [0, 1, 2]);
      const { rows } = await server.query('select state from pg_stat_activity where pid = $1', [backend]);
      expect(rows).to.deep.equal([{ state: 'idle' }]);
    });
  }

  it('runs no statement after the rollback, whenever the handler throws', async () => {
    const { service, notes } = setting();
    for (let turns = 0; turns < 12; turns += 1) {
      const branches: Promise<unknown>[] = [];
      const writeMany = async (tx: Tx, first: number): Promise<void> => {
        for (let id = first; id < first + 20; id += 1)
          await service
            .prepare(tx, id)()
            .then(undefined, () => undefined);
      };
      const handler = async (tx: Tx): Promise<void> => {
        const nested = service.nest(tx, (inner) => writeMany(inner, 300));
        branches.push(Promise.allSettled([writeMany(tx, 100), writeMany(tx, 200), nested]));
        for (let turn = 0; turn < turns; turn += 1) await (turn % 3 ? Promise.resolve() : service.run(tx, 'select 1'));
        throw reason;
      };
      expect(await failureOf(handle(service.database, handler))).to.equal(reason);
      await Promise.all(branches);
      expect(await notes()).to.deep.equal([]);
    }
  });

  it('commits or rejects as a whole when the handler leaves a nested transaction open', async () => {
    const { service, notes } = setting();
    let goOn = (): void => undefined;
    let nested: Promise<unknown> = Promise.resolve();
    const handler = (tx: Tx) =>
      new Promise<void>((resolve) => {
        const work = async (inner: Tx): Promise<void> => {
          await new Promise<void>((resume) => {
            goOn = resume;
            resolve();
          });
          await service.insert(inner, 1);
        };
        nested = failureOf(service.nest(tx, work));
      });
    const [{ status }] = await Promise.allSettled([handle(service.database, handler)]);
    goOn();
    await nested;
    expect(await notes()).to.deep.equal(status === 'fulfilled' ? [0] : []);
  });

  it('rejects when the handler has rolled back', async () => {
    const { service, notes } = setting();
    const error = await failureOf(handle(service.database, async (tx) => void (await service.run(tx, 'rollback'))));
    expect(String(error)).to.include('The handler has ended its transaction');
    expect(await notes()).to.deep.equal([]);
  });

  it('rejects when a statement fails that the handler has not awaited', async () => {
    const { service, notes } = setting();
    let failure: unknown;
    const handler = async (tx: Tx): Promise<void> => {
      failure = failureOf(service.run(tx, 'select 1 / (count(*) - 1) from pg_sleep(0.02)'));
      await new Promise(setImmediate);
    };
    await failureOf(handle(service.database, handler));
    await failure;
    expect(await notes()).to.deep.equal([]);
  });

  const users = {
    transaction: (database: DatabaseClient<Tx>) => database.transaction((tx) => database.queryIn(tx, write)),
    query: (database: DatabaseClient<Tx>) => database.query(write),
  };
  for (const leftover of ['set role pg_monitor', 'set default_transaction_read_only = on']) {
    for (const [name, use] of Object.entries(users)) {
      it(`replaces connections after "${leftover}", when ${name} finds them`, async () => {
        const { service, notes } = setting();
        const { database } = service;
        const spoil = (tx: Tx) => service.run(tx, leftover);
        await database.transaction(async (tx) => {
          await spoil(tx);
          await database.transaction(async (other) => spoil(other));
        });
        const outcomes: string[] = [];
        while (outcomes.length < 5 && !outcomes.includes('fulfilled')) {
          outcomes.push(...(await Promise.allSettled([use(database)])).map(({ status }) => status));
        }
        expect([outcomes[0], await notes()]).to.deep.equal(['rejected', [7]]);
        // Replaces the other connection too, if it is still there.
        const probe = (tx: Tx) => database.queryIn(tx, { text: 'with gone as (delete from note) select 1 as one' });
        const probeBoth = async (tx: Tx): Promise<void> => {
          await Promise.allSettled([database.transaction(probe)]);
          await probe(tx);
        };
        await Promise.allSettled([database.transaction(probeBoth)]);
      });
    }
  }

  it('does not take a lost connection for a transaction that has ended', async () => {
    const { service, server, notes } = setting();
    const { database } = service;
    let probed: unknown;
    const handler = async (tx: Tx): Promise<void> => {
      await endBackends(server, 'pid', await backendOf(tx));
      await service.insert(tx, 1);
    };
    await failureOf(handle(database, handler, async (tx) => (probed = await failureOf(backendOf(tx)))));
    expect(probed).to.be.instanceOf(Error).and.not.instanceOf(TransactionRequiredError);
    await handle(database, async (tx) => service.insert(tx, 2));
    expect(await notes()).to.deep.equal([0, 2]);
  });
};
