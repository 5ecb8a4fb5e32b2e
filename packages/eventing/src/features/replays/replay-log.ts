import type { Queryable } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import { readMark } from '../../outbox/log-mark.js';
import { edgeAfter, maxScanned, pageAt } from '../../outbox/log-scan.js';
import { type EventRow, toCloudEvent } from '../../outbox/outbox.js';
import { isoTextOf } from '../../postgres/sql.js';
import type { ReplayPlan } from './replay-rows.js';

// Finds the events of a replay in the log. Each statement scans a limited number of rows of all services after the position $1, and filters them
// afterwards. `edge` is the position at which that scan ends, or null if the log ends first. A limit is written as `(select n)`, which hides its
// value from the planner. That, and the `coalesce` around the filter, keep the planner on the index of the positions.
//
//   $1  The position after which to scan.    $4  The earliest time of an event.
//   $2  The last position to include.        $5  The regular expression for the types, from `expressionOf`.
//   $3  The service.                         $6  The most events in a page (only in `selectPage`).

type Selection = Pick<ReplayPlan, 'service' | 'types' | 'since'>;
type Survey = { -readonly [Name in Exclude<keyof ReplayPlan, 'to' | 'inboxMs'>]: ReplayPlan[Name] };

interface SurveyRow extends Record<'first' | 'last' | 'oldest' | 'edge' | 'deleted', string | null> {
  readonly count: number | string;
}

/** SQL. `first` is the position of the first selected event minus one, because a replay reads after a position. */
const selectSurvey = `
  with scanned as (
    select position, service, internal, time, type from eventing.event_log
    where position > $1::text::bigint order by position limit (select ${maxScanned}))
  select count(*)::integer as count, (min(position) - 1)::text as first, max(position)::text as last, ${isoTextOf('min(time)')} as oldest,
    ${edgeAfter('$1')}::text as edge,
    (select ${isoTextOf('until')} from eventing.deleted_events
     where service = $3::text and until >= $4::text::timestamptz) as deleted
  from scanned
  where coalesce(position <= $2::text::bigint and service = $3::text and not internal
    and time >= (select $4::text::timestamptz) and '.' || type ~ $5::text, false)`;

/** Counts the selected events that are committed now. In the result, `position` is just before the first of them, and `last` is at the last. */
export const surveyLog = async (database: Queryable, selection: Selection): Promise<Survey> => {
  const { newest } = await readMark(database);
  const plan: Survey = { ...selection, total: 0, oldest: null, deletedUntil: null, position: '0', last: '0' };
  // The first scan runs even if the log is empty, because it also reads `deletedUntil`.
  for (let after: string | null = '0'; after !== null && (after === '0' || BigInt(after) < BigInt(newest));) {
    const values: readonly string[] = [after, newest, selection.service, selection.since, expressionOf(selection.types)];
    const [row] = await database.query<SurveyRow>({ text: selectSurvey, values });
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

/** SQL. An empty page has one row, with only `edge`. `offset 0` makes PostgreSQL find the positions once. */
const selectPage = `
  with scanned as (
    select position, service, internal, time, type from eventing.event_log
    where position > $1::text::bigint order by position limit (select least(${maxScanned}, $2::text::bigint - $1::text::bigint))),
  page as (
    select array(
      select position from scanned
      where coalesce(position <= $2::text::bigint and service = $3::text and not internal
        and time >= (select $4::text::timestamptz) and '.' || type ~ $5::text, false)
      order by position limit $6::integer) as positions
    offset 0)
  select entry.*,
    case when cardinality(positions) = 0 then ${edgeAfter('$1')}::text end as edge
  from page left join lateral (${pageAt('positions')}) entry on true
  order by entry.position::bigint`;

/** Reads at most `limit` events and about 1 MiB. A page can be empty although more events follow. */
export const readReplayPage = async (
  database: Queryable,
  plan: ReplayPlan,
  after: string,
  limit: number,
): Promise<ReplayPage> => {
  const rows = await database.query<EventRow & Record<'position' | 'edge', string | null>>({
    text: selectPage,
    values: [after, plan.last, plan.service, plan.since, expressionOf(plan.types), limit],
  });
  const entries = rows.flatMap((row) => (row.position === null ? [] : { position: row.position, event: toCloudEvent(row) }));
  return { entries, reached: entries.at(-1)?.position ?? rows[0]?.edge ?? plan.last };
};

const wildcards = new Map([
  ['*', '[.][^.]*'],
  ['#', '([.][^.]*)*'],
]);

/** A regular expression for a dot and a type that matches one of these topic patterns. */
export const expressionOf = (patterns: readonly string[]): string => {
  const ofWord = (word: string): string => wildcards.get(word) ?? `[.]${word.replaceAll(/[$()*+?[\\\]^{|}]/g, '\\$&')}`;
  return `^(${patterns.map((pattern) => pattern.split('.').map(ofWord).join('')).join('|')})$`;
};
