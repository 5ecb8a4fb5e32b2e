import { setImmediate } from 'node:timers/promises';
import { expect } from 'chai';

interface Job {
  readonly isHeavy: boolean;
}

const { performAll } = (await import(new URL('../../../../../scripts/test/schedule.mjs', import.meta.url).href)) as {
  performAll: (jobs: Job[], limits: object, perform: (job: Job) => Promise<Job>) => Promise<Job[]>;
};

describe('The jobs of a test run', () => {
  it('all run, with light jobs beside a heavy one, but no two heavy ones together', async () => {
    const jobs = [true, true, false, true, false, false, true].map((isHeavy) => ({ isHeavy }));
    const running = new Set<Job>();
    const moments: Job[][] = [];
    const done = await performAll(jobs, { workers: 3, maxHeavy: 1 }, async (job) => {
      running.add(job);
      moments.push([...running]);
      await setImmediate();
      running.delete(job);
      return job;
    });
    expect(done).to.have.members(jobs);
    expect(Math.max(...moments.map((moment) => moment.length))).to.equal(3);
    expect(Math.max(...moments.map((moment) => moment.filter(({ isHeavy }) => isHeavy).length))).to.equal(1);
  });
});
