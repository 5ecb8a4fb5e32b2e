import type { QueueResponse } from '@ordermill/contracts/library';
import { withChannel } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { privateRabbitmq } from '../support/rabbitmq.js';
import { openTeam, type Team } from '../support/team.js';

describe('The queue of a consumer that takes no messages from RabbitMQ because of its rate limit', () => {
  let team: Team | undefined;
  after(() => team?.close());

  it('counts its instance until that stops', async function () {
    const { url: broker } = await privateRabbitmq(this);
    team = await openTeam();
    const eventing = await team.start(
      (service) => service.consumer('mail', { rateLimit: { max: 1, perMs: 3_600_000 } }).on('invoice.sent', () => undefined),
      broker,
    );
    const ops = await team.open({ broker: new RabbitMqBroker([broker], team.namespace) });
    const queue = `${team.namespace}.billing.mail`;
    const consumers = async () => (await ops.list<QueueResponse>('/queues')).find((each) => each.queue === queue)?.consumers;
    const events = Array.from({ length: 30 }, (_, n) => ({ type: 'invoice.sent', subject: `A-${n}`, data: {} }));
    await team.inTransaction((tx) => eventing.publish(tx, events));
    // After about 15 seconds, the instance moves its waiting messages to PostgreSQL and cancels its subscription.
    await until(async () => {
      const { consumerCount } = await withChannel(broker, (channel) => channel.checkQueue(queue));
      return consumerCount === 0;
    });
    expect(await consumers()).to.equal(1);
    await eventing.stop();
    expect(await consumers()).to.equal(0);
  });
});
