import { CompiledQuery } from 'kysely';
import {
  type DatabaseClient,
  isReadOnly,
  type Loan,
  sqlStateOf,
  type Statement,
  TransactionRequiredError,
} from '../core/database-client.js';
import { isError } from '../core/realms.js';
import {
  commits,
  ended,
  ignore,
  lastStatement,
  mayBeginTransaction,
  refuse,
  spoilsConnection,
  throwUncommitted,
  withoutCommit,
} from './failures.js';
import { replaceMethod } from './replace-method.js';

interface Executor {
  readonly isTransaction: boolean;
  withoutPlugins(): Executor;
  // oxlint-disable-next-line typescript/no-explicit-any -- Kysely 0.28 has other types for CommonJS than for ES modules
  executeQuery(query: any): Promise<{ readonly rows: unknown[] }>;
}

interface Database<Tx> extends Executor {
  transaction(): { execute<Result>(work: (tx: Tx) => Promise<Result>): Promise<Result> };
}

/**
 * Adapts a Kysely instance that uses `PostgresDialect`. As `tx`, pass the transaction that the callback of
 * `db.transaction().execute()` receives.
 *
 * @remarks
 * If a connection is lost while Kysely uses it, the process crashes, because Kysely does not listen for its errors. To prevent
 * that, add `pool.on('connect', (client) => client.on('error', log))`, and `pool.on('error', log)` for idle connections.
 */
export const fromKysely = <Tx extends Executor>(db: Database<Tx>): DatabaseClient<Tx> => ({
  query: (statement) =>
    withConnection(db, (single) =>
      run<never>(single, statement).catch(async (error: unknown) => {
        if (spoilsConnection(error)) await discard(single);
        throw error;
      }),
    ),
  transaction: (work) => withConnection(db, (single) => transact(single, work)),
  queryIn: async (tx: Tx | undefined, statement) => {
    const expected = 'the transaction that the callback of db.transaction().execute() receives';
    if (!tx?.isTransaction) throw new TransactionRequiredError(expected);
    try {
      return await run(tx, statement);
    } catch (error) {
      // Kysely offers no other way to see that a transaction has ended.
      const hasEnded = isError(error) && /^Transaction is already (committed|rolled back)/.test(error.message);
      if (hasEnded) throw new TransactionRequiredError(expected, { cause: error });
      if (spoilsConnection(error)) spoiled.add(tx);
      throw error;
    }
  },
  lend,
  abandon: (tx) => void ending.add(tx),
});

interface Connection {
  executeQuery(...args: unknown[]): Promise<unknown>;
  streamQuery(...args: unknown[]): AsyncGenerator;
}

interface ConnectionProvider {
  provideConnection(use: (connection: Connection) => Promise<unknown>, options?: unknown): Promise<unknown>;
}

interface QueryExecutor extends ConnectionProvider {
  withConnectionProvider(provider: ConnectionProvider): QueryExecutor;
  withoutPlugins?: () => QueryExecutor;
}

/** Transactions whose connection is to be replaced. */
const spoiled = new WeakSet<Executor>();
/** Transactions that refuse further statements from their handler. Kysely itself would still send queued statements after its ROLLBACK. */
const ending = new WeakSet<Executor>();

const executorOf = (db: Executor): QueryExecutor => (db as unknown as { getExecutor(): QueryExecutor }).getExecutor();

/** Calls `use` with `single`, a Kysely instance that sends all its statements on one connection. */
const withConnection = <Tx, Result>(db: Database<Tx>, use: (single: Database<Tx>) => Promise<Result>): Promise<Result> =>
  (db as unknown as { connection(): { execute(work: typeof use): Promise<Result> } }).connection().execute(use);

const transact = async <Tx extends Executor, Result>(single: Database<Tx>, work: (tx: Tx) => Promise<Result>) => {
  let begunTx: Tx | undefined;
  let failure: { readonly error: unknown } | undefined;
  const inTransaction = async (tx: Tx): Promise<Result> => {
    begunTx = tx;
    try {
      const result = await work(tx);
      const finish = (connection: Connection): Promise<unknown> => {
        ending.add(tx);
        return connection.executeQuery(CompiledQuery.raw(lastStatement));
      };
      await executorOf(tx).provideConnection(finish).catch(throwUncommitted);
      return result;
    } catch (error) {
      ending.add(tx);
      // Keep the work's error, because Kysely replaces it with the error of its ROLLBACK if that fails too.
      failure = { error };
      throw error;
    }
  };
  try {
    return await single.transaction().execute(inTransaction);
  } catch (error) {
    // After failed work, Kysely sends ROLLBACK and rethrows the work's error. So any other error means that the ROLLBACK failed.
    const hasRollbackFailed = failure !== undefined && failure.error !== error;
    // If the work did not fail, BEGIN or COMMIT did. An error without an SQLSTATE is not the server's answer, so the outcome is unknown.
    const isUnanswered = failure === undefined && sqlStateOf(error) === '';
    const mayBeOpen = hasRollbackFailed || isUnanswered;
    if (!begunTx || spoiled.has(begunTx) || mayBeOpen || isReadOnly(error)) await discard(single);
    throw failure ? failure.error : error;
  }
};

/** Returns a transaction with an executor of its own, which everything that is derived from it inherits. */
const lend = <Tx extends Executor>(tx: Tx): Loan<Tx> => {
  let isClosed = false;
  let mayBeRestarted = false;
  let endStream: (() => void) | undefined;
  const check = (): void => {
    if (isClosed) throw ended();
  };

  // An open stream occupies the connection until it is read to its end. So `close` ends the stream, and then releases the connection.
  async function* stream(chunks: AsyncGenerator, releaseConnection: () => void): AsyncGenerator {
    check();
    endStream = () => void chunks.return(undefined).then(releaseConnection, releaseConnection);
    for await (const chunk of chunks) {
      yield chunk;
      check();
    }
    check();
  }

  const guard = (connection: Connection, releaseConnection: () => void): Connection =>
    new Proxy(connection, {
      get: (_, key) => {
        if (key === 'streamQuery') return (...args: unknown[]) => stream(connection.streamQuery(...args), releaseConnection);
        const member: unknown = Reflect.get(connection, key);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]): unknown => {
          if (ending.has(tx)) return refuse();
          const query = args[0] as Partial<CompiledQuery> | undefined;
          mayBeRestarted ||= mayBeginTransaction(query?.sql);
          if (commits(query?.sql)) args[0] = { ...query, sql: withoutCommit(query.sql) };
          return member.apply(connection, args);
        };
      },
    });

  const executor = executorOf(tx);
  const guarded = executor.withConnectionProvider({
    provideConnection: (use, options) => {
      if (isClosed) return refuse();
      // Kysely keeps the connection for this caller until the promise settles, so resolving it early releases the connection.
      const hold = (connection: Connection) =>
        new Promise((resolve, reject) => void use(guard(connection, () => resolve(undefined))).then(resolve, reject));
      return executor.provideConnection(hold, options);
    },
  });
  // Kysely has no public way to make a transaction with another executor. `withoutPlugins` makes one, so it is given the guarded
  // executor.
  replaceMethod(executor, 'withoutPlugins', () => guarded);
  const lent = tx.withoutPlugins() as Tx;
  delete executor.withoutPlugins;
  return {
    tx: lent,
    close: () => {
      isClosed = true;
      endStream?.();
    },
    mayBeRestarted: () => mayBeRestarted,
  };
};

/**
 * Makes the pool replace a connection. Kysely hides its client, but `pg` shows the connection to a statement that has a method `submit`. After an
 * error event there, the client counts as broken.
 */
const discard = (single: Executor): Promise<void> =>
  new Promise((resolve) => {
    const submit = (connection: NodeJS.EventEmitter): void => {
      try {
        connection.emit('error', new Error('Eventing replaces this connection after a failure'));
      } catch {
        // The client throws the error when it has no listener.
        resolve();
      }
    };
    // The statement is a String object, so that it can carry these methods and Kysely can still log it as text.
    const text = Object.assign(new String('-- replace the connection'), { submit, handleError: () => resolve() });
    run(single, { text: text as unknown as string }).then(ignore, () => resolve());
  });

/** Without the service's plugins, because they could rename columns. */
const run = async <Row extends object>(db: Executor, { text, values = [] }: Statement): Promise<Row[]> =>
  (await db.withoutPlugins().executeQuery(CompiledQuery.raw(text, [...values]))).rows as Row[];
