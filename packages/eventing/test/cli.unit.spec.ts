import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';

const command = fileURLToPath(new URL('../src/cli.js', import.meta.url));

describe('eventing sql', () => {
  it('ends quietly when its reader closes the pipe, as `head` does', async () => {
    const child = spawn(process.execPath, [command, 'sql']);
    child.stdout.destroy();
    const [stderr] = await Promise.all([text(child.stderr), once(child, 'exit')]);
    expect(stderr).to.equal('');
    expect(child.exitCode).to.equal(0);
  });
});

describe('eventing republish', () => {
  it('refuses to publish events again that services have forgotten', () => {
    const since = new Date(Date.now() - 30 * 24 * 3_600_000).toISOString();
    const { status, stderr } = spawnSync(process.execPath, [command, 'republish', '--since', since], { encoding: 'utf8' });
    expect(stderr).to.match(/^--since can be 29 days ago at most/);
    expect(status).to.equal(1);
  });

  it('refuses a time that would silently leave out events', () => {
    const errorOf = (since: string): string =>
      spawnSync(process.execPath, [command, 'republish', '--since', since], { encoding: 'utf8' }).stderr;
    expect(errorOf(new Date(Date.now() + 3_600_000).toISOString())).to.match(/^--since is in the future/);
    expect(errorOf('12.11.2026 10:00')).to.match(/^--since can begin with the day or with the month/);
  });
});
