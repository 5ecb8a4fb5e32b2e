import { pauseBefore, pausedFor } from '../core/background.js';
import { decodeEvent, UnreadableMessage } from '../core/codec.js';
import { isLocked } from '../core/database-client.js';
import type { Catalog, CloudEvent } from '../core/event.js';
import type { Inbox, Message, Outcome, Processor } from '../core/ports.js';
import {
  afterError,
  afterLock,
  crashed,
  crashesBeforeParking,
  type Deadline,
  deadlineOf,
  done,
  type Failed,
  isLate,
  isOver,
  pauses,
  permanentReason,
  release,
  repeatDuringOutage,
  type RetryPolicy,
  unlessOutage,
} from './retries.js';
import { onceInSpans } from '../core/tracing.js';

/** Handlers by event type. A handler may declare the type of its event's data, because the catalog's schema has checked it. */
export type Handlers = Readonly<Record<string, (event: CloudEvent<never>) => Promise<unknown>>>;

/** Calls the handler of an event's type; rejects with UnreadableMessage when there is none. */
export const byType =
  (handlers: Handlers) =>
  async (event: CloudEvent): Promise<unknown> => {
    const handler = Object.hasOwn(handlers, event.type) ? handlers[event.type] : undefined;
    if (!handler) throw new UnreadableMessage('unknown_type', `no handler for "${event.type}"`);
    return handler(event as CloudEvent<never>);
  };

export interface ProcessorOptions {
  readonly catalog: Catalog;
  /** Runs inside the inbox's transaction. After a permanent error the message is parked at once. */
  readonly handle: (event: CloudEvent) => Promise<unknown>;
  readonly inbox: Inbox;
  readonly policy: RetryPolicy;
  /** Default: reads events of the catalog. `decodeEnvelope` reads events of any type. */
  readonly decode?: typeof decodeEvent;
  /** Called after every failed delivery. `outcome` says whether the message is retried or parked. */
  readonly onFailure?: (outcome: Failed, event: CloudEvent | undefined) => void;
  /**
   * Milliseconds after which the remaining messages of a delivery are released. Default 8 minutes: a message may wait for two earlier deliveries,
   * and RabbitMQ requeues messages that are not acknowledged within 30 minutes.
   */
  readonly longestDeliveryMs?: number;
  /** Unexpected failures in a row after which messages are handled one by one, with a growing pause between them. Default 10. */
  readonly throttleAfter?: number;
}

/**
 * Creates the processor of a service. It handles a batch together, then each message that failed alone: a few immediate attempts, then a retry after
 * a delay, then the dead-letter queue. A redelivered message may have crashed a process. It is handled alone, and parked after several crashes.
 */
export const createProcessor = (options: ProcessorOptions): Processor => {
  const { catalog, handle, inbox, policy, decode = decodeEvent, throttleAfter = 10, longestDeliveryMs } = options;
  let failuresInARow = 0;

  const report = (outcome: Outcome, event?: CloudEvent): Outcome => {
    if ('failure' in outcome) options.onFailure?.(outcome, event);
    return outcome;
  };

  const fail = (error: unknown, tries: number, message: Message, event?: CloudEvent): Outcome => {
    if (!permanentReason(error)) failuresInARow += 1;
    return report(afterError(policy, error, tries, message), event);
  };

  const read = (message: Message): Item => {
    try {
      return { message, event: decode(catalog, message.body) };
    } catch (error) {
      return { message, outcome: fail(error, 1, message) };
    }
  };

  const tryEvent = async (event: CloudEvent, message: Message, deadline: Deadline): Promise<Outcome> => {
    for (let tries = 1; ; tries += 1) {
      try {
        const triesOf = (): number => message.failedDeliveries * policy.immediateTries + tries;
        if (!(await repeatDuringOutage(() => onceInSpans(inbox, [event], handle, triesOf), deadline))) return release;
        failuresInARow = 0;
        return done;
      } catch (error) {
        if (isLocked(error)) return report(afterLock(policy, error), event);
        if (permanentReason(error) || tries >= policy.immediateTries || isLate(deadline))
          return fail(error, tries, message, event);
      }
    }
  };

  const processItem = async ({ message, event, outcome }: Item, deadline: Deadline): Promise<Outcome> => {
    if (outcome) return outcome;
    const excess = failuresInARow - throttleAfter;
    if (excess >= 0) await pausedFor(pauseBefore(excess, 1, pauses), deadline.signal);
    return isOver(deadline) ? release : tryEvent(event, message, deadline);
  };

  /** For redelivered messages, which may have crashed a process. */
  const processRedelivered = async (message: Message, deadline: Deadline): Promise<Outcome> => {
    const tries = await repeatDuringOutage(() => inbox.countTry(message.body), deadline).catch(unlessOutage);
    if (tries === undefined) return release;
    if (tries > crashesBeforeParking) return report(crashed);
    const outcome = await processItem(read(message), deadline);
    // This process has survived the message. If the count cannot be deleted, it is at most one too high.
    await inbox.forgetTries(message.body).catch(unlessOutage);
    return outcome;
  };

  const processBatch = async (messages: readonly Message[], deadline: Deadline): Promise<readonly Outcome[]> => {
    const items = messages.map(read);
    const events = items.flatMap(({ event }) => event ?? []);
    const failedDeliveries = new Map(items.map(({ event, message }) => [event, message.failedDeliveries]));
    const triesOf = (event: CloudEvent): number => (failedDeliveries.get(event) ?? 0) * policy.immediateTries + 1;
    const handleInTime = (event: CloudEvent): Promise<unknown> =>
      isLate(deadline) ? Promise.reject(new Error('the delivery takes too long')) : handle(event);
    /** Resolves with the events that remain. When the transaction fails although every handler succeeded, it tries each half. */
    const handleTogether = async (batch: readonly CloudEvent[]): Promise<readonly CloudEvent[]> => {
      if (batch.length < 2) return batch;
      try {
        return (await repeatDuringOutage(() => onceInSpans(inbox, batch, handleInTime, triesOf), deadline)) ?? batch;
      } catch (error) {
        // Each half would wait for the lock again.
        if (isLocked(error)) return batch;
        const half = Math.ceil(batch.length / 2);
        const remaining = await handleTogether(batch.slice(0, half));
        const follows = ({ subject }: CloudEvent): boolean => remaining.some((event) => event.subject === subject);
        const rest = batch.slice(half);
        return [...remaining, ...rest.filter(follows), ...(await handleTogether(rest.filter((event) => !follows(event))))];
      }
    };
    const together = failuresInARow < throttleAfter;
    const remaining = new Set(together ? await handleTogether(events) : events);
    const outcomes: Outcome[] = [];
    for (const item of items) {
      // When others succeed, failing messages do not slow down the service.
      if (remaining.size < events.length) failuresInARow = 0;
      outcomes.push(item.event && !remaining.has(item.event) ? done : await processItem(item, deadline));
    }
    return outcomes;
  };

  return async (messages, signal) => {
    const deadline = deadlineOf(signal, longestDeliveryMs);
    if (!messages.some(({ redelivered }) => redelivered)) return processBatch(messages, deadline);
    const outcomes: Outcome[] = [];
    for (const message of messages)
      outcomes.push(
        message.redelivered ? await processRedelivered(message, deadline) : await processItem(read(message), deadline),
      );
    return outcomes;
  };
};

type Item = { readonly message: Message } & (
  { readonly event: CloudEvent; readonly outcome?: never } | { readonly event?: never; readonly outcome: Outcome }
);
