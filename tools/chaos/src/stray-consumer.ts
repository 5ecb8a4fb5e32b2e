import { namesOf } from '@ordermill/eventing/event-sourcing';
import { type ChannelModel, connect } from 'amqplib';

/** Another program that reads the services' queues by mistake, so that their messages are lost. */
export class StrayConsumer {
  /** When it acknowledged each message, by `SERVICE EVENT-ID`. */
  readonly taken = new Map<string, number>();
  private connection: ChannelModel | undefined;

  constructor(private readonly brokerUrl: string) {}

  async start(services: readonly string[]): Promise<void> {
    this.connection = await connect(this.brokerUrl);
    this.connection.on('error', () => undefined);
    const channel = await this.connection.createChannel();
    for (const service of services)
      await channel.consume(namesOf('ordermill', service).queue, (message) => {
        const eventId: unknown = message?.properties.messageId;
        // Poison messages are in no log, so they stay unacknowledged and return to their queue.
        if (!message || typeof eventId !== 'string' || !this.connection) return;
        this.taken.set(`${service} ${eventId}`, Date.now());
        channel.ack(message);
      });
  }

  async stop(): Promise<void> {
    const { connection } = this;
    this.connection = undefined;
    await connection?.close();
  }
}
