import { randomUUID } from 'node:crypto';
import { until } from '@ordermill/testbed';
import { connect } from 'amqplib';
import { expect } from 'chai';
import { cleanUp } from '../../support/clean-up.js';
import { withDatabase } from '../../support/histories.js';
import { skipWithoutBroker } from '../../support/system.js';
import { expectInOrder } from '../../webhooks/storefront.js';
import { type Replicas, startReplicas } from './system.js';

describe('Webhooks of separate services', () => {
  let system: Replicas;

  before(async function () {
    skipWithoutBroker(this);
    system = await startReplicas();
  });
  afterEach(async () => {
    system.storefront.answer(() => 204);
    await system.revive();
  });
  after(cleanUp);

  const deliver = async (): Promise<string> => {
    const { id } = await system.client.place({ amount: '207.00', description: 'test' });
    await system.client.reaching(id);
    return id;
  };

  it('keeps events for a webhook service that has not declared its queue', async () => {
    await Promise.all(system.webhooks.map((each) => each.end('SIGTERM')));
    const connection = await connect(system.brokerUrl);
    const channel = await connection.createChannel();
    await channel.deleteQueue('ordermill.webhook.deliveries');
    await connection.close();
    // The other services connect again, and find a broker without that queue.
    system.brokerProxy.cut();
    const id = await deliver();
    for (const each of system.webhooks) each.start();
    await expectInOrder(system.storefront, id);
  });

  it('keeps the order while the receiver fails and both instances are killed', async () => {
    system.storefront.answer(({ type }) => (type === 'order.confirmed' ? 500 : 204));
    const ids = await Promise.all(Array.from({ length: 10 }, deliver));
    for (const id of ids) await system.storefront.until(id, 'order.confirmed', 500);
    system.storefront.answer(() => 204);
    for (const each of system.webhooks) await each.restart();
    // The second retry would be due only after ten seconds.
    await withDatabase(system.databaseUrl, 'webhook', (database) =>
      database.query(`update eventing.held_subjects set due = now() where consumer = 'webhook.deliveries' and claim is null`),
    );
    for (const id of ids) await expectInOrder(system.storefront, id);
  });

  it('signs no payment event of another source', async () => {
    const event = {
      specversion: '1.0',
      id: randomUUID(),
      source: '/till',
      type: 'payment.confirmed',
      subject: randomUUID(),
      data: {},
    };
    const connection = await connect(system.brokerUrl);
    const channel = await connection.createConfirmChannel();
    channel.publish('ordermill.events', event.type, Buffer.from(JSON.stringify(event)));
    await channel.waitForConfirms();
    await connection.close();
    const letters = async () => (await system.admin.call('/api/ops/dead-letters')).text();
    await until(letters, (listed) => listed.includes('webhook.deliveries'));
    expect(system.storefront.about(event.subject)).to.deep.equal([]);
  });
});
