import { withChannel } from '@ordermill/eventing/testing';
import { eventually, mainOf, startProgram } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { inherit, previousRelease, type ServerUrls } from './dumps.js';
import {
  createEffects,
  createTransport,
  day,
  halfDoneHandlers,
  invoices,
  jobs,
  leaveWork,
  timersFor,
  untilHandled,
  untilNextRun,
  valuesOf,
  waitingWork,
} from './library-scenarios.js';
import {
  current,
  type Hold,
  startBilling,
  startDepot,
  startJobQueue,
  startWorker,
  stopServices,
  type Transport,
  type Worker,
} from './library-services.js';
import { redrive } from './shop.js';
import { useServers } from './support.js';

describe('createEventing after an update', () => {
  const servers = useServers();

  describe('of a service', () => {
    let pool: pg.Pool;

    beforeEach(() => {
      pool = new pg.Pool({ connectionString: servers.databaseUrl, max: 20 });
    });
    afterEach(async () => {
      await stopServices();
      await pool.end();
    });

    it('refuses a replay of events that 0.2.0 may have forgotten, also when the update raises the retention', async () => {
      await inherit(invoices, '0.2.0', { databaseUrl: servers.databaseUrl });
      const { eventing } = await startBilling(current, pool, 'postgres', { inboxMs: 30 * day });
      const replay = (days: number) =>
        eventing.replay({ to: 'billing', types: ['invoice.created'], since: new Date(Date.now() - days * day) });
      expect(await replay(3).catch(String)).to.include('the inbox of billing has forgotten events up to');
      expect(await replay(31).catch(String)).to.include('the inbox of billing forgets events after 30 days');
      expect(await replay(1)).to.include({ sent: 4 });
    });

    for (const broker of ['RabbitMQ', 'PostgreSQL'])
      describe(`on ${broker}`, () => {
        // A dump has no messages of RabbitMQ, so these tests have to run the release.
        const tagFor = (release: string) => (broker === 'RabbitMQ' && release !== previousRelease ? ' @release' : '');
        let urls: ServerUrls;
        let hold: Hold;
        let workers: Worker[];
        /** The work that must be done by now. */
        let names: string[];

        beforeEach(() => {
          urls = broker === 'RabbitMQ' ? servers : { databaseUrl: servers.databaseUrl };
          hold = { prefix: undefined, failed: new Set() };
          workers = [];
          names = [];
        });

        const open = async (version: string, transport: Transport): Promise<Worker> => {
          const worker = await startWorker(version, pool, transport, hold);
          workers.push(worker);
          return worker;
        };
        const effects = (condition: string) => valuesOf(pool, `select subject from effects where ${condition} order by position`);
        const untilDone = () => eventually(async () => expect(await effects(`subject not like 'run %'`)).to.have.members(names));

        /** Cancels, replaces and moves the timers that were left for this version. */
        const changeTimers = async (worker: Worker, version: string): Promise<void> => {
          for (const { fate, consumer, key } of timersFor(version)) {
            const other = consumer ? undefined : 'mail';
            if (fate === 'cancelled') expect(await worker.cancel(key), key).to.equal(true);
            else names.push(await worker.schedule(key, fate === 'moved' ? other : consumer));
          }
        };

        /** Ordered events kept their order, the schedule ran once per second, cancelled timers are gone, and no instance reported an error. */
        const expectCleanHistory = async (): Promise<void> => {
          for (const isPostponed of [false, true]) {
            const isOwn = (name: string) => name.includes('ordered') && name.includes('postponed') === isPostponed;
            expect((await effects('true')).filter(isOwn)).to.deep.equal(names.filter(isOwn));
          }
          const runs = (await effects(`subject like 'run %'`)).map((name) => Date.parse(name.slice(4)));
          expect(runs).to.deep.equal(runs.map((_, index) => (runs[0] ?? 0) + index * 1_000));
          expect(
            await valuesOf(
              pool,
              `select key from (select key from eventing.timers union select key from eventing.jobs) timers where key like 'cancelled%'`,
            ),
          ).to.deep.equal([]);
          expect(workers.flatMap(({ errors }) => errors)).to.deep.equal([]);
        };

        for (const release of invoices.releases)
          it(`finishes the events, timers, retries and dead letters of ${release}${tagFor(release)}`, async () => {
            await inherit(invoices, release, urls);
            const { eventing } = await startBilling(current, pool, urls.brokerUrl ?? 'postgres');
            const options = [
              '--database',
              `billing=${urls.databaseUrl}`,
              '--broker',
              urls.brokerUrl ?? 'postgres',
              '--port',
              '0',
            ];
            await redrive(await startProgram(mainOf('operations'), {}, options).says(/(http:\S+)\/ops/));
            await untilHandled(pool, 'handled', 'parked', 'retried', 'unpublished', 'timer');
            await eventually(async () => expect(await eventing.status()).to.include({ attached: true, pending: 0 }));
          });

        it(`finishes the ordered events and the half-done handlers of dc502a1${tagFor('dc502a1')}`, async () => {
          await inherit(halfDoneHandlers, 'dc502a1', urls);
          await startDepot(current, pool, urls.brokerUrl);
          await untilHandled(pool, 'first handler', 'second handler', 'stock 1', 'stock 2', 'stock 3');
          expect(await valuesOf(pool, `select subject from effects where subject like 'stock%' order by position`)).to.deep.equal(
            ['stock 1', 'stock 2', 'stock 3'],
          );
        });

        for (const release of waitingWork.releases)
          it(`finishes every kind of waiting work that ${release} left when it stopped${tagFor(release)}`, async () => {
            const { transport, heldPrefix, held, early, unpublished } = await inherit(waitingWork, release, urls);
            names.push(...held, early, ...unpublished);

            // The held work fails once more, so that this version has to continue the old retries.
            hold.prefix = heldPrefix;
            const worker = await open(current, transport);
            await changeTimers(worker, current);
            await eventually(() => expect([...hold.failed]).to.include.members(held));
            hold.prefix = undefined;
            await worker.publish('trip.requested', early);
            await untilDone();
            await untilNextRun(pool);
            await expectCleanHistory();
          });

        it(`shares every kind of waiting work with ${previousRelease}, takes it over, and hands it back`, async () => {
          await pool.query(createEffects);
          const transport = createTransport(urls.brokerUrl);
          let earlier = await open(previousRelease, transport);
          for (const version of [current, previousRelease]) {
            const { held, early } = await leaveWork(pool, hold, earlier, version);

            // Both run, and both add work.
            const later = await open(version, transport);
            const shared: string[] = [];
            for (const [round, worker] of [later, earlier, later, earlier].entries())
              shared.push(...(await worker.addWork(`beside ${version} ${round}`)));
            await changeTimers(later, version);
            // The ordered events wait behind the held ones of their subjects.
            names.push(...shared.filter((name) => !name.includes('ordered')));
            await untilDone();

            // The later instance is alone, and finishes everything.
            await earlier.eventing.stop();
            hold.prefix = undefined;
            await later.publish('trip.requested', early);
            const unseen = await earlier.addWork(`unseen by ${version}`);
            names.push(...held, early, ...shared.filter((name) => name.includes('ordered')), ...unseen);
            await Promise.all([untilDone(), untilNextRun(pool)]);
            earlier = later;
          }
          await expectCleanHistory();
        });

        for (const release of jobs.releases)
          it(`keeps the groups, priorities, results, cancellations and repeating timers of ${release}${tagFor(release)}`, async () => {
            const { transport } = await inherit(jobs, release, urls);
            const queue = await startJobQueue(current, pool, transport, hold);
            expect(await queue.awaitJob('done')).to.deep.include({ state: 'done', result: { version: release } });
            expect(await queue.awaitJob('held-low')).to.deep.include({ state: 'done', result: { version: current } });
            expect(await queue.awaitJob('held-cancelled')).to.include({ state: 'cancelled' });
            await untilNextRun(pool);
            expect(await effects(`subject not like 'run %'`)).to.deep.equal(['done', 'held-high', 'held-medium', 'held-low']);
          });
      });

    it(`keeps refused and held events while ${previousRelease} publishes and deletes old events`, () =>
      withChannel(servers.brokerUrl, async (channel) => {
        const start = (version: string) => startBilling(version, pool, servers.brokerUrl);
        await pool.query(createEffects);
        const first = await start(current);
        const limits = { 'x-max-length': 1, 'x-overflow': 'reject-publish' };
        const { queue } = await channel.assertQueue('', { exclusive: true, arguments: limits });
        await channel.bindQueue(queue, 'ordermill.events', 'letter.written');
        channel.sendToQueue(queue, Buffer.from('fills the queue'));
        await channel.waitForConfirms();
        await first.publish('held', 'letter.written');
        await first.publish('held');
        await first.publish('other');
        await untilHandled(pool, 'other');
        await first.eventing.stop();

        await pool.query(`update eventing.event_log set appended_at = now() - interval '8 days'`);
        const old = await start(previousRelease);
        await old.publish('later');
        await untilHandled(pool, 'other', 'later');
        // Retention runs at each start.
        await old.eventing.stop();
        await old.eventing.start();
        await eventually(async () =>
          expect(await valuesOf(pool, 'select subject from eventing.event_log')).to.not.include('other'),
        );
        await old.eventing.stop();

        await channel.purgeQueue(queue);
        await start(current);
        await untilHandled(pool, 'other', 'later', 'held');
        expect(await channel.get(queue)).to.nested.include({ 'fields.routingKey': 'letter.written' });
      }));
  });
});
