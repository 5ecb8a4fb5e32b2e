import type { Queryable } from '../core/database-client.js';
import type { Parameter } from '../postgres/sql.js';
import { type Checkpoint, checkpointAt, firstCheckpoint, type LogMark } from './log-mark.js';

// A row of eventing.relays has the checkpoint twice: as `marks`, and as the snapshots `last` and `next`, which are all that a relay of schema
// version 2 has stored. The marks are valid while their snapshots match.

/** SQL: the transaction of this cluster that wrote or copied a row. `xmin` has only the lower 32 bits of its id. */
const writerOf = (row: string): string => {
  const now = 'pg_snapshot_xmax(pg_current_snapshot())::text::bigint';
  return `(${now} - (${now} - ${row}.xmin::text::bigint) % 4294967296)::text::xid8`;
};

/**
 * SQL: `newest` for a checkpoint that a relay of schema version 2 has stored, without marks. Usually that is the log's highest
 * position, because the checkpoint's snapshot already excludes every later row.
 *
 * After a restore on another cluster, the snapshot can be ahead of the transaction that stored it. It then says nothing about the
 * rows that were appended on this cluster, so `newest` must lie before the first of them. Such a row has a transaction id between
 * the one that created the primary key and the one that wrote the row. If a restored row happens to look the same, it is only
 * published again. `position + 0` keeps PostgreSQL from finding the minimum by scanning the primary key.
 */
const newestWithoutMarks = `(
  select coalesce(max(position), 0)::text from eventing.event_log
  where position < coalesce(case when pg_snapshot_xmax(relays.next) > ${writerOf('relays')} then (
    select min(own.position + 0) from eventing.event_log own
    where own.transaction_id > (select ${writerOf('pg_constraint')} from pg_catalog.pg_constraint
                                where conrelid = 'eventing.event_log'::regclass and contype = 'p')
      and own.transaction_id < pg_snapshot_xmax(pg_current_snapshot()) and own.transaction_id <= ${writerOf('own')}
  ) end, 9223372036854775807))`;

/** SQL: the marks `last` and `next` of a row of eventing.relays, as JSON. Null when they are not valid. */
export const storedMarks = `(
  case when relays.marks #>> '{last,snapshot}' = relays.last::text and relays.marks #>> '{next,snapshot}' = relays.next::text
    then relays.marks end)`;

/** SQL: as `storedMarks`, but derives missing marks from the snapshots. Slow to plan. Any update of the row must store them. */
export const derivedMarks = `coalesce(${storedMarks}, (
  select jsonb_build_object('last', jsonb_build_object('snapshot', relays.last::text, 'newest', newest),
                            'next', jsonb_build_object('snapshot', relays.next::text, 'newest', newest))
  from (select ${newestWithoutMarks} as newest offset 0) log))`;

export interface CheckpointRow {
  /** JSON of `storedMarks`. */
  readonly marks: string;
  readonly position: string;
}

export const toCheckpoint = ({ marks, position }: CheckpointRow): Checkpoint => {
  const { last, next } = JSON.parse(marks) as { readonly last: LogMark; readonly next: LogMark };
  return position === '0' ? checkpointAt(last) : { last, next, position };
};

/**
 * Without a broker, the checkpoint waits for the handlers, including their retries. This records how far a leader has handed events
 * to the handlers. It is stored next to the marks, and only used for status reports.
 */
export interface Handed {
  readonly leader: string;
  readonly upTo: Checkpoint;
}

/** SQL: the assignments that store a checkpoint. */
export const assignCheckpoint = (
  { last, next = last, position }: Checkpoint,
  parameter: Parameter,
  handed?: Handed,
): string => `last = ${parameter(last.snapshot)}::text::pg_snapshot, next = ${parameter(next.snapshot)}::text::pg_snapshot,
  position = ${parameter(position)}::text::bigint, marks = ${parameter(JSON.stringify({ last, next, handed }))}::text::jsonb`;

interface StoredRelay {
  readonly checkpoint: Checkpoint;
  /** How far the present leader has handed events to handlers of its process that have not finished them all. */
  readonly handed: Checkpoint | undefined;
  /** Whether a process holds the lease. */
  readonly leading: boolean;
}

interface RelayRow extends CheckpointRow {
  readonly leader: string | null;
  readonly leading: number | string;
}

/** `marksSql` is `storedMarks` or `derivedMarks`. If it yields null, the row's `marks` are an empty string. */
const readRow = async (database: Queryable, service: string, name: string, marksSql: string): Promise<RelayRow | undefined> => {
  const [row] = await database.query<RelayRow>({
    name,
    text: `select coalesce(${marksSql}::text, '') as marks, position::text as position, leader,
             coalesce(leader_until > now(), false)::integer as leading
           from eventing.relays where service = $1::text`,
    values: [service],
  });
  return row;
};

export const readStoredRelay = async (database: Queryable, service: string): Promise<StoredRelay> => {
  let row = await readRow(database, service, 'read-checkpoint', storedMarks);
  if (row?.marks === '') row = await readRow(database, service, 'derive-checkpoint', derivedMarks);
  const leading = Number(row?.leading) === 1;
  const { handed } = JSON.parse(row?.marks ?? '{}') as { readonly handed?: Handed };
  return {
    checkpoint: row ? toCheckpoint(row) : firstCheckpoint,
    handed: leading && handed?.leader === row?.leader ? handed?.upTo : undefined,
    leading,
  };
};
