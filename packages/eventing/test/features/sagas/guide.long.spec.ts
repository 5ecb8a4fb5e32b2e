import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { expect } from 'chai';
import { Services } from '../../support/services.js';

const guide = await readFile(new URL('../../../../../../docs/guides/library/sagas.md', import.meta.url), 'utf8');
const program = [...guide.matchAll(/^```js\n([^]*?)^```$/gm)].map(([, code]) => code).join('\n');

describe('guide to sagas', () => {
  let services: Services;
  after(() => services.close());

  it('prints what its comments say', async function () {
    services = await Services.create(this, 'within a process', { isMigrated: false });
    const options = { cwd: new URL('.', import.meta.url), env: { DATABASE_URL: services.url } };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], options);
    const expected = [...program.matchAll(/; \/\/ (.*)$/gm)].map(([, line]) => line);
    expect(expected).to.have.length(4);
    expect([stdout.trim().split('\n'), stderr]).to.deep.equal([expected, '']);
  });
});
