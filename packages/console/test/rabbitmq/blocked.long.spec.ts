import { once } from 'node:events';
import { untilWaiting, withChannel } from '@ordermill/testbed/eventing';
import { connect } from 'amqplib';
import { expect } from 'chai';
import type { LetterSelection } from '../../src/dead-letters/dead-letters.js';
import { rabbitmqBuses } from '../support/rabbitmq-buses.js';

describe('Dead letters on a broker short of memory', () => {
  const { open, running, names } = rabbitmqBuses();
  const limitMemory = (fraction: string) => running().node.rabbitmqctl('set_vm_memory_high_watermark', fraction);
  const everything: LetterSelection = { matches: () => true, limit: 10, beforehand: () => Promise.resolve() };

  afterEach(() => limitMemory('0.6'));

  it('stay when RabbitMQ confirms no copy, and can be redriven later', async () => {
    const { deadLetters } = open();
    await untilWaiting(running().node.url, names().deadLetters, 0);
    await withChannel(running().node.url, async (channel) => {
      for (let n = 0; n < 3; n += 1) channel.sendToQueue(names().deadLetters, Buffer.from('{}'), { persistent: true });
      await channel.waitForConfirms();
    });
    await limitMemory('0.000001');
    const model = await connect(running().node.url);
    const blocked = once(model, 'blocked');
    (await model.createChannel()).publish('', 'nowhere', Buffer.from('?'));
    await blocked;
    await model.close();

    const refused = await deadLetters.redrive('one', everything).catch((error: unknown) => error);
    expect(refused).to.have.property('code', 'broker_unavailable');
    await limitMemory('0.6');
    expect(await deadLetters.redrive('one', everything)).to.deep.equal({ matched: 3, done: 3 });
  });
});
