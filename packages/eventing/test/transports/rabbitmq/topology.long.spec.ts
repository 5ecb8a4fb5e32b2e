import { randomUUID } from 'node:crypto';
import { Arrivals, testEvent, untilWaiting, withChannel } from '@ordermill/testbed/eventing';
import type { Options } from 'amqplib';
import { expect } from 'chai';
import type { Processor } from '../../../src/event-sourcing/index.js';
import type { Outcome } from '../../../src/core/ports.js';
import { publishSurely } from '../conformance/fixtures.js';
import { rabbitmqBuses } from '../../support/rabbitmq.js';

const failure = { reason: 'exhausted', error: 'Error: no', stack: '', tries: 1 } as const;
const quorum = { 'x-queue-type': 'quorum' };

describe('RabbitMqEventBus with existing queues that have other arguments', () => {
  const { open, running, names } = rabbitmqBuses();

  const declare = (queue: string, options: Options.AssertQueue) =>
    withChannel(running().node.url, (channel) => channel.assertQueue(queue, options));

  /** Publishes an event that is retried once and then parked. Resolves with the errors that the bus has reported. */
  const flow = async () => {
    const { bus, errors } = open();
    const failedDeliveries = new Arrivals<number>();
    const answer = (round: number): Outcome =>
      round === 0 ? { type: 'retry', delay: { tier: 50, ms: 50 }, failure } : { type: 'park', failure };
    await bus.publish(testEvent('stock.moved', 'one', 1));
    await bus.subscribe({
      service: 'one',
      patterns: ['#'],
      process: async (messages) =>
        messages.map((message) => {
          failedDeliveries.add(message.failedDeliveries);
          return answer(message.failedDeliveries);
        }),
      batchSize: 10,
    });
    expect(await failedDeliveries.count(2)).to.deep.equal([0, 1]);
    await untilWaiting(running().node.url, names().deadLetters, 1);
    return errors.all.map(String);
  };

  const expectReported = (errors: readonly string[], queue: string, argument: string): void => {
    const reports = errors.filter((error) =>
      error.includes(`queue "${queue}" exists with different arguments and is used as it is`),
    );
    expect(reports).to.have.length(2);
    for (const report of reports) expect(report).to.include(`arg '${argument}'`);
  };

  it('uses a queue with another delivery limit, and reports it once for each connection', async () => {
    const { queue, deadLetters } = names();
    const others = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': deadLetters };
    const strategy = { 'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish' };
    await declare(queue, { arguments: { ...quorum, ...others, ...strategy, 'x-delivery-limit': 5 } });
    const errors = await flow();
    expect(errors).to.have.length(2);
    expectReported(errors, queue, 'x-delivery-limit');
  });

  it('uses a classic queue', async () => {
    await declare(names().queue, { durable: true });
    expect(await flow()).to.have.length(2);
  });

  it('uses a queue that is not durable', async () => {
    await declare(names().queue, { durable: false });
    expectReported(await flow(), names().queue, 'durable');
  });

  it('uses dead-letter and retry queues with other arguments', async () => {
    const { deadLetters, retryQueue, queue } = names();
    await declare(deadLetters, { arguments: { ...quorum, 'x-delivery-limit': 3 } });
    await declare(retryQueue(50), { deadLetterExchange: '', deadLetterRoutingKey: queue });
    const errors = await flow();
    expectReported(errors, deadLetters, 'x-delivery-limit');
    expect(errors.filter((error) => error.includes(retryQueue(50))).length).to.equal(2);
  });

  it('reports an exchange of another type, and publishes nothing', async () => {
    await withChannel(running().node.url, (channel) => channel.assertExchange(names().exchange, 'fanout'));
    const { bus, errors } = open();
    const published = bus.publish(testEvent('stock.moved', 'one', 1)).catch(String);
    expect(String((await errors.count(1))[0])).to.include("inequivalent arg 'type' for exchange");
    await bus.close();
    expect(await published).to.equal('Error: the bus is closed');
  });
});

const rounds = 5;
const namespaces = 6;

describe('Declarations on RabbitMQ', () => {
  const { open } = rabbitmqBuses();

  /** Starts two buses at the same time. Both publish as soon as they have subscribed. */
  const startTwo = async (namespace: string): Promise<void> => {
    const arrivals = new Arrivals<number>();
    const process: Processor = (messages) => {
      for (const { failedDeliveries } of messages) arrivals.add(failedDeliveries);
      return Promise.resolve(messages.map(() => ({ type: 'done' })));
    };
    const topology = { namespace, services: { one: ['#'] }, retryDelays: [] };
    const publishing = [open({ topology }), open({ topology })].map(async ({ bus }, n) => {
      await bus.subscribe({ service: 'one', patterns: ['#'], process, batchSize: 10 });
      await publishSurely(bus, [testEvent('stock.moved', `subject-${n}`, n)]);
    });
    await Promise.all(publishing);
    await arrivals.count(2);
  };

  it('take effect before the first event is published, even when another process declares the same', async () => {
    for (let round = 0; round < rounds; round += 1) {
      await Promise.all(Array.from({ length: namespaces }, () => startTwo(`test-${randomUUID()}`)));
    }
  });
});
