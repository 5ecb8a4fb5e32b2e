import { ConsumerProcess } from '../queues/consumer-process.js';
import type { Workload } from '../queues/contender.js';
import { type ContenderName, contenderNames } from '../queues/contenders.js';
import { measureTraffic, type Traffic, withTrial } from '../queues/trial.js';
import { type Bench, compare, type Suite } from '../run.js';
import { atLeast, atMost, figuresOf, ratios } from '../statistics.js';
import { ioWithBacklog } from './jobs.js';

/** V8 needs about 10,000 messages to optimize the larger libraries. The second step is shorter for a slow contender. */
const warmUp = { first: 2_000, second: 8_000, seconds: 6 };
const measuredSeconds = 4;

/** Sends traffic through each contender. Without a count, each gets as many messages as its warm-up suggests for `measuredSeconds`. */
const race = async <Name extends ContenderName>(
  bench: Bench,
  names: readonly Name[],
  given: Workload,
  traffic: Omit<Traffic, 'count'> & { readonly count: number | undefined },
) => {
  const workload = { ...given, isSaturated: traffic.rate === undefined };
  const consumers = names.map((name) => new ConsumerProcess(name));
  const measure = (consumer: ConsumerProcess, load: Traffic) =>
    withTrial(bench, workload, (trial) => measureTraffic(trial, consumer, load));
  try {
    const contenders = {} as Record<Name, () => ReturnType<typeof measure>>;
    for (const consumer of consumers) {
      const warm = async (count: number): Promise<number> =>
        (await measure(consumer, { count: Math.min(Math.ceil(count), bench.size ?? Infinity) }))['messages/s'];
      let rate = await warm(warmUp.first);
      if (bench.size === undefined) rate = await warm(Math.min(warmUp.second, rate * warmUp.seconds));
      contenders[consumer.name as Name] = async () => {
        const result = await measure(consumer, { ...traffic, count: traffic.count ?? Math.ceil(rate * measuredSeconds) });
        rate = Math.max(rate, result['messages/s']);
        return result;
      };
    }
    return await compare(bench, contenders);
  } finally {
    await Promise.all(consumers.map((consumer) => consumer.end()));
  }
};

const throughput =
  (handler: Workload['handler'], aim: number, names: readonly ContenderName[] = contenderNames): Suite =>
  async (bench) => {
    const results = await race(bench, names, { handler }, { count: bench.size });
    const rateOf = (name: ContenderName): number[] => results[name]['messages/s'];
    const better = rateOf('pg-boss').map((rate, round) => Math.max(rate, rateOf('graphile-worker')[round] ?? Number.NaN));
    return [
      ...names.flatMap((name) => figuresOf(name, { 'messages/s': rateOf(name) })),
      atLeast(1, '× the better of pg-boss and graphile-worker', ratios(rateOf('Ordermill'), better)),
      atLeast(1, "× the better of both, with `broker: 'postgres'`", ratios(rateOf('Ordermill on PostgreSQL'), better)),
      atLeast(1, '× graphile-worker', ratios(rateOf('Ordermill'), rateOf('graphile-worker'))),
      atLeast(
        aim,
        "× graphile-worker, with `broker: 'postgres'`",
        ratios(rateOf('Ordermill on PostgreSQL'), rateOf('graphile-worker')),
      ),
    ];
  };

const delay =
  (handler: Workload['handler'], rate: number, most: number): Suite =>
  async (bench) => {
    const results = await race(bench, contenderNames, { handler }, { count: bench.size ?? rate * 5, rate });
    const medianRatios = (name: keyof typeof results): number[] =>
      ratios(results[name]['ms p50'], results['graphile-worker']['ms p50']);
    return [
      ...contenderNames.flatMap((name) =>
        figuresOf(name, { 'ms p50': results[name]['ms p50'], 'ms p99': results[name]['ms p99'] }),
      ),
      atMost(2, "× graphile-worker's p50", medianRatios('Ordermill')),
      atMost(1.7, "× graphile-worker's p50, with `broker: 'postgres'`", medianRatios('Ordermill on PostgreSQL')),
      atMost(most, '× the p99 of amqplib by hand', ratios(results.Ordermill['ms p99'], results['amqplib by hand']['ms p99'])),
    ];
  };

const ordered: Suite = async (bench) => {
  const names = ['Ordermill', 'pg-boss'] as const;
  const results = await race(bench, names, { handler: 'batch', ordered: true }, { count: bench.size });
  return [
    ...names.flatMap((name) => figuresOf(name, { 'messages/s': results[name]['messages/s'] })),
    atLeast(1, '× pg-boss with `key_strict_fifo`', ratios(results.Ordermill['messages/s'], results['pg-boss']['messages/s'])),
  ];
};

/** From the transactions of 16 producers to a handler in another process. */
export const consumerSuites = {
  fast: throughput('batch', 1),
  plain: throughput('single', 1.3, [...contenderNames, 'amqplib by hand, transaction']),
  io: async (bench: Bench) => [...(await throughput('io', 1.1)(bench)), ...(await ioWithBacklog(bench))],
  tail: throughput('tail', 1.1),
  'tail-delay': delay('tail', 40, 3),
  delay: delay('single', 20, 1.5),
  ordered,
};
