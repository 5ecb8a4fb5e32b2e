import { keepRunning } from '../core/background.js';
import type { Queryable } from '../core/database-client.js';
import type { LogCursor } from './log-cursor.js';
import { type Checkpoint, checkpointAt, firstCheckpoint, readMark } from './log-mark.js';
import { LogSignal } from './log-signal.js';
import { type LogEntry, readLog, type ServiceLog } from './log.js';

export interface LogTailOptions<Change> {
  readonly log: ServiceLog;
  /** Turns entries into changes for the listeners, in the same order. It may leave out entries. */
  readonly changesOf: (entries: readonly LogEntry[]) => Promise<readonly Change[]>;
  /** Called when PostgreSQL was restarted or replaced. Earlier cursors cannot be compared with later ones. */
  readonly onNewServer?: () => void;
  /** Called with every failure. Reading continues. */
  readonly onError?: (error: unknown) => void;
}

/** Called after each read, even if there are no changes. `reached` is the new cursor. */
type Listener<Change> = (changes: readonly Change[], reached: LogCursor) => void;

const batchSize = 500;

/** Reads new entries of a log once for all listeners, and only while there are listeners. */
export class LogTail<Change> {
  private readonly listeners = new Set<Listener<Change>>();
  private readonly signal = new LogSignal();
  private stopping: AbortController | undefined;
  private started: Promise<void> | undefined;
  private checkpoint = firstCheckpoint;

  constructor(private readonly options: LogTailOptions<Change>) {
    options.log.onCommit((written) => this.signal.notifyOf(written));
  }

  /** Listeners have received everything up to here. */
  get head(): LogCursor {
    const { last, next = last, position } = this.checkpoint;
    return { last: last.snapshot, next: next.snapshot, position };
  }

  /** When the server of `head` was started, in ISO 8601 with microseconds. */
  get origin(): string {
    return this.checkpoint.last.origin ?? '';
  }

  /**
   * Calls `listener` once with each change after `head`, in order. Resolves with a function that removes the listener. Rejects when the log cannot
   * be read.
   */
  async listen(listener: Listener<Change>): Promise<() => void> {
    this.listeners.add(listener);
    try {
      this.started ??= this.start();
      await this.started;
    } catch (error) {
      this.leave(listener);
      throw error;
    }
    return () => this.leave(listener);
  }

  private leave(listener: Listener<Change>): void {
    if (!this.listeners.delete(listener) || this.listeners.size > 0) return;
    this.stopping?.abort();
    this.started = undefined;
    this.signal.notify();
  }

  private async start(): Promise<void> {
    const stopping = new AbortController();
    this.stopping = stopping;
    const mark = await readMark(this.options.log.database);
    if (stopping.signal.aborted) return;
    this.checkpoint = checkpointAt(mark);
    const onError = (error: unknown): void => this.options.onError?.(error);
    void keepRunning(() => this.follow(stopping.signal), { signal: stopping.signal, onError });
  }

  private async follow(signal: AbortSignal): Promise<void> {
    const { log, changesOf } = this.options;
    const { database, service } = log;
    const isOver = (): boolean => signal.aborted;
    // A new server takes two reads. The first only corrects the checkpoint and sets `knownOrigin`. The second tells the listeners.
    let knownOrigin = this.origin;
    while (!isOver()) {
      const { entries, reached, found, origin } = await readLog(database, { service, after: this.checkpoint, limit: batchSize });
      if (origin !== knownOrigin) {
        const checkpoint = await withoutLostRows(database, this.checkpoint);
        if (isOver()) return;
        this.checkpoint = checkpoint;
        knownOrigin = origin;
        continue;
      }
      const changes = entries.length > 0 ? await changesOf(entries) : [];
      if (isOver()) return;
      if (origin !== this.origin) this.options.onNewServer?.();
      this.checkpoint = reached;
      const { head } = this;
      for (const listener of this.listeners) listener(changes, head);
      if (!reached.next) await this.signal.waitForMore(found);
    }
  }
}

/** A promoted replica may lack the last rows that were read, and gives their positions to new ones. */
const withoutLostRows = async (database: Queryable, { last }: Checkpoint): Promise<Checkpoint> => {
  const [row] = await database.query<{ newest: string }>({
    text: `select coalesce(max(position), 0)::text as newest from eventing.event_log
           where position <= $1::text::bigint and origin is distinct from pg_postmaster_start_time()`,
    values: [last.newest],
  });
  return checkpointAt({ ...last, newest: row?.newest ?? '0' });
};
