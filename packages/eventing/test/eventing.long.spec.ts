import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { fromPg } from '../src/clients/pg.js';
import { createEventing } from '../src/index.js';
import { describeEventing, openPool } from './eventing-suite.js';

describeEventing('on RabbitMQ');

describe('createEventing with `migrate: false`', () => {
  it('starts only after the command `migrate`', async () => {
    const pool = await openPool();
    const eventing = createEventing({ service: 'billing', database: fromPg(pool), migrate: false });
    const command = fileURLToPath(new URL('../src/cli.js', import.meta.url));
    const exitOf = (name: string) =>
      spawnSync(process.execPath, [command, name, '--url', String(pool.options.connectionString)]).status;
    expect(String(await eventing.start().catch((error: unknown) => error))).to.match(/Run: npx/);
    expect(['status', 'migrate', 'status'].map(exitOf)).to.deep.equal([1, 0, 0]);
    expect(await eventing.start()).to.include({ attached: true });
    await eventing.stop();
    await pool.end();
  });
});
