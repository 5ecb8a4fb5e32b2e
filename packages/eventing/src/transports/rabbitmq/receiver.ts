import { setMaxListeners } from 'node:events';
import type { ConsumeMessage } from 'amqplib';
import { keepRunning, pausedFor, withDeadline } from '../../core/background.js';
import {
  type Failure,
  type Message,
  type Outcome,
  type Problem,
  type Receiver,
  release,
  type Subscription,
} from '../../core/ports.js';
import { afterOutage } from '../../engine/uncounted-retries.js';
import type { Connection } from './connection.js';
import type { Declaration } from './declaration.js';
import { deliveriesOf, type Delivery, DeliveryChannel, maxDeliveries } from './delivery-channel.js';
import { createDispatcher, type Dispatcher } from './dispatchers.js';
import { isCopy, toMessage } from './messages.js';
import { PendingCopies } from './pending-copies.js';
import { type Publisher, Unroutable } from './publisher.js';
import { RetryPublisher } from './retry-publisher.js';
import { UnorderedQueue } from './topology.js';

interface ReceiverOptions {
  readonly connection: Connection;
  /** Publishes copies to the retry and dead-letter queues. */
  readonly publisher: Publisher;
  readonly declaration: Declaration;
  readonly onError: (error: unknown) => void;
}

const milliseconds = { longestCopy: 5_000, cancel: 3_000 };

/**
 * Receives the messages of a queue, hands them to a dispatcher, and settles each as the processor decided: see `settleOne`. Opens a new channel
 * when one is lost.
 */
export class RabbitMqReceiver implements Receiver {
  refusal: Error | undefined;
  requeues = 0;
  private readonly stopping = new AbortController();
  private readonly draining = new AbortController();
  private readonly running: Promise<void>;
  private channel: DeliveryChannel | undefined;
  /** Aborted when the current channel is closed or the consumer drains. */
  private delivering = new AbortController();
  private readonly dispatcher: Dispatcher;
  private readonly retries: RetryPublisher;
  private readonly copies: PendingCopies;
  private prefetch: number;
  private onLimit: (() => void) | undefined;
  private drained: Promise<void> | undefined;

  constructor(
    private readonly subscription: Subscription,
    private readonly options: ReceiverOptions,
  ) {
    const { publisher, declaration, onError } = options;
    const draining = this.draining.signal;
    this.dispatcher = createDispatcher(subscription, {
      draining,
      delivering: () => this.delivering.signal,
      settle: (deliveries, outcomes) => this.settle(deliveries, outcomes),
      onError,
    });
    const { initialPrefetch, excludesSlowCopies } = this.dispatcher;
    this.prefetch = initialPrefetch;
    this.copies = new PendingCopies({ prefetch: () => this.prefetch, excludesSlowCopies, onError });
    const waitInProcess = (ms: number): Promise<void> => pausedFor(this.copies.waitMs(ms), this.delivering.signal);
    this.retries = new RetryPublisher({ subscription, publisher, declaration, draining, waitInProcess, onError });
    setMaxListeners(0, this.draining.signal);
    this.running = keepRunning(() => this.run(), { signal: this.stopping.signal, onError });
  }

  get inFlightIds(): readonly string[] {
    return this.channel?.listInFlight() ?? [];
  }

  get attached(): boolean {
    return this.channel !== undefined && !this.draining.signal.aborted;
  }

  drain(): Promise<void> {
    this.drained ??= this.end();
    return this.drained;
  }

  /** A prefetch of 0 pauses. An ordered receiver then closes its channel, so that another instance gets all messages in their order. */
  limit(prefetch: number): void {
    if (prefetch === this.prefetch || this.draining.signal.aborted) return;
    this.prefetch = prefetch;
    void (this.subscription.ordered && prefetch === 0 ? this.channel?.close() : this.channel?.limit(prefetch));
    this.onLimit?.();
  }

  problems(): readonly Problem[] {
    return this.retries.refused.problems();
  }

  async park(message: Message, failure: Failure, signal: AbortSignal): Promise<void> {
    const destination = { type: 'dead-letter-queue', failure } as const;
    try {
      // If the service is already stopping, the broker still gets a few seconds to take the copy.
      await this.retries.sendCopy(message, destination, signal.aborted ? AbortSignal.timeout(milliseconds.longestCopy) : signal);
    } catch (error) {
      if (error instanceof Unroutable && this.channel) await this.retries.declare(this.channel, destination);
      throw error;
    }
  }

  /**
   * An ordered receiver does not cancel its consumer first, because the next active consumer would get later messages before the
   * unsettled ones. Closing the channel returns them in order.
   */
  private async end(): Promise<void> {
    this.draining.abort();
    const cancelled = this.subscription.ordered ? undefined : this.channel?.limit(0);
    this.delivering.abort();
    if (cancelled) await withDeadline(cancelled, milliseconds.cancel, () => undefined);
    await this.dispatcher.drain();
    await withDeadline(this.copies.drain(), milliseconds.longestCopy, () => undefined);
    this.stopping.abort();
    this.onLimit?.();
    await this.channel?.close();
    await this.running;
  }

  private async run(): Promise<void> {
    const { connection, declaration } = this.options;
    const { service, ordered } = this.subscription;
    // A paused ordered receiver opens no channel. `limit` and `end` wake this loop.
    while (this.subscription.ordered && this.prefetch === 0) {
      if (this.stopping.signal.aborted) return;
      await new Promise<void>((resolve) => (this.onLimit = resolve));
    }
    const session = await connection.open(this.stopping.signal);
    await declaration.declareService(session.model, service).catch((error: unknown) => {
      if (error instanceof UnorderedQueue) this.refusal = error;
      throw error;
    });
    this.refusal = undefined;
    this.delivering = new AbortController();
    setMaxListeners(0, this.delivering.signal);
    const channel = await DeliveryChannel.open({
      session,
      queue: declaration.namesOf(service).queue,
      prefetch: this.prefetch,
      gatherAcksMs: this.dispatcher.gatherAcksMs,
      isSuspect: ordered ? undefined : (message) => this.dispatcher.isSuspect(message),
      onMessage: (message, from) => this.receive(message, from),
    });
    this.channel = channel;
    try {
      // `drain` or `limit` may have been called while the channel was opening.
      if (this.draining.signal.aborted || (ordered && this.prefetch === 0)) return;
      void channel.limit(this.prefetch);
      await channel.ended;
    } finally {
      this.channel = undefined;
      this.requeues += 1;
      this.dispatcher.dropWaiting?.();
      this.delivering.abort();
      await channel.close();
    }
  }

  private receive(message: ConsumeMessage, channel: DeliveryChannel): void {
    if (!this.draining.signal.aborted) this.dispatcher.dispatch({ message, channel, read: toMessage(message) });
  }

  private settle(batch: readonly Delivery[], outcomes: readonly Outcome[]): void {
    try {
      for (const [index, delivery] of batch.entries()) this.settleOne(delivery, outcomes[index]);
      if (!this.dispatcher.expectsMoreAcks) batch[0]?.channel.sendAcks();
    } catch (error) {
      this.options.onError(error);
      // A closed channel returns its unsettled messages to the queue.
      for (const { channel } of batch) void channel.close();
    }
  }

  private settleOne(delivery: Delivery, outcome: Outcome = release): void {
    switch (outcome.type) {
      case 'done':
        if (isCopy(delivery.message)) this.subscription.copyListener?.onHandled(delivery.read);
        return delivery.channel.ack(delivery.message);
      case 'retry':
      case 'park':
        return this.copies.add(delivery, this.retries.replace(delivery, outcome));
      case 'release':
        return this.requeue(delivery);
    }
  }

  private requeue(delivery: Delivery): void {
    const { channel, message } = delivery;
    const { ordered, retryDelays = [1_000] } = this.subscription;
    if (ordered) {
      // Closing the channel requeues the later messages too, so that they cannot overtake this one.
      void channel.close();
    } else if (deliveriesOf(message) < maxDeliveries) {
      this.requeues += 1;
      channel.requeue(message);
    } else {
      // RabbitMQ's delivery limit is getting close, so the message is replaced by a copy, whose count starts again.
      const policy = { delays: retryDelays.slice(0, 1), jitter: 0 };
      this.settleOne(delivery, afterOutage(policy, 'the service could not handle the message in time'));
    }
  }
}
