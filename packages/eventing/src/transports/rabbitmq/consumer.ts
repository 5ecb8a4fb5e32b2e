import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConsumeMessage } from 'amqplib';
import { keepRunning, pauseBefore } from '../../core/background.js';
import type { Consumer, Failure, Message, Outcome, Subscription } from '../../core/ports.js';
import type { Failed } from '../../handling/retries.js';
import type { Connection } from './connection.js';
import { ConsumerChannel } from './consumer-channel.js';
import { deadLetterHeaders, propertiesOfCopy, retryHeaders, senderHeaders, toHistory, toMessage } from './messages.js';
import { type Publication, type Publisher, Unroutable } from './publisher.js';
import type { Declaration } from './declaration.js';
import { UnorderedQueue } from './topology.js';

interface ConsumerOptions {
  readonly connection: Connection;
  /** Publishes copies to the retry and dead-letter queues. */
  readonly publisher: Publisher;
  readonly declaration: Declaration;
  readonly onError: (error: unknown) => void;
}

/** A delivered message with its channel. */
interface Delivery {
  readonly message: ConsumeMessage;
  readonly read: Message;
  readonly channel: ConsumerChannel;
}

// RabbitMQ gives up a message after 20 deliveries. In a long outage of the database, a copy takes its place before that.
const mostDeliveries = 10;
const startOver = (tier = 1_000): Failed => ({
  type: 'retry',
  delay: { tier, ms: 1_000 },
  failure: { reason: 'exhausted', error: 'the service could not handle the message in time', stack: '', tries: 0 },
  uncounted: true,
});

/** Counts earlier deliveries. */
const deliveriesOf = ({ properties }: ConsumeMessage): number => Number(properties.headers?.['x-delivery-count'] ?? 0);

const milliseconds = { longestCopy: 5_000, afterFailure: 5_000 };

/**
 * Hands the messages of a queue to a processor, in batches or one by one. Then acknowledges, requeues, retries or parks each message as the
 * processor decided. Opens a new channel when one is lost.
 */
export class RabbitMqConsumer implements Consumer {
  refusal: Error | undefined;
  private readonly stopping = new AbortController();
  private readonly draining = new AbortController();
  private readonly running: Promise<void>;
  private channel: ConsumerChannel | undefined;
  /** Aborted when the current channel is closed or the consumer drains. */
  private delivering = new AbortController();
  /** Messages that are processed one by one. */
  private readonly singles = new Set<Promise<void>>();
  private buffer: Delivery[] = [];
  private working: Promise<void> | undefined;
  /** Copies that are being published. Their originals are acknowledged later. */
  private readonly copies = new Set<Promise<void>>();
  private drained: Promise<void> | undefined;

  constructor(
    private readonly subscription: Subscription,
    private readonly options: ConsumerOptions,
  ) {
    setMaxListeners(0, this.draining.signal);
    this.running = keepRunning(() => this.run(), { signal: this.stopping.signal, onError: options.onError });
  }

  get attached(): boolean {
    return this.channel !== undefined && !this.draining.signal.aborted;
  }

  drain(): Promise<void> {
    return (this.drained ??= this.end());
  }

  async park(message: Message, failure: Failure, signal: AbortSignal): Promise<void> {
    const outcome = { type: 'park', failure } as const;
    try {
      // A service that stops gives the broker a little time.
      await this.publish(this.copyOf(message, outcome), signal.aborted ? AbortSignal.timeout(milliseconds.longestCopy) : signal);
    } catch (error) {
      if (error instanceof Unroutable && this.channel) await this.declare(this.channel, outcome);
      throw error;
    }
  }

  /** Closing the channel returns the remaining messages in order. After a cancel, the next active consumer would get later ones first. */
  private async end(): Promise<void> {
    this.draining.abort();
    const cancelled = this.subscription.ordered ? undefined : this.channel?.cancel();
    this.delivering.abort();
    await cancelled;
    await this.working;
    await Promise.all(this.singles);
    await Promise.race([Promise.all(this.copies), sleep(milliseconds.longestCopy, undefined, { ref: false })]);
    this.stopping.abort();
    await this.channel?.close();
    await this.running;
  }

  private async run(): Promise<void> {
    const { connection, declaration } = this.options;
    const { service, batchSize, prefetch = 2 * batchSize, ordered } = this.subscription;
    const session = await connection.open(this.stopping.signal);
    await declaration.declareService(session.model, service).catch((error: unknown) => {
      if (error instanceof UnorderedQueue) this.refusal = error;
      throw error;
    });
    this.refusal = undefined;
    this.delivering = new AbortController();
    setMaxListeners(0, this.delivering.signal);
    const channel = await ConsumerChannel.open({
      session,
      queue: declaration.namesOf(service).queue,
      prefetch,
      isSuspect: ordered ? undefined : (message) => this.isSuspect(message),
      onMessage: (message, from) => this.receive(message, from),
    });
    this.channel = channel;
    try {
      if (this.draining.signal.aborted) return;
      await channel.ended;
    } finally {
      this.channel = undefined;
      this.buffer = [];
      this.delivering.abort();
      await channel.close();
    }
  }

  /** A processor of single messages finds the cause of a crash itself, within half of the delivery limit. */
  private isSuspect(message: ConsumeMessage): boolean {
    return this.subscription.prefetch === undefined ? message.fields.redelivered : deliveriesOf(message) >= mostDeliveries;
  }

  private receive(message: ConsumeMessage, channel: ConsumerChannel): void {
    if (this.draining.signal.aborted) return;
    const delivery = { message, channel, read: toMessage(message) };
    if (this.subscription.prefetch === undefined) {
      this.buffer.push(delivery);
      this.working ??= this.work();
      return;
    }
    const single: Promise<void> = this.handle([delivery]).then(() => void this.singles.delete(single));
    this.singles.add(single);
  }

  private async work(): Promise<void> {
    // Messages of the same read join the first batch.
    await Promise.resolve();
    while (this.buffer.length > 0 && !this.draining.signal.aborted) {
      const batch = this.buffer.splice(0, this.subscription.batchSize).filter(({ channel }) => !channel.signal.aborted);
      if (batch.length > 0) await this.handle(batch);
    }
    this.working = undefined;
  }

  private async handle(batch: readonly Delivery[]): Promise<void> {
    try {
      this.settle(batch, await this.process(batch));
    } catch (error) {
      this.options.onError(error);
      // A closed channel returns its unsettled messages to the queue.
      for (const { channel } of batch) await channel.close();
    }
  }

  private async process(batch: readonly Delivery[]): Promise<readonly Outcome[]> {
    try {
      return await this.subscription.process(
        batch.map(({ read }) => read),
        this.delivering.signal,
      );
    } catch (error) {
      this.options.onError(error);
      // The messages are requeued. Without a pause, RabbitMQ would deliver them again at once.
      await sleep(milliseconds.afterFailure, undefined, { signal: this.draining.signal }).catch(() => undefined);
      return [];
    }
  }

  private settle(batch: readonly Delivery[], outcomes: readonly Outcome[]): void {
    for (const [index, delivery] of batch.entries()) this.settleOne(delivery, outcomes[index]);
    // No other message is in work whose acknowledgement could join.
    if (this.singles.size <= 1) batch[0]?.channel.sendAcks();
  }

  private settleOne(delivery: Delivery, outcome: Outcome = { type: 'release' }): void {
    const { channel, message } = delivery;
    if (outcome.type === 'done') channel.ack(message);
    else if (outcome.type !== 'release') this.copy(delivery, outcome);
    // Later messages must not overtake this one.
    else if (this.subscription.ordered) void channel.close();
    else if (this.draining.signal.aborted || deliveriesOf(message) < mostDeliveries) channel.requeue(message);
    else this.copy(delivery, startOver(this.subscription.retryDelays?.[0]));
  }

  /** Does not wait: while RabbitMQ is short of memory it confirms no copy, and the other messages must be handled. */
  private copy(delivery: Delivery, outcome: Failed): void {
    const copying = this.replace(delivery, outcome)
      .catch((error: unknown) => {
        this.options.onError(error);
        return delivery.channel.close();
      })
      .finally(() => this.copies.delete(copying));
    this.copies.add(copying);
  }

  /** Publishes a copy to a retry or dead-letter queue. Acknowledges the original after the copy is confirmed; tries again until then. */
  private async replace(delivery: Delivery, outcome: Failed): Promise<void> {
    const { channel, message } = delivery;
    const { signal } = channel;
    for (let attempt = 0; ; attempt += 1) {
      try {
        await this.publish(this.copyOf(delivery.read, outcome), signal);
        channel.ack(message);
        return channel.sendAcks();
      } catch (error) {
        if (signal.aborted) return;
        this.options.onError(error);
        if (this.draining.signal.aborted) return channel.requeue(message);
        if (error instanceof Unroutable) await this.declare(channel, outcome);
        await sleep(pauseBefore(attempt, Math.random()), undefined, { signal }).catch(() => undefined);
      }
    }
  }

  private copyOf(message: Message, outcome: Failed): Publication {
    const { queue, deadLetters, retryQueue } = this.options.declaration.namesOf(this.subscription.service);
    const history = toHistory(message);
    const properties = message.envelope?.properties ?? {};
    const copy = { exchange: '', body: Buffer.from(message.body) };
    const options = { ...propertiesOfCopy(properties), mandatory: true };
    if (outcome.type === 'retry') {
      const { tier, ms } = outcome.delay;
      const headers = { ...senderHeaders(properties), ...retryHeaders(history, outcome.failure, outcome.uncounted) };
      return { ...copy, routingKey: retryQueue(tier), options: { ...options, headers, expiration: ms } };
    }
    const headers = { ...senderHeaders(properties), ...deadLetterHeaders(history, outcome.failure, queue, new Date()) };
    return { ...copy, routingKey: deadLetters, options: { ...options, headers } };
  }

  /** Withdraws an unsent copy when the channel of the original is closed. A listener of `closed` alone would keep the body in memory. */
  private async publish(copy: Publication, closed: AbortSignal): Promise<void> {
    const waiting = new AbortController();
    const withdraw = (): void => waiting.abort();
    closed.addEventListener('abort', withdraw);
    try {
      await this.options.publisher.publish(copy, waiting.signal);
    } finally {
      closed.removeEventListener('abort', withdraw);
    }
  }

  /** The queue was deleted, or the retry policy has a delay that was not declared. */
  private async declare({ signal, model }: ConsumerChannel, outcome: Failed): Promise<void> {
    const { declaration, onError } = this.options;
    if (outcome.type === 'retry') declaration.addDelay(outcome.delay.tier);
    if (!signal.aborted) await declaration.declareService(model, this.subscription.service).catch(onError);
  }
}
