import { cp, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createEmptyDatabase } from '@ordermill/eventing/testing';
import { expect } from 'chai';
import { ShellCommand } from '../../../src/shell-command.js';
import { installedExample, sharedProject, tarballOf } from '../support.js';

const root = fileURLToPath(new URL('../../../../../../', import.meta.url));
const example = join(root, 'examples/nest-accounts');

const run = async (cwd: string, command: string, env: NodeJS.ProcessEnv = {}): Promise<void> =>
  new ShellCommand(command, { cwd, env }).succeeded();

/** Copies the example of the guide into a folder of the shared project, which has Nest 12. */
const createCommonJsProject = async (): Promise<string> => {
  const project = join(await sharedProject(), 'commonjs');
  await cp(join(example, 'src'), join(project, 'src'), { recursive: true });
  await writeFile(join(project, 'package.json'), JSON.stringify({ type: 'commonjs' }));
  await cp(join(example, 'tsconfig.json'), join(project, 'tsconfig.json'));
  return project;
};

const testGuide = async (project: string, nodeOptions = ''): Promise<void> =>
  run(project, `npx tsc && node ${nodeOptions} --test dist/app.test.js`, {
    DATABASE_URL: await createEmptyDatabase(),
    AMQP_URL: undefined,
  });

describe('guide to NestJS', function () {
  this.timeout(900_000); // installing from npm may take long on the first run

  it('quotes its example as it is', async () => {
    const unindent = (code: string): string => code.replaceAll(/^ +/gm, '');
    const guide = await readFile(join(root, 'docs/guides/library/use-nestjs.md'), 'utf8');
    const quotes = [...guide.matchAll(/^```ts\n(?:\/\/ (\S+)\n)?([^]*?)^```$/gm)];
    expect(quotes).to.have.length.above(0);
    for (const [, name, code = ''] of quotes) {
      expect(name, `the file name of ${code}`).to.be.a('string');
      expect(unindent(await readFile(join(example, `src/${name}`), 'utf8'))).to.include(unindent(code));
    }
  });

  it('works with Nest 12 in ES modules', async () => {
    await testGuide(await installedExample('nest-accounts'));
  });

  describe('with Nest 11 @release', () => {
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
});
