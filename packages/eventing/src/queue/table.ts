import type { Message } from '../core/ports.js';

/** Describes one kind of waiting work. Its SQL is in postgres/functions. */
export interface QueueTable {
  /** Tells the kinds apart, for example in the names of prepared statements. */
  readonly kind: string;
  /** The table that has its rows. */
  readonly name: string;
  /** The ending of the names of its database functions, such as `events` in `eventing.claim_events`. */
  readonly functions: string;
  /** Its rows are stored under the name of their consumer with this suffix. */
  readonly consumerSuffix?: string;
  /** How long a claim lasts unless it is renewed. */
  readonly claimMs: number;
  /**
   * Whether users' transactions replace and delete rows. They can lock a row for a long time, so the queue's statements skip
   * locked rows.
   */
  readonly isSetByUsers?: true;
  /** For such a table: an SQL condition that finds its rows by an array of keys, through an index. */
  readonly hasKeyIn?: (keys: string) => string;
  /** Whether the handler's own transaction removes the job. */
  readonly isFinishedByHandler?: true;
  /** What happens after the last failure. A job that is held stays in its row until an operator acts. */
  readonly afterLastFailure: 'dead-letter' | 'hold' | 'dead-letter and hold';
  /**
   * For work that is retried forever: the number of failed deliveries after which `idle()` stops waiting for a job. `delays` is
   * the number of delays in the service's retry policy.
   */
  readonly maxFailedDeliveries?: (delays: number) => number;
  /** Returns undefined when the job is not visible to the statement yet. */
  toMessage(row: ClaimedRow, context: MessageContext): Pick<Message, 'body' | 'envelope' | 'earlier'> | undefined;
  /** For `advance`: a statement that makes the stored times earlier. `earlier` returns the assignments for columns. */
  readonly moveTimes?: (earlier: (...columns: readonly string[]) => string, interval: string) => string;
}

/** The fields of eventing.claimed_job that make a message. */
export interface ClaimedRow {
  readonly key: string;
  readonly id: string;
  /** In microseconds since 1970. */
  readonly due: number | string;
  readonly body: string | null;
  readonly envelope: string;
}

export interface MessageContext {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  /** How far tests have moved the time. */
  readonly offsetMs: number;
}

/** A claimed piece of work. */
export interface Job {
  /** Finds its row. */
  readonly key: string;
  /** Changes when the row is reused for another job. */
  readonly id: string;
  readonly claim: string;
  /** In microseconds since 1970. */
  readonly due: number;
  /** The key of its group, if its consumer claims from lanes. */
  readonly group?: string | undefined;
  /** The number of deliveries that had failed when the job was claimed. It has the name of its column. */
  readonly rounds: number;
  /** Undefined when there is nothing to handle yet. The job is then released. */
  readonly message: Message | undefined;
}

export const usualClaimMs = 9_000;
