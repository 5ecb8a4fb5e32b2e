import { CommitRefused, noteConnectionState, sqlStateOf, TransactionRequiredError } from '../core/database-client.js';
import { isError } from '../core/realms.js';

export const ignore = (): void => undefined;

/** The error of a transaction that is used after its end. */
export const ended = (): TransactionRequiredError => new TransactionRequiredError('a transaction that is still open');

/** Returns a rejected promise that does not end the process if nobody awaits it, as happens with a handler's late statement. */
export const refuse = (error: Error = ended()): Promise<never> => {
  const refusal = Promise.reject(error);
  refusal.catch(ignore);
  return refusal;
};

/** Call this when the pool has given no connection, so that the failure costs no attempt. */
export const throwUnconnected = (error: unknown): never => {
  noteConnectionState(error, 'failed');
  throw error;
};

export const endedByHandler = (cause?: unknown): Error =>
  isError(cause)
    ? new CommitRefused(`The handler has rolled back its transaction: ${cause.message}`, { cause })
    : new CommitRefused('The handler has ended its transaction. Return to commit it, and throw to roll it back.');

export const rolledBack = (): Error => new CommitRefused('The transaction was rolled back because a statement in it had failed');

/**
 * The last statement before COMMIT. It fails when COMMIT would roll back or do nothing, which most clients do not notice: after a statement has
 * failed, and outside a transaction.
 */
export const lastStatement = 'savepoint eventing_commit';

/** Whether SQL has one of the words that can begin a transaction. A false alarm only costs a statement. */
export const mayBeginTransaction = (sql: unknown): boolean => /\b(begin|start|chain)\b/i.test(String(sql));

const finalCommit = /^\s*(?:commit|end)(?:\s+(?:work|transaction))?[\s;]*$|(?<=;)\s*commit[\s;]*$/i;

/** Whether SQL is a COMMIT, or ends with one. */
export const commits = (sql: unknown): sql is string => typeof sql === 'string' && finalCommit.test(sql);

/**
 * A handler's COMMIT would commit its inbox record too, so that a later failure would not be retried. It becomes a statement that does
 * nothing, and the transaction commits when the handler returns.
 */
export const withoutCommit = (sql: string): string => sql.replace(finalCommit, 'select');

/** Explains why `lastStatement` has failed. */
export const throwUncommitted = (error: unknown): never => {
  const state = sqlStateOf(error);
  if (state === '25P02') throw rolledBack();
  throw state === '25P01' ? endedByHandler() : error;
};

/**
 * Whether to replace the connection on which one of the library's statements failed. It is kept only if the data or another transaction caused
 * the failure. Otherwise the session may be at fault: its server is read-only after a failover, or a handler has left a role or a setting behind.
 */
export const spoilsConnection = (error: unknown): boolean =>
  !(error instanceof TransactionRequiredError) && !harmlessStates.test(sqlStateOf(error));

/** Bad data, a constraint, a transaction that has ended or failed, a conflict or deadlock, a lock timeout, and an error of PL/pgSQL. */
const harmlessStates = /^(22|23|25P0[12]|40|55P03|P0)/;
/** A connection error, a session that the server has ended, and an error without a SQLSTATE. */
const disconnectedStates = /^(08|57P|$)/;

/** Whether the server has refused a statement for a cause that spoils the connection, and has left the connection open. */
export const spoilsOpenConnection = (error: unknown): boolean =>
  spoilsConnection(error) && !disconnectedStates.test(sqlStateOf(error));

/** Lets the server end the session of a transaction, for clients that cannot close one connection. Never rejects. */
export const endSession = async (run: (text: string) => PromiseLike<unknown>): Promise<void> => {
  const steps = async (): Promise<void> => {
    // `and chain` keeps the session behind a pooler. Only the role that has logged in may end it.
    await run('rollback and chain');
    await run('set local session authorization default');
    await run('set local role none');
    await run('select pg_terminate_backend(pg_backend_pid())');
  };
  await steps().catch(ignore);
};
