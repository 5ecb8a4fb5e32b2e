import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rmdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { skipWithoutRabbitmq, until } from '@ordermill/testbed';
import { expect } from 'chai';

const script = fileURLToPath(new URL('../../../../scripts/run/chaos.mjs', import.meta.url));

/** Lists processes of a group, or with this text in their command line. */
const left = async (group: number | undefined, part: string): Promise<readonly string[]> => {
  const { stdout } = await promisify(execFile)('ps', ['-ww', '-eo', 'pgid=,stat=,args=']);
  const lines = stdout.split('\n').map((line) => line.trim());
  return lines.filter((line) => (line.startsWith(`${group} `) && !/^\d+ +Z/.test(line)) || line.includes(part));
};

describe('npm run chaos', () => {
  it('leaves nothing behind when it is interrupted', async function () {
    skipWithoutRabbitmq(this);
    const directory = await mkdtemp(join(tmpdir(), 'ordermill-interrupted-'));
    const child = spawn(process.execPath, [script, '--orders', '10'], {
      env: { ...process.env, TMPDIR: directory },
      stdio: ['ignore', 'pipe', 'inherit'],
      detached: true,
    });
    const exited = once(child, 'exit');
    for await (const line of createInterface({ input: child.stdout })) {
      if (line.startsWith('starting')) process.kill(-(child.pid ?? 0), 'SIGINT');
    }
    await exited;
    expect(child.exitCode).to.equal(130);
    // The process that removes the directory of a broker ends a moment later.
    await until(
      () => left(child.pid, directory),
      (processes) => processes.length === 0,
    );
    expect(await readdir(directory)).to.deep.equal([]);
    await rmdir(directory);
  });
});
