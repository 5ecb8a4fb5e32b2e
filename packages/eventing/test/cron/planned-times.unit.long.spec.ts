import { expect } from 'chai';
import fc from 'fast-check';
import { planOf, type ScheduleDefinition, timesOf } from '../../src/cron/planned-times.js';

const [second, minute, hour, day] = [1_000, 60_000, 3_600_000, 86_400_000];

/** When the clocks change. Lord Howe moves by half an hour, Santiago and Havana at midnight, and Troll by two hours. */
const changes = Object.entries({
  'Europe/Berlin': ['2026-03-29T01:00Z', '2026-10-25T01:00Z'],
  'America/New_York': ['2026-03-08T07:00Z', '2026-11-01T06:00Z'],
  'Australia/Lord_Howe': ['2026-04-04T15:00Z', '2026-10-03T15:30Z'],
  'America/Santiago': ['2024-04-07T03:00Z', '2024-09-08T04:00Z'],
  'America/Havana': ['2024-03-10T05:00Z', '2024-11-03T05:00Z'],
  'Antarctica/Troll': ['2024-03-31T01:00Z', '2024-10-27T01:00Z'],
}).flatMap(([timeZone, times]) => times.map((time) => ({ timeZone, at: Date.parse(time) })));

/** Local time less UTC. */
const offsetAt = (timeZone: string, time: number): number =>
  Date.parse(`${new Date(time).toLocaleString('sv', { timeZone }).replace(' ', 'T')}Z`) - time;

const between = (definition: Omit<ScheduleDefinition, 'missed'>, from: number, to: number): number[] => {
  const [nextAfter, times] = [timesOf(definition), [] as number[]];
  for (let time = nextAfter(from); time <= to; time = nextAfter(time)) times.push(time);
  return times;
};

describe('The planned times of a schedule', () => {
  it('have each time of day once around a clock change, from any start @long', () => {
    const hours = fc.uniqueArray(fc.constantFrom(0, 1, 2, 3, 14, 23), { minLength: 1, maxLength: 3 });
    const minutes = fc.uniqueArray(fc.constantFrom(0, 15, 30, 45, 59), { minLength: 1, maxLength: 2 });
    const start = fc.integer({ min: -180, max: 180 });
    const property = fc.property(fc.constantFrom(...changes), hours, minutes, start, ({ timeZone, at }, ofDay, ofHour, from) => {
      const [before, after] = [offsetAt(timeZone, at - minute), offsetAt(timeZone, at)];
      expect(before).to.not.equal(after);
      const midnight = Math.floor(at / day) * day;
      const local = [-2, -1, 0, 1, 2].flatMap((days) =>
        ofDay.flatMap((h) => ofHour.map((m) => midnight + days * day + h * hour + m * minute)),
      );
      // A doubled time runs when it first comes. A skipped one runs when the clocks jump.
      const times = new Set(local.map((time) => (time - before < at ? time - before : Math.max(at, time - after))));
      const definition = { pattern: `${ofHour.join()} ${ofDay.join()} * * *`, timeZone };
      for (const begin of [at - day, at + from * minute])
        expect(between(definition, begin, at + day)).to.deep.equal(
          [...times].filter((time) => time > begin && time <= at + day).sort((a, b) => a - b),
        );
    });
    fc.assert(property, { seed: 1, numRuns: 200 });
  });

  it('keep an interval through a clock change', () => {
    for (const { timeZone, at } of changes)
      expect(between({ pattern: '*/30 * * * *', timeZone }, at - 2 * hour, at + 2 * hour), timeZone).to.deep.equal(
        [-3, -2, -1, 0, 1, 2, 3, 4].map((halves) => at + halves * 30 * minute),
      );
  });

  const noon = Date.parse('2026-06-10T12:00Z');
  const plan = (pattern: string, missed: ScheduleDefinition['missed'], first: number, now: number) =>
    planOf({ pattern, timeZone: 'UTC', missed }, first, now);

  it('are the last one or the last 100 after a gap of any length', () => {
    for (const seconds of [1, 2, 99, 100, 101, 1_000, 2_500_000]) {
      const [first, count] = [noon - (seconds - 1) * second, Math.min(seconds, 100)];
      const runs = Array.from({ length: count }, (_, index) => noon - (count - 1 - index) * second);
      expect(plan('* * * * * *', 'all', first, noon + 500)).to.deep.equal({ runs, next: noon + second });
      expect(plan('* * * * * *', 'latest', first, noon)).to.deep.equal({ runs: [noon], next: noon + second });
    }
    expect(plan('* * 2 * * *', 'latest', noon - 10 * hour - 20 * day, noon).runs).to.deep.equal([noon - 9 * hour - second]);
  });

  it("with 'skip', are only a single one that is less than a minute late", () => {
    expect(plan('0 12 * * *', 'skip', noon, noon + 59 * second)).to.deep.equal({ runs: [noon], next: noon + day });
    expect(plan('0 12 * * *', 'skip', noon, noon + minute)).to.deep.equal({ runs: [], next: noon + day });
    expect(plan('* * * * * *', 'skip', noon, noon + second).runs).to.deep.equal([]);
  });
});
