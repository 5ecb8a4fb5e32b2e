import { randomUUID } from 'node:crypto';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import type { PoolClient } from 'pg';
import { PgBoss } from 'pg-boss';
import { type Bench, compare } from '../run.js';
import { createDatabase } from '../services.js';
import { atLeast, atMost, type Check, ratios } from '../statistics.js';

/** What `publish` adds to a transaction that inserts a row. */
export const transaction = async (bench: Bench): Promise<readonly Check[]> => {
  const count = bench.size ?? 1_000;
  const { pool, url } = await createDatabase(bench, 'bench_transaction');
  await pool.query('create table invoices (id uuid primary key, total numeric not null)');
  const eventing = createEventing({ service: 'billing', database: fromPg(pool) });
  await eventing.start(); // creates the tables
  await eventing.stop();
  const boss = new PgBoss({ connectionString: url, supervise: false, schedule: false });
  boss.on('error', () => undefined); // a call that fails rejects as well
  await boss.start();
  await boss.createQueue('invoices');

  const client = await pool.connect();
  // Waiting for the disk takes longer, and varies more, than what is measured here.
  await client.query('set synchronous_commit = off');
  const measure = async (also: (tx: PoolClient, id: string) => Promise<unknown>) => {
    let statements = 0;
    const query = client.query.bind(client) as (...args: unknown[]) => unknown;
    const tx = Object.assign(Object.create(client) as PoolClient, {
      query: (...args: unknown[]) => {
        statements += 1;
        return query(...args);
      },
    });
    const run = async (times: number): Promise<number> => {
      const began = performance.now();
      for (let done = 0; done < times; done += 1) {
        const id = randomUUID();
        await tx.query('begin');
        await tx.query('insert into invoices values ($1, $2)', [id, '207.00']);
        await also(tx, id);
        await tx.query('commit');
      }
      return (performance.now() - began) / times;
    };
    await run(Math.ceil(count / 5));
    statements = 0;
    return { 'ms a transaction': await run(count), statements: statements / count };
  };

  const results = await compare(bench, {
    'insert alone': () => measure(() => Promise.resolve()),
    Ordermill: () =>
      measure((tx, subject) => eventing.publish(tx, { type: 'invoice.created', subject, data: { total: '207.00' } })),
    'pg-boss': () =>
      measure((tx, id) => {
        const executeSql = (text: string, values?: unknown[]) => tx.query(text, values);
        return boss.send('invoices', { id, total: '207.00' }, { db: { executeSql } });
      }),
  });
  client.release();
  await boss.stop({ graceful: false });
  await pool.end();

  const added = (name: 'Ordermill' | 'pg-boss', figure: 'ms a transaction' | 'statements'): number[] =>
    results[name][figure].map((value, round) => value - (results['insert alone'][figure][round] ?? Number.NaN));
  return [
    atMost(0.2, 'ms more', added('Ordermill', 'ms a transaction')),
    atMost(1, 'statements more', added('Ordermill', 'statements'), 0),
    atLeast(1, '× as fast as pg-boss', ratios(results['pg-boss']['ms a transaction'], results.Ordermill['ms a transaction'])),
  ];
};
