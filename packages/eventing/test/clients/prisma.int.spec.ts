import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { outlastsPrisma, play, scenarios } from './attempts.js';
import { behavesAsDatabaseClient } from './behaviour.js';
import type { Service } from './service.js';

const files = {
  'package.json': JSON.stringify({ type: 'module' }),
  'prisma.config.ts': `export default { schema: 'schema.prisma' };`,
  'schema.prisma': `
    generator client {
      provider = "prisma-client"
      output   = "./generated"
    }
    datasource db {
      provider = "postgresql"
    }
    model note {
      id   Int     @id
      text String?
    }`,
  'service.ts': `
    import { fromPrisma } from '@ordermill/eventing/prisma';
    import { PrismaPg } from '@prisma/adapter-pg';
    import { type Prisma, PrismaClient } from './generated/client.js';

    export const connect = (connectionString: string) => {
      const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString, max: 2 }) });
      const database = fromPrisma(prisma);
      type Tx = Parameters<Parameters<typeof database.transaction>[0]>[0];
      return {
        database,
        begin: (work: (tx: Prisma.TransactionClient) => Promise<void>) => prisma.$transaction(work),
        nest: (tx: Tx, work: (tx: Prisma.TransactionClient) => Promise<void>) => tx.$transaction(work),
        insert: (tx: Tx, id: number) => tx.note.create({ data: { id } }),
        prepare: (tx: Tx, id: number) => {
          const operation = tx.note.create({ data: { id } });
          return () => operation;
        },
        run: (tx: Tx, text: string) => tx.$executeRawUnsafe(text),
        others: { prisma },
        close: () => prisma.$disconnect(),
      };
    };`,
  'tsconfig.json': JSON.stringify({
    compilerOptions: { target: 'es2023', module: 'nodenext', strict: true, types: ['node'], outDir: 'dist', rootDir: '.' },
    files: ['service.ts'],
  }),
};

const eventing = fileURLToPath(new URL('../../..', import.meta.url));
const typescript = createRequire(import.meta.url).resolve('typescript/bin/tsc');

// Prisma is too large for the dependencies of this repository, so this test installs it.
describe('Prisma client @long', () => {
  let project: string;

  before(async function () {
    this.timeout(300_000);
    project = await mkdtemp(join(tmpdir(), 'ordermill-prisma-'));
    const run = (command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd: project });
    for (const [name, text] of Object.entries(files)) await writeFile(join(project, name), text);
    await run(
      'npm',
      'install',
      '--ignore-scripts',
      '--no-audit',
      '--no-fund',
      'prisma@7',
      '@prisma/client@7',
      '@prisma/adapter-pg@7',
      '@types/node@20',
    );
    const link = join(project, 'node_modules/@ordermill/eventing');
    await mkdir(dirname(link), { recursive: true });
    await symlink(eventing, link);
    await run(process.execPath, 'node_modules/prisma/build/index.js', 'generate');
    await run(process.execPath, typescript);
  });

  after(() => rm(project, { recursive: true, force: true }));

  const source = {
    name: 'connect',
    get module() {
      return pathToFileURL(join(project, 'dist/service.js')).href;
    },
  };

  const connect = async (url: string) => {
    const globals = new Set(Object.keys(globalThis));
    const service = (await import(source.module)) as {
      connect(url: string): Service<unknown>;
    };
    // Mocha reports new global variables as leaks. These are Prisma's.
    for (const name of Object.keys(globalThis).filter((key) => !globals.has(key))) {
      Object.defineProperty(globalThis, name, { enumerable: false });
    }
    return service.connect(url);
  };

  behavesAsDatabaseClient('Prisma', connect, source);

  for (const [title, scenario] of Object.entries(scenarios)) it(title, () => play(scenario, { Prisma: connect }));
  it('counts and names its own timeout', () => play(outlastsPrisma, { Prisma: connect }));
});
