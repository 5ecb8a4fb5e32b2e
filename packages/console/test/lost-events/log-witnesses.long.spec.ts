import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { v7 as uuid } from 'uuid';
import { LossChecker } from '../../src/lost-events/loss-checker.js';
import { acceptLoss } from '../../src/lost-events/actions.js';
import { readLossProblems } from '../../src/lost-events/findings.js';
import { ServiceDatabase } from '../../src/database/service-database.js';
import { openTeam, type Team } from '../support/team.js';

describe('A log that is never deleted', () => {
  let team: Team;
  let databases: readonly [order: ServiceDatabase, billing: ServiceDatabase];
  let checker: LossChecker;

  before(async () => {
    team = await openTeam();
    await (await team.start((service) => service.on('invoice.due', () => undefined))).stop();
    const url = String(team.pool.options.connectionString);
    databases = [new ServiceDatabase('order', url), new ServiceDatabase('billing', url)];
    await team.pool.query(`insert into eventing.consumers values ('order', 'order', '', '[]', '[]', false)`);
  });
  beforeEach(async () => {
    await team.pool.query(`alter table eventing.event_log alter service set default 'order';
                           truncate eventing.event_log, eventing.inbox, eventing.consumer_accounts`);
    await startOrderService(60);
    checker = new LossChecker({ databases, broker: undefined, namespace: team.namespace, keepsLog: (name) => name === 'order' });
  });
  after(async () => {
    await Promise.all(databases.map((database) => database.close()));
    await team.close();
  });

  const startOrderService = (minutesAgo: number) =>
    team.pool.query(`update eventing.consumers set started_at = now() - $1 * interval '1 minute'`, [minutesAgo]);
  const log = (id: string) =>
    team.pool.query(
      `insert into eventing.event_log (id, type, schema_version, subject, time, data, metadata) values ($1, 'order.sent', 1, 'A', now(), '{}', '{}')`,
      [id],
    );
  const handleEvent = async (minutesAgo: number): Promise<string> => {
    const msecs = Date.now() - minutesAgo * 60_000;
    const id = uuid({ msecs });
    await log(id);
    await team.pool.query(`insert into eventing.inbox (source, id, service) values ('/order', $1, 'billing')`, [id]);
    // A check leaves the events of its own millisecond to the next check.
    await until(() => Date.now() > msecs);
    return id;
  };
  const restoreEmptyBackup = () => team.pool.query('truncate eventing.event_log restart identity');
  const findProblems = async (): Promise<string> => {
    await checker.check();
    expect([...checker.failures]).to.deep.equal([]);
    return (await readLossProblems(checker, databases[1])).map(({ service, code }) => `${service}: ${code}`).join();
  };

  it('is behind after a failover that no restart follows, although newer events have taken the lost positions', async () => {
    await handleEvent(30);
    expect(await findProblems()).to.equal('');
    await restoreEmptyBackup();
    await handleEvent(10);
    expect(await findProblems()).to.equal('order: log_behind');
  });

  it('is behind after a restore that no console saw, until the service starts on the right database', async () => {
    const id = await handleEvent(30);
    await restoreEmptyBackup();
    await startOrderService(20);
    await handleEvent(10);
    expect(await findProblems()).to.equal('order: log_behind');
    await startOrderService(5);
    expect(await findProblems()).to.equal('order: log_behind');
    await log(id);
    await startOrderService(1);
    expect(await findProblems()).to.equal('');
  });

  it('is no problem once an operator has accepted it, until it loses further events', async () => {
    await handleEvent(30);
    await restoreEmptyBackup();
    await findProblems();
    expect((await acceptLoss(checker, { problem: 'events_lost' }, 'ann')).acceptedLogs).to.deep.equal([]);
    expect((await acceptLoss(checker, {}, 'ann')).acceptedLogs).to.deep.equal(['order']);
    expect(await findProblems()).to.equal('');
    await handleEvent(0);
    await restoreEmptyBackup();
    expect(await findProblems()).to.equal('order: log_behind');
  });

  it('is not expected of a service that has replaced the event-sourced one', async () => {
    await handleEvent(30);
    await restoreEmptyBackup();
    await team.pool.query('alter table eventing.event_log alter service drop default');
    expect(await findProblems()).to.equal('');
  });
});
