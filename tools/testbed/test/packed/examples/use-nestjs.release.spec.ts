import { cp, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { repository as root, ShellCommand } from '../../../src/index.js';
import { sharedProject, tarballOf } from '../support.js';
import { example, testGuide } from './use-nestjs.js';

const run = (cwd: string, command: string): Promise<void> => new ShellCommand(command, { cwd }).succeeded();

/** Copies the example of the guide into a folder of the shared project, which has Nest 12. */
const createCommonJsProject = async (): Promise<string> => {
  const project = join(await sharedProject(), 'commonjs');
  await cp(join(example, 'src'), join(project, 'src'), { recursive: true });
  await writeFile(join(project, 'package.json'), JSON.stringify({ type: 'commonjs' }));
  await cp(join(example, 'tsconfig.json'), join(project, 'tsconfig.json'));
  return project;
};

describe('guide to NestJS, with Nest 11', function () {
  this.timeout(900_000); // installing from npm may take long on the first run
  let project: string;
  before(async () => {
    const nest = ['common', 'core', 'terminus', 'testing', 'typeorm'].map((name) => `@nestjs/${name}@11`);
    project = await createCommonJsProject();
    await run(
      project,
      `npm install --no-audit --no-fund --prefer-offline --legacy-peer-deps ${nest.join(' ')} ${await tarballOf('nest')}`,
    );
  });

  // With this flag Node takes the builds in CommonJS, as Jest does.
  it('works in CommonJS', () => testGuide(project, '--no-experimental-require-module'));

  it('passes the specs of the module', async () => {
    const specs = 'node_modules/@ordermill/nest/dist/test';
    await cp(join(root, 'packages/nest/dist/test'), join(project, specs), { recursive: true });
    for (const name of ['chai', '@ordermill/kernel', '@ordermill/testbed'])
      await symlink(join(root, 'node_modules', name), join(project, '../node_modules', name));
    await run(project, `node ${join(root, 'node_modules/mocha/bin/mocha.js')} --timeout 300000 ${specs}/*.spec.js`);
  });
});
