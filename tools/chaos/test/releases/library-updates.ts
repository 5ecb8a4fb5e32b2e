import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { OperationsConsole, RabbitMqBroker } from '@ordermill/console';
import { eventually, lastRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { inherit, releasesOf, type ServerUrls } from './dumps.js';
import {
  createEffects,
  createTransport,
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
  type Transport,
  withPool,
  type Worker,
} from './library-services.js';
import { redrive } from './shop.js';
import type { Update } from './support.js';

/** A test for each scenario that the release has. No two of them use the same queue. */
export const libraryUpdatesFrom = (release: string): readonly Update[] => [
  ...(releasesOf(invoices).includes(release) ? [finishInvoices(release)] : []),
  ...(releasesOf(halfDoneHandlers).includes(release) ? [finishHandlers(release)] : []),
  ...(releasesOf(waitingWork).includes(release) ? [finishWaitingWork(release)] : []),
  ...(releasesOf(jobs).includes(release) ? [keepJobs(release)] : []),
  ...(release === lastRelease ? [shareWaitingWork()] : []),
];

const defineUpdate = (title: string, run: (pool: pg.Pool, urls: ServerUrls) => Promise<void>): Update => ({
  title,
  run: (urls) => withPool(urls.databaseUrl, (pool) => run(pool, urls)),
});

/** A dump names the broker on which it was written. */
const movedTo = ({ brokerUrl = 'postgres' }: ServerUrls, transport: Transport): Transport => ({
  ...transport,
  broker: brokerUrl,
});

const finishInvoices = (release: string) =>
  defineUpdate(`finishes the events, timers, retries and dead letters of ${release}`, async (pool, urls) => {
    await inherit(invoices, release, urls);
    const { eventing } = await startBilling(current, pool, urls.brokerUrl ?? 'postgres');
    await redriveInConsole(urls);
    await untilHandled(pool, 'handled', 'parked', 'retried', 'unpublished', 'timer');
    await eventually(async () => expect(await eventing.status()).to.include({ attached: true, pending: 0 }));
  });

const redriveInConsole = async ({ databaseUrl, brokerUrl }: ServerUrls): Promise<void> => {
  const operations = new OperationsConsole({
    databases: { billing: databaseUrl },
    broker: brokerUrl === undefined ? 'none' : new RabbitMqBroker([brokerUrl]),
    authenticate: () => ({ userId: 'ada', roles: ['admin'] }),
  });
  const server = createServer(operations.listener);
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await redrive(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  } finally {
    server.close();
    await operations.close();
  }
};

const finishHandlers = (release: string) =>
  defineUpdate(`finishes the ordered events and the half-done handlers of ${release}`, async (pool, urls) => {
    await inherit(halfDoneHandlers, release, urls);
    await startDepot(pool, urls.brokerUrl);
    await untilHandled(pool, 'first handler', 'second handler', 'stock 1', 'stock 2', 'stock 3');
    expect(await readEffects(pool, `subject like 'stock%'`)).to.deep.equal(['stock 1', 'stock 2', 'stock 3']);
  });

const finishWaitingWork = (release: string) =>
  defineUpdate(`finishes every kind of waiting work that ${release} left when it stopped`, async (pool, urls) => {
    const { hold, names, open, untilDone, changeTimers, expectCleanHistory } = trackWork(pool);
    const { transport, heldPrefix, held, early, unpublished } = await inherit(waitingWork, release, urls);
    names.push(...held, early, ...unpublished);

    // The held work fails once more, so that this version has to continue the old retries.
    hold.prefix = heldPrefix;
    const worker = await open(current, movedTo(urls, transport));
    await changeTimers(worker, current);
    await eventually(() => expect([...hold.failed]).to.include.members(held));
    hold.prefix = undefined;
    await worker.publish('trip.requested', early);
    await untilDone();
    await untilNextRun(pool);
    await expectCleanHistory();
  });

const shareWaitingWork = () =>
  defineUpdate(`shares every kind of waiting work with ${lastRelease}, takes it over, and hands it back`, async (pool, urls) => {
    const { hold, names, open, untilDone, changeTimers, expectCleanHistory } = trackWork(pool);
    await pool.query(createEffects);
    const transport = createTransport(urls.brokerUrl);
    let earlier = await open(lastRelease, transport);
    for (const version of [current, lastRelease]) {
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

const keepJobs = (release: string) =>
  defineUpdate(`keeps the groups, priorities, results, cancellations and repeating timers of ${release}`, async (pool, urls) => {
    const { transport } = await inherit(jobs, release, urls);
    const queue = await startJobQueue(current, pool, movedTo(urls, transport), { prefix: undefined, failed: new Set() });
    expect(await queue.awaitJob('done')).to.deep.include({ state: 'done', result: { version: release } });
    expect(await queue.awaitJob('held-low')).to.deep.include({ state: 'done', result: { version: current } });
    expect(await queue.awaitJob('held-cancelled')).to.include({ state: 'cancelled' });
    await untilNextRun(pool);
    expect(await readEffects(pool, `subject not like 'run %'`)).to.deep.equal(['done', 'held-high', 'held-medium', 'held-low']);
  });

const readEffects = (pool: pg.Pool, condition: string) =>
  valuesOf(pool, `select subject from effects where ${condition} order by position`);

/** Starts the workers of one test, and checks what they have done. */
const trackWork = (pool: pg.Pool) => {
  const hold: Hold = { prefix: undefined, failed: new Set() };
  const workers: Worker[] = [];
  /** The work that must be done by now. */
  const names: string[] = [];

  const open = async (version: string, transport: Transport): Promise<Worker> => {
    const worker = await startWorker(version, pool, transport, hold);
    workers.push(worker);
    return worker;
  };
  const untilDone = () =>
    eventually(async () => expect(await readEffects(pool, `subject not like 'run %'`)).to.have.members(names));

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
      expect((await readEffects(pool, 'true')).filter(isOwn)).to.deep.equal(names.filter(isOwn));
    }
    const runs = (await readEffects(pool, `subject like 'run %'`)).map((name) => Date.parse(name.slice(4)));
    expect(runs).to.deep.equal(runs.map((_, index) => (runs[0] ?? 0) + index * 1_000));
    expect(
      await valuesOf(
        pool,
        `select key from (select key from eventing.timers union select key from eventing.jobs) timers where key like 'cancelled%'`,
      ),
    ).to.deep.equal([]);
    expect(workers.flatMap(({ errors }) => errors)).to.deep.equal([]);
  };

  return { hold, names, open, untilDone, changeTimers, expectCleanHistory };
};
