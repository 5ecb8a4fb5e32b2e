import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { type CloudEvent, PermanentError } from '../../../src/index.js';
import { planReplay } from '../../../src/features/replays/replay.js';
import { listReplays, storeReplay } from '../../../src/features/replays/replay-rows.js';
import { removeConsumer } from '../../../src/features.js';
import { findRoute } from '../../../src/features/replays/recipients.js';
import { countOf, Services, subjects, textOf, transports, writeEffect } from '../../support/services.js';
import { TestLog } from '../../support/test-log.js';

const day = 86_400_000;
const ago = (ms: number): Date => new Date(Date.now() - ms);
const request = { to: 'search.index', since: ago(day), types: ['thing.made'] };
const numbered = (subject: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${subject}${n}`);
const errorOf = (replaying: Promise<unknown>): Promise<string> => replaying.then(() => 'no error', String);

type Options = Parameters<Services['open']>[0];

describe('replay', () => {
  const created: Services[] = [];
  const create = async (...args: Parameters<typeof Services.create>): Promise<Services> => {
    const services = await Services.create(...args);
    created.push(services);
    return services;
  };
  afterEach(() => Promise.all(created.splice(0).map((services) => services.close())));

  /** A service that has published these events before they had a consumer. */
  const shopWith = async (services: Services, texts: readonly string[], options?: Options) => {
    const shop = services.open({ reportUnrouted: false, ...options });
    await shop.start();
    await services.publish(shop, texts);
    await until(async () => (await shop.status()).pending === 0);
    return shop;
  };

  const startSearch = async (services: Services, options?: Options) => {
    const search = services.open({ service: 'search', ...options });
    search.consumer('index', { concurrency: 1, prefetch: 1 }).on('thing.made', writeEffect);
    await search.start();
    return search;
  };

  const untilReplay = async (services: Services, error: RegExp) => {
    const read = () => listReplays(services.database, 'shop', 10);
    await until(async () => (await read()).some((replay) => error.test(replay.error ?? '')));
    return read();
  };

  for (const transport of transports) {
    it(`gives one consumer the chosen events once, in order, with their extensions and its own retries ${transport}`, async function () {
      const services = await create(this, transport);
      const texts = numbered('a', 10);
      const shop = await shopWith(services, [...texts, 'bad1'], { extensions: () => ({ tenant: 'acme' }) });
      await services.publish(shop, ['other1'], 'thing.lost');
      await until(async () => (await shop.status()).pending === 0);
      const search = services.open({ service: 'search' });
      const [others, tenants]: [string[], Set<unknown>] = [[], new Set()];
      search.on('thing.*', (event) => others.push(textOf(event)));
      search
        .consumer('index', { ordered: true, retry: { attempts: 1, delays: [10] } })
        .on('thing.*', (event, tx, { attempt }) => {
          tenants.add(event['tenant']);
          if (textOf(event) === 'bad1') throw new PermanentError('bad');
          if (textOf(event) === 'a3' && attempt === 1) throw new Error('not yet');
          return writeEffect(event, tx);
        });
      await search.start();

      const { rows } = await services.pool.query<{ oldest: Date }>('select min(time) as oldest from eventing.event_log');
      expect(await shop.replay(request)).to.deep.equal({ sent: 11, ...rows[0] });
      expect(await services.deadLetters('search.index', 1)).to.deep.equal(['bad rejected']);
      await shop.replay(request);
      await services.publish(shop, ['a999']);
      expect(await services.effects(11)).to.deep.equal([...texts, 'a999']);
      await until(() => others.length > 0);
      expect([others, [...tenants]]).to.deep.equal([['a999'], ['acme']]);
    });

    it(`sends the message that encode writes, and retries it for that consumer only ${transport}`, async function () {
      const services = await create(this, transport);
      const shop = await shopWith(services, ['a1'], {
        encode: (event) => ({ body: textOf(event), routingKey: 'legacy.made', properties: { headers: { unit: 'kg' } } }),
      });
      const search = services.open({ service: 'search' });
      search
        .consumer('index', {
          retry: { attempts: 1, delays: [10] },
          decode: ({ body, routingKey, properties: { messageId, headers } }) => ({
            id: messageId,
            type: 'made',
            data: { text: [body, routingKey, headers['unit']].join(' ') },
          }),
        })
        .on('legacy.*', (event, tx, { attempt }) =>
          attempt === 1 ? Promise.reject(new Error('not yet')) : writeEffect(event, tx),
        );
      search.consumer('others').on('thing.lost', writeEffect);
      await search.start();
      expect(await shop.replay(request)).to.include({ sent: 1 });
      expect(await services.effects(1)).to.deep.equal(['a1 legacy.made kg']);
      expect(await errorOf(shop.replay({ ...request, to: 'search.others' }))).to.include('has no handler for "thing.made"');
      expect(await errorOf(shop.replay({ ...request, to: 'nobody' }))).to.match(/^InvalidValue: to: .*"nobody".*search.index/);
    });
  }

  it('keeps the queue of a paused consumer short, and goes on in the next instance, on every transport', async function () {
    const all = await Promise.all(transports.map((transport) => create(this, transport)));
    const texts = subjects(120);
    await Promise.all(
      all.map(async (services) => {
        const shop = await shopWith(services, texts);
        const search = await startSearch(services);
        await search.pause('index');
        const stopped = errorOf(shop.replay(request));
        const [replay] = await untilReplay(services, /Events are waiting in the queue of search.index/);
        expect(replay).to.include({ status: 'running', sent: 100, total: 120 });
        await services.publish(shop, ['new1']);
        await until(async () => (await shop.status()).pending === 0);
        await shop.stop();
        expect(await stopped).to.include('of 120 events. The replay continues when an instance of shop runs');

        await services.open().start();
        await search.resume('index');
        const effects = await services.effects(121);
        expect(effects).to.have.members([...texts, 'new1']);
        expect(effects.indexOf('new1')).to.be.below(effects.indexOf('s119-'));
        await until(async () => (await countOf(services, `replays where outcome = 'done' and sent = 120`)) === 1);
      }),
    );
  });

  // The count of a queue in the database ends at 2,000.
  for (const [transport, backlog] of [
    ['on RabbitMQ', 80],
    ['on PostgreSQL', 2_100],
  ] as const)
    it(`advances beside a steady backlog without flooding it, ${transport}`, async function () {
      const services = await create(this, transport);
      const shop = await shopWith(services, subjects(20));
      const search = services.open({ service: 'search' });
      let isSteady = true;
      // Each event that the consumer takes is replaced by a new one.
      search.consumer('index', { concurrency: 1, prefetch: 1 }).on('thing.*', async (event, tx) => {
        if (event.type === 'thing.made') await writeEffect(event, tx);
        else if (isSteady) await services.publish(shop, ['next-'], 'thing.seen');
        await tx.query('select pg_sleep(0.02)');
      });
      await search.start();
      await search.pause('index');
      await services.publish(shop, subjects(backlog, 'waiting'), 'thing.seen');
      await until(async () => (await shop.status()).pending === 0);
      const replaying = shop.replay(request);
      expect((await untilReplay(services, /Events are waiting/))[0]).to.include({ sent: 0 });
      await search.resume('index');
      expect(await replaying).to.include({ sent: 20 });
      isSteady = false;
      expect(await countOf(services, 'inbox')).to.be.at.least(30);
    });

  it('goes on after kill -9, and lets a second replay to the consumer wait', async function () {
    const services = await create(this, 'on PostgreSQL');
    const texts = subjects(105);
    const shop = await shopWith(services, texts);
    await shop.stop();
    const search = await startSearch(services);
    await search.pause('index');
    const program = `
      import { createEventing } from '@ordermill/eventing';
      import { fromPg } from '@ordermill/eventing/pg';
      import pg from 'pg';
      const database = fromPg(new pg.Pool({ connectionString: process.argv[1] }));
      const eventing = createEventing({ service: 'shop', namespace: process.argv[2], database, broker: 'postgres' });
      await eventing.start();
      await eventing.replay({ to: 'search.index', since: new Date(0), force: true, types: ['thing.made'] });`;
    const args = ['--input-type=module', '--eval', program, services.url, services.namespace];
    const child = spawn(process.execPath, args, { cwd: new URL('.', import.meta.url) });
    const exited = once(child, 'exit');
    await until(async () => (await countOf(services, 'jobs')) >= 100).finally(() => child.kill('SIGKILL'));
    await exited;
    await shop.start();
    const second = shop.replay(request);
    await until(async () => (await countOf(services, 'replays')) === 2);
    await services.pool.query('update eventing.replays set claimed_until = now() where claim is not null');
    await search.resume('index');
    expect(await second).to.include({ sent: 105 });
    const [later, first] = await listReplays(services.database, 'shop', 2);
    expect(first).to.include({ status: 'done', sent: 105 });
    expect(String(first?.finishedAt) <= String(later?.finishedAt)).to.equal(true);
    await search.idle();
    expect(await services.effects()).to.have.members(texts);
  });

  it('reaches consumers while services change to RabbitMQ, and one with its own database', async function () {
    const services = await create(this, 'on RabbitMQ');
    const elsewhere = await create(this, 'on RabbitMQ');
    const shop = await shopWith(services, ['a1']);
    const behind = await shopWith(services, ['b1'], { service: 'stock', broker: 'postgres' });
    await startSearch(services, { broker: 'postgres' });
    await startSearch(services, { service: 'ahead' });
    await startSearch(elsewhere, { service: 'far', namespace: services.namespace });
    await shop.replay(request);
    await behind.replay({ ...request, to: 'ahead.index' });
    await shop.replay({ ...request, to: 'far.index' });
    expect(await services.effects(2)).to.have.members(['a1', 'b1']);
    expect(await elsewhere.effects(1)).to.deep.equal(['a1']);
    expect(await errorOf(behind.replay({ ...request, to: 'far.index' }))).to.include('there is no consumer "far.index"');
  });

  it('reaches a handler that the publisher does not list for a consumer with its own database', async function () {
    const services = await create(this, 'on RabbitMQ');
    const elsewhere = await create(this, 'on RabbitMQ');
    const shop = await shopWith(services, ['a1'], { subscribers: { 'search.index': ['thing.lost'] } });
    await startSearch(elsewhere, { namespace: services.namespace });
    await shop.replay(request);
    expect(await elsewhere.effects(1)).to.deep.equal(['a1']);
    expect(await errorOf(shop.replay({ ...request, to: 'search.indx' }))).to.include('there is no consumer "search.indx"');
  });

  it('waits while RabbitMQ refuses events for a full queue, and loses none', async function () {
    const services = await create(this, 'on RabbitMQ');
    const texts = numbered('a', 12);
    const shop = await shopWith(services, texts);
    await withChannel(services.broker ?? '', async (channel) => {
      const queue = `${services.namespace}.search.index`;
      await channel.assertQueue(queue, { arguments: { 'x-max-length': 4, 'x-overflow': 'reject-publish' } });
      const replaying = shop.replay(request);
      expect((await untilReplay(services, /is full/))[0]).to.include({ sent: 4 });
      const received: string[] = [];
      await channel.consume(queue, (message) => received.push(textOf(JSON.parse(String(message?.content)) as CloudEvent)), {
        noAck: true,
      });
      expect(await replaying).to.include({ sent: 12 });
      await until(() => received.includes('a11'));
      expect(received).to.deep.equal(texts);
    });
  });

  it('names the cause of a bad request', async function () {
    const services = await create(this, 'on PostgreSQL');
    const shop = await shopWith(services, ['a1']);
    const search = await startSearch(services);
    const bad: readonly (readonly [object, RegExp])[] = [
      [{ to: 'search.indx' }, /to: there is no consumer "search.indx".*search.index/],
      [{ to: undefined }, /to: must be/],
      [{ types: undefined }, /types: must be a list/],
      [{ types: [] }, /types: must be a list/],
      [{ types: ['thing.made', 'thing.lost'], force: true }, /types: search.index has no handler for "thing.lost"/],
      [{ types: ['thing.*'] }, /no handler for "thing.\*"/],
      [{ since: 'yesterday' }, /since: must be a Date/],
      [{ since: ago(-day) }, /since: is in the future/],
      [{ until: new Date() }, /until: is not an option/],
    ];
    for (const [change, message] of bad)
      expect(await errorOf(shop.replay({ ...request, ...change })))
        .to.match(message)
        .and.match(/^InvalidValue/);
    expect(await countOf(services, 'replays')).to.equal(0);
    expect(await search.replay({ ...request, to: 'index' })).to.deep.equal({ sent: 0, oldest: null });
    await shop.stop();
    expect(await errorOf(shop.replay(request))).to.include('Call start() before replay()');
  });

  /** Lets retention delete all inbox records of the service `search`. */
  const forgetAll = async (services: Services): Promise<void> => {
    await services.pool.query(`update eventing.inbox set handled_at = handled_at - interval '3 days'`);
    const search = await startSearch(services, { retention: { inboxMs: 2 * day } });
    await until(async () => (await countOf(services, 'inbox')) === 0);
    await search.stop();
  };

  it('goes by the inbox records that were deleted, and not by the present retention', async function () {
    const services = await create(this, 'on PostgreSQL');
    const shop = await shopWith(services, ['a1']);
    await services.pool.query(`update eventing.event_log set time = time - interval '3 days'`);
    const first = await startSearch(services, { retention: { inboxMs: 2 * day } });
    const lastWeek = { ...request, since: ago(7 * day) };
    const { oldest } = await shop.replay(lastWeek);
    expect(await services.effects(1)).to.deep.equal(['a1']);
    await first.stop();
    await forgetAll(services);

    const search = services.open({ service: 'search', retention: { inboxMs: 30 * day } });
    for (const name of ['index', 'titles']) search.consumer(name).on('thing.made', writeEffect);
    await search.start();
    for (const since of [lastWeek.since, oldest ?? new Date()])
      expect(await errorOf(shop.replay({ ...request, since })))
        .to.include(`InvalidValue: since: the inbox of search.index has forgotten events up to ${oldest?.toISOString()}`)
        .and.include('force');
    expect(await shop.replay({ ...request, since: new Date(Number(oldest) + 1) })).to.include({ sent: 0 });
    expect(await shop.replay({ ...lastWeek, to: 'search.titles' })).to.include({ sent: 1 });
    expect(await shop.replay({ ...lastWeek, force: true })).to.include({ sent: 1 });
    expect(await services.effects(3)).to.have.length(3);
  });

  it('fails when it has waited until the inbox has forgotten its events, unless it is forced', async function () {
    const services = await create(this, 'on PostgreSQL');
    const search = await startSearch(services);
    const shop = await shopWith(services, ['a1']);
    await services.effects(1);
    await Promise.all([shop.stop(), search.stop()]);
    for (const force of [false, true])
      await storeReplay(
        services.database,
        await planReplay(services.database, { service: 'shop' }, { ...request, force }),
        'ada',
      );
    await forgetAll(services);
    await shop.start();
    await until(async () => (await countOf(services, 'replays where outcome is null')) === 0);
    const [forced, late] = await listReplays(services.database, 'shop', 2);
    expect([forced?.sent, late?.sent, late?.status]).to.deep.equal([1, 0, 'failed']);
    expect(late?.error).to.match(/^since: the inbox of search.index has forgotten events up to .*force/);
  });

  it('ends when its consumer is removed', async function () {
    const services = await create(this, 'on PostgreSQL');
    const shop = await shopWith(services, subjects(120));
    const search = await startSearch(services);
    await search.stop();
    const replaying = errorOf(shop.replay(request));
    await until(async () => (await countOf(services, 'jobs')) === 100);
    await removeConsumer(services.database, 'search.index', { force: true });
    expect(await countOf(services, 'replays where outcome is null')).to.equal(0);
    expect(await replaying).to.include('An operator stopped the replay to search.index');
  });

  it('looks at the queue of its consumer without reading the timers that are only set', async function () {
    const services = await create(this, 'on PostgreSQL');
    const { pool, database, namespace } = services;
    await startSearch(services);
    await pool.query(`insert into eventing.jobs (consumer, service, key, due, event_id, type, subject, body, envelope)
      select 'search.index', 'search', n, now() + interval '1 day', n, 't', n, '', '{}' from generate_series(1, 5000) n; analyze eventing.jobs`);
    const plans: object[] = [];
    const query: typeof database.query = async (statement) => {
      plans.push(await database.query({ ...statement, text: `explain ${statement.text}` }));
      return database.query(statement);
    };
    const bus = { findQueue: async () => ({ waiting: 0 }) } as never;
    expect(await findRoute({ database: { query }, tables: undefined, namespace, bus }, 'search.index', 0)).to.nested.include({
      'route.waiting': 0,
    });
    expect(JSON.stringify(plans)).to.include('on jobs').and.not.include('Seq Scan on jobs');
  });

  it('tells a new version of a service to start before it replays to its new consumer', async function () {
    const services = await create(this, 'on PostgreSQL');
    await shopWith(services, ['a1']);
    const next = services.open();
    next.consumer('index').on('thing.made', writeEffect);
    for (const to of ['index', 'shop.index'])
      expect(await errorOf(next.replay({ ...request, to }))).to.include(
        `"${to}" has not started yet. Call start() before replay()`,
      );
    expect(await errorOf(next.replay({ ...request, to: 'shop.indx' }))).to.include('there is no consumer "shop.indx"');
    await next.start();
    expect(await next.replay({ ...request, to: 'index' })).to.include({ sent: 1 });
  });

  it('says what retention has deleted, and finds patterns and large events in a long shared log', async function () {
    const services = await create(this, 'on PostgreSQL');
    const shop = await shopWith(services, ['gone1', 'early1', 'a1']);
    const [deletedUntil, oldest] = [ago(9 * day), ago(2 * day)];
    const times = { gone: deletedUntil, early: ago(6 * day), a: oldest };
    for (const entry of Object.entries(times))
      await services.pool.query('update eventing.event_log set time = $2, appended_at = $2 where subject = $1', entry);
    await services.pool.query(`insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
      select 'other', n, 'thing.made', 1, n, now(), '{}', '{}' from generate_series(1, 45000) n`);
    const large = ['b1', 'b2', 'b3'].map((text) => ({
      type: 'thing.(big)',
      subject: 'b',
      data: { text, more: 'x'.repeat(700_000) },
    }));
    await services.database.transaction((tx) => shop.publish(tx, large));
    for (const type of ['thing', 'thing.made.twice', 'things.made']) await services.publish(shop, ['no1'], type);
    await until(async () => (await shop.status()).pending === 0);
    await shop.stop();
    shop.consumer('all').on('#', writeEffect);
    await shop.start();
    await until(async () => (await countOf(services, 'deleted_events')) === 1);
    const options = { to: 'shop.all', types: ['thing.*', 'thing.(big)'] };
    expect(await shop.replay({ ...options, since: ago(3 * day) })).to.deep.equal({ sent: 4, oldest });
    expect(await services.effects(4)).to.have.members(['a1', 'b1', 'b2', 'b3']);
    expect(await shop.replay({ ...options, since: ago(10 * day) })).to.deep.equal({ sent: 5, oldest: times.early, deletedUntil });
  });

  for (const hasDeleted of [true, false])
    it(`learns in the migration that an earlier release has deleted ${hasDeleted ? 'some' : 'no'} events`, async () => {
      const log = await TestLog.create();
      try {
        await log.createVersion2();
        for (const id of ['first', 'second']) await log.append(id);
        await log.sql(`insert into eventing.relays values ('shop', '1:1:', '1:1:', 0)`);
        if (hasDeleted) await log.sql(`delete from eventing.event_log where id = 'first'`);
        await log.migrate();
        expect(await log.sql('select service, until from eventing.deleted_events')).to.deep.equal(
          hasDeleted ? await log.sql('select service, appended_at as until from eventing.event_log') : [],
        );
      } finally {
        await log.close();
      }
    });
});
