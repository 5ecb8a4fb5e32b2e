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

/** Records handled events in the transaction of their handlers, with the service's own client. A failure of these statements is an outage. */
export class TransactionInbox<Tx> {
  readonly perHandler: HandlerInbox<Tx>;

  constructor(private readonly options: InboxOptions<Tx>) {
    this.perHandler = new HandlerInbox(options);
  }

  /**
   * Runs `work` with the attempt's events that have no inbox record yet, in the transaction that records them. Does nothing if all have a record.
   */
  once(
    attempt: Attempt,
    work: (fresh: readonly CloudEvent[], steps: HandlerTransaction<Tx>) => Promise<unknown>,
  ): Promise<undefined> {
    const { events, numberOf } = attempt;
    const { transactions, buildLastStep } = this.options;
    const skipsCancelled = buildLastStep !== undefined;
    const insert = (records: readonly InboxRecord[]): Statement => insertRecords(this.options, records, attempt, skipsCancelled);
    const own = insert(events.map((event) => recordOf(event, numberOf(event))));
    const isTimer = events[0]?.source === timerSource;
    const handle = async (steps: HandlerTransaction<Tx>): Promise<undefined> => {
      // Timers need READ COMMITTED, because renewing the claim changes the timer's row while its handler runs.
      if (isTimer) await steps.query(readCommitted);
      const added = await steps.query<Added>(own).catch(explainLock);
      if (!added[0]) return undefined;
      const fresh = added.length === events.length ? events : firstWithKeys(events, added);
      await work(fresh, steps);
      const step = buildLastStep?.(attempt, fresh, added[0].role);
      if (step) await steps.finishWith(step);
      return undefined;
    };
    if (isTimer) return transactions.run(attempt, handle);
    return transactions.run(attempt, handle, { own, buildFor: (event) => insert([recordOf(event, 1)]) });
  }
}

/** Rejects unless the database accepts changes of the inbox from this process. Changes nothing. */
export const probeInbox = (database: Queryable): Promise<unknown> =>
  database.query({ text: `insert into eventing.inbox (service, source, id) select '', '', '' where false` });
