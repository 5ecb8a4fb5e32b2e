import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildPrismaProject, prismaProject, repository, unpackRelease } from '@ordermill/testbed';

/** The program of an instance, on this checkout's library or on that of a release. */
export const programFor = async (release: string | undefined): Promise<string> => {
  const own = fileURLToPath(new URL('instance', import.meta.url));
  if (release === undefined) return join(own, 'program.js');
  const copy = join(unpackRelease(release), 'instance');
  await cp(own, copy, { recursive: true });
  await writeFile(join(copy, 'package.json'), JSON.stringify({ type: 'module' }));
  return join(copy, 'program.js');
};

const prismaFiles = prismaProject(`
    import { PrismaPg } from '@prisma/adapter-pg';
    import pg from 'pg';
    import { PrismaClient } from './generated/client.js';

    export const connect = (connectionString: string, max: number) => {
      // The listener that the guide asks for.
      const pool = new pg.Pool({ connectionString, max }).on('connect', (client) => client.on('error', () => undefined));
      const adapter = new PrismaPg(pool, { disposeExternalPool: true });
      return new PrismaClient({ adapter, transactionOptions: { timeout: 120_000 } });
    };`);

/** Installs Prisma once, and returns the URL of a module with `connect`. */
export const installPrisma = async (onInstall: () => void): Promise<string> => {
  const hash = createHash('sha256').update(JSON.stringify(prismaFiles)).digest('hex').slice(0, 8);
  const target = join(repository, '.artifacts', `prisma-${hash}`);
  if (!existsSync(target)) {
    onInstall();
    await mkdir(join(repository, '.artifacts'), { recursive: true });
    const project = await mkdtemp(`${target}-`);
    try {
      await buildPrismaProject(project, prismaFiles);
      await rename(project, target).catch((error: unknown) => {
        // Another run may have been faster.
        if (!existsSync(target)) throw error;
      });
    } finally {
      await rm(project, { recursive: true, force: true });
    }
  }
  return pathToFileURL(join(target, 'dist/service.js')).href;
};
