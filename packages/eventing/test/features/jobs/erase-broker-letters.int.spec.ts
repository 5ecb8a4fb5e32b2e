import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { PermanentError } from '../../../src/index.js';
import { Services, subjects } from '../../support/services.js';

describe('erase with dead letters in RabbitMQ', () => {
  let services: Services;
  const ofTenant = subjects(40);

  beforeEach(async function () {
    services = await Services.create(this, 'on RabbitMQ');
    const mail = services.open({ service: 'mail', concurrency: 1 }).on('thing.*', () => {
      throw new PermanentError('no such mailbox');
    });
    const shop = services.open();
    for (const eventing of [mail, shop]) await eventing.start();
    const eventOf = (subject: string) => {
      return { type: 'thing.made', subject, data: {}, extensions: { tenant: subject.startsWith('s') ? 7 : 8 } };
    };
    await services.database.transaction((tx) => shop.publish(tx, ['b', ...ofTenant, 'c'].map(eventOf)));
    await services.deadLetters('mail', 42);
    await mail.stop();
  });
  afterEach(() => services.close());

  const queue = () => `${services.namespace}.mail.dlq`;
  const countLetters = () =>
    withChannel(services.broker ?? '', async (channel) => (await channel.checkQueue(queue())).messageCount);

  it('deletes the matching letters, keeps the others, and waits for a console that is reading', async () => {
    const mail = services.open({ service: 'mail' });
    await withChannel(services.broker ?? '', async (channel) => {
      await channel.assertQueue(`${queue()}.operator`, { exclusive: true, durable: false });
      expect(await mail.erase({ extensions: { tenant: '7' } })).to.deep.equal({ deleted: 0, remaining: 1 });
      await channel.deleteQueue(`${queue()}.operator`);
    });
    expect(await mail.erase({ extensions: { tenant: '7' } })).to.deep.equal({ deleted: 40, remaining: 0 });
    expect(await countLetters()).to.equal(2);
    expect(await services.deadLetters('mail', 2)).to.have.members(['b rejected', 'c rejected']);
  });

  it("finds a letter in a team's own format by its subject", async () => {
    await withChannel(services.broker ?? '', async (channel) => {
      channel.sendToQueue(queue(), Buffer.from('<mail/>'), {
        headers: { 'x-ordermill-event-id': '1', 'x-ordermill-subject': 'xml' },
      });
      await channel.waitForConfirms();
    });
    expect(await services.open({ service: 'mail' }).erase({ subject: 'xml' })).to.deep.equal({ deleted: 1, remaining: 0 });
  });

  it('rejects if it is not told of RabbitMQ', async () => {
    const erasing = services.open({ service: 'mail', broker: undefined }).erase({ subject: 'b' });
    expect(await erasing.catch(String)).to.match(/dead letters of mail in RabbitMQ were not erased.*AMQP_URL/);
  });
});
