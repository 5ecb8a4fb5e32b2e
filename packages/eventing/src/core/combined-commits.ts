import type { DatabaseClient, Statement } from './database-client.js';

/** What an adapter offers if it can send other statements in the round trip of COMMIT. Only `fromPg` does, so this is not part of DatabaseClient. */
export interface CombinedCommits<Tx> {
  /** Like the adapter's `transaction` with `startsWithQueryIn`. `work` may add to `plan` if `canCombine` allows it. */
  transaction<Result>(work: (tx: Tx) => Promise<Result>, plan: CommitPlan<Tx>): Promise<Result>;
  /** Whether the transaction is known to be intact, so that no answer has to be read before COMMIT. */
  canCombine(tx: Tx): boolean;
  /** Whether the connection may begin another transaction without returning to its pool. */
  canKeepConnection(tx: Tx): boolean;
}

/** What a transaction shares its round trips with. */
export interface CommitPlan<Tx> {
  /** Present if the transaction has already begun with the COMMIT of another. */
  opened?: OpenedTransaction<Tx> | undefined;
  lastStep?: LastStep;
  next?: NextTransaction<Tx> | undefined;
}

/** The library's statements after a handler. They return no rows, and fail if the transaction must not commit. */
export interface LastStep {
  readonly statements: readonly Statement[];
  /** Turns the error of one of these statements into the error of the transaction. */
  readonly explain: (error: unknown) => unknown;
}

/** A transaction that is to begin right after COMMIT, on the same connection. See postgres/chain.ts. */
export interface NextTransaction<Tx> {
  readonly statement: Statement;
  /** Called if both COMMIT and the statement have succeeded. The callee now owns the connection. */
  readonly onOpened: (opened: OpenedTransaction<Tx>) => void;
  /** Called if the connection was closed while the server may have had this transaction open. */
  readonly onLost: () => void;
}

export interface OpenedTransaction<Tx> {
  readonly tx: Tx;
  /** The answer to its first statement. */
  readonly rows: never[];
  /** Rolls back, and returns the connection to its pool. Never rejects. */
  discard(): Promise<void>;
}

type Methods = Readonly<Record<keyof Pick<DatabaseClient, 'transaction' | 'queryIn'>, object>>;

/** Keyed by the adapter's `transaction` function, so that a copy of the adapter is recognized too. */
const offers = new WeakMap<object, { readonly queryIn: object; readonly commits: object }>();

export const offerCombinedCommits = <Tx>({ transaction, queryIn }: Methods, commits: CombinedCommits<Tx>): void => {
  offers.set(transaction, { queryIn, commits });
};

/** Undefined if a service has replaced one of these methods, because its own method must then see every transaction or statement. */
export const findCombinedCommits = <Tx>({ transaction, queryIn }: Methods): CombinedCommits<Tx> | undefined => {
  const offer = offers.get(transaction);
  return offer?.queryIn === queryIn ? (offer.commits as CombinedCommits<Tx>) : undefined;
};
