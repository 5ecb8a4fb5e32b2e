import { randomUUID } from 'node:crypto';
import { namesOf, RabbitMqEventBus } from '@ordermill/eventing/event-sourcing';
import { TcpProxy, urlThrough } from '@ordermill/testbed/eventing';
import { RabbitMqDeadLetters } from '../../src/rabbitmq/dead-letters.js';
import { privateRabbitmq, type RabbitmqNode } from './rabbitmq.js';

/** Opens buses for the tests of a suite, each test in a namespace of its own, and closes them; skips the suite where there is no broker. */
export const rabbitmqBuses = () => {
  const opened: RabbitMqEventBus[] = [];
  let started: { readonly node: RabbitmqNode; readonly proxy: TcpProxy } | undefined;
  let namespace = '';
  let connections = 0;

  before(async function () {
    const node = await privateRabbitmq(this);
    started = {
      node,
      proxy: await TcpProxy.listen(node.port, () => {
        connections += 1;
        return {};
      }),
    };
  });
  beforeEach(() => {
    namespace = `test-${randomUUID()}`;
  });
  afterEach(async () => {
    for (const bus of opened.splice(0)) await bus.close();
  });
  after(() => started?.proxy.close());

  const running = () => {
    if (!started) throw new Error('RabbitMQ has not started');
    return started;
  };
  /** A bus with the service `one`, and what an operator sees of its dead letters. */
  const open = () => {
    const urls = [urlThrough(running().proxy, running().node)];
    const bus = new RabbitMqEventBus({ urls, topology: { namespace, services: { one: ['#'] }, retryDelays: [50, 150] } });
    opened.push(bus);
    return { bus, deadLetters: new RabbitMqDeadLetters(urls, namespace) };
  };
  return { open, running, names: () => namesOf(namespace, 'one'), connections: () => connections };
};
