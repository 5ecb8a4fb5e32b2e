// Publishes the backlog of the service "shop" while no confirm comes, and ends when the relay holds all that it can.
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { Relay } from '../../src/outbox/relay.js';
import { InProcessEventBus } from '../../src/transports/in-process/bus.js';
import { RabbitMqEventBus } from '../../src/transports/rabbitmq/bus.js';
import type { CloudEvent } from '../../src/core/event.js';

const [url, namespace = '', broker] = process.argv.slice(2);
let count = 0;
const encode = ({ data }: CloudEvent) => {
  count += 1;
  if (count === 30) setImmediate(() => process.exit(0));
  return { body: JSON.stringify(data) };
};
const options = { encode, onUnrouted: () => undefined };

const openBus = async () => {
  if (broker) {
    const bus = new RabbitMqEventBus({
      urls: [broker],
      topology: { namespace, services: {}, retryDelays: [] },
      window: 0,
      ...options,
    });
    // The relay sees room, and the publisher has none.
    return Object.defineProperty(bus, 'window', { value: 1_000 });
  }
  const bus = new InProcessEventBus({ park: () => Promise.resolve() }, { namespace, ...options });
  await bus.subscribe({ service: 'mail', patterns: ['#'], batchSize: 1, process: () => new Promise(() => undefined) });
  return bus;
};

const database = fromPg(new pg.Pool({ connectionString: url }));
new Relay({
  log: { database, service: 'shop', onCommit: () => undefined },
  bus: await openBus(),
  onError: (error) => process.stderr.write(`${String(error)}\n`),
}).start();
