import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createEmptyDatabase } from '@ordermill/eventing/testing';
import { expect } from 'chai';
import pg from 'pg';
import { freePorts, ShellCommand, startProgram } from '../../src/index.js';
import { publishedPackages } from '../../src/pack.js';
import { sharedBroker, sharedTarballs, tarballOf } from './support.js';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../../../../', import.meta.url));

/** TypeScript compiles the imports to `require()` in the CommonJS project. */
const program = `
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import pg from 'pg';

const main = async (): Promise<void> => {
  const pool = new pg.Pool({ connectionString: process.env['TEST_DATABASE_URL'] });
  const eventing = createEventing({ service: 'packed', database: fromPg(pool) });
  const handled = new Promise((resolve) => eventing.on('invoice.created', async ({ data }) => resolve(data)));
  await eventing.start();
  const tx = await pool.connect();
  await tx.query('begin');
  await eventing.publish(tx, { type: 'invoice.created', subject: '42', data: { total: '207.00' } });
  await tx.query('commit');
  tx.release();
  console.log(JSON.stringify(await handled));
  await eventing.stop();
  await pool.end();
};
void main();
`;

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

/** A project with both kinds of module. It compiles only if `require` and `import` see the same classes and the same `Extensions`. */
const mixedProject = {
  'database.cts': `
    import { fromPg } from '@ordermill/eventing/pg';
    import { Pool } from 'pg';
    export const database = fromPg(new Pool());`,
  'required.cts': `
    import { createEventing } from '@ordermill/eventing';
    import { database } from './database.cjs';
    export { EventingModule } from '@ordermill/nest';
    declare module '@ordermill/eventing' {
      interface Extensions { tenant?: 'acme' }
    }
    export const eventing = createEventing({ service: 'billing', database });
    eventing.on('invoice.sent', (event) => event.tenant satisfies 'acme' | undefined);`,
  'imported.mts': `
    import type { Eventing, Extensions } from '@ordermill/eventing';
    import type { PoolClient } from 'pg';
    import { eventing } from './required.cjs';
    export const same: Eventing<PoolClient> = eventing;
    export const readTenant = (extensions: Extensions): 'acme' | undefined => extensions.tenant;`,
};

const compilerOptions = {
  module: 'nodenext',
  target: 'es2023',
  lib: ['es2023'],
  strict: true,
  skipLibCheck: false,
  experimentalDecorators: true,
  types: ['node'],
};

/** Creates a database on the test server. Returns its URL. */
const newDatabase = async (sql: string): Promise<string> => {
  const url = await createEmptyDatabase();
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  await client.query(sql);
  await client.end();
  return url;
};

// The suites install more and more packages into one project, so they must stay in the order from the smallest to the largest.
describe('the published packages, installed outside of the repository', () => {
  let cwd: string;
  let tarballs: Readonly<Record<string, string>>;

  before(async () => {
    cwd = await mkdtemp(join(tmpdir(), 'ordermill-packed-'));
    tarballs = await sharedTarballs();
    await write('package.json', {});
  });
  after(() => rm(cwd, { recursive: true }));

  const write = async (path: string, content: string | object): Promise<void> => {
    await mkdir(join(cwd, path, '..'), { recursive: true });
    await writeFile(join(cwd, path), typeof content === 'string' ? content : JSON.stringify(content));
  };

  const install = (...packages: readonly string[]) =>
    run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...packages], { cwd });
  const installOwn = async (...names: readonly string[]) => install(...(await Promise.all(names.map(tarballOf))));
  const consolePackages = ['console', 'contracts', 'eventing', 'http-kit', 'kernel', 'portal'];

  const sizeOf = async (folder: string): Promise<number> => {
    const files = await readdir(join(cwd, folder), { recursive: true });
    const sizes = await Promise.all(files.map(async (file) => (await stat(join(cwd, folder, file))).size));
    return sizes.reduce((sum, size) => sum + size, 0);
  };

  describe('@ordermill/eventing', () => {
    before(() => installOwn('eventing'));

    it('brings at most 10 packages and 4 MB', async () => {
      const files = await readdir(join(cwd, 'node_modules'), { recursive: true });
      expect(files.filter((file) => /^(?:@[^/]+\/)?[^/@.]+\/package\.json$/.test(file))).to.have.lengthOf.within(2, 10);
      expect(await sizeOf('node_modules')).to.be.below(4_000_000);
      // No database client and no types are installed here.
      await run(process.execPath, ['--eval', "require('@ordermill/eventing')"], { cwd });
      const { stdout } = await run('npx', ['@ordermill/eventing', 'sql'], { cwd });
      expect(stdout).to.contain('create schema if not exists eventing');
    });

    it('has readable code in its CommonJS copy, for stack traces', async () => {
      const countLines = async (folder: string): Promise<number> =>
        (await readFile(join(cwd, 'node_modules/@ordermill/eventing/dist', folder, 'clients/pg.js'), 'utf8')).split('\n').length;
      expect(await countLines('commonjs')).to.be.at.least(await countLines('src'));
    });
  });

  describe('@ordermill/console', () => {
    before(() => installOwn(...consolePackages));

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

  describe('@ordermill/operations @release', () => {
    const cores = ['order-core', 'payment-core', 'voucher-core', 'event-store-core'];
    before(() => installOwn(...consolePackages, ...cores, 'operations', 'service-kit'));

    it('opens the console with its pages, in at most 60 MB beside the SDK of Stripe', async () => {
      // It comes with payment-core, and the console does not load it.
      const stripe = await sizeOf('node_modules/stripe');
      expect((await sizeOf('node_modules')) - stripe).to.be.below(60_000_000);

      const database = await newDatabase((await run('npx', ['@ordermill/eventing', 'sql'], { cwd })).stdout);
      const [rabbitmq, [port]] = await Promise.all([sharedBroker(), freePorts(1)]);
      const options = ['--database', `packed=${database}`, '--broker', rabbitmq.url, '--port', String(port)];
      const { child, exited, says } = startProgram(join(cwd, 'node_modules/.bin/ordermill-operations'), {}, options);
      try {
        await says(/is open on/);
        const get = async (path: string) => (await fetch(`http://localhost:${port}${path}`)).text();
        expect(await get('/')).to.contain('<div id="root">');
        expect(JSON.parse(await get('/api/ops/relay'))).to.have.nested.property('data[0].service', 'packed');
        expect(JSON.parse(await get('/api/ops/queues'))).to.deep.equal({ data: [], unavailable: [] });
      } finally {
        child.kill();
        await exited;
      }
    });
  });

  describe('all together', () => {
    before(() => install('@types/node@20', 'typescript@5', ...Object.values(tarballs)));

    const compilers = {
      5: 'node_modules/typescript/bin/tsc',
      6: join(root, 'node_modules/typescript/bin/tsc'),
      7: join(root, 'node_modules/typescript-native/bin/tsc'),
    };
    const compile = (version: keyof typeof compilers, options = ''): Promise<void> =>
      new ShellCommand(`node '${compilers[version]}' ${options}`, { cwd }).succeeded();

    it('have commands that start, and name the settings that they lack', async () => {
      const runners = ['order', 'payment', 'voucher', 'event-store'].map((name) => `${name}-service`);
      for (const name of [...runners, 'gateway', 'webhook']) {
        const env = { PATH: process.env['PATH'], WEBHOOK_URL: 'http://127.0.0.1' };
        const failure = await run(join(cwd, `node_modules/.bin/ordermill-${name}`), { cwd, env }).then(() => 'it ran', String);
        expect(failure, name).to.contain('DATABASE_URL');
      }
    });

    for (const module of ['node16', 'commonjs --moduleResolution node10 --ignoreDeprecations 6.0'])
      it(`give require and import the same types with --module ${module}`, async () => {
        for (const [name, source] of Object.entries(mixedProject)) await write(name, source);
        await compile(
          6,
          `--module ${module} --ignoreConfig --strict --declaration --skipLibCheck --target es2022 --types node imported.mts`,
        );
        await run(process.execPath, ['required.cjs'], { cwd });
      });

    it('type-check with TypeScript 5, 6 and 7, and run in ES modules and in CommonJS', async () => {
      await write('tsconfig.json', { compilerOptions, include: ['esm', 'commonjs'] });
      await write('esm/package.json', { type: 'module' });
      await write('commonjs/package.json', { type: 'commonjs' });
      const entries = [
        ...publishedPackages().flatMap(({ name, exports }) => (exports?.['.'] ? [name] : [])),
        '@ordermill/eventing/event-sourcing',
        '@ordermill/eventing/internal',
        '@ordermill/eventing/testing',
      ];
      for (const project of ['esm', 'commonjs']) {
        await write(`${project}/program.ts`, program);
        await write(
          `${project}/entries.ts`,
          entries.map((entry, index) => `export * as entry${index} from '${entry}';\n`).join(''),
        );
      }
      for (const name of Object.keys(tarballs)) {
        const readme = await readFile(join(cwd, 'node_modules', name, 'README.md'), 'utf8');
        const [, example = ''] = /```ts\n(.+?)```/s.exec(readme) ?? [];
        await write(`esm/${name.split('/')[1]}-readme.ts`, example);
      }

      await compile(5, '--noEmit');
      await compile(6, '--noEmit');
      await compile(7);
      for (const project of ['esm', 'commonjs']) {
        await run(process.execPath, ['entries.js'], { cwd: join(cwd, project) });
        const { stdout } = await run(process.execPath, ['program.js'], { cwd: join(cwd, project), timeout: 20_000 });
        expect(stdout).to.equal('{"total":"207.00"}\n');
      }
    });
  });
});
