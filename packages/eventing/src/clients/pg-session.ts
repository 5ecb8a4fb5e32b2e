import type { Client, Pool } from 'pg';
import { isReadOnly, longestStatementMs, noteConnectionState, type Statement } from '../core/database-client.js';
import { endedByHandler, ignore, rolledBack, spoilsConnection, lastStatement, throwUncommitted } from './failures.js';

const rollbackMs = 2_000;
/** How long a statement may still take once its service has stopped. If it ends within this time, it keeps its connection. */
const afterStopMs = 1_000;

const sessions = new WeakMap<object, PgSession>();

/** Tracks the state of a connection of the npm package `pg`, which TypeORM, Knex and Drizzle use too, for as long as the connection lives. */
export class PgSession {
  /** `I` if idle, `T` in a transaction, and `E` in a failed one. Undefined for the native client, which does not tell. */
  status: string | undefined;
  /** Why the connection was lost. Later statements fail without this reason. */
  lost: Error | undefined;
  /** Whether a transaction has ended without a commit since the last `lend`. */
  isRolledBack = false;
  /** Whether a statement has rolled back since the last `lend`, perhaps only to a savepoint. */
  hasRollback = false;
  /** The next statement of eventing is to be sent with BEGIN. */
  isBeginDue = false;
  /** How many transactions have begun with the COMMIT of another since the connection left its pool. */
  chained = 0;
  /** How many transactions the server has committed on this connection. */
  commitCount = 0;
  /** Whether BEGIN has only set a savepoint, as in a test that runs inside one outer transaction. */
  private beganAsSavepoint = false;
  private lastCommand = '';
  private isLent = false;
  private isSpoiled = false;
  private hasCommitted = false;
  private isWaiting = false;
  private deadline: NodeJS.Timeout | undefined;
  private deadlineMs = 0;
  private signal: AbortSignal | undefined;

  private constructor(readonly client: Client) {
    // Without a listener, a lost connection would end the process.
    client.on('error', (error) => (this.lost ??= error));
    const { connection } = client as Partial<Client>;
    if (!connection) return;
    this.status = 'I';
    connection.prependListener('commandComplete', ({ text }: { readonly text: string }) => {
      this.lastCommand = text;
      if (text === 'SAVEPOINT' && this.isWaiting) this.beganAsSavepoint = true;
      if (text === 'COMMIT') this.commitCount += 1;
      if (text === 'COMMIT') this.hasCommitted = true;
      if (text === 'ROLLBACK') this.hasRollback = true;
    });
    connection.prependListener('readyForQuery', ({ status }: { readonly status: string }) => {
      if (status === 'I' && this.status !== 'I' && !this.hasCommitted) this.isRolledBack = true;
      this.status = status;
      this.hasCommitted = false;
    });
  }

  /** Call this with a connection that was just taken from its pool, or from the transaction before. */
  static take(client: object, isChained = false): PgSession {
    const session = sessions.get(client) ?? new PgSession(client as Client);
    sessions.set(client, session);
    session.isLent = false;
    session.beganAsSavepoint = false;
    session.isBeginDue = false;
    session.chained = isChained ? session.chained + 1 : 0;
    return session;
  }

  static of(client: unknown): PgSession | undefined {
    return sessions.get(client as object);
  }

  get isUsable(): boolean {
    return !this.isSpoiled && !this.lost;
  }

  /** Whether every statement is fully answered. `pg` reports an error before that, while `status` is still out of date. */
  get isAnswered(): boolean {
    return (this.client as { readonly readyForQuery?: boolean }).readyForQuery === true;
  }

  /** Closes the connection unless `answered` is called in time, so that the pool can open another. Once `signal` aborts, one second remains. */
  expectAnswer(ms: number | undefined, signal?: AbortSignal): void {
    if (signal?.aborted) return this.shortenDeadline();
    this.signal?.removeEventListener('abort', this.shortenDeadline);
    this.signal = signal;
    signal?.addEventListener('abort', this.shortenDeadline);
    if (ms === undefined) return;
    this.isWaiting = true;
    // Restarting a timer is cheaper than creating one for each transaction.
    if (ms === this.deadlineMs) return void this.deadline?.refresh();
    clearTimeout(this.deadline);
    this.deadlineMs = ms;
    this.deadline = setTimeout(() => this.isWaiting && this.close(), ms).unref();
  }

  answered(): void {
    this.isWaiting = false;
    this.signal?.removeEventListener('abort', this.shortenDeadline);
  }

  private readonly shortenDeadline = (): void => this.expectAnswer(afterStopMs);

  /** Runs a statement of eventing outside a transaction. */
  async run<Result>({ timeoutMs, signal }: Statement, send: () => PromiseLike<Result>): Promise<Result> {
    this.expectAnswer(timeoutMs, signal);
    try {
      return await send();
    } catch (error) {
      return this.throwFailure(error);
    } finally {
      this.answered();
    }
  }

  /** Call this when a statement of eventing has failed. */
  readonly throwFailure = (error: unknown): never => {
    if (spoilsConnection(error)) this.close();
    throw this.lost ?? error;
  };

  lend(): void {
    this.isLent = true;
    this.isRolledBack = false;
    this.hasRollback = false;
  }

  /** Throws if the transaction that a handler had is rolled back. COMMIT succeeds then, and does nothing. */
  checkNotRolledBack(): void {
    if (this.isLent && this.isRolledBack) throw endedByHandler();
  }

  /**
   * Most clients do not notice when COMMIT would roll back or do nothing, so this rejects in that case. If the handler has sent
   * COMMIT itself, its inbox record has committed too, so that is no error.
   */
  async checkCommittable(run: (statement: Statement) => Promise<unknown>): Promise<void> {
    this.checkNotRolledBack();
    if (await this.needsLastStatement()) await run({ text: lastStatement }).catch(this.throwFailure).catch(throwUncommitted);
  }

  /** Whether only a statement can tell if COMMIT would commit. It is known if every statement was answered and none has failed. */
  async needsLastStatement(): Promise<boolean> {
    // A statement that the handler has not awaited needs some microtasks to reach the connection.
    await new Promise((resolve) => process.nextTick(resolve));
    if (this.status === 'I') return false;
    return this.status !== 'T' || !this.isAnswered || this.lost !== undefined;
  }

  /** For clients other than `pg`. Throws if COMMIT rolled back because a statement had failed just before it. */
  checkCommitted(): void {
    if (this.isLent && this.isRolledBack) throw rolledBack();
  }

  /**
   * Runs `work` in the transaction of a client that sends BEGIN, COMMIT and ROLLBACK itself. Rejects with the error of `work`, where the client
   * would reject with that of its ROLLBACK.
   */
  async transact<Tx, Result>(
    transaction: (work: (tx: Tx) => Promise<Result>) => PromiseLike<Result>,
    work: (tx: Tx) => Promise<Result>,
    signal: AbortSignal | undefined,
  ): Promise<Result> {
    let failure: { readonly error: unknown } | undefined;
    try {
      this.expectAnswer(longestStatementMs, signal);
      const result = await transaction((tx) => {
        this.answered();
        return work(tx).catch((error: unknown) => {
          failure = { error };
          throw error;
        });
      });
      this.checkCommitted();
      return result;
    } catch (error) {
      const cause = failure ? failure.error : error;
      await this.recoverAfterClientRollback(cause);
      throw cause;
    }
  }

  /** Like `recover`, for a client that sends ROLLBACK itself. If that has undone a nested transaction, another ROLLBACK would end the outer one. */
  async recoverAfterClientRollback(error: unknown): Promise<void> {
    const isBackInOuter = this.beganAsSavepoint && this.lastCommand === 'ROLLBACK' && this.status === 'T' && this.isAnswered;
    if (isBackInOuter && !this.isWaiting && this.isUsable) noteConnectionState(error, 'working');
    else await this.recover(error);
  }

  /** Call this when a transaction has failed. Afterwards the connection is outside a transaction, or closed. Never rejects. */
  async recover(error: unknown): Promise<void> {
    // The answer to BEGIN is the only one that can still be expected here.
    const hasBeginFailed = this.isWaiting;
    if (hasBeginFailed && !this.isAnswered) this.close();
    // After a failed BEGIN, the ROLLBACK shows whether the connection or a hook of the client was the cause.
    if (hasBeginFailed || this.status !== 'I' || !this.isAnswered) await this.rollBack();
    if (isReadOnly(error)) this.close();
    if (this.isUsable) noteConnectionState(error, 'working');
    else if (this.lost) noteConnectionState(error, 'failed');
    if (hasBeginFailed) this.close();
  }

  /** Closes the connection if it cannot roll back, because the pool's next user would commit the open transaction. Never rejects. */
  async rollBack(): Promise<void> {
    if (!this.isUsable) return;
    this.expectAnswer(longestStatementMs);
    try {
      const result = await this.client.query('rollback');
      this.answered();
      // A test tool may turn ROLLBACK into a rollback to a savepoint. The transaction that stays open is then the test's own.
      if (this.status === 'E' || (this.status === 'T' && result.command !== 'ROLLBACK')) this.close();
    } catch {
      this.close();
    }
  }

  /**
   * Gives up on a transaction. The connection is closed, unless the handler's loan is revoked, no statement is running and the
   * rollback ends soon.
   */
  abandon(ended: Promise<void>): void {
    if (!this.isLent || !this.isAnswered) return this.close();
    const timeout = setTimeout(() => this.close(), rollbackMs).unref();
    void ended.then(() => clearTimeout(timeout));
  }

  close(): void {
    this.answered();
    this.isSpoiled = true;
    closeConnection(this.client);
  }
}

export const abandonConnection = (client: unknown, ended: Promise<void>): void => {
  const session = PgSession.of(client);
  if (session) session.abandon(ended);
  else closeConnection(client);
};

/** Closes a connection at once. Its statements reject, PostgreSQL rolls back, and the pool replaces it when it is released. */
export const closeConnection = (client: unknown): void => {
  const closing = client as
    | (Partial<Pick<Client, 'on' | 'end'>> & { readonly connection?: Partial<Client['connection']> })
    | undefined;
  // Without a listener, an error of the socket would end the process.
  closing?.on?.('error', ignore);
  closing?.end?.(ignore);
  // `end` keeps reading. The pool would emit the server's last error as its own, which crashes a process that has no listener.
  closing?.connection?.stream?.destroy();
};

/**
 * An error event without a listener would end the process. A pool emits one after it has replaced an idle connection that was lost. A new
 * connection emits one if the server ends it right after the login, which can be before the code that has asked the pool for it continues.
 */
export const listenForErrors = (pool: Partial<Pool> | undefined): void => {
  // Skips a pool that has these listeners already, and one that is missing or has no `listeners` method.
  if (pool?.listeners?.('error').includes(ignore) !== false) return;
  pool.on?.('error', ignore);
  pool.on?.('connect', (client) => client.on('error', ignore));
};
