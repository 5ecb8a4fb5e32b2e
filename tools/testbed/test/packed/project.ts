import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repository, ShellCommand } from '../../src/index.js';
import { publishedPackages } from '../../src/pack.js';
import { sharedTarballs, tarballOf } from './support.js';

export const consolePackages = ['console', 'contracts', 'eventing', 'http-kit', 'kernel', 'portal'];

const compilers = {
  5: 'node_modules/typescript/bin/tsc',
  6: join(repository, 'node_modules/typescript/bin/tsc'),
  7: join(repository, 'node_modules/typescript-native/bin/tsc'),
};

/** A user's project outside of the repository, into which a spec installs the published packages. */
export class Project {
  private readonly installed = new Set<string>();

  constructor(readonly cwd: string) {}

  async write(path: string, content: string | object): Promise<void> {
    await mkdir(join(this.cwd, path, '..'), { recursive: true });
    await writeFile(join(this.cwd, path), typeof content === 'string' ? content : JSON.stringify(content));
  }

  /** Resolves with what the program has written to stdout. */
  async run(program: string, ...args: readonly string[]): Promise<string> {
    return (await promisify(execFile)(program, args, { cwd: this.cwd })).stdout;
  }

  /** Installs our packages with these names, such as `eventing`. */
  async install(...names: readonly string[]): Promise<void> {
    await this.npmInstall(await Promise.all(names.map(tarballOf)));
  }

  async installAll(...others: readonly string[]): Promise<void> {
    await this.npmInstall(['@types/node@20', ...others, ...Object.values(await sharedTarballs())]);
  }

  /** The bytes of all files in a folder. Directories do not count, because their size depends on the file system. */
  async sizeOf(folder: string): Promise<number> {
    const names = await readdir(join(this.cwd, folder), { recursive: true });
    const entries = await Promise.all(names.map((name) => stat(join(this.cwd, folder, name))));
    return entries.filter((entry) => entry.isFile()).reduce((sum, { size }) => sum + size, 0);
  }

  /** TypeScript 5 must be installed in the project. The other versions come from the repository. */
  compile(version: keyof typeof compilers, options = ''): Promise<void> {
    return new ShellCommand(`node '${compilers[version]}' ${options}`, { cwd: this.cwd }).succeeded();
  }

  /** Compiles and runs a project with both kinds of module. `module` is the value of the compiler's option, with any options that it needs. */
  async runMixedModules(module: string): Promise<void> {
    for (const [name, source] of Object.entries(mixedProject)) await this.write(name, source);
    await this.compile(
      6,
      `--module ${module} --ignoreConfig --strict --declaration --skipLibCheck --target es2022 --types node imported.mts`,
    );
    await this.run(process.execPath, 'required.cjs');
  }

  /** Fills the folders `esm` and `commonjs` with a program, with imports of all entries, and with the example of each README. */
  async writeSources(): Promise<void> {
    await this.write('tsconfig.json', { compilerOptions, include: ['esm', 'commonjs'] });
    await this.write('esm/package.json', { type: 'module' });
    await this.write('commonjs/package.json', { type: 'commonjs' });
    const entries = [
      ...publishedPackages().flatMap(({ name, exports }) => (exports?.['.'] ? [name] : [])),
      '@ordermill/eventing/event-sourcing',
      '@ordermill/eventing/internal',
    ];
    for (const project of ['esm', 'commonjs']) {
      await this.write(`${project}/program.ts`, program);
      await this.write(
        `${project}/entries.ts`,
        entries.map((entry, index) => `export * as entry${index} from '${entry}';\n`).join(''),
      );
    }
    for (const { name } of publishedPackages()) {
      const readme = await readFile(join(this.cwd, 'node_modules', name, 'README.md'), 'utf8');
      const [, example = ''] = /```ts\n(.+?)```/s.exec(readme) ?? [];
      await this.write(`esm/${name.split('/')[1]}-readme.ts`, example);
    }
  }

  /** Names no package twice, because npm would again look up the library's optional peers and theirs, which takes many seconds. */
  private async npmInstall(packages: readonly string[]): Promise<void> {
    const missing = packages.filter((each) => !this.installed.has(each));
    await this.run('npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', ...missing);
    for (const each of missing) this.installed.add(each);
  }
}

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
