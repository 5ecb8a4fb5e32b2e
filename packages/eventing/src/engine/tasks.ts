import type { CloudEvent } from '../core/event.js';
import type { Failure, Message, Outcome } from '../core/ports.js';
import type { Attempt, ReserveNext } from './attempt.js';
import type { Deadline } from './deadline.js';

/** The maximum total size of the messages in a batch. A single message may be larger. */
export const maxBatchBytes = 8 * 1024 * 1024;

/** After this long without a slot, work is released so that another instance can take it. */
export const maxWaitForSlotMs = 10_000;

/** How the messages of one origin are read and handled. */
export interface Work {
  readonly decode: (message: Message) => CloudEvent;
  /** Resolves when the events of the attempt are recorded as handled. If it resolves with events, those are still to be handled. */
  readonly run: (attempt: Attempt) => Promise<readonly CloudEvent[] | undefined>;
  /** If present, the events of a batch have the same result, which names the handlers that they match. */
  readonly nameHandlers?: ((event: CloudEvent) => string) | undefined;
  /** Called with the outcome of every message. `event` is undefined when it cannot be read. */
  readonly onOutcome?: ((outcome: Outcome, event: CloudEvent | undefined) => void) | undefined;
  /** For timers and runs of schedules, which go before events as far as `TimerPriority` allows. Their failures slow nothing down. */
  readonly isUrgent?: boolean;
  /** If present, only these failures end the work. After any other, it is retried forever. */
  readonly finalReasons?: readonly Failure['reason'][];
}

/** A message in flight. */
export interface Task {
  readonly work: Work;
  readonly message: Message;
  readonly deadline: Deadline;
  /** Since when it has waited in this process, by the clock of `performance.now()`. */
  readonly since: number;
  /** Set when the message is to return to its queue before its next attempt. */
  isRecalled?: true;
  /** Undefined once the message is settled. */
  resolve: ((outcome: Outcome) => void) | undefined;
}

export interface DecodedTask {
  readonly task: Task;
  readonly event: CloudEvent;
  /** Set when the message was running during a crash, and now runs in isolation. */
  isSuspect?: true;
  wasAttempted?: true;
  /** Set when the event may be attempted although its type is slowed down. */
  hasTurn?: true;
  /** Present if the event has a slot to itself. */
  reserveNext?: ReserveNext;
}

/** Whether another instance could have claimed one of these messages by now. */
export const hasExpiredClaim = (tasks: readonly DecodedTask[]): boolean =>
  tasks.some(({ task: { message } }) => message.claim !== undefined && message.claim.expiresAt <= performance.now());
