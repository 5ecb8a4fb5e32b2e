import { Signal } from '../core/background.js';
import { decodeEnvelope, encodeEvent } from '../core/codec.js';
import { type DatabaseClient, isOpen, type Queryable, withoutNul, writeIn } from '../core/database-client.js';
import { type CloudEvent, dataSchemaOf, timerSource } from '../core/event.js';
import type { Failure, Inbox, Message, Outcome, Processor } from '../core/ports.js';
import { createProcessor } from '../handling/processor.js';
import type { RetryPolicy } from '../handling/retries.js';
import type { ServiceLog } from '../outbox/log.js';
import type { EventMetadata } from '../outbox/outbox.js';
import { endSilentStatements } from './silent-statements.js';

/** What a handler receives when a timer is due. */
export type FiredTimer = CloudEvent<{ readonly key: string }>;

export interface TimersOptions {
  readonly log: ServiceLog;
  readonly inbox: Inbox;
  /** Called before the handler, in its transaction. Resolves with false when the timer was cancelled, or fired by another process. */
  readonly begin: (timer: TimerId) => Promise<boolean>;
  /** Its changes and the deletion of the timer commit together. */
  readonly handle: (timer: CloudEvent) => Promise<unknown>;
  /** Whether timers of a type may take long. They run beside the others, which do not wait for them. */
  readonly isSlow?: (type: string) => boolean;
  /** Whether a permanent error stops a timer. Default false: it is tried again after the last delay of `policy`. */
  readonly parksRejected?: boolean;
  readonly policy: RetryPolicy;
  /**
   * How long a claim lasts in milliseconds, default 3,500. After a crash, another process fires the timers at most 1,500 ms after the claim has
   * expired.
   */
  readonly claimMs?: number;
  readonly onFailure?: (failure: Failure, timer: { readonly key: string; readonly failedDeliveries: number }) => void;
  /** Called when the timers cannot be read; they are tried again. */
  readonly onError?: (error: unknown) => void;
}

/** Timers whose handlers take the places of a consumer. `process` also deletes each timer that it has handled. */
interface ScheduledTimersOptions extends Omit<TimersOptions, 'inbox' | 'begin' | 'handle'> {
  readonly process: Processor;
  /** While this many slow timers run, no others of their types are claimed. */
  readonly maxSlow: number;
}

const milliseconds = { longestWait: 1_000, uncommitted: 50, fullSearch: 500, recent: 2_000, retry: 1_000, claim: 3_500 };
// All slow timers of one claim run in parallel. While `maxSlow` or more run, no others of their types are claimed.
const maxClaimed = { slow: 50, fast: 500 };
/** A claim whose result has not arrived after this many times its duration is ended. By default, its process has given it up by then. */
const silentAfterClaims = 6;

/** The `causationid` of events that the handler of `event` appends. For a fired timer, it is the event that set the timer, if there was one. */
export const causationOf = ({ id, source, causationid }: CloudEvent): string | undefined =>
  source === timerSource ? causationid : id;

export interface TimersStatus {
  /** Seconds since the oldest timer that still waits was due. */
  readonly lateSeconds: number;
  /** Timers whose last attempt failed. `lateSeconds` leaves them out, because each failure moves the time when they are due. */
  readonly failing: number;
}

/** Fires the durable timers of one service. Several processes can do this at the same time. */
export class Timers {
  private readonly signal = new Signal();
  private readonly stopping = new AbortController();
  private readonly process: Processor;
  private readonly maxSlow: number;
  /** Groups of slow timers that are being fired. */
  private readonly slow = new Map<readonly DueTimer[], Promise<void>>();
  private reclaimed: Promise<void> | undefined;
  private running: Promise<void> | undefined;
  /** When the next timer is due, as far as this process knows, in milliseconds since 1970. */
  private nextAt = Infinity;
  /** When the next search for all due timers may begin. In between, only recent ones are searched. */
  private searchAllAt = -Infinity;
  private checkedClaimsAt = performance.now();

  constructor(private readonly options: TimersOptions | ScheduledTimersOptions) {
    options.log.onCommit(({ nextTimer }) => this.expect(nextTimer));
    this.process = 'process' in options ? options.process : processorOf(options);
    this.maxSlow = 'process' in options ? options.maxSlow : 4;
  }

  start(): void {
    this.running ??= this.run();
  }

  /** Claims no more timers, and finishes those that are being handled. */
  async drain(): Promise<void> {
    this.stopping.abort();
    this.signal.notify();
    await this.running;
    await Promise.all(this.slow.values());
  }

  status(): Promise<TimersStatus> {
    return readTimersStatus(this.options.log, this.options.policy);
  }

  private async run(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      const isExpecting = this.nextAt <= Date.now();
      if (isExpecting) this.nextAt = Infinity;
      let wait = milliseconds.longestWait;
      try {
        // The transaction that has set the expected timer may not have committed yet.
        if (!(await this.fireDue()) && isExpecting) wait = milliseconds.uncommitted;
        await this.endSilentClaims();
      } catch (error) {
        this.options.onError?.(error);
      }
      await this.signal.wait(Math.min(this.nextAt - Date.now(), wait));
    }
  }

  /** A claim that waits for its process locks its timers, and all other claims skip them. */
  private async endSilentClaims(): Promise<void> {
    const { log, claimMs = milliseconds.claim } = this.options;
    const ms = silentAfterClaims * claimMs;
    if (performance.now() - this.checkedClaimsAt < ms) return;
    this.checkedClaimsAt = performance.now();
    await endSilentStatements(log.database, {
      text: `strpos(query, $1::text) > 0 and query_start < now() - $2::text::float8 * interval '1 millisecond'`,
      values: [claimMark, `${ms}`],
    });
  }

  /** Wakes `run` at this time, in milliseconds since 1970. */
  private expect(at: number): void {
    // Half of the time, because the clock of the database may differ.
    if (at < Date.now() - milliseconds.recent / 2) this.searchAllAt = -Infinity;
    if (at >= this.nextAt) return;
    this.nextAt = at;
    this.signal.notify();
  }

  /** Resolves with false when no timer was due. */
  private async fireDue(): Promise<boolean> {
    const { log, claimMs: ms = milliseconds.claim, isSlow } = this.options;
    const except = this.slow.size < this.maxSlow ? [] : [...new Set([...this.slow.keys()].flat().map(({ type }) => type))];
    const limit = isSlow ? maxClaimed.slow : maxClaimed.fast;
    const began = performance.now();
    const onlyRecent = began < this.searchAllAt;
    if (!onlyRecent) this.searchAllAt = began + milliseconds.fullSearch;
    const { timers, next } = await claimTimers(log.database, log.service, { ms, except, limit, onlyRecent });
    const hasMore = timers.length === limit;
    if (hasMore) this.searchAllAt = -Infinity;
    // A search takes long while an old transaction keeps VACUUM from removing finished timers.
    else if (!onlyRecent && Number.isFinite(this.searchAllAt)) this.searchAllAt += 20 * (performance.now() - began);
    this.nextAt = Math.min(this.nextAt, Date.now() + (hasMore ? 0 : next));
    const slow = timers.filter(({ type }) => isSlow?.(type));
    for (const timer of slow) if (!timer.reclaimed) void this.fireBeside([timer]);
    // A reclaimed timer may have crashed a process. So that it harms no other, these are fired one by one.
    const reclaimed = slow.filter((timer) => timer.reclaimed);
    if (reclaimed.length > 0) this.reclaimed = this.fireBeside(reclaimed, this.reclaimed);
    await this.fire(timers.filter((timer) => !slow.includes(timer)));
    return timers.length > 0;
  }

  /** Fires slow timers while others are claimed. Never rejects. */
  private fireBeside(timers: readonly DueTimer[], after?: Promise<void>): Promise<void> {
    const firing = this.fire(timers, after)
      .catch((error: unknown) => this.options.onError?.(error))
      .finally(() => {
        const wasFull = this.slow.size >= this.maxSlow;
        this.slow.delete(timers);
        if (wasFull && this.slow.size < this.maxSlow) this.expect(0); // others of these types may be due
      });
    this.slow.set(timers, firing);
    return firing;
  }

  private async fire(timers: readonly DueTimer[], after?: Promise<void>): Promise<void> {
    if (timers.length === 0) return;
    const { log, claimMs = milliseconds.claim, onError } = this.options;
    // A handler may take longer than a claim lasts.
    const renew = (): void => void renewTimers(log.database, timers, claimMs).catch((error: unknown) => onError?.(error));
    const renewal = setInterval(renew, claimMs / 3);
    try {
      await after;
      const outcomes = await this.process(timers.map(toMessage), this.stopping.signal);
      await Promise.all(timers.map((timer, index) => this.settle(timer, outcomes[index])));
    } finally {
      clearInterval(renewal);
    }
  }

  private async settle(timer: DueTimer, outcome: Outcome | undefined): Promise<void> {
    const { log, policy, parksRejected = false, onFailure } = this.options;
    if (outcome?.type === 'done') return;
    if (outcome?.type !== 'retry' && outcome?.type !== 'park') return releaseTimer(log.database, timer);
    const { reason, error } = outcome.failure;
    const last = Math.max(policy.delays.at(-1) ?? 0, milliseconds.retry);
    if (reason === 'crashed' || (reason === 'rejected' && parksRejected)) await parkTimer(log.database, timer, error);
    else {
      const delay = outcome.type === 'retry' ? outcome.delay.ms : last;
      const isCounted = !(outcome.type === 'retry' && outcome.uncounted);
      await postponeTimer(log.database, timer, delay, error, isCounted);
      this.expect(Date.now() + delay);
    }
    onFailure?.(outcome.failure, timer);
  }
}

const processorOf = (options: TimersOptions): Processor => {
  const handle = async (timer: CloudEvent): Promise<void> => {
    if (await options.begin(timerOf(timer))) await options.handle(timer);
  };
  return createProcessor({ catalog: {}, handle, inbox: options.inbox, policy: options.policy, decode: decodeEnvelope });
};

export const readTimersStatus = async ({ database, service }: ServiceLog, { delays }: RetryPolicy): Promise<TimersStatus> => {
  // A timer that has failed is due again within twice its delay. A later limit would read the many timers that are only set.
  // PostgreSQL before 17 cannot subtract the time of a stopped timer.
  const [row] = await database.query<{ late: number | string | null; failing: number | string }>({
    name: 'read-timers-status',
    text: `select (select extract(epoch from now() - min(due)) from eventing.timers where service = $1::text and due < now())::float8 as late,
             (select count(*) from eventing.timers where service = $1::text and error is not null
                and (due < now() + $2::text::float8 * interval '1 millisecond' or due = 'infinity'))::integer as failing`,
    values: [service, `${2 * Math.max(60_000, ...delays)}`],
  });
  return { lateSeconds: Number(row?.late ?? 0), failing: Number(row?.failing ?? 0) };
};

/** Whether a timer is due, or waits for one of the delays of `policy`. */
export const hasDueTimers = async ({ database, service }: ServiceLog, { delays }: RetryPolicy): Promise<boolean> => {
  const rows = await database.query({
    text: `select key from eventing.timers
           where service = $1::text and (due <= now() or (due < 'infinity' and rounds between 1 and $2::integer)) limit 1`,
    values: [service, delays.length],
  });
  return rows.length > 0;
};

/** The key and id of a fired timer. */
export const timerOf = ({ id, timerkey }: CloudEvent): TimerId => ({ id, key: String(timerkey) });

const toMessage = ({
  key,
  id,
  type,
  subject,
  due,
  data = { key },
  metadata,
  failedDeliveries,
  reclaimed,
}: DueTimer): Message => ({
  failedDeliveries,
  redelivered: reclaimed,
  body: encodeEvent({
    specversion: '1.0',
    id,
    source: timerSource,
    type,
    subject,
    time: due.toISOString(),
    datacontenttype: 'application/json',
    dataschema: dataSchemaOf(type, 1),
    data,
    correlationid: id,
    sequence: '0',
    timerkey: key,
    ...metadata,
  }),
});

/** A key that is set again gets another id. */
export interface TimerId {
  readonly key: string;
  readonly id: string;
}

interface DueTimer extends TimerId {
  readonly type: string;
  readonly subject: string;
  readonly due: Date;
  /** Undefined in event-sourced services, whose handlers get only the key. */
  readonly data?: unknown;
  readonly metadata: Partial<EventMetadata>;
  readonly failedDeliveries: number;
  /** Whether an earlier claim has expired. The process that had it may have crashed. */
  readonly reclaimed: boolean;
}

interface Row extends Omit<DueTimer, 'key' | 'due' | 'data' | 'metadata' | 'failedDeliveries'> {
  /** Null when there is no due timer. */
  readonly key: string | null;
  readonly due: number | string;
  readonly rounds: number | string;
  readonly data: string | null;
  readonly metadata: string;
  readonly next: number | string | null;
}

interface Claim {
  /** How long the claims last. */
  readonly ms: number;
  readonly limit: number;
  /** Types to leave out. */
  readonly except: readonly string[];
  /** Leaves out timers that have been due for more than 2 seconds. */
  readonly onlyRecent: boolean;
}

/** Shows a claim in `pg_stat_activity`. */
const claimMark = '/* eventing claims timers */';

/**
 * Claims due timers, and finds the milliseconds until the next one. The claim commits before the handler starts, so that it survives a crash:
 * when it has expired, any process can claim the timer again.
 */
const claimTimers = async (
  database: Queryable,
  service: string,
  { ms, limit, except, onlyRecent }: Claim,
): Promise<{ readonly timers: readonly DueTimer[]; readonly next: number }> => {
  // The index has the rows of finished timers until the next vacuum. To read all of them each time would take long.
  const recent = onlyRecent ? `and due > now() - interval '${milliseconds.recent} milliseconds'` : '';
  const rows = await database.query<Row>({
    name: onlyRecent ? 'claim-timers-recent' : 'claim-timers',
    text: `with ${claimMark} due as (
             select key, claimed_until is not null as reclaimed from eventing.timers
             where service = $1::text and due <= now() ${recent} and (claimed_until is null or claimed_until < now())
               and type <> all ($3::text::text[])
             order by due limit $4::integer for update skip locked),
           claimed as (
             update eventing.timers set claimed_until = now() + $2::text::float8 * interval '1 millisecond'
             from due where timers.key = due.key and timers.service = $1::text
             returning timers.key, id::text as id, (extract(epoch from due) * 1000)::float8 as due, type, subject,
               data::text as data, metadata::text as metadata, rounds, reclaimed)
           select * from (
             select ceil(extract(epoch from min(due) - now()) * 1000)::float8 as next
             from eventing.timers where service = $1::text and due > now() and due < 'infinity') soonest
           left join claimed on true`,
    values: [service, `${ms}`, arrayOf(except), limit],
  });
  const timers = rows.flatMap(({ key, data, rounds, next: _next, ...row }) =>
    key === null
      ? []
      : {
          ...row,
          key,
          due: new Date(Number(row.due)),
          failedDeliveries: Number(rounds),
          metadata: JSON.parse(row.metadata) as DueTimer['metadata'],
          ...(data === null ? {} : { data: JSON.parse(data) as unknown }),
        },
  );
  return { timers, next: Number(rows[0]?.next ?? Infinity) };
};

/** Extends the claims by `ms` from now. Leaves out timers whose handlers have ended, or are about to end because their rows are being written. */
const renewTimers = async (database: Queryable, timers: readonly DueTimer[], ms: number): Promise<void> => {
  await database.query({
    name: 'renew-timers',
    text: `update eventing.timers set claimed_until = now() + $3::text::float8 * interval '1 millisecond'
           where (key, service) in (
             select key, service from eventing.timers
             where key = any ($1::text::text[]) and id = any ($2::text::uuid[]) and claimed_until is not null for update skip locked)`,
    values: [arrayOf(timers.map(({ key }) => key)), arrayOf(timers.map(({ id }) => id)), `${ms}`],
  });
};

const isTimer = 'key = $1::text and id = $2::text::uuid';

/** Stops retrying a timer until an operator acts. */
const parkTimer = async (database: Queryable, { key, id }: TimerId, error: string): Promise<void> => {
  await database.query({
    text: `update eventing.timers set due = 'infinity', claimed_until = null, error = $3::text where ${isTimer}`,
    values: [key, id, withoutNul(error)],
  });
};

const postponeTimer = async (
  database: Queryable,
  { key, id }: TimerId,
  ms: number,
  error: string,
  isCounted: boolean,
): Promise<void> => {
  await database.query({
    text: `update eventing.timers
           set rounds = rounds + ${Number(isCounted)}, error = $4::text, claimed_until = null, due = now() + $3::text::float8 * interval '1 millisecond'
           where ${isTimer}`,
    values: [key, id, `${ms}`, withoutNul(error.slice(0, 2_000))],
  });
};

const releaseTimer = async (database: Queryable, { key, id }: TimerId): Promise<void> => {
  await database.query({ text: `update eventing.timers set claimed_until = null where ${isTimer}`, values: [key, id] });
};

export interface TimerToSet {
  readonly key: string;
  readonly id: string;
  readonly due: Date;
  readonly type: string;
  readonly subject: string;
  readonly data: object;
  readonly metadata: object;
}

/** Sets a timer in the caller's transaction. Replaces a timer with the same key. */
export const setTimer = async <Tx>(database: DatabaseClient<Tx>, tx: Tx, service: string, timer: TimerToSet): Promise<void> => {
  const { key, id, due, type, subject, data, metadata } = timer;
  await writeIn(database, tx, {
    text: `with written as (
             insert into eventing.timers (key, service, id, due, type, subject, data, metadata)
             select $1::text, $2::text, $3::text::uuid, to_timestamp($4::text::float8 / 1000), $5::text, $6::text, $7::text::jsonb, $8::text::jsonb
             where ${isOpen}
             on conflict (key, service) do update set id = excluded.id, due = excluded.due, type = excluded.type,
               subject = excluded.subject, data = excluded.data, metadata = excluded.metadata, claimed_until = null, rounds = 0, error = null
             returning 1)
           select count(*)::integer as written from written having count(*) > 0`,
    values: [key, service, id, `${due.getTime()}`, type, subject, JSON.stringify(data), JSON.stringify(metadata)],
  });
};

/** Whether a timer waits or is being handled. Takes no lock. */
export const timerExists = async (database: Queryable, { key, id }: TimerId): Promise<boolean> =>
  (await database.query({ text: `select key from eventing.timers where ${isTimer}`, values: [key, id] })).length > 0;

/** Deletes a timer in the caller's transaction, by its key, or only while it has the given id. Resolves with false when there is none. */
export const deleteTimer = async <Tx>(
  database: DatabaseClient<Tx>,
  tx: Tx,
  service: string,
  { key, id }: { readonly key: string; readonly id?: string },
): Promise<boolean> => {
  const [row] = await writeIn<{ deleted: number }, Tx>(database, tx, {
    text: `with deleted as (
             delete from eventing.timers
             where ${isOpen} and key = $1::text and service = $2::text${id === undefined ? '' : ' and id = $3::text::uuid'} returning 1)
           select count(*)::integer as deleted from deleted having ${isOpen}`,
    values: [key, service, ...(id === undefined ? [] : [id])],
  });
  return Number(row?.deleted) === 1;
};

/** Text that PostgreSQL reads as an array. */
const arrayOf = (items: readonly string[]): string => `{${items.map((item) => `"${item.replaceAll(/["\\]/g, '\\$&')}"`).join()}}`;
