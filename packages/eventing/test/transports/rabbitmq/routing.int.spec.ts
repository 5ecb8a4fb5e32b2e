import { until } from '@ordermill/testbed';
import { testEvent, testEvents, withChannel } from '@ordermill/testbed/eventing';
import { connect } from 'amqplib';
import { expect } from 'chai';
import type { CloudEvent } from '../../../src/index.js';
import type { EncodedMessage } from '../../../src/transports/rabbitmq/encode.js';
import { Declaration } from '../../../src/transports/rabbitmq/declaration.js';
import { outcomesOf, peek, rabbitmqBuses } from '../../support/rabbitmq.js';
import { Services, writeEffect } from '../../support/services.js';

describe('Routing on RabbitMQ', () => {
  const { open, running, names } = rabbitmqBuses();
  const topologyOf = (...patterns: readonly string[]) => ({
    namespace: names().exchange.replace('.events', ''),
    services: { one: patterns },
    retryDelays: [],
  });

  it('reports exactly the events that reach no queue, and goes on with their subject', async () => {
    const unrouted: CloudEvent[] = [];
    const { bus } = open({ topology: topologyOf('stock.*'), onUnrouted: (event) => void unrouted.push(event) });
    const lost = [testEvent('shop.opened', 'subject-0', 0), testEvent('shop.opened', 'other', 0)];
    await Promise.all([...lost, ...testEvents(6, 3)].map((event) => bus.publish(event)));
    expect(unrouted).to.deep.equal(lost);
    expect(await bus.waiting('one')).to.equal(6);
  });

  it('refuses the events of a full queue, and publishes the others once', async () => {
    const { bus } = open({ topology: topologyOf('stock.*') });
    await bus.waiting('one');
    await withChannel(running().node.url, async (channel) => {
      const { queue } = await channel.assertQueue('', {
        exclusive: true,
        maxLength: 0,
        arguments: { 'x-overflow': 'reject-publish' },
      });
      await channel.bindQueue(queue, names().exchange, 'shop.*');
      const [refused, ...others] = await outcomesOf(bus, [testEvent('shop.opened', 'shop', 0), ...testEvents(100, 50)]);
      expect(refused).to.match(/^RefusedEvent: .*"shop.opened" is full/);
      expect(new Set(others)).to.deep.equal(new Set(['published']));
    });
    expect(await bus.waiting('one')).to.equal(100);
  });

  it('sends what encode returns, or a CloudEvent', async () => {
    const own = { body: 'größe', exchange: '', routingKey: names().queue, properties: { headers: { tenant: 'a' } } };
    const { bus } = open({ encode: ({ type }) => (type === 'shop.opened' ? own : undefined) });
    const events = [testEvent('shop.opened', 's', 0), testEvent('shop.closed', 's', 1)] as const;
    await outcomesOf(bus, events);
    const [first, second] = await withChannel(running().node.url, (channel) => peek(channel, names().queue, 2));
    expect(String(first?.content)).to.equal('größe');
    expect(first?.properties).to.nested.include({
      messageId: events[0].id,
      deliveryMode: 2,
      contentType: undefined,
      'headers.tenant': 'a',
    });
    expect(JSON.parse(String(second?.content))).to.deep.equal(events[1]);
  });

  for (const [reason, encode] of Object.entries<() => unknown>({
    'encode failed: SyntaxError': () => JSON.parse('{') as unknown,
    'text or bytes': () => ({ body: {} }),
    'must not be async': () => Promise.reject(new Error('late')),
    'routingKey: must be text of at most 255 bytes': () => ({ body: '', routingKey: 'x'.repeat(256) }),
    'AMQP cannot carry': () => ({ body: '', properties: { appId: 'x'.repeat(256) } }),
    "no exchange 'absent'": () => ({ body: '', exchange: 'absent' }),
  }))
    it(`holds back one subject when its encoded message fails with "${reason}"`, async () => {
      const events = testEvents(4, 2);
      const { bus } = open({ encode: (event) => (event === events[0] ? (encode() as EncodedMessage) : undefined) });
      await bus.publish(testEvent('shop.opened', 'shop', 0));
      const outcomes = await outcomesOf(bus, events);
      expect(outcomes.map((outcome) => outcome.split(':')[0])).to.deep.equal([
        'RefusedEvent',
        'published',
        'RefusedEvent',
        'published',
      ]);
      expect(outcomes[0]).to.include(reason);
    });

  describe('for a subscription', () => {
    const declare = async (options: Partial<Parameters<Declaration['addSubscription']>[0]>): Promise<string> => {
      const declaration = new Declaration(topologyOf(), () => undefined);
      declaration.addSubscription({ service: 'one', patterns: ['#'], ...options });
      const model = await connect(running().node.url);
      try {
        // Publishing goes on, whatever is wrong with a subscription.
        await declaration.declare(model);
        return await declaration.declareService(model, 'one').then(() => 'declared', String);
      } finally {
        await model.close();
      }
    };

    it('declares its own retry queues', async () => {
      await declare({ retryDelays: [7] });
      const found = await withChannel(running().node.url, (channel) => channel.checkQueue(names().retryQueue(7)));
      expect(found.queue).to.equal(names().retryQueue(7));
    });

    it('takes an ordered queue that a publisher has declared', async () => {
      await open({ topology: { ...topologyOf('#'), ordered: ['one'] } }).bus.waiting('one');
      expect(await declare({ ordered: true })).to.equal('declared');
    });

    it('refuses order on a queue that was created without it', async () => {
      await declare({});
      expect(await declare({ ordered: true })).to.match(/^UnorderedQueue: .*delete the queue/);
    });

    it('names an exchange that does not exist', async () => {
      expect(await declare({ exchange: 'absent' })).to.include('"absent": the exchange does not exist');
    });
  });
});

describe('createEventing with an event that RabbitMQ refuses', () => {
  let services: Services | undefined;
  after(() => services?.close());

  it('names it, goes on with other subjects, and publishes its subject in order when the cause is gone', async function () {
    const all = (services = await Services.create(this, 'on RabbitMQ'));
    const shop = all.open();
    shop.consumer('stock', { ordered: true }).on('thing.*', writeEffect);
    await shop.start();
    await withChannel(all.broker ?? '', async (channel) => {
      const full = { exclusive: true, maxLength: 0, arguments: { 'x-overflow': 'reject-publish' } };
      const { queue } = await channel.assertQueue('', full);
      await channel.bindQueue(queue, `${all.namespace}.events`, 'audit.*');
      await all.publish(shop, ['a1'], 'audit.noted');
      await all.publish(shop, ['a2', 'a3', 'b1']);
      expect(await all.effects(1)).to.deep.equal(['b1']);
      expect((await all.errors.count(1))[0]).to.include('(audit.noted, subject "a") was refused');
      expect((await shop.status()).problems.map(({ code }) => code)).to.deep.equal(['event_refused']);
    });
    expect(await all.effects(3)).to.deep.equal(['b1', 'a2', 'a3']);
    await until(async () => (await shop.status()).problems.length === 0);
  });
});
