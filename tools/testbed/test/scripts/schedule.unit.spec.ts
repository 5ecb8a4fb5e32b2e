import { setImmediate } from 'node:timers/promises';
import { expect } from 'chai';

interface Job {
  readonly isHeavy?: boolean;
  readonly runsAlone?: boolean;
}

const { performAll } = (await import(new URL('../../../../../scripts/test/schedule.mjs', import.meta.url).href)) as {
  performAll: (jobs: Job[], limits: object, perform: (job: Job) => Promise<Job>) => Promise<Job[]>;
};

/** Runs the jobs, and records which of them are running whenever one starts. */
const observe = async (jobs: Job[]) => {
  const running = new Set<Job>();
  const moments: Job[][] = [];
  const done = await performAll(jobs, { workers: 3, maxHeavy: 1 }, async (job) => {
    running.add(job);
    moments.push([...running]);
    await setImmediate();
    running.delete(job);
    return job;
  });
  return { done, moments };
};

describe('The jobs of a test run', () => {
  it('all run, with light jobs beside a heavy one, but no two heavy ones together', async () => {
    const jobs = [true, true, false, true, false, false, true].map((isHeavy) => ({ isHeavy }));
    const { done, moments } = await observe(jobs);
    expect(done).to.have.members(jobs);
    expect(Math.max(...moments.map((moment) => moment.length))).to.equal(3);
    expect(Math.max(...moments.map((moment) => moment.filter(({ isHeavy }) => isHeavy).length))).to.equal(1);
  });

  it('never overlap with a job that must run alone', async () => {
    const jobs = [{ runsAlone: true }, { isHeavy: true }, {}, { runsAlone: true }, {}, {}];
    const { done, moments } = await observe(jobs);
    expect(done).to.have.members(jobs);
    const withSuchJob = moments.filter((moment) => moment.some(({ runsAlone }) => runsAlone));
    expect(withSuchJob.map((moment) => moment.length)).to.deep.equal([1, 1]);
  });
});
