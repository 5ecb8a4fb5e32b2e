import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { freePort, repository, ShellCommand, temporaryDirectory } from '../../../src/index.js';
import { env, portalScript, shell } from '../../support/newcomer.js';
import { installedOwnShop, tarballOf } from '../support.js';
import { eventually } from './shop-client.js';

/** Runs a script of the clone from another folder. */
const inClone = (script: string): string => `npm --prefix '${repository}' run ${script}`;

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
      await shell(inClone("new -- 'shops/Tea Shop'"), directory);
      const project = join(directory, 'shops/Tea Shop');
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

    it('generates a migration that compiles and that leaves nothing to generate', async () => {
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

    it('migrates its databases, serves the portal, and answers npx ordermill status', async () => {
      const port = await freePort();
      const options = { cwd, env: { ...env, DATA_DIR: join(directory, 'data'), PORT: String(port) } };
      await new ShellCommand('npm run db:migrate', options).succeeded();
      expect(existsSync(join(directory, 'data/postgres'))).to.equal(true);

      const shop = new ShellCommand('npm start', options);
      try {
        await shop.printed('ready on');
        expect(await portalScript(`http://127.0.0.1:${port}`)).to.not.be.empty;
        // The console allows three seconds for a connection, and a busy machine can need longer for the first ones. Until the
        // console has read a database, it does not know the named consumers either. Any other problem fails at once.
        const status = await eventually(async () => {
          const command = new ShellCommand('npx ordermill status', options);
          expect(await failureOf(command.succeeded())).to.not.match(/be reached|no instance is receiving/);
          return command;
        });
        await status.printed('No problems.');
        await status.succeeded();
      } finally {
        await shop.end('SIGTERM');
      }
    });
  });

  describe('npm run vendor', () => {
    it('replaces installed code of the same version, also for a colleague who pulls the change', async () => {
      // A project with one package keeps the installs short.
      const project = join(directory, 'Old Shop');
      await mkdir(join(project, 'vendor'), { recursive: true });
      await writeFile(join(project, 'package.json'), '{}');
      const kernel = await tarballOf('kernel');
      const outdated = `./vendor/${basename(kernel)}`;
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
