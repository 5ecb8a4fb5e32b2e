import * as timers from 'node:timers';

/** Test runners replace the global functions, and some later replace those of the module too. */
const { setTimeout: setRealTimeout, clearTimeout: clearRealTimeout } = timers;

const [waits, waitMs] = [10, 300];

/** Settles as `work` does. Rejects when the timers of the process stand still, because the background work needs them. */
export const unlessTimersAreFake = async (call: 'idle' | 'advance', work: Promise<unknown>): Promise<void> => {
  let real: NodeJS.Timeout | undefined;
  const standing = new Promise<never>((_resolve, reject) => {
    const message = `${call}() cannot resolve while fake timers stand still. Let them advance, or do not fake setTimeout and setImmediate`;
    // Several short waits, so that one long block of the event loop is no proof.
    const wait = (left: number): void => {
      real = setRealTimeout(() => (left > 0 ? wait(left - 1) : reject(new Error(message))), waitMs);
    };
    wait(waits);
    setImmediate(() => setTimeout(() => clearRealTimeout(real), 1));
  });
  try {
    await Promise.race([work, standing]);
  } finally {
    clearRealTimeout(real);
  }
};
