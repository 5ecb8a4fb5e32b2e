import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { temporaryDirectory } from '../../src/index.js';
import { shell } from '../support/newcomer.js';
import { createdOwnShop, inClone, installedOwnShop } from './new-project.js';

const failureOf = (command: Promise<unknown>): Promise<string> => command.then(() => 'it succeeded', String);

describe('A project of your own', function () {
  this.timeout(900_000);
  let directory: string;

  before(async () => {
    directory = await temporaryDirectory('ordermill-project-');
  });
  after(() => rm(directory, { recursive: true, force: true }));

  describe('npm run new', () => {
    it('creates it in a relative folder with a space, with all of our packages that it needs in vendor', async () => {
      const project = await createdOwnShop();
      expect(await readdir(project)).to.include.members(['.gitignore', 'Dockerfile', 'README.md', 'src', 'test']);
      expect(existsSync(join(project, 'dist'))).to.equal(false);
      const { name, dependencies } = JSON.parse(await readFile(join(project, 'package.json'), 'utf8')) as {
        name: string;
        dependencies: Record<string, string>;
      };
      expect(name).to.equal('tea-shop');
      expect(dependencies).to.include.keys('@ordermill/standalone', '@ordermill/gateway', '@ordermill/portal');
      const ours = Object.entries(dependencies).flatMap(([each, source]) => (each.startsWith('@ordermill/') ? [source] : []));
      expect(ours).to.have.members((await readdir(join(project, 'vendor'))).map((file) => `file:vendor/${file}`));
    });

    it('refuses a folder that is not empty, and leaves it as it is', async () => {
      await mkdir(join(directory, 'taken'));
      await writeFile(join(directory, 'taken/.notes'), '');
      expect(await failureOf(shell(inClone('new -- taken'), directory))).to.contain('taken is not empty');
      expect(await readdir(join(directory, 'taken'))).to.deep.equal(['.notes']);
    });
  });

  describe('once it is installed', () => {
    let cwd: string;
    before(async () => {
      cwd = await installedOwnShop();
    });

    it('passes its own tests', async () => {
      expect(await shell('npm test', cwd)).to.match(/ [1-9]\d* passing/);
    });

    it('generates a migration that compiles and that leaves nothing to generate @release', async () => {
      const copy = join(directory, 'generated');
      await shell(`mkdir '${copy}'; cp -R src package.json tsconfig.json '${copy}'; ln -s "$PWD/node_modules" '${copy}'`, cwd);
      const edit = async (file: string, change: (text: string) => string) =>
        writeFile(join(copy, file), change(await readFile(join(copy, file), 'utf8')));
      await edit('src/invoices/entities.ts', (text) =>
        text.replace("  @Column('jsonb')", "  @Column('text', { default: 'a `b`' })\n  note!: string;\n\n$&"),
      );
      const output = await shell('npm run db:generate -- invoices AddNote', copy);
      const [, file, name] = /Wrote src\/invoices\/(\S+)\.ts\. Read it, and add (\w+)/.exec(output) ?? [];
      await edit(
        'src/invoices/index.ts',
        (text) => `import { ${name} } from './${file}.js';\n${text.replace('migrations: [', `$&${name}, `)}`,
      );
      expect(await shell('npm run db:generate -- invoices', copy)).to.contain('The migrations of invoices match its entities.');
    });
  });

  describe('npm run vendor', () => {
    it('replaces installed code of the same version, also for a colleague who pulls the change', async () => {
      // A project with one package keeps the installs short.
      const project = join(directory, 'Old Shop');
      await mkdir(join(project, 'vendor'), { recursive: true });
      await writeFile(join(project, 'package.json'), '{}');
      const vendor = join(await createdOwnShop(), 'vendor');
      const file = (await readdir(vendor)).find((name) => name.startsWith('ordermill-kernel-')) ?? '';
      const kernel = join(vendor, file);
      const outdated = `./vendor/${file.replace(/-\w+\.tgz$/, '.tgz')}`;
      await shell(`tar -xzf '${kernel}'; touch package/outdated; tar -czf ${outdated} package; rm -r package`, project);
      await shell(`npm install ${outdated}; cp -R . ../colleague`, project);
      const isOutdated = (folder: string): boolean =>
        existsSync(join(directory, folder, 'node_modules/@ordermill/kernel/outdated'));
      expect(isOutdated('Old Shop')).to.equal(true);

      await shell(inClone("vendor -- 'Old Shop'"), directory);
      expect(isOutdated('Old Shop')).to.equal(false);
      expect(await readdir(join(project, 'vendor'))).to.have.lengthOf(1);

      await shell(
        "rm -r vendor; cp -R '../Old Shop/vendor' '../Old Shop'/package*.json .; npm install",
        join(directory, 'colleague'),
      );
      expect(isOutdated('colleague')).to.equal(false);
      await shell('npm ci', project);
    });
  });
});
