import { isPublishedEvent } from '../../outbox/retention.js';

/** A table that stores something about events. All strings are SQL. */
export interface Target {
  readonly table: string;
  /** The columns of the primary key, with their types. */
  readonly key: Readonly<Record<string, string>>;
  /** The column that begins with the name of the service. */
  readonly owner: string;
  /** A condition for the rows that may be erased at all. */
  readonly scope?: string;
  /** Whether an index finds the rows of a subject. */
  readonly hasSubjectIndex?: true;
  /** Whether a row has the extensions of a jsonb value. Absent if the table has no extensions. */
  readonly hasExtensions?: (extensions: string) => string;
  /** Whether a locked row may be deleted. The condition may also stop the row's work. See postgres/functions/erasing.sql. */
  readonly release?: string;
  /** Whether a row can be the only sign that its consumer has received the event in `event_id`. */
  readonly isReceipt?: string;
  /** Whether its rows stand for work that can store more rows. */
  readonly isWork?: true;
}

export const inBody = (extensions: string): string => `eventing.has_attributes(body, ${extensions})`;
const isSagaRunning = 'started_at is not null and ended_at is null';
export const hasRunningSaga = (row: string): string =>
  `exists (select from eventing.sagas where consumer = ${row}.consumer and subject = ${row}.subject and ${isSagaRunning} offset 0)`;

/** The tables in which events, timers and jobs wait, in the order in which work moves. */
export const waitingTablesOf = (service: string): readonly Target[] => [
  {
    table: 'event_log',
    key: { position: 'bigint' },
    owner: 'service',
    scope: 'stream is null',
    hasSubjectIndex: true,
    hasExtensions: (extensions) => `metadata -> 'extensions' @> ${extensions}`,
    release: `eventing.release_logged_event(service, metadata ->> 'source', id, type, subject, ${isPublishedEvent(service)})`,
  },
  {
    table: 'timers',
    key: { key: 'text', service: 'text' },
    owner: 'service',
    // The timers of event-sourced services belong to their streams.
    scope: 'data is not null',
    hasSubjectIndex: true,
    hasExtensions: (extensions) => `metadata @> ${extensions}`,
    release: `case when claimed_until is null then true else eventing.skip_event(service, '/timers', id::text) end`,
    isWork: true,
  },
  {
    table: 'jobs',
    key: { id: 'uuid' },
    owner: 'consumer',
    hasExtensions: inBody,
    release: `case when ${hasRunningSaga('jobs')} then false when claimed_until is null then true else eventing.release_claimed_job(id) end`,
    isReceipt: 'key is null',
    isWork: true,
  },
];

/** The tables in which a handler's failure or success leaves something behind. */
export const outcomeTables: readonly Target[] = [
  { table: 'dead_letters', key: { id: 'bigint' }, owner: 'service', hasExtensions: inBody, isReceipt: 'true' },
  {
    table: 'letter_errors',
    key: { id: 'uuid' },
    owner: 'consumer',
    hasExtensions: (extensions) => `extensions @> ${extensions}`,
  },
  {
    table: 'job_results',
    key: { event_id: 'text', source: 'text', consumer: 'text' },
    owner: 'consumer',
    isReceipt: `state = 'cancelled'`,
    hasExtensions: (extensions) => `extensions @> ${extensions}`,
  },
  { table: 'fired_timers', key: { subject: 'text', id: 'uuid' }, owner: 'consumer', hasSubjectIndex: true },
  {
    table: 'saga_events',
    key: { consumer: 'text', subject: 'text', id: 'uuid' },
    owner: 'consumer',
    hasExtensions: (extensions) => `eventing.has_attributes(convert_to(body, 'UTF8'), ${extensions})`,
    release: `not ${hasRunningSaga('saga_events')}`,
    isWork: true,
  },
  {
    table: 'sagas',
    key: { consumer: 'text', subject: 'text' },
    owner: 'consumer',
    hasExtensions: (extensions) => `metadata @> ${extensions}`,
    release: `not (${isSagaRunning})`,
    isWork: true,
  },
];
