import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { withChannel } from '@ordermill/testbed/eventing';
import { reaches } from '../load.js';
import { bindQueue, createEvents, publishRaw } from '../messages.js';
import { type Bench, compare } from '../run.js';
import { createDatabase } from '../services.js';
import { atLeast, type Check, figure, ratios } from '../statistics.js';

const exchange = 'ordermill.events';
const transactionSize = 500;

/** From events that are committed to all of them in a quorum queue. */
export const relay = async (bench: Bench): Promise<readonly Check[]> => {
  const { brokerUrl } = bench;
  const count = bench.size ?? 20_000;

  const relayed = async () => {
    const { pool } = await createDatabase(bench, 'bench_relay');
    const database = fromPg(pool);
    const open = () => createEventing({ service: 'shop', database, broker: brokerUrl });
    const first = open(); // creates the tables
    await first.start();
    await first.stop();
    const events = createEvents(count).map(({ type, subject, data }) => ({ type, subject, data: data as object }));
    const writer = open();
    while (events.length > 0) await database.transaction((tx) => writer.publish(tx, events.splice(0, transactionSize)));

    return withChannel(brokerUrl, async (channel) => {
      await bindQueue(channel, 'bench.all', exchange);
      const eventing = open();
      const began = performance.now();
      await eventing.start();
      await reaches(count, async () => (await channel.checkQueue('bench.all')).messageCount);
      const seconds = (performance.now() - began) / 1_000;
      await eventing.stop();
      await pool.end();
      return { 'events/s': count / seconds };
    });
  };

  const results = await compare(bench, {
    Ordermill: relayed,
    'raw amqplib': () =>
      withChannel(brokerUrl, async (channel) => {
        await bindQueue(channel, 'bench.all', exchange);
        return { 'events/s': await publishRaw(channel, exchange, createEvents(count)) };
      }),
  });
  const rates = results.Ordermill['events/s'];
  return [figure('events/s', rates, 0), atLeast(0.7, '× raw publish', ratios(rates, results['raw amqplib']['events/s']))];
};
