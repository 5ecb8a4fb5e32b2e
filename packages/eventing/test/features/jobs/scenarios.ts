// Draws combinations of a job queue's options and of what happens to its jobs, runs them, and checks the promises of the guide against the times
// at which handlers really start. It uses only the public API.
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import fc from 'fast-check';
import type { ConsumerOptions } from '../../../src/index.js';
import { countOf, gate, type Services } from '../../support/services.js';
import type { Shop } from './support.js';

const job = fc.record({
  tenant: fc.constantFrom('acme', 'globex', 'initech'),
  subject: fc.constantFrom('shared', 'shared', 'shared', 'other', undefined, undefined),
  priority: fc.constantFrom(0, 0, 5, 9),
  kind: fc.constantFrom('event', 'event', 'event', 'timer', 'repeat of the slow job', 'cancelled event', 'failing once'),
});

const scenario = fc.record({
  instances: fc.constantFrom(1, 2),
  concurrency: fc.constantFrom(1, 2, 3),
  setsPrefetch: fc.boolean(),
  transaction: fc.boolean(),
  groupBy: fc.constantFrom('tenant', 'tenant', 'subject', undefined),
  groupConcurrency: fc.constantFrom(undefined, undefined, 1, 2),
  spacingMs: fc.constantFrom(undefined, undefined, 40, 40, 3_600_000),
  hasPriorities: fc.boolean(),
  erases: fc.boolean(),
  jobs: fc.array(job, { minLength: 16, maxLength: 16 }),
});

export const drawScenario = (seed: number) => {
  const [drawn] = fc.sample(fc.noBias(scenario), { seed, numRuns: 1 });
  if (!drawn) throw new Error('no scenario was drawn');
  return drawn;
};

type Scenario = ReturnType<typeof drawScenario>;

interface Job {
  readonly id: string;
  readonly tenant: string;
  readonly subject: string;
  readonly priority: number;
  readonly kind: Scenario['jobs'][number]['kind'] | 'slow';
}

interface Call {
  readonly job: Job;
  readonly instance: number;
  readonly startedAt: number;
  isRunning: boolean;
  hasFailed: boolean;
}

/** How long a job that could start may wait before it counts as starved. */
const patienceMs = 15_000;

/**
 * One slow job runs while the others arrive. Once nothing more can start, some of the waiting jobs are cancelled or erased, and the slow job ends.
 * Resolves with the promises that were broken.
 */
export const runScenario = async (services: Services, drawn: Scenario): Promise<readonly string[]> => {
  const { groupBy, groupConcurrency, concurrency, hasPriorities } = drawn;
  const spacingMs = groupBy && drawn.spacingMs;
  const groupOf = (of: Job): string => (groupBy ? of[groupBy] : '');
  const broken = new Set<string>();
  const calls: Call[] = [];
  const jobs: Job[] = [];
  const withdrawn = new Map<string, 'cancelled' | 'erased'>();
  const slowEnds = gate();

  const running = () => calls.filter((call) => call.isRunning);
  const isGroupFull = (of: Job) =>
    groupBy !== undefined &&
    running().filter((call) => groupOf(call.job) === groupOf(of)).length >= (groupConcurrency ?? Infinity);
  const lastStartIn = (of: Job) => calls.findLast((call) => groupOf(call.job) === groupOf(of))?.startedAt ?? -Infinity;
  const waiting = () =>
    jobs.filter(({ id }) => !withdrawn.has(id) && !calls.some((call) => call.job.id === id && !call.hasFailed));

  const handle = async (instance: number, of: Job): Promise<void> => {
    const startedAt = performance.now();
    const earlier = calls.filter((call) => call.job.id === of.id);
    if (isGroupFull(of)) broken.add("a group's concurrency was exceeded");
    // The clocks of Node and PostgreSQL round differently.
    if (spacingMs && startedAt - lastStartIn(of) < spacingMs - 2) broken.add("a group's starts were closer than its rate limit");
    if (earlier.some((call) => !call.hasFailed)) broken.add('an id ran twice');
    if (withdrawn.has(of.id)) broken.add(`a job ran after it was ${withdrawn.get(of.id)}`);
    const call = { job: of, instance, startedAt, isRunning: true, hasFailed: of.kind === 'failing once' && earlier.length === 0 };
    calls.push(call);
    await (of.kind === 'slow' ? slowEnds.opened : sleep(1));
    call.isRunning = false;
    if (call.hasFailed) throw new Error('once');
  };

  const canStart = (of: Job): boolean => {
    const hasSlot = instances.some((_, instance) => {
      const own = running().filter((call) => call.instance === instance);
      return own.length < concurrency && !own.some((call) => call.job.subject === of.subject);
    });
    const isLimitedForGood = spacingMs === 3_600_000 && lastStartIn(of) > -Infinity;
    return hasSlot && !isGroupFull(of) && !isLimitedForGood;
  };

  /** Waits until only the slow job runs, and no other can start. */
  const settle = async (): Promise<void> => {
    const isQuiet = () => running().every((call) => call.job.kind === 'slow') && !waiting().some(canStart);
    const endsAt = performance.now() + patienceMs;
    await until(() => isQuiet() || performance.now() > endsAt);
    for (const { kind } of waiting().filter(canStart))
      broken.add(`${kind === 'timer' ? 'a timer' : 'an event'} waited although its limits and a worker had room`);
  };

  const options: ConsumerOptions = {
    concurrency,
    transaction: drawn.transaction,
    trackJobs: true,
    retry: { attempts: 2, delays: [] },
    ...(drawn.setsPrefetch && { prefetch: concurrency }),
    ...(hasPriorities && { priorityBy: 'priority' }),
    ...(groupBy && {
      group: { by: groupBy, concurrency: groupConcurrency, rateLimit: spacingMs ? { max: 1, perMs: spacingMs } : undefined },
    }),
  };
  const instances = Array.from({ length: drawn.instances }, (_, instance): Shop => {
    const shop = services.open();
    shop
      .consumer('work', options as Omit<ConsumerOptions, 'transaction'>)
      .on('thing.made', ({ data }: { data: Job }) => handle(instance, data));
    return shop;
  });
  const [shop] = instances as [Shop];

  const add = (of: Job): Promise<unknown> =>
    services.database.transaction(async (tx) => {
      const { id, tenant, subject, priority, kind } = of;
      const event = { type: 'thing.made', subject, data: of, extensions: { tenant, priority } };
      if (kind === 'timer') await shop.schedule(tx, { ...event, consumer: 'work', key: id, inMs: 0 });
      else await shop.publish(tx, { ...event, eventId: id });
      if (kind === 'cancelled event' && (await shop.cancelJob(tx, { consumer: 'work', eventId: id })))
        withdrawn.set(id, 'cancelled');
    });

  try {
    await Promise.all(instances.map((instance) => instance.start()));
    const slow: Job = { id: 'slow', tenant: 'acme', subject: 'shared', priority: 0, kind: 'slow' };
    jobs.push(slow);
    await add(slow);
    await settle();
    for (const [index, { subject = `own ${index}`, ...rest }] of drawn.jobs.entries()) {
      const next = { ...rest, subject, id: rest.kind === 'repeat of the slow job' ? slow.id : `job ${index}` };
      await add(next);
      jobs.push(next);
    }
    await settle();

    // A job that has not started is in the queue. Only one that was claimed just now, or ahead of a fast handler, may briefly read as running.
    const queued = waiting().filter(({ kind }) => kind !== 'timer');
    const states = () => Promise.all(queued.map(async ({ id }) => (await shop.getJob({ consumer: 'work', eventId: id }))?.state));
    const endsAt = performance.now() + patienceMs;
    await until(states, (all) => all.every((state) => state === 'waiting') || performance.now() > endsAt, { pauseMs: 50 });
    if ((await states()).includes('running')) broken.add('a job that could not start was kept out of the queue');

    const [toCancel] = queued;
    const cancel = { consumer: 'work', eventId: toCancel?.id ?? 'unknown' };
    if (await services.database.transaction((tx) => shop.cancelJob(tx, cancel))) withdrawn.set(cancel.eventId, 'cancelled');
    if (drawn.erases) {
      const erased = waiting().filter(({ subject }) => subject === slow.subject);
      await shop.erase({ subject: slow.subject });
      for (const { id } of erased) withdrawn.set(id, 'erased');
    }

    const backlog = waiting().filter(
      (one) => one.kind === 'event' && one.subject === slow.subject && groupOf(one) === groupOf(slow),
    );
    slowEnds.open();
    await sleep(0);
    await settle();
    const priorities = calls.filter((call) => backlog.some(({ id }) => id === call.job.id)).map((call) => call.job.priority);
    const isInOrder = priorities.every((priority, index) => priority <= (priorities[index - 1] ?? 9));
    if (hasPriorities && drawn.instances === 1 && !isInOrder)
      broken.add('a job started before a more urgent one that was waiting');
    if (spacingMs !== 3_600_000) await until(async () => (await countOf(services, 'jobs')) === 0);
  } finally {
    slowEnds.open();
  }
  return [...broken];
};
