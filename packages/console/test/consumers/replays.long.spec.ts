import type { AuditEntry, ConsumerReplay } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { openTeam, type Team } from '../support/team.js';

describe('Replays in the console', () => {
  let team: Team;
  before(async () => (team = await openTeam()));
  after(() => team.close());

  it('checks a request, stores it while the service is down, stops it, and shows its progress', async () => {
    const first = await team.start(() => undefined);
    await team.inTransaction((tx) => first.publish(tx, { type: 'trial.started', subject: 'ada', data: {} }));
    await first.idle();
    await first.stop();
    const calls: string[] = [];
    const eventing = await team.start((service) => service.consumer('mail').on('trial.*', ({ subject }) => calls.push(subject)));
    await eventing.stop();
    const ops = await team.open();
    const body = { service: 'billing', to: 'billing.mail', types: ['trial.started'], since: '2020-01-01', force: true };
    await team.inTransaction((tx) =>
      tx.query(`insert into eventing.deleted_events values ('inbox:billing.mail', '2021-01-01Z')`),
    );

    for (const change of [
      { service: 'shop' },
      { to: 'billing.sms' },
      { types: ['user.joined'] },
      { since: '2020-01-01', force: false },
    ]) {
      const answer = await ops.call('POST', '/replays', { ...body, ...change });
      expect(answer).to.have.nested.property('body.errors[0].path', Object.keys(change)[0]);
    }
    expect(await (await team.open({ readOnly: true })).call('POST', '/replays', body)).to.include({ status: 403 });

    const { body: stopped } = await ops.call<ConsumerReplay>('POST', '/replays', body);
    expect(stopped).to.include({ status: 'waiting', total: 1, actor: 'ann', deletedUntil: null });
    expect((await ops.call('DELETE', `/replays/${stopped.id}`)).body).to.include({ status: 'cancelled' });
    const { body: started } = await ops.call<ConsumerReplay>('POST', '/replays', body);
    await eventing.start();
    const replays = await ops.list<ConsumerReplay>('/replays', (all) => all.some(({ status }) => status === 'done'));
    expect(replays.map(({ status, sent }) => `${status} ${sent}`)).to.deep.equal(['done 1', 'cancelled 0']);
    expect((await ops.call('DELETE', `/replays/${started.id}`)).body).to.include({ status: 'done' });
    expect((await ops.call('GET', `/replays/${started.id}`)).body).to.deep.equal(replays[0]);
    await until(() => calls.includes('ada'));
    expect((await ops.list<AuditEntry>('/audit')).map(({ action, target }) => `${action} ${target}`)).to.have.members(
      ['replay', 'stop-replay', 'replay'].map((action) => `${action} trial.started to billing.mail`),
    );
  });
});
