import { withDeadline } from '../core/background.js';
import type { CloudEvent } from '../core/event.js';
import { type EventBus, isConnected, RefusedEvent } from '../core/ports.js';
import type { Parameter } from '../postgres/sql.js';
import { type LogEntry, type LogPage, readLog } from './log.js';
import { isLater } from './log-cursor.js';
import { type Checkpoint, readMark } from './log-mark.js';
import type { LogSignal } from './log-signal.js';
import { type Lease, LeaseLost, leaseMs } from './relay-lease.js';
import { Refusals } from './relay-refusals.js';
import type { Copied, TableBus } from './table-bus.js';

interface LogPublisherOptions {
  readonly lease: Lease;
  readonly bus: EventBus | undefined;
  readonly tables?: TableBus | undefined;
  readonly signal: LogSignal;
  readonly mayPublish: (page: LogPage) => Promise<boolean>;
  readonly revision: ((parameter: Parameter) => string) | undefined;
  /** Milliseconds until the relay must have stopped; Infinity while it runs. */
  readonly timeLeft: () => number;
  /** Called when the stored checkpoint has moved, or when nothing waits for the relay. */
  readonly onProgress: () => void;
  readonly onError: (error: unknown) => void;
}

const milliseconds = { renewal: 1_500, idleCheckpoint: 60_000, disconnected: 3_000, lastConfirms: 500 };
const batchSize = 500;
// Reading pauses when the JSON of the unconfirmed events reaches this size.
const maxBytes = 32 * 1024 * 1024;
// Reading pauses when this many events were published after the first unconfirmed one. Up to then, a failing service does not delay others.
const maxSpan = 20_000;
// The checkpoint moves after this many rows of other services, because every count of the backlog starts there.
const maxUnstoredRows = 2_000;

/** Publishes the log while one lease lasts. The checkpoint passes an event only when the bus has confirmed it, or when it is stored as refused. */
export class LogPublisher {
  private readonly prefix: ConfirmedPrefix<Checkpoint>;
  private readonly refusals: Refusals;
  private readonly publishing = new Set<Promise<void>>();
  private readonly failures: unknown[] = [];
  /** How far the log was read. */
  private read: Checkpoint;
  /** The checkpoint in the database. */
  private written: Checkpoint;
  /** Events up to this position may have been published by an earlier leader. */
  private inherited = 0n;
  /** The number of unconfirmed events of each subject. The bus sends one of them at a time. */
  private readonly subjects = new Map<string, number>();
  /** Whether a confirm waits for the handlers of this process, and for their retries. */
  private readonly awaitsHandlers: boolean;
  /** The rows of all services that were read since the checkpoint was last moved past a page. */
  private unstoredRows = 0;
  private unconfirmedBytes = 0;
  private isFull = false;
  private renewedAt = performance.now();
  private movedAt = -Infinity;
  private connectedAt = performance.now();

  constructor(private readonly options: LogPublisherOptions) {
    const { lease, bus, onError } = options;
    this.read = lease.start;
    this.written = lease.start;
    this.prefix = new ConfirmedPrefix(lease.start);
    this.refusals = new Refusals(lease, (event) => this.publishAgain(event), onError);
    this.awaitsHandlers = bus?.confirmsWhenHandled === true;
  }

  /** Whether a publication has failed. */
  get hasFailed(): boolean {
    return this.failures.length > 0;
  }

  /**
   * Releases the lease and resolves when the relay stops, when it may not publish, or when the bus has had no connection for 3 seconds.
   * Rejects when a publication fails: the next leader continues at the first unconfirmed event.
   */
  async run(): Promise<void> {
    const { lease, bus, timeLeft } = this.options;
    this.inherited = BigInt((await readMark(lease.log.database)).newest);
    try {
      await this.publishAll();
    } finally {
      // Wait for publications in flight, which could otherwise arrive after the next leader's publications. That leader takes over anyway once the lease expires.
      const ms = Math.max(milliseconds.lastConfirms, isConnected(bus) ? Math.min(leaseMs, timeLeft()) : 0);
      await withDeadline(Promise.all(this.publishing), ms, () => undefined);
    }
    await this.refusals.store();
    await lease.release(this.prefix.head);
    if (this.failures.length > 0) throw this.failures[0];
  }

  private async publishAll(): Promise<void> {
    const { signal, mayPublish, timeLeft, onProgress } = this.options;
    // Once the relay is asked to stop, it finishes one more read of the log, which covers everything that was committed until
    // then.
    let isLastRead = false;
    while (this.canPublish()) {
      await this.refusals.retryDue((retrying) => this.track(retrying.finally(() => signal.notify())));
      const room = this.room();
      this.isFull = room === 0;
      if (!this.read.next) isLastRead = timeLeft() < Infinity;
      const page = await this.readNext(room);
      if (page.entries.length > 0 && !(await mayPublish(page))) return;
      await this.refusals.store();
      if (room > 0) {
        // `held` has the positions of the entries that must wait behind a refused event of their subject.
        const held = await this.refusals.holdLater(page.entries);
        const copied = this.failures.length === 0 ? await this.copy(page, held) : undefined;
        if (this.failures.length > 0) return; // a failed event must be published before later ones of its subject
        const wasInLongRead = this.read.next !== undefined;
        this.publish(page, held, copied);
        if (this.prefix.span === 0) onProgress();
        if (isLastRead && !this.read.next) return;
        // A long read (see `readLog`) needs no pause between its pages, nor after them, because newer events may be waiting by then.
        if (wasInLongRead || this.read.next) continue;
      }
      if (this.awaitsHandlers) onProgress();
      await signal.waitForMore(page.found);
    }
  }

  private canPublish(): boolean {
    const { bus, timeLeft } = this.options;
    if (isConnected(bus)) this.connectedAt = performance.now();
    return this.failures.length === 0 && timeLeft() > 0 && performance.now() - this.connectedAt < milliseconds.disconnected;
  }

  /**
   * How many events can be published now. Events that wait for their subject do not count towards the window, so other subjects can
   * overtake them.
   */
  private room(): number {
    if (this.unconfirmedBytes >= maxBytes || this.prefix.span >= maxSpan) return 0;
    const window = this.options.bus?.window ?? Infinity;
    return Math.max(0, Math.min(batchSize, window - this.subjects.size));
  }

  /** Reads the next events. Renews the lease and the checkpoint in the same round trip when that is due. */
  private async readNext(limit: number): Promise<LogPage> {
    const { lease, onError, onProgress, timeLeft } = this.options;
    const { database, service } = lease.log;
    const now = performance.now();
    const { head } = this.prefix;
    const moved = head === this.written ? undefined : head;
    const isRenewalDue = moved !== undefined || now - this.renewedAt > milliseconds.renewal;
    // While handlers are at work, the renewal also records how far they were handed events. That is stored as part of a checkpoint.
    const handed = this.awaitsHandlers && this.prefix.span > 0 ? this.read : undefined;
    const stored = handed ? head : moved;
    const also = {
      name: stored ? 'write-checkpoint' : 'renew-lease',
      update: (parameter: Parameter) => lease.renewal(parameter, stored, handed),
    };
    const renewal = setInterval(() => void lease.renew().catch(onError), milliseconds.renewal); // a long log can take longer than the lease
    const query = {
      service,
      after: this.read,
      limit,
      skipsInternal: true,
      beside: this.options.revision,
      shouldContinue: () => timeLeft() > 0,
      ...(isRenewalDue ? { also } : {}),
    };
    const page = await readLog(database, query).finally(() => clearInterval(renewal));
    const before = this.read.last;
    // A snapshot goes back only when the server has recovered from a crash.
    const hasGoneBack =
      this.read !== lease.start && before.origin === page.mark.origin && isLater(before.snapshot, page.mark.snapshot);
    if (page.origin !== lease.origin || hasGoneBack || (isRenewalDue && page.changed === 0)) throw new LeaseLost();
    if (moved) onProgress();
    if (isRenewalDue) {
      this.written = head;
      this.renewedAt = now;
    }
    return page;
  }

  /**
   * Fills the queues in the database before a broker gets the events. If nothing else is unconfirmed, the checkpoint moves in the
   * same transaction.
   */
  private async copy(page: LogPage, held: ReadonlySet<string>): Promise<ReadonlyMap<LogEntry, Copied | undefined> | undefined> {
    const { lease, bus, tables, onProgress } = this.options;
    if (!tables) return undefined;
    const entries = page.entries.filter(({ position, event }) => !held.has(position) && !this.refusals.unstoredOf(event.subject));
    if (entries.length === 0) return undefined;
    const mayMoveCheckpoint = !bus && this.prefix.span === 0 && entries.length + held.size === page.entries.length;
    const fenceOf = (hasNoRefusals: boolean) => (parameter: Parameter) =>
      lease.renewal(parameter, mayMoveCheckpoint && hasNoRefusals ? page.reached : undefined);
    const events = entries.map(({ event }) => event);
    const copied = await tables.copy(events, page.beside, fenceOf);
    if (!copied) throw new LeaseLost();
    if (mayMoveCheckpoint && !copied.some((one) => one instanceof RefusedEvent)) {
      this.written = page.reached;
      this.renewedAt = performance.now();
      onProgress();
    }
    return new Map(entries.map((entry, index) => [entry, copied[index]]));
  }

  private async publishAgain(event: CloudEvent): Promise<void> {
    const { bus, tables } = this.options;
    const [copied] = (await tables?.copy([event])) ?? [];
    if (copied instanceof RefusedEvent) throw copied;
    await bus?.publish(event, true, copied);
  }

  private publish(
    { entries, mark, reached, found, seen }: LogPage,
    held: ReadonlySet<string>,
    copied: ReadonlyMap<LogEntry, Copied | undefined> | undefined,
  ): void {
    for (const entry of entries) {
      const confirm = this.prefix.add({ last: this.read.last, next: mark, position: entry.position });
      if (held.has(entry.position)) confirm();
      else this.publishOne(entry, confirm, copied?.get(entry));
    }
    // The checkpoint also passes events of other services in this database. Otherwise the next start would read them again.
    this.unstoredRows += seen;
    const isFarAhead = this.read.next !== undefined || this.unstoredRows >= maxUnstoredRows;
    if (found > 0 || isFarAhead || performance.now() - this.movedAt > milliseconds.idleCheckpoint) {
      const confirm = this.prefix.add(reached);
      confirm();
      this.movedAt = performance.now();
      this.unstoredRows = 0;
    }
    this.read = reached;
  }

  /** The callbacks must not retain `event`, because its parsed data can take much more memory than `bytes`. */
  private publishOne({ position, event, bytes }: LogEntry, confirm: () => void, copied: Copied | undefined): void {
    const { bus, signal } = this.options;
    const { id, type, subject } = event;
    const hold = (error: unknown): void => {
      if (!(error instanceof RefusedEvent)) throw error;
      this.refusals.add({ position, event: { id, type, subject }, error, onStored: confirm });
      signal.notify();
    };
    const outcome = this.refusals.unstoredOf(subject) ?? copied;
    if (outcome instanceof RefusedEvent) return hold(outcome);
    // With `broker: 'postgres'`, an event is published once it is copied to the tables.
    if (!bus) return confirm();
    const publishing = bus.publish(event, BigInt(position) <= this.inherited, outcome).then(confirm, hold);
    this.subjects.set(subject, (this.subjects.get(subject) ?? 0) + 1);
    this.unconfirmedBytes += bytes;
    this.track(publishing, () => this.release(subject, bytes));
  }

  /** Wakes the reader when there is room for more. */
  private release(subject: string, bytes: number): void {
    const { subjects } = this;
    const left = (subjects.get(subject) ?? 0) - 1;
    if (left > 0) subjects.set(subject, left);
    else subjects.delete(subject);
    const isHalfEmpty = this.unconfirmedBytes > maxBytes / 2 && this.unconfirmedBytes - bytes <= maxBytes / 2;
    this.unconfirmedBytes -= bytes;
    // Each of these holds only at the moment when a threshold is crossed, so the reader is not woken for every confirm.
    const isDownToOneBatch = left === 0 && subjects.size === batchSize;
    const isEmptyAfterFull = left === 0 && subjects.size === 0 && this.isFull;
    if (isHalfEmpty || isDownToOneBatch || isEmptyAfterFull) this.options.signal.notify();
  }

  private track(publishing: Promise<void>, onSettled?: () => void): void {
    const settle = (): void => {
      this.publishing.delete(tracked);
      onSettled?.();
    };
    const tracked = publishing.then(settle, (error: unknown) => {
      this.failures.push(error);
      settle();
    });
    this.publishing.add(tracked);
  }
}

/** Tracks events that are published in the order of the log and confirmed in any order. */
export class ConfirmedPrefix<Cursor> {
  private readonly entries: { readonly cursor: Cursor; confirmed: boolean }[] = [];

  /** Everything up to `cursor` is confirmed. */
  constructor(private cursor: Cursor) {}

  /** The last entry of the confirmed prefix. */
  get head(): Cursor {
    return this.cursor;
  }

  /** The number of entries from the first unconfirmed one on. */
  get span(): number {
    return this.entries.length;
  }

  /** Adds the next entry of the log. Call the returned function when the entry is confirmed. */
  add(cursor: Cursor): () => void {
    const entry = { cursor, confirmed: false };
    this.entries.push(entry);
    return () => {
      entry.confirmed = true;
      if (this.entries[0] === entry) this.advance();
    };
  }

  private advance(): void {
    const first = this.entries.findIndex(({ confirmed }) => !confirmed);
    const passed = this.entries.splice(0, first === -1 ? this.entries.length : first);
    this.cursor = passed.at(-1)?.cursor ?? this.cursor;
  }
}
