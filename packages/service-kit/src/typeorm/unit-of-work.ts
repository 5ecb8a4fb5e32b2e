import { AsyncLocalStorage } from 'node:async_hooks';
import type { DatabaseClient, Middleware, NewEvent } from '@ordermill/eventing';
import { fromTypeOrm } from '@ordermill/eventing/typeorm';
import type { DataSource, EntityManager } from 'typeorm';

/**
 * The current transaction of an added service. Adapters take it in their constructor, so that use cases never see a transaction.
 *
 * @example
 * class TypeOrmNotes {
 *   constructor(private readonly unitOfWork: TypeOrmUnitOfWork) {}
 *
 *   add(orderId: string, text: string): Promise<void> {
 *     return this.unitOfWork.run(async () => {
 *       await this.unitOfWork.manager.insert('note', { orderId, text });
 *       await this.unitOfWork.publish({ type: 'notes.added', subject: orderId, data: { text } });
 *     });
 *   }
 * }
 */
export abstract class TypeOrmUnitOfWork {
  /**
   * The entity manager of the current transaction, or the plain one outside a transaction. Read it for each use, and do not keep
   * it. To set or cancel a timer, pass it inside a transaction: `eventing.schedule(unitOfWork.manager, timer)`.
   */
  abstract readonly manager: EntityManager;

  /**
   * Runs `work` in the current transaction. If there is none, it begins one, which commits when `work` resolves. PostgreSQL ends
   * that transaction if it sends nothing for a minute.
   */
  abstract run<Result>(work: () => Promise<Result>): Promise<Result>;

  /**
   * Publishes events in the current transaction. Rejects outside a transaction. The data is checked only at run time, whereas
   * `eventing.publish(unitOfWork.manager, event)` is also checked by the compiler.
   */
  abstract publish(events: NewEvent | readonly NewEvent[]): Promise<void>;
}

interface Scope {
  /** It stays set after the transaction has ended, so that a write that was not awaited fails instead of committing by itself. */
  manager: EntityManager | undefined;
  /** Of the handler that runs in this scope. */
  readonly signal?: AbortSignal;
}

/** PostgreSQL ends a transaction that sends nothing for this long, so that a frozen instance does not keep its locks. */
const limitIdleTime = `set local idle_in_transaction_session_timeout = '60s'`;

/** Finds the current transaction in the asynchronous context. The service's `eventing` must use `client` and `middleware`. */
export class AmbientUnitOfWork extends TypeOrmUnitOfWork {
  /** Gives each transaction a scope of its own, which code that continues after the transaction does not see. */
  readonly client: DatabaseClient<EntityManager>;
  private readonly scopes = new AsyncLocalStorage<Scope>();

  constructor(
    private readonly dataSource: DataSource,
    private readonly publishIn: (tx: EntityManager, events: readonly NewEvent[]) => Promise<void>,
  ) {
    super();
    const client = fromTypeOrm(dataSource);
    this.client = {
      ...client,
      transaction: (work, options) => client.transaction((tx) => this.scopes.run({ manager: undefined }, work, tx), options),
    };
  }

  readonly middleware: Middleware<EntityManager> = ({ tx, signal, onTransaction }, next) => {
    // A handler with `transaction: false` gets its transaction later, from `context.transaction(work)`.
    onTransaction((manager) => this.enter(manager));
    return this.scopes.run({ manager: tx, signal }, next);
  };

  get manager(): EntityManager {
    return this.current ?? this.dataSource.manager;
  }

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.current) return work();
    const signal = this.scopes.getStore()?.signal;
    return this.client.transaction(async (tx) => {
      await this.client.queryIn(tx, { text: limitIdleTime });
      const loan = this.client.lend?.(tx);
      this.enter(loan?.tx ?? tx);
      try {
        const result = await work();
        // A handler that was given up must not overwrite what its retry has written.
        signal?.throwIfAborted();
        return result;
      } finally {
        loan?.close();
      }
    });
  }

  async publish(events: NewEvent | readonly NewEvent[]): Promise<void> {
    if (!this.current) throw new Error('No open transaction, so nothing was published. Call publish() inside unitOfWork.run()');
    await this.publishIn(this.current, [events].flat());
  }

  private get current(): EntityManager | undefined {
    return this.scopes.getStore()?.manager;
  }

  private enter(manager: EntityManager): void {
    const scope = this.scopes.getStore();
    if (scope) scope.manager = manager;
  }
}
