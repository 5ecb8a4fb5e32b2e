/** The service's own database client. */
export interface DatabaseClient<Tx = unknown> extends Queryable {
  /**
   * Runs `work` in a new transaction: commits when it resolves, rolls back when it rejects. With `startsWithQueryIn`, eventing promises that `work`
   * first awaits a `queryIn`. A client may then send BEGIN together with that statement.
   */
  transaction<Result>(work: (tx: Tx) => Promise<Result>, options?: { readonly startsWithQueryIn?: boolean }): Promise<Result>;

  /**
   * Runs a statement in the caller's transaction. Rejects with TransactionRequiredError, with nothing written, when `tx`
   * is not an open transaction.
   */
  queryIn<Row extends object>(tx: Tx, statement: Statement): Promise<Row[]>;

  /**
   * Returns what a handler gets in place of `tx`. Eventing closes it when the handler has returned, thrown or timed out, and then goes on with
   * `tx` itself. Without this member, a handler gets `tx`.
   */
  lend?(tx: Tx): Loan<Tx>;

  /**
   * Called before `work` of `transaction` rejects while a handler may still use `tx`, and when its connection is silent. From then on no
   * statement through `tx` may take effect. `ended` resolves when `transaction` has settled. A client that refuses statements from the start
   * of its rollback needs none.
   */
  abandon?(tx: Tx, ended: Promise<void>): void | Promise<void>;

  /**
   * Resolves when the caller's transaction has committed or rolled back, so that its events leave at once. Returns undefined when the client
   * cannot tell. Eventing then polls for them.
   */
  endOf?(tx: Tx): Promise<void> | undefined;

  /** Begins to open a connection outside the pool, on which processes wake each other. Without this member or the option `listen`, they poll. */
  openConnection?(events: ConnectionEvents): OwnConnection;
}

export interface ConnectionEvents {
  readonly onNotification: (payload: string) => void;
  /** Called when the connection cannot be opened, or is lost. */
  readonly onError: (error: unknown) => void;
}

/** Its statements wait until it is open. Eventing sends one at a time. */
export interface OwnConnection extends Queryable {
  /** The process id that the server has sent at the login. */
  readonly processId?: number | undefined;
  /** Closes it at once, also while it opens or is silent. */
  close(): void;
}

/** A transaction in the hands of a handler. */
export interface Loan<Tx> {
  readonly tx: Tx;
  /** From now on, every use of `tx` rejects and has no effect. A statement that has begun stays within the transaction. */
  close(): void;
}

/** Runs statements, each in a transaction of its own. */
export interface Queryable {
  query<Row extends object>(statement: Statement): Promise<Row[]>;
}

/**
 * One SQL statement with parameters $1, $2, …. So that it runs on any client, parameters are text, numbers or null with a
 * cast in the SQL, and columns are text, integer, float8 or boolean. Some clients are set up to return numbers as text.
 */
export interface Statement {
  readonly text: string;
  readonly values?: readonly (string | number | null)[];
  /** PostgreSQL plans a named statement once for each connection. The adapters `fromPg` and so on ignore the name. */
  readonly name?: string;
  /** Eventing waits this long for the answer. An adapter can then close the connection. */
  readonly timeoutMs?: number;
}

/** The call needs an open transaction and did not get one. Nothing was written. */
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

/** The connection lives, but its transaction cannot commit because of what a handler has done. */
export class CommitRefused extends Error {}

/**
 * SQL condition: the caller's transaction is still open. Some clients send a statement after COMMIT or ROLLBACK if the caller did not await it.
 * A transaction gets an id when it first writes. Before that, `writeIn` sets `eventing.open`.
 */
export const isOpen = `(pg_current_xact_id_if_assigned() is not null or current_setting('eventing.open', true) = 'on')`;

/** Runs a statement that returns no row unless `isOpen`. Rejects with TransactionRequiredError when the transaction has ended. */
export const writeIn = async <Row extends object, Tx>(
  database: DatabaseClient<Tx>,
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

/** Whether the server accepts no changes, as after a failover. A new connection may reach another server. */
export const isReadOnly = (error: unknown): boolean => sqlStateOf(error) === '25006';

const names = new Map<string, string>();

/** Returns one name for each text of a statement that is built from parts. */
export const nameOf = (prefix: string, text: string): string => {
  const name = names.get(text) ?? `${prefix}-${names.size + 1}`;
  names.set(text, name);
  return name;
};

/** PostgreSQL cannot store NUL in text. */
export const withoutNul = (text: string): string => text.replaceAll('\0', '\uFFFD');

/** How long eventing waits for one of its own statements. */
export const longestStatementMs = 20_000;

export const noAnswer = (): DatabaseUnavailable =>
  new DatabaseUnavailable(
    `the database has not answered within ${longestStatementMs / 1_000} seconds: a connection is silent, a row is locked, or the pool has no free connection`,
  );

/**
 * For the library's own statements. Rejects with DatabaseUnavailable when one gets no answer in time, or its connection fails. The statement may
 * still take effect.
 */
export const withDeadlines = (database: Queryable): Queryable => ({
  query: (statement) =>
    new Promise((resolve, reject) => {
      const answer = database.query<never>({ timeoutMs: longestStatementMs, ...statement });
      const timeout = setTimeout(() => reject(noAnswer()), longestStatementMs);
      answer
        .then(resolve, (error: unknown) => reject(isConnectionError(error) ? asOutage(error) : (error as Error)))
        .finally(() => clearTimeout(timeout));
    }),
});

/** After `close`, statements that wait for their answer reject, and so do new ones. So a silent database does not hold up a stop. */
export const closable = (database: Queryable): Queryable & { close(): void } => {
  let waiting: Set<(error: Error) => void> | undefined = new Set();
  const stopped = (): Error => new DatabaseUnavailable('the service has stopped');
  return {
    query: (statement) =>
      new Promise((resolve, reject) => {
        if (!waiting) throw stopped();
        waiting.add(reject);
        database
          .query<never>(statement)
          .then(resolve, reject)
          .finally(() => waiting?.delete(reject));
      }),
    close: () => {
      for (const reject of waiting ?? []) reject(stopped());
      waiting = undefined;
    },
  };
};

/** For a step of the library that has failed. Whatever the cause, it is not the handler's. */
export const asOutage = (error: unknown): Error =>
  isOutage(error)
    ? (error as Error)
    : new DatabaseUnavailable(`the database cannot be used: ${messageOf(error)}`, { cause: error });

export const throwOutage = (error: unknown): never => {
  throw asOutage(error);
};

/** An error and those that it wraps, outermost first. Each client wraps the error of its driver in its own way. */
export const chainOf = (error: unknown, depth = 0): readonly Readonly<Record<string, unknown>>[] => {
  if (typeof error !== 'object' || error === null || depth > 6) return [];
  const fields = error as Readonly<Record<string, unknown>>;
  const inner = fields['driverError'] ?? fields['driverAdapterError'] ?? fields['cause'] ?? fields['meta'];
  return [fields, ...chainOf(inner, depth + 1)];
};

/** The message of the driver or the server. Some clients put only the SQL into their own, and Knex puts it in front. */
export const messageOf = (error: unknown): string => {
  const messages = chainOf(error).flatMap(({ message, code }) => [message, code].find(isText) ?? []);
  return messages.at(-1)?.replace(/^\s*(\/\*|with|select|insert|update|delete) .* - /s, '') ?? String(error);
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

/** The work is tried again until the database can be reached. */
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
    super(`the connection was lost under a handler that ran for ${Math.round(handlerMs)} ms: ${messageOf(cause)}`, { cause });
  }
}

/** Whether the database is unavailable. Compares the code, because errors of other classes have it too. */
export const isOutage = (error: unknown): boolean => codeOf(error) === 'store_unavailable';

export const lockTimeout = '55P03';

/** Whether an outage is only a lock that another transaction holds for too long. */
export const isLocked = (error: unknown): boolean =>
  isOutage(error) && error instanceof Error && codeOf(error.cause) === lockTimeout;

// Classes of https://www.postgresql.org/docs/current/errcodes-appendix.html: connection, resources, operator intervention (query_canceled is
// 57014); then errors of Node.js and Prisma.
const connectionCodes =
  /^(08|53|57P|25006)|^E[A-Z]+$|^EAI_|^P(1001|1002|1008|1017|2024|2028)$|^CONNECT(_TIMEOUT|ION_(CLOSED|DESTROYED|ENDED))$/;
const connectionMessages =
  /Query read timeout|Connection terminated|connection timeout|^timeout expired$|timeout exceeded when trying to connect|Client has encountered a connection error|Timeout acquiring a connection|Can't reach database server|Server has closed the connection|Raw query failed\. Code: `(08|53|57P|25006)/i;

/** Whether an error comes from a connection that failed. Database clients wrap each other's errors. */
export const isConnectionError = (error: unknown): boolean => {
  if (!(error instanceof Error)) return false;
  if ([codeOf(error), sqlStateOf(error)].some((code) => connectionCodes.test(code)) || connectionMessages.test(error.message))
    return true;
  const inner = 'driverError' in error ? error.driverError : error.cause;
  return inner !== error && isConnectionError(inner);
};

/** The `code` of an error, such as a SQLSTATE or ECONNRESET. Empty when it has none. */
export const codeOf = (error: unknown): string =>
  error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : '';
