import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import fc from 'fast-check';
import { countOf, expectWithin, gate, Services, textOf, writeEffect } from '../../support/services.js';
import { numbered, publish, withServices } from './support.js';

const job = fc.record({
  type: fc.constantFrom('thing.made', 'thing.made', 'thing.lost'),
  carrier: fc.constantFrom('north', 'north', 'south'),
  tenant: fc.constantFrom('acme', 'globex', 'initech'),
  subject: fc.option(fc.constant('shared'), { freq: 2, nil: undefined }),
  alwaysFails: fc.integer({ min: 0, max: 9 }).map((value) => value === 0),
});

const scenario = fc.record({
  instances: fc.constantFrom(1, 2),
  batchSize: fc.constantFrom(3, 7, 100),
  batchBy: fc.constantFrom([], ['tenant'], ['tenant', 'carrier']),
  patterns: fc.constantFrom(['thing.*'], ['thing.made', 'thing.lost']),
  groupConcurrency: fc.constantFrom(undefined, 1, 2),
  groupRateLimit: fc.constantFrom(undefined, { max: 1, perMs: 40 }),
  rateLimit: fc.constantFrom(undefined, undefined, { max: 1, perMs: 30 }, { max: 3, perMs: 90 }),
  jobs: fc.array(job, { minLength: 24, maxLength: 24 }),
});

const checkLimits = async (services: Services, seed: number): Promise<void> => {
  const [drawn] = fc.sample(fc.noBias(scenario), { seed, numRuns: 1 });
  if (!drawn) throw new Error('no scenario was drawn');
  const { batchSize, batchBy, groupConcurrency, groupRateLimit, rateLimit } = drawn;
  const jobs = drawn.jobs.map((one, n) => ({ ...one, text: `job-${n}` }));
  const calls: { jobs: typeof jobs; began: number; ended: number }[] = [];
  const group = { by: 'carrier', concurrency: groupConcurrency, rateLimit: groupRateLimit };
  // With a single attempt, a job would become a dead letter if waiting or splitting cost it one.
  const options = { batchSize, batchBy, group, rateLimit, retry: { attempts: 1, delays: [] } };
  // Across instances, a concurrency above 1 has a stated exception.
  const shops = Array.from({ length: groupConcurrency === 2 ? 1 : drawn.instances }, () => services.open());
  for (const shop of shops) {
    const consumer = shop.consumer('work', options);
    for (const pattern of drawn.patterns)
      consumer.onBatch(pattern, async (events, tx) => {
        const call = {
          jobs: jobs.filter(({ text }) => events.map(textOf).includes(text)),
          began: performance.now(),
          ended: Infinity,
        };
        calls.push(call);
        await sleep(15);
        call.ended = performance.now();
        if (call.jobs.some(({ alwaysFails }) => alwaysFails)) throw new Error('refused');
        for (const event of events) await writeEffect(event, tx);
      });
    await shop.start();
  }
  const events = jobs.map(({ type, subject, text, carrier, tenant }) => {
    return { type, subject: subject ?? text, data: { text }, extensions: { carrier, tenant } };
  });
  await services.database.transaction(async (tx) => shops[0]?.publish(tx, events));

  const healthy = jobs.filter(({ alwaysFails }) => !alwaysFails).map(({ text }) => text);
  await until(async () => (await services.effects()).length + (await countOf(services, 'dead_letters')) >= jobs.length);
  expect(await services.effects()).to.have.members(healthy);
  const startsOf = (some: typeof calls) => some.map(({ began }) => began);
  if (rateLimit) expectWithin(rateLimit, startsOf(calls));
  for (const carrier of ['north', 'south']) {
    const own = calls.filter((call) => call.jobs.some((one) => one.carrier === carrier));
    const atOnce = own.map(({ began }) => own.filter((other) => other.began <= began && began < other.ended).length);
    expect(Math.max(...atOnce), 'calls at once').to.be.at.most(groupConcurrency ?? Infinity);
    // The clocks of Node and PostgreSQL round differently.
    if (groupRateLimit) expectWithin({ max: 1, perMs: groupRateLimit.perMs - 2 }, startsOf(own));
  }
};

describe('The limits of a consumer whose claims need several handler calls', () => {
  for (const first of [1, 5, 9, 13, 17])
    it(`hold with drawn options and failures, for the seeds ${first} to ${first + 3}`, async function () {
      const check = async (seed: number) => {
        const services = await Services.create(this, 'on PostgreSQL');
        try {
          await checkLimits(services, seed);
          return [];
        } catch (error) {
          return [`seed ${seed}: ${String(error)}`];
        } finally {
          await services.close();
        }
      };
      const broken = await Promise.all([first, first + 1, first + 2, first + 3].map(check));
      expect(broken.flat()).to.deep.equal([]);
    });

  const group = { by: 'tenant', rateLimit: { max: 1, perMs: 3_600_000 } };

  it(
    'let other groups run while a failed batch waits, and continue to split it on another instance',
    withServices(async (services) => {
      const sizes: number[] = [];
      const failed = gate();
      const open = () => {
        const shop = services.open();
        shop.consumer('work', { group, concurrency: 1 }).onBatch('thing.made', async (events, tx) => {
          sizes.push(events.length);
          if (events.map(textOf).includes('a7')) throw (failed.open(), new Error('refused'));
          for (const event of events) await writeEffect(event, tx);
        });
        return shop;
      };
      const first = open();
      await first.start();
      await publish(services, first, numbered('a', 8));
      await failed.opened;
      await publish(services, first, ['b0']);
      expect(await services.effects(1)).to.deep.equal(['b0']);
      await first.stop();
      const second = open();
      await second.start();
      await second.advance(group.rateLimit.perMs + 60_000);
      expect(sizes).to.deep.equal([8, 1, 4]);
    }),
  );

  it(
    'give each handler without a transaction a turn of its own',
    withServices(async (services) => {
      const called: string[] = [];
      const shop = services.open();
      const consumer = shop.consumer('work', { group, transaction: false });
      consumer.on('thing.made', () => void called.push('first'));
      consumer.on('thing.*', () => void called.push('second'));
      await shop.start();
      await publish(services, shop, ['a0']);
      await shop.advance(60_000);
      expect(called).to.deep.equal(['first']);
      await shop.advance(group.rateLimit.perMs);
      expect(called).to.deep.equal(['first', 'second']);
      expect(services.errors.all).to.deep.equal([]);
    }),
  );

  it(
    'call all handlers of a timer whose first handler sets it again',
    withServices(async (services) => {
      const called: string[] = [];
      const shop = services.open();
      const timer = { consumer: 'work', key: 'a', type: 'thing.made', subject: 'a', data: {} };
      const consumer = shop.consumer('work', { group, transaction: false });
      consumer.on('thing.made', (_, { transaction }) => transaction((tx) => shop.schedule(tx, { ...timer, inMs: 86_400_000 })));
      consumer.on('thing.*', () => void called.push('second'));
      await shop.start();
      await services.database.transaction((tx) => shop.schedule(tx, { ...timer, inMs: 0 }));
      await shop.advance(60_000);
      expect(called).to.deep.equal(['second']);
    }),
  );

  it(
    'handle the jobs of a batch that has crashed one by one, each in its own turn',
    withServices(async (services) => {
      const sizes: number[] = [];
      const shop = services.open();
      shop.consumer('work', { group }).onBatch('thing.made', (events) => void sizes.push(events.length));
      await shop.start();
      await publish(services, shop, ['a9']);
      await shop.advance(60_000);
      await publish(services, shop, numbered('a', 3));
      await until(async () => (await countOf(services, 'jobs where priority is not null')) === 3);
      // The jobs now have an expired claim, and are counted as if they had been running during an earlier crash too.
      await services.pool.query(`
        update eventing.jobs set claim = gen_random_uuid(), claimed_until = now() - interval '1 minute';
        create function count_crash() returns trigger language plpgsql as 'begin new.tries := 2; return new; end';
        create function has_run() returns boolean language sql as 'select count(*) < 3 from eventing.jobs';
        create trigger count_crash before insert on eventing.tries for each row when (not public.has_run()) execute function count_crash()`);
      await shop.advance(3 * group.rateLimit.perMs);
      expect(sizes).to.deep.equal([1, 1, 1, 1]);
    }),
  );

  it(
    "use a group's whole concurrency although all its jobs fit into one turn",
    withServices(async (services) => {
      const allRun = gate();
      let calls = 0;
      const shop = services.open();
      const options = { group: { by: 'carrier', concurrency: 3 }, batchBy: ['tenant'] };
      shop.consumer('work', options).onBatch('thing.made', async (events, tx) => {
        calls += 1;
        if (calls === 3) allRun.open();
        await allRun.opened;
        for (const event of events) await writeEffect(event, tx);
      });
      await shop.start();
      await publish(services, shop, ['a0', 'b0', 'c0'], { carrier: 'north' });
      expect(await services.effects(3)).to.have.members(['a0', 'b0', 'c0']);
    }),
  );
});
