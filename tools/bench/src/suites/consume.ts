import { createProcessor, defaultRetryPolicy, RabbitMqEventBus } from '@ordermill/eventing/event-sourcing';
import { InMemoryInbox, withChannel } from '@ordermill/testbed/eventing';
import { z } from 'zod';
import { createEvents, publishRaw } from '../messages.js';
import { type Bench, compare } from '../run.js';
import { atLeast, type Check, ratios } from '../statistics.js';

const type = 'invoice.created';
const data = z.object({ amount: z.string(), currency: z.string(), description: z.string() });
const catalog = { [type]: { type, source: '/shop', version: 1, data, upcasters: {}, consumers: ['invoices'] } };
const topology = { namespace: 'bench', services: { invoices: [type] }, retryDelays: [] };
const queue = 'bench.invoices';
const inFlight = 500;
const messagesPerAck = 100;

/** Takes waiting messages, checks their data and acknowledges them. */
export const consume = async (bench: Bench): Promise<readonly Check[]> => {
  const { brokerUrl: url } = bench;
  const events = createEvents(bench.size ?? 20_000);
  const open = () => new RabbitMqEventBus({ urls: [url], topology });
  /** Measures until `start` has called `handled` for every event. */
  const measure = async (start: (handled: () => void) => Promise<unknown>) => {
    await withChannel(url, async (channel) => {
      await channel.purgeQueue(queue);
      await publishRaw(channel, 'bench.events', events);
    });
    let left = events.length;
    const began = performance.now();
    await new Promise<void>((resolve, reject) => {
      start(() => {
        left -= 1;
        if (left === 0) resolve();
      }).catch(reject);
    });
    return { 'messages/s': (events.length * 1_000) / (performance.now() - began) };
  };

  const declaring = open();
  await Promise.all(createEvents(1).map((event) => declaring.publish(event)));
  await declaring.close();
  const results = await compare(bench, {
    Ordermill: async () => {
      const bus = open();
      const figures = await measure((handled) => {
        const handle = () => Promise.resolve(handled());
        const process = createProcessor({ catalog, handle, inbox: new InMemoryInbox(), policy: defaultRetryPolicy });
        return bus.subscribe({ service: 'invoices', patterns: [type], process, batchSize: inFlight / 2 });
      });
      await bus.close();
      return figures;
    },
    'raw amqplib': () =>
      withChannel(url, (channel) =>
        measure(async (handled) => {
          let received = 0;
          await channel.prefetch(inFlight);
          await channel.consume(queue, (message) => {
            if (!message) return;
            const event = JSON.parse(message.content.toString()) as { data: unknown };
            data.parse(event.data);
            received += 1;
            // One acknowledgement covers many messages, as in Ordermill.
            if (received % messagesPerAck === 0 || received === events.length) channel.ack(message, true);
            handled();
          });
        }),
      ),
  });
  return [atLeast(1.2, '× raw amqplib', ratios(results.Ordermill['messages/s'], results['raw amqplib']['messages/s']))];
};
