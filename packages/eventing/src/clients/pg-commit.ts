import type { Pool, PoolClient } from 'pg';
import type { CommitPlan, LastStep } from '../core/combined-commits.js';
import type { Statement } from '../core/database-client.js';
import { rolledBack, spoilsConnection } from './failures.js';
import { PgPlans, sendAll } from './pg-plans.js';
import { PgSession } from './pg-session.js';

const commitStatement: Statement = { name: 'commit', text: 'commit' };
const beginNext: Statement = { name: 'begin', text: 'begin' };

/** Whether COMMIT can share its round trip. It cannot if the handler left a statement running, swallowed an error, or ended the transaction. */
export const canCombine = (client: PoolClient): boolean => {
  const session = PgSession.of(client);
  const isIntact = session?.status === 'T' && session.isAnswered && !session.hasRollback && !session.isRolledBack;
  // A pooler is no obstacle. `isDirect` stays undefined only if the client cannot send several statements as one query.
  return isIntact && PgPlans.of(client)?.isDirect !== undefined;
};

/**
 * A connection returns to its pool after this many chained transactions, because PostgreSQL reports statistics only while a connection is idle,
 * and the pool retires only connections that return to it.
 */
const maxChained = 32;

/** A connection may skip the pool only if nobody waits for it, and no pooler or hook expects to see it between two transactions. */
export const canKeepConnection = (pool: Pool, client: PoolClient): boolean => {
  if (PgPlans.of(client)?.isDirect !== true || (PgSession.of(client)?.chained ?? Infinity) >= maxChained) return false;
  if (!hasOriginalConnect(pool) || pool.waitingCount > 0 || pool.ending || hasExpired(pool, client)) return false;
  return pool.listenerCount('acquire') + pool.listenerCount('release') === 0 && !Number.isFinite(pool.options.maxUses);
};

/** Whether the connection has passed `maxLifetimeSeconds`. Only a private member of the pool tells, so without it the answer is yes. */
const hasExpired = (pool: Pool, client: PoolClient): boolean => {
  if (!pool.options.maxLifetimeSeconds) return false;
  const expired: unknown = Reflect.get(pool, '_expired');
  return !(expired instanceof WeakSet) || expired.has(client);
};

/** A service may wrap or override `connect`, for example to reset each connection. The original method is on the prototype that defines `waitingCount`. */
const hasOriginalConnect = (pool: Pool): boolean => {
  let prototype = Reflect.getPrototypeOf(pool);
  while (prototype && !Object.hasOwn(prototype, 'waitingCount')) prototype = Reflect.getPrototypeOf(prototype);
  return prototype !== null && '_acquireClient' in prototype && Reflect.get(prototype, 'connect') === pool.connect;
};

/** Commits the session's transaction. If it resolves with rows, the next transaction is open, and they are the answer to its statement. */
export const commit = async (session: PgSession, { lastStep, next }: CommitPlan<PoolClient>): Promise<never[] | undefined> => {
  if (next) {
    // COMMIT AND CHAIN would pass on a handler's SET TRANSACTION.
    const rows = await commitWith(session, lastStep, [beginNext, next.statement]);
    if (!rows) await session.rollBack();
    return rows;
  }
  if (lastStep) await commitWith(session, lastStep, []);
  else await commitAlone(session);
  return undefined;
};

const commitAlone = async (session: PgSession): Promise<void> => {
  const { command } = await session.client.query('commit');
  if (command === 'ROLLBACK') throw rolledBack();
  session.checkNotRolledBack();
};

/**
 * Sends the last step, COMMIT and the statements `after` in one round trip. Rejects unless the transaction has committed. Resolves with the rows of
 * the final statement, or with undefined if something after COMMIT has failed.
 *
 * PostgreSQL skips whatever follows a failure, so the commands that it has completed tell whose failure it was.
 */
const commitWith = async (
  session: PgSession,
  lastStep: LastStep | undefined,
  after: readonly Statement[],
): Promise<never[] | undefined> => {
  const { client } = session;
  const before = lastStep?.statements ?? [];
  const completed: string[] = [];
  const note = ({ text }: { readonly text: string }): void => {
    completed.push(text);
  };
  client.connection.on('commandComplete', note);
  try {
    const rows = await sendAll(client, [...before, commitStatement, ...after]);
    if (!completed.includes('COMMIT')) throw rolledBack();
    return rows;
  } catch (error) {
    if (completed.includes('COMMIT')) return undefined;
    const hasLastStepFailed = lastStep !== undefined && completed.length < before.length;
    if (!hasLastStepFailed) throw error;
    if (spoilsConnection(error)) session.close();
    throw lastStep.explain(error);
  } finally {
    client.connection.off('commandComplete', note);
  }
};
