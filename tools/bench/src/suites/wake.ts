import { setTimeout as sleep } from 'node:timers/promises';
import { withLines } from '../queues/line.js';
import { compare, type Suite } from '../run.js';
import { atMost, figure, median, ratios } from '../statistics.js';

const leader = 'from the leader, on RabbitMQ';
const followers = ['from another process, on RabbitMQ', 'from another process, on PostgreSQL'] as const;
const options = {
  [leader]: { contender: 'Ordermill' },
  [followers[0]]: { contender: 'Ordermill', follows: true },
  [followers[1]]: { contender: 'Ordermill on PostgreSQL', follows: true },
  'graphile-worker': { contender: 'graphile-worker' },
} as const;

type Name = keyof typeof options;
const names = Object.keys(options) as readonly Name[];
const idleMs = 5_000;

/** From the commit to the handler: at 20 messages a second, and for one message after 5 idle seconds. */
export const wake: Suite = (bench) =>
  withLines(bench, { handler: 'single', connections: 10 }, options, async (lines) => {
    const count = bench.size ?? 100;
    const each = <Value>(valueOf: (name: Name) => Value) =>
      Object.fromEntries(names.map((name) => [name, valueOf(name)])) as Record<Name, Value>;
    // Until V8 has compiled the code.
    for (const name of names) await lines[name].send({ count: 5 * count, rate: 250 });
    const steady = await compare(
      bench,
      each((name) => async () => ({ ms: median((await lines[name].send({ count, rate: 20 })).delays) })),
    );
    // The contenders are idle together, and get their messages in turn.
    const idle = each((): number[] => []);
    await sleep(idleMs);
    for (let round = 0; round < bench.rounds; round += 1) {
      const delays = each((): number[] => []);
      for (let turn = 0; turn < Math.ceil(count / 20); turn += 1) {
        for (const name of names) {
          bench.signal.throwIfAborted();
          const [sent] = await Promise.all([lines[name].send({ count: 1 }), sleep(idleMs / names.length + 50)]);
          delays[name].push(...sent.delays);
        }
      }
      for (const name of names) idle[name].push(median(delays[name]));
    }
    const checksOf = (when: string, ms: Readonly<Record<Name, readonly number[]>>) => [
      ...names.map((name) => figure(`ms p50 ${when}, ${name}`, ms[name], 1)),
      ...followers.map((name) => atMost(1.5, `× the leader's delay ${when}, ${name}`, ratios(ms[name], ms[leader]))),
    ];
    return [
      ...checksOf(
        'at 20 per second',
        each((name) => steady[name].ms),
      ),
      ...checksOf('after 5 idle seconds', idle),
    ];
  });
