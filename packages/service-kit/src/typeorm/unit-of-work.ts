import { AsyncLocalStorage } from 'node:async_hooks';
import { type DatabaseClient, type Eventing, type EventSchemas, type NewEvent } from '@ordermill/eventing';
import type { EntityManager } from 'typeorm';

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
  /** The entity manager of the current transaction, or the plain one outside a transaction. Read it for each use, and do not keep it. */
  abstract readonly manager: EntityManager;

  /** Runs `work` in the current transaction. If there is none, it begins one, which commits when `work` resolves. */
  abstract run<Result>(work: () => Promise<Result>): Promise<Result>;

  /** Publishes events in the current transaction. Rejects outside a transaction. */
  abstract publish(events: NewEvent | readonly NewEvent[]): Promise<void>;
}

interface Scope {
  /** It stays set after the transaction has ended, so that a write that was not awaited fails instead of committing by itself. */
  manager: EntityManager | undefined;
}

/** Finds the current transaction in the asynchronous context. */
export class AmbientUnitOfWork extends TypeOrmUnitOfWork {
  private readonly scopes = new AsyncLocalStorage<Scope>();

  constructor(
    private readonly plainManager: EntityManager,
    private readonly client: DatabaseClient<EntityManager>,
    private readonly eventing: Eventing<EntityManager, EventSchemas>,
  ) {
    super();
    eventing.use(({ tx, onTransaction }, next) => {
      const scope: Scope = { manager: tx };
      // A handler with `transaction: false` gets its transaction later, from `context.transaction(work)`.
      onTransaction((manager) => {
        scope.manager = manager;
      });
      return this.scopes.run(scope, next);
    });
  }

  get manager(): EntityManager {
    return this.current ?? this.plainManager;
  }

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.current) return work();
    return this.client.transaction(async (tx) => {
      const loan = this.client.lend?.(tx);
      try {
        return await this.scopes.run({ manager: loan?.tx ?? tx }, work);
      } finally {
        loan?.close();
      }
    });
  }

  async publish(events: NewEvent | readonly NewEvent[]): Promise<void> {
    if (!this.current) throw new Error('No open transaction, so nothing was published. Call publish() inside unitOfWork.run()');
    await this.eventing.publish(this.current, events);
  }

  private get current(): EntityManager | undefined {
    return this.scopes.getStore()?.manager;
  }
}
