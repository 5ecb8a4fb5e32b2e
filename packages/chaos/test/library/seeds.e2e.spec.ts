import { skipWithoutRabbitmq } from '@ordermill/testbed';
import { expect } from 'chai';
import { libraryReportOf } from '../../src/library/report.js';
import { runLibraryChaos } from '../../src/library/run.js';
import { progressOn } from '../../src/report.js';

describe('yarn chaos --library @long', () => {
  // The first has two deploys among short faults. The second has an outage that is long enough for a stall.
  for (const [broker, seed, minutes] of [
    ['rabbitmq', 26, 1],
    ['postgres', 44, 1],
    ['change', 1, 1],
  ] as const)
    it(`finds no broken promise with --broker ${broker} and seed ${seed}`, async function () {
      if (broker !== 'postgres') skipWithoutRabbitmq(this);
      this.timeout(900_000);
      const outcome = await runLibraryChaos({
        seed,
        minutes,
        broker,
        progress: progressOn(process.stdout),
        signal: new AbortController().signal,
      });
      const report = libraryReportOf(outcome, `yarn chaos --library --broker ${broker} --minutes ${minutes} --seed ${seed}`);
      expect(outcome.violations.length, report).to.equal(0);
      expect(outcome.history.effects.length, report).to.be.above(200);
    });
});
