// @ts-check

/** @typedef {import('./folders.mjs').Needs} Needs */

/** @type {(job: Needs, running: readonly Needs[], maxHeavy: number) => boolean} */
const mayStart = (job, running, maxHeavy) => {
  if (job.isHeavy && running.filter(({ isHeavy }) => isHeavy).length >= maxHeavy) return false;
  // The private Docker engine supports one run at a time.
  if (running.some(({ usesContainers }) => usesContainers)) return !job.usesBrowser && !job.usesContainers;
  if (running.some(({ usesBrowser }) => usesBrowser)) return !job.usesContainers;
  return true;
};

/**
 * Runs jobs, each worker one at a time. The slowest start first, so that all workers end at about the same time. Heavy jobs come before
 * all others, because they must wait for each other.
 * @template {Needs & { seconds: number }} Job
 * @template Result
 * @param {readonly Job[]} jobs
 * @param {{ workers: number, maxHeavy: number }} limits
 * @param {(job: Job) => Promise<Result>} perform
 * @returns {Promise<Result[]>}
 */
export const performAll = async (jobs, { workers, maxHeavy }, perform) => {
  const slowestFirst = jobs.toSorted((a, b) => b.seconds - a.seconds);
  const waiting = [...slowestFirst.filter(({ isHeavy }) => isHeavy), ...slowestFirst.filter(({ isHeavy }) => !isHeavy)];
  /** @type {Map<Job, Promise<Result>>} */
  const running = new Map();
  /** @type {Result[]} */
  const results = [];
  /** @type {() => Promise<void>} */
  const work = async () => {
    while (waiting.length > 0) {
      const job = waiting.find((each) => mayStart(each, [...running.keys()], maxHeavy));
      if (job === undefined) {
        await Promise.race(running.values());
        continue;
      }
      waiting.splice(waiting.indexOf(job), 1);
      const result = perform(job).finally(() => running.delete(job));
      running.set(job, result);
      results.push(await result);
    }
  };
  await Promise.all(Array.from({ length: workers }, work));
  return results;
};
