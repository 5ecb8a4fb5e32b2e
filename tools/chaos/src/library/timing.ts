import { consumerAndKey, groupBy, versionsOf } from './deliveries.js';
import type { PastFault } from './faults.js';
import type { Call, History } from './history.js';
import { plannedTimeOf } from './instance/settings.js';
import type { PastPause } from './pauses.js';
import type { Violation } from './violations.js';

/** Finds handlers that ran when they had to wait: for their time, for an earlier run, for a rate limit, or for the end of a pause. */
export const checkTiming = (history: History): readonly Violation[] => [
  ...checkDueTimes(history),
  ...checkRuns(history),
  ...checkRateLimits(history),
  ...history.pauses.flatMap((pause) => checkPause(history, pause)),
];

const early = ({ consumer, keys, process, began }: Call, problem: string): Violation => ({
  kind: 'early',
  about: `${consumer} ${keys.join()}`,
  problem: `began in ${process} ${problem}`,
  at: began,
});

/** The clocks of Node.js and PostgreSQL round in different ways. */
const roundingMs = 5;

const checkDueTimes = ({ sent, calls }: History): readonly Violation[] => {
  const times = new Map(sent.map(({ key, due }) => [key, due ?? 0]));
  return calls.flatMap((call) => {
    const ms = Math.max(...call.keys.map((key) => times.get(key) ?? 0)) - call.began;
    return ms > roundingMs ? early(call, `${Math.round(ms)} ms before its time`) : [];
  });
};

const checkRuns = ({ effects }: History): readonly Violation[] => {
  const runs = effects.filter(({ key, isLate }) => !isLate && plannedTimeOf(key) !== undefined);
  return runs.flatMap((run, index): Violation[] => {
    const before = runs[index - 1];
    if (!before || (plannedTimeOf(before.key) ?? 0) <= (plannedTimeOf(run.key) ?? 0)) return [];
    return [
      { kind: 'disorder', about: consumerAndKey(run), problem: `took effect after the later run ${before.key}`, at: run.at },
    ];
  });
};

/** A busy machine can stop a process between the library's decision and the handler's first line. */
const descheduledMs = 1_000;

/** So can a freeze, for much longer. */
const followsFreeze = ({ faults }: History, call: Call): boolean =>
  faults.some(
    ({ kind, instances, began, ended }) =>
      kind === 'frozen' &&
      instances.some((instance) => call.process.startsWith(`${instance}#`)) &&
      call.began > began &&
      call.began < ended + descheduledMs,
  );

/** Counts one handler at a time, because the handlers of an event share an attempt. */
const checkRateLimits = (history: History): readonly Violation[] =>
  [...groupBy(history.calls, ({ consumer, handler }) => `${consumer} ${handler}`).values()].flatMap((own) => {
    const { rateLimit } = versionsOf(history, own[0]?.consumer ?? '').find(Boolean)?.options ?? {};
    if (!rateLimit) return [];
    const { max, perMs } = rateLimit;
    const calls = own.filter((call) => !followsFreeze(history, call)).toSorted((one, other) => one.began - other.began);
    const excess = calls.find(({ began }, index) => began - (calls[index - max]?.began ?? -Infinity) < perMs - descheduledMs);
    return excess ? early(excess, `after ${max} other calls within ${perMs} ms`) : [];
  });

const outages = new Set<PastFault['kind']>([
  'frozen',
  'login refused',
  'read-only',
  'database silent',
  'broker silent',
  'broker cut',
]);

/**
 * An instance has 2 seconds to learn of a pause. They are counted in answers of `status()`, so a busy machine gets more. One that a fault has hit
 * may not have learned of it. Later handlers of a running attempt may still begin, so this looks at the first call for an event in a process.
 */
const checkPause = (
  { calls, statuses, faults, processes }: History,
  { consumer, began, ended }: PastPause,
): readonly Violation[] =>
  processes.flatMap(({ name, instance }) => {
    if (
      faults.some(
        (fault) => outages.has(fault.kind) && fault.instances.includes(instance) && fault.began < ended && fault.ended > began,
      )
    )
      return [];
    const knownAt = statuses.filter(({ process, at }) => process === name && at > began)[2]?.at ?? Infinity;
    const own = calls.filter((call) => call.process === name && call.consumer === consumer);
    const isFirst = (call: Call): boolean => own.find(({ keys }) => keys.some((key) => call.keys.includes(key))) === call;
    const during = own.find((call) => call.began > knownAt && call.began < ended && isFirst(call));
    return during ? early(during, `${Math.round(during.began - began)} ms after its consumer was paused`) : [];
  });
