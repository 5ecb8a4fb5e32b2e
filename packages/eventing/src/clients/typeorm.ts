import { AsyncLocalStorage } from 'node:async_hooks';
import type { Pool } from 'pg';
import type { DataSource, EntityManager, QueryRunner } from 'typeorm';
import {
  CommitRefused,
  type DatabaseClient,
  type Loan,
  longestStatementMs,
  type Statement,
  TransactionRequiredError,
  type WithConnections,
} from '../core/database-client.js';
import type { WithMiddleware } from '../engine/middleware.js';
import { endedByHandler, ignore, lastStatement, refuse, throwUncommitted, throwUnconnected } from './failures.js';
import { checkNestedIsolation } from './isolation.js';
import { PgLoan } from './pg-loan.js';
import { PgPlans } from './pg-plans.js';
import { abandonConnection, listenForErrors, PgSession } from './pg-session.js';
import { replaceMethod } from './replace-method.js';
import { lentRunners, SharedTransactions } from './typeorm-shared.js';

/**
 * Adapts a TypeORM data source. As `tx`, pass the entity manager that the callback of `dataSource.transaction()` receives.
 *
 * Everything that a handler does through the data source joins its transaction, including repositories and `BaseEntity`. For a write
 * that must survive the handler's failure, use this adapter's `query` or `transaction`. With `join: false`, only `tx` is in the transaction.
 *
 * Subscribers also run for a handler's transaction. If a transaction hook throws before the commit, that costs an attempt. An
 * error in `afterTransactionCommit` only goes to `onError`.
 *
 * @remarks
 * The hooks of other clients are treated in the same way, with one exception. If Kysely, Prisma, postgres.js or a `transaction`
 * of your own fails before the handler has run, the library cannot tell that from a refused login. It then repeats the attempt as
 * in an outage, and `status()` reports `stalled`.
 */
export const fromTypeOrm = (
  dataSource: DataSource,
  { join = true }: { readonly join?: boolean } = {},
): DatabaseClient<EntityManager> => {
  const withRunner = async <Result>(use: (runner: Runner, session: PgSession) => Promise<Result>): Promise<Result> => {
    // The pool exists only once the data source is initialized.
    listenForErrors((dataSource.driver as { readonly master?: Pool }).master);
    const createRunner = (): QueryRunner => dataSource.createQueryRunner();
    const runner = (SharedTransactions.find(dataSource)?.outside(createRunner) ?? createRunner()) as Runner;
    const release = runner.release.bind(runner);
    try {
      return await use(runner, PgSession.take((await runner.connect().catch(throwUnconnected)) as object));
    } finally {
      await release();
    }
  };
  const client: DatabaseClient<EntityManager> & WithMiddleware<EntityManager> & WithConnections<EntityManager> = {
    query: (statement) =>
      withRunner((runner, session) => session.run(statement, () => runner.query(statement.text, [...(statement.values ?? [])]))),
    transaction: (work, options) => {
      const inScope: typeof work = (tx) => SharedTransactions.find(dataSource)?.inNewScope(() => work(tx)) ?? work(tx);
      return withRunner((runner, session) => new Transaction(dataSource, runner, session).run(inScope, options?.signal));
    },
    queryIn: async (tx: EntityManager | undefined, statement) => {
      const own = tx && transactions.get(tx);
      if (own) return own.query(statement);
      if (!tx?.queryRunner?.isTransactionActive) {
        throw new TransactionRequiredError('the entity manager that the callback of dataSource.transaction() receives');
      }
      return tx.query(statement.text, [...(statement.values ?? [])]);
    },
    connectionOf: (tx) => transactions.get(tx)?.session,
    lend: (tx) => transactions.get(tx)?.lend() ?? lendForeign(tx),
    ...(join && { createMiddleware: () => SharedTransactions.enable(dataSource).middleware }),
    abandon: async (tx, end) => {
      const own = transactions.get(tx);
      if (own) own.session.abandon(end);
      else abandonConnection(await tx.queryRunner?.connect(), end);
    },
  };
  return client;
};

type Runner = QueryRunner & { transactionDepth: number; readonly databaseConnection?: object };

/** For a service that has replaced `transaction`, as with typeorm-transactional. TypeORM itself ends such a transaction. */
const lendForeign = (tx: EntityManager): Loan<EntityManager> => {
  const runner = tx.queryRunner as Runner | undefined;
  if (!runner?.databaseConnection) return { tx, close: ignore };
  const session = PgSession.take(runner.databaseConnection);
  session.hasRollback = false;
  refuseStricterIsolation(runner);
  const release = runner.release.bind(runner);
  replaceMethod(runner, 'release', async () => {
    // If a subscriber throws before ROLLBACK, TypeORM returns the open transaction to the pool, where the next user would commit it.
    if (runner.isTransactionActive && !runner.isReleased) await session.rollBack();
    return release();
  });
  // TypeORM does not notice that COMMIT rolls back after a failed statement.
  return { tx, close: ignore, mayBeRestarted: () => session.hasRollback || session.status !== 'T' || !session.isAnswered };
};

const refuseStricterIsolation = (runner: Runner): void => {
  const start = runner.startTransaction.bind(runner);
  replaceMethod(runner, 'startTransaction', async (level) => {
    // The savepoint comes first, because TypeORM rolls back after a failed start, which would otherwise end the outer transaction.
    await start(level);
    await checkNestedIsolation(level, (text) => runner.query(text));
  });
};

/** The open transactions of eventing. */
const transactions = new WeakMap<EntityManager, Transaction>();

/** Set while the library, and not the handler, uses the runner, and so also in the subscribers that the library's steps call. */
const libraryCall = new AsyncLocalStorage<Transaction>();

/**
 * A handler and TypeORM's subscribers share one query runner, because they may use it as a key or keep data in it. Subscribers may
 * still use the runner during the commit, but the handler may not, so the runner checks who is calling.
 */
class Transaction {
  private loan: PgLoan | undefined;
  private isClosed = false;
  private isRejected = false;

  constructor(
    private readonly dataSource: DataSource,
    private readonly runner: Runner,
    readonly session: PgSession,
  ) {}

  async run<Result>(work: (tx: EntityManager) => Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
    const { runner, session } = this;
    const { manager } = runner;
    const commitsBefore = session.commitCount;
    transactions.set(manager, this);
    try {
      session.expectAnswer(longestStatementMs, signal);
      await runner.startTransaction();
      session.answered();
      const result = await work(manager);
      if (this.isRejected) throw endedByHandler();
      session.checkNotRolledBack();
      // A handler's own COMMIT has committed the record of its event too.
      if (await session.needsLastStatement()) await this.query({ text: lastStatement }).catch(throwUncommitted);
      await this.end(() => runner.commitTransaction());
      session.checkCommitted();
      // An entity subscriber may have begun a transaction and not ended it. If it did so before the commit, TypeORM has only released a savepoint.
      const hasCommitted = session.commitCount > commitsBefore;
      if (!hasCommitted && runner.isTransactionActive && session.status === 'T')
        throw new CommitRefused('The transaction could not commit, because a nested transaction began during its commit');
      if (hasCommitted && session.status !== 'I') await session.rollBack();
      return result;
    } catch (error) {
      await this.end(() => runner.rollbackTransaction()).catch(ignore);
      await session.recoverAfterClientRollback(error);
      throw error;
    } finally {
      transactions.delete(manager);
      Object.assign(runner, { isTransactionActive: false });
    }
  }

  query(statement: Statement): Promise<never[]> {
    const { runner, session } = this;
    if (session.lost) return Promise.reject(session.lost);
    if (session.status === 'I') return refuse();
    // Only the inbox record has a `planKey`. It comes before any handler, so it can bypass TypeORM, which would have it planned each time.
    const plans = statement.planKey === undefined ? undefined : PgPlans.of(session.client);
    if (plans && plans.isDirect !== false) return plans.send(session.client, statement).catch(session.throwFailure);
    const { text, values = [] } = statement;
    return this.asLibrary(() => runner.query(text, [...values]) as Promise<never[]>).catch(session.throwFailure);
  }

  lend(): Loan<EntityManager> {
    const { runner, session } = this;
    const loan = new PgLoan(session);
    this.loan = loan;
    const shared = SharedTransactions.find(this.dataSource);
    const { connectedQueryRunners: listed = [] } = this.dataSource.driver as { connectedQueryRunners?: QueryRunner[] };
    const isLibraryCall = (): boolean => libraryCall.getStore() === this;
    // A handler may end its nested transactions. If it tries to end the outermost one, `insteadIfOutermost` runs instead of the method.
    const guard =
      <Args extends unknown[]>(method: (...args: Args) => Promise<unknown>, insteadIfOutermost?: () => void) =>
      (...args: Args): Promise<unknown> => {
        shared?.noteStatement();
        if (isLibraryCall()) return method.apply(runner, args);
        if (this.isClosed) return refuse();
        return insteadIfOutermost && runner.transactionDepth <= 1
          ? Promise.resolve(insteadIfOutermost())
          : method.apply(runner, args);
      };
    // The handler's further statements are refused, and `run` rolls back once the handler has returned.
    const noteHandlerRollback = (): void => void (this.isRejected = this.isClosed = true);
    refuseStricterIsolation(runner);
    lentRunners.add(runner);
    /* oxlint-disable typescript/unbound-method -- `guard` binds them */
    Object.assign(runner, {
      connect: () => Promise.resolve(isLibraryCall() ? session.client : loan.tx),
      // `destroy` releases a runner again and again while the driver lists it, which would block the process.
      release: () => Promise.resolve(void (listed.includes(runner) && listed.splice(listed.indexOf(runner), 1))),
      query: guard(runner.query),
      stream: guard(runner.stream),
      startTransaction: guard(runner.startTransaction),
      // The transaction commits when the handler has returned.
      commitTransaction: guard(runner.commitTransaction, ignore),
      rollbackTransaction: guard(runner.rollbackTransaction, noteHandlerRollback),
    });
    /* oxlint-enable typescript/unbound-method */
    // This becomes the manager of the runner, which subscribers get.
    const tx = this.dataSource.createEntityManager(runner);
    shared?.nestTransactionsOf(tx);
    return {
      tx,
      close: () => {
        this.isClosed = true;
        // A statement that has begun needs some microtasks to reach the connection.
        process.nextTick(() => loan.close());
      },
      mayBeRestarted: () => loan.mayBeRestarted(),
    };
  }

  private end(step: () => Promise<void>): Promise<void> {
    this.loan?.close();
    // With a nested transaction still open, TypeORM would only end its savepoint.
    this.runner.transactionDepth = 1;
    return this.asLibrary(step);
  }

  private asLibrary<Result>(step: () => Promise<Result>): Promise<Result> {
    return this.loan ? libraryCall.run(this, step) : step();
  }
}
