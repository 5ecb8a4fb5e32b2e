import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { freePort, skipWithoutRabbitmq, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { allFaultKinds } from '../src/faults.js';
import type { Outcome } from '../src/report.js';
import { run } from './command.js';

const script = fileURLToPath(new URL('../../../../scripts/run/chaos.mjs', import.meta.url));

/** Lists processes of a group, or with this text in their command line. */
const left = async (group: number | undefined, part: string): Promise<readonly string[]> => {
  const { stdout } = await promisify(execFile)('ps', ['-ww', '-eo', 'pgid=,stat=,args=']);
  const lines = stdout.split('\n').map((line) => line.trim());
  return lines.filter((line) => (line.startsWith(`${group} `) && !/^\d+ +Z/.test(line)) || line.includes(part));
};

describe('npm run chaos', () => {
  it('names a wrong option before it starts anything', async () => {
    const { code, stdout, stderr } = await run(['--orders=0']);
    expect({ code, stdout }).to.deep.equal({ code: 1, stdout: '' });
    expect(stderr).to.include('--orders must be a whole number').and.to.include('Usage: npm run chaos');
  });

  it('loses no order and repeats no effect under every kind of fault, on servers of its own', async function () {
    skipWithoutRabbitmq(this);
    this.timeout(600_000);
    const directory = await mkdtemp(join(tmpdir(), 'ordermill-chaos-'));
    const json = join(directory, 'outcome.json');
    let connections = 0;
    const usersServer = createServer((socket) => {
      connections += 1;
      socket.destroy();
    });
    const port = await freePort();
    await once(usersServer.listen(port, '127.0.0.1').unref(), 'listening');
    const { code, stdout, stderr } = await run(['--orders=150', '--minutes=0.34', '--seed=3', `--json=${json}`], {
      AMQP_URL: `amqp://127.0.0.1:${port}`,
      DATABASE_URL: `postgres://postgres@127.0.0.1:${port}/postgres`,
    });
    usersServer.close();
    expect(connections, 'connections to AMQP_URL and DATABASE_URL').to.equal(0);
    expect(code, stdout + stderr).to.equal(0);
    expect(stdout).to.include(
      'Nothing was lost or repeated. To repeat the run: npm run chaos -- --orders 150 --minutes 0.34 --seed 3',
    );
    const { findings, errors, accepted, unknown, events, delivered, cancelled, faults } = JSON.parse(
      await readFile(json, 'utf8'),
    ) as Outcome;
    expect({ findings, errors }).to.deep.equal({ findings: [], errors: [] });
    expect(accepted).to.be.at.least(150);
    expect(delivered + cancelled).to.equal(accepted + unknown.orders);
    expect(events.recorded).to.equal(events.logged);
    expect(new Set(faults.map(({ kind }) => kind))).to.deep.equal(new Set(allFaultKinds));
    await rm(directory, { recursive: true });
  });

  it('leaves nothing behind when it is interrupted @release', async function () {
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
