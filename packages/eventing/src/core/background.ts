import { setTimeout as sleep } from 'node:timers/promises';

/** The bounds of the pauses. After a run that has lasted for `calm`, `keepRunning` begins again with the `first` pause. */
const milliseconds = { first: 100, longest: 5_000, calm: 10_000 };

/**
 * Returns a random pause in milliseconds. Its maximum doubles with each attempt, by default from 100 ms to 5 seconds. It is random, so that
 * clients that failed together do not retry together. `random` is in [0, 1]; 1 gives the maximum.
 */
export const pauseBefore = (
  attempt: number,
  random: number,
  { first, longest }: { readonly first: number; readonly longest: number } = milliseconds,
): number => Math.floor(random * Math.min(longest, first * 2 ** Math.min(attempt, 30)));

/** Resolves after `ms` milliseconds, or when aborted. */
export const pausedFor = (ms: number, signal: AbortSignal): Promise<void> =>
  sleep(ms, undefined, { signal }).catch(() => undefined);

/** Settles like `work`, or with the result of `otherwise` if `ms` milliseconds pass first. `work` is not cancelled. */
export const withDeadline = async <Result, Late>(
  work: Promise<Result>,
  ms: number,
  otherwise: () => Late,
): Promise<Result | Late> => {
  let timeout: NodeJS.Timeout | undefined;
  const late = new Promise((resolve) => (timeout = setTimeout(resolve, ms))).then(otherwise);
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timeout);
  }
};

/** Settles like `work`, or rejects as soon as `signal` is aborted. Work that has begun is not cancelled. */
export const unlessAborted = <Result>(signal: AbortSignal, work: () => Promise<Result>): Promise<Result> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const abort = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', abort);
    void work()
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', abort));
  });

/** Repeats `run` after a pause, also when it rejects, until aborted. Never rejects. */
export const keepRunning = async (
  run: () => Promise<void>,
  { signal, onError }: { readonly signal: AbortSignal; readonly onError: (error: unknown) => void },
): Promise<void> => {
  for (let attempt = 0; !signal.aborted; attempt += 1) {
    const started = performance.now();
    await run().catch((error: unknown) => {
      if (!signal.aborted) onError(error);
    });
    if (performance.now() - started > milliseconds.calm) attempt = 0;
    await pausedFor(pauseBefore(attempt, Math.random()), signal);
  }
};

export class Signal {
  private pending = false;
  private wake: (() => void) | undefined;

  /** Wakes the caller of `wait`. If there is none, the next call of `wait` returns at once. */
  notify(): void {
    this.pending = true;
    this.wake?.();
  }

  /** Resolves at the next notification, or after `ms` milliseconds. */
  async wait(ms: number): Promise<void> {
    if (!this.pending) {
      let timeout: NodeJS.Timeout | undefined;
      await new Promise<void>((resolve) => {
        timeout = setTimeout(resolve, ms);
        this.wake = resolve;
      });
      clearTimeout(timeout);
    }
    this.wake = undefined;
    this.pending = false;
  }
}
