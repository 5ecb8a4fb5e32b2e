import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { ConsumerOptions } from '../../../src/index.js';
import { countOf, expectWithin, gate, type Services, textOf, transports, writeEffect } from '../../support/services.js';
import { numbered, publish, type Shop, withServices } from './support.js';

const hourly = { max: 1, perMs: 3_600_000 };

const open = (services: Services, options: ConsumerOptions, before: (text: string) => unknown = () => undefined): Shop => {
  const shop = services.open();
  shop.consumer('work', { ...options, transaction: true }).on('thing.made', async (event, tx) => {
    await before(textOf(event));
    await writeEffect(event, tx);
  });
  return shop;
};

const countClaimed = (services: Services) => countOf(services, `jobs where consumer = 'shop.work' and claimed_until > now()`);

describe('The claims of a consumer with groups or priorities', () => {
  for (const transport of transports.slice(1))
    it(
      `leave the backlog of a busy subject in the queue, where an urgent job passes it, ${transport}`,
      withServices(async (services) => {
        const end = gate();
        const options = { concurrency: 2, prefetch: 2, priorityBy: 'priority' };
        const shop = open(services, options, (text) => text === 'a0' && end.opened);
        await shop.start();
        await services.publish(shop, [...numbered('a', 20), 'b0']);
        expect(await services.effects(1)).to.deep.equal(['b0']);
        const urgent = { type: 'thing.made', subject: 'a', data: { text: 'urgent' }, extensions: { priority: 9 } };
        await services.database.transaction((tx) => shop.publish(tx, urgent));
        await until(async () => (await countOf(services, 'jobs where priority = 9')) === 1);
        await until(async () => (await countClaimed(services)) === 1);
        end.open();
        expect(await services.effects(22)).to.deep.equal(['b0', 'a0', 'urgent', ...numbered('a', 20).slice(1)]);
      }, transport),
    );

  it(
    'sort new jobs, and leave timers to an idle worker, while all slots are busy',
    withServices(async (services) => {
      const end = gate();
      const options = { concurrency: 1, group: { by: 'tenant' } };
      const busy = open(services, options, () => end.opened);
      await busy.start();
      await publish(services, busy, ['a0']);
      await until(async () => (await countClaimed(services)) === 1);
      await publish(services, busy, ['b0']);
      const timer = { consumer: 'work', key: 'c', inMs: 0, type: 'thing.made', subject: 'c', data: { text: 'timer' } };
      await services.database.transaction((tx) => busy.schedule(tx, timer));
      await until(async () => (await countOf(services, 'jobs where priority is not null')) === 3);
      await open(services, options).start();
      expect(await services.effects(2)).to.have.members(['b0', 'timer']);
      end.open();
    }),
  );

  it(
    'return all jobs but one to the queue while another consumer uses all transactions',
    withServices(async (services) => {
      const end = gate();
      const shop = services.open({ maxTransactions: 1 });
      const began = gate();
      shop.consumer('reports').on('report.wanted', () => (began.open(), end.opened));
      shop.consumer('work', { group: { by: 'tenant' } }).on('thing.made', writeEffect);
      await shop.start();
      await services.publish(shop, ['r'], 'report.wanted');
      await began.opened;
      // All five are claimed only for a moment, which a poll could miss.
      await services.pool.query(`
        create table claimed (id uuid);
        create function note_claim() returns trigger language plpgsql as $$
          begin insert into public.claimed values (new.id); return null; end $$;
        create trigger note_claim after update of claim on eventing.jobs for each row
          when (new.claim is not null and new.consumer = 'shop.work') execute function note_claim()`);
      await publish(services, shop, numbered('a', 5));
      await until(async () => (await services.pool.query('select distinct id from claimed')).rowCount === 5);
      await until(async () => (await countClaimed(services)) === 1);
      end.open();
      expect(await services.effects(5)).to.have.members(numbered('a', 5));
      expect(services.errors.all).to.deep.equal([]);
    }),
  );

  it(
    "return all jobs but one to the queue while the consumer's rate limit is reached",
    withServices(async (services) => {
      const shop = open(services, { priorityBy: 'priority', rateLimit: hourly });
      await shop.start();
      await publish(services, shop, numbered('a', 5));
      await services.effects(1);
      await until(async () => (await countClaimed(services)) === 1);
      await shop.advance(4 * hourly.perMs + 60_000);
      expect(await services.effects()).to.have.members(numbered('a', 5));
    }),
  );

  it(
    "use none of a group's rate limit for cancelled and repeated jobs",
    withServices(async (services) => {
      const shop = open(services, { trackJobs: true, group: { by: 'tenant', rateLimit: hourly } });
      await shop.start();
      await publish(services, shop, ['a0']);
      await services.effects(1);
      await services.database.transaction((tx) => shop.cancelJob(tx, { consumer: 'work', eventId: 'b0' }));
      await publish(services, shop, ['a0', 'b0', 'b1'], { tenant: 'b' });
      expect(await services.effects(2)).to.deep.equal(['a0', 'b1']);
    }),
  );

  it(
    "space immediate retries by the group's rate limit, over two instances",
    withServices(async (services) => {
      const starts: number[] = [];
      const failTwice = () => {
        if (starts.push(performance.now()) <= 2) throw new Error('no');
      };
      const options = { retry: { attempts: 3, delays: [] }, group: { by: 'tenant', rateLimit: { max: 1, perMs: 62 } } };
      const [one, two] = [open(services, options, failTwice), open(services, options, failTwice)];
      await Promise.all([one.start(), two.start()]);
      await publish(services, one, numbered('a', 4));
      await services.effects(4);
      expect(starts).to.have.length(6);
      expectWithin({ max: 1, perMs: 60 }, starts);
    }),
  );

  it(
    "keep the spacing of a group's rate limit if the process is suspended just as a handler starts",
    withServices(async (services) => {
      const starts: number[] = [];
      const shop = open(services, { group: { by: 'tenant', rateLimit: { max: 1, perMs: 62 } } }, () => {
        if (starts.length % 2 === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 40);
        starts.push(performance.now());
      });
      await shop.start();
      await publish(services, shop, numbered('a', 6));
      await services.effects(6);
      expectWithin({ max: 1, perMs: 60 }, starts);
    }),
  );

  for (const [name, limit] of Object.entries({ concurrency: { concurrency: 1 }, rate: { rateLimit: { max: 1, perMs: 20 } } }))
    it(
      `let the timers and the events of a group take turns under its limit of ${name}`,
      withServices(async (services) => {
        const shop = open(services, { group: { by: 'tenant', ...limit } });
        await shop.start();
        await shop.pause('work');
        await publish(services, shop, numbered('a', 8));
        await services.database.transaction(async (tx) => {
          const timer = { consumer: 'work', inMs: 0, type: 'thing.made', data: { text: 'timer' }, extensions: { tenant: 'a' } };
          for (const key of numbered('t', 8)) await shop.schedule(tx, { ...timer, key, subject: key });
        });
        await until(async () => (await countOf(services, 'jobs where priority is not null')) === 16);
        await shop.resume('work');
        const firstHalf = (await services.effects(16)).slice(0, 8);
        expect(firstHalf.filter((text) => text === 'timer').length).to.be.within(3, 5);
      }),
    );

  it(
    'never include two copies of an id at the same time',
    withServices(async (services) => {
      const end = gate();
      const calls: string[] = [];
      const [one, two] = [services.open(), services.open()];
      for (const shop of [one, two])
        shop.consumer('work', { transaction: false, trackJobs: true }).on('thing.made', ({ id }) => {
          calls.push(id);
          return id === 'a0' && end.opened;
        });
      await Promise.all([one.start(), two.start()]);
      await publish(services, one, ['a0']);
      await until(() => calls.length === 1);
      const copy = { type: 'thing.made', eventId: 'a0', subject: 'another', data: {} };
      await services.database.transaction((tx) => two.publish(tx, copy));
      await publish(services, two, ['b0']);
      await until(() => calls.includes('b0'));
      end.open();
      await one.idle();
      expect(calls).to.deep.equal(['a0', 'b0']);
    }),
  );

  it(
    'report a grouping extension that no event has, once',
    withServices(async (services) => {
      const shop = open(services, { group: { by: 'tennant' } });
      shop.consumer('right', { group: { by: 'tenant' } }).on('thing.made', () => undefined);
      await shop.start();
      await publish(services, shop, numbered('a', 25));
      await shop.idle();
      expect(services.errors.all).to.have.length(1);
      expect(services.errors.all[0]).to.match(/shop\.work groups its jobs by "tennant".*of the last event: tenant/);
    }),
  );
});
