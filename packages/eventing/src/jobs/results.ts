import { setTimeout as sleep } from 'node:timers/promises';
import { pauseBefore } from '../core/background.js';
import { anything, consumerName, dayMs, onlyFields, wholeNumber } from '../core/checks.js';
import { type DatabaseClient, isOpen, type Queryable, writeIn } from '../core/database-client.js';
import { withoutErrorName } from '../core/errors.js';
import { checkText, InvalidValue } from '../core/validation.js';
import { millisecondsOf } from '../postgres/sql.js';

// A row of eventing.job_results says how a job ended. Its primary key decides between a cancellation and the handler's commit: a handler adds the
// row as the last step of its transaction, so a cancellation waits for a commit but not for a handler. The state `committed` means that a handler
// without a transaction has committed its effect, but has not returned its result yet.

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
  /** The number of the last attempt that is known to have begun, or 0 before the first. It is 0 for a cancelled job too. */
  readonly attempt: number;
  /** The message of the last error. Null if there was none, and once the job is done. */
  readonly error: string | null;
  /** What the handler returned, as JSON keeps it. Null unless the job is done. */
  // oxlint-disable-next-line typescript/no-explicit-any -- the caller says what it expects
  readonly result: any;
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

const valuesOf = ({ consumer, source, eventId }: JobKey): readonly string[] => [consumer, source, eventId];
const isJob = 'consumer = $1::text and source = $2::text and event_id = $3::text';

interface Ended extends Omit<JobStatus, 'state' | 'result'> {
  readonly state: JobStatus['state'] | 'committed';
  readonly result: string | null;
  /** In milliseconds since 1970. */
  readonly endedAt: number;
}

interface Queued extends Pick<JobStatus, 'error'> {
  readonly isRunning: boolean;
  /** The JSON of `stateOf`. */
  readonly counts: { readonly attempts?: number; readonly tries: number } | null;
  readonly firstFailedAt: number | null;
}

const readEnded = async (database: Queryable, job: JobKey): Promise<Ended | undefined> => {
  const [row] = await database.query<{ ms: number | string | null; ended: string | null }>({
    text: `select ms, (
             select json_build_object('state', state, 'attempt', attempt, 'error', error, 'result', result,
               'endedAt', ${millisecondsOf('ended_at')})::text
             from eventing.job_results where ${isJob} and (state = 'cancelled' or coalesce(ended_at > now() - ms * interval '1 millisecond', true))) as ended
           from (select (select results_ms from eventing.consumers where consumer = $1::text) as ms) known`,
    values: valuesOf(job),
  });
  if (Number(row?.ms ?? 1) === 0) throw notTracked(job.consumer);
  return row?.ended ? (JSON.parse(row.ended) as Ended) : undefined;
};

/** Only jobs in lanes have an index by event. The other two searches read the consumer's backlog, so they come last. */
const readQueued = async (database: Queryable, job: JobKey): Promise<Queued | undefined> => {
  const fields = (isRunning: string): string =>
    `json_build_object('isRunning', coalesce(${isRunning}, false), 'error', error, 'counts', postponed::json,
       'firstFailedAt', ${millisecondsOf('first_failed_at')})::text`;
  const jobs = `select ${fields('claimed_until > now()')} from eventing.jobs`;
  const [row] = await database.query<{ queued: string | null }>({
    text: `select coalesce(
             (${jobs} where event_id = $3::text and source is not null and coalesce(${isJob}, false) limit 1),
             (${jobs} where consumer = $1::text and key is null and source is null and event_id = $3::text
                and coalesce('/' || service = $2::text, true) limit 1),
             (select case when position = head then ${fields('claim is not null and due > now()')} else '{"error":null}' end
              from eventing.held_subjects join eventing.held_events on subject_id = id where ${isJob} limit 1)) as queued`,
    values: valuesOf(job),
  });
  return row?.queued ? (JSON.parse(row.queued) as Queued) : undefined;
};

const isFinal = (ended: Ended | undefined): boolean => ended?.state === 'done' || ended?.state === 'cancelled';

const statusOf = ({ state, attempt, error, result }: Ended): JobStatus => ({
  state: state === 'committed' ? 'done' : state,
  attempt,
  error: error && withoutErrorName(error),
  result: JSON.parse(result ?? 'null') as unknown,
});

/** `first` is the result of `readEnded` just before. */
const readStatus = async (database: Queryable, job: JobKey, first: Ended | undefined): Promise<JobStatus | undefined> => {
  if (first && isFinal(first)) return statusOf(first);
  const queued = await readQueued(database, job);
  // The job may have ended between the two statements.
  const ended = queued ? first : await readEnded(database, job);
  // The row of a failed job stays until its dead letter is stored, or while the dead letter holds its subject. A redriven job has no earlier failure.
  const hasFailed = ended?.state === 'failed' && (queued?.firstFailedAt ?? Infinity) <= ended.endedAt;
  if (!queued || hasFailed) return ended && statusOf(ended);
  const { isRunning, counts, error } = queued;
  return {
    state: isRunning ? 'running' : 'waiting',
    attempt: (counts?.attempts ?? 0) + (counts?.tries ?? 0) + (isRunning ? 1 : 0),
    error: error && withoutErrorName(error),
    result: null,
  };
};

const hasEnded = (status: JobStatus | undefined): boolean =>
  status?.state !== undefined && !['waiting', 'running'].includes(status.state);

/** Polls, so that waiting holds no connection. */
export const readJob = async (database: Queryable, job: JobKey, waitMs = 0): Promise<JobStatus | undefined> => {
  const endsAt = performance.now() + waitMs;
  for (let polls = 0; ; polls += 1) {
    const isLast = performance.now() >= endsAt;
    const ended = await readEnded(database, job);
    const status = ended || isLast ? await readStatus(database, job, ended) : undefined;
    if (isLast || hasEnded(status)) return status;
    await sleep(Math.max(0, Math.min(pauseBefore(polls / 2, 1, { first: 10, longest: 200 }), endsAt - performance.now())));
  }
};

/** Records a job as cancelled in the caller's transaction. Resolves with false if the job has ended otherwise. */
export const cancelJobIn = async <Tx>(client: Pick<DatabaseClient<Tx>, 'queryIn'>, tx: Tx, job: JobKey): Promise<boolean> => {
  const database: Queryable = { query: (statement) => client.queryIn(tx, statement) };
  const ended = await readEnded(database, job);
  const isRedriven = ended?.state === 'failed' && !hasEnded(await readStatus(database, job, ended));
  // The inbox also knows jobs whose result has expired.
  const [row] = await writeIn<{ count: number | string }, Tx>(client, tx, {
    text: `with cancelled as (
             insert into eventing.job_results as known (consumer, source, event_id, state, is_new_cancellation)
             select $1::text, $2::text, $3::text, 'cancelled', true
             where ${isOpen} and not exists (select from eventing.inbox where service = $1::text and source = $2::text and id = $3::text)
             on conflict (event_id, source, consumer) do update
             set state = 'cancelled', is_new_cancellation = true, error = null, subject = null, extensions = null, ended_at = now()
             where known.state = 'cancelled' or (known.state = 'failed' and ${isRedriven}) returning 1)
           select count(*)::integer as count from cancelled having ${isOpen}`,
    values: valuesOf(job),
  });
  return Number(row?.count) === 1 || ended?.state === 'cancelled';
};
