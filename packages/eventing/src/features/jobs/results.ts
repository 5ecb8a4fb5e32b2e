import { anything, consumerName, dayMs, onlyFields, wholeNumber } from '../../core/checks.js';
import { inChunks } from '../../core/collections.js';
import { type DatabaseClient, isOpen, type Queryable, queryJson, writeIn } from '../../core/database-client.js';
import { withoutErrorName } from '../../core/errors.js';
import { checkText, InvalidValue } from '../../core/validation.js';
import { withoutRootCause } from '../../queue/stored-messages.js';

// A row of eventing.job_results says how a job ended. Its primary key decides between a cancellation and the handler's commit: a handler adds the
// row as the last step of its transaction, so a cancellation waits for a commit but not for a handler. The state `committed` means that a handler
// without a transaction has committed its effect, but has not returned its result yet. `done` and `cancelled` are final.

/** Names a job: one event at one consumer. */
export interface JobId {
  /** The name that was passed to `eventing.consumer`. */
  readonly consumer: string;
  readonly eventId: string;
  /** The source of the event, such as `/billing`. Default: this service. */
  readonly source?: string | undefined;
}

/** The argument of `getJob`. */
export interface JobQuery extends JobId {
  /** How many milliseconds to wait for the job to end. Default 0. */
  readonly waitMs?: number | undefined;
}

/** What `getJob` resolves with. */
export interface JobStatus {
  /** `running` means that an instance has claimed the job, and `failed` that it became a dead letter. */
  readonly state: 'waiting' | 'running' | 'done' | 'failed' | 'cancelled';
  /** The number of the last attempt that is known to have begun. It is 0 before the first attempt, and for a cancelled job. */
  readonly attempt: number;
  /** The message of the last error. Null if there was none, and once the job is done. */
  readonly error: string | null;
  /** What the handler returned, copied through JSON. Null unless the job is done. */
  // oxlint-disable-next-line typescript/no-explicit-any -- the caller says what it expects
  readonly result: any;
}

/** What `getJob<Result>` resolves with. */
export interface JobStatusOf<Result> extends JobStatus {
  /** What the handler returned, copied through JSON. Null unless the job is done. */
  readonly result: Result | null;
}

/** A job with the full name of its consumer, `SERVICE.NAME`. */
export type JobKey = Readonly<Record<keyof JobId, string>>;

/** Returns the key of a job. Throws InvalidValue for an invalid or unknown field. */
export const jobKeyOf = (service: string, job: JobQuery, mayWait: boolean): JobKey => {
  const checks = { consumer: anything, eventId: anything, source: checkText };
  onlyFields(mayWait ? { ...checks, waitMs: wholeNumber(0, dayMs) } : checks)('', job);
  const { consumer, eventId, source = `/${service}` } = job;
  consumerName('consumer', consumer);
  checkText('eventId', eventId);
  return { consumer: `${service}.${consumer}`, eventId, source };
};

export const notTracked = (consumer: string): InvalidValue =>
  new InvalidValue(`consumer: ${consumer} does not track its jobs. Give it the option trackJobs`);

/** Refuses a consumer that is probably misspelt: it was never started or subscribed, although other consumers of its service track jobs. */
export const expectKnown = async (database: Queryable, service: string, consumer: string): Promise<void> => {
  const others = await database.query<{ consumer: string }>({
    text: `select consumer from eventing.consumers where service = $1::text and results_ms > 0
             and not exists (select from eventing.consumers where consumer = $2::text)
             and not exists (select from eventing.queues where consumer = $2::text) order by consumer`,
    values: [service, consumer],
  });
  if (others.length > 0)
    throw new InvalidValue(
      `consumer: there is no consumer ${consumer}. Consumers that track jobs: ${others.map((row) => row.consumer).join(', ')}`,
    );
};

export interface JobRead extends JobKey {
  /** Whether to search the queue for a job that has no result. If false, such a job reads as unknown, which is enough while waiting for its end. */
  readonly needsQueue: boolean;
}

/** What the tables know about a job at one moment. */
export interface StoredJob {
  /** False if the consumer was never started or subscribed. */
  readonly isConsumerKnown: boolean;
  readonly isUntracked: boolean;
  readonly ended: {
    readonly state: JobStatus['state'] | 'committed';
    readonly attempt: number;
    readonly error: string | null;
    readonly result: string | null;
  } | null;
  /** A copy in the consumer's queue that has not ended. */
  readonly queued: {
    readonly isRunning: boolean;
    readonly error: string | null;
    /** The JSON of `stateOf`. */
    readonly counts: { readonly attempts?: number; readonly tries: number } | null;
  } | null;
}

// A failed job can still have a row in the queue: until its dead letter is stored, or while the dead letter holds its subject.
// That row first failed before the job ended, and is ignored. A copy that was redriven or published again has no such failure, so
// it counts as queued.
//
// Three parts only steer the planner. `offset 0` and `coalesce` keep it on the indexes of the event's id, and `place * 0 = 0`
// lowers its estimate, which would otherwise turn on JIT.
const readStatement = `
  select json_build_object(
      'isConsumerKnown', known.consumer is not null or exists (select from eventing.queues where consumer = job.consumer offset 0),
      'isUntracked', coalesce(known.results_ms = 0, false),
      'ended', case when ended.state is not null then
        json_build_object('state', ended.state, 'attempt', ended.attempt, 'error', ended.error, 'result', ended.result) end,
      'queued', case when coalesce(ended.state in ('committed', 'failed'), job.needs_queue) then (
        select json_build_object('isRunning', is_running, 'error', error, 'counts', postponed::json) from (
          (select coalesce(claimed_until > now(), false) as is_running, error, postponed, first_failed_at from eventing.jobs
           where event_id = job.event_id and source is not null and coalesce(source = job.source and consumer = job.consumer, false) limit 100)
          union all
          (select is_first and claim is not null and due > now() as is_running, case when is_first then error end as error,
             case when is_first then postponed end as postponed, case when is_first then first_failed_at end as first_failed_at
           from eventing.held_events, lateral (
             select *, position = head as is_first from eventing.held_subjects where id = subject_id offset 0) held
           where event_id = job.event_id and held.source = job.source and held.consumer = job.consumer limit 100)) copy
        where not coalesce(ended.state = 'failed' and first_failed_at <= ended.ended_at, false)
        order by is_running desc, error nulls last limit 1) end)::text as stored
  from rows from (json_to_recordset($1::text::json) as (consumer text, source text, "eventId" text, "needsQueue" boolean))
    with ordinality job (consumer, source, event_id, needs_queue, place)
  left join lateral (select consumer, results_ms from eventing.consumers where consumer = job.consumer offset 0) known on true
  left join lateral (
    select * from eventing.job_results
    where event_id = job.event_id and source = job.source and consumer = job.consumer offset 0) ended
    on ended.state = 'cancelled' or coalesce(ended.ended_at > now() - known.results_ms * interval '1 millisecond', true)
  where place * 0 = 0 order by place`;

/** Limits the size of a response, because each job's result can have 64 KiB. */
const jobsPerStatement = 200;

export const readJobs = async (database: Queryable, reads: readonly JobRead[]): Promise<readonly StoredJob[]> => {
  const found: StoredJob[] = [];
  for (const chunk of inChunks(reads, () => 1, jobsPerStatement))
    found.push(...(await queryJson<StoredJob>(database, { text: readStatement, values: [JSON.stringify(chunk)] })));
  return found;
};

/** Throws InvalidValue if the consumer does not track its jobs. */
export const statusOf = ({ consumer }: JobKey, { isUntracked, ended, queued }: StoredJob): JobStatus | undefined => {
  if (isUntracked) throw notTracked(consumer);
  if (queued) {
    const { isRunning, counts, error } = queued;
    return {
      state: isRunning ? 'running' : 'waiting',
      attempt: (counts?.attempts ?? 0) + (counts?.tries ?? 0) + (isRunning ? 1 : 0),
      error: error && withoutErrorName(withoutRootCause(error)),
      result: null,
    };
  }
  if (!ended) return undefined;
  const { state, attempt, error, result } = ended;
  return {
    state: state === 'committed' ? 'done' : state,
    attempt,
    error: error && withoutErrorName(error),
    result: JSON.parse(result ?? 'null') as unknown,
  };
};

export const hasEnded = (status: JobStatus | undefined): boolean =>
  status !== undefined && status.state !== 'waiting' && status.state !== 'running';

/**
 * SQL: a condition that is always true. It takes a shared lock, which tells `record_jobs` in tracked-jobs.sql that this
 * transaction is cancelling the job. All jobs map to 1,024 locks, so that cancelling many jobs cannot exhaust the server's locks.
 */
const afterMarkingAsCancelling = `pg_advisory_xact_lock_shared(1868000011, hashtext($1::text || ' ' || $3::text) & 1023) is not null`;

/** Records a job as cancelled in the caller's transaction. Resolves with false if the job has ended otherwise. */
export const cancelJobIn = async <Tx>(client: Pick<DatabaseClient<Tx>, 'queryIn'>, tx: Tx, job: JobKey): Promise<boolean> => {
  const database: Queryable = { query: (statement) => client.queryIn(tx, statement) };
  const [stored] = await readJobs(database, [{ ...job, needsQueue: false }]);
  if (stored?.isUntracked) throw notTracked(job.consumer);
  const isQueuedAgain = stored?.ended?.state === 'failed' && stored.queued !== null;
  // The statement checks the inbox too, because it still knows a finished job whose result has expired.
  const [row] = await writeIn<{ count: number | string }, Tx>(client, tx, {
    text: `with cancelled as (
             insert into eventing.job_results as known (consumer, source, event_id, state, is_new_cancellation)
             select $1::text, $2::text, $3::text, 'cancelled', true
             where ${isOpen} and ${afterMarkingAsCancelling}
               and not exists (select from eventing.inbox where service = $1::text and source = $2::text and id = $3::text)
             on conflict (event_id, source, consumer) do update
             set state = 'cancelled', is_new_cancellation = true, attempt = 0, error = null, subject = null, extensions = null, ended_at = now()
             where known.state = 'cancelled' or (known.state = 'failed' and ${isQueuedAgain}) returning 1)
           select count(*)::integer as count from cancelled having ${isOpen}`,
    values: [job.consumer, job.source, job.eventId],
  });
  return Number(row?.count) === 1 || stored?.ended?.state === 'cancelled';
};
