import { setTimeout as sleep } from 'node:timers/promises';
import { Arrivals, testEvent, untilWaiting, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import type { Processor } from '../../../src/event-sourcing/index.js';
import type { Outcome } from '../../../src/core/ports.js';
import { peek, rabbitmqBuses } from '../../support/rabbitmq.js';

const failure = { reason: 'exhausted', error: 'Error: no', stack: 'Error: no\n  at home', tries: 3 } as const;

describe('Messages on RabbitMQ', () => {
  const { open, running, names } = rabbitmqBuses();

  /** Subscribes with a processor that returns `answer` for each message. */
  const subscribe = async (answer: (failedDeliveries: number) => Outcome) => {
    const failedDeliveries = new Arrivals<number>();
    const { bus } = open();
    const process: Processor = async (messages) =>
      messages.map((message) => {
        failedDeliveries.add(message.failedDeliveries);
        return answer(message.failedDeliveries);
      });
    await bus.subscribe({ service: 'one', patterns: ['#'], process, batchSize: 10 });
    return { bus, failedDeliveries };
  };

  it('are CloudEvents with id, type and correlation id in their AMQP properties', async () => {
    const { bus } = open();
    const event = testEvent('stock.moved', 'one', 1);
    await bus.publish(event);
    const [message] = await withChannel(running().node.url, (channel) => peek(channel, names().queue, 1));
    expect(message?.fields).to.include({ exchange: names().exchange, routingKey: 'stock.moved' });
    expect(message?.properties).to.include({
      contentType: 'application/cloudevents+json',
      messageId: event.id,
      type: 'stock.moved',
      correlationId: event.correlationid,
      timestamp: Math.floor(Date.parse(event.time) / 1000),
      deliveryMode: 2,
    });
    expect(JSON.parse(message?.content.toString() ?? '')).to.deep.equal(event);
  });

  it('wait after a batch of several flows with pauseWhenBusyMs, but not after one flow, and not during a stop', async () => {
    const { bus } = open();
    const batches: (readonly unknown[])[] = [];
    const process: Processor = async (messages) => {
      await sleep(10);
      batches.push(messages.map(({ envelope }): unknown => envelope?.properties.correlationId));
      return messages.map(() => ({ type: 'done' }));
    };
    const subscription = { service: 'one', patterns: ['#'], process, batchSize: 1_000, pauseWhenBusyMs: 3_600_000 };
    const receiver = await bus.subscribe(subscription);
    let published = 0;
    const publish = (...flows: string[]) =>
      Promise.all(
        flows.map((correlationid) => {
          published += 1;
          return bus.publish({ ...testEvent('stock.moved', `subject ${published}`, 1), correlationid });
        }),
      );

    while (!batches.some((flows) => flows.length > 1)) await publish('one', 'one', 'one');
    while (!batches.some((flows) => new Set(flows).size > 1)) await publish('two', 'three');
    await publish('last');
    await untilWaiting(running().node.url, names().queue, 0);
    await sleep(50);
    await receiver.drain();

    expect(batches.flat()).not.to.include('last');
    await untilWaiting(running().node.url, names().queue, published - batches.flat().length);
  });

  it('are published without properties that AMQP cannot hold', async () => {
    const { bus } = open();
    await bus.publish({ ...testEvent('stock.moved', 'one', 1), correlationid: 'é'.repeat(200), time: 'long ago' });
    const [message] = await withChannel(running().node.url, (channel) => peek(channel, names().queue, 1));
    expect(message?.properties.correlationId).to.equal(undefined);
    expect(message?.properties.timestamp).to.equal(undefined);
  });

  it('have headers with error, origin, tries and times when they are dead letters', async () => {
    const { bus } = await subscribe((failedDeliveries) =>
      failedDeliveries === 0 ? { type: 'retry', delay: { tier: 50, ms: 45 }, failure } : { type: 'park', failure },
    );
    const event = testEvent('stock.moved', 'one', 1);
    const before = Date.now();
    await bus.publish(event);
    await withChannel(running().node.url, async (channel) => {
      await untilWaiting(running().node.url, names().deadLetters, 1);
      const [letter] = await peek(channel, names().deadLetters, 1);
      const headers: Readonly<Record<string, unknown>> = letter?.properties.headers ?? {};
      expect(headers).to.include({
        'x-ordermill-reason': 'exhausted',
        'x-ordermill-error': 'Error: no',
        'x-ordermill-stack': 'Error: no\n  at home',
        'x-ordermill-origin': names().queue,
        'x-ordermill-exchange': names().exchange,
        'x-ordermill-routing-key': 'stock.moved',
        'x-ordermill-tries': 3,
        'x-ordermill-rounds': 2,
      });
      const times = ['first-failed-at', 'failed-at'].map((name) => Date.parse(String(headers[`x-ordermill-${name}`])));
      expect((times[1] ?? NaN) - (times[0] ?? NaN)).to.be.at.least(44);
      expect(times[0]).to.be.at.least(before);
      expect(letter?.properties).to.include({ messageId: event.id, type: 'stock.moved', deliveryMode: 2 });
    });
  });

  it('of other publishers are copied without headers that route or are too large, and only to one queue', async () => {
    const { failedDeliveries } = await subscribe((round) =>
      round < 2 ? { type: 'retry', delay: { tier: 50, ms: 50 }, failure } : { type: 'park', failure },
    );
    await withChannel(running().node.url, async (channel) => {
      const { queue: elsewhere } = await channel.assertQueue('', { exclusive: true });
      await untilWaiting(running().node.url, names().queue, 0);
      const headers = {
        CC: [elsewhere],
        big: 'x'.repeat(50_000),
        'x-ordermill-rounds': 'abc',
        'x-ordermill-first-failed-at': 'never',
      };
      channel.publish('', names().queue, Buffer.from('?'), {
        headers: { ...headers, CC: undefined },
        CC: [elsewhere],
        contentType: 'text/plain',
        timestamp: 2 ** 63,
      });
      expect(await failedDeliveries.count(3)).to.deep.equal([0, 1, 2]);
      await untilWaiting(running().node.url, names().deadLetters, 1);
      expect((await channel.checkQueue(elsewhere)).messageCount).to.equal(1);
      const [letter] = await peek(channel, names().deadLetters, 1);
      expect(letter?.properties.headers).not.to.have.any.keys('CC', 'big');
      expect(letter?.properties.contentType).to.equal('text/plain');
    });
  });
});
