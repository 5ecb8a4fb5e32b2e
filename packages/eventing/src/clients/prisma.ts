import { type DatabaseClient, isReadOnly, type Loan, TransactionRequiredError } from '../core/database-client.js';
import { ended, endSession, ignore, lastStatement, refuse, spoilsOpenConnection, throwUncommitted } from './failures.js';

interface Executor {
  $queryRawUnsafe<Rows>(text: string, ...values: unknown[]): PromiseLike<Rows>;
}

interface Client<Tx> extends Executor {
  $transaction<Result>(work: (tx: Tx) => Promise<Result>): Promise<Result>;
}

/** Uses a Prisma client. A transaction is what an interactive `prisma.$transaction()` passes. */
export const fromPrisma = <Tx extends Executor>(prisma: Client<Tx>): DatabaseClient<Tx> => ({
  query: async ({ text, values = [] }) => {
    try {
      return await prisma.$queryRawUnsafe(text, ...values);
    } catch (error) {
      // Prisma does not say which connection it was. Its pool offers the last one first.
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
    if (!tx?.$queryRawUnsafe || tx.$connect) throw new TransactionRequiredError(expected);
    try {
      return await tx.$queryRawUnsafe(text, ...values);
    } catch (error) {
      if ((error as { code?: unknown }).code === 'P2028') throw new TransactionRequiredError(expected, { cause: error });
      if (spoilsOpenConnection(error)) spoiled.add(tx);
      throw error;
    }
  },
  lend,
});

/** Transactions whose connection is to be replaced. */
const spoiled = new WeakSet<Executor>();
/** The operations that a handler has begun. One can have several statements, and Prisma would send the rest after its ROLLBACK. */
const operations = new WeakMap<Executor, Set<Promise<unknown>>>();

const settleOperations = async (tx: Executor): Promise<void> => {
  for (const operation of operations.get(tx) ?? []) await operation;
};

const discard = (tx: Executor): Promise<void> => endSession((text) => tx.$queryRawUnsafe(text));

type Method = (...args: unknown[]) => unknown;

/** An operation of Prisma begins when it is first awaited. So this guards the operations that the client and its models return. */
const lend = <Tx extends Executor>(tx: Tx): Loan<Tx> => {
  let isClosed = false;
  const running = new Set<Promise<unknown>>();
  operations.set(tx, running);

  const guardOperation = (operation: PromiseLike<unknown>): unknown => {
    let begun: Promise<unknown> | undefined;
    const begin = (): Promise<unknown> => {
      if (isClosed) return refuse();
      const result = new Promise((resolve, reject) => void operation.then(resolve, reject));
      const settled: Promise<unknown> = result.catch(ignore).then(() => running.delete(settled));
      running.add(settled);
      return result;
    };
    return new Proxy(operation, {
      get: (_, key) => {
        if (key === 'then' || key === 'catch' || key === 'finally') {
          return (...args: unknown[]): unknown => Reflect.apply((begun ??= begin())[key], begun, args);
        }
        const member: unknown = Reflect.get(operation, key);
        // Such as `.posts()` after `findUnique()`.
        return typeof member === 'function' ? guardMethod(member as Method, operation) : member;
      },
    });
  };

  const guardMethod =
    (method: Method, self: unknown): Method =>
    (...args) => {
      const result = method.apply(self, args);
      return isOperation(result) ? guardOperation(result) : result;
    };

  const guardNested =
    (client: object): Method =>
    (work, ...options) => {
      if (isClosed) return refuse();
      const guarded = async (nested: object): Promise<unknown> => {
        const result = await (work as Method)(guard(nested));
        // Prisma would commit the innermost transaction, which may be the outer one by now.
        if (isClosed) throw ended();
        return result;
      };
      return (client as { $transaction: Method }).$transaction(typeof work === 'function' ? guarded : work, ...options);
    };

  const guard = <Target extends object>(target: Target, isClient = true): Target => {
    const members = new Map<string, unknown>();
    const proxy: Target = new Proxy(target, {
      get: (_, key) => {
        const member: unknown = Reflect.get(target, key);
        if (typeof key === 'symbol' || key.startsWith('_') || key === 'constructor' || !member) return member;
        const isModel = isClient && typeof member === 'object' && !key.startsWith('$');
        if (!isModel && typeof member !== 'function') return member;
        if (!members.has(key)) {
          if (isModel) members.set(key, guard(member, false));
          else members.set(key, key === '$transaction' ? guardNested(target) : guardMethod(member as Method, proxy));
        }
        return members.get(key);
      },
    });
    return proxy;
  };

  return { tx: guard(tx), close: () => void (isClosed = true) };
};

const isOperation = (value: unknown): value is PromiseLike<unknown> =>
  (value as { [Symbol.toStringTag]?: unknown } | null | undefined)?.[Symbol.toStringTag] === 'PrismaPromise';
