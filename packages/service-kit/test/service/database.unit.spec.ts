import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import { pino } from 'pino';
import sinon from 'sinon';
import { retryWhileUnavailable } from '../../src/service/database.js';

const away = () => new DomainError('unavailable', 'store_unavailable', 'the database cannot be reached');
const running = new AbortController().signal;

describe('Opening a database', () => {
  let lines: string[];
  const log = pino({ level: 'trace' }, { write: (line) => void lines.push(line) });
  beforeEach(() => void (lines = []));

  it('is tried until it succeeds, and logs the reason', async () => {
    let tries = 0;
    const work = () => ((tries += 1) < 2 ? Promise.reject(away()) : Promise.resolve('there'));
    expect(await retryWhileUnavailable(work, { log, stopping: running })).to.equal('there');
    expect(lines).to.have.length(1);
  });

  it('repeats its warning only after a minute', async () => {
    const now = sinon.stub(performance, 'now');
    const logged: number[] = [];
    const times = [0, 59_000, 60_000];
    const work = () => {
      logged.push(lines.length);
      const time = times.shift();
      now.returns(time ?? 0);
      return time === undefined ? Promise.resolve() : Promise.reject(away());
    };
    await retryWhileUnavailable(work, { log, stopping: running }).finally(() => now.restore());
    expect(logged).to.deep.equal([0, 1, 1, 2]);
  });

  it('logs a new reason at once', async () => {
    const errors = [away(), new DomainError('unavailable', 'store_unavailable', 'the database is starting up')];
    const work = async () => {
      const error = errors.shift();
      if (error) throw error;
    };
    await retryWhileUnavailable(work, { log, stopping: running });
    expect(lines[1]).to.contain('starting up');
  });

  it('fails at once for errors that do not go away', async () => {
    const error = new Error('password authentication failed');
    const outcome = await retryWhileUnavailable(() => Promise.reject(error), { log, stopping: running }).catch(
      (reason: unknown) => reason,
    );
    expect(outcome).to.equal(error);
  });

  it('ends without another attempt when the process is asked to stop', async () => {
    const stop = new AbortController();
    let tries = 0;
    const work = () => {
      tries += 1;
      stop.abort();
      return Promise.reject(away());
    };
    for (let round = 0; round < 2; round += 1) {
      const outcome = await retryWhileUnavailable(work, { log, stopping: stop.signal }).catch((reason: unknown) => reason);
      expect(outcome).to.have.property('name', 'AbortError');
    }
    expect(tries).to.equal(1);
    expect(lines).to.deep.equal([]);
  });
});
