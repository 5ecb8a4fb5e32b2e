import type { DatabaseClient } from '../../src/index.js';

/** A service with its own database client, which has at most two connections. */
export interface Service<Tx> {
  readonly database: DatabaseClient<Tx>;
  /** Opens a transaction as the service does. */
  readonly begin: (work: (tx: Tx) => Promise<void>) => Promise<unknown>;
  /** Opens a nested transaction. */
  readonly nest: (tx: Tx, work: (tx: Tx) => Promise<void>) => Promise<unknown>;
  /** Opens a nested transaction that asks for an isolation level, if the client can. */
  readonly nestAt?: (tx: Tx, level: 'read committed' | 'serializable', work: (tx: Tx) => Promise<unknown>) => Promise<unknown>;
  /** Inserts a note with the client's own API. */
  readonly insert: (tx: Tx, id: number) => PromiseLike<unknown>;
  /** Returns a function that inserts a note. It uses a builder or repository that is made now. */
  readonly prepare: (tx: Tx, id: number) => () => PromiseLike<unknown>;
  /** Runs SQL with the client's own API. */
  readonly run: (tx: Tx, text: string) => PromiseLike<unknown>;
  /** Values that are not open transactions, by name. */
  readonly others: Readonly<Record<string, unknown>>;
  /** False when the client passes a connection as the transaction. It may then belong to another transaction. */
  readonly knowsItsOwner?: boolean;
  readonly close: () => Promise<unknown>;
}

/** Lets TypeScript infer the type of transactions from `database`. */
export const serviceOf = <Tx>(service: Service<Tx>): Service<Tx> => service;
