import { once } from 'node:events';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../../src/clients/pg.js';
import { type CloudEvent, type ConsumerOptions, type JobContext, PermanentError, RetryAfter } from '../../../src/index.js';
import { moveLettersToJobs } from '../../../src/queue/dead-letters.js';
import { countOf, gate, Services, transports, writeEffect } from '../../support/services.js';
import { numbered, publish, type Shop, untilOneWaits, withServices } from './support.js';

/** Writes the job's effect in its transaction, after `before`. */
type Commit = (before?: (tx: pg.PoolClient) => Promise<unknown>) => Promise<unknown>;
type Handler = (commit: Commit, context: JobContext) => unknown;

const hour = 3_600_000;

const write = async (event: CloudEvent, tx: pg.PoolClient, before: Parameters<Commit>[0]): Promise<void> => {
  await before?.(tx);
  await writeEffect(event, tx);
};

describe('A tracked job', () => {
  const consumers: Record<string, ConsumerOptions> = { plain: {}, detached: { transaction: false }, ordered: { ordered: true } };

  for (const [consumer, options] of Object.entries(consumers))
    describe(`of a consumer that is ${consumer}`, () => {
      let services: Services;
      let worker: Shop;
      /** Only publishes, and never starts. */
      let web: Shop;
      const handlers = new Map<string, Handler>();

      before(async function () {
        services = await Services.create(this, 'on PostgreSQL');
        [worker, web] = [services.open(), services.open()];
        const all = { ...options, trackJobs: true, retry: { attempts: 1, delays: [hour] } };
        const handle = (event: CloudEvent, commit: Commit, context: JobContext) => handlers.get(event.id)?.(commit, context);
        if (options.transaction === false)
          worker
            .consumer(consumer, { ...all, transaction: false })
            .on('thing.made', (event, context) =>
              handle(event, (before) => context.transaction((tx) => write(event, tx, before)), context),
            );
        else
          worker
            .consumer(consumer, { ...all, transaction: true })
            .on('thing.made', (event, tx, context) => handle(event, (before) => write(event, tx, before), context));
        await worker.start();
      });
      after(() => services.close());

      const add = (eventId: string, handler: Handler) => publish(services, web, [eventId], void handlers.set(eventId, handler));
      const job = (eventId: string, waitMs?: number) => web.getJob({ consumer, eventId, waitMs });
      const cancel = (eventId: string) => services.database.transaction((tx) => web.cancelJob(tx, { consumer, eventId }));
      const hasEffect = async (eventId: string) => (await services.effects()).includes(eventId);

      it('is unknown, waits, runs and is done with its result', async () => {
        const end = gate();
        expect(await job('a', 20)).to.equal(undefined);
        const ending = job('a', hour);
        await worker.pause(consumer);
        await add('a', (commit) => end.opened.then(() => commit()).then(() => ({ pages: 12, name: 'a\0' })));
        await until(async () => (await job('a')) !== undefined);
        expect(await job('a')).to.deep.equal({ state: 'waiting', attempt: 0, error: null, result: null });
        await worker.resume(consumer);
        await until(async () => (await job('a'))?.state === 'running');
        end.open();
        const done = { state: 'done', attempt: 1, error: null, result: { pages: 12, name: 'a\0' } };
        expect(await ending).to.deep.equal(done);
        await add('a', () => 'again');
        await worker.idle();
        expect([await cancel('a'), await job('a'), await hasEffect('a')]).to.deep.equal([false, done, true]);
        expect(await web.getJob({ consumer, eventId: 'a', source: '/other' })).to.equal(undefined);
      });

      it('is done without a result that cannot be stored', async () => {
        const results = { big: 'x'.repeat(65_536), file: Buffer.alloc(200 * 2 ** 20), bigint: 1n, function: () => 1 };
        for (const [eventId, result] of Object.entries(results)) {
          await add(eventId, () => result);
          expect(await job(eventId, hour)).to.include({ state: 'done', result: null });
          await until(() => services.errors.all.some((error) => error.includes(`thing.made ${eventId} is stored as null`)));
        }
      });

      it('has failed once it is a dead letter', async () => {
        await add('failing', () => Promise.reject(new PermanentError('corrupt file')));
        expect(await job('failing', hour)).to.deep.equal({ state: 'failed', attempt: 1, error: 'corrupt file', result: null });
        expect(await cancel('failing')).to.equal(false);
      });

      it('gives way to a request that cancels it and then changes a row of its handler', async () => {
        // The handler ends either before or after PostgreSQL has first looked for a deadlock.
        for (const seconds of [0, 1.2]) {
          const [eventId, started, end] = [`shared${seconds}`, gate(), gate()];
          const change = (tx: pg.PoolClient) => tx.query('select pg_advisory_xact_lock(7)');
          await add(eventId, (commit) =>
            commit(async (tx) => {
              await change(tx);
              started.open();
              await end.opened;
              await tx.query('select pg_sleep($1)', [seconds]);
            }),
          );
          await started.opened;
          await services.database.transaction(async (tx) => {
            expect(await web.cancelJob(tx, { consumer, eventId })).to.equal(true);
            end.open();
            await change(tx);
          });
          expect([(await job(eventId))?.state, await hasEffect(eventId)]).to.deep.equal(['cancelled', false]);
        }
      });

      it('waits for an open cancellation, and commits if that rolls back', async () => {
        const [started, end] = [gate(), gate()];
        let calls = 0;
        await add('patient', (commit) => {
          calls += 1;
          started.open();
          return end.opened.then(() => commit());
        });
        await started.opened;
        const cancelAndFail = async (tx: pg.PoolClient) => {
          await web.cancelJob(tx, { consumer, eventId: 'patient' });
          end.open();
          await untilOneWaits(services);
          await tx.query('select pg_sleep(0.6)');
          throw new Error('rolled back');
        };
        expect(await services.database.transaction(cancelAndFail).catch(String)).to.include('rolled back');
        expect([(await job('patient', hour))?.state, calls]).to.deep.equal(['done', 1]);
      });

      it('never runs if it was cancelled before it arrived', async () => {
        let calls = 0;
        expect([await cancel('early'), await cancel('early')]).to.deep.equal([true, true]);
        await add('early', () => (calls += 1));
        await worker.idle();
        expect([calls, (await job('early'))?.state]).to.deep.equal([0, 'cancelled']);
      });

      it('leaves the queue if it is cancelled while it waits for a retry', async () => {
        await add('retry', () => Promise.reject(new TypeError('not yet')));
        await until(async () => (await job('retry'))?.error === 'not yet');
        expect(await job('retry')).to.include({ state: 'waiting', attempt: 1 });
        expect(await cancel('retry')).to.equal(true);
        await worker.idle();
        expect(await countOf(services, `${options.ordered ? 'held_events' : 'jobs'} where event_id = 'retry'`)).to.equal(0);
      });

      it('is aborted if it is cancelled while it runs, and is neither retried nor a dead letter', async () => {
        const [started, aborted] = [gate(), gate()];
        await add('slow', async (commit, { signal }) => {
          started.open();
          await once(signal, 'abort');
          aborted.open();
          await commit();
        });
        await started.opened;
        expect(await cancel('slow')).to.equal(true);
        await aborted.opened;
        await worker.idle();
        expect([await hasEffect('slow'), (await job('slow'))?.state]).to.deep.equal([false, 'cancelled']);
        expect(await countOf(services, `dead_letters where subject = 'slow'`)).to.equal(0);
      });

      it('takes effect unless a cancellation at the same time wins', async () => {
        for (let round = 0; round < 10; round += 1) {
          const [eventId, started] = [`race${round}`, gate()];
          await add(eventId, async (commit) => {
            started.open();
            await services.pool.query('select pg_sleep($1)', [(round * round) / 5_000]);
            await commit();
          });
          await started.opened;
          const hasWon = await cancel(eventId);
          expect((await job(eventId, hour))?.state).to.equal(hasWon ? 'cancelled' : 'done');
          await worker.idle();
          expect(await hasEffect(eventId)).to.equal(!hasWon);
        }
      });

      it('still runs if its cancellation rolls back', async () => {
        const cancelAndFail = async (tx: pg.PoolClient) => {
          await web.cancelJob(tx, { consumer, eventId: 'kept' });
          throw new Error('rolled back');
        };
        expect(await services.database.transaction(cancelAndFail).catch(String)).to.include('rolled back');
        await add('kept', (commit) => commit().then(() => 1));
        expect(await job('kept', hour)).to.include({ state: 'done', result: 1 });
      });
    });

  it(
    'waits again after a redrive, is recorded although the handler took another role, and expires',
    withServices(async (services) => {
      const shop = services.open();
      const role = services.namespace;
      await services.pool.query(`create role ${role}`);
      let calls = 0;
      shop.consumer('work', { trackJobs: { keepMs: hour } }).on('thing.made', async (_, tx) => {
        if ((calls += 1) === 1) throw new PermanentError('no');
        await tx.query(`set local role ${role}`);
        return 'ok';
      });
      const job = (waitMs?: number) => shop.getJob({ consumer: 'work', eventId: 'a', waitMs });
      await shop.start();
      await publish(services, shop, ['a']);
      await services.deadLetters('shop.work', 1);
      await shop.pause('work');
      const { rows } = await services.pool.query<{ id: string }>('select letter_id as id from eventing.dead_letters');
      await moveLettersToJobs(services.database, 'shop.work', [rows[0]?.id ?? '']);
      expect(await job()).to.include({ state: 'waiting' });
      await shop.resume('work');
      expect(await job(hour)).to.include({ state: 'done', result: 'ok' });
      await shop.idle();
      await services.pool.query(`update eventing.job_results set ended_at = now() - interval '61 minutes'`);
      expect(await job()).to.equal(undefined);
      await shop.stop();
      await shop.start();
      await until(async () => (await countOf(services, 'job_results')) === 0);
      expect(await services.database.transaction((tx) => shop.cancelJob(tx, { consumer: 'work', eventId: 'a' }))).to.equal(false);
    }),
  );

  it(
    'does not conflict with other jobs under SERIALIZABLE, and can still be cancelled before and while it runs',
    withServices(async (services) => {
      const pool = new pg.Pool({ connectionString: services.url, options: '-c default_transaction_isolation=serializable' });
      const [worker, web] = [services.open({ database: fromPg(pool) }), services.open()];
      const cancel = (eventId: string) => services.database.transaction((tx) => web.cancelJob(tx, { consumer: 'work', eventId }));
      const started: string[] = [];
      let end = gate();
      worker.consumer('work', { trackJobs: true, concurrency: 4 }).on('thing.made', async (event, tx) => {
        started.push(event.id);
        await writeEffect(event, tx);
        await end.opened;
      });
      await worker.start();
      // The first round begins before the consumer knows its isolation level.
      for (const [index, round] of ['a', 'b'].entries()) {
        end = gate();
        await cancel(`${round}0`);
        await publish(services, web, numbered(round, 5));
        await until(() => started.length >= 4 * (index + 1));
        await cancel(`${round}1`);
        end.open();
        await worker.idle();
      }
      await worker.stop();
      await pool.end();
      expect(started).to.have.members(['a1', 'a2', 'a3', 'a4', 'b1', 'b2', 'b3', 'b4']);
      expect(await services.effects()).to.have.members(['a2', 'a3', 'a4', 'b2', 'b3', 'b4']);
    }),
  );

  it(
    'cannot be cancelled under a misspelt consumer, and stays cancelled after its result would have expired',
    withServices(async (services) => {
      const [worker, web] = [services.open(), services.open()];
      worker.consumer('work', { trackJobs: { keepMs: 1 } }).on('thing.made', () => undefined);
      await worker.start();
      const cancel = (consumer: string) => services.database.transaction((tx) => web.cancelJob(tx, { consumer, eventId: 'a' }));
      expect(await cancel('wrok').catch(String)).to.include(
        'there is no consumer shop.wrok. Consumers that track jobs: shop.work',
      );
      expect(await cancel('work')).to.equal(true);
      await services.pool.query(`update eventing.job_results set ended_at = now() - interval '1 minute'`);
      expect(await web.getJob({ consumer: 'work', eventId: 'a' })).to.include({ state: 'cancelled' });
    }),
  );

  it(
    'cannot be read or cancelled for a consumer that does not track its jobs',
    withServices(async (services) => {
      const [worker, web] = [services.open(), services.open()];
      worker.consumer('work').on('thing.made', () => undefined);
      await worker.start();
      const job = { consumer: 'work', eventId: 'a' };
      for (const shop of [worker, web])
        for (const call of [() => shop.getJob(job), () => services.database.transaction((tx) => shop.cancelJob(tx, job))])
          expect(await call().catch(String)).to.include('InvalidValue: consumer: shop.work does not track its jobs');
      expect(await web.getJob({ ...job, waitMs: -1 }).catch(String)).to.include('InvalidValue: waitMs');
    }),
  );
});

describe('A handler', () => {
  for (const transport of transports)
    it(
      `is told about postponements and its last attempt, and onError gets the extensions, ${transport}`,
      withServices(async (services) => {
        const calls: string[] = [];
        const tenants: unknown[] = [];
        const shop = services.open({ onError: (_, { extensions }) => tenants.push(extensions?.['tenant']) });
        shop.consumer('work', { retry: { attempts: 2, delays: [10] } }).on('thing.made', (_, _tx, context) => {
          calls.push(`${context.attempt} ${context.postponements} ${context.isLastAttempt}`);
          throw calls.length <= 2 ? new RetryAfter(1) : new Error('no');
        });
        await shop.start();
        await publish(services, shop, ['a1']);
        await until(() => tenants.length === 2);
        expect(calls).to.deep.equal(['1 0 false', '1 1 false', '1 2 false', '2 0 false', '3 0 false', '4 0 true']);
        expect(tenants).to.deep.equal(['a', 'a']);
      }, transport),
    );
});

describe('A service with many consumers that track jobs', () => {
  it(
    'starts without a warning about listeners',
    withServices(async (services) => {
      const warnings: string[] = [];
      const note = ({ name }: Error) => warnings.push(name);
      const shop = services.open();
      for (let n = 0; n < 12; n += 1) shop.consumer(`work${n}`, { trackJobs: true }).on('thing.made', () => n);
      process.on('warning', note);
      try {
        await shop.start();
        await publish(services, shop, ['a1']);
        expect(await shop.getJob({ consumer: 'work11', eventId: 'a1', waitMs: 60_000 })).to.include({ result: 11 });
      } finally {
        process.off('warning', note);
      }
      expect(warnings).not.to.include('MaxListenersExceededWarning');
    }),
  );
});
