import { DomainError } from '@ordermill/kernel';
import { groupBy } from '../core/collections.js';
import { type Catalog, type CloudEvent, dataSchemaOf, type DomainEvent, upcast } from '../core/event.js';
import { eventColumns, type EventRow, toPublishedEvent } from '../outbox/outbox.js';
import type { Database, DatabaseStatement } from './database.js';
import type { Stream } from './transaction.js';

/** An event as the log stores it. */
export interface StoredEvent {
  readonly type: string;
  readonly schemaVersion: number;
  readonly time: Date;
  readonly actor: string;
  readonly data: unknown;
}

/** SQL that selects a StoredEvent from the log. */
export const storedColumns = `type, schema_version as "schemaVersion", time, data, coalesce(metadata ->> 'actor', metadata ->> 'source') as actor`;

/** Brings an event to its newest version. Throws TypeError for a type outside the catalog, RangeError for a version that cannot be upgraded. */
export const toDomainEvent = (catalog: Catalog, { type, schemaVersion, time, actor, data }: StoredEvent): DomainEvent => {
  const definition = catalog[type];
  if (!definition) throw new TypeError(`the log holds "${type}", which the catalog does not define`);
  return { type, time: time.toISOString(), actor, data: Object(upcast(definition, schemaVersion, data)) as object };
};

interface StreamRow extends StoredEvent {
  readonly stream: string;
  readonly version: number | null;
  readonly correlationId: string;
  readonly firstTrace: string | null;
}

interface Request {
  readonly resolve: (stream: Stream) => void;
  readonly reject: (error: unknown) => void;
}

interface Read {
  readonly summary: string | undefined;
  readonly requests: Request[];
}

/** Reads streams and brings their events to the newest versions. Requests of one turn of the event loop share a query. */
export class StreamReader {
  private waiting = new Map<string, Read>();

  constructor(
    private readonly database: Database,
    private readonly catalog: Catalog,
  ) {}

  /** Reads the stream from the newest event whose data has the property `summary`. Reads all of it when there is none. */
  read(name: string, summary?: string): Promise<Stream> {
    return new Promise((resolve, reject) => {
      if (this.waiting.size === 0) setImmediate(() => void this.readWaiting());
      const read = this.waiting.get(name) ?? { summary, requests: [] };
      read.requests.push({ resolve, reject });
      this.waiting.set(name, read);
    });
  }

  private readWaiting(): Promise<void> {
    const { waiting } = this;
    this.waiting = new Map();
    return this.resolveAll(waiting);
  }

  private async resolveAll(waiting: ReadonlyMap<string, Read>): Promise<void> {
    try {
      const stored = await this.database.query<StreamRow>(readStreams(waiting));
      const byStream = groupBy(stored, (event) => event.stream);
      for (const [name, { requests }] of waiting) this.resolve(name, byStream.get(name) ?? [], requests);
    } catch (error) {
      // One name that PostgreSQL cannot store fails the whole query. Each stream is then read alone.
      if (waiting.size > 1 && error instanceof DomainError && error.kind === 'invalid')
        await Promise.all([...waiting].map((entry) => this.resolveAll(new Map([entry]))));
      else for (const { reject } of [...waiting.values()].flatMap(({ requests }) => requests)) reject(error);
    }
  }

  private resolve(name: string, stored: readonly StreamRow[], requests: readonly Request[]): void {
    for (const { resolve, reject } of requests) {
      try {
        // Each request gets its own copy, because transactions must not see each other's events.
        resolve(this.toStream(name, stored));
      } catch (error) {
        reject(explainNewerEvent(error));
      }
    }
  }

  private toStream(name: string, stored: readonly StreamRow[]): Stream {
    return {
      name,
      version: stored.at(-1)?.version ?? 0,
      events: stored.map((event) => toDomainEvent(this.catalog, event)),
      correlationId: stored[0]?.correlationId,
      firstTrace: stored[0]?.firstTrace ?? undefined,
      isCurrent: true,
    };
  }
}

/** Most streams have no summary. Their statement is simpler, so that PostgreSQL plans it only once. */
const readStreams = (waiting: ReadonlyMap<string, Read>): DatabaseStatement => {
  const names = [...waiting.keys()].filter((name) => waiting.get(name)?.summary === undefined);
  const summarized = [...waiting].filter(([, { summary }]) => summary !== undefined);
  const whole = 'select * from eventing.event_log where stream = any($1)';
  const select = (events: string): string => `
    select stream, version, ${storedColumns}, metadata ->> 'correlationid' as "correlationId",
      case when version = 1 then metadata ->> 'traceparent' end as "firstTrace"
    from (${events}) event order by stream, version, position`;
  if (summarized.length === 0) return { name: 'read-streams', text: select(whole), values: [names] };
  return {
    name: 'read-summarized-streams',
    text: select(`
      ${whole}
      union all
      select event.* from unnest($2::text[], $3::text[]) as summarized (name, summary)
      left join lateral (
        select version from eventing.event_log where stream = name and data ? summary order by version desc limit 1
      ) newest on true
      join eventing.event_log event on event.stream = name and event.version >= coalesce(newest.version, 1)`),
    values: [names, summarized.map(([name]) => name), summarized.map(([, { summary }]) => summary)],
  };
};

const limits = { streams: 1_000, milliseconds: 30_000 };

/**
 * Streams that this process has written within about the last minute. Another process may have changed them since. They are kept in two generations:
 * when `newer` reaches one of the `limits`, it replaces `older`.
 */
export class RecentStreams {
  private newer = new Map<string, Stream>();
  private older = new Map<string, Stream>();
  private since = performance.now();

  get(name: string): Stream | undefined {
    this.forgetOld();
    return this.newer.get(name) ?? this.older.get(name);
  }

  add(stream: Stream): void {
    this.forgetOld();
    this.newer.set(stream.name, stream);
  }

  private forgetOld(): void {
    const age = performance.now() - this.since;
    if (this.newer.size < limits.streams && age < limits.milliseconds) return;
    this.older = age < 2 * limits.milliseconds ? this.newer : new Map<string, Stream>();
    this.newer = new Map();
    this.since = performance.now();
  }
}

/**
 * Reads the first `limit` events of these streams in log order, leaving out internal events. Their data is upcast to the newest
 * version. An event that was recorded from another service keeps its original `sequence`. Rejects like `Database.query`, or with a
 * DomainError `newer_version` if a newer version of the service wrote one of the events.
 *
 * With `omitLargeData`, events above 2 KiB that follow the first MiB have `dataOmitted` and empty data.
 */
export const readEvents = async (
  database: Pick<Database, 'query'>,
  catalog: Catalog,
  streams: readonly string[],
  limit: number,
  { omitLargeData = false } = {},
): Promise<readonly (CloudEvent & { readonly dataOmitted?: true })[]> => {
  const events = 'select * from eventing.event_log where stream = any($1) and type <> all($2)';
  const rows = await database.query<EventRow & { readonly omitted: boolean }>({
    name: 'read-events',
    text: `select ${eventColumns}, omitted from ${firstEvents(events, '$3', '$4')}`,
    values: [streams, internalTypes(catalog), limit, omitLargeData],
  });
  try {
    return rows.map((row) => (row.omitted ? { ...toPublishedEvent(row), dataOmitted: true } : toNewest(catalog, row)));
  } catch (error) {
    throw explainNewerEvent(error);
  }
};

/**
 * Returns SQL that selects the first `limit` rows of a query on the event log, in log order. After about 1 MiB of data, and if the SQL
 * `mayOmit` is true, an event above 2 KiB has `{}` as its data and the column `omitted` set, so that its data never leaves the database.
 */
export const firstEvents = (query: string, limit: string, mayOmit = 'true'): string => {
  const size = 'pg_column_size(array[data])'; // in an array, the data is not compressed
  // `offset 0` makes PostgreSQL look up the events. Without statistics, as in a new database, it would read the whole log in order.
  return `(
    select id, type, schema_version, subject, time, metadata, version, position, omitted, case when omitted then '{}' else data end as data
    from (select *, ${mayOmit} and ${size} > 2048 and sum(${size}) over (order by position) - ${size} >= 1048576 as omitted
          from (${query} offset 0) found order by position limit ${limit}) sized) event order by position`;
};

const internalTypes = (catalog: Catalog): readonly string[] =>
  Object.values(catalog).flatMap(({ type, internal }) => (internal ? [type] : []));

const toNewest = (catalog: Catalog, row: EventRow): CloudEvent => {
  const definition = catalog[row.type];
  if (!definition) throw new TypeError(`the log holds "${row.type}", which the catalog does not define`);
  const event = toPublishedEvent(row);
  return {
    ...event,
    dataschema: dataSchemaOf(row.type, definition.version),
    data: upcast(definition, row.revision, event.data),
  };
};

/**
 * During a rolling update, an old replica may read events that a new one has written. The error says that another attempt may
 * succeed, because it may reach a new replica. Returns other errors unchanged.
 */
const explainNewerEvent = (error: unknown): unknown =>
  error instanceof TypeError || error instanceof RangeError
    ? new DomainError('unavailable', 'newer_version', 'a newer version of the service has changed this; try again', {
        cause: error,
      })
    : error;
