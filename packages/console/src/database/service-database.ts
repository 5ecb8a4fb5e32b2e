import { setTimeout as sleep } from 'node:timers/promises';
import type { RelayResponse } from '@ordermill/contracts/library';
import {
  listPauses,
  minSchemaVersion,
  type Queryable,
  readInstances,
  readRelayStatus,
  readSchemaVersion,
  type Statement,
} from '@ordermill/eventing/internal';
import type pg from 'pg';
import { type AuditRow, type NewEntry, readAuditOf, recordActions } from './audit-log.js';
import { ConnectionPool } from './connection-pool.js';
import { codeOf, missingTable, OutdatedSchema, throwExplained, throwUnreachable, withoutTable } from './errors.js';
import { archiveService, isOfService } from './tables.js';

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

/** If the connection falls silent, PostgreSQL ends the transaction, because a service may be waiting for its locks. */
const begin = `begin isolation level read committed; set local lock_timeout = '5s'; set local idle_in_transaction_session_timeout = '30s'`;

/** An event is usually published within 50 ms. */
const lateSeconds = 10;
const observedSeconds = 3;

/**
 * Reads and changes the schema `eventing` of one service, while the service runs or not. Rejects with a DomainError `store_unavailable` when
 * the database cannot be reached or read, or when its schema must be migrated first.
 */
export class ServiceDatabase implements Queryable {
  private readonly pool: ConnectionPool;
  private isSchemaChecked = false;
  private lastConsumers: readonly KnownConsumer[] = [];
  /** The result of `handledMessages`, unless reading it has failed. */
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

  /** Another service in this database. It uses the same pool, so do not close it. */
  forService(service: string): ServiceDatabase {
    return new ServiceDatabase(service, this.pool);
  }

  sharesPoolWith(other: ServiceDatabase): boolean {
    return this.pool === other.pool;
  }

  async query<Row extends object>({ text, values = [] }: Omit<Statement, 'values'> & { readonly values?: readonly unknown[] }) {
    const client = await this.connect();
    let isBroken = false;
    try {
      return (await client.query<Row>(text, [...values])).rows;
    } catch (error) {
      // Optional tables are often missing, which is no reason to connect again.
      isBroken = codeOf(error) !== missingTable;
      // An older backup may have been restored.
      this.isSchemaChecked = false;
      return throwExplained(error);
    } finally {
      client.release(isBroken);
    }
  }

  /** `work` must use only the connection that it gets, because the pool may have no other, not even for another service. */
  async transaction<Result>(work: (tx: Pick<ServiceDatabase, 'query'>) => Promise<Result>): Promise<Result> {
    const client = await this.connect();
    const query = async <Row extends object>({ text, values = [] }: Parameters<ServiceDatabase['query']>[0]): Promise<Row[]> =>
      (await client.query<Row>(text, [...values]).catch(throwExplained)).rows;
    let isOpen = true;
    try {
      await query({ text: begin });
      const result = await work({ query });
      await query({ text: 'commit' });
      isOpen = false;
      return result;
    } finally {
      // Closing the connection rolls back.
      client.release(isOpen);
    }
  }

  /** As `query`, but without rows if the table does not exist. Only event-sourced services have streams and rebuilds. */
  async queryOptional<Row extends object>(statement: Parameters<ServiceDatabase['query']>[0]): Promise<Row[]> {
    return this.query<Row>(statement).catch(withoutTable);
  }

  /** Whether the database has the shared layout, in which it holds the streams of several event-sourced services. */
  async isShared(): Promise<boolean> {
    const text = `select from pg_attribute where attrelid = to_regclass('eventing.streams') and attname = 'service'`;
    return (await this.query({ text })).length > 0;
  }

  /** The consumers that are paused now. */
  pauses(): ReturnType<typeof listPauses> {
    return listPauses(this, this.service);
  }

  async consumers(): Promise<readonly KnownConsumer[]> {
    this.lastConsumers = await this.query({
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

  /** The running instances. */
  async instances(): ReturnType<typeof readInstances> {
    return (await readInstances(this)).filter(({ service }) => service === this.service);
  }

  /** The consumers that must have queues on RabbitMQ, which an instance has 30 seconds to declare. */
  async consumersOnBroker(): Promise<readonly string[]> {
    const rows = await this.query<{ consumer: string }>({
      text: `select distinct key as consumer from eventing.instances, jsonb_each(consumers)
             where service = $1 and transport in ('rabbitmq', 'own') and value <> '[]' and seen_at > now() - interval '30 seconds'
               and started_at < now() - interval '30 seconds' order by key`,
      values: [this.service],
    });
    return rows.map(({ consumer }) => consumer);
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
    if (before.lagSeconds < lateSeconds) return before;
    if (!before.leading) return { ...before, late: true };
    await sleep(observedSeconds * 1_000);
    const after = await this.relay();
    // If the oldest event were still the same, its age would have grown by the whole pause.
    const moving = after.pending < before.pending || after.lagSeconds < before.lagSeconds + observedSeconds * 0.95;
    return { ...after, moving, late: !moving };
  }

  auditOf(eventIds: readonly string[]): Promise<AuditRow[]> {
    return readAuditOf(this, eventIds);
  }

  record(entries: readonly NewEntry[], tx: Queryable = this): Promise<readonly string[]> {
    return recordActions(this, entries, tx);
  }

  /** The projections that are being rebuilt in the database, including those of other services that share it. */
  async runningRebuilds(): Promise<readonly string[]> {
    const text = 'select projection from eventing.rebuilds where finished_at is null';
    return (await this.queryOptional<{ projection: string }>({ text })).map(({ projection }) => projection);
  }

  private async connect(): Promise<pg.PoolClient> {
    const client = await this.pool.connect().catch(throwUnreachable);
    if (this.isSchemaChecked) return client;
    const version = await readSchemaVersion(async ({ text }) => (await client.query(text)).rows as never[]).catch(
      (error: unknown) => {
        client.release(true);
        return throwExplained(error);
      },
    );
    if (version < minSchemaVersion) {
      client.release();
      throw new OutdatedSchema(this.service, version);
    }
    this.isSchemaChecked = true;
    return client;
  }
}
