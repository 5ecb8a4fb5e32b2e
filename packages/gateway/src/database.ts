import type { Database } from '@ordermill/eventing/event-sourcing';
import { DomainError } from '@ordermill/kernel';
import type { DatabaseSchema, Environment, Logger } from '@ordermill/service-kit';
import { openDatabase } from '@ordermill/service-kit/internal';
import type { MigrationInterface, QueryRunner } from 'typeorm';

export interface GatewayDatabaseOptions {
  readonly env: Environment;
  readonly databaseUrl: string;
  readonly log: Logger;
  readonly stopping: AbortSignal;
}

/** The gateway's own database. It connects in the background, because requests with a bearer token do not need it. */
export class GatewayDatabase {
  /** Resolves when the database is open. Rejects if waiting cannot open it, for example because it belongs to another shop. */
  readonly connected: Promise<void>;
  private database: Database | undefined;
  private readonly closing = new AbortController();

  constructor({ env, databaseUrl, log, stopping }: GatewayDatabaseOptions) {
    const ending = AbortSignal.any([stopping, this.closing.signal]);
    this.connected = openDatabase(gatewaySchema, { env, databaseUrl, log, stopping: ending }).then(
      (database) => void (this.database = database),
    );
  }

  /** Rejects with `store_unavailable` while the database is not open. */
  async query<Row extends object>(config: Parameters<Database['query']>[0]): Promise<Row[]> {
    if (this.database) return this.database.query<Row>(config);
    throw new DomainError('unavailable', 'store_unavailable', 'Sessions cannot be read now. Try again in a moment.');
  }

  async close(): Promise<void> {
    this.closing.abort();
    await Promise.allSettled([this.connected]);
    const { database } = this;
    this.database = undefined;
    await database?.close();
  }
}

class Sessions1764000300000 implements MigrationInterface {
  readonly name = 'Sessions1764000300000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create table sessions (
        id_digest bytea primary key,
        user_id text not null,
        name text not null,
        role text,
        tokens bytea,
        tokens_version integer not null default 1,
        tokens_expire_at timestamptz(3),
        refreshing_until timestamptz(3),
        created_at timestamptz(3) not null,
        used_at timestamptz(3) not null
      )`);
    await runner.query('create index sessions_by_use on sessions (used_at)');
    await runner.query(`
      create table sign_ins (
        state_digest bytea primary key,
        browser_digest bytea not null,
        nonce text not null,
        code_verifier text not null,
        return_to text not null,
        expires_at timestamptz(3) not null
      )`);
    // Unlogged: a crash of the server loses at most the counts of one minute.
    await runner.query(`
      create unlogged table rate_limits (
        key varchar(255) primary key,
        points integer not null default 0,
        expire bigint
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table rate_limits, sign_ins, sessions');
  }
}

export const gatewaySchema: DatabaseSchema = { name: 'gateway', projections: [], migrations: [Sessions1764000300000] };
