import { setTimeout as sleep } from 'node:timers/promises';
import { DomainError } from '@ordermill/kernel';
import { until } from '@ordermill/testbed';
import { withFakeTime } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import sinon from 'sinon';
import type { DeadLetterActions } from '../../src/dead-letters/actions.js';
import { RedriveJobs } from '../../src/dead-letters/redrive-jobs.js';

const result = (matched: number, redriven: number) => {
  return { matched, redriven, remaining: matched - redriven, tooOld: 0, unavailable: [] as string[], refused: [] };
};

interface Observer {
  readonly onLetter?: (letter: object) => void;
  readonly onChosen?: (letters: readonly object[]) => void;
}

describe('A redrive job', () => {
  const run = async (...results: readonly (ReturnType<typeof result> | Error)[]) => {
    const redriveMany = sinon.stub();
    for (const [call, each] of results.entries()) {
      if (each instanceof Error) redriveMany.onCall(call).rejects(each);
      else redriveMany.onCall(call).resolves(each);
    }
    const jobs = new RedriveJobs({ redriveMany } as unknown as DeadLetterActions);
    const { id } = await jobs.start({ all: true, force: false, limit: 10 } as never, 'admin');
    await until(
      () => jobs.find(id),
      ({ status }) => status !== 'running',
    );
    return { job: await jobs.find(id), calls: redriveMany.callCount };
  };

  it('looks again when letters are missing, because RabbitMQ hides them for a moment after a restart', async () => {
    const { job } = await withFakeTime(() => run(result(3, 0), result(0, 0), result(1, 1), result(2, 2)));
    expect(job).to.include({ status: 'done', sent: 3 });
  });

  it('ends when letters are still missing at the second look', async () => {
    const { job, calls } = await withFakeTime(() => run(result(3, 0), result(0, 0), result(0, 0)));
    expect(job).to.include({ status: 'done', sent: 0 });
    expect(calls).to.equal(3);
  });

  it('continues after a service did not answer, although it has sent all letters that it knew of', async () => {
    const { job } = await withFakeTime(() => run(result(1, 0), { ...result(1, 1), unavailable: ['shop'] }, result(1, 1)));
    expect(job).to.include({ status: 'done', sent: 2, error: null });
  });

  it('retries after a temporary error, and fails after any other', async () => {
    const busy = new DomainError('conflict', 'dead_letters_busy', 'busy');
    const { job } = await withFakeTime(() => run(result(3, 0), busy, result(3, 1), new Error('broken')));
    expect(job).to.include({ status: 'failed', sent: 1, error: 'broken' });
  });

  it('is kept while it runs, however many jobs follow it', async () => {
    const redriveMany = sinon.stub().resolves(result(0, 0));
    redriveMany.onSecondCall().returns(new Promise(() => undefined));
    const jobs = new RedriveJobs({ redriveMany } as unknown as DeadLetterActions);
    const start = () => jobs.start({ all: true, force: false } as never, 'admin');
    const { id } = await start();
    for (let count = 0; count < 30; count += 1) await start();
    expect(await jobs.find(id)).to.include({ status: 'running' });
    expect(jobs.list()).to.have.length(21);
  });

  it('counts letters that fail again, and those that are sent while it stops', async () => {
    const letters = [{ eventId: 'one' }, { eventId: null, body: Buffer.from('no event') }];
    const redriveMany = async ({ dryRun }: { dryRun: boolean }, _actor: string, { onLetter, onChosen }: Observer = {}) => {
      if (dryRun) return result(9, 0);
      for (const letter of letters) onLetter?.({ ...letter, failedAt: new Date() });
      onChosen?.(letters);
      await sleep(50);
      return result(9, 1);
    };
    const read = sinon.stub().rejects(new Error('no broker'));
    const jobs = new RedriveJobs({ redriveMany, read } as unknown as DeadLetterActions);
    const { id } = await jobs.start({ all: true, force: false } as never, 'admin');
    expect(await jobs.find(id)).to.include({ status: 'running', sent: 0, failedAgain: 0 });
    await until(
      () => jobs.find(id),
      ({ failedAgain }) => failedAgain !== 0,
    );
    expect(read.callCount).to.equal(0); // it would delay the job
    const { sent } = await jobs.find(id);
    expect(await jobs.stop(id)).to.include({ status: 'stopped', sent: sent + 1 });
    expect(await jobs.find(id)).to.include({ status: 'stopped', failedAgain: 2 });
    expect(read.callCount).to.equal(1);

    // Their new dead letters have been discarded.
    read.resolves([]);
    const inAMinute = Date.now() + 60_000;
    const now = sinon.stub(Date, 'now').returns(inAMinute);
    const later = await jobs.find(id).finally(() => now.restore());
    expect(later).to.include({ failedAgain: 2 });
    expect(read.callCount).to.equal(2);
  });
});
