import type { GroupOptions } from '@ordermill/eventing';
import { lastRelease, until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { current, libraryOf, withPool } from './library-services.js';
import { useServers } from './support.js';

interface Scenario {
  readonly limits: Omit<GroupOptions, 'by'>;
  readonly batchSize: number;
  /** How many calls the limits leave for the second instance. */
  readonly left: number;
}

const scenarios: Readonly<Record<string, Scenario>> = {
  'concurrency of single jobs': { limits: { concurrency: 2 }, batchSize: 1, left: 1 },
  'concurrency of batches': { limits: { concurrency: 2 }, batchSize: 3, left: 1 },
  'rate limit': { limits: { rateLimit: { max: 1, perMs: 3_600_000 } }, batchSize: 1, left: 0 },
};

/** The first instance has one slot, and keeps it busy with the tenant `acme`. Resolves with the instances that have started calls of `acme`. */
const share = async (pool: pg.Pool, first: string, second: string, { limits, batchSize, left }: Scenario) => {
  const calls: { readonly version: string; readonly tenant: string }[] = [];
  let finish = (): void => undefined;
  const finished = new Promise<void>((resolve) => (finish = resolve));
  const open = async (version: string, concurrency: number) => {
    const { createEventing, fromPg } = await libraryOf(version);
    const database = fromPg(pool);
    const eventing = createEventing({ service: 'billing', database, broker: 'postgres' });
    const work = async (subject: string): Promise<void> => {
      const tenant = subject.replace(/\d+$/, '');
      calls.push({ version, tenant });
      if (tenant === 'acme') await finished;
    };
    const options = { concurrency, prefetch: concurrency * batchSize, group: { by: 'tenant', ...limits } };
    if (batchSize === 1) eventing.consumer('work', options).on('invoice.created', ({ subject }) => work(subject));
    else eventing.consumer('work', { ...options, batchSize }).onBatch('invoice.created', ([one]) => work(one?.subject ?? ''));
    const publish = (tenant: string, count: number) => {
      const event = { type: 'invoice.created', data: {}, extensions: { tenant } };
      const events = Array.from({ length: count }, (_, index) => ({ ...event, subject: `${tenant}${index}` }));
      return database.transaction((tx) => eventing.publish(tx, events));
    };
    return { eventing, publish };
  };
  const busy = await open(first, 1);
  const free = await open(second, 4);
  try {
    await busy.eventing.start();
    await busy.publish('acme', 5 * batchSize);
    await until(() => calls.length === 1);
    await free.eventing.start();
    await until(() => calls.length >= 1 + left);
    // Groups take turns, so the claim that finds this job has considered `acme` too.
    await free.publish('bolt', 1);
    await until(() => calls.some(({ tenant }) => tenant === 'bolt'));
    return calls.filter(({ tenant }) => tenant === 'acme').map(({ version }) => version);
  } finally {
    finish();
    await Promise.all([busy.eventing.stop(), free.eventing.stop()]);
  }
};

describe('A group that two releases share', () => {
  const servers = useServers();

  for (const [limit, scenario] of Object.entries(scenarios))
    for (const [first, second] of [
      [lastRelease, current],
      [current, lastRelease],
    ] as const)
      it(`keeps its ${limit} when ${second} joins ${first}`, () =>
        withPool(servers.databaseUrl, async (pool) => {
          const expected = scenario.left === 0 ? [first] : [first, second];
          expect(await share(pool, first, second, scenario)).to.deep.equal(expected);
        }));
});
