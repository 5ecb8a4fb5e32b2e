// Helpers that keep unit specs quick. They have an entry of their own, so that a unit spec need not load the code that starts servers.
import { syncBuiltinESMExports } from 'node:module';
// The copy in Sinon's ES module does not fake node:timers/promises.
import { install } from '@sinonjs/fake-timers';

/**
 * The number of runs for a slow property test: a tenth in `npm test`, and otherwise all. Call it in the unit spec itself, because
 * `test:long` finds the specs to repeat by their text.
 */
export const propertyRuns = (all: number): number =>
  process.env['TEST_FEW_PROPERTY_RUNS'] === 'true' ? Math.ceil(all / 10) : all;

const stepMs = 10;
const maxFakeMs = 10_000;

/** Runs `work` on a fake clock that advances by itself, so timers take no real time. The clock does not wait for I/O, so `work` must do none. */
export const withFakeTime = async <Result>(work: () => Promise<Result>): Promise<Result> => {
  const clock = install({
    now: Date.now(),
    toFake: ['Date', 'setTimeout', 'clearTimeout', 'performance'],
    shouldClearNativeTimers: true,
  });
  // Without this, named imports from node:timers/promises would keep the real timers.
  syncBuiltinESMExports();
  try {
    const result = work();
    const settled = Promise.allSettled([result]).then(() => 'settled');
    for (let elapsedMs = 0; elapsedMs < maxFakeMs; elapsedMs += stepMs) {
      await clock.tickAsync(stepMs);
      const state = await Promise.race([settled, Promise.resolve('pending')]);
      if (state === 'settled') return await result;
    }
    throw new Error(`The work did not finish within ${maxFakeMs} ms of fake time`);
  } finally {
    clock.uninstall();
    syncBuiltinESMExports();
  }
};
