import type { ConsumeMessage } from 'amqplib';
import { pausedFor } from '../../core/background.js';
import type { Outcome, Subscription } from '../../core/ports.js';
import { deliveriesOf, type Delivery, maxDeliveries } from './delivery-channel.js';

/** Passes delivered messages to the subscription's processor, and their outcomes to `settle`. */
export interface Dispatcher {
  readonly initialPrefetch: number;
  /** How long an acknowledgement waits for others. Undefined for the channel's default. */
  readonly gatherAcksMs: number | undefined;
  /** Whether more acknowledgements will follow soon, so that those of settled messages should wait for them. */
  readonly expectsMoreAcks: boolean;
  /**
   * To retry or dead-letter a message, the consumer publishes a copy, and holds the original until RabbitMQ confirms that copy. True if
   * the prefetch can be so small that originals with a slow confirmation must not count towards it. See pending-copies.ts.
   */
  readonly excludesSlowCopies: boolean;
  /** Whether a message may have crashed a process, so that a new channel takes it alone. */
  isSuspect(message: ConsumeMessage): boolean;
  dispatch(delivery: Delivery): void;
  /** Forgets the messages that the processor has not got yet, because their channel is closed. */
  dropWaiting?(): void;
  /** Resolves when the processor has finished its messages. */
  drain(): Promise<unknown>;
}

interface DispatcherOptions {
  readonly draining: AbortSignal;
  /** Aborted when the current channel is closed or the consumer drains. */
  readonly delivering: () => AbortSignal;
  /** A message without an outcome is requeued. */
  readonly settle: (deliveries: readonly Delivery[], outcomes: readonly Outcome[]) => void;
  readonly onError: (error: unknown) => void;
}

const milliseconds = { afterFailure: 5_000, acksOfBatches: 100 };

export const createDispatcher = (subscription: Subscription, options: DispatcherOptions): Dispatcher =>
  subscription.prefetch === undefined
    ? new BatchDispatcher(subscription, options)
    : new ConcurrentDispatcher(subscription, options, subscription.prefetch);

/** Processes one batch after another, for the shop's services and for ordered consumers. */
class BatchDispatcher implements Dispatcher {
  readonly initialPrefetch: number;
  readonly gatherAcksMs: number | undefined;
  readonly expectsMoreAcks: boolean;
  readonly excludesSlowCopies = false;
  private buffer: Delivery[] = [];
  private working: Promise<void> | undefined;

  constructor(
    private readonly subscription: Subscription,
    private readonly options: DispatcherOptions,
  ) {
    this.initialPrefetch = 2 * subscription.batchSize;
    // Batches are often small, so several of them share an acknowledgement.
    this.expectsMoreAcks = subscription.ordered !== true;
    this.gatherAcksMs = this.expectsMoreAcks ? milliseconds.acksOfBatches : undefined;
  }

  isSuspect(message: ConsumeMessage): boolean {
    return message.fields.redelivered;
  }

  dispatch(delivery: Delivery): void {
    this.buffer.push(delivery);
    this.working ??= this.work();
  }

  dropWaiting(): void {
    this.buffer = [];
  }

  async drain(): Promise<void> {
    await this.working;
  }

  private async work(): Promise<void> {
    // Messages of the same read join the first batch.
    await Promise.resolve();
    while (this.buffer.length > 0 && !this.options.draining.aborted) {
      const batch = this.buffer.splice(0, this.subscription.batchSize).filter(({ channel }) => !channel.signal.aborted);
      if (batch.length > 0) this.options.settle(batch, await this.process(batch));
      const pauseMs = this.pauseAfter(batch);
      if (pauseMs > 0) await pausedFor(pauseMs, this.options.draining);
    }
    this.working = undefined;
  }

  /**
   * Under load, a pause lets the next batch grow. Several flows (correlation ids) in one batch are the sign of load. A single flow
   * never causes a pause, and neither does a backlog, whose batches are full anyway.
   */
  private pauseAfter(batch: readonly Delivery[]): number {
    const { pauseWhenBusyMs = 0, batchSize } = this.subscription;
    if (pauseWhenBusyMs === 0 || this.buffer.length >= batchSize || batch.length >= batchSize) return 0;
    const flows = new Set<unknown>(batch.map(({ message }): unknown => message.properties.correlationId));
    return flows.size > 1 ? pauseWhenBusyMs : 0;
  }

  private async process(batch: readonly Delivery[]): Promise<readonly Outcome[]> {
    try {
      return await this.subscription.process(
        batch.map(({ read }) => read),
        this.options.delivering(),
      );
    } catch (error) {
      return afterFailure(error, this.options);
    }
  }
}

/** Processes each message as it arrives, for consumers with slots. Only the prefetch limits how many are in flight. */
class ConcurrentDispatcher implements Dispatcher {
  readonly gatherAcksMs = undefined;
  readonly excludesSlowCopies = true;
  private readonly inFlight = new Set<Promise<void>>();

  constructor(
    private readonly subscription: Subscription,
    private readonly options: DispatcherOptions,
    readonly initialPrefetch: number,
  ) {}

  get expectsMoreAcks(): boolean {
    return this.inFlight.size > 0;
  }

  /** The processor normally finds the cause of a crash itself, so a message is only suspect at `maxDeliveries` (10, half of RabbitMQ's limit of 20). */
  isSuspect(message: ConsumeMessage): boolean {
    return deliveriesOf(message) >= maxDeliveries;
  }

  dispatch(delivery: Delivery): void {
    const end = (outcomes: readonly Outcome[]): void => {
      this.inFlight.delete(processing);
      this.options.settle([delivery], outcomes);
    };
    const processing: Promise<void> = this.subscription
      .process([delivery.read], this.options.delivering())
      .then(end, async (error: unknown) => end(await afterFailure(error, this.options)));
    this.inFlight.add(processing);
  }

  drain(): Promise<unknown> {
    return Promise.all(this.inFlight);
  }
}

/** The processor itself has failed, so its messages are requeued. Without a pause, RabbitMQ would deliver them again at once. */
const afterFailure = async (error: unknown, { onError, draining }: DispatcherOptions): Promise<readonly Outcome[]> => {
  onError(error);
  await pausedFor(milliseconds.afterFailure, draining);
  return [];
};
