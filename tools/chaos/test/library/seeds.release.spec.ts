import { skipWithoutRabbitmq } from '@ordermill/testbed';
import { expect } from 'chai';
import { libraryReportOf } from '../../src/library/report.js';
import { runLibraryChaos } from '../../src/library/run.js';
import { progressOn } from '../../src/report.js';

describe('npm run chaos -- --library', () => {
  // The first has an outage that is long enough for a stall. The second has two deploys and a freeze among short faults. In the third, the publisher
  // changes first, and the consumers' old instances stop before the new ones start.
  for (const [broker, seed] of [
    ['rabbitmq', 1],
    ['postgres', 53],
    ['change', 16],
  ] as const)
    it(`finds no broken promise with --broker ${broker} and seed ${seed}`, async function () {
      if (broker !== 'postgres') skipWithoutRabbitmq(this);
      this.timeout(900_000);
      const minutes = 1;
      const outcome = await runLibraryChaos({
        seed,
        minutes,
        broker,
        progress: progressOn(process.stdout),
        signal: new AbortController().signal,
      });
      const report = libraryReportOf(
        outcome,
        `npm run chaos -- --library --broker ${broker} --minutes ${minutes} --seed ${seed}`,
      );
      expect(outcome.violations.length, report).to.equal(0);
      expect(outcome.history.effects.length, report).to.be.above(200);
      expect(outcome.history.sagaEffects.length, report).to.be.above(20);
      expect(outcome.history.cancellations, report).not.to.be.empty;
    });
});
