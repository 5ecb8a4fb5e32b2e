import { batched, groupBy } from '../core/collections.js';
import { isRefusal, type Queryable, readCommitted, throwOutage, throwUnrecorded } from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import type { Attempt } from '../engine/attempt.js';
import {
  type Added,
  explainLock,
  type InboxOptions,
  type InboxRecord,
  insertRecords,
  recordsOf,
  storedKeyOf,
} from './inbox-records.js';

/**
 * The inbox of handlers that do not share a transaction, as with `transaction: false`. Each handler has its own record, whose id is the event's id
 * with a suffix, so that a retry skips the handlers that have succeeded.
 */
export class HandlerInbox<Tx> {
  constructor(private readonly options: InboxOptions<Tx>) {}

  /**
   * Runs `work` in a transaction that adds one inbox record for each suffix. If one of them exists already, it skips `work` and
   * resolves with undefined.
   *
   * If the answer to COMMIT is lost, the caller repeats the call with the same `results`, which keeps what `work` returned in each
   * transaction. If one of those transactions has added the records, this resolves with its result.
   */
  once<Result>(
    attempt: Attempt,
    event: CloudEvent,
    suffixes: readonly string[],
    work: (tx: Tx) => Result | PromiseLike<Result>,
    results = new Map<string, Result>(),
  ): Promise<Result | undefined> {
    return this.options.transactions.run(attempt, async (steps) => {
      if (event.source === timerSource) await steps.query(readCommitted);
      const added = await steps
        .query<Added>(insertRecords(this.options, recordsOf(attempt, event, suffixes), attempt))
        .catch(explainLock);
      if (!added[0]) return results.size > 0 ? this.findCommittedResult(steps, event, suffixes, results) : undefined;
      // Some records existed already. That means a duplicate, unless `erase` has added them.
      if (added.length < suffixes.length && !(await this.wasErased(steps, event))) return undefined;
      const result = await steps.call(work);
      results.set(added[0].xid, result);
      const step = this.options.buildLastStep?.(attempt, [event], added[0].role);
      if (step) await steps.finishWith(step);
      return result;
    });
  }

  /** Adds these records for a handler that needed no transaction. */
  record(attempt: Attempt, event: CloudEvent, suffixes: readonly string[]): Promise<unknown> {
    const records = recordsOf(attempt, event, suffixes);
    // The records of several events share a statement, and the locked or refused record may belong to another event. So retry these records alone.
    return this.write(records).catch((error: unknown) =>
      isRefusal(error)
        ? this.options.database.query(insertRecords(this.options, records)).catch(throwUnrecorded)
        : throwOutage(error),
    );
  }

  /** Resolves with the suffixes for which the event has a record. Rejects if the database is read-only, so that no handler starts. */
  readonly findRecords = batched(
    async (wanted: readonly { readonly event: CloudEvent; readonly suffixes: readonly string[] }[]) => {
      const rows = wanted.map(({ event, suffixes }, index) => ({ place: index, suffixes, ...storedKeyOf(event) }));
      const found = await this.options.database
        .query<{ place: number | string; suffix: string }>({
          name: 'find-records',
          // `offset 0` makes PostgreSQL look up each record, also without statistics.
          text: `select place, suffix from json_to_recordset($2::text::json) as event (place integer, source text, id text, suffixes text[]),
                 unnest(suffixes) suffix
               where exists (select from eventing.inbox
                 where inbox.source = event.source and inbox.id = event.id || suffix and service = $1::text offset 0 for key share)`,
          values: [this.options.consumer, JSON.stringify(rows)],
        })
        .catch(throwOutage);
      const byIndex = groupBy(found, ({ place }) => Number(place));
      return wanted.map((_, index): readonly string[] => byIndex.get(index)?.map(({ suffix }) => suffix) ?? []);
    },
  );

  /** A row's `xmin` is the id of the transaction that added it, without the upper 32 bits. */
  private async findCommittedResult<Result>(
    transaction: Queryable,
    event: CloudEvent,
    [suffix = '']: readonly string[],
    results: ReadonlyMap<string, Result>,
  ): Promise<Result | undefined> {
    const { source, id } = storedKeyOf(event);
    const [row] = await transaction.query<{ writer: string }>({
      text: 'select xmin::text as writer from eventing.inbox where source = $1::text and id = $2::text and service = $3::text',
      values: [source, id + suffix, this.options.consumer],
    });
    return [...results].find(([xid]) => `${BigInt.asUintN(32, BigInt(xid))}` === row?.writer)?.[1];
  }

  /**
   * `erase` adds an event's record so that no handler begins, and marks it with a second record. A handler that had begun may
   * still commit.
   */
  private async wasErased(transaction: Queryable, event: CloudEvent): Promise<boolean> {
    const { source, id } = storedKeyOf(event);
    const rows = await transaction.query({
      text: 'select 1 as found from eventing.inbox where source = $1::text and id = $2::text and service = $3::text',
      values: [source, `${id} erased`, this.options.consumer],
    });
    return rows.length > 0;
  }

  private readonly write = batched((records: readonly (readonly InboxRecord[])[]) =>
    this.options.database.query(insertRecords(this.options, records.flat())).catch(throwOutage),
  );
}
