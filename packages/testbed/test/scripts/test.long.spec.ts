import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import { outputOf } from '../../src/commands.js';
import { type Environment, isTaken, programOrSkip, repository, startProgram, temporaryDirectory } from '../../src/index.js';

const unitSpec = join(repository, 'packages/service-kit/test/service/module.unit.spec.ts');
const databaseSpec = join(repository, 'packages/voucher-core/test/adapters/postgres.int.spec.ts');
const longSpec = 'cron/planned-times.long.spec.ts';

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
    ['runs one test of a package', ['unit', '--package', 'service-kit', '--grep', 'missing binding'], 0, '\n1 passed'],
    ['fails when no title matches', [unitSpec, '--grep', 'start('], 1, 'no test matches'],
    ['fails for an unknown spec', ['nothing.spec.ts'], 1, 'neither a step nor a spec'],
    ['fails for a shard that does not exist', ['--shard', '4/3'], 1, '--shard must be'],
  ] as const)
    it(behaviour, async () => {
      const { code, output } = await run('scripts/test/main.mjs', args);
      expect(code, output).to.equal(expectedCode);
      expect(output).to.contain(text);
    });
});

describe('npx mocha', () => {
  it("runs a TypeScript spec on a server of its own, and ignores the developer's database", async () => {
    const env = { TEST_DATABASE_URL: 'postgres://%2Fno-such-folder/shop' };
    const { code, output } = await run('node_modules/mocha/bin/mocha.js', [databaseSpec], env);
    expect(code, output).to.equal(0);
    expect(output).to.match(/ [1-9]\d* passing/);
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
    'the shared PostgreSQL server': 'console.log(await testbed.startTestPostgres(0))',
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
      while (await isTaken(address)) await sleep(50);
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
