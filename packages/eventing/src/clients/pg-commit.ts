import type { PoolClient } from 'pg';
import type { CommitPlan, LastStep } from '../core/combined-commits.js';
import type { Statement } from '../core/database-client.js';
import { rolledBack } from './failures.js';
import { PgPlans, sendAll } from './pg-plans.js';
import { PgSession } from './pg-session.js';

const commitStatement: Statement = { text: 'commit' };

/** A handler may have left a statement running, swallowed an error, or ended the transaction itself. */
export const canCombine = (client: PoolClient): boolean => {
  const session = PgSession.of(client);
  const isIntact = session?.status === 'T' && session.isAnswered && !session.hasRollback && !session.isRolledBack;
  return isIntact && PgPlans.of(client)?.isDirect !== undefined;
};

/** Commits the session's transaction, after its last step. */
export const commit = async (session: PgSession, { lastStep }: CommitPlan): Promise<void> => {
  if (lastStep) {
    await commitWith(session, lastStep, []);
    return;
  }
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
  { client }: PgSession,
  lastStep: LastStep | undefined,
  after: readonly Statement[],
): Promise<never[] | undefined> => {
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
    throw lastStep && completed.length < before.length ? lastStep.explain(error) : error;
  } finally {
    client.connection.off('commandComplete', note);
  }
};
