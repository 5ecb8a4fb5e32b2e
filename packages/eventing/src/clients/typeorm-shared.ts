import { AsyncLocalStorage } from 'node:async_hooks';
import type { DataSource, EntityManager, QueryRunner } from 'typeorm';
import type { Middleware } from '../engine/middleware.js';
import { ignore } from './failures.js';

/** A handler, or the work of one transaction. */
interface Scope {
  /** It stays set after the transaction has ended, so that a write that was not awaited fails instead of committing by itself. */
  manager: EntityManager | undefined;
  readonly signal: AbortSignal | undefined;
  hasSucceeded: boolean;
}

/** A scope, or a savepoint in it. */
interface Level {
  readonly scope: Scope;
  /** Resolves when the latest savepoint directly inside this level has ended. */
  lastNested: Promise<unknown>;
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
    const { manager } = dataSource;
    const transaction = manager.transaction.bind(manager) as (...args: unknown[]) => Promise<never>;
    manager.transaction = (...args: unknown[]) =>
      this.runnerToJoin ? this.nest(() => transaction(...args)) : transaction(...args);
  }

  readonly middleware: Middleware<EntityManager> = ({ tx, signal, onTransaction }, next) => {
    // A handler with `transaction: false` gets its transaction later, from `context.transaction(work)`.
    onTransaction((manager) => this.enter(manager));
    return this.inNewScope(next, tx, signal);
  };

  get current(): EntityManager | undefined {
    return this.scope?.manager;
  }

  /** Of the handler that is running. */
  get signal(): AbortSignal | undefined {
    return this.scope?.signal;
  }

  /** Code that continues after `work` does not see the scope. */
  async inNewScope<Result>(work: () => Promise<Result>, manager?: EntityManager, signal?: AbortSignal): Promise<Result> {
    const scope = { manager, signal, hasSucceeded: false };
    const result = await this.levels.run({ scope, lastNested: Promise.resolve() }, work);
    scope.hasSucceeded = true;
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

  /** Runs work that opens a savepoint. Savepoints form a stack, so those that are begun together, as by `Promise.all`, take turns. */
  nest<Result>(work: () => Promise<Result>): Promise<Result> {
    const outer = this.levels.getStore();
    if (!outer) return work();
    const result = outer.lastNested.then(() => this.levels.run({ scope: outer.scope, lastNested: Promise.resolve() }, work));
    outer.lastNested = result.catch(ignore);
    return result;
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
