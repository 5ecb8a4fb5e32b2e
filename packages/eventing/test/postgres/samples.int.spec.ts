import { until } from '@ordermill/testbed';
import { openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { Sampler } from '../../src/postgres/samples.js';

describe('Sampler', () => {
  it('stores the backlog once in each period, and adds up the failures of all replicas', async () => {
    const { database } = await openAccounts();
    const backlog = () => Promise.resolve([{ consumer: 'test', pending: 3, lagSeconds: 1.5, waiting: 7 }]);
    const onError = (error: unknown) => expect.fail(String(error));
    const samplers = [0, 1].map(() => new Sampler({ log: { database, service: 'test' }, read: backlog, onError }));
    for (const sampler of samplers) {
      for (const kind of ['failed', 'failed', 'deadLetters'] as const) sampler.count('test', kind);
      sampler.start();
    }
    const read = async () => {
      const text = 'select pending, lag_seconds, waiting, failed, dead_letters from eventing.samples';
      return database.query<{ failed: number; dead_letters: number }>({ text });
    };
    const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0);
    await until(async () => sum((await read()).map(({ failed }) => failed)) >= 4);
    await Promise.all(samplers.map((sampler) => sampler.drain()));
    const samples = await read();
    await database.close();
    expect(samples).to.have.length.at.most(2);
    expect(samples[0]).to.include({ pending: 3, lag_seconds: 1.5, waiting: 7 });
    expect(sum(samples.map((sample) => sample.dead_letters))).to.equal(2);
  });
});
