import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { repository, unpackRelease } from '@ordermill/testbed';

/** The program of an instance, on this checkout's library or on that of a release. */
export const programFor = async (release: string | undefined): Promise<string> => {
  const own = fileURLToPath(new URL('instance', import.meta.url));
  if (release === undefined) return join(own, 'program.js');
  const copy = join(unpackRelease(release), 'instance');
  await cp(own, copy, { recursive: true });
  await writeFile(join(copy, 'package.json'), JSON.stringify({ type: 'module' }));
  return join(copy, 'program.js');
};

const prismaFiles = {
  'package.json': JSON.stringify({
    type: 'module',
    dependencies: { prisma: '7', '@prisma/client': '7', '@prisma/adapter-pg': '7' },
  }),
  'prisma.config.ts': `export default { schema: 'schema.prisma' };`,
  'schema.prisma': `
    generator client {
      provider = "prisma-client"
      output   = "./generated"
    }
    datasource db {
      provider = "postgresql"
    }`,
  'connect.ts': `
    import { PrismaPg } from '@prisma/adapter-pg';
    import { PrismaClient } from './generated/client.js';

    export const connect = (connectionString: string, max: number) =>
      new PrismaClient({ adapter: new PrismaPg({ connectionString, max }), transactionOptions: { timeout: 120_000 } });`,
  'tsconfig.json': JSON.stringify({
    compilerOptions: { target: 'es2023', module: 'nodenext', noCheck: true, types: [], outDir: 'dist', rootDir: '.' },
    files: ['connect.ts'],
  }),
};

/** Prisma is too large for the dependencies of this repository. This installs it once, and returns the URL of a module with `connect`. */
export const installPrisma = async (onInstall: () => void): Promise<string> => {
  const hash = createHash('sha256').update(JSON.stringify(prismaFiles)).digest('hex').slice(0, 8);
  const target = join(repository, '.artifacts', `prisma-${hash}`);
  if (!existsSync(target)) {
    onInstall();
    await mkdir(join(repository, '.artifacts'), { recursive: true });
    const project = await mkdtemp(`${target}-`);
    const run = (command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd: project });
    try {
      for (const [name, text] of Object.entries(prismaFiles)) await writeFile(join(project, name), text);
      await run('npm', 'install', '--ignore-scripts', '--no-audit', '--no-fund');
      await run(process.execPath, 'node_modules/prisma/build/index.js', 'generate');
      await run(process.execPath, createRequire(import.meta.url).resolve('typescript/bin/tsc'));
      await rename(project, target).catch((error: unknown) => {
        // Another run may have been faster.
        if (!existsSync(target)) throw error;
      });
    } finally {
      await rm(project, { recursive: true, force: true });
    }
  }
  return pathToFileURL(join(target, 'dist/connect.js')).href;
};
