import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { withDeadline } from '@ordermill/eventing/internal';
import type { ChannelModel } from 'amqplib';
import { type BrokerProblem, toBrokerProblem, withConnection } from './connection.js';

const timeoutMs = 15_000;

/**
 * Checks that RabbitMQ accepts messages. When RabbitMQ is short of memory or disk space, it tells only the connections that publish, so idle
 * services do not know. The probe therefore sends one byte to a temporary queue of its own, which no service sees.
 */
export class PublishProbe {
  private running: Promise<BrokerProblem | undefined> | undefined;

  constructor(
    private readonly urls: readonly string[],
    private readonly namespace: string,
  ) {}

  /**
   * RabbitMQ does not notice when a blocked connection closes, so new ones would pile up. A blocked probe therefore stays open, and answers
   * all checks until RabbitMQ recovers or `closing` is aborted.
   */
  check(closing: AbortSignal): Promise<BrokerProblem | undefined> {
    this.running ??= new Promise((resolve) => {
      void withConnection(this.urls, (model) => {
        // This answers the checks, while the connection keeps waiting for its confirm.
        model.on('blocked', (reason: string) => resolve(blocked(reason)));
        return this.publish(model, closing);
      })
        .then(() => undefined, toBrokerProblem)
        .then((problem) => {
          this.running = undefined;
          resolve(problem);
        });
    });
    return withDeadline(this.running, timeoutMs, () =>
      toBrokerProblem(`RabbitMQ confirmed no message within ${timeoutMs / 1_000} seconds.`),
    );
  }

  private async publish(model: ChannelModel, closing: AbortSignal): Promise<void> {
    const queue = `${this.namespace}.probe.${randomUUID()}`;
    const declaring = (await model.createChannel()).on('error', () => undefined);
    // The probe also works if the account may not create the queue. RabbitMQ then counts its message as unroutable.
    await Promise.allSettled([declaring.assertQueue(queue, { exclusive: true, durable: false })]);
    const channel = await model.createConfirmChannel();
    // This rejects with the reason if RabbitMQ closes the channel.
    const answered = once(channel, 'ack', { signal: closing });
    channel.on('nack', () => channel.emit('error', new Error('RabbitMQ refused a message. Check its log and its policies.')));
    channel.on('error', () => undefined).sendToQueue(queue, Buffer.alloc(1));
    await answered;
  }
}

const blocked = (reason: string): BrokerProblem => ({
  code: 'broker_blocked',
  message: `RabbitMQ accepts no events: ${reason}. They wait in PostgreSQL until you give it more memory or disk space.`,
});
