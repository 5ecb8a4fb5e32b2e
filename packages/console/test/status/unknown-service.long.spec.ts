import type { SystemProblem } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { openTeam, type Team } from '../support/team.js';

describe('A service without rows in its database', () => {
  let team: Team;
  before(async () => {
    team = await openTeam();
  });
  after(() => team.close());

  it('is a warning that names the services of the database, unless it has only published so far', async () => {
    await team.start(() => undefined);
    await until(async () => (await team.pool.query('select from eventing.relays')).rowCount === 1);
    await team.pool.query(
      `insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
       values ('web', 'e1', 'page.seen', 1, 'A-1', now(), '{}', '{}')`,
    );
    const url = team.pool.options.connectionString ?? '';
    const ops = await team.open({ databases: { billing: url, biling: url, web: url } });

    const found = (await ops.list<SystemProblem>('/problems')).filter(({ code }) => code === 'service_unknown');
    expect(found.map(({ service, severity }) => [service, severity])).to.deep.equal([['biling', 'warning']]);
    expect(found[0]?.message).to.contain('It has rows of: billing.');
  });
});
