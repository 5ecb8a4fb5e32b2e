import { decodeEvent, UnreadableMessage } from '../core/codec.js';
import type { Catalog, CloudEvent } from '../core/event.js';
import { type Failed, type Inbox, type Processor, release, type RetryPolicy } from '../core/ports.js';
import { deadlineOf } from './deadline.js';
import { isFailed } from './failures.js';
import { Scheduler } from './scheduler.js';
import { type DecodedTask, maxBatchBytes, type Task, type Work } from './tasks.js';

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
  /** Runs inside the inbox's transaction. After a permanent error, the message is dead-lettered at once. */
  readonly handle: (event: CloudEvent) => Promise<unknown>;
  readonly inbox: Inbox;
  readonly policy: RetryPolicy;
  /** Default: reads events of the catalog. `decodeEnvelope` reads events of any type. */
  readonly decode?: typeof decodeEvent;
  /** Called after every failed delivery. `outcome` says whether the message is retried or dead-lettered. */
  readonly onFailure?: (outcome: Failed, event: CloudEvent | undefined) => void;
  /**
   * Milliseconds after which the remaining messages of a delivery are released. Default 8 minutes: a message may wait for two earlier deliveries,
   * and RabbitMQ requeues messages that are not acknowledged within 30 minutes.
   */
  readonly longestDeliveryMs?: number;
}

/**
 * Creates the processor of a service. It first handles a batch as a whole, and then each failed message on its own: with a few
 * immediate attempts, then with delayed retries, and finally by dead-lettering it. A message that keeps crashing the process is
 * also identified and dead-lettered.
 */
export const createProcessor = (options: ProcessorOptions): Processor => {
  const { inbox, policy, onFailure, longestDeliveryMs } = options;
  const scheduler = new Scheduler({ name: inbox.service, inbox, policy });
  const onOutcome: Work['onOutcome'] = (outcome, event) => {
    if (isFailed(outcome)) onFailure?.(outcome, event);
  };
  return processorOfBatches(scheduler, { ...workOf(options), onOutcome }, longestDeliveryMs);
};

/** Handlers that run inside an `Inbox`. They are fast, and one statement writes a whole batch. */
export const workOf = ({
  catalog,
  handle,
  inbox,
  decode = decodeEvent,
}: Pick<ProcessorOptions, 'catalog' | 'handle' | 'inbox' | 'decode'>): Work => ({
  decode: ({ body }) => decode(catalog, body),
  run: (attempt) => inbox.once(attempt.events, (event) => attempt.call(event, () => handle(event)), attempt.numberOf),
});

/** Treats the messages of each call as one batch. A batch needs no slot, because the caller decides how many calls overlap. */
export const processorOfBatches = (scheduler: Scheduler, work: Work, longestDeliveryMs?: number): Processor => {
  const handleAll = async (tasks: readonly Task[]): Promise<void> => {
    let batch: DecodedTask[] = [];
    let bytes = 0;
    for (const task of tasks) {
      const { length } = task.message.body;
      if (bytes + length > maxBatchBytes) {
        await scheduler.run(batch);
        batch = [];
        bytes = 0;
      }
      const decoded = scheduler.inFlight.decodeOrSettle(task);
      if (decoded) batch.push(decoded);
      bytes += length;
    }
    await scheduler.run(batch);
  };
  return (messages, signal) => {
    const deadline = deadlineOf(signal, longestDeliveryMs);
    const begin = (tasks: readonly Task[], reject: (error: unknown) => void): void =>
      void handleAll(tasks).catch((error: unknown) => {
        reject(error);
        for (const task of tasks) scheduler.inFlight.settle(task, release);
      });
    return scheduler.inFlight.accept(work, messages, () => deadline, begin);
  };
};
