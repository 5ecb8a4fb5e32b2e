import { type DatabaseClient, isReadOnly, TransactionRequiredError } from '../core/database-client.js';
import { endSession, ignore, lastStatement, spoilsOpenConnection, throwUncommitted } from './failures.js';
import { type Executor, isRunningOperations, lendTransaction, settleOperations } from './prisma-loan.js';

interface Client<Tx> extends Executor {
  $transaction<Result>(work: (tx: Tx) => Promise<Result>): Promise<Result>;
}

/**
 * Adapts a Prisma client. As `tx`, pass the transaction that the callback of an interactive `prisma.$transaction()` receives.
 *
 * In a handler, `tx.$transaction([…])` joins the handler's transaction. It rejects a stricter `isolationLevel`, and ignores its other
 * options.
 *
 * @remarks
 * During a restart, PostgreSQL can end a connection right after its login, and Prisma's own pool then crashes the process. So
 * give `PrismaPg` a `pg` pool with error listeners.
 */
export const fromPrisma = <Tx extends Executor>(prisma: Client<Tx>): DatabaseClient<Tx> => ({
  query: async ({ text, values = [] }) => {
    try {
      return await prisma.$queryRawUnsafe(text, ...values);
    } catch (error) {
      // Prisma does not say which connection failed, but its pool hands out the most recently used connection first.
      if (spoilsOpenConnection(error)) await prisma.$transaction(discard).catch(ignore);
      throw error;
    }
  },
  transaction: (work) =>
    prisma.$transaction(async (tx) => {
      try {
        const result = await work(tx);
        await settleOperations(tx);
        await tx.$queryRawUnsafe(lastStatement).then(ignore, throwUncommitted);
        return result;
      } catch (error) {
        await settleOperations(tx);
        if (spoiled.has(tx) || isReadOnly(error)) await discard(tx);
        throw error;
      }
    }),
  queryIn: async (tx: (Tx & { $connect?: unknown }) | undefined, { text, values = [] }) => {
    const expected = 'the transaction that the callback of prisma.$transaction() receives';
    // Only the client itself has `$connect`, so it was passed instead of a transaction.
    if (!tx?.$queryRawUnsafe || tx.$connect) throw new TransactionRequiredError(expected);
    // A list that the handler did not await may still roll back to its savepoint.
    if (isRunningOperations(tx)) await settleOperations(tx);
    try {
      return await tx.$queryRawUnsafe(text, ...values);
    } catch (error) {
      // P2028 is Prisma's error for a transaction that has ended.
      if ((error as { code?: unknown }).code === 'P2028') throw new TransactionRequiredError(expected, { cause: error });
      if (spoilsOpenConnection(error)) spoiled.add(tx);
      throw error;
    }
  },
  lend: (tx, onError) =>
    lendTransaction(tx, (error) => {
      if (!reported.has(prisma)) onError?.(error);
      reported.add(prisma);
    }),
});

/** Transactions whose connection is to be replaced. */
const spoiled = new WeakSet<Executor>();

const discard = (tx: Executor): Promise<void> => endSession((text) => tx.$queryRawUnsafe(text));

/** The clients whose extension was reported. It would be the same report for every event. */
const reported = new WeakSet<Executor>();
