// A rebuild fills only the columns of the view's entity. Any other column, such as one that a team has added, gets its default in every row.
import type { RebuildConnection } from './rebuild-connection.js';

interface OtherColumn {
  /** Quoted as an SQL identifier. */
  readonly name: string;
  /** An SQL expression of the column's type. */
  readonly defaultValue: string;
}

/** Lists the columns, apart from the `known` ones, whose values a rebuild would lose. It may read the whole table for each column that it checks. */
export const findLostColumns = async (
  client: RebuildConnection,
  table: string,
  known: readonly string[],
): Promise<readonly string[]> => {
  const { rows } = await client.query<OtherColumn>(selectOtherColumns, [table, known]);
  const lost: string[] = [];
  for (const column of rows) if (await hasOwnValues(client, table, column)) lost.push(column.name);
  return lost;
};

const selectOtherColumns = `
  select quote_ident(attname) as name,
         format('(%s)::%s', coalesce(pg_get_expr(adbin, adrelid), pg_get_expr(typdefaultbin, 0), 'null'),
                format_type(atttypid, atttypmod)) as "defaultValue"
  from pg_attribute
  join pg_type on pg_type.oid = atttypid
  left join pg_attrdef on adrelid = attrelid and adnum = attnum
  where attrelid = to_regclass($1) and attnum > 0 and not attisdropped and attgenerated = '' and attname <> all($2::text[])
  order by attnum`;

/** False if the column is null in every row, or has its default in every row. Values are compared as text, because types such as `json` have no `=`. */
const hasOwnValues = async (client: RebuildConnection, table: string, { name, defaultValue }: OtherColumn): Promise<boolean> => {
  const { rows } = await client.query(`
    select where exists (select from ${table} where ${name}::text is not null)
             and exists (select from ${table} where ${name}::text collate "C" is distinct from ${defaultValue}::text collate "C")`);
  return rows.length > 0;
};
