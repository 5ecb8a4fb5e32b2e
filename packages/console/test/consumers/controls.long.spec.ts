import type { AuditEntry, JourneyResponse, QueueResponse, ScheduleResponse, TimerResponse } from '@ordermill/contracts/library';
import { RetryAfter } from '@ordermill/eventing';
import { readMetrics } from '@ordermill/eventing/internal';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { TestConsole } from '../support/console.js';
import { openTeam, type Service, type Team } from '../support/team.js';

const day = 86_400_000;
const yearly = { pattern: '0 0 29 2 *', timeZone: 'Europe/Berlin' };

describe('The console for workers on PostgreSQL', () => {
  let team: Team;
  let ops: TestConsole;
  let eventing: Service;
  const calls: string[] = [];

  before(async () => {
    team = await openTeam();
    await (await team.start((earlier) => earlier.cron('export', yearly, () => undefined))).stop();
    const note = ({ type, subject }: { readonly type: string; readonly subject: string }): void =>
      void calls.push(`${type} ${subject}`);
    eventing = await team.start((service) => {
      service.on('trial.*', note).cron('invoices', yearly, note);
      service.on('user.joined', (event, tx) =>
        service.publish(tx, { type: 'team.grown', subject: `team of ${event.subject}`, data: {} }),
      );
      service.consumer('sms', { transaction: false }).on('trial.*', note);
      service.consumer('mail', { retry: { attempts: 1, delays: [day] } }).on('mail.*', (event) => {
        if (event.type === 'mail.limited') throw new RetryAfter(day);
        if (event.type === 'mail.failing') throw new Error('down');
        note(event);
      });
    });
    ops = await team.open();
  });
  after(() => team.close());

  const publish = (subject: string, ...types: readonly string[]): Promise<unknown> =>
    team.inTransaction((tx) =>
      eventing.publish(
        tx,
        types.map((type) => ({ type, subject, data: {} })),
      ),
    );
  const lastActions = async (count: number): Promise<readonly string[]> =>
    (await ops.list<AuditEntry>(`/audit?limit=${count}`))
      .map(({ actor, action, target }) => `${actor} ${action} ${target}`)
      .toReversed();
  const gauge = async (name: string, labels: object): Promise<number | undefined> =>
    (await readMetrics()).find(
      (each) => each.name === name && JSON.stringify(each.labels) === JSON.stringify({ service: 'billing', ...labels }),
    )?.value;

  it('pauses and resumes a consumer, and shows what waits, what is retried and what was postponed', async () => {
    const consumer = 'billing.mail';
    await publish('ada', 'mail.limited', 'mail.limited', 'mail.failing');
    await ops.list<QueueResponse>('/queues', (queues) => queues.some(({ role, ready }) => role === 'retry' && ready === 3));
    expect(await ops.call('POST', '/consumers/Billing.Mail/pause', { forMs: 7_200_000 })).to.include({ status: 204 });
    expect((await ops.list('/consumers')).filter(({ paused }) => paused)).to.have.nested.property('[0].pausedUntil');
    // This instance follows its own call at once.
    await eventing.pause('mail', { forMs: 7_200_000 });
    await publish('ada', 'mail.plain');
    const queues = await ops.list<QueueResponse>('/queues', (all) =>
      all.some(({ queue, ready }) => queue === consumer && ready === 1),
    );
    expect(queues.filter(({ service }) => service === consumer).map(({ service: _service, ...queue }) => queue)).to.deep.equal([
      { queue: consumer, role: 'events', ready: 1, consumers: 1, inDatabase: true, paused: true },
      { queue: `${consumer}.waiting`, role: 'retry', ready: 3, consumers: 0, inDatabase: true, postponed: 2 },
      { queue: `${consumer}.dlq`, role: 'dead letters', ready: 0, consumers: 0, inDatabase: true },
    ]);
    expect((await ops.list('/problems')).find(({ code }) => code === 'consumer_paused')).to.include({
      service: consumer,
      severity: 'warning',
    });
    const gauges = ['consumer_paused', 'queue_messages', 'queue_retrying_messages', 'queue_postponed_messages'];
    expect(await Promise.all(gauges.map((name) => gauge(`ordermill_${name}`, { consumer })))).to.deep.equal([1, 1, 1, 2]);

    for (const _ of ['paused', 'not paused'])
      expect(await ops.call('POST', `/consumers/${consumer}/resume`)).to.include({ status: 204 });
    await until(() => calls.includes('mail.plain ada'));
    expect(await lastActions(2)).to.deep.equal(['ann pause billing.mail for 2 h', 'ann resume billing.mail']);
    expect((await ops.call('POST', '/consumers/billing.post/pause')).body['detail']).to.include('billing.mail');
    expect((await ops.call('POST', '/consumers/mail/pause')).body).to.include({
      code: 'consumer_not_found',
      detail: 'The console has no service mail. Name a consumer as SERVICE or SERVICE.NAME. Services: billing.',
    });
  });

  it('shows schedules, and runs one now unless it is dormant', async () => {
    const [dormant, planned] = await ops.list<ScheduleResponse>('/schedules');
    expect(dormant).to.include({ name: 'export', dormant: true });
    expect(planned).to.include({ ...yearly, name: 'invoices', dormant: false, lastRunAt: null });
    const run = (name: string): ReturnType<TestConsole['call']> =>
      ops.call('POST', '/schedules/run', { consumer: 'billing', name });
    expect((await run('export')).body).to.include({ code: 'schedule_dormant' });
    expect((await run('other')).body).to.include({ code: 'schedule_not_found' });
    expect(await run('invoices')).to.include({ status: 204 });
    const [, ran] = await ops.list<ScheduleResponse>('/schedules', (all) => all.some(({ lastRunAt }) => lastRunAt !== null));
    expect(ran?.nextRunAt)
      .to.match(/-02-28T23:00:00/)
      .and.equal(planned?.nextRunAt);
    expect(calls.filter((call) => call.startsWith('invoices'))).to.have.length(1);
    expect(await lastActions(1)).to.deep.equal(['ann run-schedule invoices of billing']);
    expect(await gauge('ordermill_schedule_dormant', { schedule: 'export' })).to.equal(1);
    expect(await gauge('ordermill_schedule_next_run_timestamp_seconds', { schedule: 'invoices' })).to.equal(
      Date.parse(ran?.nextRunAt ?? '') / 1_000,
    );
    expect(await gauge('ordermill_schedule_last_run_timestamp_seconds', { schedule: 'invoices' })).to.equal(
      Date.parse(ran?.lastRunAt ?? '') / 1_000,
    );
  });

  it('runs and cancels timers of every kind of consumer, and the journey shows those that have fired', async () => {
    const kinds = [{ type: 'trial.ending' }, { consumer: 'mail', type: 'mail.due' }, { consumer: 'sms', type: 'trial.ended' }];
    const timers = kinds.flatMap((kind) => ['run', 'cancel'].map((act) => ({ ...kind, key: `../${act} ${kind.type}` })));
    await team.inTransaction(async (tx) => {
      for (const [index, timer] of timers.entries())
        await eventing.schedule(tx, { ...timer, inMs: day + index * 1_000, subject: 'bob', data: {} });
    });
    const { data, nextCursor } = (await ops.call<{ data: TimerResponse[]; nextCursor: string }>('GET', '/timers?limit=3')).body;
    const listed = [...data, ...(await ops.list<TimerResponse>(`/timers?cursor=${nextCursor}`))];
    expect(listed.map(({ key }) => key)).to.deep.equal(timers.map(({ key }) => key));
    expect((await ops.call<JourneyResponse>('GET', '/journeys/bob')).body.timers).to.deep.equal(listed);

    for (const { consumer = 'billing', key } of listed)
      expect(await ops.call('POST', key.includes('run') ? '/timers/run' : '/timers/cancel', { consumer, key }), key).to.include({
        status: 204,
      });
    await ops.list('/timers', ({ length }) => length === 0);
    expect(calls.filter((call) => call.endsWith('bob'))).to.have.members(kinds.map(({ type }) => `${type} bob`));
    const { firedTimers = [] } = (await ops.call<JourneyResponse>('GET', '/journeys/bob')).body;
    expect(firedTimers.map(({ consumer, key }) => `${consumer} ${key}`)).to.have.members([
      'undefined ../run trial.ending',
      'billing.mail ../run mail.due',
      'billing.sms ../run trial.ended',
    ]);
    expect((await ops.call('POST', '/timers/cancel', { consumer: 'billing', key: '../run trial.ending' })).body).to.include({
      code: 'timer_not_found',
    });
    expect(await lastActions(2)).to.deep.equal([
      'ann run-timer ../run trial.ended of billing.sms',
      'ann cancel-timer ../cancel trial.ended of billing.sms',
    ]);
  });

  it('finds a flow by its correlation id, also far back in a long log', async () => {
    for (const _ of ['first flow', 'second flow']) await publish('eve', 'user.joined');
    const journey = async (id: string): Promise<JourneyResponse> =>
      (await ops.call<JourneyResponse>('GET', `/journeys/${id}`)).body;
    await until(async () => (await ops.call<Partial<JourneyResponse>>('GET', '/journeys/team of eve')).body.events?.length === 2);
    const [{ correlationId } = { correlationId: '' }] = (await journey('eve')).events;
    const expectFound = async (): Promise<void> => {
      const flow = await journey(correlationId.toUpperCase());
      expect(flow).to.include({ correlationId, order: null });
      expect(flow.events.map(({ type, subject }) => `${type} ${subject}`)).to.deep.equal([
        'user.joined eve',
        'team.grown team of eve',
      ]);
    };
    await expectFound();
    await team.pool.query(`select setval('eventing.event_log_position_seq', 5000000)`);
    await publish('other', 'user.left');
    await expectFound();
    expect((await ops.call('GET', '/journeys/nothing')).body['detail']).to.not.match(/order/i);
  });

  it('changes nothing in read-only mode', async () => {
    const readOnly = await team.open({ readOnly: true });
    const timer = { consumer: 'billing', key: 'a' };
    const changes = {
      '/consumers/billing/pause': {},
      '/consumers/billing/resume': {},
      '/schedules/run': { consumer: 'billing', name: 'invoices' },
      '/timers/run': timer,
      '/timers/cancel': timer,
    };
    for (const [path, body] of Object.entries(changes))
      expect((await readOnly.call('POST', path, body)).body, path).to.include({ code: 'read_only' });
  });
});
