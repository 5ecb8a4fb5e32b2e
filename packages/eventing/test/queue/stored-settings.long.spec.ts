import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { endLostTransactions } from '../../src/postgres/lost-instances.js';
import { tokensOf } from '../../src/postgres/rates.js';
import { countOf, gate, Services } from '../support/services.js';
import { settings, version } from './versions.js';

const day = 86_400_000;

describe('Instances that share a database', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
  });
  afterEach(() => services.close());

  it('keep a queue ordered while one of them declares it so, and use the schedule of the newest', async () => {
    await version(services, true, '0 1 * * *').start();
    await version(services, false, '0 2 * * *').start();
    expect(await settings(services)).to.deep.equal([1, '0 2 * * *']);
  });

  it('track jobs while one of them does, and store the other settings of the newest', async () => {
    const open = (trackJobs: boolean, delay: number) => {
      const instance = services.open();
      instance.consumer('work', { trackJobs, retry: { delays: [delay] } }).on('thing.made', () => undefined);
      return instance;
    };
    const stored = async () =>
      (await services.pool.query<object>('select delays, results_ms > 0 as tracks from eventing.consumers')).rows;
    await open(true, 1_000).start();
    await open(false, 2_000).start();
    expect(await stored()).to.deep.equal([{ delays: [2_000], tracks: true }]);
  });

  it('keep their own rate limit beside one with a shorter period', async () => {
    await services.open().prepare();
    const request = { begun: 0, agoMs: 0, held: 0, wanted: 5, least: 1, leaseMs: 0 };
    const slow = tokensOf(services.database, 'shop', 'slow', { max: 5, perMs: day });
    await slow({ ...request, begun: 5, agoMs: 1_000, wanted: 0 });
    expect(await tokensOf(services.database, 'shop', 'fast', { max: 5, perMs: 100 })(request)).to.include({ granted: 5 });
    expect(await slow(request)).to.include({ granted: 0 });
  });

  describe('when one has been silent for a minute', () => {
    const [begun, end] = [[] as string[], { open: (): void => undefined }];
    beforeEach(async () => {
      const { open, opened } = gate();
      [begun.length, end.open] = [0, open];
      const lost = services.open().on('thing.made', ({ subject }) => (begun.push(subject), opened));
      await lost.start();
      await services.publish(lost, ['a']);
      await until(() => begun.length === 1);
    });
    afterEach(() => end.open());
    const silence = (seconds: number) =>
      services.pool.query(`update eventing.instances set seen_at = now() - interval '${seconds} s'`);
    const transactions = async () =>
      (
        await services.pool.query(
          `select from pg_stat_activity where datname = current_database() and state = 'idle in transaction'`,
        )
      ).rowCount;

    it('end its transactions, but not before', async () => {
      await endLostTransactions(services.database, 'shop');
      expect(await transactions()).to.equal(1);
      await endLostTransactions(services.database, 'shop', 0);
      await until(async () => (await transactions()) === 0);
    });

    it('take a recent statement in one of its transactions for a heartbeat', async () => {
      await silence(61);
      await services.open().start();
      expect(await transactions()).to.equal(1);
      expect(await countOf(services, `instances where seen_at < now() - interval '30 s'`)).to.equal(0);
    });

    it('name its transactions if their role may not end them', async () => {
      const role = services.namespace;
      await services.pool.query(
        `create role ${role}; grant usage on schema eventing to ${role}; grant all on all tables in schema eventing to ${role}`,
      );
      const pool = new pg.Pool({ connectionString: services.url, options: `-c role=${role}` });
      const restricted = services.open({ database: fromPg(pool) });
      await silence(61);
      const { problems } = await restricted.start();
      await restricted.stop();
      await pool.end();
      expect(problems.find(({ code }) => code === 'lost_transactions')?.message).to.match(/pg_terminate_backend.*array\[\d+\]/);
    });
  });

  it('show a queue that nobody reads in the status of the service that fills it', async () => {
    const shop = services.open({
      subscribers: { maler: ['thing.made'], 'gone.stock': { patterns: ['thing.made'], ordered: true } },
    });
    const other = services.open({ service: 'other' });
    await Promise.all([shop.start(), other.start()]);
    await services.publish(shop, ['a']);
    await until(async () => (await countOf(services, 'jobs')) === 1);
    expect((await shop.status()).problems).to.deep.equal([]);
    for (const table of ['jobs', 'held_subjects'])
      await services.pool.query(`update eventing.${table} set due = due - interval '1 minute'`);
    const { problems } = await shop.status();
    expect(problems.map(({ code, message }) => `${code} ${message.split(' ').at(-1)}`)).to.have.members([
      'consumer_missing maler',
      'consumer_missing gone.stock',
    ]);
    expect((await other.status()).problems).to.deep.equal([]);
  });

  it('all follow `advance`, also those that were never started', async () => {
    const publisher = () => services.open({ database: fromPg(services.pool) });
    const [early, times] = [publisher(), [] as number[]];
    const worker = services.open().on('thing.made', ({ time }) => void times.push(Date.parse(time)));
    await worker.start();
    await worker.advance(10 * day);
    expect(early.now().getTime()).to.be.closeTo(worker.now().getTime(), 60_000);
    const [late, at] = [publisher(), new Date(worker.now().getTime() + day)];
    await services.database.transaction((tx) => late.schedule(tx, { key: 'a', at, type: 'thing.made', subject: 'a', data: {} }));
    await services.publish(publisher(), ['b']);
    await worker.advance(2 * day);
    expect(times.map((time) => Math.round((time - Date.now()) / day))).to.deep.equal([10, 11]);
  });
});
