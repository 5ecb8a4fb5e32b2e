import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { eventually, freePort, isTaken, programOrSkip, repository, ShellCommand } from '../../src/index.js';
import { deliverOrder, env, portalScript, shell } from '../support/newcomer.js';
import { blocksOf, readGuide } from './guide.js';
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

  describe('on RabbitMQ', () => {
    let port: number;
    let settings: NodeJS.ProcessEnv;
    const running: ShellCommand[] = [];
    const start = (command: string): ShellCommand => {
      const started = new ShellCommand(command, { cwd, env: settings });
      running.push(started);
      return started;
    };

    before(async function () {
      port = await freePort();
      settings = { ...env, PORT: String(port), LOG_LEVEL: undefined, RABBITMQ_SERVER: programOrSkip(this, 'rabbitmq-server') };
    });
    afterEach(async () => {
      for (const command of running.splice(0).toReversed()) await command.end('SIGINT');
    });

    it('lets the service of the guide react to an order', async () => {
      const guide = await readGuide('add-your-own-service');
      const [startShop = '', startService = '', placeOrder = ''] = blocksOf(guide, 'sh');
      await start(startShop).printed('ordermill ready on');
      await writeFile(join(cwd, 'labels.js'), blocksOf(guide, 'js').join(''));
      const service = start(startService.replace('8100', String(await freePort())));
      await service.printed('"msg":"ready"');
      const { id } = JSON.parse(await shell(placeOrder.replace('8000', String(port)), cwd)) as { id: string };
      await service.printed(`Printing a label for ${id}`);
    });

    it('restarts its services after a change with npm run dev, but not its servers', async () => {
      const pidFiles = ['broker/server.pid', 'postgres/cluster/postmaster.pid'];
      const readPids = () => Promise.all(pidFiles.map(async (file) => Number.parseInt(await read(cwd, '.data/rabbitmq', file))));
      const dev = start('npm run dev -- --rabbitmq');
      await dev.printed('ordermill ready on');
      await dev.printed('Watching for file changes');
      const pids = await readPids();

      const rule = await read(cwd, 'src/vouchers.ts');
      await writeFile(join(cwd, 'src/vouchers.ts'), `${rule.replace("'10.00'", "'12.00'")}console.log('edited');\n`);
      await dev.printed('voucher | edited');
      const readHealth = () => fetch(`http://localhost:${port}/health/ready`).then((answer) => answer.json(), String);
      const checks = { order: 'ok', payment: 'ok', voucher: 'ok' };
      await eventually(
        async () =>
          expect(await readHealth())
            .to.have.property('checks')
            .that.includes(checks),
        { timeoutMs: 300_000 },
      );
      await deliverOrder(`http://localhost:${port}`, '12.00');
      expect(await readPids()).to.deep.equal(pids);

      await dev.end('SIGINT');
      expect(await isTaken({ host: '127.0.0.1', port })).to.equal(false);
      for (const pid of pids) expect(() => process.kill(pid, 0)).to.throw('ESRCH');
    });
  });
});
