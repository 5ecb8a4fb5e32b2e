import { setImmediate as nextTurn } from 'node:timers/promises';
import { testEvent } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import type { Statement } from '../../src/index.js';
import { ClaimLoop } from '../../src/queue/claim-loop.js';
import { LaneSorter } from '../../src/queue/lane-sorter.js';
import { withServices } from '../features/jobs/support.js';
import { countOf, gate, type Services } from '../support/services.js';

const pageSize = 500;
const backlog = 2 * pageSize + 10;
const hourMs = 3_600_000;

const addJobs = ({ pool }: Services, count: number, due: number): Promise<unknown> =>
  pool.query(
    `insert into eventing.jobs (consumer, event_id, type, subject, body, envelope, due)
     select 'shop.work', gen_random_uuid(), 'thing.made', n, '', '{}', $2 from generate_series(1, $1::integer) n`,
    [count, new Date(due)],
  );

const countUnsorted = (services: Services): Promise<number> => countOf(services, 'jobs where priority is null');

/** What happens before a statement is sent, by its name and number, such as `sort-jobs 2`. */
type Hooks = Readonly<Record<string, (sorter: LaneSorter) => unknown>>;

/** A sorter with a backlog of three pages. No poll runs, so a job that it skips stays unsorted. */
const openSorter = async (services: Services, hooks: Hooks, priorityBy?: string): Promise<LaneSorter> => {
  await addJobs(services, backlog, Date.now() - hourMs);
  const sent: unknown[] = [];
  const query = async <Row extends object>(statement: Statement): Promise<Row[]> => {
    sent.push(statement.name);
    await hooks[`${statement.name} ${sent.filter((name) => name === statement.name).length}`]?.(sorter);
    return services.database.query<Row>(statement);
  };
  const onError = (error: unknown): void => expect.fail(String(error));
  const sorter: LaneSorter = new LaneSorter({
    database: { query },
    loop: new ClaimLoop(services.database, onError),
    consumer: 'shop.work',
    isTimers: false,
    groupBy: undefined,
    priorityBy,
    decode: () => testEvent('stock.moved', 'a', 1),
    onSorted: () => undefined,
    onError,
  });
  return sorter;
};

describe('The sorting of a backlog', () => {
  it(
    'reads the next page before this one is sorted',
    withServices(async (services) => {
      const read = gate();
      const sorter = await openSorter(services, { 'sort-jobs 1': () => read.opened, 'find-unsorted 2': read.open });
      await sorter.claim();
      expect(await countUnsorted(services)).to.equal(0);
    }),
  );

  for (const page of [2, 3]) {
    it(
      `finds a job that arrives behind the cursor while page ${page} is read`,
      withServices(async (services) => {
        const due = Date.now() - 2 * hourMs;
        const arrive = async (reading: LaneSorter): Promise<void> => {
          await addJobs(services, 1, due);
          reading.expect(due);
        };
        const sorter = await openSorter(services, { [`find-unsorted ${page}`]: arrive });
        if ((await sorter.claim()) === 0) await sorter.claim();
        expect(await countOf(services, 'jobs where priority is not null')).to.equal(backlog + 1);
      }),
    );
  }

  for (const [failing, other] of [
    ['sort-jobs 1', 'find-unsorted 2'],
    ['find-unsorted 2', 'sort-jobs 1'],
  ] as const) {
    it(
      `waits for "${other}" when "${failing}" fails, and skips nothing afterwards`,
      withServices(async (services) => {
        const steps: string[] = [];
        const sorter = await openSorter(services, {
          [failing]: () => Promise.reject(new Error('refused')),
          [other]: () => nextTurn().then(() => steps.push(other)),
        });
        await sorter.claim().catch((error: unknown) => steps.push(String(error)));
        expect(steps).to.deep.equal([other, 'Error: refused']);
        await sorter.claim();
        expect(await countUnsorted(services)).to.equal(0);
      }),
    );
  }

  for (const priorityBy of [undefined, 'priority']) {
    it(
      priorityBy ? 'keeps claims waiting for more urgent jobs' : 'lets a single lane be claimed after the first page',
      withServices(async (services) => {
        const steps: string[] = [];
        const sorter = await openSorter(
          services,
          { 'sort-jobs 2': () => nextTurn().then(() => steps.push('second page')) },
          priorityBy,
        );
        await Promise.all([sorter.catchUp().then(() => steps.push('claim')), sorter.claim()]);
        expect(steps).to.deep.equal(priorityBy ? ['second page', 'claim'] : ['claim', 'second page']);
      }),
    );
  }
});
