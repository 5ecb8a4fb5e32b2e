import { setTimeout as sleep } from 'node:timers/promises';
import type { AuditEntry, ProjectionResponse, RelayResponse } from '@ordermill/contracts/library';
import {
  listPauses,
  type Queryable,
  readInstances,
  readRelayStatus,
  type Statement,
  translateError,
  unreachable,
} from '@ordermill/eventing/internal';
import { DomainError, isError } from '@ordermill/kernel';
import pg from 'pg';
import { v7 as uuid } from 'uuid';
import { ConnectionPool } from './connection-pool.js';

/** The next page of a list begins after this time and key. */
export interface Cursor {
  readonly time: Date;
  readonly key: string;
}

/** Rows as JSON shows them, but with dates. */
export type Dated<Row, Names extends keyof Row> = Omit<Row, Names> & {
  readonly [Name in Names]: Date | Extract<Row[Name], null>;
};

export type AuditRow = Dated<AuditEntry, 'at'>;

/** A consumer as it recorded itself at its last start. */
export interface KnownConsumer {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  readonly namespace: string;
  readonly patterns: readonly string[];
  readonly delays: readonly number[];
  readonly ordered: boolean;
  readonly exchange: string | null;
}

/** The shop's archive. The view `eventing.handled_messages` and the audit entries without a `letter_id` are its own. */
const archiveService = 'event-store';

const lateSeconds = 10;
const observedSeconds = 3;

const missingDatabase = '3D000';
const missingTable = '42P01';
const missingRight = '42501';
const codeOf = (error: unknown): string | undefined => (error instanceof pg.DatabaseError ? error.code : undefined);

/**
 * `$1` is the service. The table has no column for it, so an entry about a refused event has the `letter_id` `SERVICE.`, and one about a consumer,
 * schedule or timer has `SERVICE:TARGET`. Earlier releases do not list the latter.
 */
const ofItsLetters = `starts_with(letter_id, $1 || '.')`;
const ofItsControls = `starts_with(letter_id, $1 || ':')`;
const auditColumns = `id, $1::text as service, at, actor, action, event_id as "eventId", event_type as "eventType",
  case when ${ofItsLetters} and letter_id <> $1 || '.' then letter_id else '' end as "letterId",
  case when ${ofItsControls} then substr(letter_id, length($1) + 2) end as target`;

type AuditColumns = Omit<AuditRow, 'target'> & { readonly target: string | null };
const toAuditRow = ({ target, ...row }: AuditColumns): AuditRow => ({ ...row, ...(target !== null && { target }) });

/**
 * Reads and changes the schema `eventing` of one service, while the service runs or not. Rejects with a DomainError `store_unavailable` when
 * the database cannot be reached or read.
 */
export class ServiceDatabase implements Queryable {
  private readonly pool: ConnectionPool;
  private lastConsumers: readonly KnownConsumer[] = [];
  private handled: Promise<string> | undefined;

  /** `database` is a URL, or the pool of a database that other services use too. */
  constructor(
    readonly service: string,
    database: string | ConnectionPool,
    poolSize?: number,
  ) {
    this.pool = typeof database === 'string' ? new ConnectionPool(database, poolSize) : database;
  }

  /** Opens the databases of services, by their URLs. Services with the same URL share one pool. */
  static openAll(urls: Readonly<Record<string, string>>, poolSize?: number): readonly ServiceDatabase[] {
    const pools = new Map<string, ConnectionPool>();
    return Object.entries(urls).map(([service, url]) => {
      const pool = pools.get(url) ?? new ConnectionPool(url, poolSize);
      pools.set(url, pool);
      return new ServiceDatabase(service, pool);
    });
  }

  sharesPoolWith(other: ServiceDatabase): boolean {
    return this.pool === other.pool;
  }

  async query<Row extends object>({ text, values = [] }: Omit<Statement, 'values'> & { readonly values?: readonly unknown[] }) {
    const client = await this.pool.connect().catch(throwUnreachable);
    let isBroken = false;
    try {
      return (await client.query<Row>(text, [...values])).rows;
    } catch (error) {
      // Optional tables are often missing, which is no reason to connect again.
      isBroken = codeOf(error) !== missingTable;
      return throwExplained(error);
    } finally {
      client.release(isBroken);
    }
  }

  /** `work` must use only the connection that it gets, because the pool may have no other, not even for another service. */
  async transaction<Result>(work: (tx: Pick<ServiceDatabase, 'query'>) => Promise<Result>): Promise<Result> {
    const client = await this.pool.connect().catch(throwUnreachable);
    const query = async <Row extends object>({ text, values = [] }: Parameters<ServiceDatabase['query']>[0]): Promise<Row[]> =>
      (await client.query<Row>(text, [...values]).catch(throwExplained)).rows;
    let isOpen = true;
    try {
      await query({ text: `begin isolation level read committed; set local lock_timeout = '5s'` });
      const result = await work({ query });
      await query({ text: 'commit' });
      isOpen = false;
      return result;
    } finally {
      // Closing the connection rolls back.
      client.release(isOpen);
    }
  }

  /** As `query`, but without rows if the table does not exist. Some services or versions do not have it. */
  async queryOptional<Row extends object>(statement: Parameters<ServiceDatabase['query']>[0]): Promise<Row[]> {
    return this.query<Row>(statement).catch(withoutTable);
  }

  /** The columns of a table; none if it does not exist. */
  async columnsOf(table: string): Promise<readonly string[]> {
    const text = 'select attname as name from pg_attribute where attrelid = to_regclass($1) and attnum > 0 and not attisdropped';
    return (await this.query<{ name: string }>({ text, values: [table] })).map(({ name }) => name);
  }

  /** Whether the schema has version 4, with its queues, schedules and pauses. */
  async hasJobs(): Promise<boolean> {
    return (await this.columnsOf('eventing.jobs')).length > 0;
  }

  /** Whether the database has the shared layout, in which it holds the streams of several event-sourced services. */
  async isShared(): Promise<boolean> {
    return (await this.columnsOf('eventing.streams')).includes('service');
  }

  /** The consumers that are paused now. */
  pauses(): ReturnType<typeof listPauses> {
    return listPauses(this, this.service).catch(withoutTable);
  }

  /** Services before version 3 of the schema have recorded none. */
  async consumers(): Promise<readonly KnownConsumer[]> {
    this.lastConsumers = await this.queryOptional({
      text: `select consumer, namespace, patterns, delays, ordered, exchange from eventing.consumers
             where service = $1 order by consumer collate "C"`,
      values: [this.service],
    });
    return this.lastConsumers;
  }

  /** The consumers of the last read, if there was one. Their queues can still be reached while the database is down. */
  lastReadConsumers(): readonly KnownConsumer[] {
    return this.lastConsumers;
  }

  /** As `consumers`, but falls back to the last read. */
  knownConsumers(): Promise<readonly KnownConsumer[]> {
    return this.consumers().catch(() => this.lastConsumers);
  }

  /** The consumers that can have dead letters. Letters in the table outlast their consumer. */
  async consumerNames(): Promise<readonly string[]> {
    const text = `select service as consumer from eventing.dead_letters where ${isOfService('$1')} group by service order by service`;
    const [known, withLetters] = await Promise.all([
      this.knownConsumers(),
      this.query<{ consumer: string }>({ text, values: [this.service] }).catch(() => []),
    ]);
    return [...new Set([this.service, ...[...known, ...withLetters].map(({ consumer }) => consumer)])];
  }

  /** The running instances. Instances of 0.1.0 do not register themselves, so they are missing. */
  async instances(): ReturnType<typeof readInstances> {
    return (await readInstances(this).catch(withoutTable)).filter(({ service }) => service === this.service);
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  /** The table or view that has a row for each handled message. */
  async handledMessages(): Promise<string> {
    if (this.service !== archiveService) return 'eventing.inbox';
    this.handled ??= this.query<{ view: string | null }>({
      text: `select to_regclass('eventing.handled_messages')::text as view`,
    }).then(([row]) => row?.view ?? 'eventing.inbox');
    return this.handled.catch((error: unknown) => {
      this.handled = undefined;
      throw error;
    });
  }

  /** The names of the streams that these subjects can have. */
  async streamsOf(subjects: readonly string[]): Promise<readonly string[]> {
    const statement = (await this.isShared())
      ? { text: 'select category from eventing.streams where service = $1', values: [this.service] }
      : { text: 'select category from eventing.streams' };
    const categories = await this.queryOptional<{ category: string }>(statement);
    return categories.flatMap(({ category }) => subjects.map((id) => `${category}-${id}`));
  }

  async relay(): Promise<RelayResponse> {
    return { service: this.service, ...(await readRelayStatus(this, this.service)) };
  }

  /** As `relay`, but watches a late relay for a moment, to tell a backlog that moves from one that has stalled. */
  async observeRelay(): Promise<RelayResponse> {
    const before = await this.relay();
    if (before.lagSeconds < lateSeconds || !before.leading) return before;
    await sleep(observedSeconds * 1_000);
    const after = await this.relay();
    // If the oldest event were still the same, its age would have grown by the whole pause.
    const moving = after.pending < before.pending || after.lagSeconds < before.lagSeconds + observedSeconds * 0.95;
    return { ...after, moving };
  }

  /** Actions of operators, newest first. */
  async audit(limit: number, after: Cursor | undefined): Promise<AuditRow[]> {
    const ownsUnnamed = this.service === archiveService || !(await this.isShared());
    const rows = await this.queryOptional<AuditColumns>({
      text: `select ${auditColumns} from eventing.operations
             where (($3 and letter_id is null) or ${ofItsLetters} or ${ofItsControls}) ${after ? 'and (at, id) < ($4, $5::uuid)' : ''}
             order by at desc, id desc limit $2`,
      values: [this.service, limit, ownsUnnamed, ...(after ? [after.time, after.key] : [])],
    });
    return rows.map(toAuditRow);
  }

  /** Actions of operators on these events and their dead letters, oldest first. */
  async auditOf(eventIds: readonly string[]): Promise<AuditRow[]> {
    const rows = await this.queryOptional<AuditColumns>({
      text: `select ${auditColumns} from eventing.operations
             where event_id = any($2) and (${ofItsLetters} or (${ofItsControls} and action = 'accept-loss')) order by at, id`,
      values: [this.service, eventIds],
    });
    return rows.map(toAuditRow);
  }

  /** Resolves with the ids of the entries. `tx`: the transaction of the action, if it has one. */
  async record(entries: readonly Omit<AuditRow, 'id' | 'service'>[], tx: Queryable = this): Promise<readonly string[]> {
    const rows = entries.map(({ target, ...entry }) => ({
      ...entry,
      id: uuid(),
      letterId: target === undefined ? entry.letterId : storable(`${this.service}:${target}`),
      eventId: storable(entry.eventId),
      eventType: storable(entry.eventType),
    }));
    await tx.query({
      text: `insert into eventing.operations (id, at, actor, action, letter_id, event_id, event_type)
             select id, at, actor, action, "letterId", "eventId", "eventType"
             from jsonb_to_recordset($1::jsonb) as row (id uuid, at timestamptz, actor text, action text,
               "letterId" text, "eventId" text, "eventType" text)`,
      values: [JSON.stringify(rows)],
    });
    return rows.map(({ id }) => id);
  }

  async projections(): Promise<ProjectionResponse[]> {
    const isOwn = (await this.isShared()) ? 'streams.service = $1' : isOwner('$1');
    return this.queryOptional({
      text: `select $1::text as service, streams.projection as name, category, view, case when id is not null then jsonb_build_object(
               'id', id, 'status', status, 'requestedBy', requested_by, 'requestedAt', ${iso('requested_at')},
               'startedAt', ${iso('started_at')}, 'finishedAt', ${iso('finished_at')}, 'eventsRead', events_read,
               'eventsTotal', events_total, 'streams', rebuilds.streams, 'error', error,
               'eventsPerSecond', round(events_read * 1000.0 / greatest(working_ms, 1))) end as rebuild
             from eventing.streams left join eventing.rebuilds on rebuilds.projection = streams.projection
             where streams.projection is not null and ${isOwn} order by streams.projection`,
      values: [this.service],
    });
  }

  /** The projections that are being rebuilt in the database, including those of other services that share it. */
  async runningRebuilds(): Promise<readonly string[]> {
    const text = 'select projection from eventing.rebuilds where finished_at is null';
    return (await this.queryOptional<{ projection: string }>({ text })).map(({ projection }) => projection);
  }

  /** Requests a rebuild, unless one is running. The service runs it. */
  async requestRebuild(name: string, requestedBy: string): Promise<ProjectionResponse> {
    await this.projection(name);
    await this.query({
      text: `insert into eventing.rebuilds as known (projection, id, status, requested_by) values ($1, $2, 'waiting', $3)
             on conflict (projection) do update set id = excluded.id, status = 'waiting', requested_by = excluded.requested_by,
               requested_at = now(), started_at = null, finished_at = null, built_to = '', followed = null,
               events_read = 0, events_total = 0, streams = 0, working_ms = 0, error = null
             where known.finished_at is not null`,
      values: [name, uuid(), requestedBy],
    });
    const projection = await this.projection(name);
    if (projection.rebuild?.status === 'cancelling')
      throw new DomainError('conflict', 'rebuild_cancelling', 'A rebuild is being cancelled. Try again in a moment.');
    return projection;
  }

  async cancelRebuild(name: string): Promise<ProjectionResponse> {
    await this.projection(name);
    const cancelled = await this.query({
      text: `update eventing.rebuilds set status = 'cancelling' where projection = $1 and finished_at is null returning 1`,
      values: [name],
    });
    if (cancelled.length === 0)
      throw new DomainError('conflict', 'rebuild_not_running', 'No rebuild of this projection is running.');
    return this.projection(name);
  }

  private async projection(name: string): Promise<ProjectionResponse> {
    const found = (await this.projections()).find((projection) => projection.name === name);
    if (!found) throw projectionNotFound();
    return found;
  }
}

/** Whatever prevents a connection is an outage, because servers and poolers refuse logins with all kinds of codes. */
const throwUnreachable = (error: unknown): never => {
  if (codeOf(error) === missingDatabase)
    throw new DomainError('unavailable', 'store_unavailable', 'the service has not created its database', { cause: error });
  throw unreachable(error);
};

const throwExplained = (error: unknown): never => {
  const code = codeOf(error);
  if (code === missingTable || code === missingRight)
    throw new DomainError('unavailable', 'store_unavailable', (error as Error).message, { cause: error });
  throw translateError(error);
};

/** For `catch`: returns no rows when a table does not exist. */
export const withoutTable = (error: unknown): never[] => {
  if (isError(error) && codeOf(error.cause) === missingTable) return [];
  throw error;
};

/** As `withoutTable`, but also when the role has no right to use the table. */
export const withoutAccess = (error: unknown): never[] => (lacksRight(error) ? [] : withoutTable(error));

export const lacksRight = (error: unknown): boolean => isError(error) && codeOf(error.cause) === missingRight;

/** SQL: whether a row of the inbox belongs to a consumer of the service. */
export const isOfService = (service: string): string => `split_part(service, '.', 1) = ${service}`;

export const projectionNotFound = (): DomainError =>
  new DomainError('not-found', 'projection_not_found', 'There is no projection with this name.');

/**
 * SQL: whether the service owns the database. Services may share one, and tables that only event-sourced services have do not name the service of a
 * row: they belong to the default service of the log. A database with the shared layout has no owner.
 */
export const isOwner = (service: string): string =>
  `exists (select from pg_attrdef join pg_attribute on attrelid = adrelid and attnum = adnum
           where adrelid = 'eventing.event_log'::regclass and attname = 'service'
             and pg_get_expr(adbin, adrelid) = quote_literal(${service}::text) || '::text')`;

const iso = (column: string): string => `to_char(${column} at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

// The publisher of the event chose these texts. PostgreSQL rejects NUL, and JSON half of a surrogate pair.
const storable = (text: string | null): string | null => text?.replaceAll(/[\p{Cc}\p{Cs}]/gu, '\uFFFD') ?? null;
