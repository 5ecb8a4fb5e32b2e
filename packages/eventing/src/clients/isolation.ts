import { PermanentError } from '../engine/failures.js';

/** PostgreSQL treats every other level, such as READ UNCOMMITTED, as READ COMMITTED. */
const strictLevels = ['repeatableread', 'serializable'];
/** Clients spell a level in different ways, such as `REPEATABLE READ` and `RepeatableRead`. */
const strictnessOf = (level: unknown): number => strictLevels.indexOf(String(level).toLowerCase().replaceAll(' ', ''));

/**
 * A nested transaction is a savepoint, which has the isolation level of the transaction around it. Clients ignore the level that it
 * asks for, so this rejects if that level is stricter. `query` runs a statement in the transaction.
 */
export const checkNestedIsolation = async (wanted: unknown, query: (text: string) => PromiseLike<unknown>): Promise<void> => {
  if (strictnessOf(wanted) < 0) return;
  const [row] = (await query(`select current_setting('transaction_isolation') as level`)) as { readonly level: string }[];
  if (strictnessOf(wanted) <= strictnessOf(row?.level)) return;
  throw new PermanentError(
    `A nested transaction cannot be ${String(wanted)}, because it is a savepoint in a transaction that is ${row?.level}. ` +
      'Lock the rows that it reads instead, or make that level the default of your database client',
  );
};
