import { sql } from 'drizzle-orm';
import type { Pool } from 'pg';
import { type DatabaseClient, isReadOnly, type Loan, type Statement, TransactionRequiredError } from '../core/database-client.js';
import {
  commits,
  endSession,
  ended,
  ignore,
  lastStatement,
  mayBeginTransaction,
  refuse,
  spoilsOpenConnection,
  throwUncommitted,
  throwUnconnected,
  withoutCommit,
} from './failures.js';
import { checkNestedIsolation } from './isolation.js';
import { PgLoan } from './pg-loan.js';
import { abandonConnection, listenForErrors, PgSession } from './pg-session.js';

interface Executor {
  // oxlint-disable-next-line typescript/no-explicit-any -- Drizzle has other types for CommonJS than for ES modules
  execute(query: any): PromiseLike<unknown>;
}

interface Database<Tx> extends Executor {
  readonly $client?: object;
  transaction<Result>(work: (tx: Tx) => Promise<Result>, ...options: never[]): Promise<Result>;
}

/**
 * Adapts a Drizzle database on node-postgres or postgres.js. As `tx`, pass the transaction that the callback of
 * `db.transaction()` receives. Use a pool, and call `transaction()` on the same `db` that you pass here.
 *
 * Behind PgBouncer, give postgres.js `max_pipeline: 1`, because pipelined statements hang once all of PgBouncer's connections are
 * busy.
 *
 * @remarks
 * If you use a `tx` after its transaction has ended, Drizzle does not notice, although the connection may belong to another
 * transaction by then. So this function replaces `db.transaction` with a version that remembers which transactions are open.
 *
 * On node-postgres, the process crashes if a connection is lost during one of your own transactions, because Drizzle does not
 * listen for its errors. To prevent that, add `pool.on('connect', (client) => client.on('error', log))`.
 */
export const fromDrizzle = <Tx extends Database<Tx>>(db: Database<Tx>): DatabaseClient<Tx> => {
  if (db.$client && 'connection' in db.$client)
    throw new TypeError('Drizzle must use a pool: with a single connection, transactions at the same time would mix');
  watch(db);
  return {
    // Only a pool of node-postgres has `totalCount`.
    ...(db.$client && 'totalCount' in db.$client ? onPool(db, db.$client as Pool) : onPostgresJs(db)),
    queryIn: async (tx, statement) => {
      const own = transactions.get(tx);
      const lost = own?.session?.lost ?? own?.lost;
      if (lost) throw lost;
      if (!open.has(tx) || own?.session?.status === 'I') {
        throw new TransactionRequiredError('the transaction that the callback of db.transaction() receives');
      }
      try {
        return await run(tx, statement);
      } catch (error) {
        own?.session?.throwFailure(error);
        if (own && spoilsOpenConnection(error)) own.isSpoiled = true;
        throw own?.lost ?? error;
      }
    },
    lend,
    abandon: (tx, end) => {
      forget(tx);
      const { client } = sessionOf(tx);
      // postgres.js has a function for each transaction, and hides its connection.
      if (typeof client !== 'function') abandonConnection(client, end);
    },
  };
};

type Connecting<Tx> = Pick<DatabaseClient<Tx>, 'query' | 'transaction'>;

interface Transaction {
  /** Only on node-postgres. */
  readonly session?: PgSession;
  /** Only on postgres.js: the error with which it has ended the transaction. If the work is still running, the connection was lost. */
  lost?: Error;
  /** Whether the connection is to be replaced. */
  isSpoiled?: boolean;
}

/** The transactions of eventing. */
const transactions = new WeakMap<Executor, Transaction>();

/** Takes the connection itself, because Drizzle never releases one whose BEGIN has failed. */
const onPool = <Tx extends Database<Tx>>(db: Database<Tx>, pool: Pool): Connecting<Tx> => {
  listenForErrors(pool);
  guardOwnTransactions(sessionOf(db) as Session & Database<Tx>, pool);
  const withSession = async <Result>(use: (single: Database<Tx>, session: PgSession) => Promise<Result>): Promise<Result> => {
    const client = await pool.connect().catch(throwUnconnected);
    const session = PgSession.take(client);
    try {
      return await use(copy(sessionOf(db), { client }) as Session & Database<Tx>, session);
    } finally {
      client.release(!session.isUsable);
    }
  };
  return {
    query: (statement) => withSession((single, session) => session.run(statement, () => run(single, statement))),
    transaction: (work, options) =>
      withSession((single, session) => {
        const inTransaction = async (tx: Tx) => {
          transactions.set(tx, { session });
          try {
            const result = await whileOpen(tx, db, work);
            await session.checkCommittable((statement) => run(tx, statement));
            return result;
          } finally {
            transactions.delete(tx);
          }
        };
        return session.transact((begun) => single.transaction(begun), inTransaction, options?.signal);
      }),
  };
};

/**
 * Does the same for your own calls of `db.transaction()`, which reach the `transaction` of its session. It also closes a connection whose
 * ROLLBACK has failed, because the pool's next user would commit that transaction.
 */
const guardOwnTransactions = <Tx extends Database<Tx>>(session: Session & Database<Tx>, pool: Pool): void => {
  if (watched.has(session)) return;
  watched.add(session);
  // oxlint-disable-next-line typescript/unbound-method -- the copies of the session call it, each with its own connection
  const { transaction } = session;
  session.transaction = async function <Result>(this: Session, work: (tx: Tx) => Promise<Result>, ...options: never[]) {
    if (this.client !== pool) return transaction.call(this, work, ...options) as Promise<Result>;
    const client = await pool.connect();
    let workError: unknown;
    const watchedWork = async (tx: Tx): Promise<Result> => {
      try {
        return await work(tx);
      } catch (error) {
        workError = error;
        throw error;
      }
    };
    let isBroken = false;
    try {
      return await copy(session, { client }).transaction(watchedWork, ...options);
    } catch (error) {
      // Drizzle passes the work's own error on only after a successful ROLLBACK.
      isBroken = error !== workError;
      throw error;
    } finally {
      client.release(isBroken);
    }
  };
};

/**
 * If the connection is lost while the work runs, a transaction ends in these steps:
 *
 * 1. postgres.js rejects `db.transaction()` without waiting for `inTransaction`, so the outer `catch` runs first and sets `own.lost`.
 * 2. That `catch` waits for the work (`working`), whose further statements fail with `own.lost`. It then throws the work's error, or
 *    else the connection's.
 * 3. `inTransaction` sees `own.lost` and never settles, so that postgres.js sends neither COMMIT nor ROLLBACK.
 */
const onPostgresJs = <Tx extends Database<Tx>>(db: Database<Tx>): Connecting<Tx> => {
  const transaction = async <Result>(work: (tx: Tx) => Promise<Result>, isSpoiled = false): Promise<Result> => {
    const own: Transaction = { isSpoiled };
    let working: Promise<Result> | undefined;
    const inTransaction = async (tx: Tx): Promise<Result> => {
      transactions.set(tx, own);
      try {
        const result = await (working = work(tx));
        if (!own.lost) await run(tx, { text: lastStatement }).catch(throwUncommitted);
        return result;
      } catch (error) {
        if (!own.lost && (own.isSpoiled || isReadOnly(error))) await endSession((text) => run(tx, { text }));
        // A lost connection rejects its statement some microtasks before its transaction.
        await new Promise((resolve) => process.nextTick(resolve));
        throw error;
      } finally {
        transactions.delete(tx);
        forget(tx);
        // postgres.js 3 would send COMMIT or ROLLBACK on the closed socket, which ends the process, or on the socket that replaces it.
        if (own.lost) await never();
      }
    };
    try {
      return await db.transaction(inTransaction);
    } catch (error) {
      own.lost = error as Error;
      await working;
      throw error;
    }
  };
  return {
    transaction: (work) => transaction(work),
    query: (statement) =>
      run<never>(db, statement).catch(async (error: unknown) => {
        // postgres.js does not say which connection failed. Each failure replaces the next free connection, which eventually hits the broken one.
        // To replace a connection, this runs a transaction that is marked as spoiled and fails at once, so `inTransaction` ends its session.
        if (spoilsOpenConnection(error)) await transaction(() => refuse(), true).catch(ignore);
        throw error;
      }),
  };
};

/** Open transactions, each with the database or transaction that has begun it. */
const open = new Map<Executor, Executor>();
/** Databases, sessions and transactions whose `transaction` was replaced. */
const watched = new WeakSet<Executor>();

const watch = <Tx extends Database<Tx>>(parent: Database<Tx>): void => {
  if (watched.has(parent)) return;
  watched.add(parent);
  const begin: Database<Tx>['transaction'] = parent.transaction.bind(parent);
  const transaction: typeof begin = (work, ...options) => {
    const start = () => begin((tx) => whileOpen(tx, parent, work), ...options);
    const level = (options[0] as { readonly isolationLevel?: string } | undefined)?.isolationLevel;
    if (level === undefined || !isInOwnTransaction(parent)) return start();
    return checkNestedIsolation(level, (text) => run(parent, { text })).then(start);
  };
  parent.transaction = transaction;
};

const isInOwnTransaction = (tx: Executor | undefined): boolean =>
  tx !== undefined && (transactions.has(tx) || isInOwnTransaction(open.get(tx)));

const whileOpen = async <Tx extends Database<Tx>, Result>(tx: Tx, parent: Executor, work: (tx: Tx) => Promise<Result>) => {
  open.set(tx, parent);
  watch(tx);
  try {
    return await work(tx);
  } finally {
    open.delete(tx);
  }
};

const forget = (tx: Executor): void => {
  open.delete(tx);
  for (const [nested, parent] of open) if (parent === tx) forget(nested);
};

/** Every statement of a database or transaction goes to the client of its session. */
interface Session {
  readonly client: object;
}

const sessionOf = (db: Executor): Session => (db as unknown as { readonly session: Session }).session;

const copy = <Original extends object>(original: Original, changes: object): Original =>
  Object.assign(Object.create(Object.getPrototypeOf(original) as object) as Original, original, changes);

/** Returns a copy of the transaction whose session has a lent client. */
const lend = <Tx extends Database<Tx>>(tx: Tx): Loan<Tx> => {
  const own = transactions.get(tx);
  const { client } = sessionOf(tx);
  const loan = own?.session ? new PgLoan(own.session) : typeof client === 'function' && lendPostgresJs(client, own);
  if (!loan) return { tx, close: ignore };
  const session = copy(sessionOf(tx), { client: loan.tx });
  const { _: meta, query: tables } = tx as unknown as { readonly _: object; readonly query: Record<string, object> };
  const query = Object.fromEntries(Object.entries(tables).map(([name, table]) => [name, copy(table, { session })]));
  const lent = copy(tx, { session, query, _: { ...meta, session } });
  // The copied `transaction` is bound to the original, so nested transactions would bypass the loan.
  Reflect.deleteProperty(lent, 'transaction');
  open.set(lent, tx);
  watch(lent);
  return {
    tx: lent,
    close: () => {
      loan.close();
      forget(lent);
    },
    mayBeRestarted: () => loan.mayBeRestarted(),
  };
};

/** The methods of postgres.js that Drizzle calls in a transaction. */
interface PostgresJs {
  unsafe(...args: unknown[]): unknown;
  savepoint(work: (nested: PostgresJs) => Promise<unknown>): Promise<unknown>;
}

const lendPostgresJs = (client: object, own: Transaction | undefined): Required<Loan<object>> => {
  let isClosed = false;
  let mayBeRestarted = false;
  const hasEnded = (): boolean => isClosed || own?.lost !== undefined;
  const guard = (scope: PostgresJs): PostgresJs => {
    const replaced: PostgresJs = {
      unsafe: (...args) => {
        // Drizzle calls this in an async function, which rejects then.
        if (isClosed) throw ended();
        if (own?.lost) throw own.lost;
        mayBeRestarted ||= mayBeginTransaction(args[0]);
        if (commits(args[0])) args[0] = withoutCommit(args[0]);
        return scope.unsafe(...args);
      },
      savepoint: (work) => {
        if (hasEnded()) return refuse();
        return new Promise((resolve, reject) => {
          // postgres.js 3 would end the savepoint on a connection that serves another transaction by now.
          const workUnlessEnded = async (nested: PostgresJs): Promise<unknown> => {
            try {
              return await work(guard(nested));
            } finally {
              if (hasEnded()) {
                reject(ended());
                await never();
              }
            }
          };
          scope.savepoint(workUnlessEnded).then(resolve, reject);
        });
      },
    };
    return new Proxy(scope, { get: (_, key): unknown => Reflect.get(Object.hasOwn(replaced, key) ? replaced : scope, key) });
  };
  return { tx: guard(client as PostgresJs), close: () => void (isClosed = true), mayBeRestarted: () => mayBeRestarted };
};

const never = (): Promise<never> => new Promise(ignore);

const run = async <Row extends object>(db: Executor, { text, values = [] }: Statement): Promise<Row[]> => {
  // `split` puts the SQL at the even indexes, and the numbers of the parameters at the odd ones.
  const parts = text
    .split(/\$(\d+)/)
    .map((part, index) => (index % 2 === 0 ? sql.raw(part) : sql.param(values[Number(part) - 1])));
  const result = (await db.execute(sql.join(parts))) as Row[] | { rows: Row[] };
  return Array.isArray(result) ? result : result.rows;
};
