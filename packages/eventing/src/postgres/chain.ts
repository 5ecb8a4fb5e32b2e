import type { CombinedCommits, OpenedTransaction } from '../core/combined-commits.js';
import type { Statement } from '../core/database-client.js';
import { type CloudEvent, timerSource } from '../core/event.js';
import type { Attempt, MessageTest } from '../engine/attempt.js';

// Under a backlog, the COMMIT of one event is sent together with the BEGIN and the inbox record of the next, which saves one round trip in three.
// They remain two transactions, and the second handler starts only after the first has committed.
//
// Which event is next is a guess, on which no guarantee depends:
//
// - An attempt takes the opened transaction only if it would have begun its own with exactly the same statement.
// - Unless that happens at once, the transaction is rolled back. So a record is never committed without its handler, and does not stay locked.
// - If the next record cannot be written, the first event has still committed, and the next begins a transaction of its own.
// - If the connection is lost, Transactions ends whatever the server still has open.

/** How the transactions of a consumer begin. */
export interface FirstStatements {
  /** The first statement of this attempt. */
  readonly own: Statement;
  /** The first statement of another event's first attempt. */
  readonly buildFor: (event: CloudEvent) => Statement;
}

/** A transaction whose handler has succeeded. */
interface Committing<Tx> {
  readonly attempt: Attempt;
  readonly commits: CombinedCommits<Tx>;
  readonly tx: Tx;
  /** Whether something must go before the next event, such as an attempt that waits for a free transaction. */
  readonly isContended: boolean;
}

/** If the commit can be chained, reserves the next event for the attempt's slot, and returns that event. */
export const reserveNextEvent = <Tx>({ attempt, commits, tx, isContended }: Committing<Tx>): CloudEvent | undefined => {
  const hasRateLimit = attempt.permit !== undefined;
  const isEnding = attempt.deadline.signal.aborted || attempt.options.pause?.isPaused === true;
  if (isContended || hasRateLimit || isEnding) return undefined;
  if (!commits.canCombine(tx) || !commits.canKeepConnection(tx)) return undefined;
  return attempt.reserveNext?.(isFirstDelivery);
};

/** Only an event's first delivery can be chained. Other messages have steps before their transaction, or begin it with another statement. */
const isFirstDelivery: MessageTest = (message, event) =>
  !message.redelivered && message.failedDeliveries === 0 && !message.postponed && event.source !== timerSource;

/** Passes an opened transaction from the attempt that has committed to the one that follows it. */
export class Handover<Tx> {
  private offered: { readonly statement: Statement; readonly opened: OpenedTransaction<Tx> } | undefined;

  offer(statement: Statement, opened: OpenedTransaction<Tx>): void {
    this.discard();
    this.offered = { statement, opened };
    // This runs after the promise callbacks in which the slot becomes free and begins its next attempt.
    process.nextTick(this.discard);
  }

  take(statement: Statement): OpenedTransaction<Tx> | undefined {
    const { offered } = this;
    if (!offered || !isSame(offered.statement, statement)) return undefined;
    this.offered = undefined;
    return offered.opened;
  }

  private readonly discard = (): void => {
    void this.offered?.opened.discard();
    this.offered = undefined;
  };
}

const isSame = (one: Statement, other: Statement): boolean =>
  one.text === other.text && (one.values ?? []).every((value, index) => value === other.values?.[index]);
