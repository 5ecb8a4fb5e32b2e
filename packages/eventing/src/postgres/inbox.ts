import { type Queryable, readCommitted, type Statement } from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import type { Attempt } from '../engine/attempt.js';
import { HandlerInbox } from './handler-inbox.js';
import {
  type Added,
  explainLock,
  firstWithKeys,
  type InboxOptions,
  type InboxRecord,
  insertRecords,
  recordOf,
} from './inbox-records.js';
import type { HandlerTransaction } from './transactions.js';

type Work<Tx> = (fresh: readonly CloudEvent[], steps: HandlerTransaction<Tx>) => Promise<unknown>;

/** Records handled events in the transaction of their handlers, with the service's own client. */
export class TransactionInbox<Tx> {
  readonly perHandler: HandlerInbox<Tx>;
  /** The pool, the client or the database may set the isolation level, so it is known only from the latest transaction. */
  private mayBeSerializable = true;

  constructor(private readonly options: InboxOptions<Tx>) {
    this.perHandler = new HandlerInbox(options);
  }

  /**
   * Runs `work` with the attempt's events that have no inbox record yet and were not cancelled, in the transaction that records them. Does nothing
   * if there is no such event.
   */
  once(attempt: Attempt, work: Work<Tx>): Promise<undefined> {
    const { events, numberOf } = attempt;
    const { transactions, findCancelled } = this.options;
    const skipsCancelled = findCancelled !== undefined;
    const insert = (records: readonly InboxRecord[]): Statement => insertRecords(this.options, records, attempt, skipsCancelled);
    const own = insert(events.map((event) => recordOf(event, numberOf(event))));
    if (isTimer(attempt)) return transactions.run(attempt, (steps) => this.handle(attempt, steps, own, work));
    if (findCancelled && this.mayBeSerializable)
      return findCancelled(attempt).then((cancelled) => this.onceExcept(cancelled, attempt, work));
    const buildFor = (event: CloudEvent): Statement => insert([recordOf(event, 1)]);
    return transactions.run(attempt, (steps) => this.handle(attempt, steps, own, work), { own, buildFor });
  }

  /**
   * The first statement of a transaction usually skips cancelled jobs itself. Under SERIALIZABLE, its read of
   * eventing.job_results would conflict with the results that other jobs write, so the caller has looked up `cancelled`
   * beforehand. If a job is cancelled after that, the transaction's last step still fails.
   */
  private async onceExcept(cancelled: readonly CloudEvent[], attempt: Attempt, work: Work<Tx>): Promise<undefined> {
    const events = attempt.events.filter((event) => !cancelled.includes(event));
    if (events.length === 0) return undefined;
    const records = events.map((event) => recordOf(event, attempt.numberOf(event)));
    const insert = insertRecords(this.options, records, attempt);
    return this.options.transactions.run(attempt, (steps) => this.handle(attempt, steps, insert, work, events));
  }

  private async handle(
    attempt: Attempt,
    steps: HandlerTransaction<Tx>,
    insert: Statement,
    work: Work<Tx>,
    events = attempt.events,
  ): Promise<undefined> {
    // Timers need READ COMMITTED, because renewing the claim changes the timer's row while its handler runs.
    if (isTimer(attempt)) await steps.query(readCommitted);
    const added = await steps.query<Added>(insert).catch(explainLock);
    if (!added[0]) return undefined;
    if (!isTimer(attempt)) this.mayBeSerializable = added[0].isolation === 'serializable';
    const fresh = added.length === events.length ? events : firstWithKeys(events, added);
    await work(fresh, steps);
    const step = this.options.buildLastStep?.(attempt, fresh, added[0].role);
    if (step) await steps.finishWith(step);
    return undefined;
  }
}

const isTimer = ({ events }: Attempt): boolean => events[0]?.source === timerSource;

/** Rejects unless this process can write to the inbox. It inserts no row, but a read-only server still refuses the statement. */
export const probeInbox = (database: Queryable): Promise<unknown> =>
  database.query({ text: `insert into eventing.inbox (service, source, id) select '', '', '' where false` });
