import { once, setMaxListeners } from 'node:events';
import { type Channel, type ChannelModel, type ConsumeMessage, IllegalOperationError } from 'amqplib';
import { closeChannel, type Session } from './connection.js';

interface ConsumerChannelOptions {
  readonly session: Session;
  readonly queue: string;
  /** The most unsettled messages. */
  readonly prefetch: number;
  /** Whether a message may come from a series of crashes. Without it the channel starts with its full prefetch. */
  readonly isSuspect: ((message: ConsumeMessage) => boolean) | undefined;
  readonly onMessage: (message: ConsumeMessage, channel: ConsumerChannel) => void;
}

const slowMs = 10_000;
const gatherAcksMs = 25;

/**
 * Consumes a queue on one channel. Messages can be settled only on the channel that delivered them; once it is closed, settling does nothing.
 *
 * The prefetch is 1 until a message is no suspect, or is slow: a queue first delivers the messages that another consumer has not acknowledged.
 * If one of them crashes this process, only that one is redelivered. Otherwise the others would also reach the delivery limit.
 */
export class ConsumerChannel {
  /** Settles when no more messages can arrive: resolves when the connection is lost, rejects when the channel or the queue is. */
  readonly ended: Promise<unknown>;
  private readonly closing = new AbortController();
  private consumerTag = 'single';
  private widening: Promise<void> | undefined;
  /** Delivery tags, oldest first. */
  private readonly unsettled = new Set<number>();
  private readonly handled: ConsumeMessage[] = [];
  private gathering: NodeJS.Timeout | undefined;
  private slow: NodeJS.Timeout | undefined;

  private constructor(
    private readonly channel: Channel,
    private readonly options: ConsumerChannelOptions,
  ) {
    const { session } = options;
    setMaxListeners(0, this.closing.signal); // each message that is retried or parked adds a listener
    channel.on('error', () => undefined);
    channel.on('close', () => this.closing.abort());
    void session.lost.then(() => this.closing.abort());
    this.ended = Promise.race([once(channel, 'close'), session.lost, once(channel, 'cancel').then(cancelled)]);
    this.ended.catch(() => undefined);
  }

  static async open(options: ConsumerChannelOptions): Promise<ConsumerChannel> {
    const channel = await options.session.model.createChannel();
    const consumer = new ConsumerChannel(channel, options);
    try {
      await consumer.consume(options.isSuspect ? 1 : options.prefetch);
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

  /** RabbitMQ writes each acknowledgement to disk. So those of 25 ms are sent together, but at most a quarter of the prefetch. */
  ack(message: ConsumeMessage): void {
    this.unsettled.delete(message.fields.deliveryTag);
    if (this.handled.push(message) >= this.options.prefetch / 4) this.sendAcks();
    else this.gathering ??= setTimeout(() => this.sendAcks(), gatherAcksMs).unref();
  }

  /** One acknowledgement covers all messages before the oldest unsettled one. */
  sendAcks(): void {
    clearTimeout(this.gathering);
    this.gathering = undefined;
    const [oldest = Infinity] = this.unsettled;
    const handled = this.handled.splice(0).sort((a, b) => a.fields.deliveryTag - b.fields.deliveryTag);
    const last = handled.findLast(({ fields }) => fields.deliveryTag < oldest);
    this.settle(() => {
      if (last) this.channel.ack(last, true);
      for (const message of handled) if (message.fields.deliveryTag > oldest) this.channel.ack(message);
    });
  }

  /** Rejects, because from RabbitMQ 4.3 on a nack does not count towards the delivery limit: https://github.com/rabbitmq/rabbitmq-server/pull/15387 */
  requeue(message: ConsumeMessage): void {
    this.unsettled.delete(message.fields.deliveryTag);
    this.settle(() => this.channel.reject(message, true));
  }

  /** Stops deliveries. Messages that were delivered can still be settled. */
  async cancel(): Promise<void> {
    await (this.widening ??= Promise.resolve());
    if (!this.signal.aborted) await this.channel.cancel(this.consumerTag).catch(() => undefined);
  }

  async close(): Promise<void> {
    this.sendAcks();
    const open = !this.signal.aborted;
    this.closing.abort();
    if (open) await closeChannel(this.channel);
  }

  private async consume(prefetch: number): Promise<void> {
    const receive = (message: ConsumeMessage | null): void => {
      if (!message) return;
      this.unsettled.add(message.fields.deliveryTag);
      if (!this.widening) this.widenAfter(message);
      this.options.onMessage(message, this);
    };
    await this.channel.prefetch(prefetch);
    await this.channel.consume(this.options.queue, receive, { consumerTag: this.consumerTag });
  }

  private widenAfter(message: ConsumeMessage): void {
    const { isSuspect } = this.options;
    if (!isSuspect) return;
    const widen = (): void => void (this.widening ??= this.widen().catch(() => undefined)); // the failure closes the channel
    clearTimeout(this.slow);
    if (isSuspect(message)) this.slow = setTimeout(widen, slowMs).unref();
    else widen();
  }

  /** A prefetch applies only to consumers that are created after it. */
  private async widen(): Promise<void> {
    await this.channel.cancel(this.consumerTag);
    this.consumerTag = 'batch';
    await this.consume(this.options.prefetch);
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
  throw new Error('RabbitMQ has cancelled the consumer: its queue is gone, or a handler took longer than the consumer timeout');
};
