import { join } from 'node:path';
import { expect } from 'chai';
import { repository, startProgram } from '../../src/index.js';

describe('npm run db:revert', () => {
  it('changes no database without the name of a service', async () => {
    const env = { DATABASE_URL: 'postgres://127.0.0.1:1/postgres' };
    const { exited, stdout, stderr } = startProgram(join(repository, 'scripts/run/migrate.mjs'), env, ['--revert']);
    expect(await exited).to.equal(1);
    expect(stderr()).to.contain('needs the name of a service');
    expect(stdout()).to.equal('');
  });
});
