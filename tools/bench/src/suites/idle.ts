import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { startProgram } from '@ordermill/testbed';
import { ConsumerProcess } from '../queues/consumer-process.js';
import { withTrial } from '../queues/trial.js';
import { type Bench, compare } from '../run.js';
import { ordermill, type RunningService, withServices } from '../services.js';
import { atMost, type Check } from '../statistics.js';
import { cpuSeconds, memoryMb } from '../usage.js';

const script = fileURLToPath(new URL('../../../../../scripts/start.mjs', import.meta.url));
// PostgreSQL reports the statements of a connection up to 10 seconds late.
const settlingMs = 12_000;
// Long enough to include the work that a service does every 15 seconds.
const seconds = 15;

/** Services without work, and the standalone: its second start and its memory. */
export const idle = async (bench: Bench): Promise<readonly Check[]> => {
  const results = await withServices(bench, ordermill('order', 'payment', 'voucher', 'event-store'), (running) =>
    withLibrary(bench, async (library) => {
      await sleep(settlingMs);
      return compare(bench, {
        idle: async () => {
          const [shop, alone] = await Promise.all([watch(Object.values(running)), watch([library])]);
          return { ...shop, '% CPU of the library': alone['% CPU'] };
        },
      });
    }),
  );
  await startStandalone(bench, 0); // creates the database
  const standalone = await compare(bench, { standalone: () => startStandalone(bench, 2_000) });
  return [
    atMost(0.5, '% of a core for the library alone', results.idle['% CPU of the library']),
    atMost(0.5, '% of a core per service', results.idle['% CPU']),
    atMost(5, 'statements per second per service', results.idle['statements/s'], 1),
    atMost(5, 's to start', standalone.standalone['s to start'], 1),
    atMost(300, 'MB with PostgreSQL, 2 s after the start', standalone.standalone.MB, 0),
  ];
};

type Watched = Pick<RunningService, 'pid' | 'database'>;

/** Runs `use` beside a process that has only the library, with one consumer on PostgreSQL. */
const withLibrary = <Result>(bench: Bench, use: (library: Watched) => Promise<Result>): Promise<Result> =>
  withTrial(bench, { handler: 'single' }, async ({ setup, pool }) => {
    const consumer = new ConsumerProcess('Ordermill on PostgreSQL');
    try {
      await consumer.start(setup);
      return await use({ pid: consumer.pid ?? 0, database: pool });
    } finally {
      await consumer.end();
    }
  });

const watch = async (services: readonly Watched[]) => {
  const total = async (measure: (service: Watched) => Promise<number>): Promise<number> =>
    (await Promise.all(services.map(measure))).reduce((sum, value) => sum + value, 0);
  const cpu = () => total(({ pid }) => Promise.resolve(cpuSeconds(pid)));
  // While a service is idle, each statement is a transaction of its own.
  const statements = () =>
    total(async ({ database }) => {
      const text = 'select xact_commit + xact_rollback as count from pg_stat_database where datname = current_database()';
      return Number((await database.query<{ count: string }>(text)).rows[0]?.count);
    });
  const before = [await cpu(), await statements()] as const;
  await sleep(seconds * 1_000);
  const each = seconds * services.length;
  return {
    '% CPU': (((await cpu()) - before[0]) * 100) / each,
    'statements/s': ((await statements()) - before[1]) / each,
  };
};

/** Reads the memory `ms` after the start. */
const startStandalone = async ({ directory }: Bench, ms: number) => {
  const began = performance.now();
  const { child, exited, says } = startProgram(script, { DATA_DIR: join(directory, 'standalone'), PORT: '0' });
  await says(/ordermill ready/);
  const started = (performance.now() - began) / 1_000;
  await sleep(ms);
  const MB = memoryMb(child.pid ?? 0);
  child.kill('SIGTERM');
  await exited;
  return { 's to start': started, MB };
};
