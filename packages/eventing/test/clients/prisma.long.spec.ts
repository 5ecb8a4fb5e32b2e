import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildPrismaProject, prismaProject } from '@ordermill/testbed';
import { createEmptyDatabase, TcpProxy } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { isConnectionError } from '../../src/core/database-client.js';
import { outlastsPrisma, play, scenarios } from './attempts.js';
import { behavesAsDatabaseClient } from './behaviour.js';
import { survivesKills } from './kills.js';
import { joinsHandlersTransaction, type Prisma } from './prisma-writes.js';
import type { Service } from './service.js';

const models = `
    model note {
      id   Int     @id
      text String?
    }`;

const program = `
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
        nestAt: (tx: Tx, level: string, work: (tx: Prisma.TransactionClient) => Promise<unknown>) =>
          tx.$transaction(work, { isolationLevel: level === 'serializable' ? 'Serializable' : 'ReadCommitted' }),
        insert: (tx: Tx, id: number) => tx.note.create({ data: { id } }),
        prepare: (tx: Tx, id: number) => {
          const operation = tx.note.create({ data: { id } });
          return () => operation;
        },
        run: (tx: Tx, text: string) => tx.$executeRawUnsafe(text),
        others: { prisma },
        prisma,
        close: () => prisma.$disconnect(),
      };
    };`;

describe('Prisma client', () => {
  let project: string;

  before(async function () {
    this.timeout(300_000);
    project = await mkdtemp(join(tmpdir(), 'ordermill-prisma-'));
    await buildPrismaProject(project, prismaProject(program, models));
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
      connect(url: string): Service<unknown> & { readonly prisma: Prisma };
    };
    // Mocha reports new global variables as leaks. These are Prisma's.
    for (const name of Object.keys(globalThis).filter((key) => !globals.has(key))) {
      Object.defineProperty(globalThis, name, { enumerable: false });
    }
    return service.connect(url);
  };

  behavesAsDatabaseClient('Prisma', connect, { withConsumers: true });
  survivesKills('Prisma', source);

  joinsHandlersTransaction(async (url) => (await connect(url)).prisma);

  for (const [title, scenario] of Object.entries(scenarios)) it(title, () => play(scenario, { Prisma: connect }));
  it('counts and names its own timeout', () => play(outlastsPrisma, { Prisma: connect }));

  it('fails with a known connection error if the connection is reset at COMMIT', async () => {
    const url = new URL(await createEmptyDatabase());
    const proxy: TcpProxy = await TcpProxy.listen(Number(url.port), () => ({
      fromClient: (bytes) => {
        if (!bytes.includes('COMMIT')) return [bytes];
        proxy.cut();
        return [];
      },
    }));
    const service = await connect(Object.assign(url, { port: proxy.port }).href);
    const failure = await service.database.transaction(() => Promise.resolve()).catch((error: unknown) => error);
    await service.close();
    await proxy.close();
    expect(isConnectionError(failure), String(failure)).to.equal(true);
  });
});
