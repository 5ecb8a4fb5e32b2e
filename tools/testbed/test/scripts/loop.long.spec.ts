import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, rename, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { repository, startProgram, stopPrograms, temporaryDirectory, until } from '../../src/index.js';

/** Each of these packages refers to the packages in its list. */
const references = { base: [], user: ['base'], other: [] };

describe('The loop of edit and test', () => {
  let checkout: string;

  const write = async (path: string, text: string) => {
    await mkdir(dirname(join(checkout, path)), { recursive: true });
    await writeFile(join(checkout, path), text);
  };
  const sourceOf = (name: string) => `packages/${name}/src/index.ts`;
  const codeOf = (name: string) => readFile(join(checkout, `packages/${name}/dist/src/index.js`), 'utf8');

  /** Builds as for a spec of this package. */
  const buildFor = async (name: string) => {
    const { exited, stdout } = startProgram(join(checkout, 'build.mjs'), {}, [join(checkout, 'packages', name)]);
    return { code: await exited, output: stdout() };
  };

  beforeEach('create a small checkout with the real scripts', async () => {
    checkout = await temporaryDirectory('ordermill-loop-');
    for (const path of ['scripts', 'tsconfig.base.json'])
      await cp(join(repository, path), join(checkout, path), { recursive: true });
    await symlink(join(repository, 'node_modules'), join(checkout, 'node_modules'));
    for (const path of ['tools', 'packages/eventing/src/postgres/functions'])
      await mkdir(join(checkout, path), { recursive: true });
    for (const [name, needed] of Object.entries(references)) {
      const project = { extends: '../../tsconfig.base.json', references: needed.map((each) => ({ path: `../${each}` })) };
      await write(`packages/${name}/tsconfig.json`, JSON.stringify(project));
      await write(`packages/${name}/package.json`, '{ "type": "module" }');
      await write(sourceOf(name), "export const value: string = 'first';");
    }
    await write(sourceOf('user'), "import { value } from '../../base/src/index.js'; export const text: string = value;");
    await write(
      'build.mjs',
      `import { compile } from './scripts/build/compile.mjs';
      process.exitCode = await compile([process.argv[2]], { withChanged: true });`,
    );
  });
  afterEach(async () => {
    await stopPrograms();
    await rm(checkout, { recursive: true });
  });

  describe('The build for a spec', () => {
    beforeEach(async () => expect(await buildFor('base')).to.deep.equal({ code: 0, output: '' }));

    it('compiles an edit in a package that the spec does not import, even if the file looks old', async () => {
      await write(sourceOf('other'), "export const value = 'second';");
      await utimes(join(checkout, sourceOf('other')), 0, 0);
      expect(await buildFor('base')).to.include({ code: 0 });
      expect(await codeOf('other')).to.contain('second');
    });

    it('checks a package that depends on an edit only for its own specs', async () => {
      await write(sourceOf('base'), 'export const value: number = 2;');
      expect(await buildFor('base')).to.include({ code: 0 });
      expect((await buildFor('user')).output).to.match(/user\/src\/index\.ts.*TS2322/);
    });

    it('fails for a type error in an edited package until it is fixed', async () => {
      await write(sourceOf('other'), 'export const value: string = 2;');
      for (const _ of [1, 2]) expect((await buildFor('base')).output).to.contain('TS2322');
      await write(sourceOf('other'), "export const value: string = 'fixed';");
      expect(await buildFor('base')).to.include({ code: 0 });
    });

    it('replaces what an interrupted build has compiled from an edit that was then undone', async () => {
      const compiler = 'node_modules/typescript-native/bin/tsc';
      const output = join(checkout, 'packages/other/dist/src/index.js');
      await rm(join(checkout, 'node_modules'));
      // This compiler is killed with its caller after it has written a file, but before it has recorded that.
      await write(
        compiler,
        `require('fs').writeFileSync(${JSON.stringify(output)}, 'second'); process.kill(process.ppid, 'SIGKILL');`,
      );
      await write(sourceOf('other'), "export const value = 'second';");
      expect(await buildFor('base')).to.include({ code: 'SIGKILL' });

      await rm(join(checkout, 'node_modules'), { recursive: true });
      await symlink(join(repository, 'node_modules'), join(checkout, 'node_modules'));
      await write(sourceOf('other'), "export const value: string = 'first';");
      await buildFor('base');
      expect(await codeOf('other')).to.contain('first');
    });

    it('deletes the output of a deleted file, and writes it again when the file returns', async () => {
      const hasOutput = () => existsSync(join(checkout, 'packages/other/dist/test/program.js'));
      for (const _ of [1, 2]) {
        await write('packages/other/test/program.ts', 'export {};');
        await buildFor('base');
        expect(hasOutput()).to.equal(true);
        await rm(join(checkout, 'packages/other/test/program.ts'));
        await buildFor('base');
        expect(hasOutput()).to.equal(false);
      }
    });

    it('replaces what an editor has compiled from an edit that was then undone', async () => {
      await write(sourceOf('other'), "export const value = 'second';");
      const compiler = join(repository, 'node_modules/typescript-native/bin/tsc');
      await startProgram(compiler, {}, ['-b', join(checkout, 'packages/other')]).exited;
      expect(await codeOf('other')).to.contain('second');
      await write(sourceOf('other'), "export const value: string = 'first';");
      await buildFor('base');
      expect(await codeOf('other')).to.contain('first');
    });
  });

  describe('npm run test:watch', () => {
    const watch = (...args: string[]) => startProgram(join(checkout, 'scripts/test/watch.mjs'), {}, args);

    it('runs again after each save, also after a failed run and during an endless one', async () => {
      const spec = 'packages/base/test/a.unit.spec.ts';
      await write(spec, '');
      await write(
        'scripts/test/main.mjs',
        `import { readFileSync } from 'node:fs';
        const text = readFileSync(new URL('../../${sourceOf('base')}', import.meta.url), 'utf8');
        console.log('ran', process.argv.slice(2).join(' '), 'on', text);
        if (text === 'endless') setInterval(() => {}, 1000);
        else process.exitCode = 1;`,
      );
      const watcher = watch('a.unit.spec.ts', '--grep', 'title');
      await watcher.says(/ran a.unit.spec.ts --grep title on export[^]*save a file/);

      // Many editors save a new file, and rename it.
      await write('saved', 'endless');
      await rename(join(checkout, 'saved'), join(checkout, sourceOf('base')));
      await watcher.says(/on endless/);
      await write(spec, '// edited');
      await until(() => watcher.stdout().match(/on endless/g)?.length === 2);

      watcher.child.kill('SIGINT');
      expect(await watcher.exited).to.equal(0);
    });

    for (const [mistake, args, message] of [
      ['no spec', [], 'name the spec to run'],
      ['an unknown spec', ['nothing.spec.ts'], 'neither a step nor a spec'],
    ] as const)
      it(`ends at once for ${mistake}`, async () => {
        const { exited, stderr } = watch(...args);
        expect(await exited).to.equal(1);
        expect(stderr()).to.contain(message);
      });
  });
});
