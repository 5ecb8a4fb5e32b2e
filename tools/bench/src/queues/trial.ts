import { setTimeout as sleep } from 'node:timers/promises';
import { defaultRetryPolicy } from '@ordermill/eventing/event-sourcing';
import { withChannel } from '@ordermill/testbed/eventing';
import type { Pool } from 'pg';
import { reaches } from '../load.js';
import type { Bench } from '../run.js';
import { createDatabase } from '../services.js';
import { percentile } from '../statistics.js';
import type { ConsumerProcess } from './consumer-process.js';
import { isSlow, type Message, now, type Producer, type Setup, tables, type Workload } from './contender.js';
import { openPool } from './contenders.js';

const producers = 16;
const orderedSubjects = 1_000;
/** Before a steady rate, these messages go at once and are not measured. The first statements of each connection read the catalog. */
export const warmUp = 64;

/** The row that a consumer has written for a message. */
interface Effect {
  readonly n: number;
  /** `now()` when the handler began. */
  readonly started: number;
  readonly written: Date;
}

export interface Trial {
  readonly setup: Setup;
  readonly pool: Pool;
}

/** Runs `use` on an empty database, and deletes the queues of its consumer afterwards. */
export const withTrial = async <Result>(
  bench: Bench,
  workload: Workload,
  use: (trial: Trial) => Promise<Result>,
  name = 'trial',
): Promise<Result> => {
  const { url: databaseUrl, pool } = await createDatabase(bench, name);
  try {
    await pool.query(tables);
    return await use({ setup: { ...workload, name, databaseUrl, brokerUrl: bench.brokerUrl }, pool });
  } finally {
    await pool.end();
    await withChannel(bench.brokerUrl, async (channel) => {
      const endings = ['', '.dlq', ...defaultRetryPolicy.delays.map((ms) => `.retry.${ms}`)];
      for (const queue of [name, ...endings.map((ending) => `${name}.billing.work${ending}`)]) await channel.deleteQueue(queue);
    });
  }
};

const subjectOf = ({ ordered }: Workload, n: number): number => (ordered ? n % orderedSubjects : n);
export const messageOf = (workload: Workload, n: number): Message => ({ n, subject: `${subjectOf(workload, n)}` });

export const untilRows = (pool: Pool, table: string, count: number): Promise<void> =>
  reaches(count, async () => Number((await pool.query<{ count: string }>(`select count(*) from ${table}`)).rows[0]?.count));

/** Throws unless the messages 0 to `count - 1` have one row each, in the order of their subjects. */
export const checkEffects = (workload: Workload, numbers: readonly number[], count: number): void => {
  const distinct = new Set(numbers.filter((n) => n >= 0 && n < count)).size;
  if (numbers.length !== count || distinct !== count)
    throw new Error(`${numbers.length} rows for ${distinct} of ${count} messages`);
  const last = new Map<number, number>();
  for (const n of numbers) {
    if (n < (last.get(subjectOf(workload, n)) ?? 0)) throw new Error(`message ${n} was handled after a later one of its subject`);
    last.set(subjectOf(workload, n), n);
  }
};

/** Checks and removes the rows of `count` messages from `first` on. */
export const takeEffects = async ({ setup, pool }: Trial, count: number, first = 0): Promise<readonly Effect[]> => {
  const { rows } = await pool.query<Effect>('select n, started, written from effects order by place');
  await pool.query('truncate effects');
  checkEffects(
    setup,
    rows.map(({ n }) => n - first),
    count,
  );
  return rows;
};

export interface Traffic {
  readonly count: number;
  /** Messages per second. Default: as many as the producers can commit. */
  readonly rate?: number;
}

/** Sends messages to a running consumer. The figures leave out the slow messages of `tail`. */
export const measureTraffic = async (trial: Trial, consumer: ConsumerProcess, { count, ...pace }: Traffic) => {
  const { setup } = trial;
  const first = pace.rate === undefined ? 0 : warmUp;
  const traffic = { ...pace, count: first + count };
  await consumer.start(setup);
  const pool = await openPool(setup);
  const producer = await (await consumer.loadContender()).produce(setup, pool);
  let committed: readonly number[];
  const began = Date.now();
  try {
    await commitAll({ setup, pool }, producer, { count: first }, 0);
    await consumer.during(untilRows(trial.pool, 'effects', first - Number(isSlow(setup, 0))));
    committed = await commitAll({ setup, pool }, producer, traffic, first);
    await consumer.during(untilRows(trial.pool, 'effects', traffic.count));
  } finally {
    await producer.stop();
    await pool.end();
  }
  await consumer.stop();
  const effects = (await takeEffects(trial, traffic.count)).filter(({ n }) => n >= first && !isSlow(setup, n));
  const delays = effects.map(({ n, started }) => started - (committed[n] ?? Number.NaN));
  return {
    'messages/s': (effects.length * 1_000) / (Number(effects.at(-1)?.written) - began),
    'ms p50': percentile(delays, 50),
    'ms p99': percentile(delays, 99),
  };
};

/** Commits a row and a message in each transaction. One producer has all messages of a subject. Resolves with the time of each COMMIT. */
export const commitAll = async (
  { setup, pool }: Trial,
  producer: Producer,
  { count, rate = Infinity }: Traffic,
  first: number,
): Promise<number[]> => {
  const committed: number[] = [];
  const began = now();
  const commitOwn = async (own: number): Promise<void> => {
    for (let n = first; n < count; n += 1) {
      if (subjectOf(setup, n) % producers !== own) continue;
      const due = began + ((n - first) * 1_000) / rate - now();
      if (due > 0) await sleep(due);
      const message = messageOf(setup, n);
      const tx = await pool.connect();
      try {
        await tx.query('begin');
        await tx.query('insert into invoices values ($1)', [n]);
        await producer.add(tx, message);
        committed[n] = now();
        await tx.query('commit');
      } finally {
        tx.release();
      }
      producer.afterCommit?.(message);
    }
  };
  await Promise.all(Array.from({ length: producers }, (_, own) => commitOwn(own)));
  return committed;
};
