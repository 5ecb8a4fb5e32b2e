import type { Queryable, Statement } from '../../core/database-client.js';
import { firstRows, statementOf } from '../../postgres/sql.js';
import { type Filter, hasSubject, isMatch } from './erase-filter.js';
import type { Target } from './erase-tables.js';

/** SQL: keeps the console from reporting the events in `deleted` as lost, because sending them again would undo the erasure. */
export const noteErased = `insert into eventing.erased_events (consumer, event_id)
  select consumer, event_id from deleted where event_id is not null order by event_id, consumer on conflict do nothing`;

export const rowsPerStep = 2_000;

/** The rows that one statement has found and deleted. */
export type Step = Readonly<Record<'deleted' | 'matching', number | string>>;

type Action = 'delete' | 'count';

/** Deletes or only counts the matching rows of each table, in steps that follow its primary key. */
export async function* sweepTables(
  database: Queryable,
  targets: readonly Target[],
  filter: Filter,
  action: Action,
): AsyncGenerator<Step> {
  for (const target of targets) {
    if (filter.extensions !== undefined && !target.hasExtensions) continue;
    let lastKey: readonly string[] | undefined;
    do {
      const [step] = await database.query<Step & { last: string | null }>(buildStep(target, filter, action, lastKey));
      if (step) yield step;
      lastKey = step?.last ? (JSON.parse(step.last) as readonly string[]) : undefined;
    } while (lastKey);
  }
}

/** The statement for the rows after the key `after`. Its column `last` is null at the end of the table. */
const buildStep = (target: Target, filter: Filter, action: Action, after: readonly string[] | undefined): Statement => {
  const { key, scope = 'true', hasSubjectIndex, release = 'true' } = target;
  const table = `eventing.${target.table}`;
  const columns = Object.keys(key);
  return statementOf((parameter) => {
    const values = after && Object.values(key).map((type, index) => `${parameter(after[index] ?? '')}::text::${type}`);
    const narrowed = hasSubjectIndex && filter.subject !== undefined ? `${scope} and ${hasSubject(filter, parameter)}` : 'true';
    const rows = `select ctid as place, ${columns.join()} from ${table}
                    where ${narrowed} and ${values ? `(${columns.join()}) > (${values.join()})` : 'true'} order by ${columns.join()}`;
    const matches = isMatch(target, filter, parameter);
    // `passed` holds this step's rows, whether they match or not. A matching row is deleted if it can be locked and `release` allows it.
    return `with passed as (${firstRows(rows, rowsPerStep)}),
              matching as (select ctid as place from ${table} where ctid = any (array(select place from passed)) and coalesce(${matches}, false)),
              locked as materialized (
                select ctid as place, * from ${table} where ${action === 'delete'} and ctid = any (array(select place from matching)) for update skip locked),
              deleted as (
                delete from ${table} where ctid = any (array(select place from locked ${target.table} where ${release}))
                returning ${target.owner} as consumer, ${target.isReceipt ? `case when ${target.isReceipt} then event_id end` : 'null::text'} as event_id),
              noted as (${noteErased})
              select (select count(*)::integer from matching) as matching, (select count(*)::integer from deleted) as deleted, (
                select json_build_array(${columns.map((column) => `${column}::text`).join()})::text
                from passed order by ${columns.map((column) => `passed.${column}`).join()} offset ${rowsPerStep - 1}) as last`;
  });
};
