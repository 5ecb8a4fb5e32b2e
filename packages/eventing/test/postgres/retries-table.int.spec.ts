import { expect } from 'chai';
import { schemaVersions } from '../../src/postgres/schema.js';
import { withServices } from '../features/jobs/support.js';
import type { Services } from '../support/services.js';

const version11 = schemaVersions[10]?.join(';\n') ?? '';

const readAccess = async ({ pool }: Services, table: string): Promise<unknown> => {
  const { rows } = await pool.query(
    `select relrowsecurity, relforcerowsecurity,
       array(select grantee || privilege_type from aclexplode(coalesce(relacl, acldefault('r', relowner))) order by 1) as privileges,
       array(select row(policyname, permissive, roles, cmd, qual, with_check)::text from pg_policies where tablename = relname order by 1) as policies
     from pg_class where oid = $1::regclass`,
    [`eventing.${table}`],
  );
  return rows[0];
};

describe('The migration that adds eventing.retries', () => {
  it(
    'gives the table the access that the inbox has, whatever a host grants on new tables',
    withServices(async (services) => {
      const [anonymous, service, reader] = ['anonymous', 'Service', 'reader'].map((name) => `"${name} ${services.namespace}"`);
      await services.pool.query(`drop table eventing.retries;
        create role ${anonymous}; create role ${service}; create role ${reader};
        alter default privileges grant all on tables to ${anonymous}, ${reader}, public;
        grant select, insert, update, delete on eventing.inbox to ${service};
        grant select on eventing.inbox to ${reader};
        alter table eventing.inbox enable row level security, force row level security;
        create policy own on eventing.inbox to ${service}, ${reader} using (service like 'shop%') with check (service <> '');
        create policy "no timers" on eventing.inbox as restrictive for select using (source <> '/timers');
        ${version11}`);
      expect(await readAccess(services, 'retries')).to.deep.equal(await readAccess(services, 'inbox'));
    }),
  );

  it(
    'copies no policy if one of them does not fit',
    withServices(async (services) => {
      await services.pool.query(`drop table eventing.retries;
        alter table eventing.inbox enable row level security;
        create policy everything on eventing.inbox using (true);
        create policy "only first attempts" on eventing.inbox as restrictive using (tries = 1);
        ${version11}`);
      expect(await readAccess(services, 'retries')).to.deep.include({ relrowsecurity: true, policies: [] });
    }),
  );
});
