import { cp, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createEmptyDatabase } from '@ordermill/eventing/testing';
import { expect } from 'chai';
import { ShellCommand } from '../../../src/shell-command.js';
import { sharedProject, tarballOf } from '../support.js';

const root = fileURLToPath(new URL('../../../../../../', import.meta.url));

const run = async (cwd: string, command: string, env: NodeJS.ProcessEnv = {}): Promise<void> =>
  new ShellCommand(command, { cwd, env }).succeeded();

/** Writes the files of the guide into a folder of the shared project, which has Nest 12. */
const createProject = async (type: 'module' | 'commonjs'): Promise<string> => {
  const project = join(await sharedProject(), type);
  await mkdir(join(project, 'src'), { recursive: true });
  await writeFile(join(project, 'package.json'), JSON.stringify({ type }));
  await cp(join(root, 'examples/nest/tsconfig.json'), join(project, 'tsconfig.json'));
  const guide = await readFile(join(root, 'docs/guides/library/use-nestjs.md'), 'utf8');
  for (const [, code = ''] of guide.matchAll(/^```ts\n([^]*?)^```$/gm)) {
    const name = /^\/\/ (\S+\.ts)\n/.exec(code)?.[1];
    expect(name, `the file name of ${code}`).to.be.a('string');
    await writeFile(join(project, `src/${name}`), code);
  }
  return project;
};

const testGuide = async (project: string, nodeOptions = ''): Promise<void> =>
  run(project, `npx tsc && node ${nodeOptions} --test dist/app.test.js`, {
    DATABASE_URL: await createEmptyDatabase(),
    AMQP_URL: '',
  });

describe('guide to NestJS', function () {
  this.timeout(900_000); // installing from npm may take long on the first run

  it('works with Nest 12 in ES modules', async () => {
    await testGuide(await createProject('module'));
  });

  describe('with Nest 11 @release', () => {
    let project: string;
    before(async () => {
      const nest = ['common', 'core', 'terminus', 'testing', 'typeorm'].map((name) => `@nestjs/${name}@11`);
      project = await createProject('commonjs');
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
      for (const name of ['chai', '@ordermill/kernel'])
        await symlink(join(root, 'node_modules', name), join(project, '../node_modules', name));
      await run(project, `node ${join(root, 'node_modules/mocha/bin/mocha.js')} --timeout 300000 ${specs}/*.spec.js`);
    });
  });
});
