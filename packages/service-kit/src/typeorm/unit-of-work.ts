import { type DatabaseClient, type NewEvent, TransactionRequiredError } from '@ordermill/eventing';
import { SharedTransactions } from '@ordermill/eventing/internal';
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
   * Runs `work` in a transaction, which commits when `work` resolves. PostgreSQL ends it if it sends nothing for a minute. Inside
   * another transaction, `work` gets a savepoint instead, so its failure undoes only what was written meanwhile.
   */
  abstract run<Result>(work: () => Promise<Result>): Promise<Result>;

  /**
   * Publishes events in the current transaction. Rejects outside a transaction. The data is checked only at run time, whereas
   * `eventing.publish(unitOfWork.manager, event)` is also checked by the compiler.
   */
  abstract publish(events: NewEvent | readonly NewEvent[]): Promise<void>;
}

/** PostgreSQL ends a transaction that sends nothing for this long, so that a frozen instance does not keep its locks. */
const limitIdleTime = `set local idle_in_transaction_session_timeout = '60s'`;

/** Finds the current transaction in the asynchronous context. The service's `eventing` must use `client`. */
export class AmbientUnitOfWork extends TypeOrmUnitOfWork {
  readonly client: DatabaseClient<EntityManager>;
  private readonly shared: SharedTransactions;

  constructor(
    private readonly dataSource: DataSource,
    private readonly publishIn: (tx: EntityManager, events: readonly NewEvent[]) => Promise<void>,
  ) {
    super();
    this.client = fromTypeOrm(dataSource);
    this.shared = SharedTransactions.enable(dataSource);
  }

  get manager(): EntityManager {
    return this.shared.current ?? this.dataSource.manager;
  }

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    const { current } = this.shared;
    if (current?.queryRunner?.isReleased) throw new TransactionRequiredError('a transaction that is still open');
    if (current) return current.transaction(() => work());
    const { signal } = this.shared;
    return this.client.transaction(async (tx) => {
      await this.client.queryIn(tx, { text: limitIdleTime });
      const loan = this.client.lend?.(tx);
      this.shared.enter(loan?.tx ?? tx);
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
    const { current } = this.shared;
    if (!current) throw new Error('No open transaction, so nothing was published. Call publish() inside unitOfWork.run()');
    await this.publishIn(current, [events].flat());
  }
}
