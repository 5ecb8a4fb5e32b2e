import { createHash, randomUUID } from 'node:crypto';
import { keepRunning, pausedFor, Signal, withDeadline } from '../core/background.js';
import { messageOf } from '../core/database-client.js';
import { type Connect, Listening } from './listening.js';
import type { Parameter } from './sql.js';

/** There is work: in the log or the timers of a service, or in the tables of a consumer. */
export interface Wakeup {
  readonly kind: 'log' | 'timers' | 'queue';
  /** `SERVICE`, or for a queue and timers also `SERVICE.NAME`. */
  readonly name: string;
  /** In milliseconds since 1970. */
  readonly due: number;
}

export interface WakeupsOptions {
  readonly connect: Connect;
  /** Whether `connect` comes from the option `listen`. Then a pooler is a mistake, and is reported. */
  readonly isChosen: boolean;
  readonly service: string;
  /** Called with the wake-ups of other instances, and with those of this one that have waited for a transaction. */
  readonly onWakeup: (wakeup: Wakeup) => void;
  readonly onError: (error: unknown) => void;
}

/**
 * Reports that wake-ups do not work, so that work waits for a poll. The message advises on the option `listen`. A host with a
 * setting of its own builds its own message from `reason`.
 */
export class WakeupsUnavailable extends Error {
  constructor(
    readonly reason: string,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

interface Unsent extends Wakeup {
  /** It is sent when this transaction has ended. */
  readonly after: string | undefined;
  /** By the clock of `performance.now()`. */
  readonly since: number;
}

/** Only the relay's leader listens on `log`, and only instances with handlers listen on `work`. */
type Channel = 'log' | 'work';

const milliseconds = { start: 1_000, stop: 500, heartbeat: 10_000 };
/** Work that is due later than this gets no wake-up, because a poll finds it in time. */
const maxDueInMs = 2_000;
/** A wake-up that waits for a transaction checks at least this often whether the transaction has ended, and is dropped in the end. */
const transactionWaitMs = { longestPause: 100, dropAfter: 30_000 };
const pauseAfterFlushMs = { shortest: 5, longest: 50 };
const maxUnsent = 1_000;
const reportedFailure = 3;

/**
 * Tells other processes about work, with NOTIFY on a dedicated connection. A NOTIFY in the caller's transaction would serialize all
 * notifying commits on the server. A wake-up may be lost, because polling finds the work too.
 */
export class Wakeups {
  private readonly id = randomUUID();
  private readonly stopping = new AbortController();
  private readonly signal = new Signal();
  private readonly channels = new Set<Channel>();
  private readonly unsent = new Map<string, Unsent>();
  /** Calls of `send` since the last statement that has sent something. */
  private merged = 0;
  private connection: Listening | undefined;
  private running: Promise<void> | undefined;
  private onSettled: (() => void) | undefined;
  /** The number of failures since the last successful wake-up or connection check. */
  private failures = 0;
  private hasReportedPooler = false;

  constructor(private readonly options: WakeupsOptions) {}

  /** Resolves when it listens or has failed, or after a second. */
  async start(): Promise<void> {
    if (this.running) return;
    const settled = new Promise<void>((resolve) => (this.onSettled = resolve));
    this.running = keepRunning(() => this.serve(), { signal: this.stopping.signal, onError: (error) => this.report(error) });
    await withDeadline(settled, milliseconds.start, () => undefined);
  }

  listen(channel: Channel): void {
    this.channels.add(channel);
    this.signal.notify();
  }

  /** `after` is the id of a transaction that may still be open. */
  send(wakeup: Wakeup, after?: string): void {
    if (!this.connection || this.unsent.size >= maxUnsent || wakeup.due > Date.now() + maxDueInMs) return;
    const key = `${wakeup.kind} ${wakeup.name} ${after}`;
    const due = Math.min(wakeup.due, this.unsent.get(key)?.due ?? Infinity);
    this.unsent.set(key, { ...wakeup, due, after, since: performance.now() });
    this.merged += 1;
    this.signal.notify();
  }

  /**
   * SQL: a column that wakes the other instances of these consumers when its statement commits, which saves a round trip. A
   * commit with NOTIFY needs a server-wide lock, which another program may hold for long, so `lock_timeout` makes it fail instead
   * of waiting.
   */
  readonly ofQueues = (consumers: readonly string[], parameter: Parameter): string => {
    const rows = JSON.stringify(consumers.map((name) => this.rowOf({ kind: 'queue', name, due: 0 })));
    return `(select concat(count(pg_notify(channel, payload)::text), set_config('lock_timeout', '100ms', true))
             from json_to_recordset(${parameter(rows)}::text::json) as wakeup (payload text, channel text))`;
  };

  /** Sends what is left, and closes the connection. */
  async drain(): Promise<void> {
    this.stopping.abort();
    this.signal.notify();
    if (this.running && this.unsent.size > 0) await withDeadline(this.running, milliseconds.stop, () => undefined);
    this.connection?.close();
    await this.running;
  }

  /** Uses one connection until it fails. */
  private async serve(): Promise<void> {
    const { signal } = this.stopping;
    try {
      const events = { onNotification: (payload: string) => this.receive(payload), onError: () => this.signal.notify() };
      const connection = new Listening(this.options.connect, events);
      this.connection = connection;
      const mayListen = await connection.hasOwnSession();
      if (!mayListen) this.reportPooler();
      const heard = new Set<Channel>();
      while (!signal.aborted) {
        for (const channel of this.channels) {
          if (!mayListen || heard.has(channel)) continue;
          await connection.query({ text: `listen ${channelOf(channel, this.options.service)}` });
          heard.add(channel);
        }
        this.onSettled?.();
        const began = performance.now();
        await this.signal.wait(this.msUntilFlush());
        connection.checkOpen();
        // After a long idle wait, an empty flush serves as the heartbeat that tests the connection.
        if (this.unsent.size > 0 || performance.now() - began > milliseconds.heartbeat / 2) await this.flush(connection);
      }
      if (this.unsent.size > 0) await this.flush(connection);
    } finally {
      this.connection?.close();
      this.connection = undefined;
      this.unsent.clear();
      this.onSettled?.();
    }
  }

  /**
   * How long to wait before the next `flush`. While wake-ups wait for their transactions, it is a quarter of the time that the youngest
   * has waited, so that a short transaction is noticed at once and a long one costs few statements.
   */
  private msUntilFlush(): number {
    if (this.unsent.size === 0) return milliseconds.heartbeat;
    const youngest = Math.max(...[...this.unsent.values()].map(({ since }) => since));
    return Math.min(transactionWaitMs.longestPause, 1 + (performance.now() - youngest) / 4);
  }

  /** One statement sends all that is ready. Then follows a pause that grows with the load, so that wake-ups are merged. */
  private async flush(connection: Listening): Promise<void> {
    const { merged } = this;
    const taken = [...this.unsent];
    this.unsent.clear();
    const rows = taken.map(([key, wakeup]) => ({ key, after: wakeup.after, ...this.rowOf(wakeup) }));
    // The commit waits for a lock of the whole server. Without a timeout, its backend would keep waiting after this connection was replaced.
    const sent = await connection.query<{ key: string }>({
      text: `select key, pg_notify(channel, payload)::text as sent, set_config('lock_timeout', '1s', true) as lock_timeout
             from json_to_recordset($1::text::json) as wakeup (key text, after xid8, payload text, channel text)
             where after is null or pg_visible_in_snapshot(after, pg_current_snapshot())`,
      values: [JSON.stringify(rows)],
    });
    this.failures = 0;
    const keys = new Set(sent.map(({ key }) => key));
    for (const [key, wakeup] of taken) {
      if (keys.has(key) && wakeup.after !== undefined) this.options.onWakeup(wakeup);
      if (!keys.has(key) && performance.now() - wakeup.since < transactionWaitMs.dropAfter) this.unsent.set(key, wakeup);
    }
    if (keys.size === 0) return;
    this.merged -= merged;
    await pausedFor(Math.min(pauseAfterFlushMs.longest, Math.max(pauseAfterFlushMs.shortest, 2 * merged)), this.stopping.signal);
  }

  private rowOf({ kind, name, due }: Wakeup): { readonly payload: string; readonly channel: string } {
    const [service = name] = name.split('.');
    // Clocks differ between machines, so the due time is sent as a delay.
    const payload = `${this.id} ${kind} ${name} ${Math.max(0, Math.ceil(due - Date.now()))}`;
    return { payload, channel: channelOf(kind === 'log' ? kind : 'work', service) };
  }

  /** Any role of the database can notify, and later releases may send other kinds. */
  private receive(payload: string): void {
    const [, sender, kind, name, ms] = /^(\S+) (log|timers|queue) (\S+) (\d{1,5})$/.exec(payload) ?? [];
    if (name !== undefined && sender !== this.id)
      this.options.onWakeup({ kind: kind as Wakeup['kind'], name, due: Date.now() + Number(ms) });
  }

  /** Reports the third failure in a row, so that a connection that is replaced at once causes no report. */
  private report(cause: unknown): void {
    this.failures += 1;
    if (this.failures !== reportedFailure) return;
    const message = `The connection for wake-ups failed: ${messageOf(cause)}. Until it is back, events wait up to a second for a poll. To do without this connection, set listen: false.`;
    this.options.onError(new WakeupsUnavailable(messageOf(cause), message, { cause }));
  }

  private reportPooler(): void {
    if (!this.options.isChosen || this.hasReportedPooler) return;
    this.hasReportedPooler = true;
    const message =
      'listen: this URL leads to a pooler in transaction mode, so events wait up to a second for a poll. Give the URL of PostgreSQL itself.';
    this.options.onError(new WakeupsUnavailable('the URL leads to a pooler in transaction mode', message));
  }
}

/** The service's name is hashed, because a channel name has at most 63 bytes, and the name alone can be that long. */
const channelOf = (channel: Channel, service: string): string =>
  `eventing_${channel}_${createHash('sha256').update(service).digest('hex').slice(0, 16)}`;
