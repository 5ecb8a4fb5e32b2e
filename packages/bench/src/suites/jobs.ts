import { reaches } from '../load.js';
import { ConsumerProcess } from '../queues/consumer-process.js';
import type { Message, Producer, Workload } from '../queues/contender.js';
import { loadContender } from '../queues/contenders.js';
import { commitAll, takeEffects, type Trial, untilRows, withTrial } from '../queues/trial.js';
import { type Bench, compare, type Suite } from '../run.js';
import { atLeast, atMost, figure, figuresOf, median, ratios } from '../statistics.js';
import { cpuSeconds } from '../usage.js';

interface Queue extends Trial {
  readonly consumer: ConsumerProcess;
  readonly producer: Producer;
}

const slots = 18;
const tenants = 1_000;

/** How long the jobs of new tenants wait while another tenant has a small or a large backlog. */
export const fairness: Suite = (bench) =>
  withConsumers(async (ours, boss) => {
    const large = bench.size ?? 100_000;
    const wait = (consumer: ConsumerProcess, backlog: number) => () =>
      withQueue(bench, consumer, { handler: 'io', feature: 'group' }, (queue) => measureWait(queue, backlog));
    await wait(ours, 100)(); // until V8 has compiled the code
    const results = await compare(bench, {
      small: wait(ours, 100),
      large: wait(ours, large),
      'pg-boss, small': wait(boss, 100),
      'pg-boss, large': wait(boss, large),
    });
    const count = large.toLocaleString('en-US');
    return [
      ...figuresOf('Ordermill', { 'ms behind 100 jobs': results.small.ms, [`ms behind ${count} jobs`]: results.large.ms }),
      ...figuresOf('pg-boss', {
        'ms behind 100 jobs': results['pg-boss, small'].ms,
        [`ms behind ${count} jobs`]: results['pg-boss, large'].ms,
      }),
      atMost(2, `× the wait behind 100 jobs, with ${count}`, ratios(results.large.ms, results.small.ms)),
    ];
  });

/** The rates of workers with and without the options of a job queue, against pg-boss with the same work. */
export const jobs: Suite = (bench) =>
  withConsumers(async (ours, boss) => {
    const count = bench.size ?? 8_000;
    const rate = (consumer: ConsumerProcess, options: Partial<Workload>) => () => {
      const workload: Workload = { handler: 'single', isSaturated: true, hasBacklog: true, slots, ...options };
      return withQueue(bench, consumer, workload, (queue) => measureRate(queue, count));
    };
    // Batches are so much faster that the start of the consumer would otherwise be most of the time.
    const batchRate = (consumer: ConsumerProcess) => () =>
      withQueue(bench, consumer, { handler: 'batch', isSaturated: true, hasBacklog: true }, (queue) =>
        measureRate(queue, 4 * count),
      );
    const contenders = {
      plain: rate(ours, {}),
      'pg-boss': rate(boss, {}),
      tracking: rate(ours, { feature: 'tracking' }),
      priority: rate(ours, { feature: 'priority' }),
      typeorm: rate(ours, { client: 'typeorm' }),
      group: rate(ours, { feature: 'group' }),
      'pg-boss, group': rate(boss, { feature: 'group' }),
      batches: batchRate(ours),
      'pg-boss, batches': batchRate(boss),
    };
    // Until V8 has compiled the code.
    await compare({ ...bench, rounds: 1, print: () => undefined }, contenders);
    const results = await compare(bench, contenders);
    const compared = (name: keyof typeof results, other: keyof typeof results): number[] =>
      ratios(results[name]['jobs/s'], results[other]['jobs/s']);
    return [
      figure('jobs/s without options', results.plain['jobs/s'], 0),
      atLeast(1, '× pg-boss, without options', compared('plain', 'pg-boss')),
      atLeast(0.8, '× pg-boss with `groupConcurrency`, with `group`', compared('group', 'pg-boss, group')),
      atLeast(0.7, '× pg-boss, with `trackJobs`', compared('tracking', 'pg-boss')),
      figure('× pg-boss, with `priorityBy`', compared('priority', 'pg-boss'), 2),
      atLeast(0.85, '× the rate with `pg`, with TypeORM', compared('typeorm', 'plain')),
      figure('× the rate without options, with `onBatch`', compared('batches', 'plain'), 2),
      figure('× pg-boss with one transaction per batch, with `onBatch`', compared('batches', 'pg-boss, batches'), 2),
    ];
  });

const withConsumers = async <Result>(use: (ours: ConsumerProcess, boss: ConsumerProcess) => Promise<Result>): Promise<Result> => {
  const [ours, boss] = [new ConsumerProcess('Ordermill on PostgreSQL'), new ConsumerProcess('pg-boss')];
  try {
    return await use(ours, boss);
  } finally {
    await Promise.all([ours.end(), boss.end()]);
  }
};

/** Runs `use` with an empty queue whose consumer is stopped. */
const withQueue = <Result>(
  bench: Bench,
  consumer: ConsumerProcess,
  workload: Workload,
  use: (queue: Queue) => Promise<Result>,
): Promise<Result> =>
  withTrial(bench, workload, async (trial) => {
    await consumer.start(trial.setup);
    await consumer.stop();
    const producer = await (await loadContender(consumer.name)).produce(trial.setup, trial.pool);
    try {
      return await use({ ...trial, consumer, producer });
    } finally {
      await consumer.stop();
      await producer.stop();
    }
  });

const isOurs = ({ consumer }: Queue): boolean => consumer.name !== 'pg-boss';
const tableOf = (queue: Queue): string => (isOurs(queue) ? 'eventing.jobs' : 'pgboss.job');

const countOf = async ({ pool }: Queue, rows: string): Promise<number> =>
  Number((await pool.query<{ count: string }>(`select count(*) from ${rows}`)).rows[0]?.count);

/** Resolves when the messages are in the queue. */
const fill = async (queue: Queue, count: number, messageOf: (index: number) => Message): Promise<void> => {
  const { pool, producer } = queue;
  const [before, chunk] = [await countOf(queue, tableOf(queue)), 1_000];
  const tx = await pool.connect();
  try {
    for (let first = 0; first < count; first += chunk) {
      await tx.query('begin');
      await producer.addAll?.(
        tx,
        Array.from({ length: Math.min(chunk, count - first) }, (_, index) => messageOf(first + index)),
      );
      await tx.query('commit');
    }
  } finally {
    tx.release();
  }
  await untilRows(pool, tableOf(queue), before + count);
};

/** The median wait of 30 jobs, each of a new tenant. The small backlog lasts ten seconds, so it outlasts them. */
const measureWait = async (queue: Queue, backlog: number): Promise<{ readonly ms: number }> => {
  const { consumer, producer, setup, pool } = queue;
  const count = 30;
  await fill(queue, backlog, (index) => ({ n: count + index, subject: 'busy' }));
  await consumer.start(setup);
  // A backlog counts as stored once the consumer has sorted it into groups.
  if (isOurs(queue))
    await consumer.during(reaches(1, async () => Number((await countOf(queue, 'eventing.jobs where priority is null')) === 0)));
  await pool.query('analyze');
  const committed = await commitAll(queue, producer, { count, rate: 10 }, 0);
  const own = `effects where n < ${count}`;
  await consumer.during(untilRows(pool, own, count));
  const { rows } = await pool.query<{ n: number; started: number }>(`select n, started from ${own}`);
  return { ms: median(rows.map(({ n, started }) => started - (committed[n] ?? Number.NaN))) };
};

/** The clock runs from the start of the consumer, so it includes the sorting of the backlog. */
const measureRate = async (queue: Queue, count: number): Promise<Record<'jobs/s' | 'µs of CPU per job in Node', number>> => {
  const { consumer, setup, pool } = queue;
  await fill(queue, count, (n) => ({ n, subject: `tenant-${n % tenants}` }));
  await pool.query('analyze');
  const cpuBefore = cpuSeconds(consumer.pid ?? 0);
  const began = Date.now();
  await consumer.start(setup);
  await consumer.during(untilRows(pool, 'effects', count));
  const cpu = cpuSeconds(consumer.pid ?? 0) - cpuBefore;
  const effects = await takeEffects(queue, count);
  const ms = Math.max(...effects.slice(-slots).map(({ written }) => Number(written))) - began;
  return { 'jobs/s': (count * 1_000) / ms, 'µs of CPU per job in Node': (cpu * 1e6) / count };
};
