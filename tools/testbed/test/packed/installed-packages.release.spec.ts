import { execFile } from 'node:child_process';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { freePorts, ShellCommand, temporaryDirectory } from '../../src/index.js';
import { consolePackages, Project } from './project.js';

const run = promisify(execFile);

/** A service that handles one event, and stops. */
const service = `
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.argv[2] });
const database = fromPg(pool);
const eventing = createEventing({ service: 'billing', database, broker: 'postgres' });
eventing.on('invoice.sent', () => undefined);
await eventing.start();
await database.transaction((tx) => eventing.publish(tx, { type: 'invoice.sent', subject: 'A-1', data: {} }));
await eventing.idle();
await eventing.stop();
await pool.end();
`;

// The suites install more and more packages into one project, so they must stay in the order from the smallest to the largest.
describe('the published packages, installed outside of the repository', () => {
  let cwd: string;
  let project: Project;

  before(async () => {
    cwd = await temporaryDirectory('ordermill-packed-');
    project = new Project(cwd);
    await project.write('package.json', {});
  });
  after(() => rm(cwd, { recursive: true }));

  describe('@ordermill/eventing', () => {
    before(() => project.install('eventing'));

    it('brings at most 10 packages and 3.77 MB', async () => {
      const files = await readdir(join(cwd, 'node_modules'), { recursive: true });
      expect(files.filter((file) => /^(?:@[^/]+\/)?[^/@.]+\/package\.json$/.test(file))).to.have.lengthOf.within(2, 10);
      expect(await project.sizeOf('node_modules')).to.be.below(3_770_000);
      // No database client and no types are installed here.
      await run(process.execPath, ['--eval', "require('@ordermill/eventing')"], { cwd });
      const { stdout } = await run('npx', ['@ordermill/eventing', 'sql'], { cwd });
      expect(stdout).to.contain('create schema if not exists eventing');
    });

    it('has readable code in its CommonJS copy, for stack traces', async () => {
      // Only the ES modules have comments, and no stack trace points to a comment.
      const countCodeLines = async (folder: string): Promise<number> => {
        const text = await readFile(join(cwd, 'node_modules/@ordermill/eventing/dist', folder, 'clients/pg.js'), 'utf8');
        return text.split('\n').filter((line) => !/^\s*(?:\/\/|\/\*|\*|$)/.test(line)).length;
      };
      expect(await countCodeLines('commonjs')).to.be.at.least(await countCodeLines('src'));
    });
  });

  describe('@ordermill/console', () => {
    before(() => project.install(...consolePackages));

    it('brings no core, no Stripe and no TypeORM', async () => {
      const { packages } = JSON.parse(await readFile(join(cwd, 'node_modules/.package-lock.json'), 'utf8')) as {
        packages: object;
      };
      const names = Object.keys(packages).map((path) => path.replace(/.*node_modules\//, ''));
      expect(names).to.include('@ordermill/console');
      expect(names.filter((name) => /^(?:@ordermill\/.+-core|stripe|typeorm)$/.test(name))).to.deep.equal([]);
    });

    it('serves its pages and its API, warns of a misspelt service, and answers its commands', async () => {
      const [database, [port]] = await Promise.all([createEmptyDatabase(), freePorts(1)]);
      await writeFile(join(cwd, 'billing.mjs'), service);
      await run(process.execPath, ['billing.mjs', database], { cwd });
      const url = `http://localhost:${port}`;
      const flags = `--database billing=${database} --database biling=${database} --broker postgres --port ${port}`;
      const server = new ShellCommand(`exec npx @ordermill/console ${flags}`, { cwd });
      try {
        await server.printed('is open on');
        await server.printed('Warning: biling: Its database has no rows');
        const page = await (await fetch(url)).text();
        expect(page).to.contain('<div id="root">');
        const script = await fetch(`${url}${/src="(\/[^"]+\.js)"/.exec(page)?.[1]}`);
        expect(script.headers.get('content-type')).to.contain('javascript');

        const command = async (...args: readonly string[]): Promise<string> =>
          (await run('npx', ['@ordermill/console', ...args, '--url', url], { cwd })).stdout;
        expect(await command('journey', 'A-1')).to.match(/invoice\.sent .* billing [\d,]+ ms/);
        expect(await command('consumers', 'pause', 'billing')).to.match(
          /npx @ordermill\/console --url \S+ consumers resume billing/,
        );
      } finally {
        await server.end('SIGTERM');
      }
    });
  });

  describe('all together', () => {
    before(() => project.installAll('typescript@5'));

    it('have commands that start, and name the settings that they lack', async () => {
      const runners = ['order', 'payment', 'voucher', 'event-store'].map((name) => `${name}-service`);
      for (const name of [...runners, 'gateway', 'webhook']) {
        const env = { PATH: process.env['PATH'], WEBHOOK_URL: 'http://127.0.0.1' };
        const failure = await run(join(cwd, `node_modules/.bin/ordermill-${name}`), { cwd, env }).then(() => 'it ran', String);
        expect(failure, name).to.contain('DATABASE_URL');
      }
    });

    it('give require and import the same types with --module node16', () => project.runMixedModules('node16'));

    it('type-check with TypeScript 5 and 7, and run in ES modules and in CommonJS', async () => {
      await project.writeSources();
      await project.compile(5, '--noEmit');
      await project.compile(7);
      for (const folder of ['esm', 'commonjs']) {
        await run(process.execPath, ['entries.js'], { cwd: join(cwd, folder) });
        const { stdout } = await run(process.execPath, ['program.js'], { cwd: join(cwd, folder), timeout: 20_000 });
        expect(stdout).to.equal('{"total":"207.00"}\n');
      }
    });
  });
});
