import { createHash } from 'node:crypto';
import { type Queryable, readCommitted, type Statement, throwOutage } from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import { gathered } from '../core/gathered.js';
import { groupBy, type Inbox } from '../core/ports.js';
import type { Attempt } from '../handling/attempt.js';
import type { Steps, Transactions } from './transactions.js';
import { arrayIn } from './stored-messages.js';

/** Records handled events with the service's own client. A failure of these statements is an outage. */
export class TransactionInbox<Tx> {
  constructor(
    private readonly database: Queryable,
    private readonly transactions: Transactions<Tx>,
    /** `SERVICE` or `SERVICE.NAME`. */
    private readonly consumer: string,
  ) {}

  /** Runs `work` with the events of the attempt that have no record, in the transaction that records them. Does nothing when all have one. */
  once(attempt: Attempt, work: (fresh: readonly CloudEvent[], steps: Steps<Tx>) => Promise<unknown>): Promise<undefined> {
    const { events, numberOf } = attempt;
    return this.transactions.run(attempt, async (steps) => {
      // While its handler runs, the row of a timer changes: the claim is renewed.
      if (events[0]?.source === timerSource) await steps.query(readCommitted);
      const added = await steps.query<Key>(
        this.insert(
          events.map((event) => recordOf(event, numberOf(event))),
          attempt,
        ),
      );
      if (added.length > 0) await work(added.length === events.length ? events : firstWithKeys(events, added), steps);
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
      const added = await steps.query(this.insert(recordsOf(attempt, event, suffixes), attempt));
      return added.length === suffixes.length ? steps.call(work) : undefined;
    });
  }

  /** Adds these records for a handler that needed no transaction. */
  record(attempt: Attempt, event: CloudEvent, suffixes: readonly string[]): Promise<unknown> {
    return this.write(recordsOf(attempt, event, suffixes));
  }

  /** Resolves with those suffixes to the id of an event that have a record. Rejects when the database is read-only, so that no handler begins. */
  readonly findRecords = gathered(
    async (wanted: readonly { readonly event: CloudEvent; readonly suffixes: readonly string[] }[]) => {
      const rows = wanted.map(({ event, suffixes }, place) => ({ place, suffixes, ...storedKeyOf(event) }));
      const found = await this.database
        .query<{ place: number | string; suffix: string }>({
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

  private readonly write = gathered((records: readonly (readonly InboxRecord[])[]) =>
    this.database.query(this.insert(records.flat())).catch(throwOutage),
  );

  /** A list of values is faster to plan. Records are inserted in one order, which prevents deadlocks. */
  private insert(records: readonly InboxRecord[], attempt?: Attempt): Statement {
    const into = 'insert into eventing.inbox (service, source, id, event_time, tries)';
    const unlessThere = `on conflict do nothing returning pg_current_xact_id()::text as xid${limitsOf(attempt?.options.timeoutMs)}`;
    const [first, second, third] = records;
    const row = (id: string): string =>
      `($1::text, $2::text, ${id}::text, to_timestamp($3::text::float8 / 1000), $4::text::integer)`;
    if (first && !second)
      return {
        text: `${into} values ${row('$5')} ${unlessThere}`,
        values: [this.consumer, first.source, first.time, `${first.tries}`, first.id],
      };
    if (first && second && !third && first.event === second.event)
      return {
        text: `${into} values ${row('$5')}, ${row('$6')} ${unlessThere}`,
        values: [this.consumer, first.source, first.time, `${first.tries}`, ...[first.id, second.id].sort()],
      };
    return {
      text: `${into} select $1::text, source, id, to_timestamp(time / 1000), tries
             from json_to_recordset($2::text::json) as record (source text, id text, time float8, tries integer)
             order by source, id ${unlessThere}, source, id`,
      values: [this.consumer, JSON.stringify(records.map(({ source, id, time, tries }) => ({ source, id, time, tries })))],
    };
  }
}

/**
 * SQL: after `timeoutMs`, the library ends the transaction. Where it cannot, because the pool is full or the instance is cut off, PostgreSQL does so
 * a little later, and frees its locks. Limits that the service has set stay.
 */
const limitsOf = (timeoutMs: number | undefined): string => {
  if (timeoutMs === undefined) return '';
  const limit = (name: string): string =>
    `case when current_setting('${name}') = '0' then set_config('${name}', '${timeoutMs + 5_000}', true) end`;
  return `, concat(${limit('statement_timeout')}, ${limit('idle_in_transaction_session_timeout')}) as limits`;
};

/** Rejects unless the database accepts changes of the inbox from this process. Changes nothing. */
export const probeInbox = (database: Queryable): Promise<unknown> =>
  database.query({ text: `insert into eventing.inbox (service, source, id) select '', '', '' where false` });

type Key = Pick<CloudEvent, 'source' | 'id'>;

interface InboxRecord extends Key {
  readonly event: CloudEvent;
  /** Milliseconds since 1970. */
  readonly time: string | null;
  readonly tries: number;
}

/** Replaces NUL and halves of surrogate pairs. One such text would fail the statement that several events share. */
export const storable = (text: string): string => text.replaceAll(/[\0\p{Cs}]/gu, '\uFFFD');

const storedKeyOf = ({ source, id }: Key): Key => ({ source: storable(source), id: storable(id) });
const textOf = ({ source, id }: Key): string => `${source}\0${id}`;

const recordOf = (event: CloudEvent, tries: number, suffix = ''): InboxRecord => {
  const time = Date.parse(event.time);
  return {
    event,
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

export const hashOf = (content: Uint8Array | string): string => createHash('sha256').update(content).digest('hex');
/** Instances of the release dc502a1 count a message that runs alone under this key. */
const aloneKeyOf = (hash: string): string => `${hash}-alone`;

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
    values: [`{${[...hashes, ...hashes.map(aloneKeyOf)].join()}}`, service],
  });

/** Counts and forgets the crashes of a service. Calls at the same time share a statement. */
export const crashCounts = (database: Queryable, service: string): Pick<Inbox, 'countTry' | 'forgetTries'> => {
  const count = gathered((hashes: readonly string[]) => countAll(database, service, hashes));
  const forget = gathered((hashes: readonly string[]) => forgetAll(database, service, hashes));
  return { countTry: (body) => count(hashOf(body)), forgetTries: (body) => forget(hashOf(body)).then(() => undefined) };
};

export const forgetTries = async (database: Queryable, service: string, body: Uint8Array): Promise<void> => {
  await forgetAll(database, service, [hashOf(body)]);
};
