import { lastRelease } from '@ordermill/testbed';
import { reaches } from '../load.js';
import { countRows, fill, type Queue, withProducer, withTurns } from '../queues/stored-queue.js';
import { commitAll, untilRows } from '../queues/trial.js';
import { compare, type Suite } from '../run.js';
import { atMost, figuresOf, median, ratios, unpublished } from '../statistics.js';

const newTenants = 30;
/** The number of the busy tenant's first job. Lower numbers belong to the new tenants. */
const firstBusy = 1_000_000;

/** How long the jobs of new tenants wait while another tenant has a small or a large backlog. */
export const fairness: Suite = async (bench) => {
  const large = bench.size ?? 100_000;
  const ours = { contender: 'Ordermill on PostgreSQL', handler: 'io', feature: 'group' } as const;
  const boss = { ...ours, contender: 'pg-boss' } as const;
  const added = new Map<Queue, number>();
  // A backlog is stored once, and later rounds only replace the jobs that have run.
  const measure = async (queue: Queue, name: string): Promise<{ readonly ms: number }> => {
    const before = added.get(queue) ?? 0;
    const total = (name.endsWith('large') ? large : 100) + (await countRows(queue, `effects where n >= ${firstBusy}`));
    await fill(queue, total - before, (index) => ({ n: firstBusy + before + index, subject: 'busy' }));
    added.set(queue, total);
    return { ms: await measureWait(queue) };
  };
  const released = bench.lastRelease && { 'released, large': { ...ours, release: lastRelease } };
  const queues = { small: ours, large: ours, ...released, 'pg-boss, small': boss, 'pg-boss, large': boss };
  const results = await withTurns(bench, queues as Required<typeof queues>, measure, async (turns) => {
    for (const warmUp of Object.values(turns)) await warmUp();
    return compare(bench, turns);
  });
  const count = large.toLocaleString('en-US');
  return [
    ...figuresOf('Ordermill', { 'ms behind 100 jobs': results.small.ms, [`ms behind ${count} jobs`]: results.large.ms }),
    ...figuresOf('pg-boss', {
      'ms behind 100 jobs': results['pg-boss, small'].ms,
      [`ms behind ${count} jobs`]: results['pg-boss, large'].ms,
    }),
    atMost(2, `× the wait behind 100 jobs, with ${count}`, ratios(results.large.ms, results.small.ms)),
    ...unpublished(
      released ? [atMost(1, `× the wait of ${lastRelease}`, ratios(results.large.ms, results['released, large'].ms))] : [],
    ),
  ];
};

/** The median wait of one job of each new tenant. The small backlog lasts ten seconds, so it outlasts them. */
const measureWait = (queue: Queue): Promise<number> =>
  withProducer(queue, async (producer) => {
    const { consumer, setup, pool } = queue;
    const first = await countRows(queue, 'invoices');
    await consumer.start(setup);
    // A backlog counts as stored once the consumer has sorted it into groups.
    if (consumer.name !== 'pg-boss')
      await consumer.during(reaches(0, async () => -(await countRows(queue, 'eventing.jobs where priority is null'))));
    await pool.query('analyze');
    const committed = await commitAll(queue, producer, { count: first + newTenants, rate: 10 }, first);
    const own = `effects where n >= ${first} and n < ${firstBusy}`;
    await consumer.during(untilRows(pool, own, newTenants));
    await consumer.stop();
    const { rows } = await pool.query<{ n: number; started: number }>(`select n, started from ${own}`);
    return median(rows.map(({ n, started }) => started - (committed[n] ?? Number.NaN)));
  });
