import type { JourneyResponse, SystemProblem, TimerResponse } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { TestConsole } from './support/console.js';
import { openTeam, type Service, type Team } from './support/team.js';

describe('The console', () => {
  let team: Team;
  let eventing: Service;
  let ops: TestConsole;
  let finish = (): void => undefined;
  const finished = new Promise<void>((resolve) => (finish = resolve));
  const consumers = { plain: {}, ordered: { ordered: true }, tracked: { trackJobs: true } };
  let calls = 0;

  before(async () => {
    team = await openTeam();
    eventing = await team.start((service) => {
      service.on('invoice.due', () => undefined);
      for (const [name, options] of Object.entries(consumers))
        service.consumer(name, options).on('invoice.sent', () => {
          calls += 1;
          return finished;
        });
    });
    ops = await team.open();
  });
  after(() => {
    finish();
    return team.close();
  });

  const timers = async (query = ''): Promise<TimerResponse[]> =>
    (await ops.call<{ data: TimerResponse[] }>('GET', `/timers${query}`)).body.data;

  it('shows which timers repeat', async () => {
    const timer = { consumer: 'plain', type: 'invoice.sent', subject: 'A-1', data: {} };
    const cron = { pattern: '0 0 29 2 *', timeZone: 'Europe/Berlin' };
    await team.inTransaction(async (tx) => {
      await eventing.schedule(tx, { ...timer, key: 'repeats', cron });
      await eventing.schedule(tx, { ...timer, key: 'once', at: new Date('2200-01-01') });
    });
    expect((await timers()).map((one) => one.cron)).to.deep.equal([cron, undefined]);
  });

  it('shows a timer with a misspelt type as failing, and a timer that nobody takes as late', async () => {
    await team.inTransaction((tx) => eventing.schedule(tx, { key: 'a', inMs: 0, type: 'invoice.dew', subject: 'A-2', data: {} }));
    await until(async () => (await timers('?failing=true')).length === 1);
    await team.inTransaction(async (tx) => {
      await eventing.cancel(tx, 'a');
    });
    const late = async () =>
      (await ops.call<{ data: SystemProblem[] }>('GET', '/problems')).body.data.filter(({ code }) => code === 'timers_late');
    expect(await late()).to.deep.equal([]);
    await eventing.stop();
    await team.inTransaction((tx) =>
      eventing.schedule(tx, { key: 'b', inMs: -120_000, type: 'invoice.due', subject: 'A-2', data: {} }),
    );
    expect((await late())[0]?.message).to.include('invoice.due');
    await eventing.start();
  });

  it('tells running jobs from waiting ones in a journey', async () => {
    await eventing.pause('plain');
    await team.inTransaction((tx) => eventing.publish(tx, { type: 'invoice.sent', subject: 'A-3', data: {} }));
    const running = async () => {
      const { events } = (await ops.call<JourneyResponse>('GET', '/journeys/A-3')).body;
      return events[0]?.deliveries.flatMap((delivery) => (delivery.running ? delivery.service.split('.')[1] : []));
    };
    await until(() => calls === 2);
    expect(await running()).to.have.members(['ordered', 'tracked']);
    await eventing.resume('plain');
    await until(() => calls === 3);
    expect(await running()).to.have.members(['plain', 'ordered', 'tracked']);
  });
});
