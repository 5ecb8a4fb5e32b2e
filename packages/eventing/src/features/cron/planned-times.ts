import { Cron } from 'croner';
import { InvalidValue } from '../../core/validation.js';
import type { CronOptions } from '../../engine/consumer-types.js';

// All times are milliseconds since 1970.

export interface ScheduleDefinition {
  readonly pattern: string;
  readonly timeZone: string;
  readonly missed: NonNullable<CronOptions['missed']>;
}

/** The planned times to run now, in order, and the first one in the future. */
export interface Plan {
  readonly runs: readonly number[];
  readonly next: number;
}

const maxMissed = 100;
/** With `skip`, a single missed time still runs if it is late by less than this, so that a restart loses no run. */
const toleratedMs = 60_000;

/** Returns a function for the first planned time after a time. That is Infinity when there is none. */
export const timesOf = ({ pattern, timeZone }: Omit<ScheduleDefinition, 'missed'>): ((after: number) => number) => {
  // With croner's default rule, `30 2,14 * * *` would run twice in the night when the clocks go back.
  const cron = new Cron(pattern, { timezone: timeZone, mode: '5-or-6-parts', fixedTimeRule: 'no-wildcard' });
  return (after) => cron.nextRun(new Date(after))?.getTime() ?? Infinity;
};

/** These are no IANA zones, but `Intl` accepts them and picks one of their meanings: it reads BST as the time of Dhaka. */
const ambiguousZone = /^(ACT|ART|AST|BST|CST|ECT|IST|NST|SST)$/i;

/** Throws InvalidValue for an unknown or ambiguous zone, and for a pattern that is not valid or never matches. */
export const checkTimes = (definition: ScheduleDefinition): void => {
  const { pattern, timeZone } = definition;
  if (ambiguousZone.test(timeZone))
    throw new InvalidValue(`timeZone: "${timeZone}" has several meanings. Use a name such as "Europe/London"`);
  try {
    new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions();
  } catch {
    throw new InvalidValue(`timeZone: "${timeZone}" is not known. Use a name such as "Europe/Berlin"`);
  }
  const expected = `pattern: "${pattern}" must have five or six fields, such as "30 2 * * *"`;
  // Croner takes text with a colon for a single date.
  if (pattern.includes(':')) throw new InvalidValue(`${expected}. For one date, use schedule()`);
  let next: number;
  try {
    next = timesOf(definition)(Date.now());
  } catch (cause) {
    throw new InvalidValue(`${expected}: ${(cause as Error).message.replace('CronPattern: ', '')}`, { cause });
  }
  if (next === Infinity) throw new InvalidValue(`pattern: "${pattern}" matches no time in the future`);
};

/** Decides which of the planned times from `first` to `now` run. */
export const planOf = (definition: ScheduleDefinition, first: number, now: number): Plan => {
  const nextAfter = timesOf(definition);
  const next = nextAfter(now);
  if (definition.missed !== 'skip')
    return { runs: lastTimes(nextAfter, first, now, definition.missed === 'all' ? maxMissed : 1), next };
  const isOnlySlightlyLate = now - first < toleratedMs && nextAfter(first) > now;
  return { runs: isOnlySlightlyLate ? [first] : [], next };
};

/**
 * The last `count` planned times from `first` to `now`. A long gap can contain millions, so a binary search finds where the last
 * ones begin.
 */
const lastTimes = (nextAfter: (after: number) => number, first: number, now: number, count: number): readonly number[] => {
  // Returns at most `count + 1` times, which is enough to show that `start` is too early.
  const timesFrom = (start: number): readonly number[] => {
    const times = [];
    for (let time = start; time <= now && times.length <= count; time = nextAfter(time)) times.push(time);
    return times;
  };
  let times = timesFrom(first);
  if (times.length <= count) return times;
  let early = first - 1;
  let late = now;
  while (times.length !== count && late - early > 1) {
    const middle = Math.floor((early + late) / 2);
    times = timesFrom(nextAfter(middle));
    if (times.length > count) early = middle;
    else late = middle;
  }
  return times.slice(-count);
};
