import { expect } from 'chai';
import { checkTimes, planOf, type ScheduleDefinition } from '../../../src/features/cron/planned-times.js';
import { between, changes } from './clock-changes.js';

const [second, minute, hour, day] = [1_000, 60_000, 3_600_000, 86_400_000];

describe('The planned times of a schedule', () => {
  it('keep an interval through a clock change', () => {
    for (const { timeZone, at } of changes)
      expect(between({ pattern: '*/30 * * * *', timeZone }, at - 2 * hour, at + 2 * hour), timeZone).to.deep.equal(
        [-3, -2, -1, 0, 1, 2, 3, 4].map((halves) => at + halves * 30 * minute),
      );
  });

  const noon = Date.parse('2026-06-10T12:00Z');

  it('cannot be declared in an ambiguous zone, but continue for a schedule that is stored with one', () => {
    const daily = (timeZone: string): ScheduleDefinition => ({ pattern: '0 9 * * *', timeZone, missed: 'latest' });
    for (const zone of ['BST', 'ist']) expect(() => checkTimes(daily(zone))).to.throw(`"${zone}" has several meanings`);
    for (const zone of ['UTC', 'CET', 'CST6CDT']) checkTimes(daily(zone));
    expect(planOf(daily('BST'), noon, noon)).to.deep.equal(planOf(daily('Asia/Dhaka'), noon, noon));
  });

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
