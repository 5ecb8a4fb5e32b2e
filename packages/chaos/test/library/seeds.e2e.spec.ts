import { skipWithoutRabbitmq } from '@ordermill/testbed';
import { expect } from 'chai';
import { libraryReportOf } from '../../src/library/report.js';
import { runLibraryChaos } from '../../src/library/run.js';
import { progressOn } from '../../src/report.js';

describe('yarn chaos --library @long', () => {
  // The first has two deploys among short faults. The second has an outage that is long enough for a stall.
  for (const seed of [26, 44])
    it(`finds no broken promise with seed ${seed}`, async function () {
      skipWithoutRabbitmq(this);
      this.timeout(900_000);
      const minutes = 1.5;
      const outcome = await runLibraryChaos({
        seed,
        minutes,
        progress: progressOn(process.stdout),
        signal: new AbortController().signal,
      });
      const report = libraryReportOf(outcome, `yarn chaos --library --minutes ${minutes} --seed ${seed}`);
      expect(outcome.violations.length, report).to.equal(0);
      expect(outcome.history.effects.length, report).to.be.above(200);
    });
});
