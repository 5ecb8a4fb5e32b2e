import { isOpen, type Queryable, queryJson } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import { storable } from '../../postgres/sql.js';
import { isEnd, notStarted } from './names.js';

// Every transaction of a saga locks its row first. The handler's rows, the subject of `publish` and the timers follow, and the early events
// change only under this lock. So the steps of a subject never overlap, and they cannot deadlock with each other.

export interface SagaKey {
  /** `SERVICE.NAME`. */
  readonly consumer: string;
  readonly subject: string;
}

export interface SagaEvent {
  readonly type: string;
  readonly data: object;
  /** A stored compensation keeps the version that its data has. Default 1. */
  readonly version?: number;
}

export interface SagaRow extends SagaKey {
  readonly step: string;
  /** The state as it was stored, including fields that this instance's schema does not know. */
  readonly state: object;
  /** Oldest first. */
  readonly undo: readonly SagaEvent[];
  readonly reason: string | null;
  /** The event id of the current deadline's timer. A deadline timer with any other id is stale. */
  readonly deadlineId: string | null;
  /** The correlation id and the extensions of its start. */
  readonly metadata: Readonly<Record<string, unknown>>;
  /** False only when there is no early event. */
  readonly hasEvents: boolean;
}

/** Fields that are undefined stay unchanged. */
export interface SagaChange {
  /** The new step, and the event that led to it. Only set if the step changes. */
  readonly step?: { readonly name: string; readonly cause: CloudEvent } | undefined;
  readonly state?: object | undefined;
  readonly undo?: readonly SagaEvent[] | undefined;
  readonly reason?: string | undefined;
  readonly deadline?: { readonly id: string; readonly due: Date } | null | undefined;
  readonly metadata?: object | undefined;
  readonly hasEvents?: boolean | undefined;
  /** Added to the stored count. */
  readonly ignored?: number | undefined;
}

const historyLength = 50;

export const isSaga = 'consumer = $1::text and subject = $2::text';
/** SQL: the current time, truncated to the milliseconds that a cursor can hold. */
const now = `date_trunc('milliseconds', statement_timestamp())`;
const columns = `step, state::text as state, undo::text as undo, reason, deadline_id as timer, metadata::text as metadata,
  has_events::integer as early`;

interface Row extends Record<'step' | 'state' | 'undo' | 'metadata', string> {
  readonly reason: string | null;
  readonly timer: string | null;
  readonly early: number | string;
}

const read = async (tx: Queryable, { consumer, subject }: SagaKey, text: string): Promise<SagaRow | undefined> => {
  const [row] = await tx.query<Row>({ text, values: [consumer, subject] });
  return (
    row && {
      consumer,
      subject,
      step: row.step,
      state: JSON.parse(row.state) as object,
      undo: JSON.parse(row.undo) as SagaEvent[],
      reason: row.reason,
      deadlineId: row.timer,
      metadata: JSON.parse(row.metadata) as SagaRow['metadata'],
      hasEvents: Number(row.early) === 1,
    }
  );
};

export const lockSaga = (tx: Queryable, key: SagaKey): Promise<SagaRow | undefined> =>
  read(tx, key, `select ${columns} from eventing.sagas where ${isSaga} for update`);

/**
 * Locks the row of a saga, and inserts it first if it is missing. The update changes no value. It is there to lock and return an
 * existing row in the same round trip, even one that another transaction is inserting at this moment.
 */
export const lockOrInsertSaga = (tx: Queryable, key: SagaKey): Promise<SagaRow | undefined> =>
  read(
    tx,
    key,
    `insert into eventing.sagas (consumer, subject, step, since) values ($1::text, $2::text, '${notStarted}', ${now})
     on conflict (consumer, subject) do update set ignored = sagas.ignored returning ${columns}`,
  );

type History = readonly Readonly<Record<'step' | 'type' | 'eventId', string>>[];

/** The last changes of step, oldest first, each with the event that caused it. */
export const readHistory = async (tx: Queryable, { consumer, subject }: SagaKey): Promise<History> => {
  const text = `select history::text as history from eventing.sagas where ${isSaga}`;
  const [history = []] = await queryJson<History>(tx, { text, values: [consumer, subject] });
  return history;
};

export const deleteSaga = (tx: Queryable, { consumer, subject }: SagaKey): Promise<unknown> =>
  tx.query({ text: `delete from eventing.sagas where ${isSaga} and ${isOpen}`, values: [consumer, subject] });

/**
 * Names only the columns that change, because PostgreSQL plans the statement each time. It writes the row in any case, so that a transaction
 * with an older snapshot fails instead of missing an early event.
 */
export const saveSaga = (tx: Queryable, row: SagaRow, change: SagaChange): Promise<unknown> => {
  const { step, reason, deadline, hasEvents = row.hasEvents, ignored } = change;
  const values: (string | null)[] = [row.consumer, row.subject];
  const text = (value: string | null): string => `$${values.push(value)}::text`;
  const sets = [`has_events = ${hasEvents}`];
  // Before the start, the row must outlast its newest early event.
  if (step || row.step === notStarted) sets.push(`since = ${now}`);
  if (step) {
    const entry = JSON.stringify({
      step: step.name,
      at: new Date(),
      type: storable(step.cause.type),
      eventId: storable(step.cause.id),
    });
    // `history - (-50)` removes the 50th entry from the end, if there is one, so the list never grows beyond 50.
    sets.push(`step = ${text(step.name)}`, `history = (history - (-${historyLength})) || ${text(entry)}::jsonb`);
    if (row.step === notStarted) sets.push(`started_at = ${now}`);
    if (isEnd(step.name)) sets.push(`ended_at = ${now}`);
  }
  for (const column of ['state', 'undo', 'metadata'] as const)
    if (change[column]) sets.push(`${column} = ${text(JSON.stringify(change[column]))}::jsonb`);
  if (reason !== undefined) sets.push(`reason = ${text(reason)}`);
  if (deadline !== undefined)
    sets.push(
      `deadline_id = ${text(deadline?.id ?? null)}`,
      `deadline = ${text(deadline?.due.toISOString() ?? null)}::timestamptz`,
    );
  // The cap keeps the sum from overflowing the integer column.
  if (ignored) sets.push(`ignored = least(ignored, 2000000000) + ${text(`${ignored}`)}::integer`);
  return tx.query({ text: `update eventing.sagas set ${sets.join(', ')} where ${isSaga} and ${isOpen}`, values });
};
