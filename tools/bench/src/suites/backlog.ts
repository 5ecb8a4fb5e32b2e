import { reaches } from '../load.js';
import { loadContender } from '../queues/contenders.js';
import { fill, type Queue, withQueue } from '../queues/stored-queue.js';
import { messageOf, takeEffects, type Trial, untilRows } from '../queues/trial.js';
import { compare, type Suite } from '../run.js';
import { atLeast, atMost, type Check, figure, median, ratios } from '../statistics.js';

const contender = 'Ordermill';

type Figures = Record<'messages/s' | 'MB', readonly number[]>;

/** Messages that wait when the consumer starts: in batches, one by one, ten times as many, and once a million. With a size, 100 times that. */
export const backlog: Suite = (bench) => {
  const count = bench.size ?? 3_000;
  const most = bench.size === undefined ? 1_000_000 : 100 * bench.size;
  return withQueue(bench, 'few', { contender, handler: 'batch' }, (few) =>
    withQueue(bench, 'many', { contender, handler: 'batch' }, (many) =>
      withQueue(bench, 'single', { contender, handler: 'single' }, async (single) => {
        for (const queue of [few, many, single]) await workOff(queue, count); // until V8 has compiled the code
        const results = await compare(bench, {
          onBatch: () => workOff(few, count),
          on: () => workOff(single, count),
          'ten times as many': () => workOff(many, 10 * count),
        });
        const backlogOfMost = `a backlog of ${most.toLocaleString('en-US')}`;
        bench.print(`  ${backlogOfMost}`);
        const once = await workOff(many, most);
        return [
          figure('messages/s with `onBatch`', results.onBatch['messages/s'], 0),
          atLeast(3, '× one transaction for each message', ratios(results.onBatch['messages/s'], results.on['messages/s'])),
          ...cost('ten times the backlog', results['ten times as many'], results.onBatch),
          figure(`messages/s with ${backlogOfMost}`, [once['messages/s']], 0),
          figure(`MB with ${backlogOfMost}`, [once.MB], 0),
        ];
      }),
    ),
  );
};

/** An ordered consumer with and without events behind 10 dead letters. */
export const held: Suite = (bench) => {
  const count = bench.size ?? 2_000;
  const heldCount = 50 * count;
  const workload = { contender, handler: 'batch', ordered: true } as const;
  return withQueue(bench, 'free', workload, (free) =>
    withQueue(bench, 'holding', workload, async (holding) => {
      const { consumer, setup, pool } = holding;
      await consumer.start(setup);
      await fill(holding, heldCount + 10, (n) => ({ n: -1, subject: `held-${n % 10}` }));
      await consumer.during(untilRows(pool, 'eventing.held_events', heldCount));
      await consumer.stop();
      for (const queue of [free, holding]) await workOff(queue, count);
      const results = await compare(bench, { free: () => workOff(free, count), holding: () => workOff(holding, count) });
      return [
        figure('messages/s without held events', results.free['messages/s'], 0),
        ...cost(`${heldCount.toLocaleString('en-US')} held events`, results.holding, results.free),
      ];
    }),
  );
};

/** Timers that are due when the consumer starts, and once ten times as many. */
export const timers: Suite = async (bench) => {
  const count = bench.size ?? 10_000;
  const [few, many] = [count, 10 * count].map((number) => number.toLocaleString('en-US'));
  const measure = (kind: 'default' | 'named'): Promise<readonly Check[]> =>
    withQueue(bench, kind, { contender, handler: 'single', timers: kind }, async (queue) => {
      await workOff(queue, Math.min(count, 1_000)); // until V8 has compiled the code
      const rates = (await compare(bench, { [kind]: () => workOff(queue, count) }))[kind]?.['messages/s'] ?? [];
      const once = await workOff(queue, 10 * count);
      return [
        figure(`timers/s with ${few} of ${kind === 'named' ? 'a named' : 'the default'} consumer`, rates, 0),
        atLeast(0.8, `× that rate with ${many}`, [once['messages/s'] / median(rates)]),
      ];
    });
  return [...(await measure('default')), ...(await measure('named'))];
};

const cost = (what: string, large: Figures, small: Figures) => [
  atLeast(0.8, `× the rate with ${what}`, ratios(large['messages/s'], small['messages/s'])),
  atMost(
    50,
    `MB more with ${what}`,
    large.MB.map((mb, round) => mb - (small.MB[round] ?? Number.NaN)),
    0,
  ),
];

const setTimers = async ({ setup, pool }: Trial, count: number): Promise<void> => {
  const producer = await (await loadContender('Ordermill')).produce(setup, pool);
  const writers = 4;
  const setOwn = async (own: number): Promise<void> => {
    const tx = await pool.connect();
    try {
      await tx.query('begin');
      for (let n = own; n < count; n += writers) await producer.add(tx, messageOf(setup, n));
      await tx.query('commit');
    } finally {
      tx.release();
    }
  };
  await Promise.all(Array.from({ length: writers }, (_, own) => setOwn(own)));
};

/** Grows with each row of `effects`. Counting a million rows ten times a second would slow the consumer down. */
const lastPlace = async ({ pool }: Trial): Promise<number> => {
  const text = 'select last_value - (not is_called)::integer as place from effects_place_seq';
  return Number((await pool.query<{ place: string }>(text)).rows[0]?.place);
};

/** Measures from the first row to the last. */
const workOff = async (queue: Queue, count: number) => {
  const { consumer, setup, pool } = queue;
  await (setup.timers ? setTimers(queue, count) : fill(queue, count, (n) => messageOf(setup, n)));
  const before = await lastPlace(queue);
  await consumer.start(setup);
  await consumer.during(reaches(count, () => lastPlace(queue).then((place) => place - before)));
  await consumer.during(untilRows(pool, 'effects', count));
  const { peakMb: MB } = await consumer.stop();
  const effects = await takeEffects(queue, count);
  return { 'messages/s': (count * 1_000) / Math.max(1, Number(effects.at(-1)?.written) - Number(effects[0]?.written)), MB };
};
