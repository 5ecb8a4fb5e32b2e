import { withDeadline } from '../core/background.js';
import { readEnvelope } from '../core/codec.js';
import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { Copy, CopyListener, Message } from '../core/ports.js';
import { indexKeyOf } from '../postgres/sql.js';
import { buildRetryError, deleteRetryErrors, type RetryError, storeRetryErrors } from './retry-errors.js';

interface RetryRecorderOptions {
  readonly database: Queryable;
  readonly consumer: string;
  readonly decode: (message: Message) => CloudEvent;
  /** Of the consumer's retry policy. */
  readonly jitter: number;
  readonly onError: (error: unknown) => void;
}

/** Writes an event's row, or deletes it if `row` is undefined. */
interface Change {
  readonly source: string;
  readonly id: string;
  readonly row: Row | undefined;
  readonly error: RetryError | undefined;
  /** By the clock of `performance.now()`. */
  readonly at: number;
}

interface Row {
  readonly type: string;
  /** Both in milliseconds since 1970. */
  readonly time: number;
  readonly firstFailedAt: number;
  readonly kind: Copy['kind'];
  readonly deliveries: number;
  readonly delayMs: number;
  readonly maxDelayMs: number;
}

/** A delivery waits at most `maxWait` for its row. Once a change has been unwritten for `late`, the recorder is no longer up to date. */
const milliseconds = { maxWait: 1_000, late: 3_000 };
/** An error is dropped if it cannot be written in this time, because its event may have been erased meanwhile. That also limits the memory for errors. */
const maxErrorAgeMs = 10_000;
const maxUnwritten = 50_000;
const maxRowsPerWrite = 1_000;

/**
 * Keeps a row in eventing.retries for each event that waits in a retry or dead-letter queue. RabbitMQ can only count the messages of a retry
 * queue, so without the rows the console could not tell a retry from a lost event.
 *
 * A retry never depends on its row. If the database fails, the changes wait in memory, and the instance's heartbeat says so.
 */
export class RetryRecorder implements CopyListener {
  /** By event, oldest first. */
  private readonly unwritten = new Map<string, Change>();
  private lastWrite = Promise.resolve();
  private nextWrite: Promise<void> | undefined;
  private isFailing = false;
  private areErrorsFailing = false;
  private isDrained = false;

  constructor(private readonly options: RetryRecorderOptions) {}

  get isUpToDate(): boolean {
    return this.isDrained ? this.unwritten.size === 0 : this.lagMs < milliseconds.late;
  }

  /** Resolves when the row is written, or after a second. It does not wait at all while an earlier change has been unwritten for a second. */
  async onCopied(message: Message, copy: Copy): Promise<void> {
    const event = this.identify(message);
    if (!event) return;
    const error = copy.error !== undefined && this.lagMs < maxErrorAgeMs ? buildRetryError(event, copy.error) : undefined;
    await this.record(event, this.buildRow(event, message, copy), error);
  }

  onHandled(message: Message): void {
    const event = this.identify(message);
    if (event) void this.record(event, undefined);
  }

  /** Writes the waiting changes, and resolves after `maxWaitMs` at the latest. One statement runs at a time, so concurrent calls share the next. */
  async flush(maxWaitMs = milliseconds.maxWait): Promise<void> {
    if (this.unwritten.size === 0) return;
    if (!this.nextWrite) {
      this.nextWrite = this.lastWrite.then(() => this.writeAll());
      this.lastWrite = this.nextWrite;
    }
    await withDeadline(this.nextWrite, maxWaitMs, () => undefined);
  }

  /** Makes a last attempt before the instance stops. */
  async drain(): Promise<void> {
    await this.flush(milliseconds.late);
    this.isDrained = true;
  }

  private get lagMs(): number {
    const [oldest] = this.unwritten.values();
    return oldest ? performance.now() - oldest.at : 0;
  }

  /** An event of an unknown type cannot be decoded, but it is retried until a newer replica takes it. A message that is not an event gets no row. */
  private identify(message: Message): CloudEvent | undefined {
    try {
      return this.options.decode(message);
    } catch {
      return readEnvelope(message.body);
    }
  }

  private buildRow({ type, time }: CloudEvent, message: Message, { kind, delay = { ms: 0, tier: 0 } }: Copy): Row {
    return {
      type: indexKeyOf(type),
      time: Date.parse(time) || Date.now(),
      firstFailedAt: message.firstFailedAt?.getTime() ?? Date.now(),
      kind,
      deliveries: message.failedDeliveries + (kind === 'uncounted retry' ? 0 : 1),
      delayMs: delay.ms,
      // Only the first message of a retry queue can expire, so a copy can wait as long as the longest delay before it.
      maxDelayMs: Math.max(delay.ms, delay.tier * (1 + this.options.jitter)),
    };
  }

  private async record(event: CloudEvent, row: Row | undefined, error?: RetryError): Promise<void> {
    const change = { source: indexKeyOf(event.source), id: indexKeyOf(event.id), row, error, at: performance.now() };
    const key = keyOf(change);
    // Deleting first moves the event to the end of the map, which keeps the oldest change first.
    this.unwritten.delete(key);
    if (this.unwritten.size < maxUnwritten) this.unwritten.set(key, change);
    if (this.lagMs < milliseconds.maxWait) await this.flush();
  }

  /** Never rejects. The changes that fail stay for the next call. */
  private async writeAll(): Promise<void> {
    this.nextWrite = undefined;
    const changes = [...this.unwritten.values()];
    try {
      while (changes.length > 0) await this.write(changes.splice(0, maxRowsPerWrite));
      this.isFailing = false;
    } catch (cause) {
      const message = `The retries of ${this.options.consumer} cannot be recorded in eventing.retries. They are still delivered`;
      if (!this.isFailing) this.options.onError(new Error(message, { cause }));
      this.isFailing = true;
    }
  }

  private async write(changes: readonly Change[]): Promise<void> {
    const { database, consumer } = this.options;
    const now = performance.now();
    const rows = changes.map(({ source, id, row, at }) => ({ source, id, ageMs: now - at, ...row }));
    await database.query({ text: applyChanges, values: [consumer, JSON.stringify(rows)] });
    for (const change of changes) {
      const isStillNewest = this.unwritten.get(keyOf(change)) === change;
      if (isStillNewest) this.unwritten.delete(keyOf(change));
    }
    await this.writeErrors(changes);
  }

  /** Never rejects, and does not try again. The check for lost events needs only the rows, so a failure here must not count against them. */
  private async writeErrors(changes: readonly Change[]): Promise<void> {
    const { database, consumer, onError } = this.options;
    const now = performance.now();
    const errors = changes.flatMap(({ source, id, error, at }) => (error ? [{ source, id, ...error, ageMs: now - at }] : []));
    const recent = errors.filter(({ ageMs }) => ageMs < maxErrorAgeMs);
    const ended = changes.filter(({ row }) => row === undefined || row.kind === 'dead letter');
    try {
      await storeRetryErrors(database, consumer, recent);
      await deleteRetryErrors(database, consumer, ended);
      this.areErrorsFailing = false;
    } catch (cause) {
      const message = `The errors of ${consumer} cannot be stored in eventing.letter_errors, so the list of retries will lack them`;
      if (!this.areErrorsFailing) onError(new Error(message, { cause }));
      this.areErrorsFailing = true;
    }
  }
}

const keyOf = ({ source, id }: Change): string => `${source}\0${id}`;

/**
 * A change that arrives late does not replace a newer one of another instance. `latest_due_at` is never in the past, because the console reads
 * the rows in its order, and does not look back.
 */
const applyChanges = `
  with changes as (
    select *, now() - "ageMs" * interval '1 ms' as at from json_to_recordset($2::text::json) as change (
      source text, id text, "ageMs" float8, type text, time float8, "firstFailedAt" float8, kind text, deliveries integer,
      "delayMs" float8, "maxDelayMs" float8)),
  handled as (
    delete from eventing.retries where ctid = any (array(
      select known.ctid from changes, lateral (
        select ctid from eventing.retries
        where source = changes.source and id = changes.id and service = $1::text and sent_at <= changes.at for update skip locked) known
      where changes.kind is null)))
  insert into eventing.retries as known
    (source, id, service, event_type, event_time, kind, deliveries, first_failed_at, sent_at, due_at, latest_due_at)
  select source, id, $1::text, type, to_timestamp(time / 1000), kind, deliveries, to_timestamp("firstFailedAt" / 1000), at,
    at + "delayMs" * interval '1 ms', greatest(now(), at + "maxDelayMs" * interval '1 ms')
  from changes where kind is not null order by source, id
  on conflict (source, id, service) do update
  set event_type = excluded.event_type, event_time = excluded.event_time, kind = excluded.kind, deliveries = excluded.deliveries,
    first_failed_at = excluded.first_failed_at, sent_at = excluded.sent_at, due_at = excluded.due_at, latest_due_at = excluded.latest_due_at
  where known.sent_at <= excluded.sent_at`;
