import { throughOutage } from '../../consumers/without-transaction.js';
import { pausedFor, Signal } from '../../core/background.js';
import { batched } from '../../core/collections.js';
import type { LastStep } from '../../core/combined-commits.js';
import {
  CommitRefused,
  nameOf,
  type Queryable,
  runWithoutRows,
  sqlStateOf,
  type Statement,
  throwOutage,
  throwUnrecorded,
} from '../../core/database-client.js';
import { contextOf, type OnError } from '../../core/errors.js';
import { type CloudEvent, scheduleSource, timerSource } from '../../core/event.js';
import { extensionsOf } from '../../core/extensions.js';
import type { Failure, Message } from '../../core/ports.js';
import { toText } from '../../core/thrown.js';
import { stringifyWithin } from '../../core/validation.js';
import type { Attempt } from '../../engine/attempt.js';
import type { Work } from '../../engine/tasks.js';
import { leaveHandlerRole } from '../../postgres/roles.js';
import { isUnclaimed, skipDiskFlush, storable } from '../../postgres/sql.js';
import { errorTextOf } from '../../queue/stored-messages.js';
import { readJobs } from './results.js';

/** The reason of a handler's `signal`, and the error that rolls its transaction back. */
class JobCancelled extends CommitRefused {
  override readonly name = 'JobCancelled';

  constructor() {
    super('the job was cancelled');
  }
}

interface TrackerOptions {
  readonly database: Queryable;
  /** `SERVICE.NAME`. */
  readonly consumer: string;
  readonly hasTransaction: boolean;
  readonly onError: OnError;
}

interface Ending {
  readonly event: CloudEvent;
  readonly attempt: number;
  readonly error?: string;
  readonly result?: string | undefined;
  /** No handler ran, perhaps because the event was erased, so only its id is stored. */
  readonly isSkipped?: boolean;
}

const pollMs = 1_000;
const maxResultBytes = 64 * 1024;

/** Redriven timers and runs of schedules arrive among the events, but are not tracked as jobs. */
const isJob = ({ source }: CloudEvent): boolean => source !== timerSource && source !== scheduleSource;

/** Records how the jobs of a consumer with `trackJobs` end, and stops those that were cancelled. See results.ts. */
export class Tracker {
  private readonly running = new Set<Attempt>();
  private readonly idle = new Signal();

  constructor(private readonly options: TrackerOptions) {}

  around(work: Work): Work {
    return { ...work, run: (attempt) => (attempt.events.some(isJob) ? this.run(work, attempt) : work.run(attempt)) };
  }

  /**
   * The last step of a handler's transaction, which records the result. It fails if the job was cancelled first. `role` is the
   * transaction's first role.
   */
  readonly buildLastStep = (attempt: Attempt, events: readonly CloudEvent[], role: string): LastStep | undefined => {
    if (!this.running.has(attempt)) return undefined;
    const { consumer, hasTransaction } = this.options;
    const result = hasTransaction ? this.resultOf(attempt) : undefined;
    const endings = events.filter(isJob).map((event) => ({ event, attempt: attempt.numberOf(event), result }));
    const record = buildRecordStatement(consumer, hasTransaction ? 'done' : 'committed', endings);
    return { statements: [leaveHandlerRole(role), record], explain };
  };

  /**
   * Records that a job has failed for good. Resolves with false if it was cancelled or is done, because it must not become a dead
   * letter then.
   */
  async recordFailure(decode: Work['decode'], message: Message, { event: name, tries, error }: Failure): Promise<boolean> {
    if (!name || message.envelope?.kind) return true;
    const ending = { event: decode(message), attempt: tries, error: errorTextOf(error) };
    return (await this.record('failed', [ending])) === 'recorded';
  }

  readonly findCancelled = async ({ events }: Attempt): Promise<readonly CloudEvent[]> => {
    const found = await Promise.all(events.map(this.isCancelled));
    return events.filter((_, index) => found[index]);
  };

  /** Applies cancellations until the instance stops and its last handler has ended. Never rejects. */
  async follow(stopping: AbortSignal): Promise<void> {
    const { consumer, onError } = this.options;
    const report = (error: unknown): void => {
      if (!stopping.aborted) onError(error, { part: 'consumer', consumer });
    };
    await pausedFor(pollMs, stopping);
    while (!stopping.aborted) {
      await this.followCancellations().catch(report);
      await pausedFor(pollMs, stopping);
    }
    while (this.running.size > 0) {
      await this.abortCancelled().catch(report);
      await this.idle.wait(pollMs);
    }
  }

  /** Applies the cancellations that are committed now. */
  async followCancellations(): Promise<void> {
    await this.abortCancelled();
    await this.removeCancelled();
  }

  private async abortCancelled(): Promise<void> {
    const abort = async (attempt: Attempt): Promise<void> => {
      if ((await this.findCancelled(attempt)).length > 0 && this.running.has(attempt)) attempt.abandon(new JobCancelled());
    };
    await Promise.all([...this.running].map(abort));
  }

  /** Removes cancelled jobs that would otherwise wait for a retry or for their group. */
  private async removeCancelled(): Promise<void> {
    const { database, consumer } = this.options;
    // The statement skips a job that is claimed or locked, so a cancellation stays new for 5 seconds, and later polls apply it again.
    await database.query({
      text: `with fresh as (
               update eventing.job_results set is_new_cancellation = ended_at > now() - interval '5 seconds' where ctid = any (array(
                 select ctid from eventing.job_results where consumer = $1::text and is_new_cancellation limit 1000 for update skip locked))
               returning source, event_id),
             removed as (
               delete from eventing.jobs where id = any (array(
                 select job.id from fresh, lateral (
                   select id from eventing.jobs where event_id = fresh.event_id and source is not null
                     and coalesce(source = fresh.source and consumer = $1::text, false) and ${isUnclaimed} for update skip locked) job)))
             update eventing.held_subjects set due = now() where id = any (array(
               select id from eventing.held_subjects
               where exists (select from fresh) and consumer = $1::text and due > now() and due < 'infinity' and claim is null
                 and (source, (select event_id from eventing.held_events where subject_id = id and position = head)) in (table fresh)
               for update skip locked))`,
      values: [consumer],
    });
  }

  private async run(work: Work, attempt: Attempt): Promise<readonly CloudEvent[] | undefined> {
    const { events } = attempt;
    // With a transaction, the inbox leaves out cancelled jobs.
    const cancelled = this.options.hasTransaction ? [] : await this.findCancelled(attempt);
    if (cancelled.length > 0) return events.filter((event) => !cancelled.includes(event));
    this.running.add(attempt);
    try {
      await work.run(attempt);
    } catch (error) {
      // The error of a single cancelled job is ignored. A batch fails and is split, and its cancelled jobs are then skipped.
      if (events.length === 1 && (await this.findCancelled(attempt).catch(() => [])).length > 0) return undefined;
      throw error;
    } finally {
      this.running.delete(attempt);
      if (this.running.size === 0) this.idle.notify();
    }
    // With a transaction, `buildLastStep` has already recorded the result.
    if (this.options.hasTransaction) return undefined;
    const result = this.resultOf(attempt);
    const isSkipped = attempt.begunAt === undefined;
    const endings = events.map((event) => ({ event, attempt: attempt.numberOf(event), result, isSkipped }));
    if (isSkipped) await this.checkEarlierResult(attempt);
    try {
      await throughOutage(attempt, () => this.record('done', endings, { waitsForDisk: false }).catch(throwUnrecorded));
    } catch (error) {
      // The inbox has the event, so its handler does not run again.
      if (result !== undefined) this.reportLostResult(attempt, `may be lost: ${toText(error)}`, error);
      throw error;
    }
    return undefined;
  }

  /** Reports a job whose handler committed in an earlier delivery, and was interrupted before its result was stored. */
  private async checkEarlierResult(attempt: Attempt): Promise<void> {
    const { database, consumer } = this.options;
    const reads = attempt.events.map(({ source, id }) => ({
      consumer,
      source: storable(source),
      eventId: storable(id),
      needsQueue: false,
    }));
    const [stored] = await readJobs(database, reads).catch(throwOutage);
    if (stored?.ended?.state === 'committed')
      this.reportLostResult(
        attempt,
        'is stored as null, because its handler was interrupted after its transaction had committed',
      );
  }

  private reportLostResult({ events: [event] }: Attempt, what: string, cause?: unknown): void {
    if (!event) return;
    const { consumer, onError } = this.options;
    onError(new Error(`The result of ${event.type} ${event.id} ${what}`, { cause }), {
      part: 'consumer',
      consumer,
      ...contextOf(event),
    });
  }

  private readonly isCancelled = batched(async (events: readonly CloudEvent[]): Promise<readonly boolean[]> => {
    const { database, consumer } = this.options;
    const rows = await database
      .query<{ place: number | string }>({
        name: 'find-cancelled',
        // `offset 0` makes PostgreSQL look up each job, also without statistics.
        text: `select place from json_to_recordset($2::text::json) as job (place integer, source text, id text) where exists (
                 select from eventing.job_results
                 where event_id = job.id and source = job.source and consumer = $1::text and state = 'cancelled' offset 0)`,
        values: [
          consumer,
          JSON.stringify(events.map(({ source, id }, index) => ({ place: index, source: storable(source), id: storable(id) }))),
        ],
      })
      .catch(throwOutage);
    const cancelled = new Set(rows.map(({ place }) => Number(place)));
    return events.map((_, index) => cancelled.has(index));
  });

  /** Resolves with 'recorded', or with the final state that a job already has. */
  private async record(state: string, endings: readonly Ending[], { waitsForDisk = true } = {}): Promise<string | undefined> {
    const { database, consumer } = this.options;
    const setting = waitsForDisk ? `''` : skipDiskFlush;
    const text = `select eventing.record_jobs($1::text, $2::text, $3::text::json) as outcome, ${setting} as setting`;
    const statement = { name: nameOf('record-jobs', text), text, values: [consumer, state, encodeEndings(endings)] };
    const [row] = await database.query<{ outcome: string }>(statement);
    return row?.outcome;
  }

  /** What the handler returned, as JSON. A value that cannot be stored is reported, and does not fail the job. */
  private resultOf(attempt: Attempt): string | undefined {
    const { result } = attempt;
    if (result === undefined) return undefined;
    try {
      const json = stringifyWithin('result', result, maxResultBytes, () => new RangeError('it is larger than 64 KiB as JSON'));
      if (json === undefined) throw new TypeError(`a ${typeof result} is not JSON`);
      return json;
    } catch (cause) {
      this.reportLostResult(attempt, `is stored as null: ${toText(cause)}`, cause);
      return undefined;
    }
  }
}

const recordOne = runWithoutRows(
  'eventing.record_handled_job($1::text, $2::text, $3::text, $4::text, $5::integer, $6::text, $7::text, $8::text::jsonb)',
);
const recordMany = runWithoutRows('eventing.record_handled_jobs($1::text, $2::text, $3::text::json)');

const buildRecordStatement = (consumer: string, state: string, endings: readonly Ending[]): Statement => {
  const [first] = endings;
  if (!first || endings.length > 1)
    return { name: 'record-handled-jobs', text: recordMany, values: [consumer, state, encodeEndings(endings)] };
  const { event, attempt, result = null } = first;
  const job = [
    storable(event.source),
    storable(event.id),
    attempt,
    result,
    storable(event.subject),
    JSON.stringify(extensionsOf(event)),
  ];
  return { name: 'record-handled-job', text: recordOne, values: [consumer, state, ...job] };
};

const encodeEndings = (endings: readonly Ending[]): string => {
  const jobs = endings.map(({ event, isSkipped, ...ending }) => ({
    ...ending,
    source: storable(event.source),
    id: storable(event.id),
    ...(!isSkipped && { subject: storable(event.subject), extensions: extensionsOf(event) }),
  }));
  return JSON.stringify(jobs);
};

/** The SQLSTATE that eventing.record_handled_jobs raises. */
const jobCancelled = 'P0C01';

const explain = (error: unknown): unknown => (sqlStateOf(error) === jobCancelled ? new JobCancelled() : error);
