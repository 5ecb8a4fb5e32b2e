import { normalizeDatabaseUrl, PoolerClient } from '@ordermill/eventing/internal';
import { isError } from '@ordermill/kernel';
import pg from 'pg';

const milliseconds = { connect: 10_000, busy: 30_000, afterSilence: 5_000, idle: 30_000, query: 30_000 };
// After a failover, the old primary may keep its connections and answer with old data. Only a new connection reaches the new primary.
const maxLifetimeSeconds = 30;

/** The console's few connections to one database. It is patient with a busy pool, and gives up quickly on a server that is known to be silent. */
export class ConnectionPool {
  private readonly pool: pg.Pool;
  private inUse = 0;
  private silence: { readonly until: number; readonly error: unknown } | undefined;
  private closing: Promise<void> | undefined;

  constructor(url: string, size = 3) {
    this.pool = new pg.Pool({
      connectionString: normalizeDatabaseUrl(url),
      max: size,
      connectionTimeoutMillis: milliseconds.connect,
      idleTimeoutMillis: milliseconds.idle,
      maxLifetimeSeconds,
      query_timeout: milliseconds.query,
      application_name: 'ordermill operations',
      Client: PoolerClient,
      verify: (client, done) => void (client as unknown as PoolerClient).pinSearchPath().then(() => done(), done),
    });
    // Without these listeners, a lost connection would end the process. Its next statement reports the error.
    this.pool.on('error', () => undefined);
    this.pool.on('connect', (client) => client.on('error', () => undefined));
    this.pool.on('acquire', () => {
      this.inUse += 1;
    });
    this.pool.on('release', () => {
      this.inUse -= 1;
    });
  }

  /** `pg` also times out while all connections are busy. That says nothing about the server, so this keeps waiting while any is in use. */
  async connect(): Promise<pg.PoolClient> {
    // After a timeout, fail at once for a few seconds. Otherwise a page with several statements would wait out the timeout for each.
    if (this.silence && performance.now() < this.silence.until) throw this.silence.error;
    const deadline = performance.now() + milliseconds.busy;
    for (;;) {
      try {
        return await this.pool.connect();
      } catch (error) {
        if (!isTimeout(error)) throw error;
        if (this.inUse > 0 && performance.now() < deadline) continue;
        // The error of `pg` is left out, because it wrongly claims that the connection ended unexpectedly.
        const timeout = new Error('timed out waiting for a connection');
        this.silence = { until: performance.now() + milliseconds.afterSilence, error: timeout };
        throw timeout;
      }
    }
  }

  /** Each service that uses the pool may call it. */
  close(): Promise<void> {
    this.closing ??= this.pool.end();
    return this.closing;
  }
}

const isTimeout = (error: unknown): boolean =>
  isError(error) && !(error instanceof pg.DatabaseError) && error.message.includes('timeout');
