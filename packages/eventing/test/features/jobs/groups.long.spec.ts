import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { type ConsumerOptions, InvalidValue, PermanentError, RetryAfter } from '../../../src/index.js';
import { countOf, gate, type Services, textOf, transports, writeEffect } from '../../support/services.js';
import { numbered, publish, type Shop, untilOneWaits, withServices } from './support.js';

const byTenant = { by: 'tenant' };

const open = (services: Services, options: ConsumerOptions, before: (text: string) => unknown = () => undefined): Shop => {
  const shop = services.open();
  shop.consumer('work', { ...options, transaction: true }).on('thing.made', async (event, tx) => {
    await before(textOf(event));
    await writeEffect(event, tx);
  });
  return shop;
};

/** Lets the jobs of `add` gather in PostgreSQL before the consumer sees them. */
const withBacklog = async (services: Services, shop: Shop, count: number, add: () => Promise<unknown>): Promise<void> => {
  // In this order, no claim from before the pause is still on its way.
  await shop.pause('work');
  await shop.start();
  await add();
  await until(async () => (await countOf(services, 'jobs')) === count);
  await shop.resume('work');
};

describe('Groups and priorities', () => {
  for (const transport of transports)
    it(
      `lets higher priorities go first, and groups of one priority take turns, ${transport}`,
      withServices(async (services) => {
        const shop = open(services, { concurrency: 1, prefetch: 1, group: byTenant, priorityBy: 'priority' });
        await withBacklog(services, shop, 11, async () => {
          await publish(services, shop, [...numbered('a', 4), 'b0', 'b1']);
          await publish(services, shop, ['c0'], { tenant: undefined, priority: 10 });
          await publish(services, shop, ['d0'], { tenant: undefined, priority: 'high' });
          await publish(services, shop, ['a5', 'a6'], { priority: '5' });
          await publish(services, shop, ['b9'], { priority: 9 });
        });
        expect((await services.effects(11)).join(' ')).to.equal('b9 a5 a6 a0 b0 c0 a1 b1 d0 a2 a3');
        expect(services.errors.all).to.deep.equal([]);
      }, transport),
    );

  it(
    'lets an urgent job go first that was stored while another was being sorted',
    withServices(async (services) => {
      const shop = open(services, { concurrency: 1, prefetch: 1, priorityBy: 'priority' });
      const holder = await services.pool.connect();
      try {
        await withBacklog(services, shop, 2, async () => {
          // The sorter needs this lock to open a lane.
          await holder.query(`begin; select pg_advisory_xact_lock(1868000007, hashtext('shop.work'))`);
          await publish(services, shop, ['a0']);
          await untilOneWaits(services);
          await publish(services, shop, ['b9'], { priority: 9 });
        });
        await holder.query('commit');
      } finally {
        holder.release(true);
      }
      expect(await services.effects(2)).to.deep.equal(['b9', 'a0']);
    }),
  );

  it(
    'limits the events and timers of a group across instances, and delays no other group',
    withServices(async (services) => {
      const end = gate();
      const seen = { running: 0, most: 0 };
      const handle = async (text: string) => {
        if (!text.startsWith('a')) return;
        seen.most = Math.max(seen.most, (seen.running += 1));
        await end.opened;
        await sleep(2);
        seen.running -= 1;
      };
      const [one, two] = [1, 2].map(() => open(services, { group: { ...byTenant, concurrency: 2 } }, handle)) as [Shop, Shop];
      await Promise.all([one.start(), two.start()]);
      await publish(services, one, numbered('a', 30));
      await until(() => seen.running === 2);
      const timer = { consumer: 'work', key: 'a', inMs: 0, type: 'thing.made', subject: 'a', data: { text: 'a timer' } };
      await services.database.transaction((tx) => two.schedule(tx, { ...timer, extensions: { tenant: 'a' } }));
      await until(async () => (await countOf(services, 'group_lanes where priority = 10')) === 1);
      await publish(services, two, numbered('b', 5));
      expect(await services.effects(5)).to.have.members(numbered('b', 5));
      end.open();
      const effects = await services.effects(36);
      expect(new Set(effects).size).to.equal(36);
      expect(effects.indexOf('a timer'), 'the timer passes the backlog').to.be.below(25);
      expect(seen.most).to.equal(2);
      // Empty lanes are deleted at their next check, a minute later.
      await until(async () => (await countOf(services, 'jobs')) === 0);
      await until(async () => {
        await services.pool.query(
          `update eventing.group_lanes set due = clock_timestamp(), checked_at = now() - interval '1 minute'`,
        );
        return (await countOf(services, 'group_lanes')) === 0;
      });
    }),
  );

  it(
    'keeps priorities and limits within a group while jobs arrive, also if REPEATABLE READ is the default',
    withServices(async (services) => {
      await services.pool.query(`alter database ${services.namespace} set default_transaction_isolation = 'repeatable read'`);
      (await services.pool.connect()).release(true);
      const seen = { running: 0, most: 0 };
      const handle = async () => {
        seen.most = Math.max(seen.most, (seen.running += 1));
        await sleep(2);
        seen.running -= 1;
      };
      const options = { group: { ...byTenant, concurrency: 1 }, priorityBy: 'priority' };
      const [one, two] = [open(services, options, handle), open(services, options, handle)];
      await Promise.all([one.start(), two.start()]);
      await publish(services, one, numbered('high', 30), { tenant: 'a', priority: 9 });
      await services.effects(1);
      await until(async () => (await countOf(services, 'jobs where priority is null')) === 0);
      for (const name of numbered('low', 15)) await publish(services, two, [name], { tenant: 'a' });
      expect((await services.effects(45)).slice(0, 30)).to.have.members(numbered('high', 30));
      expect(seen.most).to.equal(1);
    }),
  );

  it(
    "spaces retries by the group's rate limit, and follows a deploy that relaxes the limit",
    withServices(async (services) => {
      let calls = 0;
      const failOnce = () => ((calls += 1) === 1 ? Promise.reject(new Error('no')) : undefined);
      const limited = (perMs: number) =>
        open(services, { group: { ...byTenant, rateLimit: { max: 1, perMs } }, retry: { delays: [0] } }, failOnce);
      const strict = limited(3_600_000);
      await strict.start();
      await publish(services, strict, ['a1']);
      await until(async () => (await countOf(services, 'jobs where error is not null')) === 1);
      await until(
        async () => (await countOf(services, `group_lanes where priority = 0 and due > now() + interval '30 seconds'`)) === 1,
      );
      await strict.stop();
      expect(calls).to.equal(1);
      // A waiting lane is looked at once per minute.
      await services.pool.query('update eventing.group_lanes set due = now() where priority = 0');
      await limited(10).start();
      expect(await services.effects(1)).to.deep.equal(['a1']);
    }),
  );

  it(
    'finds a new job behind more sorted jobs than one statement passes',
    withServices(async (services) => {
      const shop = open(services, { priorityBy: 'priority' });
      await shop.prepare();
      await services.pool.query(`
        insert into eventing.jobs (consumer, due, event_id, type, subject, body, envelope, priority, group_key)
        select 'shop.work', now() - interval '1 hour', n, '', '', '', '{}', 0, 'without a lane' from generate_series(1, 10500) n`);
      await shop.start();
      await publish(services, shop, ['a']);
      expect(await services.effects(1)).to.deep.equal(['a']);
    }),
  );

  it(
    'spaces the claims of a group, and follows advance',
    withServices(async (services) => {
      const shop = open(services, { group: { ...byTenant, rateLimit: { max: 2, perMs: 7_200_000 } } });
      await shop.start();
      await publish(services, shop, [...numbered('a', 3), 'b0']);
      await shop.advance(3_000_000);
      expect(await services.effects()).to.have.members(['a0', 'b0']);
      await shop.advance(700_000);
      expect(await services.effects()).to.have.members(['a0', 'b0', 'a1']);
    }),
  );

  it(
    'does not hold a group for a retry, a postponement or a dead letter',
    withServices(async (services) => {
      const errors: Record<string, Error> = { a0: new Error('no'), a1: new RetryAfter(3_600_000), a2: new PermanentError('no') };
      const options = { group: { ...byTenant, concurrency: 1 }, retry: { attempts: 1, delays: [3_600_000] } };
      const shop = open(services, options, (text) => {
        const error = errors[text];
        errors[text] = undefined as never;
        if (error) throw error;
      });
      await shop.start();
      await publish(services, shop, numbered('a', 4));
      expect(await services.effects(1)).to.deep.equal(['a3']);
      expect(await services.deadLetters('shop.work', 1)).to.deep.equal(['a2 rejected']);
      await shop.advance(7_200_000);
      expect(await services.effects()).to.have.members(['a0', 'a1', 'a3']);
    }),
  );

  it(
    'makes each batch from one group, and counts it as one call',
    withServices(async (services) => {
      const shop = services.open();
      const batches: string[] = [];
      shop
        .consumer('work', { batchSize: 3, group: { ...byTenant, concurrency: 1 } })
        .onBatch('thing.made', (events) => batches.push(events.map(textOf).join()));
      await withBacklog(services, shop, 7, () => publish(services, shop, ['a0', 'b0', 'a1', 'a2', 'b1', 'a3', 'a4']));
      await shop.idle();
      expect(batches).to.have.members(['a0,a1,a2', 'b0,b1', 'a3,a4']);
    }),
  );

  it(
    'handles every job once when deploys turn the options on and off',
    withServices(async (services) => {
      const limited = { group: { by: 'subject', rateLimit: { max: 1, perMs: 3_600_000 } } };
      const [plain, grouped] = [open(services, {}), open(services, limited)];
      await plain.start();
      await plain.pause('work');
      await services.publish(plain, ['a1', 'a2', 'b1']);
      await plain.idle();
      await plain.stop();
      await grouped.start();
      await grouped.resume('work');
      expect(await services.effects(2)).to.have.members(['a1', 'b1']);
      await grouped.stop();
      await plain.start();
      await plain.idle();
      expect(await services.effects()).to.have.members(['a1', 'a2', 'b1']);
    }),
  );

  it(
    'sorts a backlog that is larger than one statement before it claims',
    withServices(async (services) => {
      const calls: string[] = [];
      const publisher = services.open({ subscribers: { 'shop.work': ['thing.made'] } });
      await publisher.start();
      await publish(services, publisher, numbered('a', 600));
      await publish(services, publisher, ['b0'], { priority: 1 });
      await until(async () => (await countOf(services, 'jobs')) === 601);
      await open(services, { concurrency: 1, priorityBy: 'priority' }, (text) => calls.push(text)).start();
      await until(() => calls.length >= 2);
      expect(calls.slice(0, 2)).to.deep.equal(['b0', 'a0']);
    }),
  );

  it(
    'names the field of an invalid option',
    withServices((services) => {
      const refused: Record<string, object> = {
        'group.by': { group: {} },
        'group.concurrency': { group: { ...byTenant, concurrency: 0 } },
        'group.rateLimit.perMs': { group: { ...byTenant, rateLimit: { max: 1 } } },
        'group: cannot be combined with ordered': { group: byTenant, ordered: true },
        'priorityBy: cannot be combined with ordered': { priorityBy: 'priority', ordered: true },
        'priorityBy: the name': { priorityBy: 'Priority' },
        'trackJobs.keepMs': { trackJobs: {} },
        'trackJobs: must be': { trackJobs: 'yes' },
      };
      for (const [message, options] of Object.entries(refused))
        expect(() => services.open().consumer('work', options)).to.throw(InvalidValue, message);
      return Promise.resolve();
    }),
  );
});
