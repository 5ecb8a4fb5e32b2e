import { execFile } from 'node:child_process';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repository } from './releases/records.js';

/**
 * The files of a program with a Prisma client for these models. `source` finds the client in `./generated/client.js`, can import
 * `@ordermill/eventing`, and becomes `dist/service.js`.
 */
export const prismaProject = (source: string, models = ''): Readonly<Record<string, string>> => ({
  'package.json': JSON.stringify({
    type: 'module',
    dependencies: {
      prisma: '7',
      '@prisma/client': '7',
      '@prisma/adapter-pg': '7',
      pg: '8',
      '@types/pg': '8',
      '@types/node': '20',
    },
  }),
  'prisma.config.ts': `export default { schema: 'schema.prisma' };`,
  'schema.prisma': `
    generator client {
      provider = "prisma-client"
      output   = "./generated"
    }
    datasource db {
      provider = "postgresql"
    }
    ${models}`,
  'service.ts': source,
  'tsconfig.json': JSON.stringify({
    compilerOptions: { target: 'es2023', module: 'nodenext', strict: true, types: ['node'], outDir: 'dist', rootDir: '.' },
    files: ['service.ts'],
  }),
});

/** Prisma is too large for the dependencies of this repository. This installs it in an empty directory, and compiles the project there. */
export const buildPrismaProject = async (directory: string, files: ReturnType<typeof prismaProject>): Promise<void> => {
  const run = (command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd: directory });
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
  await run('npm', 'install', '--ignore-scripts', '--no-audit', '--no-fund');
  await mkdir(join(directory, 'node_modules/@ordermill'));
  await symlink(join(repository, 'packages/eventing'), join(directory, 'node_modules/@ordermill/eventing'));
  await run(process.execPath, 'node_modules/prisma/build/index.js', 'generate');
  await run(process.execPath, join(repository, 'node_modules/typescript-native/bin/tsc'));
};
