import { Logger, run } from 'graphile-worker';
import { concurrency, type Contender, handleOnce, type Message, waits } from './contender.js';

/** With the settings of https://worker.graphile.org/docs/performance. */
export const contender: Contender = {
  consume: async (setup, pgPool) => {
    const concurrentJobs = waits(setup) ? concurrency : 24;
    // Under load, completing the jobs of 50 ms in one statement is faster than completing them at once.
    const completeJobBatchDelay = setup.isSaturated ? 50 : 0;
    const runner = await run({
      pgPool,
      noHandleSignals: true,
      logger: new Logger(() => () => undefined),
      taskList: { work: (payload) => handleOnce(setup, pgPool, payload as Message) },
      preset: { worker: { concurrentJobs, localQueue: { size: 500 }, completeJobBatchDelay, failJobBatchDelay: 0 } },
    });
    return () => runner.stop();
  },

  produce: () =>
    Promise.resolve({
      add: (tx, message) => tx.query(`select 1 from graphile_worker.add_job('work', $1::json)`, [message]),
      stop: () => Promise.resolve(),
    }),
};
