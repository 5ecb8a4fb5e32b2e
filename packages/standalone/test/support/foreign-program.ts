import { until } from '@ordermill/testbed';
import { type ConsumeMessage, connect, type GetMessage, type Options } from 'amqplib';
import { type CloudEvent, HTTP } from 'cloudevents';
import { atEnd } from './clean-up.js';

const exchange = 'ordermill.events';

export type ForeignProgram = Awaited<ReturnType<typeof joinBroker>>;

/** A program that uses AMQP and the CloudEvents SDK, but no code of Ordermill. */
export const joinBroker = async (url: string) => {
  const model = await connect(url);
  atEnd(() => model.close());
  const channel = await model.createConfirmChannel();
  const send = async (to: string, key: string, body: string | Buffer, options: Options.Publish = {}): Promise<void> => {
    channel.publish(to, key, Buffer.from(body), { persistent: true, ...options });
    await channel.waitForConfirms();
  };
  return {
    /** Collects new messages whose routing keys match the pattern. */
    listen: async (pattern: string): Promise<readonly ConsumeMessage[]> => {
      const received: ConsumeMessage[] = [];
      const { queue } = await channel.assertQueue('', { exclusive: true });
      await channel.bindQueue(queue, exchange, pattern);
      await channel.consume(queue, (message) => void (message && received.push(message)), { noAck: true });
      return received;
    },
    publish: (event: CloudEvent<unknown>): Promise<void> => send(exchange, event.type, String(HTTP.structured(event).body)),
    publishBytes: (key: string, body: string | Buffer): Promise<void> => send(exchange, key, body),
    sendTo: (queue: string, { content, properties }: GetMessage, headers: Readonly<Record<string, unknown>>): Promise<void> =>
      send('', queue, content, { contentType: String(properties.contentType), headers }),
    /** Waits for the next message of a queue. */
    take: async (queue: string): Promise<GetMessage> => {
      const message = await until(() => channel.get(queue), Boolean, { goal: `${queue} has a message` });
      return message as GetMessage;
    },
    ack: (message: GetMessage): void => channel.ack(message),
    putBack: (message: GetMessage): void => channel.reject(message, true),
  };
};

export const headersOf = ({ properties }: GetMessage): Readonly<Record<string, unknown>> => properties.headers ?? {};
