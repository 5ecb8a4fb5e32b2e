// With a wrong DATABASE_LAYOUT, DATABASE_PREFIX or `search_path`, a program would start an empty shop beside the real one, or take the live shop
// for a new one. So a shared database records its shop in `eventing.shared_shop`, and each start compares its settings with what exists.
import type { Environment } from '@ordermill/http-kit';
import pg from 'pg';
import { databaseNameOf, readPrefix } from '../config/databases.js';
import { createUnlessExists, OtherShop, type Queries } from './database-origin.js';

/** The tables that the built-in migrations create, so that a clash is found before the first of them runs. A test keeps the list complete. */
export const builtInTables: Readonly<Record<string, readonly string[]>> = {
  order: ['orders', 'order_changes', 'order_keys', 'order_keys_turn'],
  payment: [
    'payments',
    'earlier_payments_owner',
    'gateway_mode',
    'gateway_refusals',
    'gateway_sweeps',
    'order_references',
    'refund_notes',
    'unknown_payments',
    'simulated_charges',
    'simulated_checkouts',
    'simulated_refunds',
  ],
  voucher: ['vouchers', 'known_orders'],
  'event-store': ['archive', 'replays'],
  gateway: ['sessions', 'sign_ins', 'rate_limits'],
};

/** Services whose caller has named their database itself, as `startServices` does. The server's other databases do not matter to them. */
interface NamedByCaller {
  readonly services: readonly string[];
}

interface Contents {
  readonly hasSharedShop: boolean;
  /** Whether a service has migrated the database. */
  readonly hasService: boolean;
  /** Whether the server has the order service's own database. */
  readonly hasSeparateShop: boolean;
  /** Where new tables go. */
  readonly schema: string | null;
  readonly mayCreateTables: boolean | null;
  /** The tables and views in that schema. */
  readonly tables: readonly string[];
  /** The schemas in which a shared shop has run migrations. */
  readonly usedSchemas: readonly string[];
  /** Whether the `search_path` includes one of them. */
  readonly seesUsedSchema: boolean;
}

/** Throws `OtherShop` if a program that expects separate databases was given a shared one. */
export const refuseSharedDatabase = async (database: Queries, env: Environment, namedByCaller?: NamedByCaller): Promise<void> => {
  const { hasSharedShop, hasSeparateShop } = await readContents(database, env);
  if (!hasSharedShop) return;
  // A shop with separate databases keeps running if a second shop moves into the database that its URL names.
  if (hasSeparateShop && !namedByCaller) return;
  throw new OtherShop('The database in the URL holds a whole shop. Set DATABASE_LAYOUT=shared, or name another database');
};

/** Records the shop in a database that has none, and checks it. Call it before the migrations. Throws `OtherShop`. */
export const claimSharedDatabase = async (database: Queries, env: Environment, namedByCaller?: NamedByCaller): Promise<void> => {
  const contents = await readContents(database, env);
  if (!contents.hasSharedShop) {
    refuseSeparateShop(contents, env, namedByCaller);
    checkSchemaIsFree(contents, namedByCaller?.services ?? Object.keys(builtInTables));
    await createRecord(database, contents, env);
  }
  // This also checks a new record, because another shop may have been faster.
  await checkRecord(database, contents, readPrefix(env));
  await database.query({ text: assignShopId });
};

/**
 * `ordermill restore` tells shops apart by a random id. It is the table's comment, because adding a column would wait for a running
 * backup, and a second table would be unreadable to a role that makes backups.
 */
const assignShopId = `do $$ begin
  if exists (select from pg_class where oid = 'eventing.shared_shop'::regclass
             and obj_description(oid, 'pg_class') is null and pg_has_role(relowner, 'usage')) then
    execute format('comment on table eventing.shared_shop is %L', gen_random_uuid());
  end if;
end $$`;

const createRecord = async (database: Queries, contents: Contents, env: Environment): Promise<void> => {
  await createUnlessExists(database, 'create schema if not exists eventing');
  // Any role may read the table, because the console can have a role of its own.
  await createUnlessExists(
    database,
    `create table eventing.shared_shop (prefix text primary key, schema text not null);
     insert into eventing.shared_shop values (${pg.escapeLiteral(readPrefix(env))}, ${pg.escapeLiteral(contents.schema ?? '')});
     grant select on eventing.shared_shop to public`,
  );
};

/** Resolves with true if the database holds this shop, and with false if it is free for one. Otherwise, throws `OtherShop`. */
export const checkSharedDatabase = async (database: Queries, env: Environment): Promise<boolean> => {
  const contents = await readContents(database, env);
  if (contents.hasSharedShop) await checkRecord(database, contents, readPrefix(env));
  else refuseSeparateShop(contents, env);
  return contents.hasSharedShop;
};

/** For a program that only reads. Throws `OtherShop` if the database is shared, and the role would look for its tables in another schema. */
export const isSharedDatabase = async (database: Queries): Promise<boolean> => {
  const contents = await readContents(database, {});
  if (contents.hasSharedShop) await checkRecord(database, contents);
  return contents.hasSharedShop;
};

const refuseSeparateShop = ({ hasSeparateShop, hasService }: Contents, env: Environment, namedByCaller?: NamedByCaller): void => {
  if (hasSeparateShop && !namedByCaller)
    throw new OtherShop(
      `DATABASE_LAYOUT is shared, but this server has a shop with separate databases, such as "${databaseNameOf('order', env)}", and ` +
        'the setting moves no data. Set DATABASE_LAYOUT=separate to keep that shop. For a second shop, set DATABASE_PREFIX to a name of its own',
    );
  if (hasService)
    throw new OtherShop(
      'DATABASE_LAYOUT is shared, but the database in the URL belongs to one service of a shop with separate databases, and the setting ' +
        'moves no data. Set DATABASE_LAYOUT=separate to keep that shop, or name another database',
    );
};

const checkRecord = async (database: Queries, contents: Contents, prefix?: string): Promise<void> => {
  const [recorded] = await database.query<{ prefix: string; schema: string }>({
    text: 'select prefix, schema from eventing.shared_shop',
  });
  // During a restore, the table exists before its row.
  if (!recorded) throw new OtherShop('The table eventing.shared_shop is empty. If the database is being restored, wait for that');
  if (prefix !== undefined && recorded.prefix !== prefix)
    throw new OtherShop(
      `DATABASE_PREFIX is "${prefix}", but the database in the URL holds the shop "${recorded.prefix}". With DATABASE_LAYOUT=shared, ` +
        `a second shop needs a database of its own. If this is the same shop, or a copy of it, set DATABASE_PREFIX=${recorded.prefix}`,
    );
  checkSchema(recorded.schema, contents);
};

/** Behind a pooler, a first start of 0.8.0 could record one schema and create its tables in another. */
const checkSchema = (recorded: string, { schema, hasService, usedSchemas, seesUsedSchema }: Contents): void => {
  // Before the first migration, tables of migrations can only be the remains of an earlier shop.
  if (schema === recorded && (seesUsedSchema || !hasService)) return;
  if (usedSchemas.length === 1 && usedSchemas[0] === recorded)
    throw new OtherShop(
      `The shop's tables are in the schema "${recorded}", but the search_path of the role does not begin with it. Run this as ` +
        `that role: alter role current_user set search_path = ${pg.escapeIdentifier(recorded)}`,
    );
  const tables = usedSchemas.length === 0 ? 'no tables yet' : `tables in "${usedSchemas.join('" and "')}"`;
  throw new OtherShop(
    `The shop has recorded the schema "${recorded}", but it has ${tables}, and the search_path of the role begins with ` +
      `"${schema ?? ''}". To repair the shop, see tools/releases/0.8.0/upgrading.md#a-shop-that-080-left-half-started`,
  );
};

/** Checks before anything is created, because the shop cannot change its schema after the first migration. */
const checkSchemaIsFree = ({ schema, mayCreateTables, tables }: Contents, services: readonly string[]): void => {
  const advice =
    "To give the shop a schema of its own, run this as the shop's role: create schema shop; alter role current_user set search_path = shop";
  if (schema === null) throw new OtherShop(`No schema in the search_path of the role exists. ${advice}`);
  if (!mayCreateTables) throw new OtherShop(`The role may not create tables in the schema "${schema}". ${advice}`);
  const needed = Object.entries(builtInTables).flatMap(([service, names]) => (services.includes(service) ? names : []));
  const taken = needed.filter((name) => tables.includes(name));
  if (taken.length > 0)
    throw new OtherShop(`The schema "${schema}" already has tables whose names the shop needs: ${taken.join(', ')}. ${advice}`);
};

/** Reads only the catalog, which needs no rights, and in one statement, because another program may be making its first start. */
const readContents = async (database: Queries, env: Environment): Promise<Contents> => {
  const [contents] = await database.query<Contents>({
    text: `select exists (select from pg_tables where schemaname = 'eventing' and tablename = 'shared_shop') as "hasSharedShop",
             exists (select from pg_tables where schemaname = 'eventing' and tablename = 'answers') as "hasService",
             exists (select from pg_database where datname = $1) as "hasSeparateShop",
             current_schema() as schema,
             has_schema_privilege(current_schema(), 'create') as "mayCreateTables",
             array(select relname::text from pg_class join pg_namespace on pg_namespace.oid = relnamespace
                   where nspname = current_schema() and relkind in ('r', 'p', 'v', 'm', 'f')) as tables,
             array(select distinct schemaname::text from pg_tables where starts_with(tablename, 'ordermill_migrations') order by 1) as "usedSchemas",
             exists (select from pg_tables where starts_with(tablename, 'ordermill_migrations') and schemaname = any(current_schemas(false)))
               as "seesUsedSchema"`,
    values: [databaseNameOf('order', env)],
  });
  if (!contents) throw new Error('a SELECT without FROM returned no row');
  return contents;
};
