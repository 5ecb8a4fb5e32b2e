import { randomUUID } from 'node:crypto';
import { batched, inChunks } from '../core/collections.js';
import { nameOf, type Queryable } from '../core/database-client.js';
import type { Failure, Message, Outcome } from '../core/ports.js';
import {
  after,
  arrayIn,
  arrayOf,
  firstRows,
  isUnclaimed,
  millisecondsOf,
  millisecondsUntil,
  type Parameter,
  statementOf,
  unflushed,
} from '../postgres/sql.js';
import { claimMark } from './claim-loop.js';
import { insertLetters, letterFields, letterOf } from './dead-letters.js';
import { base64Of, errorTextOf, readState, type StoredState } from './stored-messages.js';
import { hasKeyIn, isFree, type Job, type QueueTable, runsElsewhere } from './table.js';

export interface JobStoreOptions {
  readonly database: Queryable;
  readonly table: QueueTable;
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  /** SQL: restricts the jobs that this instance takes. */
  readonly condition?: ((parameter: Parameter) => string) | undefined;
  /** How far tests have moved the time. */
  readonly offsetMs?: (() => number) | undefined;
}

export interface ClaimResult {
  readonly jobs: readonly Job[];
  /** Milliseconds until more jobs are due, or Infinity. */
  readonly nextMs: number;
  /** All jobs that were due by this time are claimed now. By the clock of `Date.now()`. */
  readonly claimedUpTo: number;
  /** How long the first of the jobs had been due. */
  readonly overdueMs: number;
}

/** A change to a job that stays in its row. */
export interface Deferral {
  readonly job: Job;
  /** Until the next attempt. Infinity holds the job until an operator acts. Default: the job keeps its turn. */
  readonly ms?: number | undefined;
  /** Null removes the stored error. Default: it stays. */
  readonly error?: string | null | undefined;
  /** The JSON of `stateOf`. */
  readonly state: string | null;
  /** Whether the job failed. A failure is counted even if the claim was lost. */
  readonly isFailure?: boolean | undefined;
  /** Whether the change also ends a claim that another worker has made since. */
  readonly endsAnyClaim?: boolean | undefined;
  /** Whether the claim continues for `ms`. */
  readonly keepsClaim?: true;
  /** The dead letter that holds the job. */
  readonly letterId?: string | undefined;
}

interface FailedJob extends Pick<Deferral, 'job' | 'endsAnyClaim'> {
  readonly message: Message;
  readonly failure: Failure;
}

/** The columns of `jobColumnsOf`, and whether an earlier claim had expired. */
export interface JobRow extends StoredState, Record<'due' | 'rounds' | 'reclaimed', number | string> {
  /** Null when no job was claimed. */
  readonly key: string | null;
  readonly id: string;
  readonly group_key?: string;
}

interface Row extends JobRow, Record<'now' | 'found', number | string> {
  readonly first: number | string | null;
  readonly last: number | string | null;
  readonly next: number | string | null;
}

/** A row becomes visible a little after the time that it has as `due`. A poll finds rows that appear even later. */
export const lateMicroseconds = 1_000_000;
export const firstId = '00000000-0000-0000-0000-000000000000';
/** SQL: the next poll finds the jobs that are due after this time. */
export const soon = `now() + interval '2 seconds'`;

export const microsecondsOf = (time: string): string => `round(extract(epoch from ${time}) * 1000000)::float8`;
export const timeOf = (microseconds: string): string =>
  `(timestamptz 'epoch' + ${microseconds}::text::float8 * interval '1 microsecond')`;

export const jobColumnsOf = ({ key, jobId, due, state, columns }: QueueTable): string =>
  `${key}::text as key, ${jobId} as id, ${microsecondsOf(due)} as due, rounds, ${state} as state, ${columns}`;

/**
 * Claims, renews, completes and defers the jobs of one consumer in one table. A job is completed after its handler has committed. If the
 * completion is lost, the job runs again and the inbox removes the repeat.
 *
 * An index keeps the entries of finished jobs until the next vacuum, which an old transaction can delay. So each claim resumes where the last one
 * ended, and only a thorough poll looks further back.
 */
export class JobStore {
  /** In microseconds since 1970. */
  protected cursor = { due: 0, id: firstId };
  /** The earliest time that was reported since the last claim began, in microseconds. */
  protected reported = Infinity;

  constructor(protected readonly options: JobStoreOptions) {}

  /** Called when a job was settled. Returns whether that may have freed other jobs. */
  settled?(job: Job, outcome: Outcome): boolean;
  /** Called after the last job was settled. */
  drain?(): Promise<void>;

  /** SQL: the rows that this instance takes. */
  rows(parameter: Parameter): string {
    const { table, consumer, condition } = this.options;
    return `${table.name} where ${table.of(`${parameter(consumer)}::text`)} and ${condition?.(parameter) ?? 'true'}`;
  }

  /** SQL: when the first unclaimed job is due, if that is soon. */
  firstDue(parameter: Parameter, isThorough: boolean): string {
    const { table } = this.options;
    const { due } = table;
    const isRecent = isThorough ? '' : `and ${due} >= ${timeOf(parameter(`${this.cursor.due}`))}`;
    return `select ${due} from ${this.rows(parameter)} ${isRecent} and ${isFree(table)} and ${due} < ${soon} order by 1 limit 1`;
  }

  /** Makes the next claim look back to this time, in milliseconds since 1970. */
  rewindTo(due: number): void {
    this.reported = Math.min(this.reported, Math.floor(due - 1) * 1_000);
  }

  /** Claims at most `limit` due jobs. It takes no further job once their messages have `mostBytes`. */
  async claim(limit: number, mostBytes: number): Promise<ClaimResult> {
    const { table } = this.options;
    this.rewind();
    const [claim, began] = [randomUUID(), Date.now()];
    const rows = await this.query<Row>('claim', (parameter) => this.claimStatement(parameter, claim, limit, mostBytes));
    const jobs = this.jobsOf(rows, claim);
    const [summary] = rows;
    const [now, found, last] = [Number(summary?.now), Number(summary?.found), Number(summary?.last)];
    const hasMore = jobs.length > 0 && (found === limit || found > jobs.length);
    const settled = now - lateMicroseconds;
    const id = (table.hasIdInIndex ? jobs.at(-1)?.id : undefined) ?? firstId;
    if (!table.isSmall) this.cursor = hasMore && last < settled ? { due: last, id } : { due: settled, id: firstId };
    return {
      jobs,
      nextMs: hasMore ? 0 : Number(summary?.next ?? Infinity),
      claimedUpTo: hasMore ? began - (now - last) / 1_000 : began,
      overdueMs: (now - Number(summary?.first ?? now)) / 1_000,
    };
  }

  /** Extends claims, also one that a replaced timer has passed on to its successor. */
  async renew(jobs: readonly Job[]): Promise<void> {
    const { name, lease, claimMs } = this.options.table;
    await this.query('renew', (parameter) => {
      const isClaimed = this.locking(this.haveClaims(parameter, jobs), true);
      return `update ${name} set ${lease} = ${after(parameter(`${claimMs}`))} where ${isClaimed}`;
    });
  }

  /** Removes a job whose handler has succeeded, unless its claim was lost. */
  readonly complete = batched(async (jobs: readonly Job[]) => {
    const { finish, isSetByUsers } = this.options.table;
    if (!finish) return [];
    return this.query('complete', (parameter) => {
      const isClaimed = this.haveClaims(parameter, jobs, isSetByUsers);
      return `with ${finish(isSetByUsers ? this.locking(isClaimed) : isClaimed, 'null')} select ${unflushed} as setting`;
    });
  });

  /** Replaces a job with its dead letter in one statement. Resolves with true if it stays instead, because another worker is running it. */
  readonly deadLetter = batched(async (failed: readonly FailedJob[]): Promise<readonly boolean[]> => {
    const staying = new Set<string>();
    for (const chunk of inChunks(failed, ({ message }) => message.body.length))
      for (const { id } of await this.query<{ id: string }>('dead-letter', (parameter) => this.letterStatement(parameter, chunk)))
        staying.add(id);
    return failed.map(({ job }) => staying.has(job.id));
  });

  /** Resolves with false if the job is gone, or stays with another worker. */
  readonly defer = batched(async (deferrals: readonly Deferral[]): Promise<readonly boolean[]> => {
    const rows = await this.query<{ place: number | string }>('defer', (parameter) => this.deferStatement(parameter, deferrals));
    const changed = new Set(rows.map(({ place }) => Number(place)));
    return deferrals.map((_, place) => changed.has(place));
  });

  /**
   * For tables that users write, after a job was settled. A timer that has replaced the job has waited under its claim, and is released now.
   * `dueAt` is the time of that timer. `isLocked`: the row still has the claim because a transaction has locked it, so the caller must try again.
   */
  readonly releaseSuccessor = batched(async (jobs: readonly Job[]) => {
    const { name, key, jobId } = this.options.table;
    const rows = await this.query<{ claim: string; due: number | string | null }>('release', (parameter) => {
      const isClaimed = this.haveClaims(parameter, jobs);
      const isSuccessor = `${isClaimed} and not ${isAmong(
        jobId,
        parameter,
        jobs.map(({ id }) => id),
      )}`;
      return `with released as (update ${name} set claim = null, claimed_until = null where ${this.locking(isSuccessor)} returning id, due)
              select concat(claim, ${key}) as claim, (select ${millisecondsOf('due')} from released where released.id = job.id) as due
              from ${name} job where ${isClaimed}`;
    });
    const times = new Map(rows.map(({ claim, due }) => [claim, due]));
    return jobs.map((job) => {
      const due = times.get(job.claim + job.key);
      return { isLocked: due === null, dueAt: Number(due ?? Infinity) };
    });
  });

  /** Moves the cursor back to the earliest time that was reported. */
  protected rewind(): void {
    if (this.reported <= this.cursor.due) this.cursor = { due: this.reported, id: firstId };
    this.reported = Infinity;
  }

  protected jobsOf(rows: readonly JobRow[], claim: string): readonly Job[] {
    const { table, consumer, offsetMs } = this.options;
    const context = { consumer, offsetMs: offsetMs?.() ?? 0 };
    return rows.flatMap((row): Job | [] => {
      if (row.key === null) return [];
      const [content, rounds] = [table.toMessage(row as never, context), Number(row.rounds)];
      const message = content && {
        ...content,
        ...readState(row),
        failedDeliveries: rounds,
        redelivered: Number(row.reclaimed) === 1,
      };
      return { key: row.key, id: row.id, claim, due: Number(row.due), group: row.group_key, rounds, message };
    });
  }

  private claimStatement(parameter: Parameter, claim: string, limit: number, mostBytes: number): string {
    const { table, consumer } = this.options;
    const { name, key, due, lease, hasIdInIndex } = table;
    const [rows, since] = [this.rows(parameter), timeOf(parameter(`${this.cursor.due}`))];
    const isAhead = hasIdInIndex ? `(due, id) >= (${since}, ${parameter(this.cursor.id)}::text::uuid)` : `${due} >= ${since}`;
    const order = hasIdInIndex ? 'due, id' : 'due';
    const found = `select ${key} as key, ${hasIdInIndex ? 'id,' : ''} ${due} as due, ${table.bytes} as bytes,
                     ${lease === 'due' ? 'claim' : lease} is not null as reclaimed
                   from ${rows} and ${isAhead} and ${due} <= now() and ${isFree(table)} and ${table.isReady ?? 'true'} order by ${order}`;
    return `with ${claimMark} found as (${firstRows(found, `${parameter(limit)}::integer`, 'for update skip locked')}),
            chosen as (
              select key, due, reclaimed from (
                select *, sum(bytes) over (order by ${order} rows between unbounded preceding and 1 preceding) as earlier from found) sized
              where coalesce(earlier, 0) < ${parameter(mostBytes)}::integer),
            claimed as (
              update ${name} set claim = ${parameter(claim)}::text::uuid, ${lease} = ${after(parameter(`${table.claimMs}`))}
              where ${hasKeyIn(table, 'array(select key from chosen)')} and coalesce(${table.of(`${parameter(consumer)}::text`)}, false)
              returning ${jobColumnsOf(table)},
                (${key} = any (array(select key from chosen where reclaimed)))::integer as reclaimed)
            select * from (
              select ${unflushed} as setting, ${microsecondsOf('now()')} as now, (select count(*)::integer from found) as found,
                ${microsecondsOf('min(due)')} as first, ${microsecondsOf('max(due)')} as last, (
                  select ceil(${millisecondsUntil(due)}) from ${rows} and ${due} > now() and ${due} < ${soon} order by ${due} limit 1) as next
              from chosen) summary
            left join claimed on true order by claimed.due, claimed.id collate "C"`;
  }

  private letterStatement(parameter: Parameter, failed: readonly FailedJob[]): string {
    const { table, consumer } = this.options;
    const { name, key, jobId } = table;
    const jobs = failed.map(({ job }) => job);
    const isOneOf = (some: readonly FailedJob[]): string =>
      isAmong(
        jobId,
        parameter,
        some.map(({ job }) => job.id),
      );
    const isSameJob = `${this.haveKeys(parameter, jobs)} and ${isOneOf(failed)}`;
    const mayEnd = `(${isUnclaimed} or ${this.haveClaims(parameter, jobs)} or ${isOneOf(failed.filter(({ endsAnyClaim }) => endsAnyClaim))})`;
    const letters = failed.map(({ job, message, failure }) => ({
      key: job.key,
      body: base64Of(message.body),
      ...letterOf(message, failure),
    }));
    const error = `(select left(error, 2000) from known where known.key = ${name}.${key})`;
    return `with known as (
              select * from json_to_recordset(${parameter(JSON.stringify(letters))}::text::json) as known (key ${table.keyType}, body text, ${letterFields})),
            ${table.finish?.(this.locking(`${isSameJob} and ${mayEnd}`), error)},
            stored as (${insertLetters(`select ${parameter(consumer)}::text as consumer, known.* from known join finished using (key)`)})
            select ${jobId} as id from ${name} where ${isSameJob} and not ${mayEnd}`;
  }

  private deferStatement(parameter: Parameter, deferrals: readonly Deferral[]): string {
    const { table } = this.options;
    const { name, key, jobId, retryAt, lease } = table;
    const changes = deferrals.map(({ job, ms, error, state, isFailure, endsAnyClaim, keepsClaim, letterId }, place) => ({
      place,
      job_key: job.key,
      job_id: job.id,
      job_claim: job.claim,
      job_rounds: job.rounds,
      new_ms: Number.isFinite(ms) ? ms : null,
      new_rounds: isFailure ? job.rounds + 1 : null,
      new_error: error && errorTextOf(error),
      new_state: state,
      new_letter: letterId,
      // A job that is released before it has run may still be the cause of a crash, and an expired lease marks it as such.
      stays_expired: ms === undefined && job.message?.redelivered === true,
      is_held: ms === Infinity,
      ends_any_claim: endsAnyClaim === true,
      keeps_claim: keepsClaim === true,
      clears_error: error === null,
    }));
    const isSameJob = `${jobId} = job_id`;
    const hasClaim = `claim = job_claim ${table.isSetByUsers ? `and ${isSameJob}` : ''}`;
    const newLease = `case when ${runsElsewhere} then ${lease} when keeps_claim then ${after('new_ms')} when stays_expired then now() end`;
    const rows = this.haveKeys(
      parameter,
      deferrals.map(({ job }) => job),
    );
    // `concat` keeps the join from choosing an index, so that `locking` decides how the rows are found.
    return `with change as (
              select * from json_to_recordset(${parameter(JSON.stringify(changes))}::text::json) as change (
                place integer, job_key ${table.keyType}, job_id text, job_claim uuid, job_rounds integer, new_ms float8, new_rounds integer,
                new_error text, new_state text, new_letter uuid, is_held boolean, ends_any_claim boolean, keeps_claim boolean,
                clears_error boolean, stays_expired boolean)),
            changed as (
              update ${name}
              set claim = case when ${runsElsewhere} then claim when keeps_claim then job_claim end,
                ${lease === 'due' ? '' : `${lease} = ${newLease},`}
                ${retryAt} = case when ${runsElsewhere} then ${retryAt} when is_held then 'infinity'
                  else coalesce(${after('new_ms')}, ${lease === 'due' ? 'now()' : retryAt}) end,
                rounds = greatest(rounds, new_rounds), error = case when not clears_error then coalesce(new_error, error) end,
                ${table.setState(`case when rounds <= job_rounds then new_state else ${table.state} end`)}
              from change where concat(${key}) = concat(job_key) and ${this.locking(rows)} and ((${hasClaim}) or (rounds < new_rounds and ${isSameJob}))
              returning place, coalesce(claim = job_claim, true) as is_own)
            select place from changed where is_own`;
  }

  /** SQL: the consumer's rows with the keys of these jobs. `coalesce` keeps the planner on the index of the key. */
  private haveKeys(parameter: Parameter, jobs: readonly Job[]): string {
    const { table, consumer } = this.options;
    return `${this.keyIn(parameter, jobs)} and coalesce(${table.of(`${parameter(consumer)}::text`)}, false)`;
  }

  /** SQL: the rows that still have the claims of these jobs. With `areSame`, only while they have not been replaced. */
  private haveClaims(parameter: Parameter, jobs: readonly Job[], areSame = false): string {
    const { key, jobId, lease } = this.options.table;
    const pairs = jobs.map((job) => job.claim + (areSame ? job.id : job.key));
    // When 0.2.0 replaces a timer, it resets only the lease.
    return `${this.keyIn(parameter, jobs)} and ${isAmong(`concat(claim, ${areSame ? jobId : key})`, parameter, pairs)}
            and coalesce(${lease} is not null, false)`;
  }

  private keyIn(parameter: Parameter, jobs: readonly Job[]): string {
    const { table } = this.options;
    return hasKeyIn(table, arrayIn(parameter(arrayOf(jobs.map((job) => job.key))), table.keyType));
  }

  /** SQL: locks the rows of a condition in the table's order. Without one, it skips locked rows if they may stay locked for long, or `maySkip`. */
  private locking(condition: string, maySkip = false): string {
    const { table } = this.options;
    const { name, key, lockOrder, isSetByUsers } = table;
    if (!lockOrder && !isSetByUsers && !maySkip) return condition;
    const lock = lockOrder ? `order by ${lockOrder} for update` : 'for update skip locked';
    // A key is not unique by itself in every table, so the condition is applied again.
    return `${hasKeyIn(table, `array(select ${key} from ${name} where ${condition} ${lock})`)} and coalesce(${condition}, false)`;
  }

  protected query<Result extends object>(step: string, build: (parameter: Parameter) => string): Promise<Result[]> {
    const { text, values } = statementOf(build);
    return this.options.database.query<Result>({ name: nameOf(`${step}-${this.options.table.kind}`, text), text, values });
  }
}

/** SQL: a text is one of many. Inside `coalesce`, PostgreSQL looks it up in a hash table and does not plan a join. */
const isAmong = (text: string, parameter: Parameter, texts: readonly string[]): string =>
  `coalesce(${text} in (select unnest(${parameter(arrayOf(texts))}::text::text[])), false)`;
