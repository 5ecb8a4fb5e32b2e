// Only one process rebuilds the views of a database. Its lock and its settings belong to a transaction, because a pooler would pass those of a
// session on to other clients. So the connection is always in a transaction, and each commit begins the next one in the same round trip.
import { longestQuery } from '@ordermill/eventing/internal';
import pg from 'pg';

// Any constant: it only has to be the same for every replica of a service.
const rebuildLock = 1_868_000_003;

/** Every step of a rebuild that has an effect also changes this text. */
const readProgress = `select coalesce(string_agg(rebuilds::text, ',' order by projection), '') as progress from eventing.rebuilds`;

// A lost commit only repeats some work. PostgreSQL detects within seconds that the host of a process is gone, or within a minute behind a pooler.
// This does not wait for the lock, because the snapshot of a waiting statement would keep VACUUM from deleting rows. The savepoint keeps the
// lock when a statement fails.
const beginWithLock = `
  begin isolation level read committed;
  set local synchronous_commit = off; set local statement_timeout = 0; set local idle_in_transaction_session_timeout = '60s';
  set local tcp_keepalives_idle = 5; set local tcp_keepalives_interval = 2; set local tcp_keepalives_count = 3;
  select pg_try_advisory_xact_lock(${rebuildLock}) as locked`;

/** Another process has the lock, or may have had it since the last step. Whoever gets it continues from the stored progress. */
export class RebuildLockTaken extends Error {
  override readonly name = 'RebuildLockTaken';
}

/** The connection of the rebuilding process. A process that lost the lock can write nothing, because it writes on this connection. */
export class RebuildConnection {
  private readonly client: pg.Client;
  private isInStep = false;
  private readonly begin: string;

  /** Pass the `search_path` of the service's pool, because a pooler may have server connections with another one. */
  constructor(url: string, searchPath?: string) {
    const setPath = `select where set_config('search_path', ${pg.escapeLiteral(searchPath ?? '')}, true) is null`;
    this.begin = `${beginWithLock}; ${searchPath === undefined ? '' : setPath}; savepoint step`;
    this.client = new pg.Client({
      connectionString: url,
      connectionTimeoutMillis: 5_000,
      keepAlive: true,
      keepAliveInitialDelayMillis: 5_000,
    });
    this.client.on('error', () => undefined); // shows in the next query
  }

  /** Connects, runs `work` with the lock, and disconnects. Resolves early if another process has the lock, and rejects when asked to stop. */
  async whileLocked(stopping: AbortSignal, work: () => Promise<void>): Promise<void> {
    await this.client.connect();
    const end = (): void => void this.client.end();
    stopping.addEventListener('abort', end);
    try {
      stopping.throwIfAborted();
      const [lock] = await this.send(this.begin);
      if (lock?.locked) await work();
      // A pooler would replace a server connection that is left in a transaction.
      await this.send('rollback');
    } catch (error) {
      if (!(error instanceof RebuildLockTaken)) throw error;
    } finally {
      stopping.removeEventListener('abort', end);
      await this.client.end();
    }
  }

  /** Commits the statement, unless it is part of a `transaction`. */
  query<Row extends pg.QueryResultRow>(statement: string | pg.QueryConfig, values?: unknown[]): Promise<pg.QueryResult<Row>> {
    const run = (): Promise<pg.QueryResult<Row>> => this.client.query<Row>(statement, values);
    return this.isInStep ? run() : this.step(run);
  }

  /** Commits the statements of `work` together. A frozen process must not keep the live view locked, so `work` may pause only briefly. */
  transaction<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.step(async () => {
      await this.client.query(`set local idle_in_transaction_session_timeout = '5s'`);
      return work();
    });
  }

  private async step<Result>(work: () => Promise<Result>): Promise<Result> {
    let result: Result;
    this.isInStep = true;
    try {
      result = await work();
      // A constraint that failed in the commit would end the transaction, and with it the lock.
      await this.send('set constraints all immediate');
    } catch (error) {
      await this.send('rollback to savepoint step').catch(() => undefined); // a lost session has rolled back
      throw error;
    } finally {
      this.isInStep = false;
    }
    // The lock is free for an instant, in which another process may take it.
    const [before, lock, after] = await this.send(`${readProgress}; commit; ${this.begin}; ${readProgress}`);
    if (!lock?.locked || before?.progress !== after?.progress) throw new RebuildLockTaken();
    return result;
  }

  /** Resolves with the rows of all statements in `text`. */
  private async send(text: string): Promise<readonly { readonly locked?: boolean; readonly progress?: string }[]> {
    const results = await this.client.query<object>({ text, query_timeout: longestQuery } as pg.QueryConfig);
    return [results].flat().flatMap(({ rows }) => rows);
  }
}
