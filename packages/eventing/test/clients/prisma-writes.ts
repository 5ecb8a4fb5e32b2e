import { readFile } from 'node:fs/promises';
import { compileFunction } from 'node:vm';
import { expect } from 'chai';
import { fromPrisma } from '../../src/clients/prisma.js';
import { createEventing, type Eventing, PermanentError } from '../../src/index.js';
import { Services } from '../support/services.js';

type Operation = PromiseLike<unknown>;

/** The part of a generated client that these tests use. */
interface Tx {
  readonly note: Record<'create' | 'update' | 'count', (args?: object) => Operation> & { add(id: number): Promise<unknown> };
  $queryRawUnsafe<Rows>(text: string): PromiseLike<Rows>;
  $executeRawUnsafe(text: string): Operation;
  $transaction(list: readonly unknown[]): Promise<unknown[]>;
  $transaction<Result>(work: (tx: Tx) => Promise<Result>): Promise<Result>;
}

export interface Prisma extends Tx {
  $extends(extension: object): Prisma;
  $disconnect(): Promise<void>;
}

interface Query {
  readonly args: object;
  readonly query: (args: object) => Operation;
}

const create = (client: Tx, id: number) => client.note.create({ data: { id } });
const around = (run: (query: Query) => unknown) => ({ query: { note: { $allOperations: run } } });

export const joinsHandlersTransaction = (connect: (url: string) => Promise<Prisma>): void => {
  describe('writes of a handler', () => {
    let services: Services;
    let prisma: Prisma;

    beforeEach(async function () {
      services = await Services.create(this);
      await services.pool.query('create table note (id integer primary key, text text)');
      prisma = await connect(services.url);
    });
    afterEach(async () => {
      await prisma.$disconnect();
      await services.close();
    });

    /** Handles one event, whose first attempt fails after `work`. */
    const handle = async (
      client: Prisma,
      work: (tx: Tx, attempt: number) => unknown,
      prepare?: (eventing: Eventing<Tx>) => void,
    ) => {
      const errors: string[] = [];
      const database = fromPrisma<Tx>(client);
      const onError = (error: unknown) => void errors.push(String(error));
      const eventing = createEventing({ service: 'notes', broker: 'memory', namespace: services.namespace, database, onError });
      prepare?.(eventing);
      eventing.on('note.requested', async (_, tx, { attempt }) => {
        await work(tx, attempt);
        if (attempt === 1) throw new Error('the first attempt fails');
      });
      await eventing.start();
      try {
        const event = { type: 'note.requested', subject: 'a', data: {}, extensions: { tenant: 'north' } };
        await database.transaction((tx) => eventing.publish(tx, event));
        await eventing.idle();
      } finally {
        await eventing.stop();
      }
      const { rows } = await services.pool.query<{ id: number }>('select id from note order by id');
      return { ids: rows.map(({ id }) => id), errors };
    };

    it('runs a list in its transaction, also with operations of the client itself', async () => {
      let results: unknown;
      const outcome = await handle(prisma, async (tx, attempt) => {
        await create(tx, 10 * attempt);
        results = await tx.$transaction([create(tx, 10 * attempt + 1), create(prisma, 10 * attempt + 2), tx.note.count()]);
        await tx.$transaction((nested) => nested.$transaction([create(nested, 10 * attempt + 3)]));
      });
      expect(outcome).to.deep.equal({ ids: [20, 21, 22, 23], errors: [] });
      expect(results).to.deep.equal([{ id: 21, text: null }, { id: 22, text: null }, 3]);
    });

    it('undoes a failed list, and nothing that ran beside it', async () => {
      let states: string[] = [];
      const outcome = await handle(prisma, async (tx) => {
        const settled = await Promise.allSettled([
          tx.$transaction([create(tx, 1), create(tx, 1)]),
          create(tx, 2),
          tx.$transaction([create(tx, 3), tx.note.update({ where: { id: 99 }, data: { text: 'missing' } })]),
          tx.$transaction([create(tx, 4)]),
          tx.$transaction([create(tx, 5), Promise.resolve()]),
          tx.$transaction(async (nested) => create(nested, 6)),
        ]);
        states = settled.map(({ status }) => status);
      });
      expect(outcome).to.deep.equal({ ids: [2, 4, 6], errors: [] });
      expect(states.join(' ')).to.equal('rejected fulfilled rejected fulfilled rejected fulfilled');
    });

    it('writes no part of a list that the handler did not await', async () => {
      const lists: Promise<unknown>[] = [];
      const outcome = await handle(prisma, async (tx) => {
        await create(tx, 1);
        lists.push(tx.$transaction([create(tx, 2), create(tx, 3)]).catch(String));
        await new Promise((resolve) => setImmediate(resolve));
      });
      expect(outcome).to.deep.equal({ ids: [1], errors: [] });
      for (const error of await Promise.all(lists)) expect(error).to.include('TransactionRequiredError');
    });

    const escaping: Record<string, () => object> = {
      'puts each operation into a list of its own': () =>
        around(async ({ args, query }) => (await prisma.$transaction([prisma.$queryRawUnsafe('select 1'), query(args)]))[1]),
      'repeats each operation in another transaction': () =>
        around(({ args }) => prisma.$transaction(async (other) => other.note.create(args))),
    };
    for (const [title, extension] of Object.entries(escaping))
      it(`goes on, and reports once, with an extension that ${title}`, async () => {
        const { ids, errors } = await handle(prisma.$extends(extension()), create);
        expect(ids).to.deep.equal([1, 2]);
        expect(errors).to.have.length(1);
        expect(errors[0]).to.include("ran note.create outside the handler's transaction");
      });

    it('reports a method of an extension that writes through the client that it extends', async () => {
      const client = prisma.$extends({ model: { note: { add: async (id: number) => create(prisma, id) } } });
      const { errors } = await handle(client, (tx, attempt) => tx.note.add(attempt));
      expect(errors.join()).to.include('ran note.create outside');
    });

    it('reports neither an extension that stays in the transaction, nor a write that the handler makes outside on purpose', async () => {
      let current: Tx;
      const client = prisma.$extends(
        around(async ({ args, query }) => {
          await prisma.note.count();
          return (await current.$transaction([current.$executeRawUnsafe('select 1'), query(args)]))[1];
        }),
      );
      const outcome = await handle(client, async (tx, attempt) => {
        current = tx;
        await create(tx, attempt);
        await tx.$transaction([create(tx, 10 + attempt)]);
        await create(prisma, 20 + attempt);
      });
      expect(outcome).to.deep.equal({ ids: [2, 12, 21, 22], errors: [] });
    });

    it('sets the tenant as the guide says', async () => {
      const guide = await readFile(new URL('../../../../../docs/guides/library/tenants-and-logs.md', import.meta.url), 'utf8');
      const addMiddleware = compileFunction(/^```mjs\n([^]*?)^```$/m.exec(guide)?.[1] ?? '', ['eventing', 'PermanentError']);
      await services.pool.query(`alter table note add column tenant text default current_setting('app.tenant', true)`);
      const outcome = await handle(
        prisma,
        create,
        (eventing) => void Reflect.apply(addMiddleware, null, [eventing, PermanentError]),
      );
      expect(outcome).to.deep.equal({ ids: [2], errors: [] });
      expect((await services.pool.query('select tenant from note')).rows).to.deep.equal([{ tenant: 'north' }]);
    });
  });
};
