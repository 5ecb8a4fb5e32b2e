import { createHash } from 'node:crypto';
import type { Attempt } from '../handling/attempt.js';
import { identityOf } from '../core/codec.js';
import type { CrashCounts } from '../handling/crashes.js';
import { type Queryable, readCommitted, type Statement, withoutNul } from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import { gathered } from '../core/gathered.js';
import { type Failure, Inbox, DeadLetterStore } from '../core/ports.js';
import type { Steps, Transactions } from './transactions.js';

/** Records handled events with the service's own client. */
export class TransactionInbox<Tx> extends Inbox implements CrashCounts {
  constructor(
    private readonly database: Queryable,
    private readonly transactions: Transactions<Tx>,
    override readonly service: string,
  ) {
    super();
  }

  /** Handles all events in one transaction, so none remains. */
  override async once(
    events: readonly CloudEvent[],
    handle: (event: CloudEvent, tx: Tx) => Promise<unknown>,
    triesOf: (event: CloudEvent) => number = () => 1,
    attempt?: Attempt,
  ): Promise<readonly CloudEvent[]> {
    const handleEach = async (fresh: readonly CloudEvent[], tx: Tx): Promise<void> => {
      for (const event of fresh) await handle(event, tx);
    };
    await this.onceTogether(events, (fresh, { call }) => call((tx) => handleEach(fresh, tx)), triesOf, attempt);
    return [];
  }

  /** Runs `work` with the events that have no record, in the transaction that records them. Resolves with undefined when all have one. */
  onceTogether<Result>(
    events: readonly CloudEvent[],
    work: (fresh: readonly CloudEvent[], steps: Steps<Tx>) => Promise<Result>,
    triesOf: (event: CloudEvent) => number,
    attempt?: Attempt,
  ): Promise<Result | undefined> {
    return this.transactions.run(attempt, async (steps) => {
      const { query } = steps;
      // While its handler runs, the row of a timer changes: the claim is renewed.
      if (events[0]?.source === timerSource) await query(readCommitted);
      const added = await query<Key>(this.insert(events.map((event) => recordOf(event, triesOf(event)))));
      if (added.length === 0) return undefined;
      const fresh = added.length === events.length ? events : firstWithKeys(events, added);
      return work(fresh, steps);
    });
  }

  readonly hasRecord: (event: CloudEvent) => Promise<boolean> = gathered(async (events: readonly CloudEvent[]) => {
    const found = await this.database.query<Key>({
      // `offset 0` makes PostgreSQL look up each event, also without statistics.
      text: `select source, id from json_to_recordset($2::text::json) as event (source text, id text) where exists (
               select from eventing.inbox where inbox.source = event.source and inbox.id = event.id and service = $1::text offset 0)`,
      values: [this.service, JSON.stringify(events.map(storedKeyOf))],
    });
    const keys = new Set(found.map(textOf));
    return events.map((event) => keys.has(textOf(storedKeyOf(event))));
  });

  /** Records an event whose handler needed no transaction. */
  async record(event: CloudEvent, tries: number): Promise<void> {
    await this.write(recordOf(event, tries));
  }

  override countTry(body: Uint8Array): Promise<number> {
    return this.count(hashOf(body));
  }

  countTryAlone(body: Uint8Array): Promise<number> {
    return this.count(aloneKeyOf(hashOf(body)));
  }

  override async forgetTries(body: Uint8Array): Promise<void> {
    await this.forget(hashOf(body));
  }

  private readonly write = gathered((records: readonly InboxRecord[]) => this.database.query(this.insert(records)));
  private readonly count = gathered((hashes: readonly string[]) => countAll(this.database, this.service, hashes));
  private readonly forget = gathered((hashes: readonly string[]) => forgetAll(this.database, this.service, hashes));

  /** The statement for one record is faster to plan. Several are inserted in one order, which prevents deadlocks. */
  private insert(records: readonly InboxRecord[]): Statement {
    const [first] = records;
    const into = 'insert into eventing.inbox (service, source, id, event_time, tries)';
    const unlessThere = 'on conflict do nothing returning source, id, pg_current_xact_id()::text as xid';
    if (first && records.length === 1)
      return {
        text: `${into} values ($1::text, $2::text, $3::text, to_timestamp($4::text::float8 / 1000), $5::text::integer) ${unlessThere}`,
        values: [this.service, first.source, first.id, first.time, `${first.tries}`],
      };
    return {
      text: `${into} select $1::text, source, id, to_timestamp(time / 1000), tries
             from json_to_recordset($2::text::json) as record (source text, id text, time float8, tries integer)
             order by source, id ${unlessThere}`,
      values: [this.service, JSON.stringify(records)],
    };
  }
}

type Key = Pick<CloudEvent, 'source' | 'id'>;

interface InboxRecord extends Key {
  /** Milliseconds since 1970. */
  readonly time: string | null;
  readonly tries: number;
}

/** Replaces NUL and halves of surrogate pairs. One such text would fail the statement that several events share. */
export const storable = (text: string): string => text.replaceAll(/[\0\p{Cs}]/gu, '\uFFFD');

const storedKeyOf = ({ source, id }: Key): Key => ({ source: storable(source), id: storable(id) });
const textOf = ({ source, id }: Key): string => `${source}\0${id}`;

const recordOf = (event: CloudEvent, tries: number): InboxRecord => {
  const time = Date.parse(event.time);
  return { time: Number.isNaN(time) ? null : `${time}`, tries, ...storedKeyOf(event) };
};

const firstWithKeys = (events: readonly CloudEvent[], keys: readonly Key[]): readonly CloudEvent[] => {
  const left = new Set(keys.map(textOf));
  return events.filter((event) => left.delete(textOf(storedKeyOf(event))));
};

export const hashOf = (content: Uint8Array | string): string => createHash('sha256').update(content).digest('hex');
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
    text: 'delete from eventing.tries where body_hash = any ($1::text::text[]) and service = $2::text',
    values: [`{${[...hashes, ...hashes.map(aloneKeyOf)].join()}}`, service],
  });

export const countTry = async (database: Queryable, service: string, body: Uint8Array): Promise<number> =>
  (await countAll(database, service, [hashOf(body)]))[0] ?? 1;

export const forgetTries = async (database: Queryable, service: string, body: Uint8Array): Promise<void> => {
  await forgetAll(database, service, [hashOf(body)]);
};

/** Stores dead letters of the in-process bus in the database of the service that could not handle them. */
export class PostgresDeadLetterStore extends DeadLetterStore {
  constructor(private readonly databaseOf: (service: string) => Queryable) {
    super();
  }

  override async park(service: string, body: Uint8Array, failure: Failure, firstFailedAt: Date): Promise<void> {
    const { reason, error, stack, tries, event, letterId = null } = failure;
    const { type, subject, eventId } = event ? { ...event, eventId: event.id } : identityOf(body);
    const texts = [type, subject, eventId, reason, error, stack].map((text) => (text === null ? null : withoutNul(text)));
    await this.databaseOf(service).query({
      text: `insert into eventing.dead_letters
               (service, body, tries, first_failed_at, type, subject, event_id, reason, error, stack, letter_id)
             select $1::text, decode($2::text, 'hex'), $3::text::integer, to_timestamp($4::text::float8 / 1000),
               $5::text, $6::text, $7::text, $8::text, $9::text, $10::text, coalesce($11::text::uuid, gen_random_uuid())
             on conflict (letter_id) do nothing`,
      values: [service, Buffer.from(body).toString('hex'), `${tries}`, `${firstFailedAt.getTime()}`, ...texts, letterId],
    });
  }
}
