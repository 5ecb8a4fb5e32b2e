import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import sinon from 'sinon';
import { onDrizzle, onKnex, onPg, onTypeOrm } from '../support/client-services.js';
import type { Connect } from './attempts.js';
import { failureOf } from './loans.js';

const clients = { onPg, onTypeOrm, onKnex, onDrizzle } as unknown as Record<string, Connect>;

/** Replaces statements on every connection. `replace` gets the first word of each in lower case. */
const rewrite = (replace: (word: string) => string | undefined) => {
  const query = Reflect.get(pg.Client.prototype, 'query') as (...args: unknown[]) => never;
  sinon.replace(pg.Client.prototype, 'query', function (this: pg.Client, input: string | { text?: string }, ...rest: unknown[]) {
    const text = typeof input === 'string' ? input : (input.text ?? '');
    return query.call(this, replace(/^\w*/.exec(text)?.[0].toLowerCase() ?? '') ?? input, ...rest);
  } as never);
};

/** As in such tools, a COMMIT or ROLLBACK too many ends the outer transaction. */
const useSavepoints = () => {
  let depth = 0;
  rewrite((word) => {
    if (word === 'begin' || word === 'start') return `savepoint level_${++depth}`;
    if (word === 'commit' && depth > 0) return `release level_${depth--}`;
    if (word === 'rollback' && depth > 0) return `rollback to level_${depth--}`;
    return undefined;
  });
};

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
      useSavepoints();
      await service.database.transaction(async (tx) => void (await service.run(tx, 'insert into note values (2)')));
      expect(await notes()).to.deep.equal([1, 2]);
      expect(await insertAndFail(3)).to.have.property('message', 'declined');
      expect(await notes()).to.deep.equal([1, 2]);
    });

    it('loses its connection if it fails and the server never gets its ROLLBACK', async () => {
      rewrite((word) => (word === 'rollback' ? 'select 1' : undefined));
      expect(await insertAndFail(1)).to.have.property('message', 'declined');
      expect(await notes()).to.deep.equal([]);
    });
  });
