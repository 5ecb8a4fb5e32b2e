import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { freePort, repository, ShellCommand } from '../../src/index.js';
import { deliverOrder, env, portalScript, shell } from '../support/newcomer.js';
import { createMinimalShop } from './new-project.js';

const read = (...path: string[]) => readFile(join(...path), 'utf8');
const readManifest = async (folder: string) =>
  JSON.parse(await read(folder, 'package.json')) as Record<'scripts' | 'dependencies' | 'devDependencies', object>;

describe('A minimal project', function () {
  this.timeout(900_000);
  let cwd: string;
  before(async () => {
    cwd = await createMinimalShop();
  });

  it('has the commands, tools and Dockerfile of the full example', async () => {
    const example = join(repository, 'examples/own-shop');
    const [minimal, full] = await Promise.all([readManifest(cwd), readManifest(example)]);
    expect(minimal.scripts).to.deep.equal(full.scripts);
    expect(full.devDependencies).to.include(minimal.devDependencies);
    expect(await read(cwd, 'Dockerfile')).to.equal(await read(example, 'Dockerfile'));
    expect(await readdir(join(cwd, 'src'))).to.include.members(['main.ts', 'run.ts', 'run-all.ts', 'generate-migration.ts']);
  });

  it('has under 100 lines, and declares what they import', async () => {
    const code = await shell('cat src/* test/*', cwd);
    expect(code.split('\n')).to.have.length.below(100);
    const { dependencies, devDependencies } = await readManifest(cwd);
    const imported = code.match(/(?<=from ')(@\w+\/)?\w[\w-]*/g) ?? expect.fail('found no imports');
    expect(Object.keys({ ...dependencies, ...devDependencies })).to.include.members(imported);
  });

  it('passes its test', async () => {
    expect(await shell('npm test', cwd)).to.contain(' 1 passing');
  });

  it('starts with the portal, and gives its voucher for the test order of the README', async () => {
    const port = await freePort();
    const running = new ShellCommand('npm start', { cwd, env: { ...env, PORT: String(port) } });
    try {
      await running.printed('ready on');
      expect(await portalScript(`http://localhost:${port}`)).to.not.be.empty;
      await deliverOrder(`http://localhost:${port}`, '10.00');
    } finally {
      await running.end('SIGTERM');
    }
  });
});
