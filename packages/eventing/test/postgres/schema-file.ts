import { readFile } from 'node:fs/promises';
import type pg from 'pg';
import { sqlFiles } from '../../src/postgres/functions/embedded.js';
import { schemaVersions } from '../../src/postgres/schema.js';

// Writes the text of schema.sql from the catalogs of a migrated database. The output of pg_dump would differ between versions of PostgreSQL.

const header = `-- The schema eventing at version ${schemaVersions.length}, for reading. To create or update it, run: npx @ordermill/eventing migrate
--
-- This file is generated from a migrated database, and its comments come from docs/reference/tables-and-headers.md. To regenerate it, run:
-- UPDATE_SCHEMA=true npx mocha packages/eventing/test/postgres/schema.int.spec.ts --grep schema.sql`;

interface Relation {
  readonly name: string;
  readonly isType: boolean;
  /** Its columns, and then its constraints. */
  readonly parts: readonly string[];
  readonly options: readonly string[] | null;
  readonly indexes: readonly string[];
  readonly triggers: readonly string[];
}

const selectRelations = `
  select 'eventing.' || relname as name, relkind = 'c' as "isType", reloptions as options,
    array(
      select concat_ws(' ', attname, format_type(atttypid, atttypmod), case when attnotnull then 'not null' end,
        'default ' || pg_get_expr(adbin, adrelid), case when attidentity = 'a' then 'generated always as identity' end)
      from pg_attribute left join pg_attrdef on adrelid = attrelid and adnum = attnum
      where attrelid = class.oid and attnum > 0 and not attisdropped order by attnum)
    || array(
      select format('constraint %s %s', conname, pg_get_constraintdef(oid)) from pg_constraint
      where conrelid = class.oid and contype not in ('n', 't') order by conname) as parts,
    array(
      select pg_get_indexdef(indexrelid) from pg_index
      where indrelid = class.oid and not exists (select from pg_constraint where conindid = indexrelid)
      order by indexrelid::regclass::text collate "C") as indexes,
    array(select pg_get_triggerdef(oid) from pg_trigger where tgrelid = class.oid and not tgisinternal order by tgname) as triggers
  from pg_class class where relnamespace = 'eventing'::regnamespace and relkind in ('r', 'c') order by oid`;

export const describeSchema = async (client: pg.PoolClient): Promise<string> => {
  await client.query(`set timezone = 'UTC'`);
  const { rows: relations } = await client.query<Relation>(selectRelations);
  const comments = await readComments();
  const order = [...comments.keys()];
  const types = relations.filter(({ isType }) => isType);
  const tables = relations.filter(({ isType }) => !isType).toSorted((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
  const functionFiles = Object.keys(sqlFiles).filter((path) => path.startsWith('functions/'));
  const sections = [
    header,
    'create schema eventing;',
    ...tables.map((table) => describeTable(table, comments.get(table.name))),
    '-- The arguments and results of the functions.',
    ...types.map(({ name, parts }) => tidy(`create type ${name} as (\n  ${parts.join(',\n  ')}\n);`)),
    [
      '-- The functions have files of their own, which psql includes here.',
      ...functionFiles.map((path) => `\\ir src/postgres/${path}`),
    ].join('\n'),
    ...tables.flatMap(({ triggers }) => triggers).map((trigger) => tidy(`${trigger.replace(/ (WHEN|EXECUTE) /g, '\n  $1 ')};`)),
    `insert into eventing.schema_versions (version) select generate_series(1, ${schemaVersions.length});`,
  ];
  return `${sections.join('\n\n')}\n`;
};

const readComments = async (): Promise<ReadonlyMap<string, string>> => {
  const page = await readFile(new URL('../../../../../docs/reference/tables-and-headers.md', import.meta.url), 'utf8');
  const rows = page.matchAll(/^\| `(eventing\.\w+)` +\| (.+?) +\|$/gm);
  return new Map([...rows].map(([, name = '', comment = '']) => [name, comment]));
};

const describeTable = ({ name, parts, options, indexes }: Relation, comment: string | undefined): string => {
  if (comment === undefined) throw new Error(`Describe ${name} in docs/reference/tables-and-headers.md`);
  const commentLines = `${comment}.`.replaceAll(/(.{1,140})(?: |$)/g, '-- $1\n');
  const storage = options ? ` with (${options.join(', ')})` : '';
  const statements = [`create table ${name} (\n  ${parts.join(',\n  ')}\n)${storage}`, ...indexes];
  return commentLines + tidy(`${statements.join(';\n')};`);
};

/** Writes SQL as the rest of the library does. */
const tidy = (sql: string): string =>
  sql
    .replaceAll(/'[^']*'|[A-Z]+/g, (text) => (text.startsWith("'") ? text : text.toLowerCase()))
    .replaceAll('timestamp with time zone', 'timestamptz')
    .replaceAll('double precision', 'float8')
    .replaceAll(' using btree', '');
