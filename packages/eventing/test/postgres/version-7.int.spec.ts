import { expect } from 'chai';
import { schemaVersions } from '../../src/postgres/schema.js';
import { countOf, Services, writeEffect } from '../support/services.js';

describe('The migration to version 7', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL', { isMigrated: false });
    await services.pool.query(`create schema eventing;
      create table eventing.schema_versions (version integer primary key); insert into eventing.schema_versions select generate_series(1, 6)`);
    await services.pool.query(schemaVersions.slice(0, 6).flat().join(';'));
  });
  afterEach(() => services.close());

  /** Adds a job as 0.3.0 has sorted it. */
  const addSorted = (id: string) => {
    const group = id.charAt(0);
    const event = { specversion: '1.0', id, source: '/shop', type: 'thing.made', subject: id, tenant: group, data: { text: id } };
    return services.pool.query(
      `with job as (
         insert into eventing.jobs (consumer, event_id, type, subject, body, envelope, priority, group_key, source)
         values ('shop.work', $1, 'thing.made', $1, $2, '{}', 0, $3, '/shop') returning due)
       insert into eventing.lanes as known select 'shop.work', $3, 0, due from job
       on conflict (consumer, group_key, priority) do update set due = least(known.due, excluded.due)`,
      [id, Buffer.from(JSON.stringify({ ...event, time: new Date().toISOString() })), group],
    );
  };

  it('does not wait for a long handler, whichever tables its transaction has written', async () => {
    const handler = await services.pool.connect();
    try {
      // Only the library's own short statements write the two tables that are left out.
      const { rows } = await handler.query<{ name: string }>(
        `select 'eventing.' || tablename as name from pg_tables where schemaname = 'eventing' and tablename not in ('lanes', 'held_events')`,
      );
      await handler.query(`begin; lock table ${rows.map(({ name }) => name).join(', ')} in row exclusive mode`);
      // A dump reads this table too.
      await handler.query('select from eventing.lanes');
      await services.open().prepare();
      expect(await countOf(services, 'schema_versions where version = 7')).to.equal(1);
    } finally {
      handler.release(true);
    }
  });

  it('gives the new tables to a role that does not own the schema', async () => {
    const role = services.namespace;
    await services.pool.query(
      `create role ${role}; grant select, insert, update, delete on all tables in schema eventing to ${role}`,
    );
    await services.open().prepare();
    const { rows } = await services.pool.query(
      `select bool_and(has_table_privilege($1, name, 'update')) as may
       from unnest('{eventing.group_lanes, eventing.lane_cursors, eventing.group_rates}'::text[]) name`,
      [role],
    );
    expect(rows).to.deep.equal([{ may: true }]);
  });

  it('keeps the lanes of the jobs that 0.3.0 has sorted', async () => {
    for (const id of ['a1', 'a2', 'b1']) await addSorted(id);
    const shop = services.open();
    shop.consumer('work', { group: { by: 'tenant', concurrency: 1 } }).on('thing.made', writeEffect);
    await shop.start();
    expect(await services.effects(3)).to.have.members(['a1', 'a2', 'b1']);
  });
});
