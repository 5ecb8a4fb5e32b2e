import { batched, groupBy } from '../core/collections.js';
import {
  DatabaseUnavailable,
  isLocked,
  lockTimeout,
  type Queryable,
  readCommitted,
  sqlStateOf,
  type Statement,
  throwOutage,
} from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import type { Inbox } from '../core/ports.js';
import type { Attempt } from '../engine/attempt.js';
import { arrayIn, hashOf, storable } from './sql.js';
import { withRole } from './roles.js';
import type { HandlerTransaction, Transactions } from './transactions.js';

type LastStep<Tx> = (transaction: HandlerTransaction<Tx>) => Promise<unknown>;

/** Records handled events with the service's own client. A failure of these statements is an outage. */
export class TransactionInbox<Tx> {
  constructor(
    private readonly database: Queryable,
    private readonly transactions: Transactions<Tx>,
    /** `SERVICE` or `SERVICE.NAME`. */
    private readonly consumer: string,
    /** The id of this instance in eventing.instances. */
    private readonly instanceId: () => string,
    /** Present if the consumer tracks its jobs. Returns a last step for the transaction of a handler, or undefined if the attempt needs none. */
    private readonly lastStepOf?: (attempt: Attempt, events: readonly CloudEvent[]) => LastStep<Tx> | undefined,
  ) {}

  /**
   * Runs `work` with the attempt's events that have no inbox record yet, in the transaction that records them. Does nothing if all have a record.
   */
  once(
    attempt: Attempt,
    work: (fresh: readonly CloudEvent[], steps: HandlerTransaction<Tx>) => Promise<unknown>,
  ): Promise<undefined> {
    const { events, numberOf } = attempt;
    return this.transactions.run(attempt, async (steps) => {
      // Timers need READ COMMITTED, because renewing the claim changes the timer's row while its handler runs.
      if (events[0]?.source === timerSource) await steps.query(readCommitted);
      const records = events.map((event) => recordOf(event, numberOf(event)));
      const added = await steps.query<Added>(this.insert(records, attempt, this.lastStepOf !== undefined)).catch(explainLock);
      if (!added[0]) return undefined;
      const fresh = added.length === events.length ? events : firstWithKeys(events, added);
      await work(fresh, steps);
      const step = this.lastStepOf?.(attempt, fresh);
      if (step) await withRole(steps, added[0].role, step);
      return undefined;
    });
  }

  /** Runs `work` in the transaction that adds a record for each suffix to the id of an event. Resolves with undefined when one exists. */
  onceWithSuffixes<Result>(
    attempt: Attempt,
    event: CloudEvent,
    suffixes: readonly string[],
    work: (tx: Tx) => Result | PromiseLike<Result>,
  ): Promise<Result | undefined> {
    return this.transactions.run(attempt, async (steps) => {
      if (event.source === timerSource) await steps.query(readCommitted);
      const added = await steps.query<Added>(this.insert(recordsOf(attempt, event, suffixes), attempt)).catch(explainLock);
      if (!added[0]) return undefined;
      if (added.length < suffixes.length && !(await this.wasErased(steps, event))) return undefined;
      const result = await steps.call(work);
      const step = this.lastStepOf?.(attempt, [event]);
      if (step) await withRole(steps, added[0].role, step);
      return result;
    });
  }

  /** Adds these records for a handler that needed no transaction. */
  record(attempt: Attempt, event: CloudEvent, suffixes: readonly string[]): Promise<unknown> {
    const records = recordsOf(attempt, event, suffixes);
    // The records of several events share a statement, and the locked record may belong to another event. So retry these records alone.
    return this.write(records).catch((error: unknown) =>
      isLocked(error) ? this.database.query(this.insert(records)).catch(throwOutage) : throwOutage(error),
    );
  }

  /** Resolves with the suffixes for which the event has a record. Rejects if the database is read-only, so that no handler starts. */
  readonly findRecords = batched(
    async (wanted: readonly { readonly event: CloudEvent; readonly suffixes: readonly string[] }[]) => {
      const rows = wanted.map(({ event, suffixes }, place) => ({ place, suffixes, ...storedKeyOf(event) }));
      const found = await this.database
        .query<{ place: number | string; suffix: string }>({
          name: 'find-records',
          // `offset 0` makes PostgreSQL look up each record, also without statistics.
          text: `select place, suffix from json_to_recordset($2::text::json) as event (place integer, source text, id text, suffixes text[]),
                 unnest(suffixes) suffix
               where exists (select from eventing.inbox
                 where inbox.source = event.source and inbox.id = event.id || suffix and service = $1::text offset 0 for key share)`,
          values: [this.consumer, JSON.stringify(rows)],
        })
        .catch(throwOutage);
      const byPlace = groupBy(found, ({ place }) => Number(place));
      return wanted.map((_, place): readonly string[] => byPlace.get(place)?.map(({ suffix }) => suffix) ?? []);
    },
  );

  /** `erase` adds the record of an event so that its handler does not begin. A handler that had already begun may still commit. */
  private async wasErased(transaction: Queryable, event: CloudEvent): Promise<boolean> {
    const { source, id } = storedKeyOf(event);
    const rows = await transaction.query({
      text: 'select 1 as found from eventing.inbox where source = $1::text and id = $2::text and service = $3::text',
      values: [source, `${id} erased`, this.consumer],
    });
    return rows.length > 0;
  }

  private readonly write = batched((records: readonly (readonly InboxRecord[])[]) =>
    this.database.query(this.insert(records.flat())).catch(throwOutage),
  );

  private insert(records: readonly InboxRecord[], attempt?: Attempt, skipsCancelled = false): Statement {
    const { consumer } = this;
    const timeoutMs = attempt?.options.timeoutMs;
    const limitMs = timeoutMs === undefined ? null : `${timeoutMs + 5_000}`;
    const [first, second] = records;
    if (first && !second) {
      const { source, id, time, tries } = first;
      const values = [limitMs, consumer, this.instanceId(), source, id, time, tries, `${skipsCancelled}`];
      return { name: 'add-event-to-inbox', text: addEvent, values };
    }
    const values = [limitMs, consumer, this.instanceId(), JSON.stringify(records)];
    if (skipsCancelled) return { name: 'add-jobs-to-inbox', text: addJobs, values };
    return { name: 'add-to-inbox', text: addEvents, values };
  }
}

const explainLock = (cause: unknown): never => {
  if (sqlStateOf(cause) !== lockTimeout) throw cause;
  throw new DatabaseUnavailable('another transaction is still handling the event, or has locked the inbox', { cause });
};

/**
 * SQL: the role and the id of the transaction, and its time limit in $1. After `timeoutMs`, the library ends the transaction. Where it cannot, because
 * the pool is full or the instance is cut off, PostgreSQL does so a little later, and frees its locks. Limits that the service has set stay.
 */
const transactionColumns = `current_setting('role') as role, pg_current_xact_id()::text as xid, concat(
  case when $1::text is not null and current_setting('statement_timeout') = '0' then set_config('statement_timeout', $1::text, true) end,
  case when $1::text is not null and current_setting('idle_in_transaction_session_timeout') = '0'
    then set_config('idle_in_transaction_session_timeout', $1::text, true) end) as limits`;

// Each of these statements returns a row for each record that it has added.
const addEvent = `select ${transactionColumns}
  where eventing.add_event_to_inbox($2::text, $3::text, $4::text, $5::text, $6::text::float8, $7::integer, $8::text::boolean)`;
const addEvents = `select added_source as source, added_id as id, ${transactionColumns}
  from eventing.add_to_inbox($2::text, $3::text, $4::text::json)`;
const addJobs = `select added_source as source, added_id as id, ${transactionColumns}
  from eventing.add_to_inbox($2::text, $3::text, eventing.without_cancelled_jobs($2::text, $4::text::json))`;

/** Rejects unless the database accepts changes of the inbox from this process. Changes nothing. */
export const probeInbox = (database: Queryable): Promise<unknown> =>
  database.query({ text: `insert into eventing.inbox (service, source, id) select '', '', '' where false` });

type Key = Pick<CloudEvent, 'source' | 'id'>;
/** The key is missing if the statement had only one record. */
type Added = Key & { readonly role: string };

interface InboxRecord extends Key {
  /** Milliseconds since 1970. */
  readonly time: string | null;
  readonly tries: number;
}

const storedKeyOf = ({ source, id }: Key): Key => ({ source: storable(source), id: storable(id) });
const textOf = ({ source, id }: Key): string => `${source}\0${id}`;

const recordOf = (event: CloudEvent, tries: number, suffix = ''): InboxRecord => {
  const time = Date.parse(event.time);
  return {
    source: storable(event.source),
    id: storable(event.id) + suffix,
    time: Number.isNaN(time) ? null : `${time}`,
    tries,
  };
};

const recordsOf = (attempt: Attempt, event: CloudEvent, suffixes: readonly string[]): readonly InboxRecord[] =>
  suffixes.map((suffix) => recordOf(event, attempt.numberOf(event), suffix));

const firstWithKeys = (events: readonly CloudEvent[], keys: readonly Key[]): readonly CloudEvent[] => {
  const left = new Set(keys.map(textOf));
  return events.filter((event) => left.delete(textOf(storedKeyOf(event))));
};

const countAll = async (database: Queryable, service: string, hashes: readonly string[]): Promise<readonly number[]> => {
  const rows = await database.query<{ hash: string; tries: number | string }>({
    name: 'count-tries',
    text: `with counted as (
             insert into eventing.tries (body_hash, service, tries)
             select distinct hash, $2::text, 1 from unnest($1::text::text[]) hash order by hash
             on conflict (body_hash, service) do update set tries = tries.tries + 1, last_at = now() returning body_hash, tries)
           select body_hash as hash, tries from counted`,
    values: [`{${hashes.join()}}`, service],
  });
  const counts = new Map(rows.map(({ hash, tries }) => [hash, Number(tries)]));
  return hashes.map((hash) => counts.get(hash) ?? 1);
};

const forgetAll = (database: Queryable, service: string, hashes: readonly string[]): Promise<readonly object[]> =>
  database.query({
    name: 'forget-tries',
    text: `delete from eventing.tries where body_hash = any (${arrayIn('$1', 'text')}) and service = $2::text`,
    values: [`{${hashes.join()}}`, service],
  });

/** Counts and forgets the crashes of a service. Calls at the same time share a statement. */
export const crashCounts = (database: Queryable, service: string): Pick<Inbox, 'countTry' | 'forgetTries'> => {
  const count = batched((hashes: readonly string[]) => countAll(database, service, hashes));
  const forget = batched((hashes: readonly string[]) => forgetAll(database, service, hashes));
  return { countTry: (body) => count(hashOf(body)), forgetTries: (body) => forget(hashOf(body)).then(() => undefined) };
};

export const forgetTries = async (database: Queryable, service: string, body: Uint8Array): Promise<void> => {
  await forgetAll(database, service, [hashOf(body)]);
};
