import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { expect } from 'chai';
import { Services } from './support/services.js';

const readme = await readFile(new URL('../../README.md', import.meta.url), 'utf8');
const program = /^```js\n([^]*?)^```$/m.exec(readme)?.[1] ?? '';

describe('example in the README of the library', () => {
  let services: Services;
  after(() => services.close());

  it('handles its event once, prints what the README says, and exits', async function () {
    services = await Services.create(this, 'within a process', { isMigrated: false });
    const options = { cwd: new URL('.', import.meta.url), env: { DATABASE_URL: services.url } };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], options);
    expect(readme).to.include(`It prints \`${stdout.trim()}\``);
    expect(stderr).to.equal('');
    expect((await services.pool.query('select name, points from member')).rows).to.deep.equal([{ name: 'Ada', points: 100 }]);
  });
});
