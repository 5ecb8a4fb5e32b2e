import { randomUUID } from 'node:crypto';
import { operations as documented } from '@ordermill/contracts';
import { crashTestOperations, userOperations } from '@ordermill/contracts/internal';
import type { ActivityResponse, RedriveJob, StatusResponse } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { DeadLetterActions } from '../src/dead-letters/actions.js';
import { RabbitMqBroker } from '../src/rabbitmq/broker.js';
import { ServiceDatabase } from '../src/database/service-database.js';
import { brokenServer } from './support/broken-server.js';
import { sentOrder, startOperations } from './support/operated-service.js';

const day = 86_400_000;
const unavailable = ['payment', 'billing'];

describe('The operations API', () => {
  let system: Awaited<ReturnType<typeof startOperations>>;

  before(async () => {
    system = await startOperations();
  });
  afterEach(async () => {
    await system.database.query({ text: 'truncate eventing.dead_letters, eventing.operations, eventing.timers' });
  });
  after(() => system.close());

  /** Makes a dead letter that failed some days ago, and resolves with its event and id. */
  const park = async (n: number, daysAgo = 0) => {
    const event = sentOrder(n);
    await system.deliver(event);
    const [row] = await system.database.query<{ id: string }>({
      text: `update eventing.dead_letters set parked_at = $2, first_failed_at = $2 where event_id = $1
             returning 'voucher.' || letter_id as id`,
      values: [event.id, new Date(Date.now() - daysAgo * day)],
    });
    return { event, id: row?.id ?? '' };
  };
  const idsOf = async (query = '') => (await system.call('GET', `/dead-letters${query}`)).body.data.map(({ id }) => id);
  const audit = async () =>
    (await system.call('GET', '/audit')).body.data.map(({ actor, action, letterId }) => [actor, action, letterId]);
  const codeOf = async (...request: Parameters<typeof system.call>) => {
    const { status, body } = await system.call(...request);
    return [status, body['code']];
  };

  it('reports that a gateway which only forwards the status has not checked its links', async () => {
    const readGatewayProblems = async (headers: object) => {
      const answer = await fetch(`${system.url}/api/ops/status`, { headers: { authorization: 'admin', ...headers } });
      return ((await answer.json()) as StatusResponse).problems.filter(({ service }) => service === 'gateway');
    };
    expect(await readGatewayProblems({})).to.deep.equal([]);
    expect(await readGatewayProblems({ 'x-ordermill-has-docs': 'true' })).to.have.nested.property('[0].severity', 'error');
  });

  it('is for admins only', async () => {
    const { id } = await park(1);
    for (const [method, path] of [
      ['GET', ''],
      ['GET', '/dead-letters'],
      ['GET', '/dead-letters/groups'],
      ['GET', `/dead-letters/${id}`],
      ['POST', `/dead-letters/${id}/redrive`],
      ['DELETE', `/dead-letters/${id}`],
      ['POST', '/dead-letters/redrive'],
      ['POST', '/dead-letters/redrives'],
      ['POST', '/dead-letters/discard'],
      ['GET', '/queues'],
      ['GET', '/relay'],
      ['GET', '/problems'],
      ['GET', '/status'],
      ['GET', '/consumers'],
      ['GET', '/held-subjects'],
      ['GET', '/refused-events'],
      ['DELETE', '/refused-events/voucher/1'],
      ['GET', '/timers'],
      ['POST', '/timers/run'],
      ['POST', '/timers/cancel'],
      ['GET', '/sagas'],
      ['GET', '/sagas/voucher.signup'],
      ['GET', '/sagas/voucher.signup/details'],
      ['POST', '/sagas/voucher.signup/fail'],
      ['GET', '/schedules'],
      ['POST', '/schedules/run'],
      ['POST', '/consumers/voucher/pause'],
      ['POST', '/consumers/voucher/resume'],
      ['GET', '/replays'],
      ['POST', '/replays'],
      ['GET', '/audit'],
      ['GET', '/activity'],
      ['GET', '/projections'],
      ['POST', '/projections/thing/rebuild'],
      ['DELETE', '/projections/thing/rebuild'],
    ] as const) {
      expect((await system.call(method, path, undefined, '')).status, `${method} ${path}`).to.equal(401);
      expect((await system.call(method, path, undefined, 'user')).status, `${method} ${path}`).to.equal(403);
    }
    expect(await idsOf()).to.deep.equal([id]);
  });

  it('rejects invalid input', async () => {
    const { id } = await park(1);
    const status = async (...request: Parameters<typeof system.call>) => (await system.call(...request)).status;
    for (const path of [
      '/dead-letters?color=red',
      '/dead-letters?cursor=abc',
      '/dead-letters?service=unknown',
      '/timers?cursor=abc',
      '/audit?cursor=MV8x',
      '/dead-letters/1',
      `/dead-letters/${id.slice(0, -1)}0x`,
      '/activity?minutes=4',
      '/activity?minutes=1441',
      `/journeys/${'7'.repeat(2_001)}`,
    ])
      expect(await status('GET', path), path).to.equal(400);
    const unknown = 'voucher.00000000-0000-4000-8000-000000000000';
    expect(await status('GET', `/dead-letters/${unknown}`)).to.equal(404);
    expect(await status('GET', `/dead-letters/${id.replace('voucher', 'other')}`)).to.equal(404);
    expect(await status('DELETE', `/dead-letters/${unknown}`)).to.equal(404);
    expect(await status('POST', `/dead-letters/${unknown}/redrive`)).to.equal(404);
    expect(await status('POST', `/dead-letters/${id}/redrive`, { color: 'red' })).to.equal(400);
    for (const body of [{}, { limit: 5 }, { all: false }, { color: 'red' }, { all: true, limit: 0 }])
      expect(await status('POST', '/dead-letters/redrive', body)).to.equal(400);
    expect(await status('POST', '/dead-letters/discard', {})).to.equal(400);
    expect(await status('PUT', '/dead-letters')).to.equal(405);
    expect(await idsOf()).to.deep.equal([id]);
  });

  it('says that RabbitMQ is down when no service can be reached for that reason', async () => {
    const { deadLetters } = new RabbitMqBroker([`amqp://${brokenServer}`]);
    const databases = ['order', 'payment'].map((name) => new ServiceDatabase(name, `postgres://${brokenServer}/none`));
    const actions = new DeadLetterActions({ databases, letterStores: [deadLetters], redriveWindowMs: day });
    const failure = await actions.redriveMany({ limit: 1, dryRun: false, force: false }, 'ann').catch((error: unknown) => error);
    expect(failure).to.have.property('code', 'broker_unavailable');
  });

  it('lists dead letters by page and by condition', async () => {
    const letters = [await park(1, 3), await park(2, 2), await park(3, 1)].toReversed();
    const ids = letters.map(({ id }) => id);
    const first = await system.call('GET', '/dead-letters?limit=2');
    expect(first.body.data.map(({ id }) => id)).to.deep.equal(ids.slice(0, 2));
    expect(first.body.data[0]).to.include({ service: 'voucher', type: 'order.sent', reason: 'rejected', tries: 1 });
    const second = await system.call('GET', `/dead-letters?limit=2&cursor=${first.body.nextCursor}`);
    expect(second.body).to.deep.include({ nextCursor: null });
    expect(second.body.data.map(({ id }) => id)).to.deep.equal(ids.slice(2));
    expect(await idsOf(`?failedBefore=${new Date(Date.now() - 1.5 * day).toISOString()}`)).to.deep.equal(ids.slice(1));
    expect(await idsOf('?error=handler%20IS&type=order.sent&service=voucher')).to.deep.equal(ids);
    expect(await idsOf('?text=%222.00')).to.deep.equal([ids[1]]);
    expect(await idsOf('?reason=exhausted')).to.deep.equal([]);
  });

  it('groups dead letters whose errors differ in ids only', async () => {
    await park(1, 3);
    await park(2);
    const { body } = await system.call('GET', '/dead-letters/groups');
    expect(body.data).to.have.length(1);
    expect(body.data[0]).to.include({ service: 'voucher', type: 'order.sent', reason: 'rejected', count: 2 });
    expect(Date.parse(String(body.data[0]?.['firstFailedAt']))).to.be.closeTo(Date.now() - 3 * day, 60_000);
    const cause = String(body.data[0]?.['error']);
    expect(await idsOf(`?cause=${encodeURIComponent(cause)}`)).to.have.length(2);
    expect(await idsOf(`?cause=${encodeURIComponent(cause.slice(0, 10))}`)).to.deep.equal([]);
  });

  it('shows a dead letter with its message', async () => {
    const { event, id } = await park(7);
    const { status, body } = await system.call('GET', `/dead-letters/${id}`);
    expect(status).to.equal(200);
    expect(body).to.deep.include({ id, eventId: event.id, bodyEncoding: 'utf8', event });
    expect(JSON.parse(String(body['body']))).to.deep.equal(event);
    expect(body['stack']).to.match(/DomainError: the Handler is broken.*\n {4}at/);
  });

  it('rejects letters older than the redrive window, unless forced', async () => {
    const { id } = await park(1, 15);
    expect(await codeOf('POST', `/dead-letters/${id}/redrive`)).to.deep.equal([409, 'redrive_window_passed']);
    const counts = (await system.call('POST', '/dead-letters/redrive', { all: true })).body;
    expect(counts).to.include({ matched: 0, redriven: 0, remaining: 0, tooOld: 1 });
    expect(await audit()).to.deep.equal([]);
    expect((await system.call('POST', '/dead-letters/redrive', { all: true, force: true })).body).to.include({ redriven: 1 });
    await until(idsOf, ({ length }) => length > 0); // it fails again
  });

  it('discards one or many letters, and records the operator', async () => {
    const [one, two, three] = [await park(1), await park(2), await park(3)];
    expect(await system.call('DELETE', `/dead-letters/${two.id}`)).to.deep.equal({ status: 204, body: undefined });
    const filter = { error: 'broken', service: 'voucher' };
    const dry = await system.call('POST', '/dead-letters/discard', { ...filter, dryRun: true });
    expect(dry.body).to.include({ matched: 2, discarded: 0, remaining: 2 });
    const some = await system.call('POST', '/dead-letters/discard', { ...filter, limit: 1 });
    expect(some.body).to.include({ matched: 2, discarded: 1, remaining: 1 });
    expect(await idsOf()).to.deep.equal([three.id]);
    expect(await audit()).to.deep.equal([
      ['ann', 'discard', one.id],
      ['ann', 'discard', two.id],
    ]);
  });

  it('reports queues, relays and timers, and names services whose databases cannot be read', async () => {
    await park(1);
    const all = (await system.call('GET', '/queues')).body;
    expect(all).to.deep.include({ unavailable });
    expect(all.data).to.not.containSubset([{ service: 'payment' }]);
    const { data } = (await system.call('GET', '/queues?service=voucher')).body;
    expect(data).to.deep.equal([
      { service: 'voucher', queue: 'voucher', role: 'events', ready: 0, consumers: 1, inMemory: true },
      { service: 'voucher', queue: 'voucher.retry', role: 'retry', ready: 0, consumers: 0, inMemory: true },
      { service: 'voucher', queue: 'voucher.dlq', role: 'dead letters', ready: 1, consumers: 0, inDatabase: true },
    ]);
    const relays = (await system.call('GET', '/relay')).body;
    const idle = { leading: false, pending: 0, lagSeconds: 0 };
    expect(relays).to.deep.equal({
      data: [
        { service: 'voucher', ...idle },
        { service: 'shipping', ...idle },
      ],
      unavailable,
    });
    const journey = await system.call('GET', `/journeys/${randomUUID()}`);
    expect(journey.body).to.deep.include({ status: 503, detail: 'No answer from payment, billing. Try again in a moment.' });
    const add = (key: string, due: string, rounds: number, service = 'voucher') =>
      system.database.query({
        text: `insert into eventing.timers (key, id, due, type, subject, metadata, rounds, service)
               values ($1, gen_random_uuid(), $2::timestamptz, 't', 's', '{}', $3, $4)`,
        values: [key, due, rounds, service],
      });
    const soon = new Date(Date.now() + 3_600_000).toISOString();
    await Promise.all([add('a', soon, 0), add('b', '2026-01-01', 2), add('c', 'infinity', 9), add('a', soon, 0, 'shipping')]);
    const first = await system.call('GET', '/timers?limit=2');
    const second = await system.call('GET', `/timers?limit=2&cursor=${first.body.nextCursor}`);
    const timers = [...first.body.data, ...second.body.data];
    expect(timers.map(({ key, service }) => [key, service])).to.deep.equal([
      ['b', 'voucher'],
      ['a', 'shipping'],
      ['a', 'voucher'],
      ['c', 'voucher'],
    ]);
    expect(timers.at(-1)).to.include({ due: '9999-12-31T23:59:59.999Z' });
    expect(second.body.nextCursor).to.equal(null);
    const failing = await system.call('GET', '/timers?failing=true');
    expect(failing.body.data.map(({ key }) => key)).to.deep.equal(['b', 'c']);
    expect(first.body['totals']).to.deep.equal([
      { service: 'voucher', waiting: 3, overdue: 1, failing: 2, nextDue: '2026-01-01T00:00:00.000Z' },
      { service: 'shipping', waiting: 1, overdue: 0, failing: 0, nextDue: soon },
    ]);
  });

  it('requests and cancels rebuilds of projections', async () => {
    const idle = { service: 'voucher', name: 'thing', category: 'thing', view: 'things', rebuild: null };
    expect((await system.call('GET', '/projections')).body).to.deep.equal({ data: [idle], unavailable: ['payment', 'billing'] });
    expect(await codeOf('DELETE', '/projections/thing/rebuild')).to.deep.equal([409, 'rebuild_not_running']);
    const { status, body } = await system.call('POST', '/projections/thing/rebuild');
    expect(status).to.equal(202);
    expect(body['rebuild']).to.include({ status: 'waiting', requestedBy: 'ann', eventsRead: 0, startedAt: null });
    expect(await system.call('POST', '/projections/thing/rebuild', {})).to.deep.equal({ status: 202, body });
    const cancelled = await system.call('DELETE', '/projections/thing/rebuild');
    expect(cancelled.body['rebuild']).to.include({ status: 'cancelling' });
    expect(await codeOf('POST', '/projections/thing/rebuild')).to.deep.equal([409, 'rebuild_cancelling']);
    // The payment service, which is away, may have a projection of this name.
    expect(await codeOf('POST', '/projections/lost/rebuild')).to.deep.equal([503, 'service_unavailable']);
    expect(await codeOf('POST', '/projections/lost/rebuild?service=voucher')).to.deep.equal([404, 'projection_not_found']);
    expect(await codeOf('POST', '/projections/thing/rebuild', { color: 'red' })).to.deep.equal([400, 'invalid_request']);
  });

  it('counts handled messages in buckets, with their latency and tries', async () => {
    const minute = Math.floor(Date.now() / 60_000) * 60;
    const add = (minutesAgo: number, latency: string, tries = 1) =>
      system.database.query({
        text: `insert into eventing.inbox (source, id, handled_at, event_time, tries)
               select '/order', gen_random_uuid(), at, at - $2::interval, $3 from to_timestamp($1) at`,
        values: [minute - minutesAgo * 60, latency, tries],
      });
    for (let n = 0; n < 19; n += 1) await add(10, '100 milliseconds');
    await add(10, '20 seconds', 4);
    await add(90, '1 second');
    await system.database.query({
      text: `insert into eventing.samples (consumer, at, service, pending, lag_seconds, failed, dead_letters, unrouted)
             values ('voucher', now(), 'voucher', 5, 1, 0, 0, 0)`,
    });
    const activity = async (minutes: number, service = 'voucher') => {
      const { body } = await system.call('GET', `/activity?minutes=${minutes}&service=${service}`);
      return body.data[0] as unknown as ActivityResponse;
    };
    const { stepSeconds, now, buckets } = await activity(60);
    expect([stepSeconds, buckets.length]).to.deep.equal([60, 61]);
    expect(now).to.deep.equal({ pending: 0, lagSeconds: 0, waiting: 0 });
    const [busy, ...others] = buckets.filter(({ handled }) => handled > 0);
    expect(others).to.deep.equal([]);
    expect(busy).to.include({ handled: 20, retried: 1 });
    expect(busy?.p50Ms).to.be.closeTo(100, 3);
    expect(busy?.p95Ms).to.be.closeTo(100, 3);
    expect(buckets.map(({ pending }) => pending)).to.include(5);
    expect((await activity(60, 'shipping')).buckets.map(({ pending }) => pending)).to.not.include(5);
    const lastDay = await activity(1_440);
    expect([lastDay.stepSeconds, lastDay.buckets.length]).to.deep.equal([1_200, 73]);
    expect(lastDay.buckets.reduce((sum, { handled }) => sum + handled, 0)).to.equal(21);
  });

  it('stores ids and types that PostgreSQL rejects', async () => {
    await system.deliver({ ...sentOrder(1), id: 'half \ud800 a pair' });
    const { body } = await system.call('POST', '/dead-letters/discard', { service: 'voucher' });
    expect(body).to.include({ discarded: 1 });
    const [entry] = (await system.call('GET', '/audit')).body.data;
    expect(entry).to.include({ eventId: 'half \ufffd a pair' });
  });

  it('redrives letters in a job, and counts those that fail again', async () => {
    // A job leaves out letters that failed in the millisecond of its start.
    for (let n = 0; n < 3; n += 1) await park(n, 1 / 24);
    const { status, body } = await system.call('POST', '/dead-letters/redrives', { type: 'order.sent' });
    expect([status, body['total']]).to.deep.equal([202, 3]);
    const readJob = async () =>
      (await system.call('GET', `/dead-letters/redrives/${String(body['id'])}`)).body as unknown as RedriveJob;
    const job = await until(readJob, (read) => read.status === 'done' && read.failedAgain === 3);
    expect(job).to.include({ sent: 3, failedAgain: 3, actor: 'ann', error: null });
    expect(await codeOf('GET', `/dead-letters/redrives/${randomUUID()}`)).to.deep.equal([404, 'redrive_not_found']);
    expect(await codeOf('GET', '/dead-letters/redrives/unknown')).to.deep.equal([400, 'invalid_id']);
  });

  it('redrives letters, also with corrected data and at a rate', async () => {
    const [one, two, three] = [await park(1), await park(2), await park(3)];
    const counts = (await system.call('POST', '/dead-letters/redrive', { all: true, dryRun: true })).body;
    expect(counts).to.include({ matched: 3, redriven: 0 });
    expect(await idsOf()).to.have.length(3);
    system.repair();

    expect(await codeOf('POST', `/dead-letters/${one.id}/redrive`, { body: {} })).to.deep.equal([400, 'invalid_event']);
    const edited = { ...one.event, data: { ...(one.event.data as object), amount: '42.00', n: 42 } };
    const answer = await system.call('POST', `/dead-letters/${one.id}/redrive`, { body: edited });
    expect(answer).to.deep.equal({ status: 200, body: { id: one.id, status: 'redriven' } });

    const began = performance.now();
    const some = await system.call('POST', '/dead-letters/redrive', { all: true, ratePerSecond: 1 });
    expect(some.body).to.include({ matched: 2, redriven: 1, remaining: 1, tooOld: 0 });
    expect(performance.now() - began).to.be.at.least(990);
    await system.call('POST', '/dead-letters/redrive', { all: true });

    const handled = await system.handled.count(3);
    expect(handled.map(({ id, data }) => [id, (data as { n: number }).n])).to.deep.equal([
      [one.event.id, 42],
      [two.event.id, 2],
      [three.event.id, 3],
    ]);
    await until(idsOf, ({ length }) => length === 0);
    expect(await audit()).to.deep.equal([
      ['ann', 'redrive', three.id],
      ['ann', 'redrive', two.id],
      ['ann', 'edit', one.id],
    ]);
  });
});

describe('The operations API in read-only mode', () => {
  it('changes nothing', async () => {
    const other = await startOperations({ readOnly: true });
    try {
      await other.deliver(sentOrder(1));
      const [letter] = (await other.call('GET', '/dead-letters')).body.data;
      for (const [method, path, body] of [
        ['POST', `/dead-letters/${String(letter?.['id'])}/redrive`, {}],
        ['DELETE', `/dead-letters/${String(letter?.['id'])}`, undefined],
        ['POST', '/dead-letters/redrive', { all: true }],
        ['POST', '/dead-letters/redrives', { all: true }],
        ['POST', '/dead-letters/discard', { type: 'order.sent' }],
        ['POST', '/projections/thing/rebuild', {}],
        ['DELETE', '/refused-events/voucher/1', undefined],
      ] as const)
        expect((await other.call(method, path, body)).body['code'], path).to.equal('read_only');
      // The other two groups belong to @ordermill/operations.
      const changes = Object.entries(documented).filter(
        ([name, { method, path }]) =>
          method !== 'get' && path.startsWith('/api/ops/') && !(name in userOperations) && !(name in crashTestOperations),
      );
      expect(changes).to.have.length.of.at.least(18);
      for (const [name, { method, path, examples }] of changes) {
        const { params = {}, body } = Object.values(examples)[0] ?? {};
        const url = path.slice('/api/ops'.length).replaceAll(/\{(\w+)\}/g, (_match, key: string) => params[key] ?? '');
        const input = body as object | undefined;
        const withoutDryRun = input && 'dryRun' in input ? { ...input, dryRun: false } : input;
        expect((await other.call(method.toUpperCase(), url, withoutDryRun)).body['code'], name).to.equal('read_only');
      }
      expect((await other.call('POST', '/dead-letters/discard', { type: 'order.sent', dryRun: true })).body).to.include({
        matched: 1,
      });
      expect((await other.call('POST', '/dead-letters/redrive', { all: true, dryRun: true })).body).to.include({ matched: 1 });
      expect((await other.call('GET', '/dead-letters')).body.data).to.have.length(1);
      expect((await other.call('GET', '')).body).to.deep.equal({
        services: ['voucher', 'shipping', 'payment', 'billing'],
        namespace: 'ordermill',
        readOnly: true,
      });
    } finally {
      await other.close();
    }
  });
});
