import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { outputOf } from '../../src/commands.js';
import {
  type Environment,
  freePort,
  isTaken,
  programOrSkip,
  repository,
  skipWithoutRabbitmq,
  startProgram,
  temporaryDirectory,
  until,
} from '../../src/index.js';

const unitSpec = join(repository, 'packages/service-kit/test/service/kernel-ports.unit.spec.ts');
const databaseSpec = join(repository, 'packages/voucher-core/test/adapters/postgres/repositories.int.spec.ts');
const brokerSpec = join(repository, 'packages/operations/test/commands.long.spec.ts');
const longSpec = 'cron/planned-times.long.spec.ts';
const longSpecPath = join(repository, 'packages/eventing/test/features', longSpec);

const run = async (script: string, args: readonly string[], env: Environment = {}) => {
  const { exited, stdout, stderr } = startProgram(join(repository, script), env, args);
  return { code: await exited, output: stdout() + stderr() };
};

let directory: string;
before(async () => {
  directory = await temporaryDirectory('ordermill-scripts-');
});
after(() => rm(directory, { recursive: true, force: true, maxRetries: 10 }));

describe('npm test', () => {
  for (const [behaviour, args, expectedCode, text] of [
    ['runs all tests of the named specs, also of a long one', [unitSpec, longSpec], 0, '\n3 passed'],
    ['runs a named quick spec with the step long too', ['long', unitSpec, longSpec], 0, '\n3 passed'],
    ['runs the long specs of a named folder', [dirname(longSpecPath), '--grep', 'each time of day once'], 0, '\n1 passed'],
    ['runs only the named steps of a folder', [dirname(longSpecPath), 'unit', '--grep', 'each time of day once'], 1, 'no test'],
    [
      'runs one test of a package',
      ['unit', '--package', 'service-kit', '--grep', 'a time that an event can store'],
      0,
      '\n1 passed',
    ],
    ['fails when no title matches', [unitSpec, '--grep', 'start('], 1, 'no test matches'],
    ['fails for an unknown spec', ['nothing.spec.ts'], 1, 'neither a step nor a spec'],
    ['fails for a shard that does not exist', ['--shard', '4/3'], 1, '--shard must be'],
  ] as const)
    it(behaviour, async () => {
      const { code, output } = await run('scripts/test/main.mjs', args);
      expect(code, output).to.equal(expectedCode);
      expect(output).to.contain(text);
    });

  it("connects the shop's tests to no server that the developer's shell names", async function () {
    skipWithoutRabbitmq(this);
    const port = await freePort();
    let connections = 0;
    const server = createServer((socket) => {
      connections += 1;
      socket.destroy();
    });
    await once(server.listen(port, '127.0.0.1'), 'listening');
    const broker = `amqp://127.0.0.1:${port}`;
    const env = { AMQP_URL: broker, TEST_AMQP_URL: broker, DATABASE_URL: `postgres://127.0.0.1:${port}/shop` };
    const { code, output } = await run('scripts/test/main.mjs', [brokerSpec], env);
    server.close();
    expect({ code, connections }, output).to.deep.equal({ code: 0, connections: 0 });
  });

  it("stops a job's server with the job, so that the databases of a long run do not fill the memory", async () => {
    const runner = pathToFileURL(join(repository, 'scripts/test/run-specs.mjs')).href;
    const script = `import('${runner}').then(async ({ runSpecs }) => {
      const { ok } = await runSpecs({ level: 'int', folder: '', files: [process.env.SPEC] }, ['ignore', 'ignore', 'ignore']);
      const children = child_process.spawnSync('pgrep', ['-P', String(process.pid), 'postgres'], { encoding: 'utf8' });
      console.log(JSON.stringify({ ok, servers: children.stdout }));
      process.exit();
    })`;
    const { exited, stdout, stderr } = startProgram('--eval', { SPEC: databaseSpec }, [script]);
    await exited;
    expect(stdout(), stderr()).to.contain('{"ok":true,"servers":""}');
  });

  it('ends with the skipped tests, and the command that installs what they lack', async () => {
    for (const name of ['docker', 'docker-compose'])
      await writeFile(join(directory, name), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    const env = { PATH: `${directory}:${process.env['PATH']}` };
    const { code, output } = await run('scripts/test/main.mjs', ['containers/compose.release.spec.ts'], env);
    expect(code, output).to.equal(0);
    expect(output).to.match(
      /Skipped tests\n +\d+ +\S+compose.release.spec.ts\n\n.*TEST_INSTALL_DOCKER=true.*\n\nPassed with skipped/,
    );
  });
});

describe('npx mocha', () => {
  it("runs a TypeScript spec on a server of its own, and ignores the developer's database", async () => {
    const env = { TEST_DATABASE_URL: 'postgres://%2Fno-such-folder/shop' };
    const { code, output } = await run('node_modules/mocha/bin/mocha.js', [databaseSpec], env);
    expect(code, output).to.equal(0);
    expect(output).to.match(/ [1-9]\d* passing/);
  });

  it("keeps the settings of the developer's shop from the specs", async () => {
    const names = ['AMQP_URL', 'DATABASE_LISTEN_URL', 'DATA_DIR', 'ORDERMILL_URL', 'STRIPE_SECRET_KEY', 'WEBHOOK_URL'];
    const env = Object.fromEntries(names.map((name) => [name, 'of-a-real-shop']));
    const spec = join(directory, 'settings.unit.spec.cjs');
    await writeFile(spec, "it('prints its settings', () => console.log(process.env));");
    const { output } = await run('node_modules/mocha/bin/mocha.js', [spec], env);
    expect(output).to.contain('AUTH_MODE').and.not.contain('of-a-real-shop');
  });

  it('provides a server and the short timeout for tests outside a describe', async () => {
    const specs = {
      'bare.unit.spec.cjs': "it('is quick', function () { require('assert').equal(this.timeout(), 20000); });",
      'bare.int.spec.cjs': "it('has a server', () => require('assert').ok(process.env.TEST_DATABASE_URL));",
    };
    for (const [name, text] of Object.entries(specs)) await writeFile(join(directory, name), text);
    const files = Object.keys(specs).map((name) => join(directory, name));
    const { output } = await run('node_modules/mocha/bin/mocha.js', files);
    expect(output).to.contain(' 2 passing');
  });
});

describe('After kill -9 of the tests', () => {
  const testbed = new URL('../../src/index.js', import.meta.url).href;
  const server =
    "net.createServer().listen(Number(process.env.PORT ?? 0), '127.0.0.1', function () { console.log(':' + this.address().port + '/'); })";
  // Each prints the port between a colon and a slash.
  const starts = {
    "a job's PostgreSQL server": 'console.log((await testbed.startTestPostgres()).url)',
    'a private PostgreSQL server': 'console.log((await testbed.startPostgres(process.env.DATA_DIR)).url)',
    'a program': "console.log(await testbed.startProgram('--eval', {}, [process.env.SERVER]).says(/:\\d+\\//))",
    'a shell command': `const port = await testbed.freePort();
      await new testbed.ShellCommand('node --eval "$SERVER"; true', { cwd: '.', env: { PORT: String(port) } }).printed('/');
      console.log(':' + port + '/')`,
  };

  for (const [name, start] of Object.entries(starts))
    it(`${name} ends`, async () => {
      const code = `import('${testbed}').then(async (testbed) => { ${start}; })`;
      const { child, says } = startProgram('--eval', { DATA_DIR: join(directory, 'database'), SERVER: server }, [code]);
      const address = { host: '127.0.0.1', port: Number(await says(/:(\d+)\//)) };
      expect(await isTaken(address)).to.equal(true);
      child.kill('SIGKILL');
      await until(async () => !(await isTaken(address)));
    });
});

describe('The workflow for GitHub Actions', () => {
  it('passes actionlint', async function () {
    const problems = await outputOf(programOrSkip(this, 'actionlint'), ['.github/workflows/ci.yaml'], { cwd: repository }).catch(
      (error: unknown) => `${String(error)}${(error as { stdout: string }).stdout}`,
    );
    expect(problems).to.equal('');
  });
});
