import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { until } from '@ordermill/testbed';
import { Arrivals, testEvent, testEvents, untilWaiting, urlThrough, withChannel } from '@ordermill/testbed/eventing';
import { connect } from 'amqplib';
import { expect } from 'chai';
import { stub, useFakeTimers } from 'sinon';
import type { Processor } from '../../../src/event-sourcing/index.js';
import type { Outcome } from '../../../src/core/ports.js';
import { Gate, publishSurely, serve } from '../conformance/fixtures.js';
import { connectToBroker } from '../../../src/transports/rabbitmq/connect.js';
import { outcomesOf, rabbitmqBuses } from '../../support/rabbitmq.js';

const failure = { reason: 'exhausted', error: 'Error: no', stack: '', tries: 1 } as const;
const event = (n = 1) => testEvent('stock.moved', 'one', n);

describe('RabbitMqEventBus', () => {
  const { open, running, names } = rabbitmqBuses();

  const subscribe = async (
    bus: ReturnType<typeof open>['bus'],
    answer: (failedDeliveries: number) => Outcome = () => ({ type: 'done' }),
  ) => {
    const failedDeliveries = new Arrivals<number>();
    const process: Processor = (messages) => {
      for (const message of messages) failedDeliveries.add(message.failedDeliveries);
      return Promise.resolve(messages.map((message) => answer(message.failedDeliveries)));
    };
    const consumer = await bus.subscribe({ service: 'one', patterns: ['#'], process, batchSize: 10 });
    return { consumer, failedDeliveries };
  };

  /** Deletes a queue as an operator might do. */
  const deleteQueue = (queue: string) => withChannel(running().node.url, (channel) => channel.deleteQueue(queue));

  it('declares a missing retry queue again, and keeps the message', async () => {
    const { bus, errors } = open();
    const { failedDeliveries } = await subscribe(bus, (round) =>
      round === 0 ? { type: 'retry', delay: { tier: 50, ms: 50 }, failure } : { type: 'done' },
    );
    await bus.publish(event());
    await failedDeliveries.count(2);
    await deleteQueue(names().retryQueue(50));
    await bus.publish(event());
    expect(await failedDeliveries.count(4)).to.deep.equal([0, 1, 0, 1]);
    expect(String(errors.all[0])).to.equal(`Unroutable: RabbitMQ has no queue "${names().retryQueue(50)}"`);
  });

  it('declares a missing dead-letter queue again, and keeps the message', async () => {
    const { bus } = open();
    const { failedDeliveries } = await subscribe(bus, () => ({ type: 'park', failure }));
    await bus.publish(event(1));
    await failedDeliveries.count(1);
    await deleteQueue(names().deadLetters);
    await bus.publish(event(2));
    await untilWaiting(running().node.url, names().deadLetters, 1);
  });

  it('declares a retry queue for a delay that is not in its topology', async () => {
    const { bus } = open();
    const { failedDeliveries } = await subscribe(bus, (round) =>
      round === 0 ? { type: 'retry', delay: { tier: 70, ms: 70 }, failure } : { type: 'done' },
    );
    await bus.publish(event());
    expect(await failedDeliveries.count(2)).to.deep.equal([0, 1]);
  });

  it('declares and consumes its queue again after it was deleted', async () => {
    const { bus, errors } = open();
    const { consumer, failedDeliveries } = await subscribe(bus);
    await bus.publish(event(1));
    await failedDeliveries.count(1);
    expect(consumer.attached).to.equal(true);
    await deleteQueue(names().queue);
    await errors.count(1);
    await until(() => consumer.attached);
    await bus.publish(event(2));
    await failedDeliveries.count(2);
    expect(String(errors.all[0])).to.include('its queue is gone');
  });

  it('rejects unconfirmed events when the connection is lost, and publishes waiting ones on the next', async () => {
    const { bus } = open({ window: 2 });
    await bus.publish(event(0));
    running().proxy.mute();
    const published = [1, 2, 3, 4].map((n) => bus.publish(testEvent('stock.moved', `subject-${n}`, n)));
    const results = Promise.allSettled(published);
    await untilWaiting(running().node.url, names().queue, 3);
    running().proxy.cut();
    expect((await results).map(({ status }) => status)).to.deep.equal(['rejected', 'rejected', 'fulfilled', 'fulfilled']);
  });

  it('tries all URLs until a broker answers', async () => {
    const random = stub(Math, 'random').returns(0);
    const { bus, errors } = open({ urls: ['amqp://127.0.0.1:1', running().node.url] });
    random.restore();
    await bus.publish(event());
    expect(String(errors.all[0])).to.include('ECONNREFUSED');
  });

  it('connects to another node when the broker stops answering', async () => {
    const { node, proxy } = running();
    const silent = new URL(urlThrough(proxy, node));
    silent.searchParams.set('heartbeat', '1');
    const random = stub(Math, 'random').returns(0);
    const { bus, errors } = open({ urls: [silent.href, node.url] });
    const { consumer, failedDeliveries } = await subscribe(bus);
    random.restore();
    await bus.publish(event(1));
    await failedDeliveries.count(1);
    proxy.mute();
    await publishSurely(bus, [event(2)]);
    await failedDeliveries.count(2);
    expect(consumer.attached).to.equal(true);
    expect(errors.all.map((error) => String((error as Error).cause))).to.include('Error: Heartbeat timeout');
  });

  it('connects to the next URL when a confirm does not come, and sends no later event of its subject', async () => {
    const { node, proxy } = running();
    const clock = useFakeTimers({ toFake: ['setInterval', 'clearInterval'], shouldClearNativeTimers: true });
    const random = stub(Math, 'random').returns(0);
    // Without heartbeats, only the missing confirm shows the fault, as on a node that a partition has cut off.
    const { bus, errors } = open({ urls: [`${urlThrough(proxy, node)}?heartbeat=0`, node.url] });
    random.restore();
    try {
      await bus.publish(event(1));
      proxy.mute();
      const outcomes = outcomesOf(bus, [event(2), event(3)]);
      await untilWaiting(node.url, names().queue, 2);
      clock.tick(60_000);
      expect(errors.all.join()).to.include('did not confirm a publication');
      expect(await outcomes).to.deep.equal([
        'Error: RabbitMQ did not confirm the publication',
        'Error: an earlier publication of the same subject failed',
      ]);
    } finally {
      clock.restore();
    }
    proxy.refuse();
    await bus.publish(event(2)).finally(() => proxy.accept());
    expect(errors.all.join()).to.not.include('cannot connect');
    await untilWaiting(node.url, names().queue, 3);
  });

  it('suggests that RabbitMQ is down if a balancer closes each connection', async () => {
    const balancer = createServer((client) => client.resume().end()).listen(0, '127.0.0.1');
    await once(balancer, 'listening');
    const { port } = balancer.address() as AddressInfo;
    const failures = ['amqp', 'amqps'].map((scheme) =>
      connectToBroker(`${scheme}://127.0.0.1:${port}`, { name: 'test' }).then(() => 'connected', String),
    );
    const messages = await Promise.all(failures);
    balancer.close();
    for (const message of messages) expect(message).to.include('behind a load balancer');
  });

  it('closes at once while it connects, and rejects waiting events', async () => {
    const silent = createServer().listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const { bus } = open({ urls: [`amqp://127.0.0.1:${(silent.address() as AddressInfo).port}`] });
    const connected = once(silent, 'connection');
    const { consumer } = await subscribe(bus);
    const published = bus.publish(event()).then(
      () => 'published',
      () => 'rejected',
    );
    await connected;
    const began = performance.now();
    await bus.close();
    expect(performance.now() - began).to.be.below(4_000);
    expect(await published).to.equal('rejected');
    expect(consumer.attached).to.equal(false);
    silent.close();
  });

  it('throws TypeError for an invalid URL', () => {
    expect(() => open({ urls: ['localhost'] })).to.throw(TypeError);
  });

  it('delivers a message that is released more often than RabbitMQ allows', async () => {
    const { bus } = open();
    let deliveries = 0;
    const { failedDeliveries } = await subscribe(bus, () => ({ type: (deliveries += 1) > 25 ? 'done' : 'release' }));
    await bus.publish(event());
    expect(new Set(await failedDeliveries.count(26))).to.deep.equal(new Set([0]));
  });
});

const none = '0.000001';
const plenty = '0.6';

describe('RabbitMqEventBus while the broker blocks publishers', () => {
  const { open, running } = rabbitmqBuses();
  const limitMemory = (fraction: string) => running().node.rabbitmqctl('set_vm_memory_high_watermark', fraction);

  afterEach(() => limitMemory(plenty));

  /** The broker notifies a connection when it publishes. */
  const untilBlocked = async (): Promise<void> => {
    const model = await connect(running().node.url);
    const blocked = once(model, 'blocked');
    const channel = await model.createChannel();
    channel.publish('', 'nowhere', Buffer.from('?'));
    await blocked;
    await model.close();
  };

  it('handles delivered events although some fail, and publishes waiting ones when the broker has memory again', async () => {
    const { bus } = open();
    const gate = new Gate();
    let failures = 2;
    const handle = async (): Promise<void> => {
      await gate.pass();
      if (failures-- > 0) throw new Error('not yet');
    };
    // The first event fails in its batch and alone, so its copy waits until the broker has memory.
    const { handled } = await serve(bus, { handle, policy: { immediateTries: 1, delays: [50], jitter: 0 } });
    const [before, during] = [testEvents(50, 10), testEvents(500, 10)];
    await publishSurely(bus, before);
    await limitMemory(none);
    await untilBlocked();

    let confirmed = false;
    const published = publishSurely(bus, during).then(() => (confirmed = true));
    gate.open();
    await handled.count(before.length - 1);
    expect(confirmed).to.equal(false);

    await limitMemory(plenty);
    await published;
    await handled.count(before.length + during.length);
    expect(new Set(handled.all.map(({ id }) => id)).size).to.equal(before.length + during.length);
  });
});
