import pg from 'pg';
import { withLines } from '../queues/line.js';
import { compare, type Suite } from '../run.js';
import { atLeast, figure, ratios } from '../statistics.js';

const options = { ordermill: { contender: 'Ordermill on PostgreSQL' }, pgBoss: { contender: 'pg-boss' } } as const;
const defaults = { count: 2_000, ms: 180_000 };

/**
 * As `fast`, after a snapshot has been open for three minutes. Meanwhile the contenders take turns, so both have finished as many messages.
 * A size changes the time in proportion.
 */
export const snapshot: Suite = (bench) =>
  withLines(bench, { handler: 'batch', isSaturated: true }, options, async ({ ordermill, pgBoss }) => {
    const count = bench.size ?? defaults.count;
    const contenders = {
      ordermill: async () => ({ 'messages/s': (await ordermill.send({ count })).rate }),
      pgBoss: async () => ({ 'messages/s': (await pgBoss.send({ count })).rate }),
    };
    const turn = () => compare({ ...bench, rounds: 1, print: () => undefined }, contenders);
    const readers = [ordermill, pgBoss].map(({ databaseUrl }) => new pg.Client(databaseUrl));
    try {
      for (const reader of readers) {
        await reader.connect();
        await reader.query('begin isolation level repeatable read; select from invoices limit 1');
      }
      const end = performance.now() + (defaults.ms * count) / defaults.count;
      let finished = 0;
      for (; performance.now() < end; finished += count) await turn();
      const results = await compare(bench, contenders);
      const [own, other] = [results.ordermill['messages/s'], results.pgBoss['messages/s']];
      return [
        figure('messages of each since the snapshot was taken', [finished], 0),
        figure('messages/s, Ordermill on PostgreSQL', own, 0),
        figure('messages/s, pg-boss', other, 0),
        atLeast(1, '× pg-boss', ratios(own, other)),
      ];
    } finally {
      await Promise.all(readers.map((reader) => reader.end()));
    }
  });
