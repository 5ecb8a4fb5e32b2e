import { randomUUID } from 'node:crypto';
import type { Queryable } from '../core/database-client.js';
import { gathered } from '../core/gathered.js';
import type { Failure, Message, Outcome, Receiver } from '../core/ports.js';
import type { Parameter } from '../outbox/log-mark.js';
import { claimMark, isUnclaimed } from './claim-loop.js';
import { insertLetters, letterFields, letterOf } from './dead-letters.js';
import { firedColumns, recordFired } from './timer-rows.js';
import { storable } from './inbox.js';
import { after, areClaimed, type MessageRow, mostClaimedBytes, postponedOf, toMessage, unflushed } from './stored-messages.js';
import type { Settling, Table } from './table-queue.js';

/** A claimed row of eventing.jobs. Changes take effect only while the row has this `claim`. */
export interface Job {
  readonly id: string;
  readonly claim: string;
  /** Only a timer has one. */
  readonly key: string | null;
  /** In microseconds since 1970. */
  readonly due: number;
  readonly message: Message;
}

/** A place in the index of a consumer's jobs. */
type Cursor = Pick<Job, 'due' | 'id'>;

interface Row extends MessageRow {
  readonly id: string | null;
  readonly key: string | null;
  readonly due: number | string;
  readonly now: number | string;
  readonly found: number | string;
  readonly next: number | string | null;
}

/** Without `ms`, the job keeps its place. */
interface Change extends Pick<Job, 'id' | 'claim'> {
  readonly ms?: number;
  readonly error?: string;
  readonly rounds?: number;
  /** Replaces `postponed`. With `ms`, the job no longer waits for a retry. */
  readonly resets?: true;
  readonly postponed?: string | null;
}

/** For a consumer that also gets messages of a bus. */
interface BesideBus {
  /** Called after a claim, with the time by which all due jobs are claimed, by the clock of `Date.now()`. */
  readonly onClaimed: (time: number) => void;
  /** Where the broker keeps the dead letters of events. Undefined without one. */
  readonly broker: () => Pick<Receiver, 'park'> | undefined;
}

/** SQL: the jobs of a consumer that one reader takes. Timers are claimed apart, so that they pass a backlog of events. */
const kinds = {
  jobs: 'key is null',
  'named-timers': 'key is not null',
  // For an instance that has schedules, and no handlers for the other jobs.
  'redriven-runs': `key is null and strpos(envelope, '"kind":"schedule"') > 0`,
};

/** A row is visible a little after the time that it has as `due`. A poll finds those that are later still. */
const lateMicroseconds = 1_000_000;
const firstId = '00000000-0000-0000-0000-000000000000';

/** SQL. The next poll finds what is due later. */
const isDueSoon = `due < now() + interval '2 seconds'`;
const microsecondsOf = (time: string): string => `round(extract(epoch from ${time}) * 1000000)::float8`;
const timeOf = (microseconds: string): string =>
  `(timestamptz 'epoch' + ${microseconds}::text::float8 * interval '1 microsecond')`;

const valuesOf = (jobs: readonly Job[]): readonly string[] => [
  `{${jobs.map(({ id }) => id).join()}}`,
  `{${[...new Set(jobs.map(({ claim }) => claim))].join()}}`,
];

/**
 * The messages that wait for one consumer in eventing.jobs, in the order in which they are due. A job is deleted after its handler has committed.
 * If that is lost, the inbox removes the repeat.
 *
 * The index has the rows of finished jobs until the next vacuum, which an old transaction can hold up. So each claim goes on where the last one
 * has ended, and only a poll looks further back.
 */
export class Jobs implements Table<Job> {
  private cursor: Cursor = { due: 0, id: firstId };
  /** The earliest time that was reported since the last claim began, in microseconds. */
  private reported = Infinity;
  /** SQL */
  private readonly isOfKind: string;
  private readonly areTimers: boolean;

  constructor(
    protected readonly database: Queryable,
    private readonly consumer: string,
    private readonly kind: keyof typeof kinds = 'jobs',
    private readonly bus?: BesideBus,
  ) {
    this.isOfKind = kinds[kind];
    this.areTimers = kind === 'named-timers';
  }

  firstDue(parameter: Parameter, isThorough: boolean): string {
    const isRecent = isThorough ? '' : `and due >= ${timeOf(parameter(`${this.cursor.due}`))}`;
    return `select due from eventing.jobs where consumer = ${parameter(this.consumer)}::text ${isRecent} and ${isUnclaimed}
              and ${this.isOfKind} and ${isDueSoon} order by due limit 1`;
  }

  found(due: number): void {
    this.reported = Math.min(this.reported, Math.floor(due - 1) * 1_000);
  }

  async claim(limit: number, ms: number): Promise<{ readonly claims: readonly Job[]; readonly next: number }> {
    if (this.reported <= this.cursor.due) this.cursor = { due: this.reported, id: firstId };
    this.reported = Infinity;
    const [claim, began] = [randomUUID(), Date.now()];
    // A limit that the planner cannot see makes it follow the index. Without statistics it would sort all jobs.
    const rows = await this.database.query<Row>({
      name: `claim-${this.kind}`,
      text: `with ${claimMark} found as (
               select id, due, octet_length(body) as bytes, claim is not null as reclaimed from eventing.jobs
               where consumer = $1::text and (due, id) >= (${timeOf('$5')}, $6::text::uuid) and due <= now() and ${isUnclaimed}
                 and ${this.isOfKind} order by due, id limit (select $2::integer) for update skip locked),
             claimed as (
               update eventing.jobs set claim = $4::text::uuid, claimed_until = ${after('$3')}
               where id = any (array(
                 select id from (select id, sum(bytes) over (order by due, id) - bytes as bytes from found) sized
                 where bytes < ${mostClaimedBytes}))
               returning *)
             select summary.*, id::text as id, key, ${microsecondsOf('due')} as due, encode(body, 'base64') as body, envelope, rounds, postponed,
               (extract(epoch from first_failed_at) * 1000)::float8 as failed,
               (id = any (array(select id from found where reclaimed)))::integer as reclaimed
             from (select ${unflushed} as setting, ${microsecondsOf('now()')} as now, (select count(*)::integer from found) as found, (
               select ceil(extract(epoch from due - now()) * 1000)::float8 from eventing.jobs
               where consumer = $1::text and ${this.isOfKind} and due > now() and ${isDueSoon} order by due limit 1) as next) summary
             left join claimed on true order by claimed.due, claimed.id`,
      values: [this.consumer, limit, `${ms}`, claim, `${this.cursor.due}`, this.cursor.id],
    });
    const claims = rows.flatMap((row) =>
      row.id === null ? [] : { id: row.id, claim, key: row.key, due: Number(row.due), message: toMessage(row) },
    );
    const found = Number(rows[0]?.found);
    const last = found === limit || found > claims.length ? claims.at(-1) : undefined;
    const settled = Number(rows[0]?.now) - lateMicroseconds;
    this.cursor = last && last.due < settled ? { due: last.due, id: last.id } : { due: settled, id: firstId };
    this.bus?.onClaimed(last ? began - (Number(rows[0]?.now) - last.due) / 1_000 : began);
    return { claims, next: last ? 0 : Number(rows[0]?.next ?? Infinity) };
  }

  /** Leaves out rows that are being written. */
  renew(jobs: readonly Job[], ms: number): Promise<unknown> {
    return this.database.query({
      text: `update eventing.jobs set claimed_until = ${after('$3')}
             where id = any (array(select id from eventing.jobs where ${areClaimed} for update skip locked))`,
      values: [...valuesOf(jobs), `${ms}`],
    });
  }

  async settle(job: Job, outcome: Outcome, { repeat, aside, signal }: Settling): Promise<unknown> {
    const { id, claim } = job;
    if (outcome.type === 'done') return repeat(() => this.complete(job));
    if (outcome.type === 'park') {
      const broker = job.message.envelope?.kind ? undefined : this.bus?.broker();
      if (!broker?.park) return aside(repeat(() => this.park({ job, failure: outcome.failure })));
      await aside(repeat(async () => broker.park?.(job.message, outcome.failure, signal)));
      return repeat(() => this.complete(job));
    }
    if (outcome.type === 'release') {
      const { postponement } = outcome;
      const change = { id, claim, ...(postponement && { resets: true as const, postponed: postponedOf(postponement) }) };
      if (postponement?.ms) return repeat(() => this.change({ ...change, ms: postponement.ms }));
      return repeat(() => this.change(change)).then(() => this.found(job.due / 1_000));
    }
    const error = storable(outcome.failure.error.slice(0, 2_000));
    return repeat(() => this.change({ id, claim, ms: outcome.delay.ms, error, rounds: outcome.uncounted ? 0 : 1 }));
  }

  /** SQL. A transaction of the service can lock a timer, and the others of a statement must not wait for it. */
  private unlessLocked(condition: string): string {
    return this.areTimers
      ? `jobs.id = any (array(select id from eventing.jobs where ${condition} for update skip locked))`
      : condition;
  }

  private readonly complete = gathered((jobs: readonly Job[]) =>
    this.database.query({
      name: this.areTimers ? 'complete-named-timers' : 'complete-jobs',
      text: this.areTimers
        ? `with deleted as (delete from eventing.jobs where ${this.unlessLocked(areClaimed)} returning consumer, ${firedColumns}),
           fired as (${recordFired('deleted', 'consumer')}) select ${unflushed} as setting`
        : `with deleted as (delete from eventing.jobs where ${areClaimed}) select ${unflushed} as setting`,
      values: valuesOf(jobs),
    }),
  );

  private readonly change = gathered((changes: readonly Change[]) =>
    this.database.query({
      text: `with change as (
               select * from json_to_recordset($1::text::json)
                 as change (id uuid, claim uuid, ms float8, error text, rounds integer, resets boolean, postponed text))
             update eventing.jobs
             set claim = null, claimed_until = null, due = coalesce(${after('ms')}, due), rounds = jobs.rounds + coalesce(change.rounds, 0),
               error = case when resets and ms > 0 then null else coalesce(change.error, jobs.error) end,
               postponed = case when resets or change.rounds > 0 then change.postponed else jobs.postponed end,
               first_failed_at = coalesce(first_failed_at, case when change.error is not null then now() end)
             from change where jobs.id = change.id and jobs.claim = change.claim
               and ${this.unlessLocked('jobs.id = any (array(select id from change))')}`,
      values: [JSON.stringify(changes)],
    }),
  );

  private readonly park = gathered((failed: readonly { readonly job: Job; readonly failure: Failure }[]) =>
    this.database.query({
      text: `with deleted as (delete from eventing.jobs where ${this.unlessLocked(areClaimed)} returning id, consumer, body)
             ${insertLetters(`select * from deleted join json_to_recordset($3::text::json) as known (id uuid, ${letterFields}) using (id)`)}`,
      values: [
        ...valuesOf(failed.map(({ job }) => job)),
        JSON.stringify(failed.map(({ job, failure }) => ({ id: job.id, ...letterOf(job.message, failure) }))),
      ],
    }),
  );
}
