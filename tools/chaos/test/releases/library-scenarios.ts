import { randomUUID } from 'node:crypto';
import { untilWaiting } from '@ordermill/testbed/eventing';
import { eventually, lastRelease, until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import type { Scenario } from './dumps.js';
import {
  current,
  type Hold,
  startBilling,
  startJobQueue,
  startWorker,
  type Transport,
  withPool,
  type Worker,
} from './library-services.js';

export const day = 86_400_000;

/** Every handler writes to this table, which has no key that could hide a repetition. */
export const createEffects = 'create table effects (subject text, version text, position serial)';

const defineScenario = <Notes>(
  name: string,
  leave: (pool: pg.Pool, brokerUrl: string | undefined) => Promise<Notes>,
): Scenario<Notes> => ({
  name,
  leave: ({ databaseUrl, brokerUrl }) =>
    withPool(databaseUrl, async (pool) => {
      await pool.query(createEffects);
      return leave(pool, brokerUrl);
    }),
});

/** A handled event, a dead letter, a retry, an unpublished event and a timer. */
export const invoices = defineScenario('invoices', async (pool, brokerUrl) => {
  const old = await startBilling(lastRelease, pool, brokerUrl ?? 'postgres', { hasBugs: true });
  for (const subject of ['handled', 'parked']) await old.publish(subject);
  await untilHandled(pool, 'handled');
  if (brokerUrl) await untilWaiting(brokerUrl, 'ordermill.billing.dlq', 1);
  else
    await until(
      () => valuesOf(pool, 'select subject from eventing.dead_letters'),
      (subjects) => subjects.includes('parked'),
    );
  await old.publish('retried');
  await eventually(() => expect(old.errors.join()).to.include('retried'));
  await old.eventing.stop();
  await old.publish('unpublished');
  await old.schedule('timer');
});

/** Three ordered events of which the first has failed, and an event for which one of two handlers has committed. */
export const halfDoneHandlers: Scenario<undefined> = { name: 'half-done-handlers' };

export const waitingWork = defineScenario('waiting-work', async (pool, brokerUrl) => {
  const transport = createTransport(brokerUrl);
  const hold: Hold = { prefix: undefined, failed: new Set() };
  const old = await startWorker(lastRelease, pool, transport, hold);
  const { held, early } = await leaveWork(pool, hold, old, current);
  await untilNextRun(pool);
  await old.eventing.stop();
  const unpublished = await old.addWork('unpublished');
  expect(old.errors).to.deep.equal([]);
  return { transport, heldPrefix: hold.prefix, held, early, unpublished };
});

/** A finished job, a cancelled job, three postponed jobs of one group with different priorities, and a repeating timer. */
export const jobs = defineScenario('jobs', async (pool, brokerUrl) => {
  const transport = createTransport(brokerUrl);
  const hold: Hold = { prefix: 'held', failed: new Set() };
  const old = await startJobQueue(lastRelease, pool, transport, hold);
  await old.setRepeatingTimer();
  await old.addJob('done');
  await old.awaitJob('done');
  const priorities = { 'held-low': 0, 'held-high': 9, 'held-medium': 5, 'held-cancelled': 9 };
  for (const [id, priority] of Object.entries(priorities)) await old.addJob(id, priority);
  await eventually(() => expect(hold.failed).to.have.keys(Object.keys(priorities)));
  await untilNextRun(pool);
  await old.eventing.stop();
  await old.cancelJob('held-cancelled');
  // Priorities order only the jobs that are due.
  await eventually(async () => expect(await valuesOf(pool, 'select due from eventing.jobs where due > now()')).to.be.empty);
  return { transport };
});

export const createTransport = (broker = 'postgres'): Transport => ({ broker, namespace: `acme-${randomUUID().slice(0, 8)}` });

export const timersFor = (version: string) =>
  ['cancelled', 'replaced', 'moved'].flatMap((fate) =>
    ([undefined, 'mail'] as const).map((consumer) => ({ fate, consumer, key: `${fate} in ${consumer} by ${version}` })),
  );

/** Leaves retries, postponed work, an early event of a saga, and timers that are not due yet for the next version. */
export const leaveWork = async (pool: pg.Pool, hold: Hold, worker: Worker, nextVersion: string) => {
  hold.prefix = `left for ${nextVersion}`;
  const held = await worker.addWork(hold.prefix);
  const early = await worker.publish('trip.booked', `early event for ${nextVersion}`);
  for (const { key, consumer } of timersFor(nextVersion)) await worker.schedule('must not fire', consumer, { key, inMs: day });
  await eventually(async () => {
    expect([...hold.failed]).to.include.members(held);
    expect(await valuesOf(pool, 'select subject from eventing.saga_events')).to.include(early);
  });
  return { held, early };
};

export const valuesOf = async (pool: pg.Pool, text: string): Promise<readonly string[]> =>
  (await pool.query<[string]>({ text, rowMode: 'array' })).rows.flat();

export const untilHandled = (pool: pg.Pool, ...subjects: readonly string[]) =>
  eventually(async () => expect(await valuesOf(pool, 'select subject from effects')).to.have.members(subjects));

export const untilNextRun = (pool: pg.Pool) => {
  const laterRuns = `select subject from effects where subject like 'run %' and subject collate "C" > 'run ${new Date().toISOString()}'`;
  return until(
    () => valuesOf(pool, laterRuns),
    (runs) => runs.length > 0,
  );
};
