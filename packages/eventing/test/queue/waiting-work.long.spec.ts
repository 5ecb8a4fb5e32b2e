import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { PermanentError, RetryAfter } from '../../src/index.js';
import { countOf, gate, Services, subjects } from '../support/services.js';
import { forEveryKind, type Kind, kinds, type Rule } from './kinds.js';

const keepsCounting: Rule = async (services, kind) => {
  const calls: { attempt: number; time: string }[] = [];
  const version = (attempts: number) =>
    kind.open(services, { retry: { attempts, delays: [1_000, 10] } }, ['a'], (call) => {
      if (calls.push(call) === 4) throw new RetryAfter(10);
      if (calls.length < 6) throw new Error('not yet');
    });
  const [before, after] = [version(3), version(1)];
  await before.start();
  await kind.add(services, before, ['a']);
  await services.errors.count(1);
  await before.stop();
  await after.start();
  await until(() => calls.length === 6);
  expect(calls.map(({ attempt }) => attempt)).to.deep.equal([1, 2, 3, 4, 4, 5]);
  expect(new Set(calls.map(({ time }) => time)).size).to.equal(1);
};

/** What another instance does when it finds that a claim has expired. */
const takeOver = (services: Services, { table }: Kind, ms: number) =>
  services.pool.query(
    `update eventing.${table} set claim = gen_random_uuid(), ${table === 'held_subjects' ? 'due' : 'claimed_until'} = now() + interval '${ms} ms'
     where claim is not null`,
  );

describe('Every kind of waiting work', () => {
  it('keeps its time and counts its attempts forwards, also when a deploy lowers `attempts`', forEveryKind(keepsCounting));

  it('counts its attempts forwards on RabbitMQ', async function () {
    const services = await Services.create(this, 'on RabbitMQ');
    try {
      await keepsCounting(services, kinds['an event'] as Kind);
    } finally {
      await services.close();
    }
  });

  it(
    'counts a failure although its claim was lost, and so ends',
    forEveryKind(async (services, kind) => {
      const attempts: number[] = [];
      const instance = kind.open(services, { retry: { attempts: 1, delays: [10] } }, ['a'], async ({ attempt }) => {
        attempts.push(attempt);
        // The other claim lasts long enough for this failure to be stored first; otherwise the attempt would be repeated.
        await takeOver(services, kind, 1_500);
        throw new Error('no');
      });
      await instance.start();
      await kind.add(services, instance, ['a']);
      // A timer without a consumer never becomes a dead letter.
      if (kind.table === 'timers') await until(() => attempts.length >= 3);
      else expect(await services.deadLetters(kind.consumer, 1)).to.deep.equal(['a exhausted']);
      // After attempt 2, the job stays with the other worker. Attempt 3 ends the job even though its claim was lost too.
      expect(attempts.slice(0, kind.table === 'timers' ? 3 : undefined)).to.deep.equal([1, 2, 3]);
    }),
  );

  it(
    'stays with the worker that has taken it over, although the earlier worker fails for good',
    forEveryKind(async (services, kind) => {
      const [stale, fresh, calls] = [gate(), gate(), [] as string[]];
      const open = (handler: () => Promise<unknown>) => {
        const instance = kind.open(services, {}, ['a'], handler);
        return instance.start().then(() => instance);
      };
      const first = await open(async () => {
        calls.push('stale');
        await stale.opened;
        throw new PermanentError('no');
      });
      await kind.add(services, first, ['a']);
      await until(() => calls.length === 1);
      await takeOver(services, kind, 60_000);
      stale.open();
      await first.stop();
      const isLeft = `${kind.table} where claim is not null and rounds = 1 and (${kind.table === 'held_subjects' ? 'letter_id is null' : 'true'})`;
      expect([await countOf(services, isLeft), await countOf(services, 'dead_letters')]).to.deep.equal([1, 0]);
      await takeOver(services, kind, 0);
      const second = await open(async () => fresh.open());
      await fresh.opened;
      await second.idle();
      expect([
        await countOf(services, `${kind.table} where error is not null`),
        await countOf(services, 'dead_letters'),
      ]).to.deep.equal([0, 0]);
    }),
  );

  it(
    'leaves the slot to other work while another transaction holds its inbox record',
    forEveryKind(async (services, kind) => {
      const [begun, lost] = [[] as string[], gate()];
      const options = { concurrency: 1, prefetch: 1, retry: { attempts: 1, delays: [100] } };
      const first = kind.open(services, options, ['a', 'b'], ({ subject }) => (begun.push(subject), lost.opened));
      await first.start();
      await kind.add(services, first, ['a']);
      await until(() => begun.length === 1);
      // A stop claims nothing more, and waits for the handler with its transaction open.
      const stopping = first.stop({ timeoutMs: 60_000 });
      await takeOver(services, kind, 0);
      const second = kind.open(services, options, ['a', 'b'], ({ subject }) => void begun.push(subject));
      await second.start();
      expect((await services.errors.count(1))[0]).to.include('another transaction is still handling the event');
      await kind.add(services, second, ['b']);
      await until(() => begun.length === 2);
      lost.open();
      await stopping;
      await second.idle();
      expect([begun, await countOf(services, 'dead_letters')]).to.deep.equal([['a', 'b'], 0]);
    }),
  );
});

describe('A handler without a transaction', () => {
  it('leaves its slot to other events while another transaction holds its inbox record', async function () {
    const services = await Services.create(this, 'on PostgreSQL');
    const [shop, calls] = [services.open(), [] as string[]];
    shop.consumer('work', { transaction: false, concurrency: 1 }).on('thing.made', ({ subject }) => void calls.push(subject));
    await shop.start();
    await services.database.transaction(async (lost) => {
      await lost.query(`insert into eventing.inbox (service, source, id) values ('shop.work', '/shop', 'a')`);
      const events = ['a', 'b'].map((subject) => ({ type: 'thing.made', subject, eventId: subject, data: {} }));
      await services.database.transaction((tx) => shop.publish(tx, events));
      await until(() => calls.includes('b'));
    });
    await shop.idle();
    const letters = await countOf(services, 'dead_letters');
    await services.close();
    expect(letters).to.equal(0);
  });
});

describe('Timers and events that both wait', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
  });
  afterEach(() => services.close());

  for (const failing of ['timer', 'event'])
    for (const rateLimit of [undefined, { max: 2, perMs: 20 }])
      it(`each get a quarter of the calls while every ${failing} fails${rateLimit ? ', under a rate limit' : ''}`, async () => {
        const [calls, start] = [[] as string[], gate()];
        const shop = services.open({ concurrency: 2, prefetch: 100, rateLimit, retry: { delays: [60_000] } });
        shop.on('thing.made', async ({ source }) => {
          const kind = source === '/timers' ? 'timer' : 'event';
          await start.opened;
          calls.push(kind);
          if (kind === failing) throw new Error('no');
        });
        await shop.start();
        await services.publish(shop, subjects(40));
        await kinds['a timer without a consumer']?.add(services, shop, subjects(40, 't'));
        for (const table of ['jobs', 'timers'])
          await until(async () => (await countOf(services, `${table} where claim is not null`)) === 40);
        start.open();
        await until(() => calls.length >= 48);
        const timers = calls.slice(0, 48).filter((kind) => kind === 'timer');
        expect(timers.length, calls.join()).to.be.within(12, 36);
      });
});
