import { expect } from 'chai';
import fc from 'fast-check';
import { between, changes } from './clock-changes.js';

const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];

/** Local time less UTC. */
const offsetAt = (timeZone: string, time: number): number =>
  Date.parse(`${new Date(time).toLocaleString('sv', { timeZone }).replace(' ', 'T')}Z`) - time;

describe('The planned times of a schedule', () => {
  it('have each time of day once around a clock change, from any start', () => {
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
});
