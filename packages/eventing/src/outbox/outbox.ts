import { type DatabaseClient, isOpen, type Statement, writeIn } from '../core/database-client.js';
import { type CloudEvent, dataSchemaOf } from '../core/event.js';
import type { ExtensionValues } from '../core/extensions.js';
import { overrideDiscardsOfJobs } from '../postgres/discards.js';

type NamedStatement = Statement & { readonly name: string };

interface OutboxEvent {
  readonly id: string;
  readonly type: string;
  /** Default 1. */
  readonly version?: number | undefined;
  readonly subject: string;
  readonly time: string;
  readonly data: object;
  readonly metadata: EventMetadata;
}

/**
 * Appends events to the log in the caller's transaction, in one statement, and resolves with the id of that transaction.
 *
 * A subject is locked before its event gets a position, so that positions are in commit order. Other transactions that publish
 * for the same subject therefore wait. `mayRepeatIds` means that the caller chose an id, which may belong to a tracked job that
 * has failed. The statement then forgets that failure, so that `getJob` waits for the new run.
 */
export const appendToOutbox = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  service: string,
  events: readonly OutboxEvent[],
  mayRepeatIds = false,
): Promise<string | undefined> => {
  const [event] = events;
  const forgotten = mayRepeatIds ? forgetFailedJob : '0';
  const statement = event && events.length === 1 ? insertOne(service, event, forgotten) : insertAll(service, events, forgotten);
  const name = mayRepeatIds ? `${statement.name}-with-ids` : statement.name;
  const [row] = await writeIn<{ xid: string; forgotten: number | string }, Tx>(database, tx, { ...statement, name });
  if (Number(row?.forgotten) > 0) {
    const jobs = events.map(({ id, metadata }) => ({ id, source: metadata.source }));
    await overrideDiscardsOfJobs({ query: (other) => database.queryIn(tx, other) }, jobs);
  }
  return row?.xid;
};

/** SQL for a RETURNING clause, where it runs once for each new event without another round trip. */
const forgetFailedJob = `eventing.forget_failed_job(metadata ->> 'source', id, type)::integer`;

/** SQL: a condition that is always true. It locks the subject $4 of the service $1 before the insert, without another round trip. */
const afterLockingSubject = `pg_advisory_xact_lock(hashtextextended($1::text || ' ' || $4::text, 0)) is not null`;

/** A single event has its own statement, which takes half the time of `insertAll` on a connection that keeps no plans. */
const insertOne = (
  service: string,
  { id, type, version = 1, subject, time, data, metadata }: OutboxEvent,
  forgotten: string,
): NamedStatement => ({
  name: 'append-event',
  text: `
    insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
    select $1::text, $2::text, $3::text, $8::text::integer, $4::text, $5::text::timestamptz, $6::text::jsonb, $7::text::jsonb
    where ${isOpen} and ${afterLockingSubject}
    returning pg_current_xact_id()::text as xid, ${forgotten} as forgotten`,
  values: [service, id, type, subject, time, JSON.stringify(data), JSON.stringify(metadata), `${version}`],
});

/**
 * Locks the subjects in one order, which prevents deadlocks. `subjects > 0` makes the insert wait until all of them are locked.
 */
const insertAll = (service: string, events: readonly OutboxEvent[], forgotten: string): NamedStatement => ({
  name: 'append-events',
  text: `
      with event as (
        select * from rows from (jsonb_to_recordset($2::text::jsonb) as
          (id text, type text, version integer, subject text, time text, data jsonb, metadata jsonb))
          with ordinality as row (id, type, version, subject, time, data, metadata, place)),
      locked as materialized (
        select count(pg_advisory_xact_lock(key)) as subjects
        from (select distinct hashtextextended($1::text || ' ' || subject, 0) as key from event order by key) subject),
      written as (
        insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
        select $1::text, id, type, coalesce(version, 1), subject, time::timestamptz, data, metadata
        from locked, event where subjects > 0 and ${isOpen} order by place returning ${forgotten} as forgotten)
      select pg_current_xact_id()::text as xid, max(forgotten) as forgotten from written having count(*) > 0`,
  values: [service, JSON.stringify(events)],
});

/** Attributes of a CloudEvent that have no column. */
export interface EventMetadata {
  readonly source: string;
  /** Absent when an event of another producer has none. */
  readonly actor?: string;
  readonly correlationid: string;
  readonly causationid?: string;
  readonly traceparent?: string;
  /** Set only for an event outside the catalog that names its own data schema. */
  readonly dataschema?: string;
  /** For events recorded from another service: the sequence that their source gave them. */
  readonly sequence?: string;
  readonly extensions?: ExtensionValues;
}

/** What `eventColumns` selects. */
export interface EventRow {
  readonly id: string;
  readonly type: string;
  readonly revision: number;
  readonly subject: string;
  /** Milliseconds since 1970. */
  readonly time: number | string;
  /** JSON. */
  readonly data: string;
  /** JSON of EventMetadata. */
  readonly metadata: string;
  /** Its number in its stream, or its position where it has no stream. */
  readonly sequence: string;
}

/** The aliases avoid snake_case, because the user's client may be configured to convert such names. */
export const eventColumns = `id, type, schema_version as revision, subject, (extract(epoch from time) * 1000)::float8 as time,
  data::text as data, metadata::text as metadata, coalesce(version, position)::text as sequence`;

/** The event as this service publishes it. */
export const toCloudEvent = (row: EventRow): CloudEvent => {
  const metadata = JSON.parse(row.metadata) as EventMetadata;
  return {
    specversion: '1.0',
    id: row.id,
    source: metadata.source,
    type: row.type,
    subject: row.subject,
    time: new Date(Number(row.time)).toISOString(),
    datacontenttype: 'application/json',
    dataschema: metadata.dataschema ?? dataSchemaOf(row.type, row.revision),
    data: JSON.parse(row.data) as unknown,
    correlationid: metadata.correlationid,
    ...(metadata.causationid === undefined ? {} : { causationid: metadata.causationid }),
    sequence: row.sequence.padStart(10, '0'),
    ...(metadata.actor === undefined ? {} : { actor: metadata.actor }),
    ...(metadata.traceparent === undefined ? {} : { traceparent: metadata.traceparent }),
    ...metadata.extensions,
  };
};

/** The event as its source published it: a recorded event keeps the sequence of its source. */
export const toPublishedEvent = (row: EventRow): CloudEvent => {
  const event = toCloudEvent(row);
  const { sequence } = JSON.parse(row.metadata) as EventMetadata;
  return { ...event, sequence: sequence ?? event.sequence };
};
