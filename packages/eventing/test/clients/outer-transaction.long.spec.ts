import { expect } from 'chai';
import pg from 'pg';
import sinon from 'sinon';
import { createEmptyDatabase } from '../../src/testing/index.js';
import { onDrizzle, onKnex, onPg, onTypeOrm } from '../support/client-services.js';
import type { Connect } from './attempts.js';
import { failureOf } from './loans.js';

const clients = { onPg, onTypeOrm, onKnex, onDrizzle } as unknown as Record<string, Connect>;

/** Replaces the statements that begin with one of these words, on every connection. */
const rewrite = (replacements: Readonly<Record<string, string>>) => {
  const query = Reflect.get(pg.Client.prototype, 'query') as (...args: unknown[]) => never;
  sinon.replace(pg.Client.prototype, 'query', function (this: pg.Client, input: string | { text?: string }, ...rest: unknown[]) {
    const text = typeof input === 'string' ? input : (input.text ?? '');
    const replacement = replacements[/^\w*/.exec(text)?.[0].toLowerCase() ?? ''];
    return query.call(this, replacement ?? input, ...rest);
  } as never);
};

const beginSavepoint = 'savepoint of_test';
const savepoints = { begin: beginSavepoint, start: beginSavepoint, commit: 'release of_test', rollback: 'rollback to of_test' };

for (const [name, connect] of Object.entries(clients))
  describe(`A transaction whose statements a tool rewrites, ${name}`, () => {
    let service: Awaited<ReturnType<Connect>>;
    const notes = async () =>
      (await service.database.query<{ id: number }>({ text: 'select id from note order by id' })).map(({ id }) => id);
    const insertAndFail = (id: number) =>
      failureOf(
        service.database.transaction(async (tx) => {
          await service.run(tx, `insert into note values (${id})`);
          throw new Error('declined');
        }),
      );

    // The statements run one after another, so the pool gives them all the same connection.
    beforeEach(async () => {
      service = await connect(await createEmptyDatabase());
      await service.database.query({ text: 'create table note (id integer primary key)' });
    });
    afterEach(async () => {
      sinon.restore();
      await service.close();
    });

    it("keeps the test's own transaction open, if the tool turns the others into savepoints", async () => {
      await service.database.query({ text: 'begin' });
      await service.database.query({ text: 'insert into note values (1)' });
      rewrite(savepoints);
      await service.database.transaction(async (tx) => void (await service.run(tx, 'insert into note values (2)')));
      expect(await notes()).to.deep.equal([1, 2]);
      // The other clients send ROLLBACK themselves, and the adapter sends another if the connection is still in a transaction.
      if (name !== 'onPg') return;
      expect(await insertAndFail(3)).to.have.property('message', 'declined');
      expect(await notes()).to.deep.equal([1, 2]);
    });

    it('loses its connection if it fails and the server never gets its ROLLBACK', async () => {
      rewrite({ rollback: 'select 1' });
      expect(await insertAndFail(1)).to.have.property('message', 'declined');
      expect(await notes()).to.deep.equal([]);
    });
  });
