import { expect } from 'chai';
import { schemaVersions } from '../../src/postgres/schema.js';
import { withServices } from '../features/jobs/support.js';
import type { Services } from '../support/services.js';

const version10 = schemaVersions[9]?.join(';\n') ?? '';

const readOptions = async ({ pool }: Services): Promise<unknown> =>
  (await pool.query<{ reloptions: unknown }>(`select reloptions from pg_class where oid = 'eventing.jobs'::regclass`)).rows[0]
    ?.reloptions;

/** Applies version 10 again while another transaction holds a lock on the table. */
const migrateBeside = async ({ pool, database }: Services, lockMode: string): Promise<void> => {
  await pool.query('alter table eventing.jobs reset (fillfactor)');
  await database.transaction(async (tx) => {
    await tx.query(`lock table eventing.jobs in ${lockMode} mode`);
    await pool.query(version10);
  });
};

describe('The fillfactor of the jobs', () => {
  it(
    'lets a whole backlog be claimed without new index entries',
    withServices(async ({ pool, database }) => {
      await pool.query(`insert into eventing.jobs (consumer, event_id, type, subject, body, envelope)
      select 'shop.work', n, 'thing.made', n, convert_to(repeat('x', 300), 'UTF8'), '{}' from generate_series(1, 200) n`);
      const { rows } = await database.transaction(async (tx) => {
        await tx.query('update eventing.jobs set claim = gen_random_uuid(), claimed_until = now()');
        return tx.query(
          `select n_tup_hot_upd::integer as hot from pg_stat_xact_user_tables where relid = 'eventing.jobs'::regclass`,
        );
      });
      expect(rows).to.deep.equal([{ hot: 200 }]);
    }),
  );

  it(
    'is set beside a transaction that writes jobs',
    withServices(async (services) => {
      await migrateBeside(services, 'row exclusive');
      expect(await readOptions(services)).to.deep.equal(['fillfactor=45']);
    }),
  );

  it(
    'stays as an operator has set it',
    withServices(async (services) => {
      await services.pool.query(`alter table eventing.jobs set (fillfactor = 100); ${version10}`);
      expect(await readOptions(services)).to.deep.equal(['fillfactor=100']);
    }),
  );

  it(
    'does not fail the migration during a long VACUUM',
    withServices(async (services) => {
      await migrateBeside(services, 'share update exclusive');
      expect(await readOptions(services)).to.equal(null);
    }),
  );

  it(
    'does not fail the migration of a role that does not own the table',
    withServices(async (services) => {
      const role = services.namespace;
      await services.pool.query(`alter table eventing.jobs reset (fillfactor);
      create role ${role}; grant all on schema eventing to ${role}; set local role ${role}; ${version10}`);
      expect(await readOptions(services)).to.equal(null);
    }),
  );
});
