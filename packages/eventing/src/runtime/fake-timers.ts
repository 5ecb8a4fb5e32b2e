import * as timers from 'node:timers';

/** Captured at load time, because test runners replace the global functions, and some later replace those of node:timers too. */
const { setTimeout: setRealTimeout, clearTimeout: clearRealTimeout } = timers;

const [waits, waitMs] = [10, 300];

/** Settles like `work`, but rejects if fake timers have frozen the process's timers, which the background work needs. */
export const unlessTimersAreFake = async (call: 'idle' | 'advance', work: Promise<unknown>): Promise<void> => {
  let real: NodeJS.Timeout | undefined;
  const frozen = new Promise<never>((_resolve, reject) => {
    const message = `${call}() cannot resolve while fake timers are frozen. Let them advance, or do not fake setTimeout and setImmediate`;
    // Several short waits, so that a single long block of the event loop is not mistaken for fake timers.
    const wait = (left: number): void => {
      real = setRealTimeout(() => (left > 0 ? wait(left - 1) : reject(new Error(message))), waitMs);
    };
    wait(waits);
    setImmediate(() => setTimeout(() => clearRealTimeout(real), 1));
  });
  try {
    await Promise.race([work, frozen]);
  } finally {
    clearRealTimeout(real);
  }
};
