// Types for the entry `operations` of a core: the SQL that tools for operators run on its tables, also while the service is down.

/** The database of a service. Its schema `eventing` has at least the version `minSchemaVersion`. */
export interface OperatedDatabase {
  /** A service's own database keeps the plan of a statement with a `name`. The operations API ignores the name. */
  query<Row extends object>(statement: {
    readonly text: string;
    readonly values?: readonly unknown[];
    readonly name?: string;
  }): Promise<Row[]>;
}

/** SQL expressions for the statements that erase a user. */
export interface ErasureSql {
  readonly userId: string;
  readonly pseudonym: string;
  /** An array of texts. */
  readonly orderIds: string;
  /** JSON as text, without personal data. What is personal also depends on `type`: the type of the event, or a key of `erasedResponses`. */
  readonly erased: (json: string, type?: string) => string;
}

/** The personal data that a service stores outside its log. */
export interface PersonalData {
  /** SQL: the rows of the user `$1`, oldest first. */
  readonly rows: string;
  /** SQL: the `id` of each order of the user `$1`, and whether it can still change: `open`. */
  readonly orders: string;
  /** Updates with the same result as a rebuild from erased events. They run as one statement. */
  readonly erase: (sql: ErasureSql) => readonly string[];
  /** Statements that run before those updates, in the same transaction, to stop other writers from storing what they read earlier. */
  readonly beforeErase?: readonly string[];
}
