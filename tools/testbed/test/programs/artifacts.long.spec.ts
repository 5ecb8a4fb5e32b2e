import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { repository, startProgram } from '../../src/index.js';
import { provideCopy } from '../../src/programs/artifacts.js';

describe('A copy in .artifacts', () => {
  let name: string;

  beforeEach(() => {
    name = `test-${randomUUID()}`;
  });
  afterEach(() => rmSync(join(repository, '.artifacts', name), { recursive: true }));

  /** Starts a process that creates the copy, and resolves while that process is in the middle of it. */
  const beginElsewhere = async (durationMs: number) => {
    const code = `import('${import.meta.resolve('../../src/programs/artifacts.js')}').then(({ provideCopy }) =>
      provideCopy('${name}', (folder) => {
        fs.mkdirSync(folder + '/theirs', { recursive: true });
        fs.writeSync(1, 'begun');
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${durationMs});
      }))`;
    const program = startProgram('--eval', {}, [code]);
    await program.says(/begun/);
    return program;
  };
  const provideHere = () => readdirSync(provideCopy(name, (folder) => mkdirSync(join(folder, 'ours'), { recursive: true })));

  it('is created once when two processes need it', async () => {
    const { exited } = await beginElsewhere(500);
    expect(provideHere()).to.deep.equal(['.complete', 'theirs']);
    expect(await exited).to.equal(0);
  });

  it('is created again after its download was killed', async () => {
    const { child, exited } = await beginElsewhere(60_000);
    child.kill('SIGKILL');
    await exited;
    expect(provideHere()).to.deep.equal(['.complete', 'ours']);
  });
});
