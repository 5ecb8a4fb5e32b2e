import { testEvent, untilWaiting, withChannel } from '@ordermill/testbed/eventing';
import { DomainError } from '@ordermill/kernel';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { DeadLetter, DeadLetters, LetterSelection } from '../../src/dead-letters/dead-letters.js';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { rabbitmqBuses } from '../support/rabbitmq-buses.js';

describe('Dead letters on RabbitMQ', () => {
  const { open, running, names, connections } = rabbitmqBuses();

  const codeOf = (error: unknown): unknown => (error instanceof DomainError ? error.code : error);
  const everything: LetterSelection = { matches: () => true, limit: 1_000, beforehand: () => Promise.resolve() };

  /** Puts messages into the dead-letter queue. */
  const put = (count: number, headers = (_index: number): Readonly<Record<string, unknown>> => ({})): Promise<void> =>
    withChannel(running().node.url, async (channel) => {
      for (let index = 0; index < count; index += 1) {
        const body = Buffer.from(JSON.stringify(testEvent(index % 2 ? 'day.ended' : 'stock.moved', 'one', index)));
        channel.sendToQueue(names().deadLetters, body, { persistent: true, headers: headers(index) });
      }
      await channel.waitForConfirms();
    });
  const start = async () => {
    const { bus, deadLetters } = open();
    for (const queue of [names().queue, names().deadLetters]) await untilWaiting(running().node.url, queue, 0);
    await bus.close(); // it would create deleted queues again
    return deadLetters;
  };
  const readyIn = (queue: string): Promise<number> =>
    withChannel(running().node.url, async (channel) => (await channel.checkQueue(queue)).messageCount);
  const lettersOf = async (deadLetters: DeadLetters) => {
    const letters: DeadLetter[] = [];
    await deadLetters.read('one', (letter) => void letters.push(letter));
    return letters;
  };
  const idsOf = async (deadLetters: DeadLetters) => (await lettersOf(deadLetters)).map(({ id }) => id);

  it('have a stable id, also when another program put them there', async () => {
    const deadLetters = await start();
    await put(3, (index) => (index === 0 ? { 'x-ordermill-letter-id': '01a1fcaa-8b52-7417-a60b-52b7150fb667' } : {}));
    const ids = await idsOf(deadLetters);
    expect(new Set(ids).size).to.equal(3);
    expect(ids).to.include('one.01a1fcaa-8b52-7417-a60b-52b7150fb667');
    expect(await idsOf(deadLetters)).to.deep.equal(ids);
  });

  it('have the reason of RabbitMQ when it dead-lettered them itself', async () => {
    const deadLetters = await start();
    await withChannel(running().node.url, async (channel) => {
      channel.sendToQueue(names().queue, Buffer.from('{}'), { persistent: true });
      await channel.waitForConfirms();
      const rejectAndCount = async (): Promise<number> => {
        const message = await channel.get(names().queue);
        if (message) channel.reject(message, true);
        return (await channel.checkQueue(names().deadLetters)).messageCount;
      };
      await until(rejectAndCount, (letters) => letters > 0);
    });
    const letters = await lettersOf(deadLetters);
    expect(letters[0]).to.deep.include({ reason: 'delivery_limit', type: null });
    expect(letters[0]?.failedAt.getTime()).to.be.closeTo(Date.now(), 60_000);
  });

  it('keep their first routing key when RabbitMQ dead-lettered them itself', async () => {
    const deadLetters = await start();
    await withChannel(running().node.url, async (channel) => {
      await channel.bindQueue(names().queue, names().exchange, '#');
      channel.publish(names().exchange, 'article.added', Buffer.from('<article/>'), { expiration: 1 });
      await untilWaiting(running().node.url, names().deadLetters, 1);
      await deadLetters.redrive('one', everything);
      const message = await channel.get(names().queue);
      expect(message && message.properties.headers).to.include({ 'x-ordermill-routing-key': 'article.added' });
    });
  });

  it('are complete for operators who read at the same time', async () => {
    const [one, two] = [await start(), await start()];
    await put(500);
    const counts = await Promise.all([one, two, one, two].map((letters) => letters.discard('one', { ...everything, limit: 0 })));
    expect(counts.map(({ matched }) => matched)).to.deep.equal([500, 500, 500, 500]);
  });

  it('are read once for all operators who wait', async () => {
    const deadLetters = await start();
    await put(10);
    const before = connections();
    const counts = await Promise.all(Array.from({ length: 50 }, async () => (await lettersOf(deadLetters)).length));
    expect(new Set(counts)).to.deep.equal(new Set([10]));
    expect(connections() - before).to.be.below(5);
  });

  it('are counted during a read', async () => {
    await start();
    await put(3);
    const broker = new RabbitMqBroker([running().node.url], names().deadLetters.split('.')[0]);
    let counted: number | undefined;
    const beforehand = async (): Promise<void> => {
      const queues = (await broker.queues(['one'])).get('one');
      counted = queues?.find(({ role }) => role === 'dead letters')?.ready;
    };
    await broker.deadLetters.discard('one', { ...everything, beforehand });
    expect(counted).to.equal(3);
  });

  it('are none for a service without queues, because it has no handlers', async () => {
    const deadLetters = await start();
    expect(await deadLetters.redrive('publisher', everything)).to.deep.equal({ matched: 0, done: 0 });
    await deadLetters.read('publisher', () => expect.fail('there is no letter'));
  });

  it('are counted beyond the prefetch limit of a consumer', async () => {
    const deadLetters = await start();
    await put(2_500);
    expect((await deadLetters.discard('one', { ...everything, limit: 0 })).matched).to.equal(2_500);
  });

  it('can be removed between others', async () => {
    const deadLetters = await start();
    await put(600);
    const ended: LetterSelection = { ...everything, matches: ({ type }) => type === 'day.ended' };
    expect(await deadLetters.redrive('one', ended)).to.deep.equal({ matched: 300, done: 300 });
    expect(await deadLetters.discard('one', ended)).to.deep.equal({ matched: 0, done: 0 });
    await untilWaiting(running().node.url, names().deadLetters, 300);
    expect(await readyIn(names().deadLetters)).to.equal(300);
    expect(await readyIn(names().queue)).to.equal(300);
  });

  it('stay when the queue of the service is missing, and when the connection is lost', async () => {
    const deadLetters = await start();
    await put(3);
    const ids = await idsOf(deadLetters);
    await withChannel(running().node.url, async (channel) => void (await channel.deleteQueue(names().queue)));
    expect(await deadLetters.redrive('one', everything).catch(codeOf)).to.equal('broker_unavailable');
    expect(await idsOf(deadLetters)).to.deep.equal(ids);
    const cut: LetterSelection = { ...everything, beforehand: async () => running().proxy.cut() };
    expect(await deadLetters.discard('one', cut).catch(codeOf)).to.equal('broker_unavailable');
    await untilWaiting(running().node.url, names().deadLetters, 3);
    expect(await idsOf(deadLetters)).to.deep.equal(ids);
  });
});
