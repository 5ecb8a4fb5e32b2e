import { setTimeout as sleep } from 'node:timers/promises';
import { reaches } from '../load.js';
import { ConsumerProcess } from '../queues/consumer-process.js';
import type { Message, Producer, Workload } from '../queues/contender.js';
import { loadContender } from '../queues/contenders.js';
import { commitAll, type Trial, untilRows, withTrial } from '../queues/trial.js';
import { type Bench, compare, type Suite } from '../run.js';
import { atLeast, atMost, figure, median, ratios } from '../statistics.js';

interface Queue extends Trial {
  readonly consumer: ConsumerProcess;
  readonly producer: Producer;
}

const measuredMs = 5_000;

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
      figure('ms p50 behind 100 jobs', results.small.ms, 1),
      figure(`ms p50 behind ${count} jobs`, results.large.ms, 1),
      figure('ms p50 behind 100 jobs, pg-boss', results['pg-boss, small'].ms, 1),
      figure(`ms p50 behind ${count} jobs, pg-boss`, results['pg-boss, large'].ms, 1),
      atMost(2, `× the wait behind 100 jobs, with ${count}`, ratios(results.large.ms, results.small.ms)),
    ];
  });

/** What groups, priorities and tracking cost. */
export const jobs: Suite = (bench) =>
  withConsumers(async (ours, boss) => {
    const rate =
      (consumer: ConsumerProcess, options: Pick<Workload, 'feature'>, groups = bench.size ?? 10_000) =>
      () =>
        withQueue(bench, consumer, { handler: 'single', ...options }, (queue) => measureRate(queue, groups));
    // Until V8 has compiled the code.
    for (const feature of ['group', 'tracking'] as const) await rate(ours, { feature }, 1_000)();
    await rate(boss, { feature: 'group' }, 1_000)();
    const results = await compare(bench, {
      plain: rate(ours, {}),
      group: rate(ours, { feature: 'group' }),
      priority: rate(ours, { feature: 'priority' }),
      tracking: rate(ours, { feature: 'tracking' }),
      'pg-boss': rate(boss, { feature: 'group' }),
    });
    const compared = (name: keyof typeof results, other: keyof typeof results): number[] =>
      ratios(results[name]['jobs/s'], results[other]['jobs/s']);
    return [
      figure('jobs/s without options', results.plain['jobs/s'], 0),
      atLeast(0.7, '× that rate with `group`', compared('group', 'plain')),
      atLeast(0.85, '× that rate with `priorityBy`', compared('priority', 'plain')),
      atLeast(0.85, '× that rate with `trackJobs`', compared('tracking', 'plain')),
      atLeast(1, '× pg-boss with `groupConcurrency`, with `group`', compared('group', 'pg-boss')),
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

/** Half of the groups have four jobs each. With `group`, the other half are at their limit and have one more job each, ahead of all others. */
const measureRate = async (queue: Queue, groups: number): Promise<{ readonly 'jobs/s': number }> => {
  const { consumer, setup, pool } = queue;
  const half = Math.ceil(groups / 2);
  const count = 4 * half;
  if (setup.feature === 'group') {
    const ofFullGroup = (index: number): Message => ({ n: count + index, subject: `full-${index}` });
    await fill(queue, half, ofFullGroup);
    // These rows look as if other workers were running them.
    await pool.query(
      isOurs(queue)
        ? `update eventing.jobs set priority = 0, group_key = subject, source = '/shop', claim = id, turn = id, claimed_until = now() + interval '1 hour'`
        : `update pgboss.job set state = 'active', started_on = now()`,
    );
    await fill(queue, half, ofFullGroup);
  }
  await fill(queue, count, (n) => ({ n, subject: `free-${n % half}` }));
  await pool.query('analyze');
  await consumer.start(setup);
  await consumer.during(untilRows(pool, 'effects', 1));
  await sleep(measuredMs);
  const { rows } = await pool.query<{ all: number; valid: number; ms: number }>(
    `select count(*)::integer as "all", (count(distinct n) filter (where n < ${count}))::integer as valid,
       (extract(epoch from max(written) - min(written)) * 1000)::float8 as ms from effects`,
  );
  const [{ all, valid, ms } = { all: 0, valid: 0, ms: 0 }] = rows;
  if (all !== valid) throw new Error(`${all - valid} jobs ran twice, or although their group was at its limit`);
  return { 'jobs/s': (all * 1_000) / (all < count ? Math.max(ms, measuredMs) : ms) };
};
