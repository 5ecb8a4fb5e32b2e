import { once, setMaxListeners } from 'node:events';
import { type Channel, type ChannelModel, type ConsumeMessage, IllegalOperationError } from 'amqplib';
import type { Message } from '../../core/ports.js';
import { closeChannel, type Session } from './connection.js';

interface DeliveryChannelOptions {
  readonly session: Session;
  readonly queue: string;
  /** The maximum number of unsettled messages. */
  readonly prefetch: number;
  /** How long an acknowledgement waits for others. Default 25 ms. */
  readonly gatherAcksMs?: number | undefined;
  /** Whether a message may have crashed a process. If this is undefined, the channel starts with its full prefetch. */
  readonly isSuspect: ((message: ConsumeMessage) => boolean) | undefined;
  readonly onMessage: (message: ConsumeMessage, channel: DeliveryChannel) => void;
}

/** A delivered message with its channel. */
export interface Delivery {
  readonly message: ConsumeMessage;
  readonly read: Message;
  readonly channel: DeliveryChannel;
}

// RabbitMQ dead-letters a message after 20 deliveries. A message that keeps being requeued is replaced by a copy before that happens.
export const maxDeliveries = 10;

/** Counts earlier deliveries. */
export const deliveriesOf = ({ properties }: ConsumeMessage): number => Number(properties.headers?.['x-delivery-count'] ?? 0);

const widenAfterMs = 10_000;

/**
 * Consumes a queue on one channel. Messages can only be settled on the channel that delivered them; once it is closed, settling does nothing.
 *
 * The prefetch starts at 1, and widens once a message is not suspected of a crash or turns out to be slow. A queue first redelivers
 * the messages that another consumer did not acknowledge. If one of them crashes this process, only that message is redelivered,
 * whereas with a larger prefetch the innocent ones would reach the delivery limit too.
 */
export class DeliveryChannel {
  /** Settles when no more messages can arrive: resolves when the connection is lost, rejects when the channel or the queue is lost. */
  readonly ended: Promise<unknown>;
  private readonly closing = new AbortController();
  /** The consumer at the broker. Its prefetch cannot change, so a change replaces it. */
  private current: { readonly tag: string; readonly prefetch: number } | undefined;
  private lastConsumerTag = 0;
  /** The prefetch that the caller has asked for. `target` is the one to use now, which is at most 1 while the channel is cautious. */
  private wanted: number;
  private isCautious: boolean;
  /** Set by `makeRoom`. RabbitMQ counts the prefetch per consumer, so replacing the consumer makes room. */
  private needsRoom = false;
  private replacing: Promise<void> | undefined;
  /** Message ids by delivery tag, oldest first. */
  private readonly unsettled = new Map<number, unknown>();
  private readonly handled: ConsumeMessage[] = [];
  private ackTimer: NodeJS.Timeout | undefined;
  private widenTimer: NodeJS.Timeout | undefined;

  private constructor(
    private readonly channel: Channel,
    private readonly options: DeliveryChannelOptions,
  ) {
    const { session } = options;
    this.wanted = options.prefetch;
    this.isCautious = options.isSuspect !== undefined;
    setMaxListeners(0, this.closing.signal); // each message that is retried or dead-lettered adds a listener
    channel.on('error', () => undefined);
    channel.on('close', () => this.closing.abort());
    void session.lost.then(() => this.closing.abort());
    this.ended = Promise.race([once(channel, 'close'), session.lost, once(channel, 'cancel').then(cancelled)]);
    this.ended.catch(() => undefined);
  }

  static async open(options: DeliveryChannelOptions): Promise<DeliveryChannel> {
    const channel = await options.session.model.createChannel();
    const consumer = new DeliveryChannel(channel, options);
    try {
      consumer.replacing = consumer.replace();
      await consumer.replacing;
      consumer.replacing = undefined;
      void consumer.limit(consumer.wanted);
      return consumer;
    } catch (error) {
      await consumer.close();
      throw error;
    }
  }

  /** Aborted when the channel is closed. The broker then redelivers its messages. */
  get signal(): AbortSignal {
    return this.closing.signal;
  }

  get model(): ChannelModel {
    return this.options.session.model;
  }

  /** The ids of the unsettled messages that have one, oldest first. */
  listInFlight(): readonly string[] {
    return [...this.unsettled.values()].filter((id) => typeof id === 'string');
  }

  /** RabbitMQ writes each acknowledgement to disk. So they are batched for a moment, up to a quarter of the prefetch. */
  ack(message: ConsumeMessage): void {
    const { gatherAcksMs = 25 } = this.options;
    this.unsettled.delete(message.fields.deliveryTag);
    if (this.handled.push(message) >= this.target / 4) this.sendAcks();
    else this.ackTimer ??= setTimeout(() => this.sendAcks(), gatherAcksMs).unref();
  }

  /** One acknowledgement covers all messages before the oldest unsettled one. Later messages are acknowledged one by one. */
  sendAcks(): void {
    clearTimeout(this.ackTimer);
    this.ackTimer = undefined;
    const [oldest = Infinity] = this.unsettled.keys();
    const handled = this.handled.splice(0).sort((a, b) => a.fields.deliveryTag - b.fields.deliveryTag);
    const last = handled.findLast(({ fields }) => fields.deliveryTag < oldest);
    this.settle(() => {
      if (last) this.channel.ack(last, true);
      for (const message of handled) if (message.fields.deliveryTag > oldest) this.channel.ack(message);
    });
  }

  /**
   * Uses `reject`, because from RabbitMQ 4.3 on a nack does not count towards the delivery limit:
   * https://github.com/rabbitmq/rabbitmq-server/pull/15387
   */
  requeue(message: ConsumeMessage): void {
    this.unsettled.delete(message.fields.deliveryTag);
    this.settle(() => this.channel.reject(message, true));
  }

  /** Resolves when the broker delivers by the new prefetch. 0 stops deliveries. Messages that were delivered can still be settled. */
  limit(prefetch: number): Promise<void> {
    this.wanted = prefetch;
    if (!this.replacing && this.isOutdated) this.replacing = this.update();
    return this.replacing?.catch(() => undefined) ?? Promise.resolve(); // a failure closes the channel
  }

  /** The messages that are unsettled now no longer count towards the prefetch. */
  makeRoom(): void {
    this.needsRoom = true;
    void this.limit(this.wanted);
  }

  async close(): Promise<void> {
    clearTimeout(this.widenTimer);
    this.sendAcks();
    const open = !this.signal.aborted;
    this.closing.abort();
    if (open) await closeChannel(this.channel);
  }

  private get target(): number {
    return this.isCautious ? Math.min(1, this.wanted) : this.wanted;
  }

  private get isOutdated(): boolean {
    return !this.signal.aborted && (this.needsRoom || (this.current?.prefetch ?? 0) !== this.target);
  }

  private async update(): Promise<void> {
    try {
      // `limit` and `makeRoom` can be called during a replacement, and then another one is needed.
      do await this.replace();
      while (this.isOutdated);
    } finally {
      this.replacing = undefined;
    }
  }

  private async replace(): Promise<void> {
    if (this.current) await this.channel.cancel(this.current.tag);
    this.needsRoom = false;
    this.current = this.target > 0 ? { tag: `${(this.lastConsumerTag += 1)}`, prefetch: this.target } : undefined;
    if (!this.current) return;
    await this.channel.prefetch(this.current.prefetch);
    await this.channel.consume(this.options.queue, this.receive, { consumerTag: this.current.tag });
  }

  private readonly receive = (message: ConsumeMessage | null): void => {
    if (!message) return;
    this.unsettled.set(message.fields.deliveryTag, message.properties.messageId);
    if (this.isCautious) this.widenAfter(message);
    this.options.onMessage(message, this);
  };

  private widenAfter(message: ConsumeMessage): void {
    const widen = (): void => {
      this.isCautious = false;
      void this.limit(this.wanted);
    };
    clearTimeout(this.widenTimer);
    if (this.options.isSuspect?.(message)) this.widenTimer = setTimeout(widen, widenAfterMs).unref();
    else widen();
  }

  private settle(work: () => void): void {
    if (this.signal.aborted) return;
    try {
      work();
    } catch (error) {
      // The channel is about to be closed.
      if (!(error instanceof IllegalOperationError)) throw error;
      this.closing.abort();
    }
  }
}

const cancelled = (): never => {
  throw new Error('RabbitMQ cancelled the consumer: its queue is gone, or a handler took longer than the consumer timeout');
};
