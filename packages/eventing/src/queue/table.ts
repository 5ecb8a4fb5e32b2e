import type { Message } from '../core/ports.js';
import { isUnclaimed, millisecondsOf } from '../postgres/sql.js';

/**
 * Describes where one kind of job waits. The statements in store.ts and counts.ts are built from it, and text fields are SQL unless they say
 * otherwise. Every table has the columns `claim`, `rounds` and `error`.
 */
export interface QueueTable {
  /** Plain text that tells the kinds of jobs apart, for example in the names of prepared statements. */
  readonly kind: string;
  readonly name: string;
  /** The condition for the rows of the consumer that an expression names. */
  readonly of: (consumer: string) => string;
  /** The indexed column that finds a row. */
  readonly key: string;
  readonly keyType: 'uuid' | 'text';
  /** The condition for the rows whose keys are in an array, if `key = any (…)` does not reliably use the right index. */
  readonly hasKeyIn?: (keys: string) => string;
  /** Text that changes when the row is reused for another job. */
  readonly jobId: string;
  /** When the job is due. */
  readonly due: string;
  /** The column that receives the time of the next attempt. */
  readonly retryAt: string;
  /** The column that holds the end of a claim. */
  readonly lease: 'claimed_until' | 'due';
  /** How long a claim lasts unless it is renewed. */
  readonly claimMs: number;
  /** Whether the index on `due` continues with `id`, so that a claim can resume among jobs with the same time. */
  readonly hasIdInIndex?: true;
  /** Whether every claim may read all rows of the consumer. */
  readonly isSmall?: true;
  /** The order in which statements lock several rows, where other statements lock several too. */
  readonly lockOrder?: string;
  /** Whether users' transactions replace and delete rows. They can keep a row locked for long, so no statement of the queue waits for one. */
  readonly isSetByUsers?: true;
  /** Whether a due row can be claimed. Default: always. */
  readonly isReady?: string;
  /** A time before which a limit keeps a due job from being claimed, or null. Only `advance` needs it. */
  readonly notBefore?: string;
  /** The number of jobs in a row. Default 1. */
  readonly size?: string;
  /** The size of the message. */
  readonly bytes: string;
  /** The columns that `toMessage` reads, and `failed` of `StoredState` if the table has it. */
  readonly columns: string;
  /** Returns undefined when the job is not visible to the statement yet. */
  toMessage(row: never, context: MessageContext): Pick<Message, 'body' | 'envelope' | 'earlier'> | undefined;
  /** The JSON of `stateOf`, as text. */
  readonly state: string;
  /** The assignments that store the state of a deferred job. They can use the columns of `change` in store.ts. */
  readonly setState: (state: string) => string;
  /**
   * `with` queries that remove the finished jobs that match a condition. The one named `finished` returns their `key`. `error` is null for a
   * success. Absent when the handler's own transaction always removes the job.
   */
  readonly finish?: (condition: string, error: string) => string;
  /** What happens after the last failure. A job that is held stays in its row until an operator acts. */
  readonly afterLastFailure: 'dead-letter' | 'hold' | 'dead-letter and hold';
  /** Whether a failed job has retries left, given the number of delays. Default: every failed job has. */
  readonly isRetrying?: (delays: number) => string;
  /** Whether a running instance would take the job. Default: any instance that has the consumer would. */
  readonly isWanted?: (consumer: string) => string;
  /** For `advance`: a statement that makes the stored times earlier. `earlier` returns the assignments for columns. */
  readonly moveTimes: (earlier: (...columns: readonly string[]) => string, interval: string) => string;
}

export interface MessageContext {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  /** How far tests have moved the time. */
  readonly offsetMs: number;
}

/** A claimed piece of work. */
export interface Job {
  /** The value of the table's `key`. */
  readonly key: string;
  /** The value of the table's `jobId`. */
  readonly id: string;
  readonly claim: string;
  /** In microseconds since 1970. */
  readonly due: number;
  /** The key of its group, if its consumer claims from lanes. */
  readonly group?: string | undefined;
  /** The number of deliveries that had failed when the job was claimed. */
  readonly rounds: number;
  /** Undefined when there is nothing to handle yet. The job is then released. */
  readonly message: Message | undefined;
}

export const usualClaimMs = 9_000;

/** For tables that have the columns `postponed` and `first_failed_at`. */
export const stateInColumns: Pick<QueueTable, 'state' | 'setState'> = {
  state: 'postponed',
  setState: (state) =>
    `postponed = ${state}, first_failed_at = coalesce(first_failed_at, case when new_error is not null then now() end)`,
};

/** SQL for `setState`: another worker has claimed the job since, so the change only counts a failure. */
export const runsElsewhere = '(claim <> job_claim and not ends_any_claim)';

export const failedColumn = `${millisecondsOf('first_failed_at')} as failed`;

/** SQL: the rows whose keys are in an array. */
export const hasKeyIn = (table: QueueTable, keys: string): string => table.hasKeyIn?.(keys) ?? `${table.key} = any (${keys})`;

/** SQL: the job is due, or will be, and nobody has a valid claim on it. Where the lease is `due`, the time alone tells. */
export const isFree = ({ lease }: QueueTable): string => (lease === 'due' ? 'true' : isUnclaimed);

/** SQL: an instance has a valid claim on the job. */
export const isRunning = ({ lease }: QueueTable): string =>
  lease === 'due' ? '(claim is not null and due > now())' : 'claimed_until > now()';
