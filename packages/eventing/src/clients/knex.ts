import type { Knex } from 'knex';
import { type DatabaseClient, type Loan, type Statement, TransactionRequiredError } from '../core/database-client.js';
import { isError } from '../core/realms.js';
import { ended, endedByHandler, ignore, refuse, throwUnconnected } from './failures.js';
import { checkNestedIsolation } from './isolation.js';
import { PgLoan } from './pg-loan.js';
import { PgSession } from './pg-session.js';
import { replaceMethod } from './replace-method.js';

/** The parts of `knex.client` that this file uses. Each transaction has a client of its own. */
interface Client {
  acquireConnection(): Promise<object>;
  releaseConnection(connection: object): Promise<void>;
  query(connection: object, ...args: unknown[]): unknown;
  stream(connection: object, ...args: unknown[]): unknown;
  transaction(...args: unknown[]): NestedTransaction;
}

interface NestedTransaction {
  readonly isolationLevel?: string;
  readonly trxClient: Client;
  savepoint(connection: object): Promise<unknown>;
}

interface Transaction {
  readonly session: PgSession;
  /** Set when the handler has called `rollback`. */
  rejection?: Error;
}

/** The open transactions of eventing. */
const transactions = new WeakMap<object, Transaction>();

/** Adapts a Knex instance. As `tx`, pass the transaction that the callback of `knex.transaction()` receives. */
export const fromKnex = (knex: Knex): DatabaseClient<Knex.Transaction> => ({
  query: (statement) => withSession(knex, (session) => session.run(statement, () => run(knex, statement, session))),
  transaction: (work, options) => withSession(knex, (session) => transact(knex, session, work, options?.signal)),
  queryIn: async (tx: Partial<Knex.Transaction> | undefined, statement) => {
    const expected = 'the transaction that the callback of knex.transaction() receives';
    const session = tx && transactions.get(tx)?.session;
    if (session?.lost) throw session.lost;
    if (!tx?.isTransaction || tx.isCompleted?.() !== false || session?.status === 'I') {
      throw new TransactionRequiredError(expected);
    }
    try {
      return await run(tx as Knex.Transaction, statement, session);
    } catch (error) {
      const hasEnded = isError(error) && error.message.startsWith('Transaction query already complete');
      if (hasEnded) throw new TransactionRequiredError(expected, { cause: error });
      if (session) session.throwFailure(error);
      throw error;
    }
  },
  lend,
  abandon: (tx, end) => transactions.get(tx)?.session.abandon(end),
});

const withSession = async <Result>(knex: Knex, use: (session: PgSession) => Promise<Result>): Promise<Result> => {
  const client = knex.client as Client;
  const connection = await client.acquireConnection().catch(throwUnconnected);
  const session = PgSession.take(connection);
  try {
    return await use(session);
  } finally {
    // The pool of Knex replaces a connection that has this property.
    if (!session.isUsable) Object.assign(connection, { __knex__disposed: session.lost ?? 'closed after a failure' });
    await client.releaseConnection(connection);
  }
};

const transact = async <Result>(
  knex: Knex,
  session: PgSession,
  work: (tx: Knex.Transaction) => Promise<Result>,
  signal: AbortSignal | undefined,
): Promise<Result> => {
  const transaction: Transaction = { session };
  let begunTx: Knex.Transaction | undefined;
  const inTransaction = async (tx: Knex.Transaction): Promise<Result> => {
    begunTx = tx;
    transactions.set(tx, transaction);
    const result = await work(tx);
    if (transaction.rejection) throw transaction.rejection;
    await session.checkCommittable((statement) => run(tx, statement, session));
    return result;
  };
  // Knex calls back also when BEGIN has failed. Without the second option, it resolves after `tx.rollback()`.
  const options = { connection: session.client, doNotRejectOnRollback: false };
  try {
    return await session.transact(
      (begun) => knex.transaction((tx) => (tx.isCompleted() ? Promise.reject(ended()) : begun(tx)), options),
      inTransaction,
      signal,
    );
  } finally {
    // Not earlier, because `abandon` must still find the connection while its COMMIT waits for an answer.
    if (begunTx) transactions.delete(begunTx);
  }
};

/** Lends `tx` to a handler, which can neither end the transaction itself nor use it after the loan is closed. */
const lend = (tx: Knex.Transaction): Loan<Knex.Transaction> => {
  const transaction = transactions.get(tx);
  if (!transaction) return { tx, close: ignore };
  const loan = new PgLoan(transaction.session);
  routeThrough(tx.client as Client, loan.tx);
  refuseStricterIsolation(tx.client as Client, (text) => run(tx, { text }));
  let isClosed = false;
  const close = (): void => {
    isClosed = true;
    loan.close();
  };
  const guarded = withMethods(tx, {
    isCompleted: () => isClosed || tx.isCompleted(),
    // The transaction commits when the handler has returned.
    commit: () => (isClosed ? refuse() : Promise.resolve()),
    rollback: (cause: unknown) => {
      if (isClosed) return refuse();
      transaction.rejection = endedByHandler(cause);
      close();
      return Promise.resolve();
    },
  });
  return { tx: guarded, close, mayBeRestarted: () => loan.mayBeRestarted() };
};

/** Builders and nested transactions ask the client of `tx` for their connection, and now get the lent one. COMMIT and ROLLBACK do not ask. */
const routeThrough = (client: Client, lent: object): void => {
  const inherited = Object.getPrototypeOf(client) as Client;
  replaceMethod(client, 'acquireConnection', () => Promise.resolve(lent));
  for (const name of ['query', 'stream'] as const) {
    // The client's own method accepts only the original connection, whereas the inherited method accepts any.
    const forOriginal = client[name];
    const forAny = inherited[name];
    replaceMethod(client, name, (connection, ...args) => {
      if (connection === lent) return forAny.call(client, connection, ...args);
      return forOriginal.call(client, connection, ...args);
    });
  }
};

/** Checks the transactions that are nested in that of `client`, at any depth. */
const refuseStricterIsolation = (client: Client, query: (text: string) => Promise<unknown>): void => {
  const nest = client.transaction.bind(client);
  replaceMethod(client, 'transaction', (...args) => {
    const nested = nest(...args);
    const savepoint = nested.savepoint.bind(nested);
    nested.savepoint = async (connection) => {
      refuseStricterIsolation(nested.trxClient, query);
      await checkNestedIsolation(nested.isolationLevel, query);
      return savepoint(connection);
    };
    return nested;
  });
};

/** A view of `tx` in which some methods are replaced. Knex itself still needs the original methods. */
const withMethods = (tx: Knex.Transaction, methods: object): Knex.Transaction =>
  new Proxy(tx, { get: (_, key): unknown => Reflect.get(Object.hasOwn(methods, key) ? methods : tx, key) });

/** Knex writes `?` for a parameter and `\?` for a question mark. */
const run = async <Row extends object>(knex: Knex, { text, values = [] }: Statement, session?: PgSession): Promise<Row[]> => {
  const bindings: (string | number | null)[] = [];
  const sql = text.replace(/\?|\$(\d+)/g, (_, position?: string) => {
    if (position === undefined) return '\\?';
    bindings.push(values[Number(position) - 1] ?? null);
    return '?';
  });
  const raw = knex.raw<{ rows: Row[] }>(sql, bindings);
  return (await (session ? raw.connection(session.client) : raw)).rows;
};
