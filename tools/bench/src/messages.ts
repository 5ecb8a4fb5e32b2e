import { randomUUID } from 'node:crypto';
import type { CloudEvent } from '@ordermill/eventing';
import type { ConfirmChannel } from 'amqplib';

const time = new Date().toISOString();

/** Events of about 400 bytes, each about another subject. */
export const createEvents = (count: number): CloudEvent[] =>
  Array.from({ length: count }, () => ({
    specversion: '1.0',
    id: randomUUID(),
    source: '/shop',
    type: 'invoice.created',
    subject: randomUUID(),
    time,
    datacontenttype: 'application/json',
    dataschema: 'https://example.com/invoice.created/v1',
    correlationid: randomUUID(),
    sequence: '1',
    data: { amount: '207.00', currency: 'EUR', description: 'test top up e wallet' },
  }));

/** Runs `send` for every item, 500 at a time. Returns items per second. */
export const inFlight = async <Item>(items: readonly Item[], send: (item: Item) => Promise<unknown>): Promise<number> => {
  const began = performance.now();
  const rest = items.values();
  const sendRest = async (): Promise<void> => {
    for (const item of rest) await send(item);
  };
  await Promise.all(Array.from({ length: 500 }, sendRest));
  return (items.length * 1_000) / (performance.now() - began);
};

/** The AMQP properties that Ordermill sets. All contenders send them. */
export const propertiesOf = (event: CloudEvent) => ({
  messageId: event.id,
  type: event.type,
  correlationId: event.correlationid,
  timestamp: Math.floor(Date.parse(event.time) / 1_000),
});

/** Publishes with amqplib alone, durable and confirmed. */
export const publishRaw = (channel: ConfirmChannel, exchange: string, events: readonly CloudEvent[]): Promise<number> =>
  inFlight(
    events,
    (event) =>
      new Promise<void>((resolve, reject) => {
        const confirm = (error: Error | null): void => (error ? reject(error) : resolve());
        const options = { ...propertiesOf(event), contentType: 'application/cloudevents+json', persistent: true };
        channel.publish(exchange, event.type, Buffer.from(JSON.stringify(event)), options, confirm);
      }),
  );

/** An empty quorum queue that gets all events of an exchange. */
export const bindQueue = async (channel: ConfirmChannel, queue: string, exchange: string): Promise<void> => {
  await channel.assertExchange(exchange, 'topic');
  await channel.deleteQueue(queue);
  await channel.assertQueue(queue, { arguments: { 'x-queue-type': 'quorum' } });
  await channel.bindQueue(queue, exchange, '#');
};
