// Some hosts grant each new table in `public` to the anonymous role of their HTTP API, which would publish the shop's orders and sessions.
import type { Database } from '@ordermill/eventing/event-sourcing';
import { type Environment, readEnvironment } from '@ordermill/http-kit';
import { shopDatabaseSettings } from '../config/databases.js';
import { builtInTables } from './database-layout.js';
import { OtherShop, type Queries } from './database-origin.js';

/** Roles that have privileges on the shop's tables, or would get them on new ones. */
export interface Exposure {
  readonly roles: readonly string[];
  /** The statements that take these privileges away. */
  readonly revokes: string;
}

/**
 * A privilege counts only if a role can use it: that role needs the right to use the schema, and is neither the current one nor the
 * owner of the tables. PostgreSQL counts superusers as members of the owner. Reads only the catalog, which needs no rights.
 * A privilege on a column counts as one on its table, and `revoke all` on the table ends it too.
 * The tables that record migrations count too, because a role that empties one keeps the shop from starting. In a shared database they are named
 * `ordermill_migrations…`, so a table `migrations` there is the host application's. The shop itself lets every role read `ordermill_origin`
 * and `eventing.shared_shop`.
 */
const exposureQuery = `
  with tables as (
    select pg_class.oid, relname, relowner, relacl, relnamespace, nspname from pg_class join pg_namespace on pg_namespace.oid = relnamespace
    where relkind = 'r' and (nspname = 'eventing'
      or nspname = current_schema() and (relname = any($1) or relname ~ '^ordermill_(migrations|origin$)')
        and (relname <> 'migrations' or to_regclass('ordermill_migrations') is null))),
  shop as (
    select coalesce((select relowner from tables where (nspname, relname) = ('eventing', 'event_log')),
                    (select oid from pg_roles where rolname = current_user)) as owner,
           (select oid from pg_namespace where nspname = current_schema()) as namespace),
  grants as (
    select grantee, namespace,
           format('alter default privileges for role %s %srevoke all on tables', owner::regrole,
                  case when defaclnamespace <> 0 then format('in schema %I ', current_schema()) end) as statement
    from shop, pg_default_acl, aclexplode(defaclacl)
    where defaclrole = owner and defaclobjtype = 'r' and defaclnamespace in (0, namespace)
    union
    select grantee, relnamespace, 'revoke all on ' || case when nspname = 'eventing' then 'all tables in schema eventing' else
             string_agg(distinct format('%I.%I', nspname, relname), ', ') end
    from tables, lateral (select relacl union all select attacl from pg_attribute where attrelid = tables.oid and not attisdropped) lists (acl),
         aclexplode(acl)
    where not (relname in ('ordermill_origin', 'shared_shop') and grantee = 0 and privilege_type = 'SELECT')
    group by grantee, relnamespace, nspname),
  exposed as (
    select coalesce(rolname::text, 'public') as role, statement
    from shop, grants left join pg_roles on pg_roles.oid = grantee
    where exists (select from pg_roles other
                  where (grantee = 0 or pg_has_role(other.oid, grantee, 'member')) and not pg_has_role(other.oid, owner, 'member')
                    and other.rolname not in (current_user, 'pg_read_all_data', 'pg_write_all_data')
                    and has_schema_privilege(other.oid, grants.namespace, 'usage')))
  select array_agg(role order by role) as roles, format('%s from %s', statement, string_agg(quote_ident(role), ', ' order by role)) as statement
  from exposed where role <> all($2) group by statement order by statement`;

const findExposure = async (
  database: Queries,
  tables: readonly string[],
  allowed: readonly string[],
): Promise<Exposure | undefined> => {
  const rows = await database.query<{ roles: string[]; statement: string }>({ text: exposureQuery, values: [tables, allowed] });
  if (rows.length === 0) return undefined;
  return { roles: [...new Set(rows.flatMap(({ roles }) => roles))], revokes: rows.map(({ statement }) => statement).join('; ') };
};

/** For an existing shop. Undefined if no roles but the `allowed` ones can use the tables of the built-in services, or would get new tables. */
export const readExposure = (database: Queries, allowed: readonly string[]): Promise<Exposure | undefined> =>
  findExposure(database, [...Object.values(builtInTables).flat(), 'migrations'], allowed);

/** Throws `OtherShop` at a first start, if other roles would get the new tables. A shop that already runs is never stopped for this. */
export const refuseExposedSchema = async (database: Database, env: Environment): Promise<void> => {
  // A host application may have a list named `migrations` too, so that alone is no sign of a shop.
  const [place] = await database.query<{ hasShop: boolean; name: string; schema: string }>({
    text: `select to_regclass($1) is not null and exists (select from pg_tables where schemaname = 'eventing' or tablename = any($2)) as "hasShop",
             quote_ident(current_database()) as name, current_schema() as schema`,
    values: [database.isShared ? 'ordermill_migrations' : 'migrations', builtInTables[database.service] ?? []],
  });
  if (!place || place.hasShop) return;
  const exposure = await findExposure(database, [], readEnvironment(env, shopDatabaseSettings).DATABASE_ALLOWED_ROLES ?? []);
  if (!exposure) return;
  throw new OtherShop(
    [
      `The database ${place.name} grants new tables in the schema "${place.schema}" to ${exposure.roles.join(', ')}, which would expose ` +
        "the shop's data. To give the shop a private schema, run this there as the shop's role:",
      `  create schema shop; alter role current_user in database ${place.name} set search_path = shop`,
      `Or end these grants: ${exposure.revokes}`,
      `If these roles should have access, set DATABASE_ALLOWED_ROLES=${exposure.roles.join(',')}`,
    ].join('\n'),
  );
};
