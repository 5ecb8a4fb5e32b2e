import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Environment, freePort, mainOf, skipWithoutRabbitmq } from '@ordermill/testbed';
import { expect } from 'chai';
import { allFaultKinds } from '../src/faults.js';
import type { Outcome } from '../src/report.js';

/** Runs the chaos command to its end. */
const run = async (args: readonly string[], env: Environment = {}) => {
  const child = spawn(process.execPath, [mainOf('chaos'), ...args], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code: child.exitCode, stdout, stderr };
};

describe('npm run chaos', () => {
  it('lists its options and every kind of fault', async () => {
    const { code, stdout } = await run(['--help']);
    expect(code).to.equal(0);
    for (const word of [
      '--orders',
      '--minutes',
      '--seed',
      '--faults',
      '--json',
      '--library',
      '--broker',
      '--release',
      ...allFaultKinds,
    ])
      expect(stdout).to.include(word);
  });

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
});
