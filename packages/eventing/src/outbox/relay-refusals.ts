import { pauseBefore } from '../core/background.js';
import { groupBy } from '../core/collections.js';
import type { CloudEvent } from '../core/event.js';
import { RefusedEvent } from '../core/ports.js';
import { shorten } from '../core/shorten.js';
import { arrayIn, storable } from '../postgres/sql.js';
import type { LogEntry } from './log.js';
import { pageAt } from './log-scan.js';
import { type EventRow, toCloudEvent } from './outbox.js';
import { describeRefusal } from './refused-events.js';
import type { Lease } from './relay-lease.js';

type EventName = Pick<CloudEvent, 'id' | 'type' | 'subject'>;

interface Refusal {
  readonly position: string;
  readonly event: EventName;
  readonly error: RefusedEvent;
  readonly onStored: () => void;
}

interface HeldRow {
  /** The subject. */
  readonly held: string;
  readonly position: string;
  readonly attempts: number | string;
  /** Undefined when the subject has no event left. */
  readonly event: EventRow | undefined;
}

/** The result of retrying the held events of one subject. */
interface Retry {
  readonly subject: string;
  readonly published: readonly string[];
  /** Failed attempts for the event that is now the first. */
  readonly attempts: number;
  readonly error?: string;
}

const pauses = { first: 1_000, longest: 60_000 };
// A refusal can close the channel that all events use, so only a few subjects are retried per second until all of them succeed.
const limits = { fewSubjects: 10, eventsOfSubject: 100, events: 500 };

/**
 * Holds back the subjects of refused events for one leader, and retries them. Their events are listed in the database, so the
 * checkpoint can move past them and memory does not grow. Calls of the async methods must not overlap.
 */
export class Refusals {
  private unstored: Refusal[] = [];
  /** The first unstored refusal of each subject. */
  private readonly errors = new Map<string, RefusedEvent>();
  /** False once the database is known to have no held subject, which saves a statement for each page. */
  private mayHold = true;
  private subjectsAtOnce = limits.fewSubjects;
  private nextRetryAt = 0;
  private retried: readonly Retry[] = [];

  constructor(
    private readonly lease: Lease,
    private readonly publish: (event: CloudEvent) => Promise<void>,
    private readonly onError: (error: unknown) => void,
  ) {}

  add(refusal: Refusal): void {
    const { subject } = refusal.event;
    this.unstored.push(refusal);
    if (!this.errors.has(subject)) this.errors.set(subject, refusal.error);
  }

  /** Returns a refusal that blocks the subject but is not stored yet, so that `holdLater` cannot know about it. */
  unstoredOf(subject: string): RefusedEvent | undefined {
    return this.errors.get(subject);
  }

  /** Stores new refusals, and the results of retries. */
  async store(): Promise<void> {
    if (this.unstored.length > 0) await this.storeRefusals();
    if (this.retried.length > 0) await this.storeRetries();
  }

  /** Holds the entries that come after a held event of their subject. Resolves with their positions. */
  async holdLater(entries: readonly LogEntry[]): Promise<ReadonlySet<string>> {
    if (!this.mayHold || entries.length === 0) return new Set();
    const rows = await this.lease.write<{ position: string }>(
      entries.map(({ position, event }) => ({ position, subject: event.subject })),
      `later as (
         select service, subject, position from lease, jsonb_to_recordset(input) as entry (subject text, position bigint)
         where position >= (select min(position) from eventing.refused_events where service = lease.service and subject = entry.subject)),
       added as (insert into eventing.refused_events (service, subject, position) select * from later on conflict do nothing),
       result as (select position::text as position from later)`,
    );
    return new Set(rows.map(({ position }) => position));
  }

  /** Publishes the held events that are due. It does not wait for the broker, but passes the promise of the publications to `track`. */
  async retryDue(track: (retrying: Promise<void>) => void): Promise<void> {
    if (!this.mayHold || performance.now() < this.nextRetryAt) return;
    const rows = await this.readDue();
    // No further retry begins until `storeRetries` has stored the results of these.
    this.nextRetryAt = rows.length > 0 ? Infinity : performance.now() + pauses.first;
    if (rows.length === 0) return;
    const retries = [...groupBy(rows, ({ held }) => held)].map(([subject, events]) => this.retry(subject, events));
    track(Promise.all(retries).then((retried) => void (this.retried = retried)));
  }

  private async readDue(): Promise<readonly HeldRow[]> {
    const { database, service } = this.lease.log;
    const [first] = await database.query<{ due: number | string }>({
      text: `select (due <= now())::integer as due from eventing.refused_subjects held
             where service = $1::text order by held.due limit 1`,
      values: [service],
    });
    this.mayHold = first !== undefined;
    if (Number(first?.due) !== 1) return [];
    const due = await database.query<Omit<HeldRow, 'event'> & { stored: number | string }>({
      text: `select held.subject as held, attempts, event.position::text as position,
               (select count(*)::integer from eventing.event_log where position = event.position) as stored
             from (select * from eventing.refused_subjects where service = $1::text and due <= now() order by due limit $2::integer) held
             left join lateral (
               select position from eventing.refused_events where service = $1::text and subject = held.subject
               order by position limit case when attempts = 0 then ${limits.eventsOfSubject} else 1 end) event on true
             order by event.position limit ${limits.events}`,
      values: [service, this.subjectsAtOnce],
    });
    const positions = due.flatMap(({ position, stored }) => (Number(stored) === 1 ? position : []));
    const page = await database.query<EventRow & { position: string }>({
      text: pageAt(arrayIn('$1', 'bigint')),
      values: [`{${positions.join()}}`],
    });
    const events = new Map(page.map((row) => [row.position, row]));
    // A page is limited in bytes. The rows from the first event that did not fit are left for the next retry.
    const end = due.findIndex(({ position, stored }) => Number(stored) === 1 && !events.has(position));
    return due.slice(0, end === -1 ? due.length : end).map((row) => ({ ...row, event: events.get(row.position) }));
  }

  private async retry(subject: string, rows: readonly HeldRow[]): Promise<Retry> {
    const published: string[] = [];
    for (const row of rows) {
      const event = row.event && toCloudEvent(row.event);
      try {
        if (event) await this.publish(event);
        published.push(row.position);
      } catch (error) {
        if (!event || !(error instanceof RefusedEvent)) throw error;
        const attempts = Number(row.attempts) + 1;
        if (attempts === 1) this.report(event, error);
        return { subject, published, attempts, error: textOf(error) };
      }
    }
    return { subject, published, attempts: 0 };
  }

  private async storeRefusals(): Promise<void> {
    const refusals = this.unstored.toSorted((a, b) => Number(BigInt(a.position) - BigInt(b.position)));
    this.unstored = [];
    this.errors.clear();
    this.mayHold = true;
    const rows = await this.lease.write<{ subject: string }>(
      refusals.map(({ position, event, error }) => ({ position, subject: event.subject, error: textOf(error) })),
      `refused as (select service, entry.* from lease, jsonb_to_recordset(input) as entry (subject text, position bigint, error text)),
       added as (
         insert into eventing.refused_events (service, subject, position) select service, subject, position from refused on conflict do nothing),
       result as (
         insert into eventing.refused_subjects (service, subject, error, attempts, due)
         select distinct on (subject) service, subject, error, 1, now() + interval '${pauses.first} milliseconds'
         from refused order by subject, position on conflict do nothing returning subject)`,
    );
    const unreported = new Set(rows.map(({ subject }) => subject));
    for (const { event, error, onStored } of refusals) {
      if (unreported.delete(event.subject)) this.report(event, error);
      onStored();
    }
  }

  private async storeRetries(): Promise<void> {
    const { retried } = this;
    this.retried = [];
    await this.lease.write(
      retried.map((retry) => ({ ...retry, ms: retry.attempts === 0 ? 0 : pauseBefore(retry.attempts - 1, 1, pauses) })),
      `retry as (
         select service, retry.*, exists (
           select from eventing.refused_events where service = lease.service and subject = retry.subject
             and array_position(published, position) is null) as remains
         from lease, jsonb_to_recordset(input) as retry (subject text, published bigint[], attempts integer, error text, ms float8)),
       published as (delete from eventing.refused_events where position = any (array(select unnest(published) from retry))),
       freed as (
         delete from eventing.refused_subjects held using retry
         where held.service = retry.service and held.subject = retry.subject and not remains),
       result as (
         update eventing.refused_subjects held
         set attempts = retry.attempts, error = coalesce(retry.error, held.error), due = now() + ms * interval '1 millisecond',
           refused_at = case when retry.attempts = 1 then now() else refused_at end
         from retry where held.service = retry.service and held.subject = retry.subject and remains returning held.subject)`,
    );
    const isRefused = retried.some(({ attempts }) => attempts > 0);
    this.subjectsAtOnce = isRefused ? limits.fewSubjects : Math.min(2 * this.subjectsAtOnce, limits.events);
    this.nextRetryAt = isRefused ? performance.now() + pauses.first : 0;
  }

  private report(event: EventName, cause: RefusedEvent): void {
    const { id, type, subject } = event;
    const error = new RefusedEvent(describeRefusal(this.lease.log.service, { ...event, error: cause.message }), { cause });
    this.onError(Object.assign(error, { event: { id, type, subject } }));
  }
}

/** The message of an error, shortened and made storable. */
const textOf = ({ message }: Error): string => storable(shorten(message, 2_000));
