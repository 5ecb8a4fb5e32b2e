import { AsyncLocalStorage } from 'node:async_hooks';
import type { Loan } from '../core/database-client.js';
import { commits, ended, ignore, mayBeginTransaction, refuse } from './failures.js';
import { checkNestedIsolation } from './isolation.js';
import { beginIn, observeRequests, type PrismaRequest, type PrismaTransaction, transactionOf } from './prisma-internals.js';

export interface Executor {
  $queryRawUnsafe<Rows>(text: string, ...values: unknown[]): PromiseLike<Rows>;
}

type Method = (...args: unknown[]) => unknown;

/** The operations that a handler has begun. One can have several statements, and Prisma would send the rest after its ROLLBACK. */
const operations = new WeakMap<Executor, Set<Promise<unknown>>>();

export const isRunningOperations = (tx: Executor): boolean => (operations.get(tx)?.size ?? 0) > 0;

export const settleOperations = async (tx: Executor): Promise<void> => {
  for (const operation of operations.get(tx) ?? []) await operation;
};

/** The call through a handler's `tx` that is running. The client's extensions run inside it. */
interface Call {
  readonly transaction: PrismaTransaction | undefined;
  /** False for a method that only makes operations, such as one that an extension has added to a model. */
  readonly isOperation: boolean;
  readonly onError: (error: unknown) => void;
}

const calls = new AsyncLocalStorage<Call>();

/** An extension can take an operation out of `tx`, or write through the client that it extends. Prisma then commits that write by itself. */
const reportEscape = ({ action, modelName, transaction }: PrismaRequest): void => {
  const call = calls.getStore();
  if (!call?.transaction || !/^(create|update|upsert|delete|executeRaw)/.test(action)) return;
  if (transaction?.kind === call.transaction.kind && transaction.id === call.transaction.id) return;
  call.onError(
    new Error(
      `An extension of the Prisma client ran ${modelName ? `${modelName}.` : '$'}${action} outside the handler's transaction. ` +
        'Such writes are not rolled back when the handler fails, so a retry repeats them. Pass fromPrisma a client without this extension. ' +
        'To set a tenant, call set_config in a middleware: see the guide "Add a tenant, a logger and error reports".',
    ),
  );
};

const savepoint = 'savepoint eventing_list';

/** An operation of Prisma begins when it is first awaited. So this guards the operations that the client and its models return. */
export const lendTransaction = <Tx extends Executor>(tx: Tx, onError: (error: unknown) => void): Loan<Tx> => {
  let isClosed = false;
  let mayBeRestarted = false;
  /** Resolves when the latest list, a call of `$transaction([…])`, has ended. Undefined while no list waits or runs. */
  let lastList: Promise<unknown> | undefined;
  const running = operations.get(tx) ?? new Set();
  operations.set(tx, running);
  observeRequests(tx, reportEscape);
  const transaction = transactionOf(tx);

  const isInOperation = (): boolean => {
    const call = calls.getStore();
    return call?.isOperation === true && call.transaction === transaction;
  };

  /** Runs `work` as one operation of the handler, when `turn` has come. */
  const track = (work: () => Promise<unknown>, turn: Promise<unknown> | undefined): Promise<unknown> => {
    const begin = async (): Promise<unknown> => {
      if (isClosed) throw ended();
      return calls.run({ transaction, isOperation: true, onError }, work);
    };
    // What an extension sends through `tx` is part of the operation that is running, so waiting for that operation would deadlock.
    const result = turn && !isInOperation() ? turn.then(begin) : begin();
    const settled: Promise<unknown> = result.catch(ignore).then(() => running.delete(settled));
    running.add(settled);
    return result;
  };

  const guardOperation = (operation: PromiseLike<unknown>): unknown => {
    let begun: Promise<unknown> | undefined;
    const begin = (): Promise<unknown> =>
      track(() => new Promise((resolve, reject) => void operation.then(resolve, reject)), lastList);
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
      const text = String(rawSqlOf(args[0]));
      // See `withoutCommit`. Prisma takes only one statement at a time, so nothing else is left to run.
      if (commits(text)) return Promise.resolve(0);
      mayBeRestarted ||= mayBeginTransaction(text);
      const result = calls.run({ transaction, isOperation: isInOperation(), onError }, () => method.apply(self, args));
      return isOperation(result) ? guardOperation(result) : result;
    };

  /**
   * Prisma would run an array of operations in a separate transaction. Here the array gets a savepoint instead, so that a failure leaves nothing
   * behind and the handler can continue. It runs alone, because rolling back to the savepoint would also undo other operations.
   */
  const runList = (list: readonly unknown[]): Promise<unknown> => {
    if (!list.every(isOperation))
      return refuse(new TypeError('Each element of a list for $transaction must be a Prisma operation that was not awaited.'));
    const runEach = async (): Promise<unknown[]> => {
      const results: unknown[] = [];
      for (const operation of list) {
        if (isClosed) throw ended();
        results.push(await beginIn(transaction, operation));
      }
      return results;
    };
    if (isInOperation()) return runEach();
    const result = track(async () => {
      await tx.$queryRawUnsafe(savepoint);
      try {
        return await runEach();
      } catch (error) {
        // If this fails, the transaction cannot commit, and the error of the list says more.
        await tx.$queryRawUnsafe(`rollback to ${savepoint}`).then(ignore, ignore);
        throw error;
      } finally {
        await tx.$queryRawUnsafe(`release ${savepoint}`).then(ignore, ignore);
      }
    }, Promise.all(running));
    const turn: Promise<unknown> = result.catch(ignore).then(() => lastList === turn && (lastList = undefined));
    lastList = turn;
    return result;
  };

  const guardNested =
    (client: object): Method =>
    (work, ...options) => {
      if (isClosed) return refuse();
      const { isolationLevel, ...others } = (options[0] ?? {}) as { readonly isolationLevel?: string };
      if (isolationLevel !== undefined) {
        const checked = checkNestedIsolation(isolationLevel, (text) => guard(tx).$queryRawUnsafe(text));
        return checked.then(() => guardNested(client)(work, others));
      }
      if (Array.isArray(work)) return runList(work);
      const guarded = async (nested: object): Promise<unknown> => {
        const result = await (work as Method)(guard(nested));
        // Prisma would commit the innermost transaction, which may be the outer one by now.
        if (isClosed) throw ended();
        return result;
      };
      const nest = (): unknown =>
        (client as { $transaction: Method }).$transaction(typeof work === 'function' ? guarded : work, ...options);
      return lastList && !isInOperation() ? lastList.then(() => (isClosed ? refuse() : nest())) : nest();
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

  return { tx: guard(tx), close: () => void (isClosed = true), mayBeRestarted: () => mayBeRestarted };
};

/** Raw SQL is a string, the parts of a tagged template, or a `Prisma.sql`. */
const rawSqlOf = (argument: unknown): unknown => {
  if (typeof argument === 'string') return argument;
  if (Array.isArray(argument)) return argument.filter((part) => typeof part === 'string');
  return (argument as { readonly sql?: unknown } | null | undefined)?.sql;
};

const isOperation = (value: unknown): value is PromiseLike<unknown> =>
  (value as { [Symbol.toStringTag]?: unknown } | null | undefined)?.[Symbol.toStringTag] === 'PrismaPromise';
