import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { pauseBefore, unlessAborted, withDeadline } from './background.js';
import { isError, isObject } from './realms.js';
import { isReadable, toText } from './thrown.js';

/**
 * The adapter through which the library uses your database client. `fromPg` and the other `from…` functions return one; implement
 * it to support another client.
 */
export interface DatabaseClient<Tx = unknown> extends Queryable {
  /** Runs `work` in a new transaction, which commits if `work` resolves and rolls back if it rejects. */
  transaction<Result>(work: (tx: Tx) => Promise<Result>, options?: TransactionOptions): Promise<Result>;

  /**
   * Runs a statement in the caller's transaction. If `tx` is not open, it must write nothing and reject with
   * `TransactionRequiredError`.
   */
  queryIn<Row extends object>(tx: Tx, statement: Statement): Promise<Row[]>;

  /**
   * Returns a proxy of `tx` for a handler, which the library closes once the handler has returned, thrown or timed out. Without
   * this method, the handler gets `tx` itself. Call `onError` to report a warning.
   */
  lend?(tx: Tx, onError?: (error: unknown) => void): Loan<Tx>;

  /**
   * Called when the library gives up on a transaction, for example after a timeout. From then on, no statement sent through `tx`
   * may take effect. `ended` resolves when `transaction` has settled.
   *
   * @remarks
   * If a handler may still be using `tx`, the library calls this before `work` rejects. It also calls this if the connection
   * stops responding. If your client refuses statements as soon as its rollback begins, you can omit this method.
   */
  abandon?(tx: Tx, ended: Promise<void>): void | Promise<void>;

  /**
   * Resolves when the caller's transaction has ended, so that its events can be published at once. If your client cannot tell,
   * return undefined, and the library polls.
   */
  endOf?(tx: Tx): Promise<void> | undefined;

  /**
   * Starts opening a connection outside the pool, on which processes wake each other with LISTEN/NOTIFY. Without this method or the
   * option `listen`, processes poll instead.
   */
  openConnection?(events: ConnectionEvents): OwnConnection;
}

/** An adapter that keeps the plan of a transaction's first statement, although its `tx` is not the connection. */
export interface WithConnections<Tx> {
  connectionOf?(tx: Tx): object | undefined;
}

/** Hints that the library passes to `transaction`. An adapter may ignore them. */
export interface TransactionOptions {
  /** If true, `work` begins by awaiting a `queryIn`, so you may send BEGIN together with that statement. */
  readonly startsWithQueryIn?: boolean;
  /** Aborts when the service stops. You may then close a connection whose BEGIN has no answer. After BEGIN, the library calls `abandon` instead. */
  readonly signal?: AbortSignal | undefined;
}

/** The callbacks that the library passes to `openConnection`. */
export interface ConnectionEvents {
  /** Called with the payload of each NOTIFY that arrives on the connection. */
  readonly onNotification: (payload: string) => void;
  /** Called when the connection cannot be opened, or is lost. */
  readonly onError: (error: unknown) => void;
}

/** A connection that `openConnection` returns. Statements must wait until it is open. The library sends one statement at a time. */
export interface OwnConnection extends Queryable {
  /** The backend process id that the server sent at login. */
  readonly processId?: number | undefined;
  /** Closes the connection immediately, even if it is still opening or does not respond. */
  close(): void;
}

/** What `lend` returns: a transaction that a handler can use until the library revokes it. */
export interface Loan<Tx> {
  readonly tx: Tx;
  /** Revokes `tx`, so that every further use rejects and has no effect. A statement that is already running stays inside the transaction. */
  close(): void;
  /** Whether the handler may have rolled back and begun another transaction. If so, the library asks PostgreSQL before it commits. */
  mayBeRestarted?(): boolean;
}

/** Runs statements, each in a transaction of its own. */
export interface Queryable {
  query<Row extends object>(statement: Statement): Promise<Row[]>;
}

/**
 * One SQL statement with the parameters $1, $2 and so on.
 *
 * @remarks
 * To work with every client, the library passes only strings, numbers and null, and casts each parameter in the SQL. Its columns
 * are only text, integer, float8 and boolean. If your client returns numbers as strings, the library converts them.
 */
export interface Statement {
  readonly text: string;
  readonly values?: readonly (string | number | null)[];
  /** Marks a frequent statement. `fromPg` has PostgreSQL keep its plan if the connection is direct. Other adapters may ignore the name. */
  readonly name?: string;
  /** Like `name`, for a statement whose text changes now and then. Only the plan of the latest text is kept. */
  readonly planKey?: string | undefined;
  /** How many milliseconds the library waits for the result. After that, the adapter may close the connection. */
  readonly timeoutMs?: number;
  /** Aborts when the service is stopping. If the result does not arrive soon afterwards, the adapter may close the connection. */
  readonly signal?: AbortSignal;
}

/** Thrown when a call that needs an open transaction, such as `publish`, did not get one. Nothing was written. */
export class TransactionRequiredError extends Error {
  override readonly name = 'TransactionRequiredError';

  /** `expected` says what to pass, for example "the transaction that the callback of db.transaction() receives". */
  constructor(expected: string, options?: ErrorOptions) {
    super(
      `No open transaction, so nothing was written. Pass ${expected}, and await the call before the transaction ends.`,
      options,
    );
  }
}

/** The connection still works, but a cancellation or something that the handler did prevents its transaction from committing. */
export class CommitRefused extends Error {}

/**
 * SQL condition: the caller's transaction is still open. Some clients send a statement after COMMIT or ROLLBACK if the caller did not await it.
 * A transaction gets an id when it first writes. Before that, `writeIn` sets `eventing.open`.
 */
export const isOpen = `(pg_current_xact_id_if_assigned() is not null or current_setting('eventing.open', true) = 'on')`;

/** Runs a statement that returns no row unless `isOpen`. Rejects with TransactionRequiredError when the transaction has ended. */
export const writeIn = async <Row extends object, Tx>(
  database: Pick<DatabaseClient<Tx>, 'queryIn'>,
  tx: Tx,
  statement: Statement,
): Promise<Row[]> => {
  const written = await database.queryIn<Row>(tx, statement);
  if (written.length > 0) return written;
  await database.queryIn(tx, { text: `select set_config('eventing.open', 'on', true) as setting` });
  const rows = await database.queryIn<Row>(tx, statement);
  if (rows.length === 0) throw new TransactionRequiredError('a transaction that is still open');
  return rows;
};

/**
 * The first statement of a transaction that must see what others commit meanwhile. Some clients and databases default to REPEATABLE READ, which
 * would fail then.
 */
export const readCommitted: Statement = { text: 'set transaction isolation level read committed' };

/** For a migration or an operator's transaction. If its connection falls silent, PostgreSQL ends it, because a service may be waiting for its locks. */
export const limitIdleTime: Statement = { text: `set local idle_in_transaction_session_timeout = '30s'` };

/**
 * SQL: a statement that evaluates an expression for its effect, and returns no row. The expression must not be null. It stands in
 * the WHERE clause, because only a statement without rows can share its round trip with the next one.
 */
export const runWithoutRows = (expression: string): string => `select 1 as never where (${expression}) is null`;

/** Planner settings for statements that keep their plan. A plan that is made while a table is empty must still use the indexes under a backlog. */
export const settingsForKeptPlans: readonly (readonly [name: string, value: string])[] = [
  ['plan_cache_mode', 'force_generic_plan'],
  ['enable_seqscan', 'off'],
  ['enable_mergejoin', 'off'],
  ['jit', 'off'],
];

/** Whether the server accepts no changes, as after a failover. A new connection may reach another server. */
export const isReadOnly = (error: unknown): boolean => sqlStateOf(error) === '25006';

const names = new Map<string, string>();

/** Returns one name for each text of a statement that is built from parts. */
export const nameOf = (prefix: string, text: string): string => {
  const name = names.get(text) ?? `${prefix}-${names.size + 1}`;
  names.set(text, name);
  return name;
};

/** How long eventing waits for one of its own statements. */
export const longestStatementMs = 20_000;

const serializationFailure = '40001';

export const noAnswer = (limitMs = longestStatementMs): DatabaseUnavailable =>
  new DatabaseUnavailable(
    `the database did not answer within ${limitMs / 1_000} seconds: a connection is silent, a row is locked, or the pool has no free connection`,
  );

/**
 * For the library's own statements. Rejects with DatabaseUnavailable when one gets no answer in time, or its connection fails. The statement may
 * still take effect.
 *
 * The statements are written for READ COMMITTED. If the database has a stricter default, one that meets a concurrent change is rolled back with
 * a serialization failure. It is then repeated with growing pauses until the deadline, and sees the change.
 */
export const withDeadlines = (database: Queryable, limitMs = longestStatementMs): Queryable => ({
  query: (statement) => {
    let isLate = false;
    const send = (attempt: number): Promise<never[]> =>
      database.query<never>({ timeoutMs: limitMs, ...statement }).catch(async (error: unknown) => {
        if (sqlStateOf(error) !== serializationFailure) throw isConnectionError(error) ? asOutage(error) : error;
        if (attempt > 0) await sleep(pauseBefore(attempt, Math.random(), { first: 1, longest: 100 }));
        if (isLate) throw error;
        return send(attempt + 1);
      });
    return withDeadline(send(0), limitMs, () => {
      isLate = true;
      throw noAnswer(limitMs);
    });
  },
});

/** Runs a statement whose only column is JSON as text, which every client returns unchanged, and parses each row. */
export const queryJson = async <Row>(database: Queryable, statement: Statement): Promise<Row[]> =>
  (await database.query<Record<string, string>>(statement)).map((row) => JSON.parse(String(Object.values(row)[0])) as Row);

/** Once `signal` aborts, pending and new statements reject and free their connections, so that a blocked database cannot hold up a stop. */
export const untilAborted = (database: Queryable, signal: AbortSignal): Queryable => {
  // Each pending statement listens, and Node.js 20 warns of more than ten listeners.
  setMaxListeners(Infinity, signal);
  return { query: (statement) => unlessAborted(signal, () => database.query({ signal, ...statement })) };
};

/** Marks the failure of one of the library's own steps as an outage, because the handler is not to blame, whatever the cause. */
export const asOutage = (error: unknown): Error =>
  isOutage(error)
    ? (error as Error)
    : new DatabaseUnavailable(`the database cannot be used: ${messageOf(error)}`, { cause: error });

export const throwOutage = (error: unknown): never => {
  throw asOutage(error);
};

/** An error and those that it wraps, outermost first. Each client wraps the error of its driver in its own way. */
export const chainOf = (error: unknown, depth = 0): readonly Readonly<Record<string, unknown>>[] => {
  if (!isObject(error) || !isReadable(error) || depth > 6) return [];
  const fields = error as Readonly<Record<string, unknown>>;
  const inner = fields['driverError'] ?? fields['driverAdapterError'] ?? fields['cause'] ?? fields['meta'];
  return [fields, ...chainOf(inner, depth + 1)];
};

/** The message of the driver or the server. Some clients put only the SQL into their own, and Knex puts it in front. */
export const messageOf = (error: unknown): string => {
  const messages = chainOf(error).flatMap(({ message, code }) => [message, code].find(isText) ?? []);
  return messages.at(-1)?.replace(/^\s*(\/\*|with|select|insert|update|delete) .* - /s, '') ?? toText(error);
};

/** The codes of an error and of those that it wraps. */
export const codesOf = (error: unknown): readonly string[] =>
  chainOf(error).flatMap(({ code, originalCode }) => [code, originalCode].filter(isText));

/** The SQLSTATE of an error. Empty when the error is not from PostgreSQL. Prisma 6 has it only in the message of some errors. */
export const sqlStateOf = (error: unknown): string =>
  codesOf(error).find((code) => /^(\d\w|P0|XX)\w{3}$/.test(code)) ??
  /PostgresError \{ code: "(\w{5})"/.exec(messageOf(error))?.[1] ??
  '';

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';

/** Work that fails with this error is retried until the database can be reached. */
export class DatabaseUnavailable extends Error {
  override readonly name = 'DatabaseUnavailable';
  readonly code = 'store_unavailable';
}

/** The connection of a transaction was found dead after its handler had begun. */
export class ConnectionLost extends DatabaseUnavailable {
  constructor(
    readonly handlerMs: number,
    cause: unknown,
  ) {
    super(`the connection was lost during a handler that ran for ${Math.round(handlerMs)} ms: ${messageOf(cause)}`, { cause });
  }
}

/** One of the library's own statements failed after its handler had succeeded. See `afterBookkeepingFailure` for what follows. */
export class BookkeepingFailed extends Error {
  override readonly name = 'BookkeepingFailed';

  constructor(cause: unknown) {
    super(`the handler succeeded, but the library could not record that: ${messageOf(cause)}`, { cause });
  }
}

/** Whether the server works, and has answered a statement with an error. */
export const isRefusal = (error: unknown): boolean => sqlStateOf(error) !== '' && !isConnectionError(error);

/** For a statement that records a handler's success outside a transaction. An outage or a lock ends by itself, but another refusal may not. */
export const throwUnrecorded = (error: unknown): never => {
  throw isRefusal(error) && !isLocked(error) ? new BookkeepingFailed(error) : asOutage(error);
};

/** Whether the database is unavailable. Compares the code, because errors of other classes have it too. */
export const isOutage = (error: unknown): boolean => codeOf(error) === 'store_unavailable';

export const lockTimeout = '55P03';

/** Whether an outage is only a lock that another transaction holds for too long. */
export const isLocked = (error: unknown): boolean => isOutage(error) && isError(error) && sqlStateOf(error.cause) === lockTimeout;

// Classes of https://www.postgresql.org/docs/current/errcodes-appendix.html: connection, resources, operator intervention (query_canceled is
// 57014); then errors of Node.js and Prisma.
const connectionCodes =
  /^(08|53|57P|25006)|^E[A-Z]+$|^EAI_|^P(1001|1002|1008|1011|1017|2024|2028)$|^CONNECT(_TIMEOUT|ION_(CLOSED|DESTROYED|ENDED))$/;
const connectionMessages =
  /Query read timeout|Connection terminated|connection timeout|^timeout expired$|timeout exceeded when trying to connect|Client has encountered a connection error|Query runner already released|Timeout acquiring a connection|Can't reach database server|Server has closed the connection|Raw query failed\. Code: `(08|53|57P|25006)/i;
/** Prisma 7's adapter replaces the errors of a socket with these kinds. At COMMIT, Prisma gives them no code. */
const connectionKinds = new Set<unknown>(['ConnectionClosed', 'DatabaseNotReachable', 'SocketTimeout', 'TlsConnectionError']);

/** Whether an error comes from a connection that failed. Database clients wrap each other's errors. */
export const isConnectionError = (error: unknown): boolean => chainOf(error).some(isFromConnection);

const isFromConnection = (error: Readonly<Record<string, unknown>>): boolean => {
  if (connectionKinds.has(error['kind'])) return true;
  if (!isError(error)) return false;
  return [codeOf(error), sqlStateOf(error)].some((code) => connectionCodes.test(code)) || connectionMessages.test(error.message);
};

const connectionStates = new WeakMap<object, 'failed' | 'working'>();

/**
 * Lets an adapter record the state of the connection after a transaction has failed. The error alone cannot tell, because a hook of the client
 * can throw the ECONNRESET of another system, and a login can fail with any error. The error is not wrapped, because callers expect their own.
 */
export const noteConnectionState = (error: unknown, state: 'failed' | 'working'): void => {
  if (isObject(error)) connectionStates.set(error, state);
};

/** Undefined if the adapter does not know. */
export const connectionStateAfter = (error: unknown): 'failed' | 'working' | undefined => connectionStates.get(error as object);

/** The `code` of an error, such as a SQLSTATE or ECONNRESET. Empty when it has none. */
export const codeOf = (error: unknown): string =>
  isError(error) && 'code' in error && typeof error.code === 'string' ? error.code : '';
