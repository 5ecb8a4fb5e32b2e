import { existsSync } from 'node:fs';
import { appendFile, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { expect } from 'chai';
import { freePortRange, isTaken, skipWithoutRabbitmq, startServers, temporaryDirectory } from '../../src/index.js';
import { deliverOrder, failureOf, portalScript } from '../support/newcomer.js';
import { Clone } from './clone.js';

describe('A clone in which you develop', function () {
  this.timeout(900_000);
  let clone: Clone;

  before(async () => {
    clone = await Clone.create();
  });
  afterEach(() => clone.reset());
  after(() => clone.remove());

  it('migrates and runs the services as processes, still without the development tools', async function () {
    skipWithoutRabbitmq(this);
    const home = await temporaryDirectory('ordermill-services-');
    const servers = await startServers(home);
    try {
      const settings = `DATABASE_URL='${servers.database.url}' AMQP_URL='${servers.broker.url}' PORT=${clone.port}`;
      expect(await clone.run(`${settings} npm run db:migrate`)).to.contain('voucher-service --migrate');
      expect(await clone.run(`${settings} npm run db:migrate --workspace packages/order-service`))
        .to.contain('order-service --migrate')
        .and.not.contain('voucher-service');
      await clone.start(`env ${settings} npm run start:services -- --first-port ${await freePortRange(5)}`);
      await deliverOrder(clone.url);
      expect(clone.listDevelopmentTools()).to.deep.equal([]);
    } finally {
      await clone.reset();
      await servers.stop();
      await rm(home, { recursive: true });
    }
  });

  it('restarts after each edit with npm run dev, also after a syntax error, and keeps its orders', async () => {
    const { url, port } = clone;
    const file = clone.path('packages/standalone/src/standalone.ts');
    const text = await readFile(file, 'utf8');
    const system = await clone.start('npm run dev');
    const id = await deliverOrder(url);

    await writeFile(file, `${text}const = ;\n`);
    await system.printed('Save a file to start it again');
    await writeFile(file, text.replace('`ready on', '`edited and ready on'));
    await system.printed('ordermill edited and ready');
    expect(await clone.run(`npm run --silent ordermill -- --url ${url} journey ${id}`)).to.contain('order.delivered');

    await system.end('SIGINT');
    expect(await isTaken({ host: '127.0.0.1', port })).to.equal(false);
    expect(clone.listDevelopmentTools()).to.deep.equal([]);
  });

  it('runs an edit with a type error, and then the earlier text in an older file', async () => {
    // The command line loads the first package, and the portal the second.
    const files = ['packages/contracts/src/index.ts', 'packages/kernel/src/index.ts'];
    for (const file of files) await appendFile(clone.path(file), "console.log('an edit' satisfies number);\n");
    const system = await clone.start('npm start');
    await system.printed('an edit');
    expect(await portalScript(clone.url)).to.contain('an edit');

    await clone.reset();
    for (const file of files) await utimes(clone.path(file), 0, 0);
    await clone.start('npm start');
    expect(await portalScript(clone.url)).to.not.contain('an edit');
    expect(await clone.printVersion()).to.not.contain('an edit');
  });

  it('runs a command with its edits while another build runs, and builds the portal only for the console', async () => {
    await clone.printVersion(); // installs the product's packages
    await appendFile(clone.path('packages/contracts/src/index.ts'), "console.log('an edit');\n");
    await appendFile(clone.path('packages/portal/src/app.tsx'), 'const = ;\n');
    const endlessBuild = `import('./scripts/build/lock.mjs').then(({ withLock }) => withLock(() => new Promise(() => console.log('locked'))))`;
    const build = await clone.start(`node --eval "${endlessBuild}"`, 'locked');
    expect(await clone.printVersion()).to.contain('an edit');

    await build.end('SIGTERM');
    expect(await failureOf(clone.run('npm run --silent ordermill -- console --help'))).to.contain(
      'the build of the portal failed',
    );
  });

  it('repairs an install that was interrupted', async () => {
    await clone.printVersion(); // installs the product's packages
    const installing = await clone.start('npm run build', 'installing');
    await installing.end('SIGINT');
    // Yarn empties a folder before it puts another version there.
    await clone.run('rm -r node_modules/zod/*');
    expect(await clone.printVersion()).to.match(/^\d+\.\d+\.\d+/);
  });

  it('installs the tools when it packs a library, checks its types also in an older file, and keeps the tools', async () => {
    const pack = () =>
      clone.run(`cd ..; tar -xzOf "$(node '${clone.folder}/scripts/pack.mjs' contracts)" package/dist/src/index.js`);
    const file = clone.path('packages/contracts/src/index.ts');
    const text = await readFile(file, 'utf8');
    await writeFile(file, `${text}console.log('packed');\n`);
    expect(await pack()).to.contain('packed');
    expect(await clone.run('node scripts/pack.mjs kernel')).to.match(/^\.\/\.artifacts\/vendor\/ordermill-kernel-.*\.tgz$/);
    expect(existsSync(clone.path('vendor'))).to.equal(false);

    await writeFile(file, `${text}console.log('run' satisfies number);\n`);
    await utimes(file, 0, 0);
    expect(await clone.printVersion())
      .to.contain('run')
      .and.not.contain('packed');
    expect(await failureOf(pack())).to.contain('TS1360');
    expect(existsSync(clone.path('node_modules/mocha'))).to.equal(true);
  });
});
