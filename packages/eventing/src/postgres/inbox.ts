import { type Queryable, readCommitted } from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import type { Attempt } from '../engine/attempt.js';
import { HandlerInbox } from './handler-inbox.js';
import { type Added, explainLock, firstWithKeys, type InboxOptions, insertRecords, recordOf } from './inbox-records.js';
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
    const { transactions, lastStepOf } = this.options;
    return transactions.run(attempt, async (steps) => {
      // Timers need READ COMMITTED, because renewing the claim changes the timer's row while its handler runs.
      if (events[0]?.source === timerSource) await steps.query(readCommitted);
      const records = events.map((event) => recordOf(event, numberOf(event)));
      const skipsCancelled = lastStepOf !== undefined;
      const added = await steps.query<Added>(insertRecords(this.options, records, attempt, skipsCancelled)).catch(explainLock);
      if (!added[0]) return undefined;
      const fresh = added.length === events.length ? events : firstWithKeys(events, added);
      await work(fresh, steps);
      const step = lastStepOf?.(attempt, fresh, added[0].role);
      if (step) await steps.finishWith(step);
      return undefined;
    });
  }
}

/** Rejects unless the database accepts changes of the inbox from this process. Changes nothing. */
export const probeInbox = (database: Queryable): Promise<unknown> =>
  database.query({ text: `insert into eventing.inbox (service, source, id) select '', '', '' where false` });
