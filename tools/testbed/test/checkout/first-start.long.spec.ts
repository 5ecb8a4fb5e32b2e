import { existsSync } from 'node:fs';
import { appendFile, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import {
  eventually,
  freePort,
  freePortRange,
  isTaken,
  ShellCommand,
  skipWithoutRabbitmq,
  startServers,
  temporaryDirectory,
} from '../../src/index.js';
import { commitFiles, deliverOrder, env, portalScript, shell } from '../support/newcomer.js';

describe('A new clone', function () {
  this.timeout(900_000);
  let directory: string;
  let clone: string;
  let system: ShellCommand | undefined;
  let port: number;

  const run = (command: string) => shell(command, clone);
  const toolsAndTests = ['node_modules/mocha', 'node_modules/playwright-core', 'packages/kernel/dist'];
  const has = (path: string) => existsSync(join(clone, path));
  const version = () => run('npm run --silent ordermill -- --version');
  const failureOf = (promise: Promise<unknown>) => promise.then(() => 'no failure', String);
  const yarn = async (command: string) => {
    const { packageManager } = JSON.parse(await readFile(join(clone, 'package.json'), 'utf8')) as { packageManager: string };
    return run(`npx --yes -p ${packageManager.replace('yarn@', '@yarnpkg/cli-dist@')} yarn ${command}`);
  };
  const start = () => {
    system = new ShellCommand('exec npm start', { cwd: clone, env: { ...env, PORT: String(port) } });
    return system.printed('ordermill ready');
  };
  const earnVoucherAsInReadme = async () => {
    const readme = (await readFile(join(clone, 'README.md'), 'utf8')).replaceAll('localhost:8000', `localhost:${port}`);
    const [placeOrder = '', listVouchers = ''] = readme.match(/^curl [^`]+/gm) ?? [];
    const { id } = JSON.parse(await run(placeOrder)) as { id: string };
    const shownParts = listVouchers.split('\n# ')[1]?.trim().split('…') ?? expect.fail('the README shows no voucher');
    await eventually(async () => {
      const vouchers = await run(listVouchers);
      for (const part of [id, ...shownParts]) expect(vouchers).to.contain(part);
    });
  };

  before(async () => {
    directory = await temporaryDirectory('ordermill-clone-');
    clone = join(directory, 'my shop');
    await shell(`git clone -q '${await commitFiles(directory)}' '${clone}'`, directory);
    port = await freePort();
  });
  afterEach(async () => {
    await system?.end('SIGTERM');
    await run('git checkout -q .; git clean -fdq');
  });
  after(() => rm(directory, { recursive: true }));

  it('delivers an order with its voucher after npm start, without the development tools and beside another command', async () => {
    const [, printed] = await Promise.all([start(), version()]);
    expect(printed).to.match(/^\d+\.\d+\.\d+/);
    await earnVoucherAsInReadme();
    const id = await deliverOrder(`http://localhost:${port}`);
    expect(await yarn(`ordermill --url http://localhost:${port} journey ${id}`)).to.contain('order.delivered');
    expect(toolsAndTests.filter(has)).to.deep.equal([]);
    expect(await run('git status --porcelain')).to.equal('');
  });

  it('migrates and runs the services as processes, still without the development tools @release', async function () {
    skipWithoutRabbitmq(this);
    const home = await temporaryDirectory('ordermill-services-');
    const servers = await startServers(home);
    try {
      const settings = `DATABASE_URL='${servers.database.url}' AMQP_URL='${servers.broker.url}' PORT=${port}`;
      expect(await run(`${settings} npm run db:migrate`)).to.contain('voucher-service --migrate');
      expect(await run(`${settings} npm run db:migrate --workspace packages/order-service`))
        .to.contain('order-service --migrate')
        .and.not.contain('voucher-service');
      const command = `${settings} exec npm run start:services -- --first-port ${await freePortRange(5)}`;
      system = new ShellCommand(command, { cwd: clone, env });
      await system.printed('ordermill ready');
      await deliverOrder(`http://localhost:${port}`);
      expect(toolsAndTests.filter(has)).to.deep.equal([]);
    } finally {
      await system?.end('SIGTERM');
      await servers.stop();
      await rm(home, { recursive: true });
    }
  });

  it('restarts after each edit with npm run dev, also after a syntax error, and keeps its orders @release', async () => {
    const url = `http://localhost:${port}`;
    const file = join(clone, 'packages/standalone/src/standalone.ts');
    const text = await readFile(file, 'utf8');
    system = new ShellCommand('exec npm run dev', { cwd: clone, env: { ...env, PORT: String(port) } });
    await system.printed('ordermill ready');
    const id = await deliverOrder(url);

    await writeFile(file, `${text}const = ;\n`);
    await system.printed('Save a file to start it again');
    await writeFile(file, text.replace('`ready on', '`edited and ready on'));
    await system.printed('ordermill edited and ready');
    expect(await run(`npm run --silent ordermill -- --url ${url} journey ${id}`)).to.contain('order.delivered');

    await system.end('SIGINT');
    expect(await isTaken({ host: '127.0.0.1', port })).to.equal(false);
    expect(toolsAndTests.filter(has)).to.deep.equal([]);
  });

  it('runs an edit with a type error, and then the earlier text in an older file @release', async () => {
    // The command line loads the first package, and the portal the second.
    const files = ['packages/contracts/src/index.ts', 'packages/kernel/src/index.ts'];
    for (const file of files) await appendFile(join(clone, file), "console.log('an edit' satisfies number);\n");
    await start();
    await system?.printed('an edit');
    expect(await portalScript(`http://localhost:${port}`)).to.contain('an edit');
    await system?.end('SIGTERM');

    await run('git checkout -q .');
    for (const file of files) await utimes(join(clone, file), 0, 0);
    await start();
    expect(await portalScript(`http://localhost:${port}`)).to.not.contain('an edit');
    expect(await version()).to.not.contain('an edit');
  });

  it('names a syntax error at every start, and runs no deleted module', async () => {
    await appendFile(join(clone, 'packages/cli/src/program.ts'), 'const = ;\n');
    for (const _ of [1, 2]) expect(await failureOf(version())).to.match(/packages\/cli\/src\/program\.ts\(\d+,\d+\): error/);
    await rm(join(clone, 'packages/cli/src/program.ts'));
    expect(await failureOf(version())).to.contain('ERR_MODULE_NOT_FOUND');
  });

  it('runs a command with its edits while another build runs, and builds the portal only for the console', async () => {
    await version(); // installs the product's packages
    await appendFile(join(clone, 'packages/contracts/src/index.ts'), "console.log('an edit');\n");
    await appendFile(join(clone, 'packages/portal/src/app.tsx'), 'const = ;\n');
    const endlessBuild = `import('./scripts/build/lock.mjs').then(({ withLock }) => withLock(() => new Promise(() => console.log('locked'))))`;
    system = new ShellCommand(`exec node --eval "${endlessBuild}"`, { cwd: clone, env });
    await system.printed('locked');
    expect(await version()).to.contain('an edit');

    await system.end('SIGTERM');
    expect(await failureOf(run('npm run --silent ordermill -- console --help'))).to.contain('the build of the portal failed');
  });

  it('starts a backup although an edit is unfinished', async () => {
    await run('node scripts/build/prepack-product.mjs'); // builds the shop, as npm start does
    await appendFile(join(clone, 'packages/cli/src/program.ts'), 'const = ;\n');
    expect(await run('npm run --silent backup -- --help')).to.contain('Usage:');
  });

  it('repairs an install that was interrupted @release', async () => {
    await version(); // installs the product's packages
    const installing = new ShellCommand('exec npm run build', { cwd: clone, env });
    await installing.printed('installing');
    await installing.end('SIGINT');
    // Yarn empties a folder before it puts another version there.
    await run('rm -r node_modules/zod/*');
    expect(await version()).to.match(/^\d+\.\d+\.\d+/);
  });

  it('installs the tools when it packs a library, checks its types also in an older file, and keeps the tools @release', async () => {
    const pack = () => run(`cd ..; tar -xzOf "$(node '${clone}/scripts/pack.mjs' contracts)" package/dist/src/index.js`);
    const file = join(clone, 'packages/contracts/src/index.ts');
    const text = await readFile(file, 'utf8');
    await writeFile(file, `${text}console.log('packed');\n`);
    expect(await pack()).to.contain('packed');
    expect(await run('node scripts/pack.mjs kernel')).to.match(/^\.\/\.artifacts\/vendor\/ordermill-kernel-.*\.tgz$/);
    expect(has('vendor')).to.equal(false);

    await writeFile(file, `${text}console.log('run' satisfies number);\n`);
    await utimes(file, 0, 0);
    expect(await version())
      .to.contain('run')
      .and.not.contain('packed');
    expect(await failureOf(pack())).to.contain('TS1360');
    expect(has('node_modules/mocha')).to.equal(true);
  });
});
