import { readFile } from 'node:fs/promises';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { createEventing } from '../../src/index.js';

const guide = await readFile(new URL('../../../../../docs/guides/library/consumers.md', import.meta.url), 'utf8');

describe("The guide's SQL to retire a service", () => {
  let pool: pg.Pool;
  before(async () => {
    pool = new pg.Pool({ connectionString: await createEmptyDatabase() });
  });
  after(() => pool.end());

  const handleOneEvent = async (service: string) => {
    const database = fromPg(pool);
    const eventing = createEventing({ service, database, broker: 'postgres' });
    eventing.on(`${service}.sent`, () => Promise.resolve());
    await eventing.start();
    try {
      await database.transaction((tx) => eventing.publish(tx, { type: `${service}.sent`, subject: '1', data: {} }));
      await eventing.idle();
    } finally {
      await eventing.stop();
    }
  };

  /** Searches every table and column, so that it also finds rows that the guide's SQL does not know. */
  const findRows = async (service: string) => {
    const tables = await pool.query<{ tablename: string }>("select tablename from pg_tables where schemaname = 'eventing'");
    const found: string[] = [];
    for (const { tablename } of tables.rows) {
      const sql = `select t::text as row from eventing.${tablename} t where t::text ~ $1`;
      const { rows } = await pool.query<{ row: string }>(sql, [`\\m${service}\\M`]);
      found.push(...rows.map(({ row }) => `${tablename} ${row}`));
    }
    return found;
  };

  it('deletes the rows of that service, and none of a service with a similar name', async () => {
    await handleOneEvent('newsletter');
    await handleOneEvent('newsletters');
    const otherRows = await findRows('newsletters');
    expect(otherRows).to.have.length.above(0);
    expect(await findRows('newsletter')).to.have.length.above(0);

    await pool.query(/do \$\$[^]*?end \$\$;/.exec(guide)?.[0] ?? expect.fail('the guide has no such SQL'));

    expect(await findRows('newsletter')).to.deep.equal([]);
    expect(await findRows('newsletters')).to.have.members(otherRows);
  });
});
