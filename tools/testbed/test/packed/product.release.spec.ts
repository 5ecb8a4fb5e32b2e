import { mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import {
  freePort,
  isTaken,
  requireProgram,
  repository as root,
  ShellCommand,
  skipWithoutRabbitmq,
  temporaryDirectory,
  until,
} from '../../src/index.js';
import { commitFiles, deliverOrder, env, portalScript, shell } from '../support/newcomer.js';
import { sharedBroker } from './support.js';

describe('Ordermill without a checkout', function () {
  this.timeout(1_200_000); // npm installs all development dependencies to build from git
  let directory: string;
  const closing: (() => Promise<void>)[] = [];

  before(async function () {
    skipWithoutRabbitmq(this);
    directory = await temporaryDirectory('ordermill-installed-');
    closing.push(() => rm(directory, { recursive: true }));
    await symlink(root, join(directory, 'ordermill'));
  });
  after(async () => {
    for (const close of closing.toReversed()) await close();
  });

  const newProject = async (name: string): Promise<string> => {
    const project = join(directory, name);
    await mkdir(project);
    await writeFile(join(project, 'package.json'), '{}');
    return project;
  };

  const sources = {
    tarball: async () => join(directory, await shell(`npm pack --silent --pack-destination '${directory}'`, root)),
    git: async () => `git+file://${await commitFiles(directory)}`,
  };

  for (const [name, sourceOf] of Object.entries(sources))
    describe(`installed from ${name}`, () => {
      let project: string;
      let port: number;
      let system: ShellCommand;

      const start = (command: string): ShellCommand => {
        const started = new ShellCommand(`exec npx ordermill ${command}`, { cwd: project, env: { ...env, PORT: String(port) } });
        closing.push(() => started.end('SIGTERM'));
        return started;
      };

      before(async () => {
        project = await newProject(name);
        // npm 12 refuses packages from git by default.
        await shell(`npm install --allow-git=root '${await sourceOf()}'`, project);
        port = await freePort();
        system = start('start');
        await system.printed('ordermill ready');
      });

      it('adds no command named exec', async () => {
        expect(await readdir(join(project, 'node_modules/.bin')))
          .to.include('ordermill')
          .and.not.include('exec');
      });

      it('runs on the RabbitMQ that RABBITMQ_SERVER names', async () => {
        const otherPort = await freePort();
        const settings = { PORT: String(otherPort), RABBITMQ_SERVER: requireProgram('rabbitmq-server') };
        const started = new ShellCommand('exec npx ordermill start --rabbitmq', { cwd: project, env: { ...env, ...settings } });
        try {
          await started.printed('ordermill ready');
          await deliverOrder(`http://localhost:${otherPort}`);
        } finally {
          await started.end('SIGTERM');
        }
      });

      it('leaves out the code for tests', async () => {
        expect(await readdir(join(project, 'node_modules/ordermill/dist/node_modules/@ordermill')))
          .to.include('standalone')
          .and.not.include('testbed');
      });

      it('serves the portal, delivers an order, and shows it to an operator', async () => {
        const url = `http://localhost:${port}`;
        await portalScript(url);
        const id = await deliverOrder(url);
        expect(await shell(`PORT=${port} npx ordermill journey ${id}`, project)).to.contain('order.delivered');
      });

      // Both sources install the same files, so the other commands are tested only once.
      if (name === 'git') return;

      it('opens the console on the data in its folder', async () => {
        const read = (file: string): Promise<string> => readFile(join(project, '.data/postgres', file), 'utf8');
        const [, , , postgresPort] = (await read('cluster/postmaster.pid')).split('\n');
        const database = `postgres://postgres:${await read('password')}@127.0.0.1:${postgresPort}/ordermill_order`;
        const broker = await sharedBroker();
        const own = await freePort();
        const opened = start(`console --database order=${database} --broker ${broker.url} --port ${own}`);
        await opened.printed('is open on');
        expect(await (await fetch(`http://localhost:${own}/`)).text()).to.contain('<div id="root">');
        expect(await (await fetch(`http://localhost:${own}/api/ops/relay`)).json()).to.have.nested.property(
          'data[0].service',
          'order',
        );
        await opened.end('SIGTERM');
      });

      it('stops with its PostgreSQL when only npx gets SIGTERM', async () => {
        process.kill(system.pid, 'SIGTERM');
        await system.printed('ordermill stopping');
        await until(
          () => readdir(join(project, '.data/postgres/cluster')),
          (files) => !files.includes('postmaster.pid'),
        );
        expect(await isTaken({ host: '127.0.0.1', port })).to.equal(false);
      });
    });

  it('installs a library and those that it needs with the command of its README', async () => {
    const project = await newProject('library');
    const [command = ''] = /^npm install .*/m.exec(await readFile(join(root, 'packages/order-core/README.md'), 'utf8')) ?? [];
    // The spec of a new clone proves that this command builds what it packs.
    await shell(`export ORDERMILL_IS_BUILT=true; ${command}`, project);
    expect(await shell(`node -p "require('@ordermill/order-core').orderModule.name"`, project)).to.equal('order');
  });
});
