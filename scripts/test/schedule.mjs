// @ts-check

/**
 * Runs jobs in their order, each worker one at a time. A heavy job starts many processes, and several such jobs would starve the CPU until
 * the product's real deadlines expire. So only the first `maxHeavy` workers take heavy jobs, and they take them before any others.
 * Jobs that would disturb any other job come last, one by one.
 * @template {{ isHeavy?: boolean, runsAlone?: boolean }} Job
 * @template Result
 * @param {readonly Job[]} jobs
 * @param {{ workers: number, maxHeavy: number }} limits
 * @param {(job: Job, worker: number) => Promise<Result>} perform
 * @returns {Promise<Result[]>}
 */
export const performAll = async (jobs, { workers, maxHeavy }, perform) => {
  const concurrent = jobs.filter(({ runsAlone }) => !runsAlone);
  const heavy = concurrent.filter(({ isHeavy }) => isHeavy);
  const light = concurrent.filter(({ isHeavy }) => !isHeavy);
  /** @type {Result[]} */
  const results = [];
  /** @type {(worker: number) => Job | undefined} */
  const takeJob = (worker) => (worker < maxHeavy && heavy.length > 0 ? heavy.shift() : light.shift());
  /** @type {(worker: number) => Promise<void>} */
  const work = async (worker) => {
    for (let job = takeJob(worker); job; job = takeJob(worker)) results.push(await perform(job, worker));
  };
  await Promise.all(Array.from({ length: workers }, (_, worker) => work(worker)));
  for (const job of jobs.filter(({ runsAlone }) => runsAlone)) results.push(await perform(job, 0));
  return results;
};
