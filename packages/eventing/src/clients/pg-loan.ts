import type { Client } from 'pg';
import type { Loan } from '../core/database-client.js';
import { commits, ended, endedByHandler, ignore, refuse, withoutCommit } from './failures.js';
import type { PgSession } from './pg-session.js';

type Callback = (error: Error) => void;

/** A statement that talks to the connection itself: a cursor, a stream, or a `Query`. */
interface Submittable {
  submit(connection: unknown): unknown;
  handleError(error: Error, connection: unknown): void;
  callback?: Callback | undefined;
  readonly connection?: unknown;
  readonly cursor?: Submittable;
  on?(event: 'error', listener: () => void): unknown;
  read?(rows: number, callback?: Callback): unknown;
  close?(callback: () => void): void;
  destroy?(error: Error): unknown;
}

const isReplaced = (key: string | symbol): key is 'query' | 'release' | 'end' =>
  key === 'query' || key === 'release' || key === 'end';

/**
 * Lends a connection of `pg`, as a proxy of it. `pg` sends statements in the order of their calls, so those before `close` precede COMMIT and
 * ROLLBACK. Only eventing releases or ends the connection.
 */
export class PgLoan<Tx extends object = Client> implements Loan<Tx>, ProxyHandler<Client> {
  readonly tx: Tx;
  readonly release = ignore;
  readonly end = refuseEnd;
  private isClosed = false;
  private submitted: Submittable[] | undefined;

  constructor(private readonly session: PgSession) {
    session.lend();
    this.tx = new Proxy(session.client, this) as Tx;
  }

  readonly query = (...args: unknown[]): unknown => {
    const { client, isRolledBack } = this.session;
    // After a handler's own ROLLBACK, each statement would commit by itself.
    if (this.isClosed || isRolledBack) return refuseQuery(args, client);
    if (isSubmittable(args[0])) (this.submitted ??= []).push(args[0]);
    return client.query(...(args.map(keepOpen) as [string]));
  };

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.submitted?.forEach(interrupt);
  }

  /**
   * Whether the handler may have rolled back and begun another transaction. That is possible if it has sent a ROLLBACK, or if a statement that it
   * did not await is still running.
   */
  mayBeRestarted(): boolean {
    return this.session.hasRollback || !this.session.isAnswered;
  }

  get(client: Client, key: string | symbol): unknown {
    return isReplaced(key) ? this[key] : Reflect.get(client, key);
  }

  /** A handler may wrap `query`. Its wrapper must not stay on the connection. */
  defineProperty(client: Client, key: string | symbol, property: PropertyDescriptor): boolean {
    return Reflect.defineProperty(isReplaced(key) ? this : client, key, property);
  }
}

const isSubmittable = (config: unknown): config is Submittable =>
  typeof config === 'object' && config !== null && 'submit' in config && typeof config.submit === 'function';

/** `pg` takes a statement as text, or as an object with `text`. */
const keepOpen = (argument: unknown): unknown => {
  if (commits(argument)) return withoutCommit(argument);
  const text = (argument as { readonly text?: unknown } | null | undefined)?.text;
  return commits(text) && !isSubmittable(argument) ? { ...(argument as object), text: withoutCommit(text) } : argument;
};

/** Passes the error to the caller's callback if there is one, and otherwise returns a rejected promise. */
const failCall = (error: Error, callback: unknown): Promise<never> | undefined => {
  if (typeof callback !== 'function') return refuse(error);
  process.nextTick(callback, error);
  return undefined;
};

const refuseEnd = (callback?: unknown): unknown => failCall(endedByHandler(), callback);

const refuseQuery = ([config, ...rest]: unknown[], client: Client): unknown => {
  const callback = rest.find((argument): argument is Callback => typeof argument === 'function');
  if (!isSubmittable(config)) return failCall(ended(), callback ?? (config as Partial<Submittable> | undefined)?.callback);
  if (callback) config.callback ??= callback;
  config.on?.('error', ignore);
  process.nextTick(() => config.handleError(ended(), client.connection));
  return config;
};

/** An open cursor or stream occupies its connection, so that COMMIT or ROLLBACK would never be sent. */
const interrupt = (statement: Submittable): void => {
  // A query stream wraps a cursor. A COPY stream has only `destroy`, and a plain `Query` has neither method, because it ends by itself.
  const cursor = statement.cursor ?? statement;
  if (!cursor.close && !statement.destroy) return;

  statement.on?.('error', ignore);
  // If the statement has not been sent yet, `pg` skips it, because `submit` now returns an error.
  statement.submit = ended;

  // A stream without a cursor is destroyed.
  if (!cursor.close) return void statement.destroy?.(ended());

  // A cursor is closed, and refuses further reads.
  cursor.read = (_, callback) => failCall(ended(), callback);
  cursor.close(ignore);
};
