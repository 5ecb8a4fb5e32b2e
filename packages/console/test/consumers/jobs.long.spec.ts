import { once } from 'node:events';
import type { AuditEntry, JobList } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { ServiceDatabase } from '../../src/database/service-database.js';
import { readRunning } from '../../src/journeys/deliveries.js';
import type { TestConsole } from '../support/console.js';
import { openTeam, type Service, type Team } from '../support/team.js';

describe('Jobs in the console', () => {
  let team: Team;
  let ops: TestConsole;
  let eventing: Service;
  const started: string[] = [];

  before(async () => {
    team = await openTeam();
    const untilAborted = async ({ id }: { readonly id: string }, { signal }: { readonly signal: AbortSignal }) => {
      started.push(id);
      if (id !== 'quick') await once(signal, 'abort');
    };
    eventing = await team.start((service) => {
      const options = { transaction: false, trackJobs: true } as const;
      service.consumer('convert', { ...options, group: { by: 'tenant', concurrency: 1 } }).on('file.*', untilAborted);
      service.consumer('sync', { ...options, ordered: true }).on('row.*', untilAborted);
      service.consumer('mail').on('mail.*', () => undefined);
    });
    ops = await team.open();
  });
  after(() => team.close());

  const publish = (type: string, jobs: readonly (readonly [eventId: string, subject: string, tenant?: string])[]) =>
    team.inTransaction((tx) =>
      eventing.publish(
        tx,
        jobs.map(([eventId, subject, tenant]) => ({ type, eventId, subject, data: {}, extensions: { tenant } })),
      ),
    );
  const read = async (consumer: string, query = '') =>
    (await ops.call<JobList>('GET', `/consumers/billing.${consumer}/jobs${query}`)).body;
  const statesOf = ({ data }: JobList) => data.map(({ eventId, state }) => `${eventId} ${state}`);
  const cancel = async (consumer: string, eventId: string) => {
    const { status, body } = await ops.call('POST', '/jobs/cancel', {
      consumer: `billing.${consumer}`,
      eventId,
      source: '/billing',
    });
    return status === 204 ? status : body['code'];
  };

  it('shows the largest groups, tells running jobs from waiting ones, and cancels both', async () => {
    await publish('file.uploaded', [['a1', 'one', 'acme']]);
    await until(() => started.includes('a1'));
    await publish('file.uploaded', [
      ['a2', 'two', 'acme'],
      ['b1', 'three', 'bolt'],
    ]);
    await until(() => started.includes('b1'));
    const list = await read('convert');
    expect(list).to.deep.include({
      tracked: true,
      running: 2,
      waiting: 1,
      groups: [
        { group: 'acme', running: 1, waiting: 1 },
        { group: 'bolt', running: 1, waiting: 0 },
      ],
    });
    expect(statesOf(list)).to.deep.equal(['a1 running', 'b1 running', 'a2 waiting']);
    for (const search of ['bolt', 'three', 'b1'])
      expect(statesOf(await read('convert', `?search=${search}`))).to.deep.equal(['b1 running']);

    for (const id of ['a2', 'a1', 'b1']) expect(await cancel('convert', id)).to.equal(204);
    await until(async () => (await read('convert')).data.length === 0);
    expect(started).to.deep.equal(['a1', 'b1']);
    expect(await eventing.getJob({ consumer: 'convert', eventId: 'a2' })).to.include({ state: 'cancelled' });
    expect(await ops.list<AuditEntry>('/audit?limit=1')).to.have.nested.property('[0].target', 'b1 of billing.convert');
  });

  it('frees the subject of an ordered consumer, and refuses jobs that have ended, are unknown or are not tracked', async () => {
    await publish('row.changed', [
      ['slow', 'row'],
      ['quick', 'row'],
    ]);
    await until(async () => statesOf(await read('sync')).join() === 'slow running,quick waiting');
    expect(await cancel('sync', 'slow')).to.equal(204);
    expect(await eventing.getJob({ consumer: 'sync', eventId: 'quick', waitMs: 20_000 })).to.include({ state: 'done' });
    expect([await cancel('sync', 'quick'), await cancel('sync', 'typo')]).to.deep.equal(['job_not_found', 'job_not_found']);
    expect(await cancel('mail', 'any')).to.equal('job_not_tracked');
    expect(await read('mail')).to.deep.equal({ tracked: false, running: 0, waiting: 0, groups: [], data: [] });
  });

  it('finds a running job for its journey, also behind the backlog of another group', async () => {
    const backlog = Array.from({ length: 1_002 }, (_, index) => [`big${index}`, `big${index}`, 'big'] as const);
    await publish('file.added', backlog);
    await publish('file.added', [['small', 'small', 'small']]);
    await until(() => started.includes('small'));
    const database = new ServiceDatabase('billing', team.pool.options.connectionString ?? '');
    const events = ['small', 'big1001'].map((id) => ({ source: '/billing', id, subject: id }));
    const running = await readRunning(database, events);
    await database.close();
    await eventing.stop({ timeoutMs: 0 });
    expect(running).to.deep.equal([{ consumer: 'billing.convert', id: 'small' }]);
  });
});
