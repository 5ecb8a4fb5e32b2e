import { toRecords, upsertRows } from '@ordermill/eventing/internal';
import pg from 'pg';
import type { EntityMetadata } from 'typeorm';
import type { RebuildConnection } from './rebuild-connection.js';

/** A copy of the table of a view, filled by a rebuild until it replaces the live table. */
export class ShadowTable {
  readonly live: string;
  readonly name: string;

  constructor(
    private readonly client: RebuildConnection,
    private readonly view: EntityMetadata,
  ) {
    const schema = view.schema === undefined ? '' : `${pg.escapeIdentifier(view.schema)}.`;
    this.live = schema + pg.escapeIdentifier(view.tableName);
    this.name = schema + pg.escapeIdentifier(`${view.tableName}_rebuild`);
  }

  /** Triggers, foreign keys and other objects that a copy of the live table would lose. */
  async obstacles(): Promise<readonly string[]> {
    const { rows } = await this.client.query<{ attachment: string }>(attachmentsOf('$1'), [this.live]);
    return rows.map(({ attachment }) => attachment);
  }

  /** Creates an empty copy. */
  async create(): Promise<void> {
    await this.drop();
    await this.client.query(`create table ${this.name} (like ${this.live} including all)`);
    const { rows } = await this.client.query<{ statement: string }>(copiedProperties('$1', '$2::text'), [this.live, this.name]);
    for (const { statement } of rows) await this.client.query(statement);
  }

  async drop(): Promise<void> {
    await this.client.query(`drop table if exists ${this.name}`);
  }

  /** Whether the copy exists and no migration has changed the live table since. */
  async fits(): Promise<boolean> {
    const text = `select to_regclass($2) is not null and ${shapeOf('$1')} = ${shapeOf('$2')} as fits`;
    const { rows } = await this.client.query<{ fits: boolean | null }>(text, [this.live, this.name]);
    return rows[0]?.fits ?? false;
  }

  async analyze(): Promise<void> {
    await this.client.query(`analyze ${this.name}`);
  }

  /** SQL that stores rows, with the value of its only parameter. */
  put(rows: readonly object[]): { readonly text: string; readonly value: string } {
    return { text: upsertRows(this.view, '$1::jsonb', this.name), value: JSON.stringify(toRecords(this.view, rows)) };
  }

  /** Locks the live table until the transaction ends; rejects with 55P03 when another transaction holds it for long. */
  async lockLive(): Promise<void> {
    await this.client.query(`set local lock_timeout = '${longestWaitMs}ms'`);
    await this.client.query(`lock table ${this.live} in access exclusive mode`);
  }

  /** Needs the lock of `lockLive`. */
  async replaceLive(): Promise<void> {
    const { rows } = await this.client.query<{ name: string; other: string }>(pairedIndexes('$1', '$2'), [this.live, this.name]);
    const schema = this.view.schema === undefined ? '' : `${pg.escapeIdentifier(this.view.schema)}.`;
    const renames = rows.map(
      ({ name, other }) => `alter index ${schema}${pg.escapeIdentifier(other)} rename to ${pg.escapeIdentifier(name)}`,
    );
    const { live, name } = this;
    const rename = `alter table ${name} rename to ${pg.escapeIdentifier(this.view.tableName)}`;
    await this.client.query([`drop table ${live}`, rename, ...renames].join('; '));
  }
}

// All later transactions wait behind this lock.
const longestWaitMs = 100;

/** SQL: columns, indexes and checks of a table without their names, so that they are equal for a table and its copy. */
const shapeOf = (table: string): string => `
  jsonb_build_array(
    (select jsonb_agg(jsonb_build_array(attname, format_type(atttypid, atttypmod), attnotnull, attgenerated, pg_get_expr(adbin, adrelid))
                      order by attname)
     from pg_attribute left join pg_attrdef on adrelid = attrelid and adnum = attnum
     where attrelid = to_regclass(${table}) and attnum > 0 and not attisdropped),
    (select jsonb_agg(definition order by definition) from (${indexesOf(table)}) indexes),
    (select jsonb_agg(pg_get_constraintdef(oid) order by pg_get_constraintdef(oid))
     from pg_constraint where conrelid = to_regclass(${table}) and contype = 'c'))`;

const indexesOf = (table: string): string => `
  select relname as name, jsonb_build_array(indisprimary, indisunique, substring(pg_get_indexdef(indexrelid) from ' USING .*')) as definition
  from pg_index join pg_class on pg_class.oid = indexrelid where indrelid = to_regclass(${table})`;

/** SQL: the names of indexes of two tables, paired by their definitions. */
const pairedIndexes = (one: string, other: string): string => {
  const numbered = (table: string): string =>
    `select *, row_number() over (partition by definition order by name) as number from (${indexesOf(table)}) indexes`;
  return `select a.name as name, b.name as other from (${numbered(one)}) a join (${numbered(other)}) b using (definition, number)`;
};

/** SQL: objects that depend on a table and would be dropped with it. */
const attachmentsOf = (table: string): string => `
  select 'trigger ' || tgname as attachment from pg_trigger where tgrelid = to_regclass(${table}) and not tgisinternal
  union all
  select 'foreign key ' || conname from pg_constraint where contype = 'f' and to_regclass(${table}) in (conrelid, confrelid)
  union all
  select 'policy ' || polname from pg_policy where polrelid = to_regclass(${table})
  union all
  select 'sequence ' || pg_class.relname from pg_depend join pg_class on pg_class.oid = objid and relkind = 'S'
  where classid = 'pg_class'::regclass and refclassid = 'pg_class'::regclass and refobjid = to_regclass(${table})
  union all
  select distinct 'view ' || ev_class::regclass from pg_depend join pg_rewrite on pg_rewrite.oid = objid
  where classid = 'pg_rewrite'::regclass and refclassid = 'pg_class'::regclass and refobjid = to_regclass(${table})`;

/** SQL: statements that copy privileges and storage options from one table to another. */
const copiedProperties = (from: string, to: string): string => `
  select format('grant %s on table %s to %s%s', privilege_type, ${to}, case grantee when 0 then 'public' else grantee::regrole::text end,
                case when is_grantable then ' with grant option' else '' end) as statement
  from pg_class cross join lateral aclexplode(relacl)
  where pg_class.oid = to_regclass(${from})
  union all
  select format('grant %s (%I) on table %s to %s%s', privilege_type, attname, ${to}, case grantee when 0 then 'public' else grantee::regrole::text end,
                case when is_grantable then ' with grant option' else '' end)
  from pg_attribute cross join lateral aclexplode(attacl)
  where attrelid = to_regclass(${from}) and not attisdropped
  union all
  select format('alter table %s set (%s)', ${to}, array_to_string(reloptions, ', '))
  from pg_class where oid = to_regclass(${from}) and reloptions is not null`;
