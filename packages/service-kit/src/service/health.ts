// A service answers two questions about its health. Readiness is for probes, so it is quick and gives no reasons of servers. The check of
// its links is for `ordermill status`, so it is patient and says why. The gateway shows those reasons only to admins.
import { setTimeout as sleep } from 'node:timers/promises';
import Router from '@koa/router';
import type { Problem } from '@ordermill/eventing';
import type { Database } from '@ordermill/eventing/event-sourcing';
import { messageOf, withDeadline } from '@ordermill/eventing/internal';
import { type AppMiddleware, type PrincipalState, type Readiness, runChecks } from '@ordermill/http-kit';
import pg from 'pg';

interface HealthOptions {
  readonly stopping: AbortSignal;
  readonly longestLagSeconds?: number;
}

interface MessagingState {
  readonly isAttached: () => Promise<boolean>;
  /** The age of the oldest unpublished event. */
  readonly readLagSeconds: () => Promise<number>;
  readonly readProblems: () => Promise<readonly Problem[]>;
}

export const checkReadiness = (
  database: Database,
  { stopping, longestLagSeconds = 10 }: HealthOptions,
  { isAttached, readLagSeconds, readProblems }: MessagingState,
): Promise<Readiness> => {
  if (stopping.aborted) return Promise.resolve({ ok: false, checks: { service: 'draining' } });
  return runChecks({
    database: async () => {
      const rows = await database.query({ text: `select 1 where current_setting('transaction_read_only') = 'off'` });
      return rows.length > 0 ? 'ok' : 'read-only';
    },
    migrations: async () => ((await database.hasPendingMigrations()) ? 'pending' : 'ok'),
    consumer: async () => ((await isAttached()) ? 'ok' : 'not attached'),
    relay: async () => {
      const lagSeconds = await readLagSeconds();
      if (lagSeconds < longestLagSeconds) return 'ok';
      // Such events wait for the end of a deploy, and the deploy waits for readiness.
      const awaitsDeploy = (await readProblems()).some(({ code }) => code === 'handler_missing');
      return awaitsDeploy ? 'ok' : `${Math.round(lagSeconds)} s behind`;
    },
  });
};

/** What an instance knows of its connection to the broker. */
type ReadBrokerState = () => Promise<{ readonly attached: boolean; readonly problems: readonly Problem[] }>;

/** The tables that a request writes to. */
interface WrittenTables {
  readonly appended: readonly string[];
  readonly updated: readonly string[];
}

const databaseTimeoutMs = 10_000;
/** A new instance answers requests a moment before it has attached to its queues, so an early check waits for that, and then says 503. */
const attachMs = { afterStart: 30_000, wait: 5_000, poll: 250 };

/** Serves `/health/links`. Requests share a running check, so that a database that hangs does not lose its whole pool to them. */
export const linkRoutes = (
  service: string,
  database: Database,
  { stopping }: HealthOptions,
  readBrokerState: ReadBrokerState,
  tables: WrittenTables = { appended: ['eventing.event_log'], updated: [] },
): AppMiddleware => {
  const startedAt = performance.now();
  let running: Promise<readonly Problem[]> | undefined;
  const check = async (): Promise<readonly Problem[]> => {
    const attachDeadline = Math.min(performance.now() + attachMs.wait, startedAt + attachMs.afterStart);
    const problems = await checkDatabase(database, tables);
    if (problems.length > 0) return problems;
    while (performance.now() < attachDeadline && !(await readBrokerState()).attached) await sleep(attachMs.poll);
    return checkBroker(readBrokerState);
  };
  return new Router<PrincipalState>({ sensitive: true })
    .get('/health/links', async (ctx) => {
      running ??= check().finally(() => (running = undefined));
      const problems = await withDeadline(running, databaseTimeoutMs, () => [
        cannotWrite(`no answer within ${databaseTimeoutMs / 1_000} seconds`),
      ]);
      ctx.set('Cache-Control', 'no-store');
      // An instance that starts has not opened its links yet, and one that stops closes them on purpose.
      const isStarting = performance.now() < startedAt + attachMs.afterStart && problems[0]?.code === 'consumer_detached';
      ctx.status = isStarting || stopping.aborted ? 503 : 200;
      ctx.body = { service, problems };
    })
    .routes();
};

const checkDatabase = async (database: Database, { appended, updated }: WrittenTables): Promise<readonly Problem[]> => {
  try {
    // A row lock is written and committed like a change, but this one changes nothing and delays no heartbeat.
    await database.query({ text: 'select id from eventing.instances limit 1 for key share skip locked' });
    if (await database.hasPendingMigrations())
      return [{ code: 'schema_incomplete', message: 'Its database lacks migrations. Restart the service, which runs them.' }];
    // Planning a statement needs the same rights and table locks as running it. One statement covers all tables, so that it waits
    // only once for a busy pool.
    const inserts = [...appended, ...updated].map((table, index) => `i${index} as (insert into ${quote(table)} default values)`);
    const updates = updated.map((table) => `(select 1 from ${quote(table)} for update)`);
    await database.query({ text: `explain with ${inserts.join(', ')} select ${updates.join(', ')}` });
    return [];
  } catch (error) {
    return [cannotWrite(messageOf(error))];
  }
};

const quote = (tablePath: string): string => tablePath.split('.').map(pg.escapeIdentifier).join('.');

const cannotWrite = (reason: string): Problem => ({
  code: 'database_unavailable',
  reason,
  message: `It cannot write to its database: ${reason}. Check PostgreSQL and DATABASE_URL.`,
});

const checkBroker = async (readBrokerState: ReadBrokerState): Promise<readonly Problem[]> => {
  const { attached, problems } = await readBrokerState();
  const ofBroker = problems.filter(({ code }) => code.startsWith('broker_'));
  if (ofBroker.length > 0 || attached) return ofBroker;
  const explained = problems.find(({ code }) => code === 'consumer_detached');
  return [explained ?? { code: 'consumer_detached', message: 'It is not attached to its queues. Check its log and RabbitMQ.' }];
};
