import { randomUUID } from 'node:crypto';
import { until } from '@ordermill/testbed';
import { testServerUrl } from '@ordermill/testbed/eventing';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import type { DatabaseClient } from '../../src/core/database-client.js';
import type { CloudEvent } from '../../src/core/event.js';
import type { EventBus } from '../../src/core/ports.js';
import type { ServiceLog } from '../../src/outbox/log.js';
import { appendToOutbox } from '../../src/outbox/outbox.js';
import { Relay } from '../../src/outbox/relay.js';
import { publishedEvents } from '../../src/outbox/retention.js';
import { migrateDatabase } from '../../src/postgres/migrate.js';
import { schemaVersions } from '../../src/postgres/schema.js';

/** The log of a service "shop". An event with the id `a-1` has the subject `a`. */
export class TestLog implements ServiceLog {
  readonly service = 'shop';
  readonly pool: pg.Pool;
  readonly database: DatabaseClient<pg.PoolClient>;
  readonly errors: unknown[] = [];
  private readonly relays: Relay[] = [];

  constructor(readonly url: string) {
    this.pool = new pg.Pool({ connectionString: url }).on('error', () => undefined);
    this.database = fromPg(this.pool);
  }

  /** A new database without tables. */
  static async create(server = testServerUrl()): Promise<TestLog> {
    const name = `test_${randomUUID().replaceAll('-', '')}`;
    const admin = new TestLog(server);
    await admin.sql(`create database ${name}`);
    await admin.close();
    return new TestLog(Object.assign(new URL(server), { pathname: name }).href);
  }

  async migrate(): Promise<this> {
    await migrateDatabase(this.database);
    return this;
  }

  async createVersion2(): Promise<void> {
    await this.sql(`create schema eventing; ${schemaVersions.slice(0, 2).flat().join(';')};
      create table eventing.schema_versions (version integer primary key); insert into eventing.schema_versions values (1), (2)`);
  }

  onCommit(): void {
    // Relays find the events by polling.
  }

  async sql<Row extends object>(text: string, ...values: unknown[]): Promise<Row[]> {
    return (await this.pool.query<Row>(text, values)).rows;
  }

  async appendIn(tx: pg.PoolClient, ...ids: readonly string[]): Promise<void> {
    const event = {
      type: 'thing.made',
      time: new Date().toISOString(),
      data: {},
      metadata: { source: '/shop', correlationid: 'c' },
    };
    await appendToOutbox(
      this.database,
      tx,
      this.service,
      ids.map((id) => ({ ...event, id, subject: id.split('-')[0] ?? '' })),
    );
  }

  append(...ids: readonly string[]): Promise<void> {
    return this.database.transaction((tx) => this.appendIn(tx, ...ids));
  }

  relayTo(bus: EventBus): Relay {
    const relay = new Relay({ log: this, bus, onError: (error) => this.errors.push(error) });
    this.relays.push(relay);
    relay.start();
    return relay;
  }

  /** Deletes all that retention may delete. */
  async expire(): Promise<void> {
    await this.sql(`delete from eventing.event_log where ${publishedEvents(this.service, 0).condition}`);
  }

  async close(): Promise<void> {
    await Promise.all(this.relays.map((relay) => relay.drain()));
    await this.pool.end();
  }
}

export const idsOf = (events: readonly CloudEvent[]): string[] => events.map(({ id }) => id);

/** Ends the server processes with this `pid` or `usename`, and waits until they are gone. PostgreSQL 13 cannot wait for that itself. */
export const endBackends = async (server: pg.Client, column: 'pid' | 'usename', value: unknown): Promise<void> => {
  const terminate = `select pid, pg_terminate_backend(pid) from pg_stat_activity where ${column} = $1`;
  const pids = (await server.query<{ pid: number }>(terminate, [value])).rows.map(({ pid }) => pid);
  await until(async () => (await server.query('select from pg_stat_activity where pid = any($1)', [pids])).rowCount === 0);
};
