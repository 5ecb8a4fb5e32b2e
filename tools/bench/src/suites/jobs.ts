import { lastRelease } from '@ordermill/testbed';
import { concurrency, type Workload } from '../queues/contender.js';
import { delayAnswers } from '../queues/distance.js';
import { clear, fill, type Queue, type QueueOptions, withTurns } from '../queues/stored-queue.js';
import { takeEffects, untilRows } from '../queues/trial.js';
import { type Bench, compare, type Suite } from '../run.js';
import { atLeast, atMost, type Check, figure, figuresOf, ratios, unpublished } from '../statistics.js';
import { cpuSeconds } from '../usage.js';

type Unit =
  | 'jobs/s'
  | 'µs of Node.js per job'
  | 'µs of PostgreSQL per job'
  | 'round trips per job'
  | 'bytes of WAL per job'
  | 'MB';

const backlog = { handler: 'single', isSaturated: true, hasBacklog: true, slots: 18 } as const;
const batches = { handler: 'batch', isSaturated: true, hasBacklog: true } as const;
const tenants = 1_000;
const defaultJobs = 3_000;
/** The speed of a virtual machine drifts within seconds, so many short rounds compare better than a few long ones. */
const shortRoundsPerRound = 3;

const ours = { ...backlog, contender: 'Ordermill on PostgreSQL' } as const;
const boss = { ...backlog, contender: 'pg-boss' } as const;
const byHand = { ...backlog, contender: 'amqplib by hand' } as const;
/** Contenders that are compared take their turns close to each other. */
const jobQueues = {
  'pg-boss, TypeORM': { ...boss, client: 'typeorm' },
  'Ordermill, TypeORM': { ...ours, client: 'typeorm' },
  Ordermill: ours,
  'pg-boss': boss,
  'Ordermill, `priorityBy`': { ...ours, feature: 'priority' },
  'Ordermill, `trackJobs`': { ...ours, feature: 'tracking' },
  'Ordermill, `group`': { ...ours, feature: 'group' },
  'pg-boss, `groupConcurrency`': { ...boss, feature: 'group' },
  'Ordermill, `onBatch`': { ...batches, contender: ours.contender },
  'pg-boss, batches': { ...batches, contender: boss.contender },
} as const;

/** The rates of workers with and without the options of a job queue, against pg-boss with the same work. */
export const jobs: Suite = async (bench) => {
  const { checks, compareRates } = await race(bench, jobQueues, [
    'Ordermill',
    'Ordermill, TypeORM',
    'Ordermill, `trackJobs`',
    'Ordermill, `group`',
  ]);
  return [
    ...checks,
    atLeast(1, '× pg-boss, without options', compareRates('Ordermill', 'pg-boss')),
    atLeast(
      0.8,
      '× pg-boss with `groupConcurrency`, with `group`',
      compareRates('Ordermill, `group`', 'pg-boss, `groupConcurrency`'),
    ),
    atLeast(0.7, '× pg-boss, with `trackJobs`', compareRates('Ordermill, `trackJobs`', 'pg-boss')),
    figure('× pg-boss, with `priorityBy`', compareRates('Ordermill, `priorityBy`', 'pg-boss')),
    figure('× pg-boss, both with TypeORM', compareRates('Ordermill, TypeORM', 'pg-boss, TypeORM')),
    atLeast(0.85, '× the rate with `pg`, with TypeORM', compareRates('Ordermill, TypeORM', 'Ordermill')),
    figure('× the rate without options, with `onBatch`', compareRates('Ordermill, `onBatch`', 'Ordermill')),
    figure('× pg-boss with one transaction per batch, with `onBatch`', compareRates('Ordermill, `onBatch`', 'pg-boss, batches')),
  ];
};

/** The same backlog in a queue of RabbitMQ, against hand-written code with the same transaction. */
export const drain: Suite = async (bench) => {
  const { checks, compareRates } = await race(
    bench,
    { Ordermill: { ...backlog, contender: 'Ordermill' }, 'amqplib by hand': byHand },
    ['Ordermill'],
  );
  return [...checks, figure('× amqplib by hand', compareRates('Ordermill', 'amqplib by hand'))];
};

/** The contenders of `jobs` and `drain`, with a database in another zone. */
export const distant: Suite = async (bench) => {
  const contenders = {
    'pg-boss, one statement': { ...boss, isOneStatement: true },
    ...jobQueues,
    'Ordermill on RabbitMQ': { ...backlog, contender: 'Ordermill' },
    'amqplib by hand': byHand,
    'amqplib by hand, one statement': { ...byHand, isOneStatement: true },
  } as const;
  const { rates, compareRates } = await race(bench, contenders, [], { isDistant: true });
  return [
    ...rates,
    atLeast(1.2, '× pg-boss, without options', compareRates('Ordermill', 'pg-boss')),
    atLeast(
      1.2,
      '× pg-boss with `groupConcurrency`, with `group`',
      compareRates('Ordermill, `group`', 'pg-boss, `groupConcurrency`'),
    ),
    atLeast(1.2, '× pg-boss, with `trackJobs`', compareRates('Ordermill, `trackJobs`', 'pg-boss')),
    atLeast(1.2, '× pg-boss, with `priorityBy`', compareRates('Ordermill, `priorityBy`', 'pg-boss')),
    atLeast(
      1.2,
      '× pg-boss with one transaction per batch, with `onBatch`',
      compareRates('Ordermill, `onBatch`', 'pg-boss, batches'),
    ),
    atLeast(1.2, '× amqplib by hand, on RabbitMQ', compareRates('Ordermill on RabbitMQ', 'amqplib by hand')),
    figure('× pg-boss, both with TypeORM', compareRates('Ordermill, TypeORM', 'pg-boss, TypeORM')),
    figure('× pg-boss with one statement and no transaction', compareRates('Ordermill', 'pg-boss, one statement')),
  ];
};

/** The handlers of `io`, without producers that compete for the CPU. */
export const ioWithBacklog: Suite = async (bench) => {
  const contenders = {
    'Ordermill, backlog': { ...backlog, contender: 'Ordermill' },
    'amqplib by hand, backlog': byHand,
    'Ordermill on PostgreSQL, backlog': ours,
    'pg-boss, backlog': boss,
  } as const;
  const { rates, compareRates } = await race({ ...bench, rounds: 1 }, contenders, [], { handler: 'io', slots: concurrency });
  return [
    ...rates.map((check) => ({ ...check, unit: 'messages/s' })),
    figure('× amqplib by hand, with a stored backlog', compareRates('Ordermill, backlog', 'amqplib by hand, backlog')),
    figure(
      '× pg-boss, with a stored backlog on PostgreSQL',
      compareRates('Ordermill on PostgreSQL, backlog', 'pg-boss, backlog'),
    ),
  ];
};

/** Lets the contenders work off a backlog in turns. On request, those in `alsoReleased` also run with the library of the last release. */
const race = async <Name extends string>(
  bench: Bench,
  contenders: Readonly<Record<Name, QueueOptions>>,
  alsoReleased: readonly NoInfer<Name>[],
  forAll: Partial<Workload> = {},
) => {
  const names = Object.keys(contenders) as Name[];
  const released = bench.lastRelease ? alsoReleased : [];
  const nameInRelease = (name: Name) => `${name}, ${lastRelease}` as Name;
  const queues = {} as Record<Name, QueueOptions>;
  for (const name of names) {
    if (released.includes(name)) queues[nameInRelease(name)] = { ...contenders[name], release: lastRelease };
    queues[name] = { ...contenders[name], ...forAll };
  }
  const count = bench.size ?? defaultJobs;
  // Batches are so much faster that the start of the consumer would otherwise be most of the time.
  const measure = (queue: Queue) => workOff(queue, queue.setup.handler === 'batch' ? 4 * count : count);
  const results = await withTurns(bench, queues, measure, async (turns) => {
    // Until V8 has compiled the code.
    await compare({ ...bench, rounds: 2, print: () => undefined }, turns);
    return compare<Name, Unit>({ ...bench, rounds: shortRoundsPerRound * bench.rounds }, turns);
  });

  const compareRates = (name: Name, other: Name): number[] => ratios(results[name]['jobs/s'], results[other]['jobs/s']);
  const compareWithRelease = (name: Name): Check[] => {
    const old = nameInRelease(name);
    return unpublished([
      ...figuresOf(old, results[old]),
      atLeast(1, `× the rate of ${lastRelease}, ${name}`, compareRates(name, old)),
      atMost(1, `× the memory of ${lastRelease}, ${name}`, ratios(results[name].MB, results[old].MB)),
    ]);
  };
  const checks = [...names.toSorted().flatMap((name) => figuresOf(name, results[name])), ...released.flatMap(compareWithRelease)];
  const rates = names.toSorted().flatMap((name) => figuresOf(name, { 'jobs/s': results[name]['jobs/s'] }));
  return { checks, rates, compareRates };
};

/** The clock runs from the start of the consumer, so it includes the sorting of the backlog. */
const workOff = async (queue: Queue, count: number): Promise<Record<Unit, number>> => {
  const { consumer, setup, pool } = queue;
  await fill(queue, count, (n) => ({ n, subject: `tenant-${n % tenants}` }));
  const walBefore = await readWalBytes(queue);
  const proxy = setup.isDistant ? await delayAnswers(setup.databaseUrl) : undefined;
  const postgresPid = await readPostgresPid(queue);
  const postgresSecondsBefore = cpuSeconds(postgresPid);
  await consumer.start({ ...setup, databaseUrl: proxy?.url ?? setup.databaseUrl });
  await consumer.during(untilRows(pool, 'effects', count));
  // The stop ends server processes, and one that ends while the others are read would be missed.
  const postgresSeconds = cpuSeconds(postgresPid) - postgresSecondsBefore;
  const { startedAt, roundTrips, cpuMicroseconds, peakMb } = await consumer.stop();
  proxy?.close();
  const walBytes = (await readWalBytes(queue)) - walBefore;
  const effects = await takeEffects(queue, count);
  await clear(queue);
  const ms = Math.max(...effects.slice(-backlog.slots).map(({ written }) => Number(written))) - startedAt;
  return {
    'jobs/s': (count * 1_000) / ms,
    'µs of Node.js per job': cpuMicroseconds / count,
    'µs of PostgreSQL per job': (postgresSeconds * 1e6) / count,
    'round trips per job': roundTrips / count,
    'bytes of WAL per job': walBytes / count,
    MB: peakMb,
  };
};

const readWalBytes = async ({ pool }: Queue): Promise<number> =>
  Number((await pool.query<{ bytes: string }>(`select pg_current_wal_insert_lsn() - '0/0' as bytes`)).rows[0]?.bytes);

const readPostgresPid = async ({ pool }: Queue): Promise<number> =>
  Number.parseInt((await pool.query<{ file: string }>(`select pg_read_file('postmaster.pid') as file`)).rows[0]?.file ?? '', 10);
