import { randomUUID } from 'node:crypto';
import type { JourneyResponse } from '@ordermill/contracts/library';
import { PermanentError } from '@ordermill/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { TestConsole } from '../support/console.js';
import { openTeam, type Service, type Team } from '../support/team.js';

describe('The error of a redriven dead letter', () => {
  let team: Team;
  let eventing: Service;
  let ops: TestConsole;
  const broken = new Set<string>();

  before(async () => {
    team = await openTeam();
    eventing = await team.start((service) =>
      service.consumer('mail').on('invoice.sent', ({ subject }) => {
        if (broken.delete(subject)) throw new PermanentError(`no address for ${subject}`);
      }),
    );
    ops = await team.open();
  });
  after(() => team.close());

  const failAndRedrive = async (subject: string): Promise<void> => {
    broken.add(subject);
    const event = { type: 'invoice.sent', subject, data: {}, extensions: { tenant: `of-${subject}` } };
    await team.inTransaction((tx) => eventing.publish(tx, event));
    await eventing.idle();
    expect((await ops.call('POST', '/dead-letters/redrive', { subject })).body).to.include({ redriven: 1 });
    await eventing.idle();
  };
  const journeyOf = async (subject: string): Promise<JourneyResponse> =>
    (await ops.call<JourneyResponse>('GET', `/journeys/${subject}`)).body;
  const isStored = async (subject: string): Promise<boolean> =>
    (await team.pool.query('select from eventing.letter_errors where subject = $1', [subject])).rowCount === 1;

  it('stays in the journey after the event was handled, until it expires', async () => {
    await failAndRedrive('A-1');
    const { events, deadLetters, operations } = await journeyOf('A-1');
    expect([events[0]?.deliveries[0]?.status, deadLetters]).to.deep.equal(['handled', []]);
    expect(operations.map(({ action }) => action)).to.deep.equal(['redrive']);
    expect(operations[0]?.error).to.contain('no address for A-1');

    await team.pool.query(`update eventing.letter_errors set redriven_at = now() - interval '31 days'`);
    await team.start(() => undefined); // an instance deletes expired rows when it starts
    await until(async () => !(await isStored('A-1')));
  });

  it('is erased with its subject or its tenant', async () => {
    const subjects = ['B-1', 'B-2', 'B-3'];
    for (const subject of subjects) await failAndRedrive(subject);
    await eventing.erase({ subject: 'B-1' });
    await eventing.erase({ extensions: { tenant: 'of-B-2' } });
    expect(await Promise.all(subjects.map(isStored))).to.deep.equal([false, false, true]);
  });

  it('is left out for a role that may not use its table', async () => {
    const role = `operator_${randomUUID().replaceAll('-', '')}`;
    await team.pool.query(`create role ${role}; grant usage on schema eventing to ${role};
      grant all on all tables in schema eventing to ${role}; revoke all on eventing.letter_errors from ${role}`);
    const url = new URL(team.pool.options.connectionString ?? '');
    url.searchParams.set('options', `-c role=${role}`);
    ops = await team.open({ databases: { billing: url.href } });
    await failAndRedrive('C-1');
    expect((await journeyOf('C-1')).operations[0])
      .to.include({ action: 'redrive' })
      .and.not.have.property('error');
  });
});
