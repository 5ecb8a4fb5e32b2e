import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { batched, inChunks } from '../core/collections.js';
import { nameOf, type Queryable } from '../core/database-client.js';
import type { Failure, Message, Outcome } from '../core/ports.js';
import { arrayIn, arrayOf, microsecondsOf, millisecondsOf, type Parameter, timeOf, skipDiskFlush } from '../postgres/sql.js';
import { claimTag } from './claim-loop.js';
import { Cursor } from './cursor.js';
import { letterOf } from './dead-letters.js';
import { base64Of, errorTextOf, readState, type StoredState } from './stored-messages.js';
import type { ClaimedRow, Job, QueueTable } from './table.js';

/** Restricts the jobs that an instance takes. These are fields of eventing.reader. */
export interface JobFilter {
  readonly only_types?: readonly string[];
  readonly except_types?: readonly string[];
  readonly only_redriven_runs?: true;
}

export interface JobStoreOptions {
  readonly database: Queryable;
  readonly table: QueueTable;
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  readonly filter?: (() => JobFilter) | undefined;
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
  /** Until the next attempt. Infinity holds the job until an operator acts. Default: the job is released at once. */
  readonly ms?: number | undefined;
  /** Whether the claim continues for `ms`. */
  readonly keepsClaim?: true;
  /** Null removes the stored error. Default: it stays. */
  readonly error?: string | null | undefined;
  /** The JSON of `stateOf`. */
  readonly state: string | null;
  /** Whether the job failed. A failure is counted even if the claim was lost. */
  readonly isFailure?: boolean | undefined;
  /** Whether the change also ends a claim that another worker has made since. */
  readonly endsAnyClaim?: boolean | undefined;
  /** The dead letter that holds the job. */
  readonly letterId?: string | undefined;
}

interface FailedJob {
  readonly job: Job;
  readonly message: Message;
  readonly failure: Failure;
}

export interface JobRow extends ClaimedRow, StoredState {
  readonly rounds: number | string;
  readonly was_claimed: number | string;
  readonly group_key?: string;
}

/**
 * After its jobs, every claim returns one more row, which has no key. `due` is when the next job is due, if that is soon. Both
 * times are in microseconds since 1970.
 */
interface ClaimSummary {
  readonly due: number | string | null;
  readonly now: number | string;
}

/**
 * Claims, renews, completes and defers the jobs of one consumer in one table, through the functions in postgres/functions.
 * A job is completed after its handler has committed. If a claim or a completion is lost, the job runs again and the inbox
 * removes the duplicate, so these two statements do not wait for the disk (`skipDiskFlush`).
 */
export class JobStore {
  private readonly cursor = new Cursor();

  constructor(protected readonly options: JobStoreOptions) {}

  /** SQL: the jobs that this instance takes, as an eventing.reader. */
  reader(parameter: Parameter): string {
    return `json_populate_record(null::eventing.reader, ${parameter(this.readerJson)}::text::json)`;
  }

  /** SQL: when the first unclaimed job is due, if that is soon. A thorough poll also looks behind the cursor. */
  firstDue(parameter: Parameter, isThorough: boolean): string {
    const since = isThorough ? `'-infinity'` : timeOf(parameter(`${this.cursor.due}`));
    return `select eventing.first_due_${this.options.table.functions}(${this.reader(parameter)}, ${since})`;
  }

  /** Makes the next claim look back to this time, in milliseconds since 1970. */
  rewindTo(due: number): void {
    this.cursor.report(due);
  }

  /** As `rewindTo`, for a job that was just written. It is a method of its own because `LaneStore` overrides it. */
  noteWritten(due: number): void {
    this.rewindTo(due);
  }

  /** Claims at most `limit` due jobs. It takes no further job once their messages have `maxBytes`. */
  async claim(limit: number, maxBytes: number): Promise<ClaimResult> {
    const { functions, claimMs } = this.options.table;
    this.cursor.rewind();
    const claim = randomUUID();
    const began = Date.now();
    // The fields of eventing.claim_request, in their order: claim, lease_ms, max_jobs, max_bytes, since and since_id.
    const request = [claim, claimMs, limit, Math.floor(maxBytes), `${this.cursor.due}`, this.cursor.id];
    const rows = await this.query<JobRow>(
      'claim',
      `select ${claimTag} key, id, ${microsecondsOf('due')} as due, rounds, state, ${millisecondsOf('first_failed_at')} as failed,
         was_claimed::integer, body, envelope, case when key is null then ${microsecondsOf('now()')} end as now,
         (select ${skipDiskFlush}) as setting
       from eventing.claim_${functions}(json_populate_record(null::eventing.reader, $1::text::json),
         row($2::text::uuid, $3::integer, $4::integer, $5::integer, ${timeOf('$6')}, $7::text)::eventing.claim_request)`,
      [this.readerJson, ...request],
    );
    const summary = rows.pop() as ClaimSummary | undefined;
    const now = Number(summary?.now);
    const jobs = rows.map((row) => this.toJob(row, claim));
    const overdueMs = msBetween(jobs[0]?.due ?? now, now);
    const bytes = jobs.reduce((sum, { message }) => sum + (message?.body.length ?? 0), 0);
    const isFull = jobs.length === limit || bytes >= maxBytes;
    const last = jobs.at(-1);
    if (isFull && last) {
      // More jobs may be due, so the next claim follows at once and resumes at the last job.
      this.cursor.advance(now, last);
      return { jobs, overdueMs, nextMs: 0, claimedUpTo: began - msBetween(last.due, now) };
    }
    this.cursor.advance(now);
    const nextDue = Number(summary?.due ?? Infinity);
    return { jobs, overdueMs, nextMs: Math.ceil(msBetween(now, nextDue)), claimedUpTo: began };
  }

  /**
   * Extends the claims of jobs, including a claim that a successor has inherited (see `releaseSuccessor`). Resolves with the timers that
   * it had to skip, because a transaction has locked their rows.
   */
  async renew(jobs: readonly Job[]): Promise<ReadonlySet<Job>> {
    const { name, functions, claimMs, hasKeyIn } = this.options.table;
    const [renewal] = await this.query<{ now: number | string }>(
      'renew',
      `select ${microsecondsOf('now()')} as now, eventing.renew_${functions}($1::text,
         array(select job from json_populate_recordset(null::eventing.held_job, $2::text::json) job), $3::integer)::text as renewed`,
      [this.owner, toClaimsJson(jobs), claimMs],
    );
    if (!hasKeyIn) return new Set();

    // A statement does not see what its own function has written, so this needs a second one.
    const rows = await this.query<Pick<Job, 'key' | 'claim'>>(
      'find-unrenewed',
      `select key, claim::text as claim from ${name} where ${hasKeyIn(arrayIn('$1', 'text'))} and claimed_until < ${timeOf('$2')}`,
      [arrayOf(jobs.map(({ key }) => key)), `${Number(renewal?.now) + (claimMs - 1) * 1_000}`],
    );
    const unrenewed = new Set(rows.map(({ key, claim }) => `${claim} ${key}`));
    return new Set(jobs.filter(({ key, claim }) => unrenewed.has(`${claim} ${key}`)));
  }

  /** Removes one job or several whose handlers have succeeded, unless their claims were lost. */
  readonly complete = batched(async (jobs: readonly (Job | readonly Job[])[]) => {
    const text = `select count(*)::integer as finished, ${skipDiskFlush} as setting
      from eventing.finish_${this.options.table.functions}($1::text,
        array(select job from json_populate_recordset(null::eventing.held_job, $2::text::json) job))`;
    await this.query('complete', text, [this.owner, toClaimsJson(jobs.flat())]);
    return [];
  });

  /** Replaces a job with its dead letter in one statement, unless its claim was lost. */
  readonly deadLetter = batched(async (failed: readonly FailedJob[]) => {
    const text = `with letter as (
        select * from json_to_recordset($2::text::json) as letter (key text, id text, claim uuid, body text, letter_id uuid,
          type text, subject text, event_id text, reason text, error text, stack text, tries integer, failed float8, envelope text)),
      finished as (
        select key, claim from eventing.finish_${this.options.table.functions}(
          $1::text, array(select row(key, id, claim, error)::eventing.held_job from letter)))
      insert into eventing.dead_letters (service, body, tries, first_failed_at,
        type, subject, event_id, reason, error, stack, letter_id, envelope)
      select $1::text, decode(body, 'base64'), tries, to_timestamp(failed / 1000),
        type, subject, event_id, reason, error, stack, letter_id, envelope
      from letter join finished using (key, claim)
      on conflict (letter_id) do nothing`;
    for (const chunk of inChunks(failed, ({ message }) => message.body.length)) {
      const letters = chunk.map(({ job: { key, id, claim }, message, failure }) => {
        return { key, id, claim, body: base64Of(message.body), ...letterOf(message, failure) };
      });
      await this.query('dead-letter', text, [this.owner, JSON.stringify(letters)]);
    }
    return [];
  });

  /**
   * Moves a job to its next state. Resolves with false if the job is gone, or stays with another worker. Calls in one turn of the
   * event loop share a statement, because a claim between two statements could take a subject's later events before its first.
   */
  readonly defer = batched(async (deferrals: readonly Deferral[]): Promise<readonly boolean[]> => {
    const rows = await this.query<{ is_moved: number | string }>(
      'defer',
      `select is_moved::integer from eventing.defer_${this.options.table.functions}(
         $1::text, array(select change from json_populate_recordset(null::eventing.job_change, $2::text::json) change)) is_moved`,
      [this.owner, JSON.stringify(deferrals.map(toJobChange))],
    );
    return rows.map((row) => Number(row.is_moved) === 1);
  }, nextTurn);

  /**
   * If a user sets a timer again while it runs, the new timer (its successor) inherits the claim, so that both never run at once.
   * This releases the successor of a settled job. `dueAt` is when the successor is due, or Infinity if there is none.
   * `isLocked` means that a transaction has locked the row, so the claim remains and the caller must try again.
   */
  readonly releaseSuccessor = batched(async (jobs: readonly Job[]) => {
    const rows = await this.query<{ due: string | null }>(
      'release',
      `select ${millisecondsOf('due')}::text as due from eventing.release_${this.options.table.functions}($1::text,
         array(select job from json_populate_recordset(null::eventing.held_job, $2::text::json) job)) due`,
      [this.owner, toClaimsJson(jobs)],
    );
    return rows.map(({ due }) => ({ isLocked: due === null, dueAt: Number(due ?? Infinity) }));
  });

  // Hooks for a subclass that has work of its own, such as `LaneStore`.

  /** Called before the first claim. */
  start?(): void;
  /** Called when the handler of a job has ended, before its outcome is stored. */
  handled?(job: Job): void;
  /** Called when the outcome of a job was stored. Returns whether that may have freed other jobs. */
  settled?(job: Job, outcome: Outcome): boolean;
  /** Whether writes about settled jobs are still pending. Tests must not advance their clock meanwhile. */
  isSettling?(): boolean;
  /** Called after the last job was settled. */
  drain?(): Promise<void>;

  protected toJob(row: JobRow, claim: string): Job {
    const { table, consumer, offsetMs } = this.options;
    const content = table.toMessage(row, { consumer, offsetMs: offsetMs?.() ?? 0 });
    const rounds = Number(row.rounds);
    const counts = { failedDeliveries: rounds, redelivered: Number(row.was_claimed) === 1 };
    // In Node.js 20, a spread that is followed by more fields is many times slower than this.
    const message = content && Object.assign(counts, content, readState(row));
    return { key: row.key, id: row.id, claim, due: Number(row.due), group: row.group_key, rounds, message };
  }

  protected query<Row extends object>(step: string, text: string, values: readonly (string | number | null)[]): Promise<Row[]> {
    return this.options.database.query<Row>({ name: nameOf(`${step}-${this.options.table.kind}`, text), text, values });
  }

  /** The name under which the rows are stored. */
  private get owner(): string {
    return this.options.consumer + (this.options.table.consumerSuffix ?? '');
  }

  private get readerJson(): string {
    return JSON.stringify({ consumer: this.owner, ...this.options.filter?.() });
  }
}

const msBetween = (fromMicroseconds: number, toMicroseconds: number): number => (toMicroseconds - fromMicroseconds) / 1_000;

/** The JSON for an array of eventing.held_job, which identifies a job and this worker's claim on it. */
const toClaimsJson = (jobs: readonly Job[]): string => JSON.stringify(jobs.map(({ key, id, claim }) => ({ key, id, claim })));

type NextJobState =
  /** Any worker can claim the job at once, and it keeps its position in the queue. */
  | { readonly type: 'released' }
  | { readonly type: 'delayed'; readonly ms: number }
  /** This worker keeps the job for `ms`, to write its dead letter. */
  | { readonly type: 'claimed'; readonly ms: number }
  /** The job waits until an operator acts. */
  | { readonly type: 'held' };

const nextStateOf = ({ ms, keepsClaim }: Deferral): NextJobState => {
  if (ms === undefined) return { type: 'released' };
  if (ms === Infinity) return { type: 'held' };
  return { type: keepsClaim ? 'claimed' : 'delayed', ms };
};

/** The fields of eventing.job_change. */
const toJobChange = (deferral: Deferral): object => {
  const { job, error, state, isFailure, endsAnyClaim, letterId } = deferral;
  const next = nextStateOf(deferral);
  const change = {
    key: job.key,
    id: job.id,
    claim: job.claim,
    rounds: job.rounds,
    new_rounds: isFailure ? job.rounds + 1 : null,
    error: error && errorTextOf(error),
    clears_error: error === null,
    state,
    ends_any_claim: endsAnyClaim === true,
    is_held: false,
    letter_id: letterId,
  };
  switch (next.type) {
    case 'released':
      // A redelivered job may have caused a crash. An expired lease makes the next claim see it as redelivered too.
      return job.message?.redelivered ? { ...change, lease_ms: 0 } : change;
    case 'delayed':
      return { ...change, delay_ms: next.ms };
    case 'claimed':
      return { ...change, delay_ms: next.ms, lease_ms: next.ms, new_claim: job.claim };
    case 'held':
      return { ...change, is_held: true };
  }
};
