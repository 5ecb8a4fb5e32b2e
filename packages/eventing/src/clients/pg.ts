import type { Client, Pool, PoolClient } from 'pg';
import { type CommitPlan, offerCombinedCommits } from '../core/combined-commits.js';
import {
  type DatabaseClient,
  longestStatementMs,
  type Statement,
  type TransactionOptions,
  TransactionRequiredError,
} from '../core/database-client.js';
import { ignore, throwUnconnected } from './failures.js';
import { canCombine, canKeepConnection, commit } from './pg-commit.js';
import { connectionOf } from './pg-connection.js';
import { PgLoan } from './pg-loan.js';
import { beginStatement, PgPlans, planForLargeTables, planKeyOf } from './pg-plans.js';
import { abandonConnection, listenForErrors, PgSession } from './pg-session.js';

/** Adapts a `pg` pool. As `tx`, pass a client of the pool on which you have run BEGIN. */
export const fromPg = (pool: Pool): DatabaseClient<PoolClient> => {
  listenForErrors(pool);
  const adapter: DatabaseClient<PoolClient> = {
    // `pool.query` would close the connection after any error.
    query: async (statement) => {
      const client = await pool.connect();
      const session = PgSession.take(client);
      try {
        return await session.run(statement, () => sendAlone(client, statement));
      } finally {
        client.release(!session.isUsable);
      }
    },
    transaction(this: Partial<DatabaseClient<PoolClient>> | undefined, work, options) {
      // Only this adapter's `queryIn` sends a deferred BEGIN, and a service may have replaced that method.
      const defersBegin = options?.startsWithQueryIn === true && this?.queryIn === queryIn;
      return transact(pool, work, { defersBegin, plan: {}, signal: options?.signal });
    },
    queryIn,
    lend: (tx) => {
      const session = PgSession.of(tx);
      if (session?.isBeginDue) throw new Error('The transaction has not begun');
      return session ? new PgLoan<PoolClient>(session) : { tx, close: ignore };
    },
    abandon: abandonConnection,
    endOf,
    ...ownConnections(pool),
  };
  offerCombinedCommits<PoolClient>(adapter, {
    transaction: (work, plan) => transact(pool, work, { defersBegin: true, plan }),
    canCombine,
    canKeepConnection: (client) => canKeepConnection(pool, client),
  });
  return adapter;
};

/**
 * Runs `work` in a transaction. Consecutive transactions can share a connection, and the round trip of a COMMIT:
 *
 * - `plan.opened`: the previous COMMIT has already begun this transaction, so it needs no connection from the pool and no BEGIN.
 * - `plan.next`: this COMMIT is sent together with the BEGIN and the first statement of the next transaction.
 */
const transact = async <Result>(
  pool: Pool,
  work: (tx: PoolClient) => Promise<Result>,
  { defersBegin, plan, signal }: TransactionOptions & { readonly defersBegin: boolean; readonly plan: CommitPlan<PoolClient> },
): Promise<Result> => {
  const client = plan.opened?.tx ?? (await pool.connect().catch(throwUnconnected));
  const session = PgSession.take(client, plan.opened !== undefined);
  const release = (): void => {
    client.release(!session.isUsable);
    if (!session.isUsable) plan.next?.onLost();
  };
  // The result of the next transaction's first statement. It is set, even if empty, only if that transaction is now open.
  let rowsOfOpenedNext: never[] | undefined;
  try {
    if (!defersBegin) await begin(session, signal);
    else if (!plan.opened) session.isBeginDue = true;
    const result = await work(client);
    if (session.lost) throw session.lost;
    rowsOfOpenedNext = await commit(session, plan);
    return result;
  } catch (error) {
    await session.recover(error);
    throw error;
  } finally {
    // If the next transaction is open, it takes over the connection.
    if (rowsOfOpenedNext)
      plan.next?.onOpened({ tx: client, rows: rowsOfOpenedNext, discard: () => session.rollBack().then(release) });
    else release();
  }
};

/** Creates a client the way the pool does. The pool's options hide the password, so they cannot be copied. A fake pool may lack both members. */
const ownConnections = (pool: Pool): Pick<DatabaseClient, 'openConnection'> => {
  const { Client, options } = pool as { readonly Client?: new (options: object) => Client; readonly options?: object };
  return Client && options ? { openConnection: (events) => connectionOf(new Client(options), events) } : {};
};

const queryIn = (tx: PoolClient, statement: Statement): Promise<never[]> => {
  const session = PgSession.of(tx);
  if (session?.lost) return Promise.reject(session.lost);
  if (session?.isBeginDue) return beginWith(session, tx, statement).catch(session.throwFailure);
  if (session?.status === 'T') return send(tx, statement).catch(session.throwFailure);
  return checkAndSend(tx, statement).catch(session?.throwFailure);
};

const begin = async (session: PgSession, signal?: AbortSignal): Promise<void> => {
  session.expectAnswer(longestStatementMs, signal);
  await session.client.query('begin');
  session.answered();
};

/** Saves a round trip by sending BEGIN together with the statement. */
const beginWith = (session: PgSession, client: PoolClient, statement: Statement): Promise<never[]> => {
  session.isBeginDue = false;
  return PgPlans.of(client)?.send(client, statement, [beginStatement]) ?? begin(session).then(() => send(client, statement));
};

/** Sends a statement outside a transaction. There, the planner settings that are sent with it affect no other statement. */
const sendAlone = (client: PoolClient, statement: Statement): Promise<never[]> =>
  send(client, statement, PgPlans.of(client)?.isDirect ? [planForLargeTables] : []);

const send = async (client: PoolClient, statement: Statement, before?: readonly Statement[]): Promise<never[]> => {
  const plans = planKeyOf(statement) === undefined ? undefined : PgPlans.of(client);
  if (plans && plans.isDirect !== false) return plans.send(client, statement, before);
  // `pg` only reads the values.
  return (await client.query(statement.text, statement.values as unknown[])).rows as never[];
};

const checkAndSend = async (client: PoolClient, statement: Statement): Promise<never[]> => {
  if (!(await isInTransaction(client))) throw new TransactionRequiredError('the client that has run BEGIN');
  return send(client, statement);
};

/** `pg` before 8.21 does not report the transaction status. There, this takes a harmless lock, which PostgreSQL rejects outside a transaction. */
const isInTransaction = async (client: Partial<PoolClient> | undefined): Promise<boolean> => {
  if (client?.getTransactionStatus) return client.getTransactionStatus() !== 'I';
  try {
    await client?.query?.('lock table pg_catalog.pg_class in access share mode');
    return client?.query !== undefined;
  } catch (error) {
    if ((error as { code?: string }).code === '25P01') return false;
    throw error;
  }
};

const ends = new WeakMap<object, Promise<void>>();

/**
 * PostgreSQL ends each answer with the state of the transaction. This listens to the connection, because a service may pass a wrapper of its client.
 * `pg` before version 8.21 does not know whether a transaction is open, and its native client has no connection.
 */
const endOf = (client: Partial<PoolClient & Pick<Client, 'connection'>> | undefined): Promise<void> | undefined => {
  const connection = client?.connection;
  if (!connection || client.getTransactionStatus?.() !== 'T') return undefined;
  const end =
    ends.get(connection) ??
    new Promise<void>((resolve) => {
      // A connection is not idle after a COMMIT that was sent with the next BEGIN.
      const check = ({ status, text }: { readonly status?: string; readonly text?: string }): void => {
        if (status !== 'I' && text !== 'COMMIT') return;
        connection.off('readyForQuery', check).off('commandComplete', check);
        ends.delete(connection);
        resolve();
      };
      connection.on('readyForQuery', check).on('commandComplete', check);
    });
  ends.set(connection, end);
  return end;
};
