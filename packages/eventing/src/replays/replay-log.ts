import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import { readMark } from '../outbox/log-mark.js';
import { edgeAfter, pageAt, rowsAfter } from '../outbox/log-scan.js';
import { type EventRow, toCloudEvent } from '../outbox/outbox.js';
import { isoTextOf, type Parameter, statementOf } from '../postgres/sql.js';
import { deletedUntilOf, type ReplayPlan } from './replay-rows.js';

// Finds the events of a replay in the log. Each statement scans a limited number of rows.

type Selection = Pick<ReplayPlan, 'service' | 'types' | 'since'>;
type Survey = { -readonly [Name in Exclude<keyof ReplayPlan, 'to' | 'inboxMs'>]: ReplayPlan[Name] };

interface SurveyRow extends Record<'first' | 'last' | 'oldest' | 'edge' | 'deleted', string | null> {
  readonly count: number | string;
}

/** Counts the events that are committed now, and finds their first and last position. */
export const surveyLog = async (database: Queryable, selection: Selection): Promise<Survey> => {
  const { newest } = await readMark(database);
  const plan: Survey = { ...selection, total: 0, oldest: null, deletedUntil: null, position: '0', last: '0' };
  for (let after: string | null = '0'; after !== null && (after === '0' || BigInt(after) < BigInt(newest));) {
    const from: string = after;
    const [row] = await database.query<SurveyRow>(
      statementOf((parameter) => {
        const position = parameter(from);
        const deleted = deletedUntilOf(
          `${parameter(selection.service)}::text`,
          `${parameter(selection.since)}::text::timestamptz`,
        );
        return `select count(*)::integer as count, (min(position) - 1)::text as first, max(position)::text as last,
                  ${isoTextOf('min(time)')} as oldest, ${edgeAfter(position)}::text as edge, ${isoTextOf(deleted)} as deleted
                from ${rowsAfter(position)} where ${isSelected(selection, newest, parameter)}`;
      }),
    );
    if (!row) break;
    if (plan.total === 0) plan.position = row.first ?? '0';
    if (row.oldest !== null && (plan.oldest === null || row.oldest < plan.oldest)) plan.oldest = row.oldest;
    plan.total += Number(row.count);
    plan.last = row.last ?? plan.last;
    plan.deletedUntil = row.deleted;
    after = row.edge;
  }
  return plan;
};

export interface ReplayPage {
  readonly entries: readonly { readonly position: string; readonly event: CloudEvent }[];
  /** Read the next page after this position. */
  readonly reached: string;
}

/** Reads at most `limit` events and about 1 MiB. A page can be empty although more events follow. */
export const readReplayPage = async (
  database: Queryable,
  plan: ReplayPlan,
  after: string,
  limit: number,
): Promise<ReplayPage> => {
  const rows = await database.query<EventRow & Record<'position' | 'edge', string | null>>(
    statementOf((parameter) => {
      const position = parameter(after);
      return `select case when cardinality(positions) = 0 then ${edgeAfter(position)}::text end as edge, entry.*
              from (select array(
                select position from ${rowsAfter(position)} where ${isSelected(plan, plan.last, parameter)}
                order by position limit ${parameter(limit)}::integer) as positions offset 0) page
              left join lateral (${pageAt('positions')}) entry on true order by entry.position::bigint`;
    }),
  );
  const entries = rows.flatMap((row) => (row.position === null ? [] : { position: row.position, event: toCloudEvent(row) }));
  return { entries, reached: entries.at(-1)?.position ?? rows[0]?.edge ?? plan.last };
};

/** SQL. `coalesce` keeps the planner on the index of the positions. */
const isSelected = ({ service, types, since }: Selection, last: string, parameter: Parameter): string =>
  `coalesce(position <= ${parameter(last)}::text::bigint and service = ${parameter(service)}::text and not internal
     and time >= (select ${parameter(since)}::text::timestamptz) and '.' || type ~ ${parameter(expressionOf(types))}::text, false)`;

const wildcards = new Map([
  ['*', '[.][^.]*'],
  ['#', '([.][^.]*)*'],
]);

/** A regular expression for a dot and a type that matches one of these topic patterns. */
const expressionOf = (patterns: readonly string[]): string => {
  const ofWord = (word: string): string => wildcards.get(word) ?? `[.]${word.replaceAll(/[$()*+?[\\\]^{|}]/g, '\\$&')}`;
  return `^(${patterns.map((pattern) => pattern.split('.').map(ofWord).join('')).join('|')})$`;
};
