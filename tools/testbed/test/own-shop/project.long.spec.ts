import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { repository, temporaryDirectory } from '../../src/index.js';
import { failureOf, shell } from '../support/newcomer.js';
import { createdOwnShop, createMinimalShop, inClone, installedOwnShop } from './new-project.js';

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

  it('passes its own tests', async () => {
    expect(await shell('npm test', await installedOwnShop())).to.match(/ [1-9]\d* passing/);
  });

  it('has the voucher rule of the README, if it is minimal', async () => {
    const rule = await readFile(join(repository, 'examples/minimal-shop/src/vouchers.ts'), 'utf8');
    expect(await readFile(join(repository, 'README.md'), 'utf8')).to.contain(rule);
  });

  describe('ordermill new service', () => {
    let project: string;
    const readServices = () => readFile(join(project, 'src/services.ts'), 'utf8');
    before(async () => {
      project = await createMinimalShop('generated');
      await shell('npx ordermill new service gift-cards', project);
    });

    it('adds a service that builds and passes its test', async () => {
      expect(await readServices()).to.contain('export const services = [vouchers, giftCardsService];');
      expect(await shell('npm test', project))
        .to.contain('The gift-cards service')
        .and.contain("counts a customer's delivered orders");
    });

    it('refuses a name that is taken or invalid, and changes nothing', async () => {
      const before = [await readServices(), await readdir(join(project, 'src'), { recursive: true })];
      const refuse = (name: string) => failureOf(shell(`npx ordermill new service ${name}`, project));
      expect(await refuse('gift-cards')).to.contain('src/gift-cards exists already');
      expect(await refuse('webhook')).to.contain('built in');
      expect(await refuse('../outside')).to.contain('lower-case letters');
      expect([await readServices(), await readdir(join(project, 'src'), { recursive: true })]).to.deep.equal(before);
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
