import { once } from 'node:events';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { matchesTopic } from '../../../src/core/topics.js';
import { DatabaseUnavailable } from '../../../src/core/database-client.js';
import { type DatabaseClient, PermanentError } from '../../../src/index.js';
import { readJob } from '../../../src/features/jobs/waiting.js';
import { countOf, gate, type Services, textOf } from '../../support/services.js';
import { numbered, publish, type Shop, withServices } from './support.js';

const hour = 3_600_000;
const keyOf = (consumer: string, eventId: string) => ({ consumer: `shop.${consumer}`, source: '/shop', eventId });

const request = (services: Services, shop: Shop, type: string, text: string) =>
  services.database.transaction((tx) => shop.publish(tx, { type, subject: text, eventId: 'a', data: { text } }));

describe('The state of a tracked job', () => {
  for (const transport of ['on PostgreSQL', 'on RabbitMQ'] as const)
    it(
      `follows the new run once a failed id was published again, ${transport}`,
      withServices(async (services) => {
        const shop = services.open();
        shop.consumer('work', { trackJobs: true }).on('thing.*', (event) => {
          if (textOf(event) === 'bad') throw new PermanentError('no');
          return textOf(event);
        });
        shop.consumer('other').on('other.made', () => undefined);
        const job = (waitMs: number) => shop.getJob<string>({ consumer: 'work', eventId: 'a', waitMs });
        await shop.start();
        await request(services, shop, 'thing.made', 'bad');
        expect(await job(hour)).to.include({ state: 'failed' });
        await shop.stop();
        await request(services, shop, 'other.made', 'for another consumer');
        expect(await job(0)).to.include({ state: 'failed' });
        await request(services, shop, 'thing.made', 'good');
        expect(await job(20)).to.equal(undefined);
        await shop.start();
        expect((await job(hour))?.result?.toUpperCase()).to.equal('GOOD');
      }, transport),
    );

  it(
    'matches patterns in SQL as it does in the process',
    withServices(async ({ pool }) => {
      const patterns = ['#', '*', 'a', 'a.*', 'a.#', '#.b', 'a.#.b', '*.*', 'a+', '(a', 'a\\', '[a]', 'a*'];
      const types = ['a', 'b', 'aa', 'a.b', 'axb', 'a.c.b', 'a..b', 'a+', '(a', 'a\\', '[a]', 'a*'];
      const { rows } = await pool.query<{ pattern: string; type: string; matches: boolean }>(
        `select pattern, type, eventing.matches_patterns(jsonb_build_array(pattern), type) as matches
         from unnest($1::text[]) pattern, unnest($2::text[]) type`,
        [patterns, types],
      );
      expect(rows.filter(({ pattern, type, matches }) => matches !== matchesTopic(pattern, type))).to.deep.equal([]);
    }),
  );

  it(
    'stays done when another copy fails, and that copy is no dead letter',
    withServices(async (services) => {
      const shop = services.open();
      shop.consumer('work', { trackJobs: true }).on('thing.made', (event) => {
        if (textOf(event) === 'bad') throw new PermanentError('no');
        return textOf(event);
      });
      await shop.start();
      for (const text of ['first', 'bad', 'second']) {
        await services.pool.query('delete from eventing.inbox');
        await request(services, shop, 'thing.made', text);
        await shop.idle();
        expect(await shop.getJob({ consumer: 'work', eventId: 'a' })).to.include({ state: 'done', result: 'first' });
      }
      expect(await countOf(services, 'dead_letters')).to.equal(0);
    }),
  );

  it(
    'is found by an index in a backlog that no worker has seen',
    withServices(async (services) => {
      const subscribers = { 'shop.plain': ['thing.made'], 'shop.ordered': { patterns: ['thing.made'], ordered: true } };
      const web = services.open({ subscribers });
      await web.start();
      await publish(services, web, numbered('a', 2_000));
      await until(async () => (await countOf(services, 'jobs')) === 2_000);
      await services.database.transaction(async (tx) => {
        const database = {
          query: <Row extends object>(statement: { text: string }) => services.database.queryIn<Row>(tx, statement),
        };
        const text = `select sum(seq_tup_read + idx_tup_fetch)::integer as rows from pg_stat_xact_user_tables`;
        const rowsRead = async () => (await tx.query<{ rows: number }>(text)).rows[0]?.rows ?? NaN;
        const before = await rowsRead();
        for (const consumer of ['plain', 'ordered']) {
          expect(await readJob(database, keyOf(consumer, 'a1000'))).to.include({ state: 'waiting' });
          expect(await readJob(database, keyOf(consumer, 'unknown'))).to.equal(undefined);
        }
        expect((await rowsRead()) - before).to.be.below(50);
      });
    }),
  );

  it(
    'is awaited by many calls with shared statements, and through an outage',
    withServices(async (services) => {
      const worker = services.open();
      worker.consumer('work', { trackJobs: true }).on('thing.made', textOf);
      await worker.start();
      let statements = 0;
      const query: DatabaseClient['query'] = (statement) => {
        statements += 1;
        return statements <= 5 ? Promise.reject(new DatabaseUnavailable('away')) : services.database.query(statement);
      };
      const web = services.open({ database: { ...services.database, query } });
      const ids = numbered('a', 100);
      const waiting = Promise.all(ids.map((eventId) => web.getJob<string>({ consumer: 'work', eventId, waitMs: hour })));
      await until(() => statements > 5);
      expect(statements).to.be.below(50);
      await publish(services, worker, ids);
      expect((await waiting).map((job) => job?.result)).to.deep.equal(ids);
    }),
  );

  it(
    'reaches a running handler as an abort while its instance stops',
    withServices(async (services) => {
      const shop = services.open();
      const started = gate();
      let reason = '';
      shop.consumer('work', { trackJobs: true }).on('thing.made', async (_event, _tx, { signal }) => {
        started.open();
        await once(signal, 'abort');
        reason = String(signal.reason);
      });
      await shop.start();
      await publish(services, shop, ['a']);
      await started.opened;
      const stopping = shop.stop({ timeoutMs: 60_000 });
      await services.database.transaction((tx) => shop.cancelJob(tx, { consumer: 'work', eventId: 'a' }));
      await stopping;
      expect([reason, services.errors.all]).to.deep.equal(['JobCancelled: the job was cancelled', []]);
    }),
  );
});
