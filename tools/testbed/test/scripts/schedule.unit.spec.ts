import { setImmediate } from 'node:timers/promises';
import { expect } from 'chai';

interface Job {
  readonly seconds: number;
  readonly isHeavy?: boolean;
  readonly usesBrowser?: boolean;
  readonly usesContainers?: boolean;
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
    const jobs = [true, true, false, true, false, false, true].map((isHeavy) => ({ isHeavy, seconds: 1 }));
    const { done, moments } = await observe(jobs);
    expect(done).to.have.members(jobs);
    expect(Math.max(...moments.map((moment) => moment.length))).to.equal(3);
    expect(Math.max(...moments.map((moment) => moment.filter(({ isHeavy }) => isHeavy).length))).to.equal(1);
  });

  it('start with the slowest', async () => {
    const { moments } = await observe([1, 50, 7, 300, 20].map((seconds) => ({ seconds })));
    expect(moments.map((moment) => moment.at(-1)?.seconds)).to.deep.equal([300, 50, 20, 7, 1]);
  });

  for (const seconds of [1, 9])
    it(`run containers of ${seconds} s beside other jobs, but never beside a browser`, async () => {
      const containers = { usesContainers: true, seconds };
      const browsers = [8, 3, 2].map((each) => ({ usesBrowser: true, seconds: each }));
      const jobs = [containers, ...browsers, ...[7, 6, 5, 0, 0, 0].map((each) => ({ seconds: each }))];
      const { done, moments } = await observe(jobs);
      expect(done).to.have.members(jobs);
      const beside = moments.filter((moment) => moment.includes(containers)).flat();
      expect(beside.filter(({ usesBrowser }) => usesBrowser)).to.deep.equal([]);
      expect(beside.filter((job) => job !== containers)).not.to.deep.equal([]);
    });
});
