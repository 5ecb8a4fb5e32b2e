import { randomUUID } from 'node:crypto';
import { type AuditEntry, sagaPage, sagaResponse, type TimerResponse } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { z } from 'zod';
import type { TestConsole } from '../support/console.js';
import { openTeam, type Service, type Team } from '../support/team.js';

const day = 86_400_000;
const path = '/sagas/billing.signup';
/** Each of its characters needs care in a URL or a statement, and it makes a long cursor. */
const odd = `../Ada's "plan"?#%2F ${'é'.repeat(115)}`;

describe('The console for sagas', () => {
  let team: Team;
  let ops: TestConsole;
  const released: string[] = [];

  const declare = (service: Service): void => {
    service
      .saga('signup', { steps: ['reserving', 'charging'], state: z.object({ cents: z.number() }) })
      .start('signup.requested', (_, begin) => begin('reserving', { cents: 5 }).deadline(day))
      .on('reserving', 'seat.reserved', (_, saga) => saga.undoWith('seat.release', {}).goTo('charging'))
      .on('charging', 'card.charged', (_, saga) => saga.done());
    service.on('seat.release', ({ subject }) => void released.push(subject));
  };

  before(async () => {
    team = await openTeam();
    const eventing = await team.start(declare);
    for (const [subject, ...types] of [
      [odd, 'signup.requested', 'seat.reserved'],
      ['bob', 'signup.requested', 'card.charged'],
      ['eve', 'signup.requested', 'seat.reserved', 'card.charged'],
      ['joe', 'seat.reserved'],
    ] as const)
      for (const type of types) {
        await team.inTransaction((tx) => eventing.publish(tx, { type, subject, data: {} }));
        await eventing.idle();
      }
    await eventing.stop();
    await team.pool.query(`update eventing.sagas set since = since - interval '2 days' where subject = $1`, [odd]);
    ops = await team.open();
  });
  after(() => team.close());

  const subjects = async (query: string): Promise<unknown> => {
    const { data } = sagaPage.parse((await ops.call('GET', `${path}?${query}`)).body);
    return data.map(({ subject }) => subject);
  };
  const details = (subject: string): string => `${path}/details?subject=${encodeURIComponent(subject)}`;
  const read = async (subject: string) => sagaResponse.parse((await ops.call('GET', details(subject))).body);

  it('counts and lists by step and age while the service is down', async () => {
    const counts = (await ops.list('/sagas')).map(({ consumer, step, count }) => [consumer, step, count]);
    expect(counts).to.deep.equal(['charging', 'done', 'not started', 'reserving'].map((step) => ['billing.signup', step, 1]));
    const lists = await Promise.all(['', 'step=done', 'step=not+started', `olderThanMs=${day}`].map(subjects));
    expect(lists).to.deep.equal([[odd, 'bob'], ['eve'], ['joe'], [odd]]);
    const { nextCursor } = sagaPage.parse((await ops.call('GET', '/sagas/Billing.Signup?limit=1')).body);
    expect(await subjects(`cursor=${nextCursor}`)).to.deep.equal(['bob']);
    const timers = await ops.call<{ nextCursor: string }>('GET', '/timers?limit=1');
    expect(await ops.list(`/timers?cursor=${timers.body.nextCursor}`)).to.have.nested.property('[0].subject', 'bob');
  });

  it('shows the steps, state, waiting events and deadline of one', async () => {
    const saga = await read(odd);
    expect(saga).to.deep.include({ step: 'charging', state: { cents: 5 }, undo: ['seat.release'], isFailRequested: false });
    expect(saga.history.map(({ step, type }) => `${type} ${step}`)).to.deep.equal([
      'signup.requested reserving',
      'seat.reserved charging',
    ]);
    expect(Date.parse(saga.deadline ?? '')).to.be.above(Date.now() + day / 2);
    expect((await read('bob')).waiting.map(({ type }) => type)).to.deep.equal(['card.charged']);
  });

  it('names what is wrong with a request, and changes nothing', async () => {
    const reader = await team.open({ readOnly: true });
    const [{ key } = { key: '' }] = await ops.list<TimerResponse>('/timers');
    const answers = await Promise.all([
      ops.call('GET', '/sagas/billing.sigup'),
      ops.call('GET', '/sagas/other.signup'),
      ops.call('GET', details('Bob')),
      ops.call('GET', `${path}?cursor=nowhere`),
      ops.call('GET', `${path}?olderThanMs=-1`),
      ops.call('POST', `${path}/fail`, { subject: 'eve' }),
      ops.call('POST', `${path}/fail`, { subject: 'joe' }),
      reader.call('POST', `${path}/fail`, { subject: 'bob' }),
      ops.call('POST', '/timers/cancel', { consumer: 'billing.signup', key }),
    ]);
    expect(answers.map(({ body }) => body['code'])).to.deep.equal([
      'saga_not_found',
      'saga_not_found',
      'saga_not_found',
      'invalid_request',
      'invalid_request',
      'saga_not_running',
      'saga_not_running',
      'read_only',
      'timer_protected',
    ]);
    expect(answers[0].body['detail']).to.include('billing.signup');
    expect(await ops.list('/audit')).to.deep.equal([]);
  });

  it('fails one when its service runs again, with a role that may only read, and add jobs and audit entries', async () => {
    const role = `operator_${randomUUID().slice(0, 8)}`;
    await team.pool.query(`create role ${role} login password '${role}'; grant usage on schema eventing to ${role};
      grant select on all tables in schema eventing to ${role}; grant insert on eventing.jobs, eventing.operations to ${role}`);
    const url = Object.assign(new URL(team.pool.options.connectionString ?? ''), { username: role, password: role });
    const limited = await team.open({ databases: { billing: url.href } });
    for (const reason of ['withdrawn', 'again'])
      expect(await limited.call('POST', `${path}/fail`, { subject: odd, reason })).to.include({ status: 204 });
    expect(await read(odd)).to.include({ step: 'charging', isFailRequested: true });
    const entries = (await limited.list<AuditEntry>('/audit')).map(({ actor, action, target }) => [actor, action, target]);
    expect(entries).to.deep.equal([['ann', 'fail-saga', `${odd} of billing.signup`]]);

    await team.start(declare);
    await until(() => released.length > 0);
    expect(released).to.deep.equal([odd]);
    expect(await read(odd)).to.include({ step: 'failed', reason: 'withdrawn', deadline: null });
  });
});
