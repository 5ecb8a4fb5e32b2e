import { AsyncLocalStorage } from 'node:async_hooks';
import type { DataSource, EntityManager, QueryRunner } from 'typeorm';
import type { Middleware, MiddlewareCall } from '../engine/middleware.js';
import { ignore } from './failures.js';
import { replaceMethod } from './replace-method.js';

type Call = MiddlewareCall<EntityManager>;

/** A handler, or the work of one transaction. */
interface Scope {
  /** It stays set after the transaction has ended, so that a late write of a failed handler is refused instead of committing by itself. */
  manager: EntityManager | undefined;
  /** Its `signal` is read only when needed, because reading it tells the library that the handler can be stopped. */
  call: Call | undefined;
  hasSucceeded: boolean;
  /** The savepoints that are open, outermost first. */
  readonly open: Level[];
  /** Whether a failed savepoint has undone statements of other code, which does not know of it. */
  hasLostWork: boolean;
}

/** A scope, or a savepoint in it. */
interface Level {
  readonly scope: Scope;
  /** Resolves when the latest savepoint directly inside this level has ended. */
  lastNested: Promise<unknown>;
  /** Whether code outside this savepoint has sent a statement while it was open. */
  hasOtherWork?: boolean;
}

/** The runners that the library has lent. Only these may be shared, because their users can neither release nor commit them. */
export const lentRunners = new WeakSet<QueryRunner>();

const byDataSource = new WeakMap<DataSource, SharedTransactions>();

/**
 * Knows the current transaction from the asynchronous context, and lets everything that uses the data source join it: repositories,
 * entity managers and `BaseEntity`. They all get their connection from `createQueryRunner`, so this replaces that method.
 */
export class SharedTransactions {
  private readonly levels = new AsyncLocalStorage<Level | undefined>();

  static enable(dataSource: DataSource): SharedTransactions {
    const shared = byDataSource.get(dataSource) ?? new SharedTransactions(dataSource);
    byDataSource.set(dataSource, shared);
    return shared;
  }

  static find(dataSource: DataSource): SharedTransactions | undefined {
    return byDataSource.get(dataSource);
  }

  private constructor(dataSource: DataSource) {
    const createQueryRunner = dataSource.createQueryRunner.bind(dataSource);
    dataSource.createQueryRunner = (mode) => this.runnerToJoin ?? createQueryRunner(mode);
    this.nestTransactionsOf(dataSource.manager);
  }

  readonly middleware: Middleware<EntityManager> = (call, next) => {
    // A handler with `transaction: false` gets its transaction later, from `context.transaction(work)`.
    call.onTransaction((manager) => this.enter(manager));
    return this.inNewScope(next, call);
  };

  get current(): EntityManager | undefined {
    return this.scope?.manager;
  }

  /** The abort signal of the handler that is running. */
  get signal(): AbortSignal | undefined {
    return this.scope?.call?.signal;
  }

  /** Code that continues after `work` does not see the scope. */
  async inNewScope<Result>(work: () => Promise<Result>, call?: Call): Promise<Result> {
    const scope: Scope = { manager: call?.tx, call, hasSucceeded: false, open: [], hasLostWork: false };
    const result = await this.levels.run({ scope, lastNested: Promise.resolve() }, work);
    if (scope.hasLostWork)
      throw new Error(
        'A nested transaction failed, and its rollback also undid statements that ran at the same time. So the whole transaction is rolled back. Await a nested transaction before you begin other database work',
      );
    scope.hasSucceeded = true;
    // Before Node.js 24, every promise of the handler refers to its scope, and `pg` keeps some promises until a major collection.
    scope.call = undefined;
    return result;
  }

  /** Makes `manager` the transaction of the current scope. */
  enter(manager: EntityManager): void {
    if (this.scope) this.scope.manager = manager;
  }

  /** For the library's own statements, which need a connection of their own. */
  outside<Result>(work: () => Result): Result {
    return this.levels.run(undefined, work);
  }

  nestTransactionsOf(manager: EntityManager): void {
    const transaction = manager.transaction.bind(manager) as (...args: unknown[]) => Promise<never>;
    replaceMethod(manager, 'transaction', (...args: unknown[]) => this.nest(() => transaction(...args)));
  }

  /** Runs work that opens a savepoint. Savepoints form a stack, so those that are begun together, as by `Promise.all`, take turns. */
  private nest<Result>(work: () => Promise<Result>): Promise<Result> {
    const outer = this.levels.getStore();
    if (!outer || !this.runnerToJoin) return work();
    const result = outer.lastNested.then(() => this.inSavepoint(outer.scope, work));
    outer.lastNested = result.catch(ignore);
    return result;
  }

  /** Call it for each statement of a handler's transaction. It becomes part of every open savepoint, also of those that its caller is not in. */
  noteStatement(): void {
    const level = this.levels.getStore();
    const open = level?.scope.open ?? [];
    for (const savepoint of open.slice(open.findIndex((one) => one === level) + 1)) savepoint.hasOtherWork = true;
  }

  private async inSavepoint<Result>(scope: Scope, work: () => Promise<Result>): Promise<Result> {
    const level: Level = { scope, lastNested: Promise.resolve() };
    scope.open.push(level);
    try {
      return await this.levels.run(level, work);
    } catch (error) {
      scope.hasLostWork ||= level.hasOtherWork === true;
      throw error;
    } finally {
      scope.open.splice(scope.open.indexOf(level), 1);
    }
  }

  private get scope(): Scope | undefined {
    return this.levels.getStore()?.scope;
  }

  /** Work that outlives a successful handler, such as an interval that it has started, uses the pool again, because no retry repeats it. */
  private get runnerToJoin(): QueryRunner | undefined {
    const runner = this.scope?.hasSucceeded ? undefined : this.current?.queryRunner;
    return runner && lentRunners.has(runner) ? runner : undefined;
  }
}
