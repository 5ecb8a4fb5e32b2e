import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { DomainError } from '@ordermill/kernel';
import { pauseBefore } from '../core/background.js';
import { groupBy } from '../core/collections.js';
import { isOutage } from '../core/database-client.js';
import {
  type Catalog,
  causationOf,
  type CloudEvent,
  type DomainEvent,
  type EventDefinition,
  newId,
  timerSource,
  versionOf,
} from '../core/event.js';
import { Inbox } from '../core/ports.js';
import { currentTrace } from '../core/tracing.js';
import { crashCounts } from '../postgres/crash-counts.js';
import type { TimerId } from '../queue/timers.js';
import { ConcurrencyConflict } from './database-errors.js';
import type { Database } from './database.js';
import { RecentStreams, StreamReader } from './streams.js';
import { linkToTrace } from './trace-links.js';
import { Committer, type HandledEvent, type NewEvent, type Stream, type TimerChange, Transaction } from './transaction.js';

interface Ambient {
  readonly transaction: Transaction;
  /** The event that is being handled. It becomes the cause of all events that its handler appends. */
  readonly cause?: CloudEvent;
}

interface StreamOptions {
  /** As in EventSourced. */
  readonly summary?: string | undefined;
  /** The stream most likely does not exist yet. */
  readonly isNew?: boolean;
}

/** How long work is repeated after conflicts with other transactions. */
const longestConflictMs = 10_000;

/**
 * Runs work in an ambient transaction with optimistic concurrency: the work reads without taking locks, and all its changes are
 * written in one statement at the end. After a conflict with another transaction, the work runs again from the start, so all its
 * effects must go through the transaction.
 */
export class PostgresUnitOfWork extends Inbox {
  override readonly service: string;
  /** The categories of streams of the repositories that use this unit of work. */
  readonly categories = new Set<string>();
  private readonly ambient = new AsyncLocalStorage<Ambient>();
  private readonly reader: StreamReader;
  private readonly committer: Committer;
  private readonly crashes: ReturnType<typeof crashCounts>;
  private recent = new RecentStreams();
  private readonly listeners: ((transaction: Transaction) => void)[] = [];

  constructor(
    readonly database: Database,
    private readonly catalog: Catalog,
    /** How far tests have moved the time. */
    readonly offsetMs: () => number = () => 0,
  ) {
    super();
    this.service = database.service;
    this.reader = new StreamReader(database, catalog);
    this.committer = new Committer(database);
    this.crashes = crashCounts(database, this.service);
    // A closed connection may mean a failover. The new server may have lost the last changes, so the cached streams are dropped.
    database.pool.on('remove', () => (this.recent = new RecentStreams()));
  }

  /** Calls `listener` with what was written, after every commit of this process. */
  onCommit(listener: (transaction: Transaction) => void): void {
    this.listeners.push(listener);
  }

  /** Runs `work` in the ambient transaction, or in a new one that commits when `work` has resolved. */
  async run<T>(work: (transaction: Transaction) => Promise<T>): Promise<T> {
    const ambient = this.ambient.getStore();
    if (ambient) return join(ambient.transaction, work);
    let givesUpAt = Infinity;
    for (let conflicts = 0; ; conflicts += 1) {
      // A second conflict suggests heavy contention, so back off.
      if (conflicts > 1) await sleep(pauseBefore(conflicts, Math.random(), { first: 1, longest: 256 }));
      const transaction = new Transaction(conflicts > 0);
      try {
        const result = await this.ambient.run({ transaction }, () => work(transaction));
        transaction.isClosed = true;
        await this.commit(transaction);
        return result;
      } catch (error) {
        transaction.isClosed = true;
        if (!(error instanceof ConcurrencyConflict)) throw error;
        givesUpAt = Math.min(givesUpAt, performance.now() + longestConflictMs);
        if (performance.now() >= givesUpAt)
          throw new DomainError('unavailable', 'concurrent_update', 'too many concurrent updates, try again', { cause: error });
      }
    }
  }

  /** Runs `work` outside the ambient transaction: its changes are committed when it resolves, even if the ambient transaction fails. */
  inOwnTransaction<T>(work: () => Promise<T>): Promise<T> {
    return this.ambient.exit(work);
  }

  /** Whether the caller is handling an event or a timer. */
  isInHandler(): boolean {
    return this.ambient.getStore()?.cause !== undefined;
  }

  /**
   * Handles events, and stores their ids in the same transaction. The inbox is not read first, because nearly all events are new. If an id is
   * there already, the transaction fails, runs again, and leaves out the events in the inbox. A failed handler may leave changes in the
   * transaction, so the events that did not fail are handled again in a new one.
   */
  override async once(
    events: readonly CloudEvent[],
    handle: (event: CloudEvent) => Promise<unknown>,
    triesOf: (event: CloudEvent) => number = firstAttempt,
  ): Promise<readonly CloudEvent[]> {
    // Events that failed, and later events of their subjects. They are left out from now on, and returned.
    const excluded = new Set<CloudEvent>();
    for (let readsInbox = false; ; readsInbox = true) {
      // What this pass adds to `excluded`, unless it turns out to be a duplicate.
      const failedInPass = new Set<CloudEvent>();
      try {
        await this.run(async (transaction) => {
          failedInPass.clear();
          const included = events.filter((event) => !excluded.has(event));
          const inInbox = readsInbox || transaction.isRepeated ? await this.handledBefore(included) : [];
          const toHandle = withoutRepeats(included, inInbox);
          // A timer needs no inbox record, because deleting its row ensures that it is handled once.
          const messages = toHandle.filter(({ source }) => source !== timerSource);
          transaction.handled.push(...messages.map((event) => handledEvent(event, triesOf(event))));
          const handleInOrder = async (eventsOfSubject: readonly CloudEvent[]): Promise<void> => {
            const unfinished = new Set(eventsOfSubject);
            try {
              for (const event of eventsOfSubject) {
                await this.ambient.run({ transaction, cause: event }, () => handle(event));
                unfinished.delete(event);
              }
            } finally {
              for (const event of unfinished) failedInPass.add(event);
            }
          };
          const results = await Promise.allSettled([...groupBy(toHandle, ({ subject }) => subject).values()].map(handleInOrder));
          for (const result of results) if (result.status === 'rejected') throw result.reason;
        });
        return events.filter((event) => excluded.has(event));
      } catch (error) {
        // No event is to blame for an outage or a failed commit.
        if (isOutage(error) || failedInPass.size === 0) throw error;
        // A handler may fail because its event is a duplicate. That failure does not count, and the next pass skips the event.
        const toExclude = withoutRepeats([...failedInPass], await this.handledBefore([...failedInPass]));
        // If the only event of the call has failed, the caller gets its error instead of the event.
        if (events.length === 1 && toExclude.length === 1) throw error;
        for (const event of toExclude) excluded.add(event);
      }
    }
  }

  override countTry(body: Uint8Array): Promise<number> {
    return this.crashes.countTry(body);
  }

  override forgetTries(body: Uint8Array): Promise<void> {
    return this.crashes.forgetTries(body);
  }

  /**
   * Returns the stream as this transaction sees it, including its own appends. The stream may be outdated, because it can come from
   * this process's cache, or be assumed empty with `isNew`. Check `isCurrent` before you decide to append nothing.
   */
  stream(transaction: Transaction, name: string, { summary, isNew = false }: StreamOptions = {}): Promise<Stream> {
    const known = transaction.streams.get(name) ?? this.open(transaction, name, summary, isNew);
    transaction.streams.set(name, known);
    return known;
  }

  /** Reads a stream again unless it is current. */
  async refresh(stream: Stream, summary?: string): Promise<void> {
    if (!isOutdated(stream)) return;
    const stored = await this.reader.read(stream.name, summary);
    // Meanwhile, another handler of the transaction may have appended.
    if (isOutdated(stream)) Object.assign(stream, stored);
  }

  append(transaction: Transaction, stream: Stream, subject: string, events: readonly DomainEvent[]): void {
    const flow = this.flowOf(stream);
    if (stream.version === 0) stream.firstTrace = flow.traceparent;
    // A request starts its own trace, which needs a link. A handler continues a trace that is already linked.
    else if (stream.firstTrace && !this.ambient.getStore()?.cause) linkToTrace(stream.firstTrace);
    stream.events = [...stream.events, ...events];
    stream.isCurrent = true;
    for (const event of events) {
      stream.version += 1;
      const { source, version, internal = false } = this.definitionOf(event.type);
      transaction.events.push({
        id: newId(),
        data: event.data,
        time: event.time,
        type: event.type,
        stream: stream.name,
        subject,
        version: stream.version,
        internal,
        metadata: { actor: event.actor, source, ...flow },
        schema_version: version,
      });
    }
  }

  /**
   * Adds an event of another service to a stream that has only such events. It keeps its id, source, time, actor, correlation, cause and data,
   * and is not published. Does nothing when the stream has the event already. Throws TypeError for a type outside the catalog.
   */
  record(transaction: Transaction, stream: string, event: CloudEvent): void {
    transaction.events.push(recordedEvent(event, this.definitionOf(event.type), stream));
  }

  /**
   * Sets or cancels a timer. Its cause is the newest published event that the transaction adds to its stream, or else what caused
   * the transaction.
   */
  changeTimer(transaction: Transaction, stream: Stream, change: TimerChange): void {
    if ('cancel' in change) return void transaction.timers.set(change.cancel, null);
    const newest = transaction.events.findLast((event) => event.stream === stream.name && !event.internal);
    const metadata = { ...this.flowOf(stream), ...(newest ? { causationid: newest.id } : {}) };
    // The timer's row uses the database's clock, which tests cannot move, so their offset is subtracted.
    const due = new Date(change.set.due.getTime() - this.offsetMs());
    transaction.timers.set(change.set.key, { id: newId(), metadata, ...change.set, due });
  }

  /** Deletes a timer when the transaction commits. If it is gone by then, the work runs again, and this resolves with false. */
  completeTimer({ key, id }: TimerId): Promise<boolean> {
    return this.run(async (transaction) => {
      const text = 'select 1 from eventing.timers where key = $1 and id = $2::uuid';
      if (transaction.isRepeated && (await this.database.query({ text, values: [key, id] })).length === 0) return false;
      transaction.firedTimers.push({ key, id });
      return true;
    });
  }

  private open(transaction: Transaction, name: string, summary: string | undefined, isNew: boolean): Promise<Stream> {
    const recent = transaction.isRepeated || summary !== undefined ? undefined : this.recent.get(name);
    if (recent) return Promise.resolve({ ...recent, isCurrent: false });
    if (isNew && !transaction.isRepeated)
      return Promise.resolve({ name, version: 0, events: [], correlationId: undefined, firstTrace: undefined, isCurrent: false });
    return this.reader.read(name, summary);
  }

  private async commit(transaction: Transaction): Promise<void> {
    if (transaction.isEmpty) return;
    await this.committer.commit(transaction);
    const written = new Set(transaction.events.map(({ stream }) => stream));
    for (const read of await Promise.allSettled(transaction.streams.values()))
      if (read.status === 'fulfilled' && written.has(read.value.name) && isComplete(read.value)) this.recent.add(read.value);
    for (const listener of this.listeners) listener(transaction);
  }

  private handledBefore(events: readonly CloudEvent[]): Promise<Pick<CloudEvent, 'source' | 'id'>[]> {
    return this.database.query({
      name: 'read-inbox',
      text: `select source, id from eventing.inbox
             where service = $3 and (source, id) in (select * from unnest($1::text[], $2::text[]))`,
      values: [events.map((event) => event.source), events.map((event) => event.id), this.service],
    });
  }

  /** The metadata that ties a new event or timer to its trace, its correlation and its cause. Gives the stream a correlation id if it has none. */
  private flowOf(stream: Stream) {
    const cause = this.ambient.getStore()?.cause;
    const causationid = cause && causationOf(cause);
    stream.correlationId ??= cause?.correlationid ?? newId();
    // The spread comes last, because in Node.js 20, an object that begins with a spread and gets more properties takes 2 µs longer.
    return {
      traceparent: currentTrace(cause),
      correlationid: stream.correlationId,
      ...(causationid === undefined ? {} : { causationid }),
    };
  }

  private definitionOf(type: string) {
    const definition = this.catalog[type];
    if (!definition) throw new TypeError(`"${type}" is not in the catalog`);
    return definition;
  }
}

/** Rejects if the transaction ends before `work` does, because changes that come too late are never written. */
const join = async <T>(transaction: Transaction, work: (transaction: Transaction) => Promise<T>): Promise<T> => {
  if (!transaction.isClosed) {
    const result = await work(transaction);
    if (isOpen(transaction)) return result;
  }
  throw new Error(
    'The transaction ended before this call did, so its changes may be missing. Await the call in its handler or route',
  );
};

/** A function, because TypeScript assumes that `isClosed` does not change after a check. */
const isOpen = ({ isClosed }: Transaction): boolean => !isClosed;

const firstAttempt = (): number => 1;

/** Source and id identify an event. */
const eventKey = ({ source, id }: Pick<CloudEvent, 'source' | 'id'>): string => `${source}\n${id}`;

const withoutRepeats = (
  events: readonly CloudEvent[],
  handled: readonly Pick<CloudEvent, 'source' | 'id'>[],
): readonly CloudEvent[] => {
  const known = new Set(handled.map(eventKey));
  return events.filter((event) => {
    const key = eventKey(event);
    if (known.has(key)) return false;
    known.add(key);
    return true;
  });
};

const handledEvent = ({ source, id, time }: CloudEvent, tries: number): HandledEvent => {
  const at = Date.parse(time);
  return { source, id, time: Number.isNaN(at) ? null : at, tries };
};

/** An event of another service as a row of the log. It has no version, so that replicas record events in one stream without a conflict. */
const recordedEvent = (
  { id, source, type, subject, time, dataschema, data, sequence, correlationid, causationid, actor, traceparent }: CloudEvent,
  definition: EventDefinition,
  stream: string,
): NewEvent => ({
  id,
  data,
  time,
  type,
  stream,
  subject,
  version: null,
  internal: true,
  metadata: {
    source,
    sequence,
    correlationid,
    ...(causationid === undefined ? {} : { causationid }),
    ...(actor === undefined ? {} : { actor }),
    ...(traceparent === undefined ? {} : { traceparent }),
  },
  schema_version: versionOf(dataschema, definition.version),
});

/** False for a stream that was read from its summary on. */
const isComplete = ({ events, version }: Stream): boolean => events.length === version;

/** A function, because TypeScript assumes that `isCurrent` does not change after a check. */
const isOutdated = ({ isCurrent }: Stream): boolean => !isCurrent;
