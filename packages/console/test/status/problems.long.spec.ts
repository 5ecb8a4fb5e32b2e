import type { SystemProblem } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { anyApplication } from '../../src/application.js';
import { nothingMissing } from '../../src/lost-events/missing-events.js';
import { LossChecker } from '../../src/lost-events/loss-checker.js';
import { listProblems, readProblems } from '../../src/status/problems.js';
import { ServiceDatabase } from '../../src/database/service-database.js';
import { stalledQueues } from '../../src/status/stalled-queues.js';
import type { TestConsole } from '../support/console.js';
import { openTeam, type Service, type Team } from '../support/team.js';

describe('The problems in the console', () => {
  let team: Team;
  let eventing: Service;
  let ops: TestConsole;
  let database: ServiceDatabase;
  let finish: (() => void) | undefined;

  before(async () => {
    team = await openTeam();
    eventing = await team.start((service) =>
      service.on('invoice.sent', () => new Promise<void>((resolve) => (finish = resolve))),
    );
    ops = await team.open();
    database = new ServiceDatabase('shipping', String(team.pool.options.connectionString));
  });
  afterEach(() => sinon.restore());
  after(async () => {
    finish?.();
    await database.close();
    await team.close();
  });

  it('include those that only an instance knows, for as long as they last', async () => {
    const slowHandlers = async () => (await ops.list<SystemProblem>('/problems')).filter(({ code }) => code === 'slow_handler');
    await team.inTransaction((tx) => eventing.publish(tx, { type: 'invoice.sent', subject: 'A-1', data: {} }));
    await until(() => finish !== undefined);
    const now = performance.now.bind(performance);
    sinon.stub(performance, 'now').callsFake(() => now() + 61_000);
    await until(async () => (await slowHandlers()).length > 0);
    const [problem] = await slowHandlers();
    expect(problem).to.include({ service: 'billing', severity: 'error', consumer: 'billing' });
    expect(problem?.eventId).to.be.a('string');
    expect(problem?.message).to.include('subject A-1');
    finish?.();
    await until(async () => (await slowHandlers()).length === 0);
  });

  // The rows that an instance of the service `shipping` leaves, which reports nothing itself.
  const ago = (seconds: number): string => `now() - interval '${seconds} seconds'`;
  const instance = (transport: string): string => `
    insert into eventing.instances (id, service, namespace, process, transport, consumers)
    values ('one', 'shipping', 'shop', 'one', '${transport}', '{"shipping": ["order.*"]}');
    insert into eventing.consumers (consumer, service, namespace, patterns, delays, ordered, started_at)
    values ('shipping', 'shipping', 'shop', '["order.*"]', '[]', false, ${ago(600)})`;
  const job = (seconds: number, postponed = 'null'): string => `
    insert into eventing.jobs (consumer, due, event_id, type, subject, body, envelope, postponed)
    values ('shipping', ${ago(seconds)}, 'a', 'order.sent', 'A-1', '', '{}', ${postponed})`;
  const samples = (lengths: readonly number[], failed = 0): string => `
    insert into eventing.samples (consumer, at, service, pending, lag_seconds, waiting, failed, dead_letters, unrouted)
    select 'shipping', now() - interval '15 seconds' * (${lengths.length} - place), 'shipping', 0, 0, waiting, ${failed}, 0, 0
    from unnest(array[${lengths.join()}]) with ordinality as sample (waiting, place)`;
  const handled = (seconds: number): string =>
    `insert into eventing.inbox (source, id, service, handled_at) values ('/order', 'first', 'shipping', ${ago(seconds)})`;
  const missing = (state: string, checks: number): string => {
    const account = { ...nothingMissing, entries: [{ publisher: 'order', position: '1', time: 0, state, checks }] };
    return `insert into eventing.consumer_accounts values ('shipping', gen_random_uuid(), '${JSON.stringify(account)}')`;
  };
  const openChecker = (): LossChecker => new LossChecker({ databases: [database], broker: undefined, namespace: 'shop' });
  /** An id of version 7 begins with the time at which its timer was set. */
  const idOf = (seconds: number): string =>
    `(lpad(to_hex((extract(epoch from ${ago(seconds)}) * 1000)::bigint), 12, '0') || '70008000000000000000')::uuid`;
  /** The timers have been due for an hour. */
  const timer = (setSecondsAgo: number, claimedUntil = 'null'): string => `
    insert into eventing.timers (key, service, id, due, type, subject, metadata, claimed_until)
    values ('a', 'shipping', ${idOf(setSecondsAgo)}, ${ago(3_600)}, 'order.due', 'A-1', '{}', ${claimedUntil})`;
  const namedTimer = (setSecondsAgo: number): string => `
    insert into eventing.jobs (consumer, service, key, id, due, event_id, type, subject, body, envelope)
    values ('shipping', 'shipping', 'a', ${idOf(setSecondsAgo)}, ${ago(3_600)}, 'a', 'order.due', 'A-1', '', '{}')`;
  const fired = (seconds: number, type = 'order.due'): string => `
    insert into eventing.fired_timers (subject, id, consumer, key, type, fired_at)
    values ('A-2', gen_random_uuid(), 'shipping', 'b', '${type}', ${ago(seconds)})`;
  const running = ago(-30);
  const [added, ofShop] = [instance('rabbitmq'), instance('own')];

  const stalled: Record<string, readonly string[]> = {
    'an old job': [added, job(70), handled(130)],
    'a timer that was set long ago': [added, namedTimer(70)],
    'an old subject of an ordered consumer': [
      added,
      `insert into eventing.held_subjects (consumer, source, subject, tail, due) values ('shipping', '/order', 'A-1', 1, ${ago(70)})`,
    ],
    "a broker's queue that does not shrink": [added, samples([1, 1, 2, 2, 2])],
    'an event that a service of the shop has prefetched': [ofShop, missing('in flight', 2)],
  };
  const healthy: Record<string, readonly string[]> = {
    'a young job': [added, job(30)],
    'a timer that was just set in the past': [added, namedTimer(5)],
    'a long queue that moves': [added, job(3_600), samples([5, 6, 7, 8, 9]), handled(90)],
    'a queue that shrinks': [added, samples([9, 8, 7, 6, 5])],
    'a queue that was empty within the minute': [added, samples([1, 0, 1, 1, 1])],
    'a queue whose events go to their retries': [added, job(70), samples([5], 1)],
    'a queue whose events are postponed': [added, job(70), job(-60, `'{}'`)],
    'a paused consumer': [added, job(70), `insert into eventing.pauses (consumer, until) values ('shipping', 'infinity')`],
    'a rate-limited group': [
      added,
      job(70),
      `insert into eventing.group_rates (consumer, group_key, written_at, not_before) values ('shipping', 'a', now(), ${ago(-600)})`,
    ],
    'an event that was just prefetched': [ofShop, missing('in flight', 0)],
    'a prefetched event while others are handled': [ofShop, missing('in flight', 2), handled(5)],
    'a lost event': [ofShop, missing('lost', 6)],
  };

  const store = async (statements: readonly string[]): Promise<void> => {
    for (const table of ['instances', 'inbox', 'event_log', 'relays', 'timers'])
      await team.pool.query(`delete from eventing.${table} where service = 'shipping'`);
    for (const table of [
      'consumers',
      'jobs',
      'held_subjects',
      'samples',
      'pauses',
      'group_rates',
      'fired_timers',
      'consumer_accounts',
    ])
      await team.pool.query(`delete from eventing.${table} where consumer = 'shipping'`);
    await team.pool.query(statements.join(';'));
  };

  const findStalls = async (statements: readonly string[]): Promise<readonly string[]> => {
    await store(statements);
    return (await stalledQueues(database, openChecker())).map(({ service, code }) => `${service}: ${code}`);
  };

  for (const [name, statements] of Object.entries(stalled))
    it(`include a stall for ${name}`, async () =>
      expect(await findStalls(statements)).to.deep.equal(['shipping: queue_stalled']));

  for (const [name, statements] of Object.entries(healthy))
    it(`include no stall for ${name}`, async () => expect(await findStalls(statements)).to.deep.equal([]));

  const reports = (problem: object): string =>
    `update eventing.instances set schedules = '${JSON.stringify({ 'status: problems': [{ message: 'Look.', ...problem }] })}' where id = 'one'`;
  const slow = (consumer: string): string => reports({ code: 'slow_handler', consumer });
  const timedOut = (eventId: string): string => reports({ code: 'handler_timeout', consumer: 'shipping', eventId });
  const withTimeouts: Record<string, readonly [expected: string, ...statements: string[]]> = {
    'work behind a slow handler': ['warning slow_handler, warning queue_stalled', slow('shipping'), job(70)],
    'a stall beside a slow consumer': ['warning slow_handler, error queue_stalled', slow('shipping.labels'), job(70)],
    'a timeout whose retry waits': ['error handler_timeout', timedOut('second'), handled(5)],
    'a timeout whose retry another instance handled': ['', timedOut('first'), handled(5)],
    'a timeout that has only a message, as from 0.11.0': [
      'error handler_timeout',
      reports({ code: 'handler_timeout' }),
      handled(5),
    ],
  };

  for (const [name, [expected, ...statements]] of Object.entries(withTimeouts))
    it(`are ${expected || 'none'} for ${name}, if every handler has a timeout`, async () => {
      await store([added, ...statements]);
      const sources = { broker: undefined, checker: openChecker() };
      const { data } = await listProblems([database], 'shop', sources, { ...anyApplication, limitsHandlers: true });
      const ofHandlers = data.filter(({ code }) => /handler|stalled/.test(code));
      expect(ofHandlers.map(({ severity, code }) => `${severity} ${code}`).join(', ')).to.equal(expected);
    });

  const readRelayMessages = async (statements: readonly string[]): Promise<readonly string[]> => {
    await store(statements);
    const problems = await readProblems(database, 'shop', { broker: undefined, checker: openChecker() });
    return problems.filter(({ code }) => code === 'no_relay').map(({ message }) => message);
  };
  const unpublished = `
    insert into eventing.event_log (service, id, type, schema_version, subject, time, appended_at, data, metadata)
    values ('shipping', 'e1', 'parcel.sent', 1, 'A-1', now(), ${ago(60)}, '{}', '{}')`;

  it('advise starting an instance for unpublished events only if none runs', async () => {
    expect(String(await readRelayMessages([unpublished]))).to.include('Start an instance');
    expect(String(await readRelayMessages([added, unpublished]))).to.match(/^An instance was running(?!.*Start)/);
  });

  it('include no missing relay for an unknown service if the search of a long log gives up', async () => {
    // The log seems to have no end, which spares the test a million rows.
    const query = database.query.bind(database);
    sinon.stub(database, 'query').callsFake(async (statement) => {
      const rows = await query<object>(statement);
      return rows.map((row) => ('edge' in row ? { ...row, edge: '1' } : row));
    });
    expect(await readRelayMessages(['select'])).to.deep.equal([]);
    expect(String(await readRelayMessages([timer(5)]))).to.include('may wait behind a million other rows');
  });

  it('tell a late relay that moves from one that has stalled', async () => {
    const late = { service: 'shipping', leading: true, pending: 5_000, lagSeconds: 20 };
    const relay = sinon.stub(database, 'relay').resolves(late);
    relay.onCall(2).resolves({ ...late, lagSeconds: 21 });
    relay.onCall(3).resolves({ ...late, lagSeconds: 23 });
    const observed = await Promise.all([database.observeRelay(), database.observeRelay()]);
    expect(observed.map(({ moving }) => moving)).to.deep.equal([true, false]);
  });

  const timers: Record<string, readonly [isLate: boolean, ...statements: string[]]> = {
    'a backlog that moves': [false, added, timer(600), fired(5)],
    'a backlog of several types that moves': [false, added, timer(600, running), fired(5, 'order.expired')],
    'a running timer that was just set in the past': [false, added, timer(5, running)],
    'a backlog that has stopped moving': [true, added, timer(600), fired(130)],
    'a timer whose handler hangs': [true, added, timer(70, running)],
    'a timer that nobody takes while others fire': [true, added, timer(600), fired(5, 'order.expired')],
    'a service that has just stopped': [true, timer(5), fired(5)],
  };

  for (const [name, [isLate, ...statements]] of Object.entries(timers))
    it(`include ${isLate ? 'a' : 'no'} late timer for ${name}`, async () => {
      await store(statements);
      const problems = await readProblems(database, 'shop', { broker: undefined, checker: openChecker() });
      expect(problems.some(({ code }) => code === 'timers_late')).to.equal(isLate);
    });
});
