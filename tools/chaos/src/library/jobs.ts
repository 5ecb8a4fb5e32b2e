import type { Random } from '../random.js';
import { consumerAndKey, groupBy, versionsOf } from './deliveries.js';
import { publisher } from './faults.js';
import type { Call, History } from './history.js';
import type { Behaviour, EventData, PlannedConsumer, PlannedEvent } from './instance/settings.js';
import type { Violation } from './violations.js';

const types = { requested: 'job.requested', withdrawn: 'job.withdrawn' } as const;
const common = { concurrency: 4, retry: { attempts: 1, delays: [500, 2_000] }, timeoutMs: 3_000 };
const group = { by: 'tenant', concurrency: 2, rateLimit: { max: 4, perMs: 1_000 } };
const jobOptions = { ...common, group, priorityBy: 'priority', trackJobs: true } as const;

const consumerOf = (name: string, options: PlannedConsumer['options'], pattern: string = types.requested): PlannedConsumer => ({
  name,
  options,
  takesBatches: false,
  handlers: [{ name: 'work', pattern }],
});

const tracked = [consumerOf('jobs', jobOptions), consumerOf('job-calls', { ...jobOptions, transaction: false })];

/** The consumers with groups, priorities and tracked jobs. Each deploy turns these options on or off for `job-switch`. */
export const jobConsumersIn = (version: number): readonly PlannedConsumer[] => [
  ...tracked,
  consumerOf('job-switch', version % 2 === 0 ? jobOptions : common),
  consumerOf('withdrawals', common, types.withdrawn),
];

type DrawBehaviours = (random: Random, consumers: readonly PlannedConsumer[], type: string) => EventData['behaviours'];

const burst = { jobs: 5, eachSeconds: 8 };

/** One tenant sends bursts of slow jobs, and others send single jobs. Some jobs are cancelled just before or after they are published. */
export const jobEventsIn = (random: Random, second: number, drawBehaviours: DrawBehaviours): readonly PlannedEvent[] => {
  const isBurst = second % burst.eachSeconds === 0;
  const count = isBurst ? burst.jobs : second % 2;
  const tenant = isBurst ? 'big' : random.pick(['small', 'tiny']);
  const slow = (): Behaviour => ({ kind: 'is slow', handler: 'work', times: 1, isEarly: true, ms: random.pick([50, 900]) });
  const events = Array.from({ length: count }, (_, index): PlannedEvent[] => {
    const key = `${tenant}-${second}.${index}`;
    const behaviours = {
      ...Object.fromEntries(tracked.map(({ name }) => [name, slow()])),
      ...drawBehaviours(random, jobConsumersIn(0), types.requested),
    };
    const job = { tenant, priority: random.pick([0, 0, 5, 9]) };
    const requested = { type: types.requested, subject: key, data: { key, behaviours, job } };
    if (random.chance(0.6)) return [requested];
    const cancels = { consumer: random.pick(['jobs', 'job-calls']), eventId: key, source: `/${publisher}` };
    return [requested, { type: types.withdrawn, subject: key, data: { key: `withdraw-${key}`, behaviours: {}, cancels } }];
  });
  return random.shuffle(events.flat());
};

/** A cancelled job has neither an effect nor a dead letter, and no group exceeds its limits. */
export const checkJobs = (history: History): readonly Violation[] => [...checkCancellations(history), ...checkGroups(history)];

const checkCancellations = ({ cancellations, effects, deadLetters }: History): readonly Violation[] =>
  cancellations.flatMap((cancellation): Violation[] => {
    const about = consumerAndKey(cancellation);
    const isOwn = (other: Parameters<typeof consumerAndKey>[0]): boolean => consumerAndKey(other) === about;
    const outcome = (effects.some(isOwn) && 'an effect') || (deadLetters.some(isOwn) && 'a dead letter');
    return outcome ? [{ kind: 'cancelled', about, problem: `has ${outcome}`, at: cancellation.at }] : [];
  });

/** The key of a job begins with its tenant. */
const tenantOf = ({ keys: [key = ''] }: Call): string => key.replace(/-.*/, '');

const checkGroups = (history: History): readonly Violation[] => {
  const calls = history.calls.filter((call) => !mayHaveLostClaim(history, call));
  return [...groupBy(calls, (call) => `${call.consumer} ${tenantOf(call)}`)].flatMap(([about, own]): Violation[] => {
    const limits = versionsOf(history, own[0]?.consumer ?? '').map((version) => version?.options.group);
    const [limit] = limits;
    if (!limit || limits.includes(undefined)) return [];
    const endOf = ({ ended, process }: Call): number =>
      ended ?? history.processes.find(({ name }) => name === process)?.ended ?? Infinity;
    const { concurrency, rateLimit } = limit;
    // The rate limit spaces claims. Jobs that were claimed before a period can start in it, but at most `concurrency` of them.
    const mostStarts = rateLimit.max + 1 + concurrency;
    return own.flatMap(({ began: at }): Violation[] => {
      const running = own.filter((other) => other.began <= at && at < endOf(other)).length;
      const started = own.filter(({ began }) => began <= at && began > at - rateLimit.perMs).length;
      const problem =
        (running > concurrency && `ran ${running} handlers at once`) ||
        (started > mostStarts && `started ${started} handlers within ${rateLimit.perMs} ms`);
      return problem ? [{ kind: 'group limit', about, problem, at }] : [];
    });
  });
};

const keepsClaims = new Set(['killed', 'stopped', 'deploy', 'change', 'rolling change', 'full queue', 'slow jobs']);
const afterFaultMs = 5_000;

/** The limits count live claims. A handler can outlast its claim only if its instance is frozen or cannot reach the database. */
const mayHaveLostClaim = ({ faults }: History, { process, began, ended = began }: Call): boolean =>
  faults.some(
    (fault) =>
      !keepsClaims.has(fault.kind) &&
      fault.instances.some((instance) => process.startsWith(`${instance}#`)) &&
      fault.began <= ended &&
      began <= fault.ended + afterFaultMs,
  );
